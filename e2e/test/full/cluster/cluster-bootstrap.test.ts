import { mkdirSync, rmSync } from 'node:fs'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

skipWithoutEtcd()

const BOOTSTRAP = ['--bootstrap-node', 'b1']

async function publish(urls: string[], text: string): Promise<void> {
  await using client = await connect(urls, { publishTimeoutMs: 120_000 })
  await client.publish('orders', text, { qos: 1 })
}

test('a single broker becomes a cluster with its messages, and no reader is notified of a loss', async () => {
  const dataDirectory = temporaryDirectory()
  await using single = await BrokerProcess.start({ dataDirectory })
  await publish([single.url], 'alone')
  await single.stop()
  await using cluster = await ClusterProcesses.start({ args: BOOTSTRAP, dataDirectories: [dataDirectory] })
  await publish(cluster.urls, 'together')
  await cluster.brokers[0]!.kill()
  await using mq = await connect((await cluster.leader()).url)
  const heard: unknown[] = []
  mq.on('missed', ({ to }) => heard.push(to))
  for await (const { text } of await mq.subscribe('orders', { from: { offset: 0 }, untilEnd: true })) heard.push(text)
  expect(heard).toEqual(['alone', 'together'])
})

test("a single broker refuses a member's data directory, and starts on a restored backup of it", async () => {
  await using cluster = await ClusterProcesses.start()
  await publish(cluster.urls, 'together')
  const member = await cluster.leader()
  await member.stop()
  await using single = BrokerProcess.prepare({ dataDirectory: member.dataDirectory })
  await expect(single.restart()).rejects.toThrow(/ended \(78\).*belongs to a cluster/s)

  const [backup, dataDirectory] = [temporaryDirectory(), temporaryDirectory()]
  expect(await gomqctl(member, ['log', 'backup', member.dataDirectory, backup])).toMatchObject({ code: 0 })
  expect(await gomqctl(member, ['log', 'restore', backup, dataDirectory])).toMatchObject({ code: 0 })
  await using restored = await BrokerProcess.start({ dataDirectory })
  expect(await readAll(restored.url, 'orders')).toEqual(['together'])
})

test.each(['survives', 'is lost too'])(
  'one command restores a cluster that lost all volumes; etcd %s',
  async (etcd) => {
    const archive = temporaryDirectory()
    await using cluster = await ClusterProcesses.start({
      args: [...BOOTSTRAP, '--archive', archive, '--archive-interval-ms', '200'],
    })
    const [first, ...others] = cluster.brokers as [BrokerProcess, ...BrokerProcess[]]
    const log = (...args: string[]) => gomqctl(first, ['log', ...args])
    const restore = (...args: string[]) => log('restore', archive, first.dataDirectory, ...args)
    const archived = async (...args: string[]) => (await log('export', archive, '-t', 'orders', ...args)).stdout
    await publish(cluster.urls, 'before')
    await expect.poll(() => archived()).toContain('before')
    for (const broker of cluster.brokers) {
      await broker.kill()
      rmSync(broker.dataDirectory, { recursive: true })
      mkdirSync(`${broker.dataDirectory}/lost+found`, { recursive: true })
    }
    if (etcd !== 'survives') await cluster.etcd.wipe().then(() => cluster.etcd.start())

    await Promise.all(others.map((broker) => broker.restart()))
    expect(await restore()).toMatchObject({ code: 0, stderr: expect.stringContaining('restored to') })
    const again = { code: 0, stderr: expect.stringContaining('nothing was changed') }
    expect(await restore()).toMatchObject(again)
    await first.restart()
    await publish(cluster.urls, 'after')
    await cluster.settled()
    await expect.poll(() => archived('--log', 'latest')).toMatch(/before.*after/s)

    await first.stop()
    expect(await restore()).toMatchObject(again)
    expect(await restore('--log', 'latest', '--to', '3')).toMatchObject({ code: 64 })
    expect(await readAll((await cluster.leader()).url, 'orders')).toEqual(['before', 'after'])
    await first.restart()
    await cluster.settled()
  },
)
