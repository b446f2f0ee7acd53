import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { freePort } from '@gomq/test-support'
import { describe, expect, test } from 'vitest'
import { isSince, RELEASED } from '../../../../releases/versions.js'
import { gomqctl } from '../../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { expectUses, type LeftUses, leaveUses } from '../../../support/released/new-uses.js'
import {
  EVERYTHING_ARGS,
  type Everything,
  expectEverything,
  leaveEverything,
  soonAfter,
} from '../../../support/released/one-of-everything.js'
import { FACTS, isMissing, pack, Release, unpack } from '../../../support/released/release.js'
import { expectTimedUses, type LeftTimedUses, leaveTimedUses } from '../../../support/released/timed-uses.js'

const ENDS = ['stopped', 'killed'] as const
/** The archive of a data directory with features that the first release did not have. */
const USES = 'uses'
/** The archive of a data directory with the features of level 3. */
const TIMED = 'timed'

const endOf = (broker: BrokerProcess, end: (typeof ENDS)[number]) => (end === 'stopped' ? broker.stop() : broker.kill())

/** Writes the data directories that a release does not have yet, with its own programs. */
async function writeDirectories(version: string): Promise<void> {
  using release = new Release(version)
  const { connect } = await release.client()
  const write = async (archive: string, args: readonly string[], leave: (broker: BrokerProcess) => Promise<object>) => {
    if (!isMissing(version, archive)) return
    await using broker = await BrokerProcess.start({ main: release.broker, args })
    const left = await leave(broker)
    await broker.kill()
    pack(version, archive, broker.dataDirectory, left)
  }
  for (const end of ENDS)
    await write(end, EVERYTHING_ARGS, (broker) => leaveEverything(broker, connect, () => endOf(broker, end)))
  await write(USES, await withMqtt(), (broker) => leaveUses(broker, connect))
  await write(TIMED, EVERYTHING_ARGS, (broker) => leaveTimedUses(broker, connect))
}

const withMqtt = async (): Promise<string[]> => [...EVERYTHING_ARGS, '--mqtt', `127.0.0.1:${await freePort()}`]

describe.each(RELEASED)('release %s', (version) => {
  if ([...ENDS, USES, TIMED].some((archive) => isMissing(version, archive)))
    test('writes its data directories', () => writeDirectories(version))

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
      expect(await admin(broker.httpUrl).cluster.get()).toMatchObject({ featureLevel: 11 })
      expect(broker.stderr).not.toMatch(/"level":[456]0/)
    } finally {
      rmSync(dataDirectory, { recursive: true, force: true })
    }
  })

  if (isSince(version, '0.2.0'))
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

  if (isSince(version, '0.3.0'))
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
})
