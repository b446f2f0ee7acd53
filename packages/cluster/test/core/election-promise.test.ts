import { expect, it } from 'vitest'
import { ElectionPromise } from '../../src/core/election-promise.js'
import { RecordKeeper } from '../../src/core/record-keeper.js'
import { cluster } from '../support/small-cluster.js'

type Broker = Awaited<ReturnType<typeof cluster>>['leader']

function setEtcd(brokers: readonly Broker[], how: 'away' | 'back'): void {
  for (const { client } of brokers) client.faults.isUnreachable = how === 'away'
}

/** A cluster that has been without etcd for so long that all its leases have expired. */
async function withoutEtcd() {
  const made = await cluster()
  setEtcd(made.brokers, 'away')
  for (let ms = 0; ms < 12_000; ms += 50) {
    await made.clock.run(50)
    expect(made.leader.node.replication.mayAcknowledge()).toBe(true)
  }
  /** Runs until one of `others` leads, and checks that the old leader has stopped by then. @returns the ms it took */
  const replace = async (others: readonly Broker[]) => {
    let ms = 0
    for (; ms < 20_000 && !others.some(({ node }) => node.replication.role === 'leader'); ms += 50)
      await made.clock.run(50)
    expect(made.leader.hasCrashed() || !made.leader.node.replication.mayAcknowledge()).toBe(true)
    return ms
  }
  const isolate = ({ node }: Broker) => {
    made.network.cut(made.leader.node.id, node.id)
    made.network.cut(node.id, made.leader.node.id)
  }
  return { ...made, replace, isolate }
}

it('[R29] a promise is told only while it is on disk, and binds a restarted process for its whole time', () => {
  const records = new RecordKeeper(undefined, () => undefined)
  const promise = new ElectionPromise(records)
  expect([promise.binds(0), promise.give(5000, 0)]).toEqual([false, false])
  records.handlePersisted()
  expect([promise.give(5000, 100), promise.binds(5099), promise.binds(5100)]).toEqual([true, true, false])
  const restarted = new ElectionPromise(new RecordKeeper(records.current, () => undefined))
  restarted.give(2000, 70)
  expect([restarted.binds(5069), restarted.binds(5070)]).toEqual([true, false])
  promise.handleTick(5100)
  expect([records.current.promiseMs, promise.give(5000, 5100)]).toEqual([undefined, false])
})

it('[R29] without etcd a leader commits and warns, and is elected again if its lease has expired', async () => {
  const { clock, brokers, leader } = await withoutEtcd()
  const end = leader.node.append(99, 1)
  await clock.run(300)
  const { status } = leader.node.replication
  expect(status).toMatchObject({ highWatermark: end, outage: undefined, isWithoutEtcd: true })
  expect(status.problem).toContain('cannot fail over')
  setEtcd(brokers, 'back')
  await clock.run(3500)
  expect(leader.node.replication.status).toMatchObject({ role: 'leader', epoch: status.epoch + 1 })
  expect(leader.node.replication.status.isWithoutEtcd).toBeUndefined()
})

it('[R29] the leader stops while a follower is away, and goes on when that has restarted without etcd', async () => {
  const { clock, start, leader, others } = await withoutEtcd()
  const { id } = others[0]!.node
  const disk = others[0]!.crash()
  await clock.run(500)
  expect(leader.node.replication.status.outage?.reason).toContain(`lacks that of ${id}`)
  const end = leader.node.append(99, 1)
  await clock.run(6000)
  const restarted = start(id, disk)
  setEtcd([restarted], 'away')
  await clock.run(2000)
  expect(restarted.node.replication.status.problem).toContain(`${id} follows a leader, but takes no clients`)
  expect(leader.node.replication.status).toMatchObject({ role: 'leader', highWatermark: end })
})

it('[R29] a follower that is not in sync neither joins without etcd nor is needed', async () => {
  const { clock, start, brokers, leader, others } = await cluster()
  const disk = others[0]!.crash()
  await clock.run(1000)
  setEtcd(brokers, 'away')
  await clock.run(6000)
  const returned = start(others[0]!.node.id, disk)
  setEtcd([returned], 'away')
  await clock.run(3000)
  returned.crash()
  const end = leader.node.append(99, 1)
  await clock.run(6000)
  expect(leader.node.replication.status).toMatchObject({ role: 'leader', highWatermark: end })
})

it.each(['hear', 'do not hear'])(
  '[R29] followers that reach etcd and %s their leader wait for its stop',
  async (how) => {
    const { others, replace, isolate } = await withoutEtcd()
    if (how !== 'hear') others.forEach(isolate)
    setEtcd(others, 'back')
    expect(await replace(others)).toBeLessThan(9000)
  },
)

it('[R29] a follower keeps its promise across a restart', async () => {
  const { start, others, replace, isolate } = await withoutEtcd()
  isolate(others[0]!)
  expect(await replace([start(others[0]!.node.id, others[0]!.crash())])).toBeGreaterThanOrEqual(5000)
})

it('[R29] a promise to a killed leader delays no election', async () => {
  const { leader, others, replace } = await withoutEtcd()
  leader.crash()
  setEtcd(others, 'back')
  expect(await replace(others)).toBeLessThan(3500)
})

it('[R29] a leader that was cut off for a while without etcd does not resign when etcd returns', async () => {
  const { clock, network, brokers, leader, others, isolate } = await withoutEtcd()
  const { epoch } = leader.node.replication.status
  others.forEach(isolate)
  await clock.run(5000)
  network.healAll()
  await clock.run(5000)
  expect(leader.node.replication.mayAcknowledge()).toBe(true)
  setEtcd(brokers, 'back')
  await clock.run(3500)
  expect(leader.node.replication.status).toMatchObject({ role: 'leader', epoch: epoch + 1 })
})

it('[R29] followers that have lost both their leader and etcd blame etcd, not the network', async () => {
  const { clock, leader, others } = await withoutEtcd()
  leader.crash()
  await clock.run(1000)
  for (const { node } of others) expect(node.replication.status.problem).toMatch(/an election needs etcd: .*answer/)
})

it('[R29] the leader reports an outage beside a follower that answers, but syncs nothing', async () => {
  const { clock, leader, others } = await withoutEtcd()
  const { log, id } = others[0]!.node
  Object.defineProperty(log, 'syncedOffset', { value: log.syncedOffset })
  leader.node.append(99, 1)
  await clock.run(9000)
  expect(leader.node.replication.status.outage?.reason).toContain(`lacks that of ${id}`)
})
