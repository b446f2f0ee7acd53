import { DeliveredRecords, PacketType } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { PublishEncoder } from '../../../src/node/publishing/publish-encoder.js'
import { Transaction } from '../../../src/node/transactions/transaction.js'

/** A transaction that is not sent to a broker, and the values of each batch that it would send. */
function started(): { transaction: Transaction; committed: () => Promise<string[][]> } {
  const encoder = new PublishEncoder(1000)
  let nowMs = 5000
  let sent: readonly Uint8Array[] = []
  const transaction = new Transaction({
    crc32,
    keepsOrder: false,
    random: new SeededRandom(1),
    encode: (topic, value, options) => encoder.encode(topic, value, options, nowMs++),
    jobs: { nowMs: () => 0, ask: () => expect.fail('nothing is asked') },
    transactedOf: () => expect.fail('nothing is acknowledged'),
    commit: async ({ batches }) => {
      sent = batches
      return { type: PacketType.TRANSACTED, requestId: 1, baseOffsets: [], epoch: 1 as never, durability: 'synced' }
    },
  })
  const committed = async () => {
    await transaction.commit()
    return sent.map((batch) => {
      const records = DeliveredRecords.ofBatch(batch, crc32)
      const textAt = (_: unknown, i: number) => new TextDecoder().decode(records.record(i).value)
      return [records.topic, ...Array.from({ length: records.count }, textAt)]
    })
  }
  return { transaction, committed }
}

test('consecutive messages to one topic share a batch, and a retained message has its own', async () => {
  const { transaction, committed } = started()
  transaction.publish('a', '1').publish('a', '2').publish('b', '3').publish('a', '4')
  transaction.publish('r', '5', { retain: true }).publish('r', '6', { retain: true })
  expect(await committed()).toEqual([
    ['a', '1', '2'],
    ['b', '3'],
    ['a', '4'],
    ['r', '5'],
    ['r', '6'],
  ])
})

test('a message is stored with the bytes that it had when it was published, even if the program changes them later', async () => {
  const { transaction, committed } = started()
  const bytes = new TextEncoder().encode('1')
  transaction.publish('a', bytes)
  bytes.set(new TextEncoder().encode('2'))
  transaction.publish('a', bytes)
  expect(await committed()).toEqual([['a', '1', '2']])
})
