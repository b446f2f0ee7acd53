import { GomqError } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import type { DiskMeasures, OwnCondition } from '../../src/core/disk-condition.js'
import type { Node } from '../support/node.js'
import { cluster } from '../support/small-cluster.js'

const MIB = 2 ** 20
const SOUND: DiskMeasures = { space: 'ample', syncMs: 0 }
const FULL: DiskMeasures = { space: 'none', syncMs: 0, logBytesMax: 5 * MIB }
const [FITS, TOO_LARGE] = [{ logBytes: 4 * MIB }, { logBytes: 6 * MIB }]

function set({ node }: { node: Node }, change: Partial<OwnCondition>): void {
  node.health.condition = { ...node.health.condition, ...change }
}

/** A cluster whose log is too large for the disk of the follower `small`. */
async function scene() {
  const made = await cluster()
  const { clock, leader, brokers, others } = made
  const [small, other] = [others[0]!, others[1]!]
  for (const broker of brokers) set(broker, { measures: SOUND, ...TOO_LARGE })
  const refusesFor = vi.fn()
  leader.node.health.handleFullFollower = refusesFor
  /** Fills the small disk, and then appends a message. Returns the offset after it. */
  const fill = async () => {
    set(small, { measures: FULL })
    await clock.run(1000)
    const end = leader.node.append(21, 1)
    await clock.run(5000)
    return end
  }
  return { ...made, small, other, fill, refusesFor, reset: vi.spyOn(small.node.log, 'reset') }
}

test('R28: a full follower gets no records, keeps its log, and continues when it has space', async () => {
  const { clock, leader, small, end, fill, reset, refusesFor, inSync } = await scene()
  expect(await fill()).toBe(leader.node.log.highWatermark)
  expect(small.node.log.logEndOffset).toBe(end)
  for (const { node } of [leader, small])
    expect(node.replication.status.problem).toBe(
      `on ${small.node.id}, the disk is full; free some space there, or shrink the log below 5 MiB`,
    )
  set(small, { measures: SOUND })
  await clock.run(2000)
  expect(inSync()).toHaveLength(3)
  expect(reset).not.toHaveBeenCalled()
  expect(refusesFor).not.toHaveBeenCalledWith(small.node.id)
})

test.each(['runs', 'is down'])(
  'R28: a full follower is refilled once the log fits, if the third broker %s',
  async (third) => {
    const { clock, leader, small, other, fill, reset, inSync } = await scene()
    await fill()
    const append = vi.spyOn(small.node.log, 'append').mockImplementation(() => undefined)
    if (third === 'is down') other.crash()
    set(leader, FITS)
    await clock.run(2000)
    expect(reset).not.toHaveBeenCalled()
    append.mockRestore()
    await clock.run(2000)
    expect(reset).toHaveBeenLastCalledWith(0)
    set(small, { measures: SOUND })
    await clock.run(2000)
    expect(inSync()).toContain(small.node.id)
  },
)

test('R28: refills end if the log fits only now and then', async () => {
  const { clock, leader, small, fill, reset } = await scene()
  await fill()
  for (let i = 0; i < 3; i++) {
    set(leader, FITS)
    await clock.run(3500)
    set(leader, TOO_LARGE)
    set(small, { measures: SOUND })
    await clock.run(2000)
    await fill()
  }
  expect(reset.mock.calls.filter(([offset]) => offset === 0)).toHaveLength(1)
})

test.each(['the third broker is down', 'the third broker is full', 'etcd is away'])(
  'R28: a full follower keeps its copy and confirms, and publishes are refused, if %s',
  async (cause) => {
    const { clock, brokers, leader, small, other, fill, reset, refusesFor } = await scene()
    if (cause === 'the third broker is down') other.crash()
    if (cause === 'etcd is away') for (const { client } of brokers) client.faults.isUnreachable = true
    await clock.run(6000)
    if (cause === 'the third broker is full') set(other, { measures: { ...FULL, logBytesMax: 0 } })
    await clock.run(1000)
    set(leader, FITS)
    expect(await fill()).toBe(small.node.log.highWatermark)
    expect(reset).not.toHaveBeenCalled()
    expect(refusesFor).toHaveBeenLastCalledWith(expect.any(String))
  },
)

test('R28: a slow follower takes the place of a full one', async () => {
  const { clock, leader, other, fill, inSync } = await scene()
  set(other, { measures: { ...SOUND, syncMs: 300 } })
  await clock.run(12_000)
  await fill()
  expect(inSync()).toEqual([leader.node.id, other.node.id].sort())
})

test.each(['damaged', 'lost'])(
  'R28: a full follower keeps its copy while one of the two others is %s',
  async (harm) => {
    const { clock, leader, small, other, fill, reset, start } = await scene()
    await fill()
    vi.spyOn(small.node.log, 'append').mockImplementation(() => undefined)
    if (harm === 'damaged') set(other, { fault: 'a segment is damaged' })
    else {
      other.crash()
      const { node } = start(other.node.id, { log: { storeId: 'new' }, record: undefined, snapshot: undefined })
      vi.spyOn(node.log, 'append').mockImplementation(() => undefined)
    }
    await clock.run(7000)
    set(leader, FITS)
    await clock.run(5000)
    expect(reset).not.toHaveBeenCalled()
  },
)

test('R28: a follower without a free byte saves its record in the space of its indexes, and is emptied', async () => {
  const { clock, leader, small, fill, reset } = await scene()
  const save = vi.spyOn(small.node.records, 'save').mockRejectedValue(new GomqError('DISK_FULL', 'no space'))
  const withIndexSpace = vi.fn((write: () => Promise<void>) => {
    save.mockRestore()
    return write()
  })
  small.node.health.withIndexSpace = withIndexSpace
  await fill()
  expect(withIndexSpace).not.toHaveBeenCalled()
  set(leader, FITS)
  await clock.run(5000)
  expect(reset).toHaveBeenLastCalledWith(0)
})

const STUCK = { fault: 'a segment is damaged', measures: { ...SOUND, needsRefill: true } }

test.each(['damaged', 'down'])(
  'R28: a follower that cannot replay keeps its copy while another is %s',
  async (harm) => {
    const { clock, small, other, reset, inSync } = await scene()
    if (harm === 'down') other.crash()
    else set(other, { fault: 'a segment is damaged' })
    await clock.run(5000)
    set(small, STUCK)
    await clock.run(5000)
    expect(inSync()).toContain(small.node.id)
    expect(reset).not.toHaveBeenCalled()
  },
)

test.each([0, 300])('R28: a follower that cannot replay is refilled, if another syncs in %i ms', async (syncMs) => {
  const { clock, small, other, reset, inSync } = await scene()
  set(other, { measures: { ...SOUND, syncMs } })
  await clock.run(12_000)
  set(small, STUCK)
  await clock.run(4000)
  expect(inSync()).not.toContain(small.node.id)
  expect(reset).toHaveBeenLastCalledWith(0)
})

test('R28: results are bounded by the follower with more space, or by the only one that runs', async () => {
  const { clock, leader, small, other } = await scene()
  const bounds = (leader.node.health.handleFollowersSpace = vi.fn())
  const boundNow = () => clock.run(1000).then(() => bounds.mock.lastCall![0])
  set(small, { measures: { ...SOUND, resultSpaceBytes: MIB } })
  expect(await boundNow()).toBe(Number.POSITIVE_INFINITY)
  set(other, { measures: { ...SOUND, resultSpaceBytes: 7 * MIB } })
  expect(await boundNow()).toBe(7 * MIB)
  other.crash()
  expect(await boundNow()).toBe(MIB)
})
