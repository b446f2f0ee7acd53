import { PacketType } from '@gomq/protocol'
import type { Broker } from '../../src/broker.js'
import { MemoryClient } from './memory-client.js'
import { batchOf } from './packets.js'

/** A member of a group that holds one message of the topic `jobs`, and has credit for more. */
export async function busyWorker(broker: Broker, ackTimeoutMs: number, group = 'g'): Promise<MemoryClient> {
  const worker = await MemoryClient.connect(broker)
  worker.send({
    ...{ type: PacketType.JOIN, requestId: 1, subscriptionId: 1, group, member: 7 },
    ...{ settings: { filters: ['jobs'], ackTimeoutMs }, from: { kind: 'earliest' } },
    ...{ creditMessages: 10, creditBytes: 1_000_000 },
  })
  await worker.queue.take(PacketType.JOINED)
  await (await MemoryClient.connect(broker)).publish(1, batchOf('jobs', ['first']))
  await worker.queue.take(PacketType.DISPATCH)
  return worker
}
