import { performance } from 'node:perf_hooks'
import { onTestFinished, vi } from 'vitest'

const NAMES = ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] as const

/**
 * Puts GoMQ's own timers and monotonic clock under Vitest's fake timers, until the test ends. They ignore fake timers
 * otherwise.
 * @param timers  the module `@gomq/protocol/node`
 */
export function fakeOwnTimers(timers: { replaceTimers(others?: typeof globalThis): void }): void {
  vi.useFakeTimers({ toFake: [...NAMES, 'performance', 'Date'] })
  timers.replaceTimers(globalThis)
  const now = vi.spyOn(performance, 'now').mockImplementation(globalThis.performance.now)
  onTestFinished(() => {
    now.mockRestore()
    timers.replaceTimers()
    vi.useRealTimers()
  })
}
