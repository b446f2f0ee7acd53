import * as timers from 'node:timers'
import { runInThisContext } from 'node:vm'
import { GomqError } from '../errors.js'

// Client and broker talk over real sockets, so they must keep the real time while a user's test fakes the timers. Fake
// timers replace the globals, and later also the exports of `node:timers`. So the functions are read once, here.
// `performance` of `node:perf_hooks` is never replaced.

/** The global object of the process. Jest gives each test file another one, and fakes only the timers there. */
const outer = runInThisContext('globalThis') as typeof globalThis

/** `setTimeout`, unaffected by fake timers. */
export let setTimeout: typeof globalThis.setTimeout = timers.setTimeout
/** `clearTimeout`, unaffected by fake timers. */
export let clearTimeout: typeof globalThis.clearTimeout = timers.clearTimeout
/** `setInterval`, unaffected by fake timers. */
export let setInterval: typeof globalThis.setInterval = timers.setInterval
/** `clearInterval`, unaffected by fake timers. */
export let clearInterval: typeof globalThis.clearInterval = timers.clearInterval
/** `setImmediate`, unaffected by fake timers. */
export const setImmediate: typeof globalThis.setImmediate = timers.setImmediate
/** `clearImmediate`, unaffected by fake timers. */
export const clearImmediate: typeof globalThis.clearImmediate = timers.clearImmediate
/** `queueMicrotask`, unaffected by fake timers. */
export const queueMicrotask: typeof globalThis.queueMicrotask = outer.queueMicrotask
/** `process.nextTick`, unaffected by fake timers. */
export const nextTick: typeof process.nextTick = outer.process.nextTick

/** For GoMQ's own tests, which do want to fake its timers. Without an argument it restores the real ones. */
export function replaceTimers(others: Timers = REAL_TIMERS): void {
  ;({ setTimeout, clearTimeout, setInterval, clearInterval } = others)
}

type Timers = Pick<typeof globalThis, 'setTimeout' | 'clearTimeout' | 'setInterval' | 'clearInterval'>
const REAL_TIMERS: Timers = { setTimeout, clearTimeout, setInterval, clearInterval }

/** Resolves after `ms` of real time. */
export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}

/** Resolves when the process has handled pending IO. */
export function immediate(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/**
 * Fails if the timers were already fake when this file was loaded. Every call would then hang.
 * @throws GomqError UNAVAILABLE
 */
export function checkRealTimers(): void {
  // The fakes of Jest, Vitest and Sinon have a `clock`. Those of `node:test` are bound private methods.
  const isFake = (timer: { name: string }) => 'clock' in timer || timer.name.startsWith('bound #')
  if ([REAL_TIMERS.setTimeout, REAL_TIMERS.setInterval, setImmediate, queueMicrotask, nextTick].some(isFake))
    throw new GomqError(
      'UNAVAILABLE',
      'GoMQ was loaded under fake timers, so it has no real ones for its connections; import it before the test turns on fake timers',
    )
}
