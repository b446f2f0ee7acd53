import { expect, test } from 'vitest'
import { AnnouncedLeader } from '../../src/core/announced-leader.js'
import { LastLeader } from '../../src/core/last-leader.js'
import { absentMembersOf } from '../../src/core/members.js'
import { cluster } from '../support/small-cluster.js'

/** All brokers have lost etcd, and a follower has it back. */
async function withOneBack() {
  const made = await cluster()
  for (const { client } of made.brokers) client.faults.isUnreachable = true
  await made.clock.run(10_000)
  const [first, second] = [made.others[0]!, made.others[1]!]
  first.client.faults.isUnreachable = false
  await made.clock.run(15_000)
  return { ...made, first, second }
}

test('the first broker that gets etcd back leads the others, which send their clients to it', async () => {
  const { clock, leader, first, second, inSync } = await withOneBack()
  const end = first.node.append(21, 1)
  await clock.run(1000)
  expect([first.node.log.highWatermark, inSync()]).toEqual([end, ['a', 'b', 'c']])
  for (const { node } of [leader, second]) {
    expect(node.leaderId).toBe(first.node.id)
    expect(node.replication.status).toMatchObject({ leaderId: first.node.id, outage: undefined })
  }
  expect(first.node.replication.status.problem).toMatch(/^etcd does not hear from \w, \w, so /)
})

test('a leader with a failing disk does not hand over to followers that cannot be elected', async () => {
  const { clock, first } = await withOneBack()
  const { epoch } = first.node.replication.status
  first.node.health.condition = { waitMs: 0, stalledMs: 0, fault: 'the log is damaged' }
  await clock.run(20_000)
  expect(first.node.replication.status).toMatchObject({ role: 'leader', epoch })
})

test('the status tells a dead broker from one that only lacks etcd', async () => {
  const { clock, leader, first, second } = await withOneBack()
  second.crash()
  await clock.run(5000)
  const texts = `(${second.node.id}); restart or replace it; etcd does not hear from ${leader.node.id},`
  expect(first.node.replication.status.problem).toContain(texts)
})

test('a deposed leader without etcd names its successor, and not itself', async () => {
  const { clock, leader, first } = await withOneBack()
  first.crash()
  await clock.run(5000)
  expect(leader.node.replication.status.problem).toContain(`${leader.node.id} does not hear from ${first.node.id},`)
})

test('a new broker at the address of a retired one gets a single link', async () => {
  const { clock, others, start, inSync } = await cluster()
  others[0]!.crash()
  await clock.run(10_000)
  let hellos = 0
  const count: Parameters<typeof start>[4] = (message) => {
    if (message.kind === 'hello') hellos++
    return message
  }
  start('d', undefined, undefined, undefined, count, others[0]!.node.id)
  await clock.run(5000)
  hellos = 0
  await clock.run(5000)
  expect([hellos, inSync().includes('d')]).toEqual([0, true])
})

test('an absent broker of the in-sync set is a member, even if a spare has filled the cluster', async () => {
  const view = (await cluster()).coordinator.store.view()
  const brokers = view.brokers.map((broker) => (broker.id === 'a' ? { ...broker, id: 'd' } : broker))
  expect(absentMembersOf({ ...view, brokers })).toMatchObject([{ id: 'a', mark: { address: 'a' } }])
})

test('a follower forgets a leader whose key is gone', async () => {
  const view = (await cluster()).coordinator.store.view()
  const last = new LastLeader()
  last.handleHello(view.leader!, 0)
  expect(last.newestOf({ ...view, leader: undefined })).toBeUndefined()
})

test('a restarted leader does not send clients to the key of its previous process', async () => {
  const { clock, leader, others, start } = await cluster()
  for (const other of others) other.crash()
  const { node } = start(leader.node.id, leader.crash())
  for (let ms = 0; ms < 100; ms++) {
    await clock.run(1)
    expect(node.leaderId).toBeUndefined()
  }
})

test("the broker hears of its leader again if a newer view corrects that leader's address", async () => {
  const leader = (await cluster()).coordinator.store.view().leader!
  const moved = { ...leader, addresses: { ...leader.addresses, http: 'elsewhere:8000' } }
  const heard: unknown[] = []
  const reported = new AnnouncedLeader((ready) => void heard.push(ready))
  for (const each of [leader, leader, moved]) reported.announce(each)
  expect(heard).toMatchObject([leader, moved].map(({ addresses }) => ({ leader: { addresses } })))
})
