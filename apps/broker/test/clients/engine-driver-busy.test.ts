import { type Packet, PacketType } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { NodeScheduler } from '../../src/node/clock/node-scheduler.js'
import { memoryDisk, openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { openMember } from '../harness/memory-replication.js'
import { batchOf, joinPacket, publishPacket, subscribePacket } from '../harness/packets.js'

// A busy broker may spread its work over several turns of the event loop. Clients must not notice.

/** Each read of the clock takes half a millisecond, as on a busy machine. */
class SlowClock extends NodeScheduler {
  #ms = 0
  override monotonicMs(): number {
    this.#ms += 0.5
    return this.#ms
  }
}

const textsOf = (count: number) => Array.from({ length: count }, (_, i) => `m${i}`)

/** So many that the requests behind them wait for a later turn. */
const JOINS = Array.from({ length: 20 }, (_, i) => joinPacket(1_000 + i))

test('a client that disconnects in an orderly way and connects again at once leaves no will, and loses no message', async () => {
  const broker = await openBroker({ scheduler: new SlowClock() })
  const watcher = await MemoryClient.connect(broker)
  watcher.send(subscribePacket({ filters: ['will', 'n'], from: { kind: 'new' } }))
  await watcher.queue.take(PacketType.TAIL)
  const first = await MemoryClient.connect(broker, 'c', { will: batchOf('will', ['lost']) })
  const goodbye: Packet = { type: PacketType.DISCONNECT, code: null, message: '' }
  first.send(...JOINS, ...textsOf(20).map((text) => publishPacket(0, batchOf('n', [text], { qos: 0 }))), goodbye)
  const second = new MemoryClient(broker)
  second.send(nativeConnectPacket({ clientId: 'c' }))
  await second.queue.take(PacketType.CONNACK)
  await second.publish(1, batchOf('n', ['end']))
  const messages = await watcher.queue.messages(21)
  expect(messages.map(({ value }) => value)).toEqual([...textsOf(20), 'end'])
})

test('a broker that stops stores and acknowledges every publish that it has read', async () => {
  const disk = memoryDisk()
  const broker = await openBroker({ disk, scheduler: new SlowClock() })
  const client = await MemoryClient.connect(broker, 'c')
  client.send(...JOINS, ...textsOf(200).map((text, i) => publishPacket(i + 1, batchOf('n', [text]))))
  await broker.shutdown()
  expect(client.queue.packets.filter(({ type }) => type === PacketType.PUBACK)).toHaveLength(200)
  const reader = await MemoryClient.connect(await openBroker({ disk }))
  reader.send(subscribePacket({ filters: ['n'] }))
  expect(await reader.queue.messages(200)).toHaveLength(200)
})

test('a leader that stops ends the connections of all its clients, however many there are', async () => {
  const { broker, replication } = await openMember('a')
  replication.lead(1)
  await expect.poll(() => broker.state).toBe('serving')
  const clients: MemoryClient[] = []
  for (let i = 0; i < 600; i++) clients.push(await MemoryClient.connect(broker))
  await broker.shutdown()
  expect(clients.filter(({ isEnded }) => !isEnded)).toEqual([])
})
