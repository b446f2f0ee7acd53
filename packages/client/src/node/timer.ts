import { clearTimeout, setImmediate, setTimeout } from '@gomq/protocol/node'

/** The longest delay of a Node.js timer, in ms. A timer with a longer delay fires at once. */
const TIMER_MS_MAX = 0x7fff_ffff

/**
 * Calls `listener` after `ms`, which may be longer than a timer of Node.js allows. With Infinity it is never called.
 * Returns a function that cancels the call.
 */
export function after(ms: number, listener: () => void): () => void {
  let timer: NodeJS.Timeout | undefined
  const wait = (leftMs: number): void => {
    const isLast = leftMs <= TIMER_MS_MAX
    timer = setTimeout(() => (isLast ? listener() : wait(leftMs - TIMER_MS_MAX)), Math.min(leftMs, TIMER_MS_MAX))
  }
  wait(ms)
  return () => clearTimeout(timer)
}

/** Resolves when the process has run the timers that were due, and handled pending IO. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setTimeout(() => setImmediate(resolve), 0))
}

/** Resolves with true when `promise` has settled, or with false after `ms`. */
export function atMost(ms: number, promise: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const stop = after(ms, () => resolve(false))
    const end = () => {
      stop()
      resolve(true)
    }
    promise.then(end, end)
  })
}
