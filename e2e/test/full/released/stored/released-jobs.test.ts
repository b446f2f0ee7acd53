import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import type { connect } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { releasesSince } from '../../../../releases/versions.js'
import { gomqctl } from '../../../support/clients/gomqctl.js'
import { SQS_ARGS } from '../../../support/clients/sqs.js'
import { ROOT } from '../../../support/clients/users.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { expectCharges, leaveCharges } from '../../../support/released/charge-uses.js'
import { expectCheckpoints, leaveCheckpoints } from '../../../support/released/checkpoint-uses.js'
import { expectCosts, leaveCosts } from '../../../support/released/cost-uses.js'
import { DEVICES_ARGS, expectDevices, leaveDevices } from '../../../support/released/device-uses.js'
import { expectExclusiveJobs, leaveExclusiveJobs } from '../../../support/released/exclusive-uses.js'
import { expectJobRows, leaveJobRows } from '../../../support/released/job-row-uses.js'
import { expectJobs, leaveJobs } from '../../../support/released/job-uses.js'
import { expectLoans, FULL_DISK_ARGS, leaveLoans } from '../../../support/released/loan-uses.js'
import { EVERYTHING_ARGS, soonAfter } from '../../../support/released/one-of-everything.js'
import { expectOutputs, leaveOutputs } from '../../../support/released/output-uses.js'
import { expectPins, leavePins } from '../../../support/released/pin-uses.js'
import { expectQueueCalls, leaveQueueCalls } from '../../../support/released/queue-call-uses.js'
import { expectQueues, leaveQueues, QUEUES_ARGS } from '../../../support/released/queue-uses.js'
import { isMissing, pack, Release, unpacked } from '../../../support/released/release.js'
import { expectSignOn, leaveSignOn } from '../../../support/released/sign-on-uses.js'
import { expectSignedSessions, leaveSignedSessions } from '../../../support/released/signed-token-uses.js'
import { expectSqsRules, leaveSqsRules } from '../../../support/released/sqs-rule-uses.js'
import { expectSqs, leaveSqs } from '../../../support/released/sqs-uses.js'
import { expectSuspensions, leaveSuspensions } from '../../../support/released/suspension-uses.js'
import { expectTombstones, leaveTombstones } from '../../../support/released/tombstone-uses.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const GOMQCTL = fileURLToPath(new URL('../../../../../apps/gomqctl/bin/gomqctl.js', import.meta.url))

type Left = { readonly writtenAtMs: number }

/** What the releases from one on have left, and the names of its files. */
interface Uses {
  readonly since: string
  readonly directory: string
  readonly archive: string
  readonly args: readonly string[]
  /** The arguments of the broker that opens the data. */
  readonly checkArgs?: readonly string[]
  /** The only error that this broker may log. */
  readonly error?: string
  leave(broker: BrokerProcess, from: typeof connect, beforeKill: () => Promise<void>): Promise<Left>
  check(broker: BrokerProcess, left: Left, isRestored: boolean): Promise<void>
}

const USES: readonly Uses[] = [
  { since: '0.4.0', directory: 'jobs', archive: 'archive', args: EVERYTHING_ARGS, leave: leaveJobs, check: expectJobs },
  {
    since: '0.5.0',
    directory: 'queues',
    archive: 'queues-archive',
    args: QUEUES_ARGS,
    leave: leaveQueues,
    check: expectQueues,
  },
  {
    since: '0.6.0',
    directory: 'job-rows',
    archive: 'job-rows-archive',
    args: QUEUES_ARGS,
    leave: leaveJobRows,
    check: expectJobRows,
  },
  {
    since: '0.7.0',
    directory: 'queue-calls',
    archive: 'queue-calls-archive',
    args: QUEUES_ARGS,
    leave: leaveQueueCalls,
    check: expectQueueCalls,
  },
  {
    since: '0.7.0',
    directory: 'sqs',
    archive: 'sqs-archive',
    args: [...QUEUES_ARGS, ...SQS_ARGS],
    checkArgs: SQS_ARGS,
    leave: leaveSqs,
    check: expectSqs,
  },
  {
    since: '0.8.0',
    directory: 'pins',
    archive: 'pins-archive',
    args: QUEUES_ARGS,
    leave: leavePins,
    check: expectPins,
  },
  {
    since: '0.8.0',
    directory: 'sqs-rules',
    archive: 'sqs-rules-archive',
    args: [...QUEUES_ARGS, ...SQS_ARGS],
    checkArgs: SQS_ARGS,
    leave: leaveSqsRules,
    check: expectSqsRules,
  },
  {
    since: '0.8.0',
    directory: 'sign-on',
    archive: 'sign-on-archive',
    args: QUEUES_ARGS,
    leave: leaveSignOn,
    check: expectSignOn,
  },
  {
    since: '0.8.0',
    directory: 'tombstones',
    archive: 'tombstones-archive',
    args: EVERYTHING_ARGS,
    checkArgs: EVERYTHING_ARGS,
    leave: leaveTombstones,
    check: expectTombstones,
  },
  {
    since: '0.9.0',
    directory: 'checkpoints',
    archive: 'checkpoints-archive',
    args: [...QUEUES_ARGS, ...SQS_ARGS],
    checkArgs: SQS_ARGS,
    leave: leaveCheckpoints,
    check: expectCheckpoints,
  },
  {
    since: '0.9.0',
    directory: 'devices',
    archive: 'devices-archive',
    args: [...QUEUES_ARGS, ...DEVICES_ARGS],
    checkArgs: DEVICES_ARGS,
    leave: leaveDevices,
    check: expectDevices,
  },
  {
    since: '0.10.0',
    directory: 'outputs',
    archive: 'outputs-archive',
    args: QUEUES_ARGS,
    leave: leaveOutputs,
    check: expectOutputs,
  },
  {
    since: '0.10.0',
    directory: 'suspensions',
    archive: 'suspensions-archive',
    args: QUEUES_ARGS,
    leave: leaveSuspensions,
    check: expectSuspensions,
  },
  {
    since: '0.11.0',
    directory: 'exclusive',
    archive: 'exclusive-archive',
    args: QUEUES_ARGS,
    leave: leaveExclusiveJobs,
    check: expectExclusiveJobs,
  },
  {
    since: '0.11.0',
    directory: 'costs',
    archive: 'costs-archive',
    args: QUEUES_ARGS,
    leave: leaveCosts,
    check: expectCosts,
  },
  {
    since: '0.12.0',
    directory: 'charges',
    archive: 'charges-archive',
    args: QUEUES_ARGS,
    leave: leaveCharges,
    check: expectCharges,
  },
  {
    since: '0.12.0',
    directory: 'loans',
    archive: 'loans-archive',
    args: QUEUES_ARGS,
    checkArgs: FULL_DISK_ARGS,
    error: 'the disk is nearly full',
    leave: leaveLoans,
    check: expectLoans,
  },
  {
    since: '0.12.0',
    directory: 'signed-tokens',
    archive: 'signed-tokens-archive',
    args: QUEUES_ARGS,
    leave: leaveSignedSessions,
    check: expectSignedSessions,
  },
]

/** Writes the data directory and the archive of one run of the release. */
async function write(version: string, uses: Uses): Promise<void> {
  using release = new Release(version)
  const archive = temporaryDirectory()
  const args = [...uses.args, '--archive', archive, '--archive-interval-ms', '200']
  await using broker = await BrokerProcess.start({ main: release.broker, args })
  const left = await uses.leave(broker, (await release.client()).connect, async () => {
    const nowMs = Date.now()
    const login = ['--username', ROOT.name, '--password', ROOT.password]
    const status = async () => JSON.parse((await gomqctl(broker, ['archive', '--json', ...login])).stdout)
    await expect.poll(async () => (await status()).archivedAt ?? 0).toBeGreaterThan(nowMs)
  })
  pack(version, uses.directory, broker.dataDirectory, left)
  pack(version, uses.archive, archive, left)
}

describe.each(
  USES.flatMap((uses) => releasesSince(uses.since).map((version) => [uses.directory, version, uses] as const)),
)('the %s of release %s', (directory, version, uses) => {
  const args = uses.checkArgs ?? []
  if (isMissing(version, directory)) test('are written', () => write(version, uses))

  test('go on from every state under this version', async () => {
    const { folder, left } = unpacked(version, directory)
    await using broker = await BrokerProcess.start({ dataDirectory: folder, args, nodeArgs: soonAfter(left) })
    await uses.check(broker, left, false)
    const errors = broker.stderr.match(/"level":[56]0.*/g) ?? []
    expect(errors.filter((line) => uses.error === undefined || !line.includes(uses.error))).toEqual([])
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
