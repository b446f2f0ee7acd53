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

test('the client gets only the time that the handlers have left', async () => {
  const app = await startApp([], { closeTimeoutMs: 200 })
  const mq = app.get(GomqClient)
  const handler = vi.fn(() => new Promise<void>(() => {}))
  await app.get(GomqWorkers).run('jobs', { group: 'jobs' }, handler)
  await mq.publish('jobs', 1)
  await expect.poll(() => handler).toHaveBeenCalled()
  const close = vi.spyOn(mq, 'close')
  await app.close()
  expect(close).toHaveBeenCalledWith({ timeoutMs: 100 })
})
