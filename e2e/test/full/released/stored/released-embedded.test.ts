import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { isMissing, pack, Release, unpacked } from '../../../support/released/release.js'
import { soonAfter } from '../../../support/released/soon-after.js'
import { releasesWith } from '../../../support/released/stored-files.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

/** A broker that waited for the worker would outlast the test. */
const SETTINGS = { ackTimeoutMs: 3_600_000 }

/** Kills a program with an embedded broker while it runs a job. */
async function write(version: string): Promise<void> {
  using release = new Release(version)
  const dataDirectory = temporaryDirectory()
  const source = `
    import { syncBuiltinESMExports } from 'node:module'
    import os from 'node:os'
    import { connect } from '${release.clientUrl}'
    import { startBroker } from '${release.embeddedUrl}'
    os.hostname = () => 'example'
    syncBuiltinESMExports()
    const { url } = await startBroker({ dataDir: process.argv[1] })
    const reports = (await connect(url)).queue('reports', ${JSON.stringify(SETTINGS)})
    await reports.add('begun', { unique: 'one', key: 'acme' })
    reports.work((job) => job.update({ value: 'resumed' }).then(() => process.kill(process.pid, 'SIGKILL')))`
  const app = spawn(process.execPath, ['--input-type=module', '--eval', source, dataDirectory], { stdio: 'inherit' })
  onTestFinished(() => void app.kill('SIGKILL'))
  expect(await once(app, 'exit')).toEqual([null, 'SIGKILL'])
  pack(version, 'embedded', dataDirectory, { writtenAtMs: Date.now() })
}

test.each(releasesWith('embedded'))(
  'a job does not wait for a worker that died with its embedded broker of release %s',
  async (version) => {
    if (isMissing(version, 'embedded')) await write(version)
    const { folder, left } = unpacked(version, 'embedded')
    await using broker = await BrokerProcess.start({ dataDirectory: folder, nodeArgs: soonAfter(left) })
    await using mq = await connect(broker.url)
    const reports = mq.queue('reports', SETTINGS)
    reports.work(({ value }) => value)
    expect(await reports.find('one').result()).toBe('resumed')
  },
)
