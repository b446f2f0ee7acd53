import { performance } from 'node:perf_hooks'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { eventsResponse } from '../../../src/node/http/server-sent-events.js'
import { endOnStopSignal } from '../../../src/node/http/stop-signals.js'
import { immediate, replaceTimers } from '../../../src/node/real-timers.js'

const handler = () => {}
let nowMs = 0

async function signal(): Promise<void> {
  await immediate()
  process.emit('SIGINT')
}

beforeEach(() => {
  process.on('SIGINT', handler)
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  replaceTimers(globalThis)
})
afterEach(() => {
  process.off('SIGINT', handler)
  vi.useRealTimers()
  vi.restoreAllMocks()
  replaceTimers()
})

test('each signal ends the streams that are open', async () => {
  const [open, closed] = [vi.fn(), vi.fn()]
  for (let i = 0; i < 2; i++) {
    const release = endOnStopSignal(open)
    endOnStopSignal(closed)()
    await signal()
    release()
  }
  expect([open.mock.calls.length, closed.mock.calls.length]).toEqual([2, 0])
})

test.for([
  [0, 500],
  [20_000, 5500],
  [2 ** 40, 2 ** 31 - 1],
] as const)('a stream that begins %i ms after the signal lasts %i ms', async ([afterMs, lastsMs]) => {
  endOnStopSignal(handler)()
  await signal()
  nowMs += afterMs
  const end = vi.fn()
  const release = endOnStopSignal(end)
  vi.advanceTimersByTime(lastsMs - 1)
  expect(end).not.toHaveBeenCalled()
  vi.advanceTimersByTime(1)
  release()
  expect(end).toHaveBeenCalledOnce()
})

test.for(['ends', 'is cancelled', 'is aborted', 'is stopped'])('a response that %s holds nothing', async (how) => {
  endOnStopSignal(handler)()
  await signal()
  // Other tests of this process may have set timers meanwhile. From here on, nothing waits for the event loop.
  vi.clearAllTimers()
  const [aborting, seen] = [new AbortController(), [] as AbortSignal[]]
  const request = new Request('http://127.0.0.1/', { signal: aborting.signal })
  async function* events(left: AbortSignal) {
    seen.push(left)
    yield* ['a', 'b']
  }
  const response = eventsResponse(request, events, 'stopped')
  const reader = response.body!.getReader()
  expect(vi.getTimerCount()).toBe(0)
  for (let i = 0; i < 2; i++) await reader.read()
  expect([vi.getTimerCount(), seen[0]!.aborted]).toEqual([1, false])
  if (how === 'ends') await reader.read()
  else if (how === 'is cancelled') await reader.cancel()
  else if (how === 'is aborted') aborting.abort()
  else await Promise.all([process.emit('SIGINT'), expect(reader.closed).rejects.toMatchObject({ name: 'AbortError' })])
  expect([vi.getTimerCount(), seen[0]!.aborted]).toEqual([0, true])
})
