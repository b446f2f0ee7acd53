import { baseOffsetOf, epochOf, GomqError } from '@gomq/protocol'
import { describe, expect, it } from 'vitest'
import type { Disk } from './support/node.js'
import { cluster, world } from './support/small-cluster.js'
import { messageOf } from './support/test-batch.js'

const described = (batch: Uint8Array) => ({
  at: baseOffsetOf(batch),
  epoch: epochOf(batch),
  message: messageOf(batch),
})

/** A disk that replaces the one of a broker. */
const NEW_DISK: Disk = { log: { storeId: 'new' }, record: undefined, snapshot: undefined }

describe('a cluster', () => {
  it('forms when f + 1 brokers are there, elects a leader, and commits what all brokers in sync have', async () => {
    const { clock, start } = world()
    const a = start('a').node
    await clock.run(3000)
    expect(a.replication.role).toBe('joining')
    expect(a.replication.status.problem).toMatch(/forms when 2 brokers.*1 are/)
    const b = start('b').node
    await clock.run(3000)
    expect([a, b].map((node) => node.replication.role).sort()).toEqual(['leader', 'member'])
    const leader = [a, b].find((node) => node.isServing)!
    const end = leader.append(7, 3)
    await clock.run(500)
    expect([a.log.highWatermark, b.log.highWatermark]).toEqual([end, end])
  })

  it('adds a third broker to the in-sync set when it has caught up', async () => {
    const { brokers, end, inSync, leader } = await cluster()
    expect(inSync()).toEqual(['a', 'b', 'c'])
    expect(brokers.map(({ node }) => node.log.highWatermark)).toEqual([end, end, end])
    expect(leader.node.replication.status.problem).toBeUndefined()
    expect(leader.node.replication.status.brokers.map(({ id, lag }) => [id, lag]).sort()).toEqual([
      ['a', 0],
      ['b', 0],
      ['c', 0],
    ])
  })
})

describe('a publish', () => {
  it('takes as long as the slowest disk, not as long as all disks together', async () => {
    const { clock, brokers, leader } = await cluster()
    for (const { node } of brokers) node.syncMsMax = 1000
    const waits: number[] = []
    for (let message = 100; message < 120; message++) {
      const sentMs = clock.monotonicMs()
      const end = leader.node.append(message, 1)
      while (leader.node.log.highWatermark < end) await clock.run(1)
      waits.push(clock.monotonicMs() - sentMs)
      await clock.run(2000)
    }
    // The limit covers the leader's write, one sync round of a follower, and two network transfers. The leader's own
    // sync runs at the same time.
    expect(Math.max(...waits)).toBeLessThanOrEqual(0.2 * 1000 + 1000 + 2 * 3 + 1)
  })

  it("is sent to the members before the leader syncs it, which may block the leader's event loop", async () => {
    const { leader, others } = await cluster()
    const flushed = new Promise<void>(() => undefined)
    for (const { transport } of [leader, ...others]) Object.assign(transport, { flushed: () => flushed })
    leader.node.append(100, 1)
    expect(leader.node.replication.handleWritten()).toBe(flushed)
    for (const { node } of others) expect(node.replication.handleWritten(), 'a member sends nothing').toBeUndefined()
  })

  it.each([
    ['kept by the next leader, and by the old one', false],
    ['removed by the members if the old one leads again, in a new epoch', true],
  ])('[R13] that only members have synced when the leader crashes is %s', async (_, isOldOneNext) => {
    const { clock, leader, others, end, start, failures } = await cluster()
    const { epoch } = leader.node.replication.status
    Object.assign(leader.node, { syncMsMax: 1_000_000, writeShare: 0 })
    const sent = leader.node.append(100, 1)
    await clock.run(200)
    expect([leader.node.log.highWatermark, leader.node.log.syncedOffset]).toEqual([end, end])
    expect(others.map(({ node }) => node.log.syncedOffset)).toEqual([sent, sent])
    const log = leader.node.log.crash()
    const disk: Disk = { ...leader.crash(), log }
    const left = isOldOneNext ? others.map((other) => ({ id: other.node.id, disk: other.crash() })) : []
    if (!isOldOneNext) await clock.run(3000)
    const old = start(leader.node.id, disk)
    if (isOldOneNext) await clock.run(8000)
    const nodes = isOldOneNext
      ? [old.node, ...left.map((other) => start(other.id, other.disk).node)]
      : [old.node, ...others.map(({ node }) => node)]
    await clock.run(4000)
    const next = nodes.find((node) => node.isServing)!
    expect(next === old.node).toBe(isOldOneNext)
    expect(next.leadingEpoch).toBeGreaterThan(epoch)
    const newest = next.append(101, 1)
    await clock.run(1000)
    expect(nodes.map((node) => node.log.highWatermark)).toEqual([newest, newest, newest])
    const [first, ...rest] = nodes.map((node) => [...node.log.batches()].map(described))
    expect(rest).toEqual([first, first])
    expect(first!.some(({ message }) => message === 100)).toBe(!isOldOneNext)
    expect(failures).toEqual([])
  })
})

describe('failover', () => {
  it("takes less than a second if the leader's process dies, because its port then refuses connections", async () => {
    const { clock, leader, leading, end } = await cluster()
    leader.crash()
    await clock.run(1000)
    const next = leading()!
    expect(next).not.toBe(leader)
    expect(next.node.log.logEndOffset).toBeGreaterThan(end)
  })

  it("waits for the end of the lease if the leader's host is silent", async () => {
    const { clock, network, leader, leading } = await cluster()
    network.setDown(leader.node.id, true)
    leader.crash()
    await clock.run(3000)
    expect(leading()).not.toBeDefined()
    await clock.run(4000)
    expect(leading()).toBeDefined()
  })

  it('is not necessary when a leader hands over: the others have everything, and one of them leads at once', async () => {
    const { clock, leader, leading, end } = await cluster()
    const resigned = leader.node.replication.resign(3000)
    await clock.run(300)
    await resigned
    expect(leader.node.replication.role).toBe('member')
    expect(leading()).toBeDefined()
    expect(leading()!.node.log.highWatermark).toBeGreaterThanOrEqual(end)
  })

  it('[R18] a leader that cannot renew its lease stops, and continues in the same epoch if the key is still its own', async () => {
    const { clock, leader } = await cluster()
    const { replication } = leader.node
    const { epoch } = replication.status
    leader.client.faults.lostReplies = 1
    await clock.run(2900)
    expect(replication.mayAcknowledge()).toBe(true)
    await clock.run(1300)
    expect([replication.role, replication.mayAcknowledge()]).toEqual(['suspended', false])
    leader.node.append(99, 1)
    await clock.run(300)
    expect(leader.node.log.highWatermark).toBeLessThan(leader.node.log.logEndOffset)
    leader.client.faults.lostReplies = 0
    await clock.run(2500)
    expect([replication.role, replication.status.epoch]).toEqual(['leader', epoch])
    expect(leader.node.log.highWatermark).toBe(leader.node.log.logEndOffset)
  })

  it('[R3, R18] a leader that is cut off only from the coordinator learns of the next leader from a member', async () => {
    const { clock, leader, leading } = await cluster()
    leader.client.faults.isUnreachable = true
    await clock.run(8000)
    expect(leading()).toBeDefined()
    expect(leading()).not.toBe(leader)
    expect(leader.node.replication.role).toBe('member')
    expect(leader.node.leadingEpoch).toBeUndefined()
  })

  it('[R18] a leader whose key is gone when the coordinator answers again becomes a member', async () => {
    const { clock, leader, leading } = await cluster()
    leader.client.faults.isUnreachable = true
    await clock.run(8000)
    expect(leading()).toBeDefined()
    expect(leading()).not.toBe(leader)
    leader.client.faults.isUnreachable = false
    await clock.run(2500)
    expect(leader.node.replication.role).toBe('member')
  })
})

describe('members that are behind', () => {
  it('leave the in-sync set after the lag limit, and come back when they have caught up', async () => {
    const { clock, network, leader, others, inSync } = await cluster()
    const slow = others[0]!.node.id
    network.cut(leader.node.id, slow)
    network.cut(slow, leader.node.id)
    leader.node.append(99, 1)
    await clock.run(2000)
    expect(inSync()).toHaveLength(3)
    await clock.run(2000)
    expect(inSync()).not.toContain(slow)
    expect(leader.node.log.highWatermark).toBe(leader.node.log.logEndOffset)
    network.healAll()
    await clock.run(3000)
    expect(inSync()).toContain(slow)
  })

  it('[R6] stay in the set if fewer than f + 1 would be left, and nothing commits', async () => {
    const { clock, leader, others, inSync } = await cluster()
    for (const other of others) other.crash()
    const end = leader.node.append(99, 1)
    await clock.run(6000)
    expect(leader.node.replication.role).toBe('leader')
    expect(inSync()).toHaveLength(2)
    expect(leader.node.log.highWatermark).toBeLessThan(end)
    expect(leader.node.replication.status.problem).toMatch(/nothing commits/)
  })

  it('elect a new leader after the lag limit if the old one cannot reach them, and then commit without it at once', async () => {
    const { clock, network, leader, others, leading } = await cluster()
    for (const { node } of others) {
      network.cut(leader.node.id, node.id)
      network.cut(node.id, leader.node.id)
    }
    await clock.run(2500)
    expect(leading()).toBe(leader)
    await clock.run(1500)
    expect(others).toContain(leading())
    // By then the old broker has been silent for longer than the lag limit, so the new leader does not wait for it.
    const end = leading()!.node.append(99, 1)
    await clock.run(1000)
    expect(others.map(({ node }) => node.log.highWatermark)).toEqual([end, end])
  })

  it('[R10, R12] count as new copies if their disk is empty, and replace the old copy when they have everything', async () => {
    const { clock, coordinator, others, start, inSync, leader } = await cluster()
    const id = others[0]!.node.id
    others[0]!.crash()
    const again = start(id, NEW_DISK)
    await clock.run(5000)
    expect(inSync()).toEqual(['a', 'b', 'c'])
    expect(coordinator.store.view().inSync!.members.find((member) => member.id === id)?.storeId).toBe('new')
    expect(again.node.log.highWatermark).toBe(leader.node.log.highWatermark)
  })

  it("get a snapshot if the leader's log no longer has what they need", async () => {
    const { clock, others, start, inSync, leader, end } = await cluster()
    const id = others[0]!.node.id
    others[0]!.crash()
    leader.node.snapshots.newest = { beginOffset: end, bytes: new Uint8Array(1_000_000).fill(7) }
    const { boundaries } = leader.node.log
    leader.node.log.advanceStart(boundaries[8]!)
    const again = start(id, NEW_DISK)
    await clock.run(5000)
    expect(inSync()).toEqual(['a', 'b', 'c'])
    expect(again.node.snapshots.newest?.beginOffset).toBe(end)
    expect(again.node.snapshots.newest?.bytes.every((byte) => byte === 7)).toBe(true)
    expect(again.node.snapshots.newest?.bytes).toHaveLength(1_000_000)
    expect([again.node.log.logStartOffset, again.node.log.highWatermark]).toEqual([
      boundaries[8],
      leader.node.log.highWatermark,
    ])
    expect(again.node.records.saved?.isFilling).toBe(false)
  })

  it.each(['DISK_FULL', 'CORRUPT_LOG'] as const)(
    'request a snapshot again if storing it has failed with %s',
    async (code) => {
      const { clock, others, start, inSync, leader, end, failures } = await cluster()
      const id = others[0]!.node.id
      others[0]!.crash()
      leader.node.snapshots.newest = { beginOffset: end, bytes: new Uint8Array(1_000_000).fill(7) }
      leader.node.log.advanceStart(leader.node.log.boundaries[8]!)
      const again = start(id, NEW_DISK)
      const { snapshots } = again.node
      const install = snapshots.install.bind(snapshots)
      let refusals = 2
      snapshots.install = async (beginOffset, chunks) => {
        if (refusals === 0) return install(beginOffset, chunks)
        for await (const _ of chunks);
        refusals--
        throw new GomqError(code, 'refused')
      }
      await clock.run(9000)
      expect([refusals, failures]).toEqual([0, []])
      expect(inSync()).toEqual(['a', 'b', 'c'])
      expect(again.node.snapshots.newest?.bytes).toHaveLength(1_000_000)
    },
  )
})

describe('a full disk', () => {
  it('stops a broker from confirming what it cannot save, until there is space again', async () => {
    const { clock, leader, others, leading, failures } = await cluster()
    const records = others.map(({ node }) => node.records)
    const saves = records.map((store) => store.save.bind(store))
    for (const store of records)
      store.save = async () => {
        throw new GomqError('DISK_FULL', 'no room')
      }
    leader.crash()
    await clock.run(10_000)
    expect([leading(), failures]).toEqual([undefined, []])
    for (const [i, store] of records.entries()) store.save = saves[i]!
    await clock.run(3000)
    expect(others).toContain(leading())
    expect(failures).toEqual([])
  })
})

describe('a coordinator that has lost its data', () => {
  it('[R2] ends a broker with a clear error, and the logs stay unchanged', async () => {
    const { clock, coordinator, brokers, failures } = await cluster()
    const ends = brokers.map(({ node }) => node.log.logEndOffset)
    coordinator.wipe()
    await clock.run(3000)
    expect(failures).toHaveLength(3)
    expect(failures[0]).toMatch(/etcd was wiped or restored/)
    expect(brokers.map(({ node }) => node.log.logEndOffset)).toEqual(ends)
  })

  it('[R2] is also recognized by a broker that was stopped at that time', async () => {
    const { clock, coordinator, brokers, start, failures } = await cluster()
    const disk = brokers[0]!.crash()
    for (const { crash } of brokers.slice(1)) crash()
    coordinator.wipe()
    const { node } = start('a', disk)
    await clock.run(2000)
    expect(failures).toHaveLength(1)
    expect(node.failure?.message).toMatch(/another one/)
  })
})

describe('the number of replicas', () => {
  it('rises when so many brokers have the whole log, and falls at once, and publishes follow it', async () => {
    const { clock, start, leader, others, inSync } = await cluster()
    const { replication } = leader.node
    await expect(replication.resize(5)).rejects.toThrow(/only a, b, c have the whole log; start more brokers/)
    await expect(others[0]!.node.replication.resize(1)).rejects.toThrow('does not lead')
    const spares = ['d', 'e'].map((id) => start(id))
    await clock.run(3000)
    expect(inSync()).toEqual(['a', 'b', 'c'])
    const resized = replication.resize(5)
    await clock.run(3000)
    await resized
    expect(inSync()).toEqual(['a', 'b', 'c', 'd', 'e'])

    // Three of five brokers are down.
    for (const broker of [...others, spares[0]!]) broker.crash()
    const end = leader.node.append(100, 1)
    await clock.run(1000)
    expect(leader.node.log.highWatermark).toBeLessThan(end)
    const lowered = replication.resize(3)
    await clock.run(5000)
    await lowered
    expect(leader.node.log.highWatermark).toBe(end)
  })
})
