/// <reference lib="esnext.temporal" />
import { GomqClient } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { CloseTime } from '../../src/workers/close-time.js'
import { GomqWorkers } from '../../src/workers/gomq-workers.js'
import { startApp } from '../harness/start-app.js'

test('the steps of a close share its time, and a much later close has all of it again', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const time = new CloseTime()
  const given: number[] = []
  for (const pauseMs of [0, 5_000, 0, 60_000]) {
    vi.advanceTimersByTime(pauseMs)
    await time.spend(async (leftMs) => {
      given.push(leftMs({ url: '', closeTimeoutMs: 1_000 }))
      vi.advanceTimersByTime(600)
    })
  }
  expect(given).toEqual([1_000, 400, 100, 1_000])
})

test('a duration without a fixed length is refused at the start', async () => {
  const closeTimeoutMs = Temporal.Duration.from({ months: 1 })
  await expect(startApp([], { closeTimeoutMs })).rejects.toThrow('closeTimeoutMs is P1M')
})

const TIMEOUTS = [200, Temporal.Duration.from({ milliseconds: 200 })]

test.for(TIMEOUTS)('the client gets only the time that the handlers have left of %s', async (closeTimeoutMs) => {
  const app = await startApp([], { closeTimeoutMs })
  const mq = app.get(GomqClient)
  const handler = vi.fn(() => new Promise<void>(() => {}))
  await app.get(GomqWorkers).run('jobs', { group: 'jobs' }, handler)
  await mq.publish('jobs', 1)
  await expect.poll(() => handler).toHaveBeenCalled()
  const close = vi.spyOn(mq, 'close')
  await app.close()
  expect(close).toHaveBeenCalledWith({ timeoutMs: 100 })
})
