import { FEATURE_LEVEL_MAX, type GroupSettingsPart } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { Broker } from '../../src/broker.js'
import { type BrokerLog, silentLog } from '../../src/broker-log.js'
import { brokerHandlers } from '../../src/node/operations/broker-handlers.js'
import { memoryDisk, openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { openPair } from '../harness/memory-replication.js'
import { batchOf } from '../harness/packets.js'

const TOO_OLD = {
  code: 'UNSUPPORTED_FORMAT',
  message: expect.stringMatching(/feature level 2.*reads up to 1; start @gomq\/broker 0\.2\.0 or newer/),
}

function recordingLog(): { log: BrokerLog; told: object[] } {
  const told: object[] = []
  const info: BrokerLog['info'] = (fields, message) => {
    if ('featureLevel' in fields) told.push({ ...fields, message })
  }
  return { log: { ...silentLog, info }, told }
}

test('a single broker raises the feature level when it first needs to, and before that an older version can use its log', async () => {
  const disk = memoryDisk()
  const first = await openBroker({ disk })
  const client = await MemoryClient.connect(first)
  await client.publish(1, batchOf('a', ['m'], { retain: true }))
  await first.shutdown()

  const older = await openBroker({ disk, featureLevelMax: 1 })
  expect([older.featureLevel, older.stats['retainedMessages']]).toEqual([1, 1])
  await older.shutdown()

  const { log, told } = recordingLog()
  const newer = await openBroker({ disk, log })
  await newer.command((commands, nowMs) => commands.needFeatureLevel(2, 'a delayed message', nowMs))
  expect([newer.featureLevel, newer.featureLevelMax]).toEqual([2, FEATURE_LEVEL_MAX])
  expect(told).toEqual([{ featureLevel: 2, release: '0.2.0', message: 'the log has feature level 2' }])
  await newer.shutdown()
  await expect(openBroker({ disk, featureLevelMax: 1 })).rejects.toMatchObject(TOO_OLD)
  // The process of the older release has ended, which releases its lock.
  disk.crash()
  expect((await openBroker({ disk })).featureLevel).toBe(2)
})

test('a broker that holds the level refuses what needs a higher one, and still serves a log that has it', async () => {
  const disk = memoryDisk()
  const need = (broker: Broker, level: number) =>
    broker.command((commands, nowMs) => commands.needFeatureLevel(level, 'a novelty', nowMs))
  const held = await openBroker({ disk, featureLevelHeld: 3 })
  await need(held, 3)
  await expect(need(held, 4)).rejects.toMatchObject({
    code: 'UNSUPPORTED_FEATURE',
    message: expect.stringMatching(/a novelty needs feature level 4.*held at 3 by --feature-level-max/),
  })
  await held.shutdown()
  const warnings: string[] = []
  const log: BrokerLog = { ...silentLog, warn: (_, message) => void warnings.push(message) }
  const late = await openBroker({ disk, featureLevelHeld: 2, log })
  await need(late, 3)
  await expect(need(late, 4)).rejects.toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
  expect(warnings).toEqual([expect.stringContaining('above --feature-level-max')])
  expect(await brokerHandlers(late).getCluster({}, undefined as never)).toMatchObject({
    featureLevel: 3,
    brokers: [{ featureLevelMax: FEATURE_LEVEL_MAX, featureLevelHeld: 2 }],
  })
})

test('a leader raises the level when all brokers can read it, and a member that was downgraded meanwhile stops there', async () => {
  const failures: Error[] = []
  const { a, b } = await openPair({ featureLevelMax: 1, onFailure: (error) => failures.push(error) })
  const end = a.replication.log.logEndOffset
  await expect(
    a.broker.command((commands, nowMs) => commands.needFeatureLevel(2, 'a delayed message', nowMs)),
  ).rejects.toMatchObject({
    code: 'UNSUPPORTED_FEATURE',
    message: expect.stringMatching(/b2 \(@gomq\/broker 0\.1\.0\) reads up to 1/),
  })
  expect(a.replication.log.logEndOffset).toBe(end)
  await b.replication.copyFrom(a.replication)
  expect(b.broker.state).toBe('following')

  a.replication.readableLevel = { level: 2, reason: '' }
  await a.broker.command((commands, nowMs) => commands.needFeatureLevel(2, 'a delayed message', nowMs))
  await b.replication.storeFrom(a.replication)
  await expect.poll(() => failures).toMatchObject([TOO_OLD])
  expect(b.broker.state).toBe('failed')
  expect(b.replication.appliedOffset).toBeLessThan(a.replication.log.highWatermark)
})

test('a group raises the feature level only if it uses a setting that older brokers would drop', async () => {
  const broker = await openBroker()
  const set = (change: GroupSettingsPart) =>
    broker.command((commands, nowMs) => commands.groups.put('g', change, undefined, nowMs))
  await set({ filters: ['a'], mqttErrors: 'discard' })
  expect(broker.featureLevel).toBe(2)
  await set({ mqttErrors: 'retry' })
  expect(broker.featureLevel).toBe(4)
})
