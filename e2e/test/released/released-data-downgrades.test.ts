import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { readAll } from '../support/clients/read-all.js'
import { BROKER_MAIN, BrokerProcess } from '../support/processes/broker-process.js'
import {
  EVERYTHING_ARGS,
  type Everything,
  expectEverything,
  leaveEverything,
  soonAfter,
} from '../support/released/one-of-everything.js'
import { raiseFeatureLevel } from '../support/released/raised-level.js'
import { levelOf, Release } from '../support/released/release.js'
import { until } from '../support/until.js'

/** A stopped broker of this version, and the content of its data directory. Each release gets a copy. */
let ofToday: Promise<{ broker: BrokerProcess; left: Everything }> | undefined
afterAll(async () => (await ofToday)?.broker[Symbol.asyncDispose]())

async function leaveToday(): Promise<{ broker: BrokerProcess; left: Everything }> {
  const broker = await BrokerProcess.start({ args: EVERYTHING_ARGS })
  return { broker, left: await leaveEverything(broker, connect, () => broker.stop()) }
}

describe.each(TESTED)('release %s', (version) => {
  let release: Release
  beforeAll(() => {
    release = new Release(version)
  })
  afterAll(() => release[Symbol.dispose]())

  if (levelOf(version) >= 3)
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

  if (levelOf(version) >= 3)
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
