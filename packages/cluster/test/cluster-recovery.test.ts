import type { Offset } from '@gomq/protocol'
import { describe, expect, it } from 'vitest'
import type { StoredLog } from '../src/testing/memory-replica-log.js'
import { type Disk, SKIPPED_OFFSETS } from './support/node.js'
import { cluster, world } from './support/small-cluster.js'

/** Options that recover the log at this offset, and record whether the recovery was necessary. */
function recoveryAt(end: number, epoch: number = 1) {
  const said: boolean[] = []
  return { word: { end: end as Offset, epoch }, onDone: (wasNeeded: boolean) => void said.push(wasNeeded), said }
}

/** The epoch in the position of a log that ends in epoch 1, while the coordinator has `epoch`. */
const beside = (epoch: number) => epoch * 1_000_000 + 1

/**
 * A cluster that has lost its leader and a follower with their disks. The third broker had left the in-sync set before,
 * and does not have the last message.
 */
async function lostInSync() {
  const made = await cluster()
  const { clock, leader, others, inSync } = made
  const left = others[0]!
  const disk = left.crash()
  await clock.run(6000)
  expect(inSync()).not.toContain(left.node.id)
  leader.node.append(100, 1)
  await clock.run(1000)
  for (const broker of [leader, others[1]!]) broker.crash()
  await clock.run(6000)
  return { ...made, left, disk, end: left.node.log.logEndOffset }
}

describe('a cluster that has lost all brokers that were in sync', () => {
  it('continues from the copy that an operator names, and commits nothing before another broker has a full copy', async () => {
    const { clock, start, left, disk, end, inSync, coordinator } = await lostInSync()
    const recovery = recoveryAt(end, beside(coordinator.store.view().inSync!.epoch))
    const { node } = start(left.node.id, disk, recovery)
    await clock.run(4000)
    expect(recovery.said).toEqual([true])
    expect(node.replication.role).toBe('leader')
    expect(inSync()).toEqual([left.node.id])
    const before = node.log.highWatermark
    const appended = node.append(200, 1)
    await clock.run(3000)
    expect(node.log.highWatermark).toBe(before)
    const fresh = start('d').node
    await clock.run(4000)
    expect(inSync().sort()).toEqual([left.node.id, 'd'].sort())
    expect([node.log.highWatermark, fresh.log.logEndOffset]).toEqual([appended, appended])
  })

  it('continues above every offset that the lost copies may have used, in a new epoch', async () => {
    const { clock, start, left, disk, end, coordinator } = await lostInSync()
    const { epoch } = coordinator.store.view().inSync!
    const { node } = start(left.node.id, disk, recoveryAt(end, beside(epoch)))
    const fresh = start('d').node
    await clock.run(8000)
    expect(node.isServing).toBe(true)
    for (const { log } of [node, fresh]) {
      expect(log.epochStarts.slice(-2)).toEqual([
        { epoch: epoch + 1, startOffset: end },
        { epoch: epoch + 2, startOffset: end + SKIPPED_OFFSETS },
      ])
    }
  })

  it('recovers once, also after a crash between the changes of the coordinator and of the log', async () => {
    const { clock, start, left, disk, end, coordinator } = await lostInSync()
    const { epoch } = coordinator.store.view().inSync!
    const first = start(left.node.id, disk, recoveryAt(end, beside(epoch)))
    for (let ms = 0; ms < 4000 && first.node.records.saved?.epoch !== epoch + 1; ms++) await clock.run(1)
    const crashed = first.crash()
    expect(coordinator.store.view().inSync?.epoch).toBe(epoch + 1)
    const again = recoveryAt(end, beside(epoch))
    const second = start(left.node.id, crashed, again)
    await clock.run(8000)
    expect([again.said, second.node.replication.role]).toEqual([[true], 'leader'])
    const { logEndOffset } = second.node.log
    expect(logEndOffset).toBe(end + SKIPPED_OFFSETS + 1)
    const third = recoveryAt(end, beside(epoch))
    const { node } = start(left.node.id, second.crash(), third)
    await clock.run(8000)
    expect([third.said, node.log.logEndOffset]).toEqual([[false], logEndOffset + 1])
  })

  it('does not continue without the operator', async () => {
    const { clock, start, left, disk } = await lostInSync()
    const { node } = start(left.node.id, disk)
    start('d')
    await clock.run(20_000)
    expect([node.replication.role, node.isServing]).toEqual(['member', false])
  })

  it('refuses a recovery position from earlier, after other brokers have led: a position is valid once', async () => {
    const { clock, start, left, disk, end, coordinator, failures } = await lostInSync()
    const { epoch } = coordinator.store.view().inSync!
    // Another copy is recovered instead. It leads, and is then lost as well.
    const other = start('d', { ...disk, log: { ...disk.log, storeId: 'store-d' } }, recoveryAt(end, beside(epoch)))
    await clock.run(4000)
    expect(other.node.replication.role).toBe('leader')
    other.crash()
    await clock.run(8000)
    const before = coordinator.store.view().inSync
    start(left.node.id, disk, recoveryAt(end, beside(epoch)))
    await clock.run(1000)
    expect(failures).toEqual([expect.stringContaining(`give --recover-at ${end}@${before!.epoch}000001;`)])
    expect(before!.epoch).toBeGreaterThan(epoch)
    expect(coordinator.store.view().inSync).toEqual(before)
  })

  it('refuses a position that is not the end of the log, and names the right one', async () => {
    const { clock, start, left, disk, end, failures, coordinator } = await lostInSync()
    const before = coordinator.store.view().inSync
    start(left.node.id, disk, recoveryAt(end + 1))
    await clock.run(1000)
    expect(failures).toEqual([
      expect.stringMatching(new RegExp(`nothing was changed: this log ends at ${end} with epoch 1`)),
    ])
    expect(coordinator.store.view().inSync).toEqual(before)
  })

  it('repeats the recovery after a crash between the changes of the coordinator and of the disk', async () => {
    const { clock, start, left, disk, end, coordinator, leading } = await lostInSync()
    coordinator.wipe()
    const first = start(left.node.id, disk, recoveryAt(end))
    // Saving the record takes a while. Until then only the coordinator has the new set.
    for (let ms = 0; ms < 4000 && coordinator.store.view().inSync === undefined; ms++) await clock.run(1)
    const crashed = first.crash()
    expect(crashed.record).toEqual(disk.record)
    const recovery = recoveryAt(end)
    const { node } = start(left.node.id, crashed, recovery)
    await clock.run(4000)
    expect(recovery.said).toEqual([true])
    expect(node.replication.role).toBe('leader')
    expect(leading()).toBeUndefined()
  })
})

describe('a cluster whose coordinator was wiped', () => {
  it('is formed again by the copy that an operator names, and the other brokers join with empty disks', async () => {
    const { clock, start, brokers, coordinator, end, failures } = await cluster()
    const disks = brokers.map((broker) => ({ id: broker.node.id, disk: broker.crash() }))
    coordinator.wipe()
    const [first, second] = disks
    start(second!.id, second!.disk)
    await clock.run(2000)
    expect(failures).toEqual([
      expect.stringMatching(/the coordinator is another one .* the log ends at \d+ with epoch 1/),
    ])
    const { node } = start(first!.id, first!.disk, recoveryAt(brokers[0]!.node.log.logEndOffset))
    const fresh = start(second!.id).node
    await clock.run(8000)
    expect(node.isServing).toBe(true)
    expect(node.log.highWatermark).toBeGreaterThan(end)
    expect(fresh.log.highWatermark).toBe(node.log.highWatermark)
  })

  it('is formed again only once: a second copy is refused while the first one leads', async () => {
    const { clock, start, brokers, coordinator, failures } = await cluster()
    const disks = brokers.map((broker) => broker.crash())
    coordinator.wipe()
    const [first, second] = brokers
    start(first!.node.id, disks[0], recoveryAt(first!.node.log.logEndOffset))
    await clock.run(4000)
    start(second!.node.id, disks[1], recoveryAt(second!.node.log.logEndOffset))
    await clock.run(1000)
    expect(failures).toEqual([expect.stringContaining(`nothing was changed: ${first!.node.id} leads`)])
  })
})

describe('the position of a copy', () => {
  type World = ReturnType<typeof world>
  type Stopped = { id: string; disk: Disk }
  const stop = ({ node, crash }: ReturnType<World['start']>): Stopped => ({ id: node.id, disk: crash() })

  /** Reads the position from the refusal of `--recover-at 0`. */
  async function positionOf({ start, clock, failures }: World, { id, disk }: Stopped) {
    const asked = start(id, disk, recoveryAt(0))
    await clock.run(1000)
    asked.crash()
    const [, end, epoch] = /give --recover-at (\d+)@(\d+)/.exec(failures.pop()!)!
    return { end: Number(end), epoch: Number(epoch) }
  }

  /** Starts a copy with a position, and stops it when it has had the time to lead. */
  async function recover({ start, clock }: World, { id, disk }: Stopped, at: { end: number; epoch: number }) {
    const recovery = recoveryAt(at.end, at.epoch)
    const broker = start(id, disk, recovery)
    await clock.run(4000)
    const stopped = stop(broker)
    await clock.run(8000)
    return { ...stopped, isRecovered: recovery.said.includes(true) }
  }

  /** A stopped cluster. Its first leader has the longest log, but lacks a message that its successor has committed. */
  async function deposedLeader() {
    const made = await cluster()
    const { clock, leader, others, network, leading } = made
    for (const { node } of others) network.cut(leader.node.id, node.id)
    leader.node.append(100, 50)
    await clock.run(500)
    const deposed = stop(leader)
    await clock.run(10_000)
    leading()!.node.append(101, 1)
    await clock.run(1000)
    const successor = others.map(stop)[0]!
    await clock.run(8000)
    return { ...made, deposed, successor }
  }

  it('ranks a later leader above a deposed one with a longer log, and recovers only that log', async () => {
    const made = await deposedLeader()
    made.coordinator.wipe()
    const old = await positionOf(made, made.deposed)
    const best = await positionOf(made, made.successor)
    expect([old.epoch, best.epoch, old.end > best.end]).toEqual([1, 2, true])
    expect(await recover(made, made.deposed, { ...old, epoch: best.epoch })).toMatchObject({ isRecovered: false })
    expect(await recover(made, made.successor, best)).toMatchObject({ isRecovered: true })
  })

  it('does not rise with an epoch of which the copy has no records', async () => {
    const made = await deposedLeader()
    const { id, disk } = made.deposed
    made.coordinator.wipe()
    const record = { ...disk.record!, epoch: made.successor.disk.record!.epoch }
    expect(await positionOf(made, { id, disk: { ...disk, record } })).toMatchObject({ epoch: 1 })
  })

  it('is refused once another broker has led, also if the log is unchanged', async () => {
    const made = await deposedLeader()
    const forgotten = await positionOf(made, made.deposed)
    // The successor is in sync, and is elected without a recovery.
    await recover(made, made.successor, forgotten)
    expect(await recover(made, made.deposed, forgotten)).toMatchObject({ isRecovered: false })
    const current = await positionOf(made, made.deposed)
    expect([forgotten.epoch, current.epoch]).toEqual([2_000_001, 3_000_001])
    expect(await recover(made, made.deposed, current)).toMatchObject({ isRecovered: true })
  })

  it('ranks a recovered log above a copy that was absent, and had led in later epochs', async () => {
    const made = await deposedLeader()
    let absent = made.successor
    for (let elections = 0; elections < 3; elections++) absent = await recover(made, absent, { end: 0, epoch: 0 })
    made.coordinator.wipe()
    const recovered = await recover(made, made.deposed, await positionOf(made, made.deposed))
    made.coordinator.wipe()
    expect((await positionOf(made, recovered)).epoch).toBeGreaterThan((await positionOf(made, absent)).epoch)
  })
})

describe('a recovery that is not necessary', () => {
  it('does not affect a broker that is in sync', async () => {
    const { clock, others, start, coordinator } = await cluster()
    const disk = others[0]!.crash()
    const recovery = recoveryAt(0)
    const { node } = start(others[0]!.node.id, disk, recovery)
    const { inSync } = coordinator.store.view()
    await clock.run(1000)
    expect(recovery.said).toEqual([false])
    expect([node.replication.role, coordinator.store.view().inSync]).toEqual(['member', inSync])
  })

  it('does not affect a broker that is not in sync while another one leads, so the option may stay when brokers are started again', async () => {
    const { clock, others, start, failures } = await cluster()
    const disk = others[0]!.crash()
    await clock.run(6000)
    const recovery = recoveryAt(0)
    const { node } = start(others[0]!.node.id, disk, recovery)
    await clock.run(4000)
    expect([recovery.said, failures, node.replication.role]).toEqual([[false], [], 'member'])
  })

  it('is refused if the disk is empty', async () => {
    const { clock, start, failures } = await lostInSync()
    start('d', undefined, recoveryAt(0))
    await clock.run(1000)
    expect(failures).toEqual([expect.stringContaining('this data directory is empty')])
  })
})

describe('the log of a single broker', () => {
  /** The log of a single broker, or of a restored backup: it belongs to no cluster. */
  async function alone() {
    const { leader } = await cluster()
    const { log, snapshot } = leader.crash()
    return { log: { ...(log as StoredLog), storeId: 'alone' }, record: undefined, snapshot }
  }

  it('is refused without --recover-at, with an error that names the position, and starts a cluster with it', async () => {
    const disk = await alone()
    const { clock, start, failures, coordinator } = world()
    const refused = start('a', disk, recoveryAt(0))
    await clock.run(3000)
    const word = /--recover-at (\d+)@(\d+)/.exec(failures.splice(0).join())
    expect(word).not.toBeNull()
    refused.crash()
    const recovery = recoveryAt(Number(word![1]), Number(word![2]))
    const first = start('a', disk, recovery).node
    await clock.run(3000)
    expect([recovery.said, first.isServing]).toEqual([[true], true])
    const others = ['b', 'c'].map((id) => start(id).node)
    await clock.run(5000)
    expect(coordinator.store.view().inSync!.members).toHaveLength(3)
    const end = first.append(300, 1)
    await clock.run(1000)
    expect([first, ...others].map(({ log }) => log.highWatermark)).toEqual([end, end, end])
    expect(failures).toEqual([])
  })

  it('is refused while a cluster of that name exists, and changes nothing', async () => {
    const disk = await alone()
    const { clock, start, failures, inSync } = await cluster()
    start('d', disk, recoveryAt(disk.log.entries.length))
    await clock.run(3000)
    expect(failures).toEqual([expect.stringMatching(/ran without a cluster.*start this broker with an empty one/)])
    expect(inSync()).toEqual(['a', 'b', 'c'])
  })
})
