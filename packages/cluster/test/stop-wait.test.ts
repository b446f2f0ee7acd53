import { GomqError } from '@gomq/protocol'
import { describe, expect, it } from 'vitest'
import type { StoppingBroker } from '../src/cluster-view.js'
import { STOP_ANNOUNCED_MS } from '../src/limits.js'
import { type StopResult, type StopWaitOptions, waitToStop } from '../src/stop-wait.js'
import { cluster } from './support/small-cluster.js'

/** A cluster of `a`, `b` and `c`, and the means to begin the wait for one of its brokers. */
async function stoppable() {
  const made = await cluster()
  const { clock, network } = made
  const client = made.coordinator.client()
  const etcd = { isAway: false, stopping: [] as StoppingBroker[], unregistered: [] as string[] }
  const renewedMs = new Map<string, number>()
  const coordinator: StopWaitOptions['coordinator'] = {
    read: async () => {
      if (etcd.isAway) throw new GomqError('COORDINATOR_UNAVAILABLE', 'etcd is away')
      const view = await client.read()
      const hasExpired = (id: string) => clock.monotonicMs() - (renewedMs.get(id) ?? Infinity) > STOP_ANNOUNCED_MS
      const brokers = view.brokers.filter(({ id }) => !etcd.unregistered.includes(id))
      return { ...view, brokers, stopping: etcd.stopping.filter(({ id }) => !hasExpired(id)) }
    },
    keepAlive: async ({ id }) => {
      renewedMs.set(id, clock.monotonicMs())
      return 1
    },
    announceStop: async (broker, ttlMs) => {
      await clock.sleep(5)
      etcd.stopping = [...etcd.stopping.filter(({ id }) => id !== broker.id), broker]
      renewedMs.set(broker.id, clock.monotonicMs())
      return { id: broker.id, ttlMs }
    },
  }
  const wait = (id: string, isReady = async () => false) => {
    const seen: { result?: StopResult } = {}
    const ports = { coordinator, clock, transport: network.transport(`hook of ${id}`), onWaiting: () => undefined }
    void waitToStop({ id, address: id, timeoutMs: 60_000, leaseMs: 5000, isReady, ...ports }).then((result) => {
      seen.result = result
    })
    return seen
  }
  const [first, second] = made.others as [typeof made.leader, typeof made.leader]
  return { ...made, etcd, wait, first, second }
}

describe('the wait before a stop', () => {
  it('lets only one of two brokers go, and the other one when the first is in sync again', async () => {
    const { clock, wait, brokers, start, etcd } = await stoppable()
    const waits = [wait('a'), wait('b')]
    await clock.run(5000)
    expect(waits.filter(({ result }) => result?.mayStop)).toHaveLength(1)
    const gone = waits.findIndex(({ result }) => result !== undefined)
    const { id } = brokers[gone]!.node
    const disk = brokers[gone]!.crash()
    etcd.stopping = etcd.stopping.filter((broker) => broker.id !== id)
    await clock.run(40_000)
    expect(waits[1 - gone]).toEqual({})
    start(id, disk)
    await clock.run(3000)
    expect(waits[1 - gone]!.result).toMatchObject({ mayStop: true })
  })

  it('does not count the announcement of an earlier process', async () => {
    const { clock, wait, etcd } = await stoppable()
    etcd.stopping = [{ id: 'a', startedAtMs: 1 }]
    const seen = wait('b')
    await clock.run(1000)
    expect(seen.result).toMatchObject({ mayStop: true })
  })

  it('does not count a broker that is listed as in sync and does not answer, and gives up in time', async () => {
    const { clock, wait, first, second, network, inSync } = await stoppable()
    network.setDown(first.node.id, true)
    const seen = wait(second.node.id)
    await clock.run(55_000)
    expect([seen, inSync()]).toEqual([{}, ['a', 'b', 'c']])
    await clock.run(10_000)
    expect(seen.result).toMatchObject({ mayStop: false })
  })

  it('does not count a broker that answers and still copies the log', async () => {
    const { clock, wait, first, second, leader, network, start } = await stoppable()
    first.crash()
    await clock.run(1000)
    network.cut(leader.node.id, first.node.id)
    start(first.node.id, { log: { storeId: 'new' }, record: undefined, snapshot: undefined })
    const seen = wait(second.node.id)
    await clock.run(20_000)
    expect(seen).toEqual({})
    network.healAll()
    await clock.run(8000)
    expect(seen.result).toMatchObject({ mayStop: true })
  })

  it('ends for all if all brokers stop', async () => {
    const { clock, wait } = await stoppable()
    const waits = ['a', 'b', 'c'].map((id) => wait(id))
    await clock.run(4000)
    expect(waits.map(({ result }) => result?.mayStop)).toEqual([true, true, true])
  })

  it('ends for the running brokers if they all stop while another is down', async () => {
    const { clock, wait, leader, first, second } = await stoppable()
    first.crash()
    await clock.run(10_000)
    const alone = wait(second.node.id)
    await clock.run(20_000)
    expect(alone).toEqual({})
    const last = wait(leader.node.id)
    await clock.run(4000)
    expect([alone.result?.mayStop, last.result?.mayStop]).toEqual([true, true])
  })

  it('does not take it for an uninstall if the others register again a moment later', async () => {
    const { clock, wait, etcd, leader, first, second } = await stoppable()
    first.crash()
    await clock.run(10_000)
    etcd.unregistered = [leader.node.id]
    const seen = wait(second.node.id)
    await clock.run(1500)
    etcd.unregistered = []
    await clock.run(10_000)
    expect(seen).toEqual({})
  })

  it('keeps its place in the line during a long wait', async () => {
    const { clock, wait, etcd, first, second } = await stoppable()
    first.crash()
    wait(second.node.id)
    await clock.run(1000)
    const [announced] = etcd.stopping
    await clock.run(STOP_ANNOUNCED_MS + 10_000)
    expect(etcd.stopping[0]).toBe(announced)
  })

  it('goes by the number of brokers that the cluster has now', async () => {
    const { clock, wait, leader, first, second, start } = await stoppable()
    const more = ['d', 'e'].map((id) => start(id))
    await clock.run(3000)
    void leader.node.replication.resize(5)
    await clock.run(2000)
    for (const broker of [...more, first]) broker.crash()
    start('d', { log: { storeId: 'new' }, record: undefined, snapshot: undefined })
    await clock.run(8000)
    const seen = wait(second.node.id)
    await clock.run(10_000)
    expect(seen).toEqual({})
    void leader.node.replication.resize(3)
    await clock.run(2000)
    expect(seen.result).toMatchObject({ mayStop: true })
  })

  it('ends at once in a cluster that cannot spare a broker', async () => {
    const { clock, wait, leader, first, second } = await stoppable()
    void leader.node.replication.resize(2)
    first.crash()
    await clock.run(1000)
    const seen = wait(second.node.id)
    await clock.run(200)
    expect(seen.result).toMatchObject({ mayStop: true })
  })

  it('holds the only broker that reaches etcd while the others run', async () => {
    const { clock, wait, etcd, brokers } = await stoppable()
    etcd.unregistered = ['b', 'c']
    const seen = wait('a')
    await clock.run(20_000)
    expect(seen).toEqual({})
    for (const other of brokers.slice(1)) other.crash()
    await clock.run(2000)
    expect(seen.result).toMatchObject({ mayStop: true })
  })

  it('holds a broker that works without etcd until etcd is back', async () => {
    const { clock, wait, etcd } = await stoppable()
    etcd.isAway = true
    const seen = wait('a', async () => true)
    await clock.run(50_000)
    expect(seen).toEqual({})
    etcd.isAway = false
    await clock.run(1000)
    expect(seen.result).toMatchObject({ mayStop: true })
  })

  it('does not hold a working broker whose address has gone together with etcd, as in an uninstall', async () => {
    const { clock, wait, etcd, network } = await stoppable()
    etcd.isAway = true
    network.setDown('a', true)
    const seen = wait('a', async () => true)
    await clock.run(20_000)
    expect(seen.result).toMatchObject({ mayStop: false })
  })

  it('outlasts a short absence of etcd, gives up in a long one, and needs no etcd for a broker that has ended', async () => {
    const { clock, wait, etcd, leader, first, second } = await stoppable()
    etcd.isAway = true
    const short = wait(first.node.id)
    await clock.run(8000)
    expect(short).toEqual({})
    etcd.isAway = false
    await clock.run(1000)
    expect(short.result).toMatchObject({ mayStop: true })
    etcd.isAway = true
    second.crash()
    const [long, ended] = [wait(leader.node.id), wait(second.node.id)]
    await clock.run(200)
    expect(ended.result).toMatchObject({ mayStop: true })
    await clock.run(11_000)
    expect(long.result).toEqual({ mayStop: false, reason: 'etcd is away' })
  })
})
