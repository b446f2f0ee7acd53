import { GomqError } from '@gomq/protocol'

/**
 * The listeners of each signal. The client adds only one listener of its own to a signal, because a program may share
 * one signal among all its calls, and Node.js warns of a leak at more than ten.
 */
const waiting = new WeakMap<AbortSignal, Set<() => void>>()

/** The ABORTED error for the call named `what`. Its cause is the signal's reason. */
export function abortError(signal: AbortSignal, what: string): GomqError {
  return new GomqError('ABORTED', `${what} was aborted by its signal`, { cause: signal.reason })
}

/** Calls `listener` when the signal fires. Returns a function that removes the listener. */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  let listeners = waiting.get(signal)
  if (listeners === undefined) {
    listeners = new Set()
    waiting.set(signal, listeners)
  }
  const all = listeners
  if (all.size === 0) signal.addEventListener('abort', fire)
  // A new function, so that the same listener can be added twice.
  const entry = () => listener()
  all.add(entry)
  return () => {
    if (all.delete(entry) && all.size === 0) signal.removeEventListener('abort', fire)
  }
}

function fire(this: unknown, event: Event): void {
  const signal = event.target as AbortSignal
  const listeners = waiting.get(signal)
  if (listeners === undefined) return
  waiting.delete(signal)
  signal.removeEventListener('abort', fire)
  const all = [...listeners]
  listeners.clear()
  for (const listener of all) listener()
}

/**
 * Settles as `promise` does. If `signal` fires first, calls `onAborted` and rejects with ABORTED; then the outcome of
 * `promise` is ignored.
 */
export function withSignal<T>(
  promise: Promise<T>,
  signal: AbortSignal | null | undefined,
  what: string,
  onAborted: () => void,
): Promise<T> {
  if (signal === undefined || signal === null) return promise
  return new Promise((resolve, reject) => {
    const abort = () => {
      onAborted()
      reject(abortError(signal, what))
    }
    if (signal.aborted) {
      promise.catch(() => {})
      abort()
      return
    }
    promise.then(resolve, reject).finally(onAbort(signal, abort))
  })
}
