import { performance } from 'node:perf_hooks'
import { clearTimeout, nextTick, setTimeout } from '../real-timers.js'

/** On `globalThis`, because copies of this module would take each other's listeners for those of the program. */
const SHARED = Symbol.for('gomq.stopSignals')

/** A stream that begins after the signal lasts at least this long, so that its page gets the output so far. */
const LATE_STREAM_MS_MIN = 500
/** The longest delay of a timer. */
const LATE_STREAM_MS_MAX = 2 ** 31 - 1

/** Registers the end of a stream. @returns a function that removes it again */
type EndOnStop = (end: () => void) => () => void

/**
 * Calls `end` when the program handles SIGTERM or SIGINT. Its server then waits for all responses, and a job may wait
 * for days. The signals are noticed from the first call on.
 */
export function endOnStopSignal(end: () => void): () => void {
  const shared = globalThis as { [SHARED]?: EndOnStop }
  shared[SHARED] ??= watchSignals()
  return shared[SHARED](end)
}

function watchSignals(): EndOnStop {
  const ends = new Set<() => void>()
  let signalledAtMs: number | undefined
  const renewals = (['SIGTERM', 'SIGINT'] as const).map((signal) =>
    listenBesideProgram(signal, () => {
      signalledAtMs = performance.now()
      for (const end of ends) end()
    }),
  )
  return (end) => {
    for (const renew of renewals) renew()
    const timer = signalledAtMs === undefined ? undefined : setTimeout(end, lateStreamMs(signalledAtMs)).unref()
    ends.add(end)
    return () => {
      clearTimeout(timer)
      ends.delete(end)
    }
  }
}

/** A program may close its server long after the signal, or never. So a later stream lasts longer. */
function lateStreamMs(signalledAtMs: number): number {
  return Math.min(LATE_STREAM_MS_MIN + (performance.now() - signalledAtMs) / 4, LATE_STREAM_MS_MAX)
}

/**
 * Listens only while the program does, because any listener keeps the signal from ending the process.
 * @returns a function that listens for the next signal. A handler may count the listeners after its cleanup, so they
 *   are not renewed at once
 */
function listenBesideProgram(signal: NodeJS.Signals, handle: () => void): () => void {
  // Deno ignores the order of `prependListener` for signals.
  if ('Deno' in globalThis) return () => {}
  // It runs first and removes itself, because libraries such as signal-exit end the process only if they listen alone.
  const listener = () => {
    // Only in Bun, which does not report that the program has removed its listener.
    const isAlone = process.listenerCount(signal) === 1 && process.listeners(signal)[0] === listener
    process.off(signal, listener)
    if (isAlone) process.kill(process.pid, signal)
    handle()
  }
  const renew = () => {
    process.off(signal, listener)
    if (process.listenerCount(signal) > 0) process.prependListener(signal, listener)
  }
  process.on('newListener', (event, added) => event === signal && added !== listener && nextTick(renew))
  // At once, because the program may now send itself the signal.
  process.on('removeListener', () => process.listenerCount(signal) === 1 && process.off(signal, listener))
  return renew
}
