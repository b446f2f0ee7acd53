import { BatchBuilder, DeliveredRecords, GROUP_DEFAULTS, PacketType, type ProducerId } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { GroupSubscription } from '../../src/node/groups/group-subscription.js'
import { Membership } from '../../src/session/groups/membership.js'

/** A member of a group that has received these messages, and its subscription. */
export function memberWith(
  values: readonly string[],
  handleSent: () => void = () => {},
): { subscription: GroupSubscription; membership: Membership } {
  let isFlushDue = false
  const owner = {
    nowMs: () => 0,
    // As the client does: one microtask makes the packets, and another one writes them.
    flushSoon: () => {
      isFlushDue = true
      queueMicrotask(() => {
        isFlushDue = false
        queueMicrotask(handleSent)
      })
    },
    isFlushDue: () => isFlushDue,
    leave: async () => {},
    publish: () => Promise.reject(new Error('nobody publishes here')),
    handleWindow: () => {},
    handlePassedOver: () => undefined,
  }
  const subscription = new GroupSubscription(owner, false)
  const request = { group: 'g', settings: {}, from: { kind: 'new' }, heldMax: 10, bytesMax: 1000 } as const
  const membership = new Membership({ id: 1, key: 9 }, request, subscription.listener, () => {})
  subscription.attach(membership)
  const settings = { ...GROUP_DEFAULTS, filters: ['a'], priorities: [0], deadLetterTopic: 'dead/g' }
  membership.handleJoined({ type: PacketType.JOINED, requestId: 1, subscriptionId: 1, settings }, true)
  const builder = new BatchBuilder('a', 1)
  for (const value of values) builder.append({ timestampDeltaMs: 0, key: null, value, headers: null })
  const producer = { baseTimestampMs: 0, producerId: 0 as ProducerId, producerEpoch: 0, firstSequence: 0 }
  const payload = builder.finish(producer, crc32)
  const packet = { type: PacketType.HANDOUT, subscriptionId: 1, handout: 1, attempt: 1, header: null, ranges: null }
  membership.handleHandout({ ...packet, payload } as const, DeliveredRecords.ofBatch(payload, crc32), 0)
  return { subscription, membership }
}
