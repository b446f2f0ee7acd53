import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from '@gomq/client'
import { missing } from '@gomq/test-support/node'
import { describe, expect, onTestFinished, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { addUser, ROOT } from '../support/clients/users.js'
import { BROKER_MAIN, BrokerProcess } from '../support/processes/broker-process.js'
import { ClusterProcesses } from '../support/processes/cluster-processes.js'
import { levelOf, Release } from '../support/released/release.js'
import { temporaryDirectory } from '../support/temporary-directory.js'

describe.each(TESTED.filter((version) => levelOf(version) >= 8))('after an upgrade from release %s', (version) => {
  test('a job does not wait for a worker that died with its embedded broker', async () => {
    using release = new Release(version)
    const dataDirectory = temporaryDirectory()
    // A broker that waited for the worker would outlast the test.
    const source = `
      import { connect } from '${release.clientUrl}'
      import { startBroker } from '${release.embeddedUrl}'
      const { url } = await startBroker({ dataDir: process.argv[1] })
      const reports = (await connect(url)).queue('reports', { ackTimeoutMs: 3_600_000 })
      await reports.add('begun', { unique: 'one', key: 'acme' })
      reports.work((job) => job.update({ value: 'resumed' }).then(() => process.kill(process.pid, 'SIGKILL')))`
    const app = spawn(process.execPath, ['--input-type=module', '--eval', source, dataDirectory], { stdio: 'inherit' })
    onTestFinished(() => void app.kill('SIGKILL'))
    expect(await once(app, 'exit')).toEqual([null, 'SIGKILL'])
    await using broker = await BrokerProcess.start({ dataDirectory })
    await using mq = await connect(broker.url)
    mq.queue('reports', { ackTimeoutMs: 3_600_000 }).work(({ value }) => value)
    expect(await mq.queue('reports').find('one').result()).toBe('resumed')
  })

  test('a cluster that grew from a single broker tells no reader of a loss', async ({ skip }) => {
    skip(missing('etcd') !== undefined, missing('etcd'))
    using release = new Release(version)
    const [main, args] = [release.broker, ['--mqtt', 'off']]
    const publishAndStop = async (broker: BrokerProcess, text: string) => {
      await using mq = await connect(broker.url)
      await mq.publish('orders', text, { qos: 1 })
      await mq.close()
      await broker.stop()
    }
    await using single = await BrokerProcess.start({ main, args })
    await publishAndStop(single, 'alone')
    await using cluster = await ClusterProcesses.start({
      main,
      brokers: 1,
      args: [...args, '--bootstrap-node', 'b1'],
      dataDirectories: [single.dataDirectory],
    })
    const leader = await cluster.leader()
    await publishAndStop(leader, 'in a cluster')
    await leader.restart({ main: BROKER_MAIN })
    await using mq = await connect((await cluster.leader()).url)
    const heard: unknown[] = []
    mq.on('missed', ({ to }) => heard.push(to))
    for await (const { text } of await mq.subscribe('orders', { from: { offset: 0 }, untilEnd: true })) heard.push(text)
    expect(heard).toEqual(['alone', 'in a cluster'])
  })
})

test.each(TESTED)('a client of release %s learns that it needs a user, and does not hang', async (version) => {
  using release = new Release(version)
  const released = await release.client()
  await using broker = await BrokerProcess.start()
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
  // A client that tried again until this timeout would hang.
  await expect(released.connect(broker.url, { connectTimeoutMs: 3_600_000 })).rejects.toMatchObject({
    code: 'AUTH_FAILED',
    message: expect.stringContaining('connect with a user name and its password'),
  })
})
