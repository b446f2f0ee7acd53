import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { gomqctl } from '../support/clients/gomqctl.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { expectJobs, type LeftJobs, leaveJobs } from '../support/released/job-uses.js'
import { EVERYTHING_ARGS, soonAfter } from '../support/released/one-of-everything.js'
import { hasArchive, levelOf, pack, RELEASED, Release, unpack, WRITTEN } from '../support/released/release.js'
import { temporaryDirectory } from '../support/temporary-directory.js'

const FACTS = 'everything.json'
const GOMQCTL = fileURLToPath(new URL('../../../apps/gomqctl/bin/gomqctl.js', import.meta.url))

/** Writes the data directory and the archive of one run of the release. */
async function write(version: string): Promise<void> {
  using release = new Release(version)
  const archive = temporaryDirectory()
  const args = [...EVERYTHING_ARGS, '--mqtt', 'off', '--archive', archive, '--archive-interval-ms', '200']
  await using broker = await BrokerProcess.start({ main: release.broker, args })
  const left = await leaveJobs(broker, (await release.client()).connect, async () => {
    const nowMs = Date.now()
    const status = async () => JSON.parse((await gomqctl(broker, ['archive', '--json'])).stdout)
    await expect.poll(async () => (await status()).archivedAt ?? 0).toBeGreaterThan(nowMs)
  })
  for (const name of readdirSync(broker.dataDirectory))
    if (name.startsWith('LOCK')) rmSync(join(broker.dataDirectory, name))
  for (const [name, folder] of Object.entries({ jobs: broker.dataDirectory, archive })) {
    writeFileSync(join(folder, FACTS), JSON.stringify(left))
    pack(version, name, folder)
  }
}

function unpacked(version: string, archive: string): { folder: string; left: LeftJobs } {
  const folder = temporaryDirectory()
  unpack(version, archive, folder)
  const left = JSON.parse(readFileSync(join(folder, FACTS), 'utf8')) as LeftJobs
  rmSync(join(folder, FACTS))
  return { folder, left }
}

describe.each(RELEASED.filter((version) => levelOf(version) >= 4))('release %s', (version) => {
  if (WRITTEN === version && !hasArchive(version, 'jobs')) test('writes its jobs', () => write(version))

  test('left tenants, and jobs in every state, which go on under this version', async () => {
    const { folder, left } = unpacked(version, 'jobs')
    await using broker = await BrokerProcess.start({ dataDirectory: folder, nodeArgs: soonAfter(left) })
    await expectJobs(broker, left)
    expect(broker.stderr).not.toMatch(/"level":[56]0/)
  })

  test('left an archive that this version restores, with these jobs and tenants', async () => {
    const { folder, left } = unpacked(version, 'archive')
    const dataDirectory = temporaryDirectory()
    const nodeArgs = soonAfter(left)
    await promisify(execFile)(process.execPath, [...nodeArgs, GOMQCTL, 'log', 'restore', folder, dataDirectory])
    await using broker = await BrokerProcess.start({ dataDirectory, nodeArgs })
    await expectJobs(broker, left)
  })
})
