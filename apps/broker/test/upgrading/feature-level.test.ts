import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_WRITTEN_MIN } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { Broker } from '../../src/broker.js'
import { type BrokerLog, silentLog } from '../../src/broker-log.js'
import { brokerHandlers } from '../../src/node/operations/broker-handlers.js'
import { memoryDisk, openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { openPair } from '../harness/memory-replication.js'
import { batchOf } from '../harness/packets.js'

/** The level of a later release. */
const NEXT = FEATURE_LEVEL_MAX + 1

const TOO_OLD = {
  code: 'UNSUPPORTED_FORMAT',
  message: expect.stringContaining(`feature level ${NEXT}, and this version reads up to ${FEATURE_LEVEL_MAX}; start`),
}

const need = (broker: Broker, level: number) =>
  broker.command((commands, nowMs) => commands.needFeatureLevel(level, 'a novelty', nowMs))

function recordingLog(): { log: BrokerLog; reported: object[] } {
  const reported: object[] = []
  const info: BrokerLog['info'] = (fields, message) => {
    if ('featureLevel' in fields) reported.push({ ...fields, message })
  }
  return { log: { ...silentLog, info }, reported }
}

test('a single broker raises the feature level when it first needs to, and before that an older version can use its log', async () => {
  const disk = memoryDisk()
  const first = await openBroker({ disk, featureLevelMax: NEXT })
  const client = await MemoryClient.connect(first)
  await client.publish(1, batchOf('a', ['m'], { retain: true }))
  await first.shutdown()

  const older = await openBroker({ disk })
  expect([older.featureLevel, older.stats['retainedMessages']]).toEqual([FEATURE_LEVEL_WRITTEN_MIN, 1])
  await older.shutdown()

  const { log, reported } = recordingLog()
  const newer = await openBroker({ disk, log, featureLevelMax: NEXT })
  await need(newer, NEXT)
  expect([newer.featureLevel, newer.featureLevelMax]).toEqual([NEXT, NEXT])
  expect(reported.at(-1)).toMatchObject({ featureLevel: NEXT, message: `the log has feature level ${NEXT}` })
  await newer.shutdown()
  await expect(openBroker({ disk })).rejects.toMatchObject(TOO_OLD)
  // The process of the older release has ended, which releases its lock.
  disk.crash()
  expect((await openBroker({ disk, featureLevelMax: NEXT })).featureLevel).toBe(NEXT)
})

test('a broker that holds the level refuses what needs a higher one, and still serves a log that has it', async () => {
  const later = { disk: memoryDisk(), featureLevelMax: NEXT + 1 }
  const held = await openBroker({ ...later, featureLevelHeld: NEXT })
  await need(held, NEXT)
  await expect(need(held, NEXT + 1)).rejects.toMatchObject({
    code: 'UNSUPPORTED_FEATURE',
    message: expect.stringMatching(`a novelty needs feature level ${NEXT + 1}.*held at ${NEXT} by --feature-level-max`),
  })
  await held.shutdown()
  const warnings: string[] = []
  const log: BrokerLog = { ...silentLog, warn: (_, message) => void warnings.push(message) }
  const late = await openBroker({ ...later, featureLevelHeld: NEXT - 1, log })
  await need(late, NEXT)
  await expect(need(late, NEXT + 1)).rejects.toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
  expect(warnings).toEqual([expect.stringContaining('above --feature-level-max')])
  expect(await brokerHandlers(late).getCluster({}, undefined as never)).toMatchObject({
    featureLevel: NEXT,
    brokers: [{ featureLevelMax: NEXT + 1, featureLevelHeld: NEXT - 1 }],
  })
})

test('a leader raises the level when all brokers can read it, and a member that was downgraded meanwhile stops there', async () => {
  const failures: Error[] = []
  const { a, b } = await openPair({ onFailure: (error) => failures.push(error) }, { featureLevelMax: NEXT })
  const end = a.replication.log.logEndOffset
  a.replication.readableLevel = { level: FEATURE_LEVEL_MAX, reason: 'b2 is older' }
  await expect(need(a.broker, NEXT)).rejects.toMatchObject({
    code: 'UNSUPPORTED_FEATURE',
    message: expect.stringContaining('b2 is older'),
  })
  expect(a.replication.log.logEndOffset).toBe(end)
  await b.replication.copyFrom(a.replication)
  expect(b.broker.state).toBe('following')

  a.replication.readableLevel = { level: NEXT, reason: '' }
  await need(a.broker, NEXT)
  await b.replication.storeFrom(a.replication)
  await expect.poll(() => failures).toMatchObject([TOO_OLD])
  expect(b.broker.state).toBe('failed')
  expect(b.replication.appliedOffset).toBeLessThan(a.replication.log.highWatermark)
})
