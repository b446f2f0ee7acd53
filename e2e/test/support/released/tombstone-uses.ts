import { type GomqClient, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import { putPolicy } from '../audits/cleaning-report.js'
import { gomqctl } from '../clients/gomqctl.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'

const TOMBSTONE_MS = { brief: 0, lasting: HOUR_MS }
const OLD = 'old'.repeat(500)
const VALUES = [
  ['kept', OLD],
  ['replaced', 'new'],
]
const COMPACTED = { brief: VALUES, lasting: [...VALUES, ['deleted', '']] }

type Left = { readonly writtenAtMs: number }

/**
 * Compacts parts of compressed batches. One tombstone is removed, and the time of another has started. Then stops the
 * broker, which stores that time.
 * @param connect  from the release that writes the data
 */
export async function leaveTombstones(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<Left> {
  {
    await using mq = await connect(broker.url, { compression: 'deflate' })
    for (const [topic, tombstoneMs] of Object.entries(TOMBSTONE_MS)) {
      await putPolicy(broker, { filter: topic, isCompacted: true, tombstoneMs })
      await Promise.all(['kept', 'replaced', 'deleted'].map((key) => mq.publish(topic, OLD, { key })))
      await mq.publish(topic, 'new', { key: 'replaced' })
      await mq.publish(topic, '', { key: 'deleted' })
    }
    await expect.poll(() => afterScrub(broker, mq)).toEqual(COMPACTED)
  }
  await beforeKill()
  await broker.stop()
  return { writtenAtMs: Date.now() }
}

/** Checks that a broker keeps the tombstone of {@link leaveTombstones} for the rest of its time, and no longer. */
export async function expectTombstones(broker: HostedBroker, left: Left, isRestored: boolean): Promise<void> {
  await using mq = await today(broker.url)
  // An archive may still have the old values. The cleaner dates their removal in its next turn.
  for (let turn = 0; turn < 2; turn++) expect(await afterScrub(broker, mq)).toEqual(COMPACTED)
  // An archive does not say when the values were removed, so there the hour began with this broker's start.
  const laterMs = HOUR_MS + (isRestored ? 300_000 : -300_000)
  await broker.restart({ writtenAtMs: left.writtenAtMs + laterMs })
  await expect.poll(() => afterScrub(broker, mq)).toEqual({ brief: VALUES, lasting: VALUES })
}

/** The keys and values of each topic, when the broker has removed all that it may. */
async function afterScrub(broker: RunningBroker, mq: GomqClient): Promise<object> {
  expect(await gomqctl(broker, ['cluster', 'scrub', '--wait'])).toMatchObject({ code: 0 })
  const topics: Record<string, unknown[]> = { brief: [], lasting: [] }
  for await (const { topic, key, value } of await mq.subscribe(Object.keys(topics), {
    from: 'earliest',
    untilEnd: true,
  }))
    topics[topic]!.push([key, value])
  return topics
}
