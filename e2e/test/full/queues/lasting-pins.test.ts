import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { missing } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses, nextLeader } from '../../support/processes/cluster-processes.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const QUEUE = '$queues/q'

const pin = (broker: BrokerProcess) => admin(broker.httpUrl).groups.set(QUEUE, { inWorkMax: 2, pin: true })
const unpin = (broker: BrokerProcess) => admin(broker.httpUrl).groups.set(QUEUE, { unpin: ['inWorkMax'] })

/** Runs a job in a worker that declares a limit of 20. Returns the limit in force. */
async function deploy(broker: BrokerProcess): Promise<number> {
  await using mq = await connect(broker.url)
  const queue = mq.queue('q', { inWorkMax: 20 })
  await queue.work(() => 'done').ready
  expect(await (await queue.add(1)).result()).toBe('done')
  return (await admin(broker.httpUrl).groups.get(QUEUE)).inWorkMax
}

test('a pin outlives a crash, a snapshot, a worker that declares another limit, and a restore', async () => {
  const folder = temporaryDirectory()
  const [archive, dataDirectory] = [`${folder}/archive`, `${folder}/data`]
  await using broker = await BrokerProcess.start({ args: ['--archive', archive, '--archive-interval-ms', '20'] })
  await pin(broker)
  await broker.kill()
  await broker.restart()
  // A clean stop writes a snapshot.
  await broker.stop()
  await broker.restart()
  expect(await deploy(broker)).toBe(2)
  const nowMs = Date.now()
  await expect
    .poll(async () => JSON.parse((await gomqctl(broker, ['archive', '--json'])).stdout).archivedAt ?? 0)
    .toBeGreaterThan(nowMs)
  expect((await gomqctl(broker, ['log', 'restore', archive, dataDirectory])).code).toBe(0)
  await using restored = await BrokerProcess.start({ dataDirectory })
  expect(await deploy(restored)).toBe(2)
  expect((await unpin(restored)).inWorkMax).toBe(20)
})

test('a pin that was set through a follower outlives a failover', async ({ skip }) => {
  skip(missing('etcd') !== undefined, missing('etcd'))
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  const followers = cluster.brokers.filter((each) => each !== leader)
  await pin(followers[0]!)
  await leader.kill()
  const next = await nextLeader(followers)
  expect(await deploy(next)).toBe(2)
  expect((await unpin(next)).inWorkMax).toBe(20)
})

test('a pin gives no user more permissions', async () => {
  await using broker = await BrokerProcess.start()
  await admin(broker.httpUrl).groups.set(QUEUE, { deadLetterTopic: 'copies', pin: true })
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
  const signIn = async (name: string, permissions: object) =>
    connect(broker.url, {
      username: name,
      password: await addUser(broker.httpUrl, { name, password: ROOT.password, ...permissions }, ROOT),
    })
  await using reader = await signIn('reader', { subscribe: ['q'] })
  await using worker = await signIn('worker', { subscribe: ['q'], publish: ['q'] })
  const denied = { code: 'NOT_AUTHORIZED' }
  await expect(reader.queue('q').unpin()).rejects.toMatchObject(denied)
  await expect(reader.queue('q').set({ inWorkMax: 1, pin: true })).rejects.toMatchObject(denied)
  expect((await admin(reader).groups.get(QUEUE)).pins).toMatchObject([{ by: null }])
  const rerouting = worker.queue('q', { deadLetterTopic: 'foreign' }).work(() => {})
  rerouting.on('error', () => {})
  await expect(rerouting.ready).rejects.toMatchObject(denied)
  await worker.queue('q').work(() => {}).ready
})
