import type { Offset } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { SimDisk } from '@gomq/storage/testing'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { NodeScheduler } from '../../src/node/clock/node-scheduler.js'
import { startBroker } from '../harness/broker-process.js'
import { call, get, publish } from '../harness/http-client.js'

const SEGMENT = '/data/log/00000000000000000000.log'

/** Its timers fire ten times too early. */
class HurriedScheduler extends NodeScheduler {
  override schedule(delayMs: number, run: () => void) {
    return super.schedule(delayMs / 10, run)
  }
}

/** A single broker with a job, which reads everything from a simulated disk. */
async function scene() {
  const disk = new SimDisk(new SeededRandom(1))
  const lines: string[] = []
  const log = pino({}, { write: (line) => void lines.push(line) })
  const broker = await startBroker(['--tail-cache-bytes', '0'], '/data', log, {
    fs: disk.mount(),
    scheduler: new HurriedScheduler(),
  })
  await call(broker, 'POST', '/v1/jobs', { queue: 'q', body: 'the value' })
  return {
    disk,
    broker,
    logged: (message: string) => lines.filter((line) => line.includes(`"msg":"${message}"`)).length,
    text: async (path: string) => JSON.stringify((await get(broker, path)).json),
    ready: async () => (await get(broker, '/readyz')).status,
    read: () => broker.broker.read({ from: 0 as Offset, bytesMax: 100_000 }),
  }
}

test.each(['write', 'read'])('R28: a single broker is not ready while a %s hangs, and says why', async (work) => {
  const { disk, broker, logged, text, ready, read } = await scene()
  let release = () => {}
  const hanging = new Promise<void>((resolve) => (release = resolve))
  disk.onOperation = () => hanging
  const done = work === 'read' ? read() : publish(broker, { topic: 'a', body: 1 })
  try {
    await expect.poll(ready).toBe(503)
    expect(await text('/healthz')).toMatch(new RegExp(`hangs: a ${work}.*"isDiskStalled":1`))
    expect(await text('/v1/troubles')).toMatch(/diskFailing.*dmesg/)
    expect(await text('/v1/troubles')).not.toMatch(/dmesg.*dmesg/)
    if (work === 'write') expect(broker.broker.outage?.publishes).toBe('waiting')
  } finally {
    release()
  }
  await done
  await expect.poll(ready).toBe(200)
  expect([logged('the disk hangs'), logged('the disk answers again')]).toEqual([1, 1])
})

test('R28: a single broker names damage and its remedy, until the segment can be read again', async () => {
  const { disk, logged, text, ready, read } = await scene()
  const at = Buffer.from(disk.bytesOf(SEGMENT)).indexOf('the value')
  disk.flipBit(SEGMENT, at, 0)
  await expect(read()).rejects.toMatchObject({ code: 'CORRUPT_BATCH' })
  expect(logged('a segment of the log is damaged')).toBe(1)
  for (const path of ['/healthz', '/readyz', '/v1/troubles', '/v1/queues'])
    expect(await text(path), path).toContain('gomqctl log repair /data')
  expect(await text('/healthz')).toContain('"damagedSegments":1')
  expect(await ready()).toBe(200)
  disk.flipBit(SEGMENT, at, 0)
  await expect.poll(() => text('/healthz')).toContain('"damagedSegments":0')
  expect(logged('a segment of the log is damaged')).toBe(1)
})
