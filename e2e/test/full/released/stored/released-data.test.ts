import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { freePort } from '@gomq/test-support'
import { expect, type TestContext, test } from 'vitest'
import { PREVIOUS } from '../../../../releases/versions.js'
import { gomqctl } from '../../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { HostedBroker } from '../../../support/released/hosted-broker.js'
import { expectUses, type LeftUses, leaveUses } from '../../../support/released/new-uses.js'
import {
  EVERYTHING_ARGS,
  type Everything,
  expectEverything,
  leaveEverything,
} from '../../../support/released/one-of-everything.js'
import { FACTS, isMissing, pack, Release, unpack } from '../../../support/released/release.js'
import { NO_BROKER } from '../../../support/released/soon-after.js'
import { releasesWith } from '../../../support/released/stored-files.js'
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

/** Unpacks a data directory. It is removed when the test ends, which may be a concurrent one. */
function unpackedIn<Left>({ onTestFinished }: TestContext, version: string, archive: string) {
  const folder = mkdtempSync(join(tmpdir(), 'gomq-released-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  unpack(version, archive, folder)
  return { folder, left: JSON.parse(readFileSync(join(folder, FACTS), 'utf8')) as Left }
}

if ([...ENDS, USES, TIMED].some((archive) => isMissing(PREVIOUS, archive)))
  test(`release ${PREVIOUS} writes its data directories`, () => writeDirectories(PREVIOUS))

// Each broker publishes the will some seconds after its start. The tests wait for that at the same time.
test.concurrent.for([
  ...releasesWith('stopped').map((version) => [version, 'stopped'] as const),
  ...releasesWith('killed').map((version) => [version, 'killed'] as const),
])('release %s left a data directory (%s) that this version opens without loss', async ([version, end], context) => {
  const { folder, left } = unpackedIn<Everything>(context, version, end)
  expect(await gomqctl(NO_BROKER, ['log', 'verify', folder])).toMatchObject({ code: 0 })
  await using broker = await HostedBroker.start(folder, left)
  await expectEverything(broker, connect, left)
  expect(await admin(broker.httpUrl).cluster.get()).toMatchObject({ featureLevel: 11 })
  expect(broker.stderr).not.toMatch(/"level":[456]0/)
})

test.concurrent.for(releasesWith('uses'))(
  'release %s left groups, MQTT sessions and users that this version continues',
  async (version, context) => {
    const { folder, left } = unpackedIn<LeftUses>(context, version, USES)
    await using broker = await HostedBroker.start(folder, { ...left, args: await withMqtt() })
    await expectUses(broker, left)
  },
)

test.concurrent.for(releasesWith('timed'))(
  'release %s left delayed messages, schedules, ids, leases and deny rules that this version obeys',
  async (version, context) => {
    const { folder, left } = unpackedIn<LeftTimedUses>(context, version, TIMED)
    await using broker = await HostedBroker.start(folder, left)
    await expectTimedUses(broker, left)
  },
)
