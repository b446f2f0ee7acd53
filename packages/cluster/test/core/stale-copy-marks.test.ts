import { baseOffsetOf, type Offset } from '@gomq/protocol'
import { expect, it } from 'vitest'
import { type MessageChange, sameMessage } from '../../src/testing/changed-ports.js'
import type { Disk } from '../support/node.js'
import { cluster } from '../support/small-cluster.js'
import { messageOf } from '../support/test-batch.js'

type Cluster = Awaited<ReturnType<typeof cluster>>
type Started = Cluster['leader']

/** Acknowledged messages. */
const ACKED = Array.from({ length: 10 }, (_, i) => 100 + i)

/**
 * A cluster in which the directory of one broker was copied while the broker was stopped. 10 messages have committed
 * since.
 * @param which  chooses the brokers to copy; by default one that does not lead. `id` and `copy` are those of the first
 */
async function copied(which = ({ others }: Cluster): readonly Started[] => [others[0]!]) {
  const made = await cluster()
  const copies = new Map<string, Disk>()
  const brokers = new Map(made.brokers.map((broker) => [broker.node.id, broker]))
  for (const broker of which(made)) {
    const disk = broker.crash()
    copies.set(broker.node.id, disk)
    await made.clock.run(500)
    brokers.set(broker.node.id, made.start(broker.node.id, disk))
    await made.clock.run(8000)
  }
  expect(made.inSync()).toEqual(['a', 'b', 'c'])
  const leading = [...brokers.values()].find(({ node }) => node.isServing)!
  for (const message of ACKED) leading.node.append(message, 1)
  await made.clock.run(300)
  expect(leading.node.log.highWatermark).toBe(leading.node.log.logEndOffset)
  /** Simulates a power failure of all machines. Returns the disks in their current state. */
  const crashAll = () => new Map([...brokers].map(([id, broker]) => [id, broker.crash()]))
  const [[id, copy]] = [...copies] as [[string, Disk]]
  return { ...made, brokers, copies, id, copy, leading, crashAll }
}

/** The messages of {@link ACKED} in a log. */
const stored = ({ node }: Started) =>
  [...node.log.batches()]
    .sort((a, b) => baseOffsetOf(a) - baseOffsetOf(b))
    .map(messageOf)
    .filter((message) => ACKED.includes(message))

it('[R25] does not lead when it starts first, says why, and gets what it lacks from the others', async () => {
  const { clock, start, id, copy, crashAll, inSync, failures } = await copied()
  const disks = crashAll()
  const old = start(id, copy)
  await clock.run(20_000)
  expect(old.node.isServing).toBe(false)
  expect(old.node.replication.status.problem).toMatch(/nobody leads: the data directory of . is an older copy/)
  expect(old.node.warnings).toEqual([expect.stringMatching(/mark of this copy is .*backup\.md/)])
  const intact = [...disks].filter(([other]) => other !== id).map(([other, disk]) => start(other, disk))
  await clock.run(10_000)
  expect([old, ...intact].map(stored)).toEqual([ACKED, ACKED, ACKED])
  expect(inSync()).toEqual(['a', 'b', 'c'])
  expect(old.node.records.saved?.isBehind).toBeFalsy()
  expect(old.node.warnings).toHaveLength(2)
  expect(failures).toEqual([])
})

it('[R25] may lead again when it has everything', async () => {
  const { clock, start, id, copy, brokers, leading, failures } = await copied()
  brokers.get(id)!.crash()
  const old = start(id, copy)
  await clock.run(10_000)
  expect(stored(old)).toEqual(ACKED)
  for (const [other, broker] of brokers) if (other !== id && broker !== leading) broker.crash()
  await clock.run(10_000)
  leading.crash()
  await clock.run(10_000)
  expect([old.node.isServing, stored(old)]).toEqual([true, ACKED])
  expect(failures).toEqual([])
})

it.each([
  ['the leader continues', true],
  ['the leader starts after it', false],
])('[R25] gets what it lacks although nothing commits without it: %s', async (_, goesOn) => {
  const { clock, start, id, copy, brokers, leading, inSync, failures } = await copied()
  for (const [other, broker] of brokers) if (other !== id && broker !== leading) broker.crash()
  await clock.run(10_000)
  expect(inSync()).toHaveLength(2)
  brokers.get(id)!.crash()
  const disk = goesOn ? undefined : leading.crash()
  const old = start(id, copy)
  await clock.run(15_000)
  const leader = disk === undefined ? leading : start(leading.node.id, disk)
  await clock.run(30_000)
  leader.node.append(500, 1)
  await clock.run(1000)
  expect([leader.node.isServing, stored(old)]).toEqual([true, ACKED])
  expect(leader.node.log.highWatermark).toBe(leader.node.log.logEndOffset)
  expect(failures).toEqual([])
})

it('if two of three directories are older copies, the intact one leads, whichever starts first', async () => {
  const { clock, start, copies, crashAll, failures } = await copied(({ others }) => others)
  const disks = crashAll()
  const old = [...copies].map(([id, copy]) => start(id, copy))
  await clock.run(15_000)
  expect(old.map(({ node }) => node.isServing)).toEqual([false, false])
  const [intact] = [...disks].filter(([id]) => !copies.has(id)).map(([id, disk]) => start(id, disk))
  await clock.run(10_000)
  expect(intact!.node.isServing).toBe(true)
  expect([intact!, ...old].map(stored)).toEqual([ACKED, ACKED, ACKED])
  expect(failures).toEqual([])
})

it('the newest directory is still recognized when it is found after an older one was in use', async () => {
  const { clock, start, id, copy, crashAll, failures } = await copied()
  const disks = crashAll()
  const old = start(id, copy)
  await clock.run(10_000)
  old.crash()
  const found = start(id, disks.get(id)!)
  await clock.run(10_000)
  expect([found.node.isServing, stored(found), found.node.warnings]).toEqual([true, ACKED, []])
  expect(failures).toEqual([])
})

/** Imitates a leader of the first release, which ignores what its followers have committed. */
const unseen: MessageChange = (message) =>
  message.kind === 'welcome' ? { ...message, highWatermark: 0 as Offset } : message

it.each([
  ['steps down by itself', sameMessage],
  ['is deposed by the others if it is of the first release', unseen],
])(
  '[R24] an older copy that leads, because no mark has revealed it, %s, and nothing committed is removed',
  async (_, received) => {
    const { clock, start, id, copy, crashAll, coordinator, inSync, failures } = await copied()
    // Gives the brokers time to write the marks to their disks.
    await clock.run(3000)
    const disks = crashAll()
    for (const { modRevision, ...mark } of coordinator.store.view().copies)
      coordinator.store.markCopy({
        mark: { ...mark, count: 0, highWatermark: 0 as Offset },
        revision: modRevision,
        gone: [],
      })
    const old = start(id, copy, undefined, undefined, received)
    await clock.run(10_000)
    expect(old.node.isServing).toBe(true)
    const intact = [...disks].filter(([other]) => other !== id).map(([other, disk]) => start(other, disk))
    await clock.run(20_000)
    expect([old, ...intact].map(stored)).toEqual([ACKED, ACKED, ACKED])
    expect(inSync()).toEqual(['a', 'b', 'c'])
    expect(failures).toEqual([])
  },
)

it('the newest directory is still recognized after a copy was in use that had not caught up yet', async () => {
  const { clock, start, id, copy, crashAll } = await copied()
  const disks = crashAll()
  const old = start(id, { ...copy, record: { ...copy.record!, isFilling: true } })
  await clock.run(10_000)
  old.crash()
  const found = start(id, disks.get(id)!)
  await clock.run(20_000)
  expect(found.node.isServing).toBe(true)
})

it('if both are started, the process with the older copy ends, and says why', async () => {
  const { clock, start, brokers, id, leading, failures } = await copied()
  const first = brokers.get(id)!
  const { log, records, snapshots } = first.node
  await clock.run(3000)
  const second = start(id, { log: log.crash(), record: records.saved, snapshot: snapshots.newest })
  await clock.run(10_000)
  expect(failures).toEqual([expect.stringMatching(/another process was started as . with this data directory/)])
  expect([first.node.failure === undefined, second.node.failure]).toEqual([false, undefined])
  expect([leading, second].map(stored)).toEqual([ACKED, ACKED])
})

it('the brokers store few marks at the coordinator, which keeps them all, and note on disk each second what has committed', async () => {
  const { clock, coordinator, brokers, leader } = await cluster()
  const counts = () => coordinator.store.view().copies.map(({ count }) => count)
  const before = counts()
  const seconds = 600
  for (let second = 0; second < seconds; second++) {
    leader.node.append(100 + second, 1)
    await clock.run(1000)
  }
  const set = counts().map((count, i) => count - before[i]!)
  expect(Math.max(...set)).toBeLessThanOrEqual(seconds / 60 + 6)
  expect(Math.min(...set)).toBeGreaterThan(0)
  const { highWatermark } = leader.node.log
  for (const { node } of brokers) expect(node.records.saved!.highWatermark).toBeGreaterThanOrEqual(highWatermark - 5)
})
