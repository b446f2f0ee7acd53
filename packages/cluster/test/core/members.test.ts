import { expect, test } from 'vitest'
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
  expect(first.node.replication.status.trouble).toMatch(/^etcd does not hear from \w, \w, so /)
})

test('a deposed leader without etcd names its successor, and not itself', async () => {
  const { clock, leader, first } = await withOneBack()
  first.crash()
  await clock.run(5000)
  expect(leader.node.replication.status.trouble).toContain(`${leader.node.id} does not hear from ${first.node.id},`)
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
