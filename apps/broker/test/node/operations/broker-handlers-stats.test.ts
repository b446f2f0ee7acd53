import { expect, onTestFinished, test } from 'vitest'
import { StatsRecorder } from '../../../src/node/http/operating/stats-recorder.js'
import { startBroker } from '../../harness/broker-process.js'
import { get, publish } from '../../harness/http-client.js'
import { scene } from '../../harness/queue-scene.js'

test('the broker remembers its load, and how far groups were behind', async () => {
  const { broker, http } = await startBroker()
  const recorder = new StatsRecorder(broker)
  onTestFinished(() => recorder.close())
  recorder.measure()
  await broker.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs'] }, undefined, nowMs))
  await publish({ http }, { topic: 'jobs', body: '1' })
  const groupLagSec = () => {
    recorder.measure()
    return recorder.history.samplesAfter(0).series.groupLagSec.at(-1)
  }
  await expect.poll(groupLagSec).toBeGreaterThan(0)
  const { times, series } = recorder.history.samplesAfter(0)
  expect(series.publishedPerSec[0]).toBeNull()
  expect(Math.max(...series.publishedPerSec.slice(1).map(Number))).toBeGreaterThan(0)
  expect(series.diskFreeBytes.at(-1)).toBeGreaterThan(0)
  expect(times.at(-1)).toBeLessThanOrEqual(Date.now() + 1)
})

test('the first sample of a new queue has what it has done until then', async () => {
  const { broker, fail } = await scene()
  const recorder = new StatsRecorder(broker.broker)
  onTestFinished(() => recorder.close())
  await fail('dead', 'no')
  recorder.measure()
  await expect.poll(() => recorder.history.groups.of('$queues/q').series.failedPerSec[0]).toBeGreaterThan(0)
})

test('GET /v1/stats returns the last quarter of an hour, or the last day', async () => {
  const broker = await startBroker()
  const now = await get(broker, '/v1/stats')
  expect(now).toMatchObject({ status: 200, json: { id: broker.broker.id, times: [], series: { publishedPerSec: [] } } })
  expect((await get(broker, '/v1/stats?last=24h&after=1')).status).toBe(200)
  expect(await get(broker, '/v1/stats?last=1h')).toMatchObject({
    status: 400,
    json: { detail: expect.stringContaining('"15m", "24h"') },
  })
})
