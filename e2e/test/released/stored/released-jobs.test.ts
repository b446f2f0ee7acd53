import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import type { connect } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { RELEASED } from '../../../releases/versions.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { SQS_ARGS } from '../../support/clients/sqs.js'
import { ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { expectCheckpoints, leaveCheckpoints } from '../../support/released/checkpoint-uses.js'
import { expectCosts, leaveCosts } from '../../support/released/cost-uses.js'
import { DEVICES_ARGS, expectDevices, leaveDevices } from '../../support/released/device-uses.js'
import { expectExclusiveJobs, leaveExclusiveJobs } from '../../support/released/exclusive-uses.js'
import { expectJobRows, leaveJobRows } from '../../support/released/job-row-uses.js'
import { expectJobs, leaveJobs } from '../../support/released/job-uses.js'
import { EVERYTHING_ARGS, soonAfter } from '../../support/released/one-of-everything.js'
import { expectOutputs, leaveOutputs } from '../../support/released/output-uses.js'
import { expectPins, leavePins } from '../../support/released/pin-uses.js'
import { expectQueueCalls, leaveQueueCalls } from '../../support/released/queue-call-uses.js'
import { expectQueues, leaveQueues, QUEUES_ARGS } from '../../support/released/queue-uses.js'
import { hasArchive, levelOf, pack, Release, unpack, WRITTEN } from '../../support/released/release.js'
import { expectSignOn, leaveSignOn } from '../../support/released/sign-on-uses.js'
import { expectSqsRules, leaveSqsRules } from '../../support/released/sqs-rule-uses.js'
import { expectSqs, leaveSqs } from '../../support/released/sqs-uses.js'
import { expectSuspensions, leaveSuspensions } from '../../support/released/suspension-uses.js'
import { expectTombstones, leaveTombstones } from '../../support/released/tombstone-uses.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const FACTS = 'everything.json'
const GOMQCTL = fileURLToPath(new URL('../../../../apps/gomqctl/bin/gomqctl.js', import.meta.url))

type Left = { readonly writtenAtMs: number }

/** What the releases from a feature level on have left, and the names of its files. */
interface Uses {
  readonly level: number
  readonly directory: string
  readonly archive: string
  readonly args: readonly string[]
  /** The arguments of the broker that opens the data. */
  readonly checkArgs?: readonly string[]
  leave(broker: BrokerProcess, from: typeof connect, beforeKill: () => Promise<void>): Promise<Left>
  check(broker: BrokerProcess, left: Left, isRestored: boolean): Promise<void>
}

const USES: readonly Uses[] = [
  { level: 4, directory: 'jobs', archive: 'archive', args: EVERYTHING_ARGS, leave: leaveJobs, check: expectJobs },
  {
    level: 5,
    directory: 'queues',
    archive: 'queues-archive',
    args: QUEUES_ARGS,
    leave: leaveQueues,
    check: expectQueues,
  },
  {
    level: 6,
    directory: 'job-rows',
    archive: 'job-rows-archive',
    args: QUEUES_ARGS,
    leave: leaveJobRows,
    check: expectJobRows,
  },
  {
    level: 7,
    directory: 'queue-calls',
    archive: 'queue-calls-archive',
    args: QUEUES_ARGS,
    leave: leaveQueueCalls,
    check: expectQueueCalls,
  },
  {
    level: 7,
    directory: 'sqs',
    archive: 'sqs-archive',
    args: [...QUEUES_ARGS, ...SQS_ARGS],
    checkArgs: SQS_ARGS,
    leave: leaveSqs,
    check: expectSqs,
  },
  { level: 8, directory: 'pins', archive: 'pins-archive', args: QUEUES_ARGS, leave: leavePins, check: expectPins },
  {
    level: 8,
    directory: 'sqs-rules',
    archive: 'sqs-rules-archive',
    args: [...QUEUES_ARGS, ...SQS_ARGS],
    checkArgs: SQS_ARGS,
    leave: leaveSqsRules,
    check: expectSqsRules,
  },
  {
    level: 8,
    directory: 'sign-on',
    archive: 'sign-on-archive',
    args: QUEUES_ARGS,
    leave: leaveSignOn,
    check: expectSignOn,
  },
  {
    level: 8,
    directory: 'tombstones',
    archive: 'tombstones-archive',
    args: EVERYTHING_ARGS,
    checkArgs: EVERYTHING_ARGS,
    leave: leaveTombstones,
    check: expectTombstones,
  },
  {
    level: 9,
    directory: 'checkpoints',
    archive: 'checkpoints-archive',
    args: [...QUEUES_ARGS, ...SQS_ARGS],
    checkArgs: SQS_ARGS,
    leave: leaveCheckpoints,
    check: expectCheckpoints,
  },
  {
    level: 9,
    directory: 'devices',
    archive: 'devices-archive',
    args: [...QUEUES_ARGS, ...DEVICES_ARGS],
    checkArgs: DEVICES_ARGS,
    leave: leaveDevices,
    check: expectDevices,
  },
  {
    level: 10,
    directory: 'outputs',
    archive: 'outputs-archive',
    args: QUEUES_ARGS,
    leave: leaveOutputs,
    check: expectOutputs,
  },
  {
    level: 10,
    directory: 'suspensions',
    archive: 'suspensions-archive',
    args: QUEUES_ARGS,
    leave: leaveSuspensions,
    check: expectSuspensions,
  },
  {
    level: 11,
    directory: 'exclusive',
    archive: 'exclusive-archive',
    args: QUEUES_ARGS,
    leave: leaveExclusiveJobs,
    check: expectExclusiveJobs,
  },
  { level: 11, directory: 'costs', archive: 'costs-archive', args: QUEUES_ARGS, leave: leaveCosts, check: expectCosts },
]

/** Writes the data directory and the archive of one run of the release. */
async function write(version: string, uses: Uses): Promise<void> {
  using release = new Release(version)
  const archive = temporaryDirectory()
  const args = ['--mqtt', 'off', ...uses.args, '--archive', archive, '--archive-interval-ms', '200']
  await using broker = await BrokerProcess.start({ main: release.broker, args })
  const left = await uses.leave(broker, (await release.client()).connect, async () => {
    const nowMs = Date.now()
    const login = ['--username', ROOT.name, '--password', ROOT.password]
    const status = async () => JSON.parse((await gomqctl(broker, ['archive', '--json', ...login])).stdout)
    await expect.poll(async () => (await status()).archivedAt ?? 0).toBeGreaterThan(nowMs)
  })
  for (const name of readdirSync(broker.dataDirectory))
    if (name.startsWith('LOCK')) rmSync(join(broker.dataDirectory, name))
  for (const [name, folder] of Object.entries({ [uses.directory]: broker.dataDirectory, [uses.archive]: archive })) {
    writeFileSync(join(folder, FACTS), JSON.stringify(left))
    pack(version, name, folder)
  }
}

function unpacked(version: string, archive: string): { folder: string; left: Left } {
  const folder = temporaryDirectory()
  unpack(version, archive, folder)
  const left = JSON.parse(readFileSync(join(folder, FACTS), 'utf8')) as Left
  rmSync(join(folder, FACTS))
  return { folder, left }
}

describe.each(
  USES.flatMap((uses) =>
    RELEASED.filter((version) => levelOf(version) >= uses.level).map(
      (version) => [uses.directory, version, uses] as const,
    ),
  ),
)('the %s of release %s', (directory, version, uses) => {
  const args = uses.checkArgs ?? []
  if (WRITTEN === version && !hasArchive(version, directory)) test('are written', () => write(version, uses))

  test('go on from every state under this version', async () => {
    const { folder, left } = unpacked(version, directory)
    await using broker = await BrokerProcess.start({ dataDirectory: folder, args, nodeArgs: soonAfter(left) })
    await uses.check(broker, left, false)
    expect(broker.stderr).not.toMatch(/"level":[56]0/)
  })

  test('go on after this version has restored their archive', async () => {
    const { folder, left } = unpacked(version, uses.archive)
    const dataDirectory = temporaryDirectory()
    const nodeArgs = soonAfter(left)
    await promisify(execFile)(process.execPath, [...nodeArgs, GOMQCTL, 'log', 'restore', folder, dataDirectory])
    await using broker = await BrokerProcess.start({ dataDirectory, args, nodeArgs })
    await uses.check(broker, left, true)
  })
})
