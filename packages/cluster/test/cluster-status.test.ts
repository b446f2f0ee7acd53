import { expect, test } from 'vitest'
import { cluster } from './support/small-cluster.js'

type Running = Awaited<ReturnType<typeof cluster>>['leader']

function absence({ node }: Running) {
  const { brokers, problem } = node.replication.status
  return { gone: brokers.filter(({ role }) => role === 'gone').map(({ id }) => id), problem }
}

test('a dead leader stays in the status of the other brokers until it is back', async () => {
  const { clock, leader, others, start } = await cluster()
  const { id } = leader.node
  const disk = leader.crash()
  await clock.run(20_000)
  for (const other of others)
    expect(absence(other)).toEqual({ gone: [id], problem: `1 of 3 brokers is missing (${id}); restart or replace it` })
  start(id, disk)
  await clock.run(10_000)
  expect(absence(others[0]!)).toEqual({ gone: [], problem: undefined })
})

test('a dead member leaves the status when it is replaced, and is not blamed for the next loss', async () => {
  const { clock, leader, others, start } = await cluster()
  others[0]!.crash()
  await clock.run(20_000)
  expect(absence(leader).gone).toEqual([others[0]!.node.id])
  start('d')
  await clock.run(10_000)
  expect(absence(leader)).toEqual({ gone: [], problem: undefined })
  others[1]!.crash()
  await clock.run(20_000)
  expect(absence(leader)).toEqual({ gone: [], problem: '1 of 3 brokers is missing; restart or replace it' })
})

test('a dead member leaves the status when the cluster is made smaller', async () => {
  const { clock, leader, others } = await cluster()
  others[0]!.crash()
  await clock.run(20_000)
  const resized = leader.node.replication.resize(2)
  await clock.run(5000)
  await resized
  expect(absence(leader)).toEqual({ gone: [], problem: undefined })
})
