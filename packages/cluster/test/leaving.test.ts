import { describe, expect, it } from 'vitest'
import { cluster } from './support/small-cluster.js'

type Made = Awaited<ReturnType<typeof cluster>>

/** Stops a broker. Its address goes silent with its process, or at once. Returns the in-sync set at its exit. */
async function stop({ clock, network, inSync }: Made, { node }: Made['leader'], isSilentAtOnce = false) {
  let atExit: string[] | undefined
  if (isSilentAtOnce) network.setDown(node.id, true)
  void node.replication.stop(1000).then(() => {
    network.setDown(node.id, true)
    atExit = inSync()
  })
  for (let ms = 0; atExit === undefined && ms < 5000; ms += 10) await clock.run(10)
  return atExit
}

describe('a member that stops', () => {
  it.each([false, true])('has left the in-sync set when it exits; silent at once: %s', async (isSilentAtOnce) => {
    const made = await cluster()
    const { clock, leader, others, failures } = made
    const startMs = clock.monotonicMs()
    expect(await stop(made, others[0]!, isSilentAtOnce)).toEqual([leader.node.id, others[1]!.node.id].sort())
    const end = leader.node.append(100, 1)
    await clock.run(100)
    expect([leader.node.log.highWatermark, failures]).toEqual([end, []])
    expect(clock.monotonicMs() - startMs).toBeLessThan(500)
  })

  it('leaves by its closed port if it cannot reach the coordinator', async () => {
    const made = await cluster()
    made.others[0]!.client.revoke = () => Promise.resolve()
    expect(await stop(made, made.others[0]!)).not.toContain(made.others[0]!.node.id)
  })

  it('[R6] stays in a set that is a bare majority, exits at once, and nothing commits without it', async () => {
    const made = await cluster()
    const { clock, leader, others, inSync } = made
    await stop(made, others[0]!)
    const startMs = clock.monotonicMs()
    await stop(made, others[1]!)
    expect(clock.monotonicMs() - startMs).toBeLessThan(200)
    const end = leader.node.append(100, 1)
    await clock.run(10_000)
    expect(inSync()).toEqual([leader.node.id, others[1]!.node.id].sort())
    expect(leader.node.log.highWatermark).toBeLessThan(end)
  })

  it('exits at its time limit if the leader hangs', async () => {
    const made = await cluster()
    made.leader.client.changeInSync = () => new Promise(() => undefined)
    expect(await stop(made, made.others[0]!)).toEqual(['a', 'b', 'c'])
  })
})

it('a member that has lost only the coordinator stays in sync', async () => {
  const { clock, others, inSync, coordinator } = await cluster()
  const { client } = others[0]!
  const away = () => Promise.reject(new Error('away'))
  Object.assign(client, { keepAlive: away, register: away })
  await clock.run(7000)
  const before = coordinator.store.view()
  await clock.run(7000)
  expect([before.brokers.length, inSync()]).toEqual([2, ['a', 'b', 'c']])
  expect(coordinator.store.view().inSync).toEqual(before.inSync)
})
