import { createRequire } from 'node:module'
import { setTimeout as sleep } from 'node:timers/promises'
import type { LeaderKey, RegisteredBroker } from '@gomq/cluster'
import { EtcdCoordinator } from '@gomq/cluster/node'
import type { Epoch } from '@gomq/protocol'
import { freePort } from '@gomq/test-support'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { EtcdProcess, etcdMissing } from '../../support/processes/etcd-process.js'

const addresses = { tcp: '127.0.0.1:1', http: '127.0.0.1:2', replication: '127.0.0.1:3' }
const broker = (id: string): RegisteredBroker => ({
  id,
  storeId: `store-${id}`,
  addresses,
  version: '1',
  isEmpty: true,
})
const members = [
  { id: 'a', storeId: 'store-a' },
  { id: 'b', storeId: 'store-b' },
]
const leader = (id: string, epoch: number): Omit<LeaderKey, 'createRevision'> => ({
  id,
  storeId: `store-${id}`,
  epoch: epoch as Epoch,
  addresses,
})

describe('etcd as the coordinator', () => {
  let etcd: EtcdProcess
  let clusters = 0
  let name: string

  beforeAll(async () => {
    if (etcdMissing === undefined) etcd = await EtcdProcess.start()
  })
  afterAll(async () => {
    await etcd?.[Symbol.asyncDispose]()
  })
  beforeEach((context) => {
    if (etcdMissing !== undefined) context.skip(etcdMissing)
    name = `test-${++clusters}`
  })

  const open = (endpoints: readonly string[] = [etcd.url], requestTimeoutMs = 60_000) => {
    const coordinator = new EtcdCoordinator({ endpoints, cluster: name, requestTimeoutMs })
    return Object.assign(coordinator, { [Symbol.asyncDispose]: () => coordinator.close() })
  }

  test('other brokers can read a registration, until its lease is revoked', async () => {
    await using a = open()
    await using b = open()
    expect(await b.read()).toMatchObject({ brokers: [], cluster: undefined, inSync: undefined, leader: undefined })
    const lease = await a.register(broker('a'), 60_000)
    expect(lease.ttlMs).toBe(60_000)
    expect((await b.read()).brokers).toEqual([broker('a')])
    expect(await a.keepAlive(lease)).toBe(lease.ttlMs)
    await a.revoke(lease)
    expect((await b.read()).brokers).toEqual([])
    expect(await a.keepAlive(lease)).toBe(0)
  })

  test('a lease that is not renewed expires with its keys', async () => {
    await using a = open()
    await a.register(broker('a'), 1000)
    await expect.poll(async () => (await a.read()).brokers.length, { interval: 200 }).toBe(0)
  })

  test.for([
    ['LeaseClient', ['leaseGrant']],
    ['KVClient', ['put', 'txn']],
  ] as const)('a registration that has timed out in the %s does not replace a later one', async ([client, methods]) => {
    const { prototype } = createRequire(new URL('../../../../packages/cluster/', import.meta.url))('etcd3')[client]
    await using a = open([etcd.url], 5_000)
    let sendLate!: () => Promise<unknown>
    onTestFinished(() => void vi.restoreAllMocks())
    for (const method of methods)
      vi.spyOn(prototype, method).mockImplementation(function (this: typeof prototype, request) {
        vi.restoreAllMocks()
        return new Promise((resolve) => (sendLate = () => this[method](request).then(resolve)))
      })
    await a.read()
    await expect(a.register({ ...broker('a'), version: 'late' }, 60_000)).rejects.toThrow()
    await a.register(broker('a'), 60_000)
    await sendLate()
    await sleep(300)
    expect((await a.read()).brokers).toEqual([broker('a')])
  })

  test('a cluster can be formed only once', async () => {
    await using a = open()
    await using b = open()
    const outcomes = await Promise.all([
      a.form({ uuid: 'one', replicas: 3 }, members),
      b.form({ uuid: 'two', replicas: 3 }, members),
    ])
    expect(outcomes.map(({ kind }) => kind).sort()).toEqual(['done', 'refused'])
    const { cluster, inSync } = await a.read()
    expect(inSync).toMatchObject({ epoch: 0, members })
    expect(cluster?.uuid).toBe(outcomes[0]!.kind === 'done' ? 'one' : 'two')
  })

  test('one of two candidates wins an election, and only the leader can change the in-sync set', async () => {
    await using a = open()
    await using b = open()
    await a.form({ uuid: 'one', replicas: 3 }, members)
    const inSyncRevision = (await a.read()).inSync!.modRevision
    const leases = [await a.register(broker('a'), 5000), await b.register(broker('b'), 5000)]
    const outcomes = await Promise.all([
      a.campaign({ lease: leases[0]!, leader: leader('a', 1), members, inSyncRevision }),
      b.campaign({ lease: leases[1]!, leader: leader('b', 1), members, inSyncRevision }),
    ])
    expect(outcomes.map(({ kind }) => kind).sort()).toEqual(['done', 'refused'])
    const view = await a.read()
    const won = view.leader!
    expect(view.inSync).toMatchObject({ epoch: 1, members })
    const change = (leaderRevision: number, revision: number) =>
      a.changeInSync({ epoch: 1 as Epoch, members: members.slice(0, 1), leaderRevision, inSyncRevision: revision })
    expect((await change(won.createRevision - 1, view.inSync!.modRevision)).kind).toBe('refused')
    expect((await change(won.createRevision, view.inSync!.modRevision - 1)).kind).toBe('refused')
    const changed = await change(won.createRevision, view.inSync!.modRevision)
    expect(changed).toMatchObject({ kind: 'done', view: { inSync: { members: members.slice(0, 1) } } })
    expect((await a.removeLeader(won.createRevision - 1)).kind).toBe('refused')
    expect(await a.removeLeader(won.createRevision)).toMatchObject({ kind: 'done', view: { leader: undefined } })
  })

  test('one copy can be appointed while there is no leader and the in-sync set is unchanged, also in an empty etcd', async () => {
    await using a = open()
    const appoint = (inSyncRevision: number) =>
      a.appoint({ cluster: { uuid: 'one', replicas: 3 }, epoch: 7 as Epoch, member: members[0]!, inSyncRevision })
    const appointed = { cluster: { uuid: 'one', replicas: 3 }, inSync: { epoch: 7, members: members.slice(0, 1) } }
    expect((await appoint(1)).kind).toBe('refused')
    expect(await appoint(0)).toMatchObject({ kind: 'done', view: appointed })
    expect((await appoint(0)).kind).toBe('refused')
    const { modRevision } = (await a.read()).inSync!
    expect(await appoint(modRevision)).toMatchObject({ kind: 'done', view: appointed })
    const lease = await a.register(broker('a'), 5000)
    const inSyncRevision = (await a.read()).inSync!.modRevision
    await a.campaign({ lease, leader: leader('a', 8), members: members.slice(0, 1), inSyncRevision })
    expect((await appoint((await a.read()).inSync!.modRevision)).kind).toBe('refused')
  })

  test('a candidate whose lease has expired loses', async () => {
    await using a = open()
    await a.form({ uuid: 'one', replicas: 3 }, members)
    const lease = await a.register(broker('a'), 5000)
    await a.revoke(lease)
    const inSyncRevision = (await a.read()).inSync!.modRevision
    const outcome = await a.campaign({ lease, leader: leader('a', 1), members, inSyncRevision })
    expect(outcome).toMatchObject({ kind: 'refused', view: { leader: undefined, inSync: { epoch: 0 } } })
  })

  test('a watch reports changes, also after a restart of etcd', async () => {
    await using a = open()
    await using b = open()
    let hints = 0
    const end = a.watch(() => hints++)
    await expect.poll(() => hints).toBeGreaterThan(0)
    let seen = hints
    await b.register(broker('b'), 5000)
    await expect.poll(() => hints).toBeGreaterThan(seen)
    await etcd.kill()
    await expect(a.read()).rejects.toMatchObject({ code: 'COORDINATOR_UNAVAILABLE' })
    expect(await a.removeLeader(1)).toEqual({ kind: 'unknown' })
    await etcd.start()
    await expect
      .poll(() =>
        b.register(broker('c'), 5000).then(
          () => true,
          () => false,
        ),
      )
      .toBe(true)
    seen = hints
    await expect.poll(() => b.register(broker('d'), 5000).then(() => hints), { interval: 500 }).toBeGreaterThan(seen)
    end()
  })

  test('if etcd hangs, a write ends in time with an unknown outcome and is not repeated', async () => {
    // A repetition would go to this endpoint.
    await using next = await EtcdProcess.start()
    await using a = open([etcd.url, next.url], 10_000)
    await a.read()
    etcd.signal('SIGSTOP')
    const outcome = await a.form({ uuid: 'one', replicas: 3 }, members)
    etcd.signal('SIGCONT')
    expect(outcome).toEqual({ kind: 'unknown' })
    await using b = open([next.url])
    expect((await b.read()).cluster).toBeUndefined()
    await expect
      .poll(() =>
        a.read().then(
          () => true,
          () => false,
        ),
      )
      .toBe(true)
  })

  test('one endpoint that answers is enough', async () => {
    await using a = open([`http://127.0.0.1:${await freePort()}`, etcd.url])
    expect(await a.read()).toMatchObject({ brokers: [] })
    await sleep(10)
    expect((await a.form({ uuid: 'one', replicas: 3 }, members)).kind).toBe('done')
  })

  test('an error names a value that another program has written', async () => {
    await using a = open()
    const put = Buffer.from(`/gomq/${name}/leader`).toString('base64')
    await fetch(`${etcd.url}/v3/kv/put`, { method: 'POST', body: JSON.stringify({ key: put, value: 'aGVsbG8=' }) })
    await expect(a.read()).rejects.toMatchObject({ code: 'CONFIG_INVALID', message: expect.stringContaining('leader') })
    expect(a.error).toMatch(/^the value of .*leader in etcd was not written by GoMQ/)
    await fetch(`${etcd.url}/v3/kv/deleterange`, { method: 'POST', body: JSON.stringify({ key: put }) })
    await a.read()
    expect(a.error).toBeUndefined()
  })
})
