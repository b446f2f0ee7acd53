import { encodeFrame, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { FRAME_TURN_MS, RECEIVING_INTERVAL_MS } from '../../src/limits.js'
import { ManualScheduler } from '../harness/manual-scheduler.js'
import { openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { batchOf, publishPacket } from '../harness/packets.js'

const FRAME = encodeFrame(publishPacket(1, batchOf('large', ['x'.repeat(1_100_000)])))
const START_BYTES = 1_000_000
/** So many starts of frames fit into the 6 MiB of the smallest broker. The next sender has the turn. */
const FITTING = 6

/** A small broker with clients that have sent the start of a large frame. */
async function brokerWithSenders(count: number, memoryBytes = 192 * 1024 * 1024) {
  const scheduler = new ManualScheduler()
  const broker = await openBroker({ scheduler, memoryBytes })
  const senders: MemoryClient[] = []
  for (let i = 0; i < count; i++) senders.push(await MemoryClient.connect(broker, null, { keepAliveSec: 0 }))
  for (const sender of senders) sender.sendBytes(FRAME.subarray(0, START_BYTES))
  const pass = (ms: number) => {
    for (let passed = 0; passed < ms; passed += RECEIVING_INTERVAL_MS) scheduler.advance(RECEIVING_INTERVAL_MS)
  }
  const indexesOf = (state: 'isPaused' | 'isEnded') => senders.flatMap((sender, i) => (sender[state] ? [i] : []))
  return { broker, senders, pass, indexesOf }
}

test('senders whose frames do not fit wait for their turn, and small messages pass meanwhile', async () => {
  const { broker, senders, indexesOf } = await brokerWithSenders(FITTING + 4)
  expect(indexesOf('isPaused')).toEqual([7, 8, 9])
  await (await MemoryClient.connect(broker)).publish(1, batchOf('small', ['x']))
  for (const waiting of [[8, 9], [9], [], []]) {
    const sender = senders.find((each, i) => i >= FITTING && !each.isPaused && !each.isEnded)!
    sender.sendBytes(FRAME.subarray(START_BYTES))
    await sender.queue.take(PacketType.PUBACK)
    expect(indexesOf('isPaused')).toEqual(waiting)
    sender.disconnect()
  }
})

test('with plenty of memory, no sender waits', async () => {
  expect((await brokerWithSenders(20, 2 ** 31)).indexesOf('isPaused')).toEqual([])
})

test('all waiting senders continue when there is capacity again', async () => {
  const { senders, indexesOf } = await brokerWithSenders(FITTING + 4)
  for (const sender of senders.slice(0, FITTING)) sender.disconnect()
  expect(indexesOf('isPaused')).toEqual([])
})

test('a sender that does not use its turn is closed, and the waiting ones hear from the broker', async () => {
  const { senders, pass, indexesOf } = await brokerWithSenders(FITTING + 3)
  pass(FRAME_TURN_MS - RECEIVING_INTERVAL_MS)
  expect(indexesOf('isEnded')).toEqual([])
  for (let i = 0; i < 30; i++) expect((await senders[8]!.queue.take(PacketType.PINGRESP)).requestId).toBe(0)
  pass(RECEIVING_INTERVAL_MS)
  expect([indexesOf('isEnded'), indexesOf('isPaused')]).toEqual([[FITTING], [8]])
  expect((await senders[FITTING]!.queue.take(PacketType.DISCONNECT)).code).toBe('LIMIT_EXCEEDED')
})

test('a slow sender keeps its turn while no other waits', async () => {
  const { pass, indexesOf } = await brokerWithSenders(FITTING + 1)
  pass(2 * FRAME_TURN_MS)
  expect(indexesOf('isEnded')).toEqual([])
})

test('when the waiting senders take twice the limit, a further one is closed', async () => {
  const { senders, indexesOf } = await brokerWithSenders(2 * FITTING + 2)
  expect(indexesOf('isEnded')).toEqual([13])
  expect((await senders[13]!.queue.take(PacketType.DISCONNECT)).code).toBe('LIMIT_EXCEEDED')
})
