import { setImmediate } from 'node:timers/promises'
import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { busyWorker } from './harness/busy-worker.js'
import { ManualScheduler } from './harness/manual-scheduler.js'
import { openBroker } from './harness/memory-broker.js'
import { MemoryClient } from './harness/memory-client.js'
import { batchOf } from './harness/packets.js'

const CLOSING = { type: PacketType.CREDIT, subscriptionId: 1, messages: 0, bytes: 0, isClosing: true } as const
const LEAVE = { type: PacketType.UNSUBSCRIBE, requestId: 2, subscriptionId: 1, forget: false } as const

/** A broker with a busy worker. It has started to drain, for up to 8 s. */
async function draining(...otherGroups: string[]) {
  const scheduler = new ManualScheduler()
  const broker = await openBroker({ scheduler })
  const worker = await busyWorker(broker, 30_000)
  for (const group of otherGroups) await busyWorker(broker, 30_000, group)
  const drained = broker.drain(8_000).then(() => true)
  const isDrainedAfter = (ms: number) => {
    scheduler.advance(ms)
    return Promise.race([drained, setImmediate(false)])
  }
  return { broker, worker, isDrainedAfter }
}

test('a broker without running work does not wait', async () => {
  const broker = await openBroker({ scheduler: new ManualScheduler() })
  expect(await Promise.race([broker.drain(8_000).then(() => true), setImmediate(false)])).toBe(true)
})

test('a stopping broker stores messages, dispatches none, and waits a second for a busy worker', async () => {
  const { broker, isDrainedAfter } = await draining()
  await (await MemoryClient.connect(broker)).publish(1, batchOf('jobs', ['second']))
  expect(await isDrainedAfter(900)).toBe(false)
  expect(await isDrainedAfter(100)).toBe(true)
  expect(broker.listing.group('g')!.inWork).toBe(1)
})

test('a stopping broker waits until a closing worker has left', async () => {
  const { worker, isDrainedAfter } = await draining()
  await isDrainedAfter(500)
  worker.send(CLOSING)
  expect(await isDrainedAfter(5_000)).toBe(false)
  worker.send(LEAVE)
  expect(await isDrainedAfter(100)).toBe(true)
})

test('a closing worker that hangs holds the broker only until the timeout', async () => {
  const { worker, isDrainedAfter } = await draining()
  worker.send(CLOSING)
  expect(await isDrainedAfter(7_900)).toBe(false)
  expect(await isDrainedAfter(100)).toBe(true)
})

test('a busy worker has a second to begin closing after another one has left', async () => {
  const { worker: first, isDrainedAfter } = await draining('other')
  first.send(CLOSING)
  await isDrainedAfter(100)
  await isDrainedAfter(3_000)
  first.send(LEAVE)
  expect([await isDrainedAfter(500), await isDrainedAfter(600)]).toEqual([false, true])
})
