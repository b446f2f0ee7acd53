import { rmSync } from 'node:fs'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, test } from 'vitest'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess, type BrokerProcessOptions } from '../../support/processes/broker-process.js'
import { ClusterProcesses, nextLeader, statusOf } from '../../support/processes/cluster-processes.js'
import { EtcdProcess, skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

const numbers = (count: number) => Array.from({ length: count }, (_, i) => `${i}`)

/**
 * Starts a broker with --recover-at, and waits until it has recovered the cluster, has refused, or has found no need.
 * If etcd answers too late, the broker exits, and is started again as an operator would do it.
 */
async function recover(broker: BrokerProcess, changes: BrokerProcessOptions): Promise<void> {
  const from = broker.stderr.length
  const said = () => broker.stderr.slice(from)
  await broker.restart(changes).catch(() => undefined)
  await expect.poll(said).toMatch(/was recovered from this copy|--recover-at was not needed|"level":60/)
  if (said().includes('"code":"COORDINATOR_UNAVAILABLE"')) await recover(broker, changes)
}

test('a cluster whose etcd was wiped continues from the copy that --recover-at names, with every acknowledged message', async () => {
  await using cluster = await ClusterProcesses.start()
  await using mq = await connect(cluster.urls)
  for (const number of numbers(50)) await mq.publish('t', number)
  await mq.close()
  await cluster.settled()
  await Promise.all(cluster.brokers.map((broker) => broker.kill()))
  await cluster.etcd.wipe()
  await cluster.etcd.start()
  const [first, ...others] = cluster.brokers
  await first!.restart().catch(() => undefined)
  expect(await first!.ended).toBe(78)
  const said = /etcd was (?:wiped|restored).*the log ends at (\d+) with epoch (\d+)/.exec(first!.stderr)
  expect(said, first!.stderr).not.toBeNull()
  await recover(first!, { env: { GOMQ_RECOVER_AT: `${said![1]}@${said![2]}` } })
  for (const broker of others) rmSync(broker.dataDirectory, { recursive: true })
  await Promise.all(others.map((broker) => broker.restart()))
  await cluster.settled()
  expect(first!.stderr).toContain('the cluster was recovered from this copy')
  expect(await readAll((await cluster.leader()).url, 't')).toEqual(numbers(50))
  // A service manager starts the broker with the same option again. Then there is nothing to recover.
  await recover(first!, {})
  await cluster.settled()
  expect(first!.stderr).toContain('--recover-at was not needed')
})

test('connected consumers get all new messages after --recover-at has named a copy without the end of the log', async () => {
  await using cluster = await ClusterProcesses.start()
  await using mq = await connect(cluster.urls, { clientId: 'consumer' })
  const missed: number[] = []
  mq.on('missed', ({ to }) => missed.push(to))
  const got: Record<string, string[]> = { durable: [], live: [] }
  for (const [kind, options] of [
    ['durable', { name: 'work', qos: 1, ack: 'auto', from: 'earliest' }],
    ['live', { from: 'earliest' }],
  ] as const) {
    const subscription = await mq.subscribe('t', options)
    void (async () => {
      for await (const message of subscription) got[kind]!.push(message.text)
    })()
  }
  const publish = async (what: string, count: number) => {
    const values = numbers(count).map((number) => `${what} ${number}`)
    let offset = 0
    for (const value of values) ({ offset } = await mq.publish('t', value, { timeoutMs: 60_000 }))
    return { values, offset }
  }
  const kept = await publish('kept', 20)
  await cluster.settled()
  const left = cluster.others(await cluster.leader())[0]!
  await left.kill()
  const lost = await publish('lost', 100)
  await expect.poll(() => got['live']?.length).toBe(120)
  const others = cluster.others(left)
  for (const broker of others) {
    await broker.kill()
    rmSync(broker.dataDirectory, { recursive: true })
  }
  const word = async (): Promise<string | undefined> => {
    await recover(left, { env: { GOMQ_RECOVER_AT: '0' } })
    return /give --recover-at (\d+@\d+)/.exec(left.stderr)?.[1]
  }
  // Until the last leader's lease has expired, the broker assumes that the leader is alive.
  await expect.poll(word, { interval: 500 }).toBeDefined()
  const said = /give --recover-at (\d+@\d+)/.exec(left.stderr)![1]!
  await recover(left, { env: { GOMQ_RECOVER_AT: said } })
  await Promise.all(others.map((broker) => broker.restart()))
  await cluster.settled()
  const news = await publish('new', 50)
  expect(news.offset).toBeGreaterThan(lost.offset + 50)
  for (const kind of ['durable', 'live'])
    await expect.poll(() => got[kind]).toEqual([...kept.values, ...lost.values, ...news.values])
  expect(missed.length).toBeGreaterThanOrEqual(2)
  expect(await readAll((await cluster.leader()).url, 't')).toEqual([...kept.values, ...news.values])
  // The other brokers have copied the log of this one. They start again, and one of them leads.
  await left.kill()
  const more = await publish('more', 5)
  await expect.poll(() => got['live']?.slice(-5)).toEqual(more.values)
})

test('a broker with a new name can replace one that is gone for good', async () => {
  await using cluster = await ClusterProcesses.start()
  await using mq = await connect(cluster.urls)
  for (const number of numbers(50)) await mq.publish('t', number)
  const ports = [await freePort(), await freePort(), await freePort()]
  const args = ['--etcd', cluster.etcd.url, '--cluster', 'test', '--node-id', 'b4', '--tcp', `127.0.0.1:${ports[0]}`]
  args.push('--http', `127.0.0.1:${ports[1]}`, '--replication', `127.0.0.1:${ports[2]}`)
  await using spare = BrokerProcess.prepare({ args })
  await spare.restart()
  const inSync = async () => {
    const status = await statusOf(await cluster.leader())
    return status?.brokers
      .filter(({ isInSync }) => isInSync)
      .map(({ id }) => id)
      .sort()
  }
  const copied = async () => {
    const status = await statusOf(await cluster.leader())
    const [own, copy] = ['b1', 'b4'].map((id) => status?.brokers.find((broker) => broker.id === id))
    return copy !== undefined && copy.logEndOffset === own?.logEndOffset
  }
  await expect.poll(copied).toBe(true)
  expect(await inSync()).toEqual(['b1', 'b2', 'b3'])
  const gone = cluster.others(await cluster.leader())[0]!
  await gone.kill()
  const left = ['b1', 'b2', 'b3', 'b4'].filter((id) => id !== `b${1 + cluster.brokers.indexOf(gone)}`)
  await expect.poll(inSync).toEqual(left)
  // The new broker counts as a replica: publishes continue when a second old broker is gone.
  await (await cluster.leader()).kill()
  await mq.publish('t', '50')
  expect(await readAll((await nextLeader([...cluster.brokers, spare])).url, 't')).toEqual(numbers(51))
})

test('a cluster can start with the messages of a single broker', async () => {
  await using etcd = await EtcdProcess.start()
  const argsOf = async (id: string) => {
    const ports = [await freePort(), await freePort(), await freePort()]
    const addresses = ['--tcp', `127.0.0.1:${ports[0]}`, '--http', `127.0.0.1:${ports[1]}`]
    const names = ['--etcd', etcd.url, '--cluster', 'grown', '--node-id', id]
    return [...names, ...addresses, '--replication', `127.0.0.1:${ports[2]}`]
  }
  await using first = await BrokerProcess.start()
  await using mq = await connect(first.url)
  for (const number of numbers(50)) await mq.publish('t', number, { qos: 1 })
  await mq.close()
  await first.stop()
  const args = await argsOf('b1')
  await recover(first, { args: [...args, '--recover-at', '0'] })
  expect(await first.ended).toBe(78)
  const word = /give --recover-at (\d+@\d+)/.exec(first.stderr)
  expect(word, first.stderr).not.toBeNull()
  await recover(first, { args: [...args, '--recover-at', word![1]!] })
  await using second = BrokerProcess.prepare({ args: await argsOf('b2') })
  await second.restart()
  expect((await nextLeader([first, second])) === first).toBe(true)
  await using joined = await connect([first.url, second.url])
  await joined.publish('t', '50', { qos: 1 })
  expect(await readAll([first.url, second.url], 't')).toEqual(numbers(51))
})
