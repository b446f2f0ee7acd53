import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { straceMissing, TracedRun } from '../../support/faults/strace.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const ACKS = isLong ? 100_000 : 6_000
/**
 * Acknowledgements of one publisher that awaits each message and runs before the others. Such small writes are synced
 * on the event loop if the disk is quick.
 */
const ALONE = ACKS / 20
/**
 * Publishers that send to many topics before they wait, so that nearly every message has an acknowledgement of its own.
 */
const BATCHING = 4
const AWAITING = 12
const TOPICS = 48

test(`each of ${ACKS} PUBACKs leaves after the sync of its batch, and in a new segment after the sync of the directory`, async (context) => {
  if (straceMissing !== undefined) context.skip(straceMissing)
  using trace = new TracedRun()
  await using broker = await BrokerProcess.start({
    under: trace.command,
    args: ['--segment-bytes', '512KiB', '--snapshot-interval-bytes', '4MiB'],
  })
  let acked = 0
  const alone = await connect(broker.url, { clientId: 'alone' })
  for (; acked < ALONE; acked++) await alone.publish('alone', 'z'.repeat(100), { qos: 1, timeoutMs: 120_000 })
  await alone.close()
  const batching = Array.from({ length: BATCHING }, async (_, p) => {
    await using mq = await connect(broker.url, { clientId: `b${p}` })
    while (acked < ACKS) {
      const burst = Array.from({ length: TOPICS }, (_, i) =>
        mq.publish(`b${p}/${i}`, 'x'.repeat(100), { qos: 1, timeoutMs: 120_000 }),
      )
      await Promise.all(burst)
      acked += burst.length
    }
  })
  const awaiting = Array.from({ length: AWAITING }, async (_, p) => {
    await using mq = await connect(broker.url, { clientId: `a${p}` })
    for (; acked < ACKS; acked++) await mq.publish(`a${p}`, 'y'.repeat(100), { qos: 2, timeoutMs: 120_000 })
  })
  await Promise.all([...batching, ...awaiting])
  expect(await broker.stop()).toBe(0)
  const audit = await trace.audit()
  const { acks, syncs, syncsOnLoop, segmentsMade, violations } = audit
  console.log(
    `acks after syncs: ${acks} PUBACKs for ${acked} messages, ${syncs} syncs (${syncsOnLoop} on the loop), ${segmentsMade} segments made; ${violations.length} violations`,
  )
  expect(violations).toEqual([])
  expect(acks).toBeGreaterThanOrEqual(0.95 * ACKS)
  expect(segmentsMade).toBeGreaterThan(1)
})
