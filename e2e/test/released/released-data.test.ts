import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { freePort } from '@gomq/test-support'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { gomqctl } from '../support/clients/gomqctl.js'
import { readAll } from '../support/clients/read-all.js'
import { BROKER_MAIN, BrokerProcess } from '../support/processes/broker-process.js'
import { expectUses, type LeftUses, leaveUses } from '../support/released/new-uses.js'
import {
  EVERYTHING_ARGS,
  type Everything,
  expectEverything,
  leaveEverything,
  soonAfter,
} from '../support/released/one-of-everything.js'
import { raiseFeatureLevel } from '../support/released/raised-level.js'
import { hasArchive, levelOf, pack, RELEASED, Release, unpack, WRITTEN } from '../support/released/release.js'
import { expectTimedUses, type LeftTimedUses, leaveTimedUses } from '../support/released/timed-uses.js'
import { until } from '../support/until.js'

const ENDS = ['stopped', 'killed'] as const
const FACTS = 'everything.json'
/** The archive of a data directory with features that the first release did not have. */
const USES = 'uses'
/** The archive of a data directory with the features of level 3. */
const TIMED = 'timed'

const endOf = (broker: BrokerProcess, end: (typeof ENDS)[number]) => (end === 'stopped' ? broker.stop() : broker.kill())

/** Writes the data directories that a release does not have yet, with its own programs. */
async function writeDirectories(release: Release): Promise<void> {
  const { connect } = await release.client()
  const write = async (archive: string, args: readonly string[], leave: (broker: BrokerProcess) => Promise<object>) => {
    if (hasArchive(release.version, archive)) return
    await using broker = await BrokerProcess.start({ main: release.broker, args })
    const left = await leave(broker)
    await broker.kill()
    for (const name of readdirSync(broker.dataDirectory))
      if (name.startsWith('LOCK')) rmSync(join(broker.dataDirectory, name))
    writeFileSync(join(broker.dataDirectory, FACTS), JSON.stringify(left))
    pack(release.version, archive, broker.dataDirectory)
  }
  for (const end of ENDS)
    await write(end, EVERYTHING_ARGS, (broker) => leaveEverything(broker, connect, () => endOf(broker, end)))
  await write(USES, await withMqtt(), (broker) => leaveUses(broker, connect))
  await write(TIMED, EVERYTHING_ARGS, (broker) => leaveTimedUses(broker, connect))
}

const withMqtt = async (): Promise<string[]> => [...EVERYTHING_ARGS, '--mqtt', `127.0.0.1:${await freePort()}`]

/** A stopped broker of this version, and the content of its data directory. Each release gets a copy. */
let ofToday: Promise<{ broker: BrokerProcess; left: Everything }> | undefined
afterAll(async () => (await ofToday)?.broker[Symbol.asyncDispose]())

async function leaveToday(): Promise<{ broker: BrokerProcess; left: Everything }> {
  const broker = await BrokerProcess.start({ args: EVERYTHING_ARGS })
  return { broker, left: await leaveEverything(broker, connect, () => broker.stop()) }
}

describe.each(RELEASED)('release %s', (version) => {
  let release: Release
  beforeAll(() => {
    release = new Release(version)
  })
  afterAll(() => release[Symbol.dispose]())

  if (WRITTEN === version) test('writes its data directories', () => writeDirectories(release))

  // Each broker publishes the will some seconds after its start. The tests wait for that at the same time.
  test.concurrent.each(ENDS)('left a data directory (%s) that this version opens without loss', async (end) => {
    const dataDirectory = mkdtempSync(join(tmpdir(), 'gomq-released-'))
    try {
      unpack(version, end, dataDirectory)
      const left = JSON.parse(readFileSync(join(dataDirectory, FACTS), 'utf8')) as Everything
      expect(await gomqctl({ tcp: '127.0.0.1:1' }, ['log', 'verify', dataDirectory])).toMatchObject({
        code: 0,
      })
      await using broker = await BrokerProcess.start({ dataDirectory, nodeArgs: soonAfter(left) })
      await expectEverything(broker, connect, left)
      expect(broker.stderr).not.toMatch(/"level":[456]0/)
    } finally {
      rmSync(dataDirectory, { recursive: true, force: true })
    }
  })

  if (hasArchive(version, USES))
    test.concurrent('left groups, MQTT sessions and users that this version continues', async ({ onTestFinished }) => {
      const dataDirectory = mkdtempSync(join(tmpdir(), 'gomq-released-'))
      onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }))
      unpack(version, USES, dataDirectory)
      const left = JSON.parse(readFileSync(join(dataDirectory, FACTS), 'utf8')) as LeftUses
      await using broker = await BrokerProcess.start({
        dataDirectory,
        args: await withMqtt(),
        nodeArgs: soonAfter(left),
      })
      await expectUses(broker, left)
    })

  if (hasArchive(version, TIMED))
    test.concurrent('left delayed messages, schedules, ids, leases and deny rules that this version obeys', async ({
      onTestFinished,
    }) => {
      const dataDirectory = mkdtempSync(join(tmpdir(), 'gomq-released-'))
      onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }))
      unpack(version, TIMED, dataDirectory)
      const left = JSON.parse(readFileSync(join(dataDirectory, FACTS), 'utf8')) as LeftTimedUses
      await using broker = await BrokerProcess.start({ dataDirectory, nodeArgs: soonAfter(left) })
      await expectTimedUses(broker, left)
    })

  if (hasArchive(version, TIMED))
    test.concurrent('reads a pasted cron expression and open runs that this version has stored for its client', async () => {
      const client = await release.client()
      await using broker = await BrokerProcess.start({ args: ['--snapshot-interval-bytes', '64KiB'] })
      const before = await client.connect(broker.url)
      await before.subscribe('reports', { group: 'g' })
      await before.schedule('s', { cron: 'TZ=Asia/Tokyo 0 0/15 3 1 1 ? *', skipWhileOpen: 'g' }, 'reports', 1)
      for (let i = 0; i < 2; i++) await before.schedules.run('s')
      await before.publish('filler', new Uint8Array(100_000))
      await until('a snapshot is written', async () =>
        readdirSync(broker.dataDirectory, { recursive: true }).some((name) => `${name}`.endsWith('.snapshot')),
      )
      const stored = await before.schedules.run('s')
      await before.close()
      await broker.kill()
      await broker.restart({ main: release.broker })
      await using mq = await client.connect(broker.url)
      await mq.schedules.pause('s')
      expect(await mq.schedules.resume('s')).toEqual(stored)
    })

  if (hasArchive(version, TIMED))
    test.concurrent('reads the ids and the deleted delayed messages that this version has stored for its client', async () => {
      const client = await release.client()
      await using broker = await BrokerProcess.start({ args: ['--snapshot-interval-bytes', '64KiB'] })
      const before = await client.connect(broker.url)
      await before.publish('orders', 'x', { dedupeId: 'kept' })
      const { offset } = await before.publish('orders', 'x', { dedupeId: 'cancelled', delayMs: 3_600_000 })
      await before.delayed('orders').cancel(offset)
      await before.publish('filler', new Uint8Array(100_000))
      await until('a snapshot is written', async () =>
        readdirSync(broker.dataDirectory, { recursive: true }).some((name) => `${name}`.endsWith('.snapshot')),
      )
      await before.publish('gone', 'x', { dedupeId: 'deleted', delayMs: 3_600_000 })
      await fetch(`${broker.httpUrl}/v1/topics?topic=gone`, { method: 'DELETE' })
      await until('the message is removed', async () => (await before.delayed('gone').list()).length === 0)
      await before.close()
      await broker.kill()
      await broker.restart({ main: release.broker })
      await using mq = await client.connect(broker.url)
      const again = async (topic: string, dedupeId: string) => (await mq.publish(topic, 'x', { dedupeId })).isDuplicate
      expect(await again('orders', 'kept')).toBe(true)
      expect([await again('orders', 'cancelled'), await again('gone', 'deleted')]).not.toContain(true)
      expect(await mq.delayed('gone').list()).toEqual([])
    })

  if (levelOf(version) < FEATURE_LEVEL_MAX)
    test.concurrent('refuses a log with a newer feature level, says so, and does not change it', async () => {
      await using broker = await BrokerProcess.start()
      await using mq = await connect(broker.url)
      await mq.publish('kept', 'x', { qos: 1 })
      await broker.stop()
      await raiseFeatureLevel(broker.dataDirectory)
      // The message of release 0.1.0, or of later releases.
      const advice = /ended \(65\)[\s\S]*(use the newer version|start (GoMQ|@gomq\/broker) \d+\.\d+\.\d+ or newer)/
      await expect(broker.restart({ main: release.broker })).rejects.toThrow(advice)
      await broker.restart({ main: BROKER_MAIN })
      expect(await readAll(broker.url, 'kept')).toEqual(['x'])
      const { featureLevel } = (await (await fetch(`${broker.httpUrl}/v1/cluster`)).json()) as { featureLevel: number }
      expect(featureLevel).toBe(FEATURE_LEVEL_MAX)
    })

  test.concurrent('opens a data directory of this version if no new feature was used', async ({ onTestFinished }) => {
    const client = await release.client()
    const dataDirectory = mkdtempSync(join(tmpdir(), 'gomq-released-'))
    onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }))
    ofToday ??= leaveToday()
    const { broker: today, left } = await ofToday
    cpSync(today.dataDirectory, dataDirectory, { recursive: true })
    await using broker = await BrokerProcess.start({
      main: release.broker,
      dataDirectory,
      nodeArgs: soonAfter(left),
    })
    await expectEverything(broker, client.connect, left)
  })
})
