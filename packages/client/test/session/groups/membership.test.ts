import { BatchBuilder, DeliveredRecords, GROUP_DEFAULTS, PacketType, type ProducerId } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { Membership } from '../../../src/session/groups/membership.js'

test("messages larger than a member's byte limit are delivered one after the other", () => {
  const request = { group: 'g', settings: {}, from: { kind: 'new' }, heldMax: 10, bytesMax: 1000 } as const
  const membership = new Membership({ id: 1, key: 9 }, request, { handleReadable: () => {} }, () => {})
  const settings = { ...GROUP_DEFAULTS, filters: ['a'], priorities: [0], deadLetterTopic: 'dead/g' }
  membership.handleJoined({ type: PacketType.JOINED, requestId: 1, subscriptionId: 1, settings }, true)
  membership.handleReaders(1)
  const builder = new BatchBuilder('a', 1)
  // The credit as the broker counts it.
  const credit = { messages: 0, bytes: 0 }
  for (let handout = 1; handout <= 5; handout++) {
    const granted = membership.takeCredit()
    credit.messages += granted?.messages ?? 0
    credit.bytes += granted?.bytes ?? 0
    expect(credit.messages, `messages before handout ${handout}`).toBeGreaterThan(0)
    expect(credit.bytes, `bytes before handout ${handout}`).toBeGreaterThan(0)
    builder.append({ timestampDeltaMs: 0, key: null, value: 'x'.repeat(5000), headers: null })
    const producer = { baseTimestampMs: 0, producerId: 0 as ProducerId, producerEpoch: 0, firstSequence: 0 }
    const payload = builder.finish(producer, crc32)
    const records = DeliveredRecords.ofBatch(payload, crc32, { ranges: null, inflate: undefined })
    credit.messages -= 1
    credit.bytes -= records.bytes
    const packet = {
      type: PacketType.HANDOUT,
      subscriptionId: 1,
      handout,
      attempt: 1,
      header: null,
      ranges: null,
    } as const
    membership.handleHandout({ ...packet, payload }, records, 0)
    const message = membership.advance(0)
    membership.settle(message!, 'done')
  }
})
