import type { connect } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { gomqctl } from '../clients/gomqctl.js'
import { ROOT } from '../clients/users.js'
import { BrokerProcess } from '../processes/broker-process.js'
import { temporaryDirectory } from '../temporary-directory.js'
import { HostedBroker } from './hosted-broker.js'
import { QUEUES_ARGS } from './queue-uses.js'
import { isMissing, pack, Release, unpacked } from './release.js'
import { sideBySide } from './side-by-side.js'
import { gomqctlSoonAfter, type Written } from './soon-after.js'
import { type ArchivedName, archiveOf, releasesWith } from './stored-files.js'

/** How a release leaves some data, and how this version checks it. */
interface Uses<Left extends Written> {
  /** The flags of the broker that writes the data; by default {@link QUEUES_ARGS}. */
  readonly args?: readonly string[]
  /** The flags of the broker that opens the data. */
  readonly checkArgs?: readonly string[]
  /** The only error that this broker may log. */
  readonly error?: string
  leave(broker: BrokerProcess, from: typeof connect, beforeKill: () => Promise<void>): Promise<Left>
  check(broker: HostedBroker, left: Left, isRestored: boolean): Promise<void>
}

/** Declares a test for each release that has stored this data directory with its archive. */
export function testUses<Left extends Written>(name: ArchivedName, uses: Uses<Left>): void {
  const archive = archiveOf(name)!

  async function write(version: string): Promise<void> {
    using release = new Release(version)
    const folder = temporaryDirectory()
    const args = [...(uses.args ?? QUEUES_ARGS), '--archive', folder, '--archive-interval-ms', '200']
    await using broker = await BrokerProcess.start({ main: release.broker, args })
    const left = await uses.leave(broker, (await release.client()).connect, async () => {
      const nowMs = Date.now()
      const login = ['--username', ROOT.name, '--password', ROOT.password]
      const status = async () => JSON.parse((await gomqctl(broker, ['archive', '--json', ...login])).stdout)
      await expect.poll(async () => (await status()).archivedAt ?? 0).toBeGreaterThan(nowMs)
    })
    pack(version, name, broker.dataDirectory, left)
    pack(version, archive, folder, left)
  }

  async function check(version: string, isRestored: boolean): Promise<void> {
    const { folder, left } = unpacked<Left>(version, isRestored ? archive : name)
    const dataDirectory = isRestored ? temporaryDirectory() : folder
    if (isRestored)
      expect(await gomqctlSoonAfter(left, ['log', 'restore', folder, dataDirectory])).toMatchObject({ code: 0 })
    await using broker = await HostedBroker.start(dataDirectory, { ...left, args: uses.checkArgs ?? [] })
    await uses.check(broker, left, isRestored)
    const errors = broker.stderr.match(/"level":[56]0.*/g) ?? []
    expect(errors.filter((line) => uses.error === undefined || !line.includes(uses.error))).toEqual([])
  }

  describe.each(releasesWith(name))(`the ${name} of release %s`, (version) => {
    if (isMissing(version, name)) test('are written', () => write(version))

    test('go on from every state under this version, also when it has restored their archive', () =>
      sideBySide({ 'the directory': check(version, false), 'the archive': check(version, true) }))
  })
}
