import { DeliveredRecords, type DispatchPacket, GROUP_DEFAULTS, PacketType } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { GroupConsumer } from '../../src/node/groups/group-consumer.js'
import { Membership } from '../../src/session/groups/membership.js'
import type { MembershipListener } from '../../src/session/groups/membership-request.js'
import { batchAt } from './scripted-broker.js'

/** The settings of group `g`, as its broker reports them. */
export const SETTINGS = { ...GROUP_DEFAULTS, filters: ['t'], priorities: [0], deadLetterTopic: 'dead/g' }

/** A membership in group `g` that may have 10 messages and 1,000 bytes, and that has joined. */
export function joinedMembership(
  listener: MembershipListener,
  consumer: 'loop' | 'worker' = 'loop',
  heldMax = 10,
): Membership {
  const request = { group: 'g', settings: {}, from: { kind: 'new' }, heldMax, bytesMax: 1000, consumer } as const
  const membership = new Membership({ id: 1, memberId: 9 }, request, listener, () => {})
  membership.handleJoined({ type: PacketType.JOINED, requestId: 1, subscriptionId: 1, settings: SETTINGS }, true)
  membership.handleTick(0)
  membership.handleAnswer(0)
  return membership
}

/** A member of a group that has received these messages, and its subscription. */
export function memberWith(
  values: readonly string[],
  consumer: 'loop' | 'worker' = 'loop',
  handleSent: () => void = () => {},
): { subscription: GroupConsumer; membership: Membership } {
  let isFlushDue = false
  const owner = {
    nowMs: () => 0,
    parsesJson: false,
    messageBytesMax: () => 1000,
    ask: () => Promise.reject(new Error('nobody asks here')),
    // As the client does: one microtask makes the packets, and another one writes them.
    commit: () => Promise.resolve(),
    flushSoon: () => {
      isFlushDue = true
      queueMicrotask(() => {
        isFlushDue = false
        queueMicrotask(handleSent)
      })
    },
    flushAfterTurn: () => {},
    beforeClientEnds: new Set<() => void>(),
    flushNow: handleSent,
    isFlushDue: () => isFlushDue,
    leave: async () => {},
    hold: () => () => {},
    publish: () => Promise.reject(new Error('nobody publishes here')),
    handleWindow: () => {},
    handleMissed: () => {},
    handlePassedOver: () => undefined,
  }
  const subscription = new GroupConsumer(owner, false)
  const membership = joinedMembership(subscription.listener, consumer)
  subscription.attach(membership)
  dispatch(membership, 1, values)
  return { subscription, membership }
}

/** Hands messages to a membership, as its session does. @returns their records */
export function dispatch(membership: Membership, dispatchId: number, values: readonly string[]): DeliveredRecords {
  const packet = dispatchOf(membership, dispatchId, 1, batchAt(0, 't', ...values))
  const records = DeliveredRecords.ofBatch(packet.payload, crc32)
  membership.handleDispatch(packet, records, 0)
  return records
}

/** The packet that gives a batch to a member. */
export function dispatchOf(
  { id }: Membership,
  dispatchId: number,
  attempt: number,
  payload: Uint8Array,
): DispatchPacket {
  return { type: PacketType.DISPATCH, subscriptionId: id, dispatchId, attempt, header: null, ranges: null, payload }
}
