import { startTestBroker } from '@gomq/broker/testing'
import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'

const KINDS = [
  ['a worker', {}],
  ['a batch worker', { batch: { size: 1 } }],
  ['a worker that fetches nothing ahead', { tenants: { by: 'key' } }],
] as const

/** Starts a worker whose calls end when the test says so. */
async function startWorker(options: object, concurrency: number) {
  const started = await startTestBroker()
  onTestFinished(() => started.stop())
  const mq = await connect(started.url)
  onTestFinished(() => mq.close({ timeoutMs: 100 }))
  const running: (() => void)[] = []
  /** For each call, how many ran with it when it began, and its attempt. */
  const starts: [count: number, attempt: number][] = []
  const worker = mq.worker('t', { group: 'g', from: 'earliest', concurrency, ...options }, (work) => {
    const attempt = [work].flat()[0]!.attempt
    return new Promise<void>((end) => starts.push([running.push(end), attempt]))
  })
  await worker.ready
  const publish = (count: number) => Promise.all(Array.from({ length: count }, (_, n) => mq.publish('t', n)))
  const runs = (count: number) => expect.poll(() => running.length).toBe(count)
  return { worker, running, starts, publish, runs }
}

test.each(KINDS)('%s starts more calls at once when its concurrency is raised', async (_, options) => {
  const { worker, running, publish, runs } = await startWorker(options, 1)
  await publish(4)
  await runs(1)
  worker.concurrency = 4
  await runs(4)
  const closed = worker.close()
  for (const end of running) end()
  await closed
  expect(worker.concurrency).toBe(4)
})

test.each(KINDS)('%s begins no call above a lowered concurrency, and loses no attempt', async (_, options) => {
  const { worker, running, starts, publish, runs } = await startWorker(options, 6)
  await publish(3)
  await runs(3)
  worker.concurrency = 2
  await publish(10)
  await expect
    .poll(
      () => {
        running.shift()?.()
        return starts.length
      },
      { interval: 5 },
    )
    .toBe(13)
  expect(starts.slice(3).filter(([count, attempt]) => count > 2 || attempt > 1)).toEqual([])
})

test('a concurrency that the option could not have is refused, and changes nothing', async () => {
  const { worker } = await startWorker({ batch: { size: 1000 } }, 2)
  for (const count of [0, 1.5, undefined, '3', 101])
    expect(() => {
      worker.concurrency = count as number
    }).toThrow(/concurrency/)
  expect(worker.concurrency).toBe(2)
})
