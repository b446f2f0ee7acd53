import { GomqError, groupOfQueue, jobTopicOf, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { Handed } from '../../support/group-bench.js'
import { idOf, numberOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const CHUNKS = Array(1000).fill(Uint8Array.of(1))
const OTHER = groupOfQueue('other')

/** A broker with little memory, whose worker runs the first of these jobs, and has no further credit. */
class ShortBench extends QueueBench {
  readonly running: Handed[]
  readonly #sequences = new Map<Handed, number>()

  constructor(runningCount: number, ...jobs: ReturnType<typeof queueJob>[]) {
    super({ budgetBytes: 800_000 })
    this.work(2, { settings: {}, messages: 100 }, OTHER)
    this.add(...jobs)
    this.work(1, { settings: {}, messages: runningCount }, QUEUE)
    this.running = this.takeHanded(1)
    this.sendBegin(1, this.running, 'stored')
    this.commitAll()
  }

  /** The share of the memory for jobs that started ones take. */
  get fill(): number {
    return this.state.jobs.started.bytes / 400_000
  }

  /** Writes until the memory is so full. @returns false if a write is refused first */
  writeUntil(fill: number, handed: Handed = this.running[0]!): boolean {
    while (this.fill < fill) {
      const [requestId, sequence] = [this.requestId(), this.#sequences.get(handed) ?? 0]
      this.packet(1, {
        ...{ type: PacketType.QUEUEREQ, requestId, action: 'write', group: QUEUE, selection: null, settings: null },
        id: idOf(numberOf(handed)),
        holder: { member: 1, dispatchId: handed.dispatchId },
        output: { sequence, chunks: CHUNKS },
      })
      if (this.answerTo(requestId, 1)?.type === PacketType.ERROR) return false
      this.#sequences.set(handed, sequence + CHUNKS.length)
    }
    return true
  }

  /** The jobs that the worker gets within this time if it has credit. */
  started(ms = 100): number[] {
    this.credit(1, 100)
    for (let left = ms; left > 0; left -= 100) this.pass(100)
    return this.takeHanded(1).map(numberOf)
  }

  reasonOf(number: number): string | undefined {
    return this.engine.listing.waits.ofJobs(QUEUE, [idOf(number)], this.nowMs).get(idOf(number))?.reason
  }
}

test('started jobs hold back those of their kind only when memory is short, and in their order', () => {
  const bench = new ShortBench(1, queueJob(1), queueJob(2))
  bench.writeUntil(0.7)
  expect(bench.started()).toEqual([2])
  bench.writeUntil(0.8)
  bench.settle(1, bench.running, 'retry', { delayMs: 86_400_000 })
  bench.addMixed(3, [{ kind: 'plain' }, {}, {}, { kind: 'plain' }])
  bench.add(queueJob(7, { group: OTHER, topic: jobTopicOf(OTHER, {}) }))
  expect(bench.started()).toEqual([3, 6])
  expect(bench.takeHanded(2).map(numberOf)).toEqual([7])
  expect(bench.reasonOf(4)).toBe('memory')
  bench.cancel(1)
  for (let i = 0; i < 11; i++) bench.pass(100)
  expect(bench.takeHanded(1).map(numberOf)).toEqual([4, 5])
})

test('a new leader knows what was taken during the shortage, and forgets it when that has ended', () => {
  const bench = new ShortBench(1, queueJob(1), queueJob(2))
  bench.writeUntil(0.82)
  bench.pass(300)
  bench.leave(1)
  const { fill } = bench
  bench.takeSnapshot()
  bench.crash()
  bench.work(1, { settings: {}, messages: 0 }, QUEUE)
  expect(bench.fill).toBeCloseTo(fill, 1)
  bench.pass(2_500)
  expect([1, 2].map((number) => bench.reasonOf(number))).toEqual(['busy', 'memory'])
  bench.cancel(1)
  expect(bench.started(1_500)).toEqual([2])
  expect(bench.state.loans.byName.size).toBe(0)
})

test('memory that was taken before a shortage holds back no job', () => {
  const bench = new ShortBench(1, queueJob(1))
  bench.writeUntil(0.6)
  bench.settle(1, bench.running, 'retry', { delayMs: 86_400_000 })
  bench.addMixed(2, Array(600).fill({}))
  bench.addMixed(602, Array(600).fill({}))
  expect(bench.state.jobs.lastingCount).toBeGreaterThan(600)
  expect(bench.started()).toHaveLength(100)
})

test('jobs that are done repay the debt of their kind and tenant, but earn no credit', () => {
  const bench = new ShortBench(201, ...Array.from({ length: 203 }, (_, i) => queueJob(i + 1)))
  const [writer, ...plain] = bench.running as [Handed, ...Handed[]]
  const writeUntilHeld = () => {
    while (bench.reasonOf(203) !== 'memory') bench.writeUntil(bench.fill + 0.001, writer)
    return bench.fill
  }
  const heldAt = writeUntilHeld()
  bench.settle(1, plain)
  expect(bench.reasonOf(203)).toBe('busy')
  expect(writeUntilHeld()).toBeLessThan(heldAt + 0.1)
})

test('a kind and tenant whose write was refused waits, until writes are accepted again', () => {
  const bench = new ShortBench(2, ...['a', 'b', 'b', 'c'].map((tenant, i) => queueJob(i + 1, {}, { tenant })))
  const [first, second] = bench.running as [Handed, Handed]
  bench.writeUntil(1.16, first)
  expect(bench.writeUntil(1.2, second)).toBe(false)
  bench.settle(1, [second], 'retry', { delayMs: 86_400_000 })
  expect(bench.started(1_500)).toEqual([4])
  bench.cancel(1)
  bench.settle(1, [first])
  expect(bench.started(1_500)).toEqual([3])
})

test.for(['a job like it is done', 'half a minute has passed'])('a refused write holds back no job once %s', (end) => {
  const bench = new ShortBench(3, ...['a', 'b', 'b', 'b'].map((tenant, i) => queueJob(i + 1, {}, { tenant })))
  const [first, writer, plain] = bench.running as [Handed, Handed, Handed]
  bench.writeUntil(1.16, first)
  expect(bench.writeUntil(1.2, writer)).toBe(false)
  expect(bench.started(1_500)).toEqual([])
  if (end === 'a job like it is done') bench.settle(1, [plain])
  else for (let i = 0; i < 29; i++) bench.pass(1_000)
  expect(bench.started(1_500)).toContain(4)
})

test('jobs that are set aside after an attempt do not fill the window of their queue, until they run again', () => {
  const bench = new ShortBench(1, queueJob(1))
  for (const first of [2, 602]) bench.addMixed(first, Array(600).fill({}))
  bench.credit(1, 1_200)
  bench.pass(100)
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 1_000 })
  bench.leave(1)
  bench.work(3, { settings: {}, kinds: ['plain'], messages: 9 }, QUEUE)
  bench.add(queueJob(1_202, {}, { kind: 'plain' }))
  expect([bench.takeHanded(3), bench.reasonOf(1_202)]).toEqual([[], 'window'])
  for (let i = 0; i < 20; i++) bench.pass(100)
  expect(bench.takeHanded(3).map(numberOf)).toEqual([1_202])

  bench.work(1, { settings: {}, messages: 1_201 }, QUEUE)
  bench.pass(100)
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 1_000 })
  bench.add(queueJob(1_203, {}, { kind: 'plain' }))
  expect(bench.reasonOf(1_203)).toBe('window')
})

test('a job that a full disk has refused runs soon under a leader with space, although memory is short', () => {
  const bench = new ShortBench(1, queueJob(1))
  bench.writeUntil(0.9)
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  bench.settle(1, bench.running, 'retry', { lacksRoom: true })
  bench.leave(1)
  bench.crash()
  bench.work(1, { settings: {}, messages: 0 }, QUEUE)
  expect(bench.started(2_500)).toEqual([1])
})

test('a job whose kind has not started is held back if the kinds are many', () => {
  const bench = new ShortBench(17, ...Array.from({ length: 18 }, (_, i) => queueJob(i + 1, {}, { kind: `k${i}` })))
  for (const [i, handed] of bench.running.entries()) bench.writeUntil(0.79 + 0.012 * (i + 1), handed)
  expect(bench.started()).toEqual([])
})

test('the started jobs of one tenant hold back no other', () => {
  const bench = new ShortBench(1, ...['a', 'a', 'b'].map((tenant, i) => queueJob(i + 1, {}, { tenant })))
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { tenants: { by: 'key' } }, undefined, nowMs))
  bench.writeUntil(0.82)
  expect(bench.started()).toEqual([3])
  expect(bench.tenants(QUEUE).map(({ name, heldBy }) => [name, heldBy])).toEqual([
    ['a', 'memory'],
    ['b', undefined],
  ])
})

test('a job that a running handler has added starts: at once if it names the handler, or else when nothing moves', () => {
  const bench = new ShortBench(1, queueJob(1), queueJob(2))
  bench.pass(100)
  bench.sendBegin(1, bench.running, 'stored')
  bench.writeUntil(0.8)
  bench.add(queueJob(3))
  bench.answerTo(bench.sendAdd([queueJob(4)], 1, { addedBy: { group: QUEUE, offsets: [bench.running[0]!.offset] } }), 1)
  expect(bench.started()).toEqual([4])
  expect(bench.started(5_000)).toContain(3)
})

test('a job starts if one that must run waits behind its key', () => {
  const bench = new ShortBench(1, queueJob(1), queueJob(2, { keys: ['a'] }), queueJob(3, { keys: ['b'] }))
  bench.writeUntil(0.8)
  const addedBy = { group: QUEUE, offsets: [bench.running[0]!.offset] }
  bench.answerTo(bench.sendAdd([queueJob(4, { keys: ['b'] })], 1, { addedBy }), 1)
  expect(bench.started(2_000)).toEqual([3])
})

test('one job at a time gets the last of the memory, for its output and its follow-up jobs', () => {
  const bench = new ShortBench(2, queueJob(1), queueJob(2))
  const [first, second] = bench.running as [Handed, Handed]
  const add = (number: number, { offset }: Handed) =>
    bench.answerTo(bench.sendAdd([queueJob(number)], 1, { addedBy: { group: QUEUE, offsets: [offset] } }), 1)
  const addAll = (from: number, by: Handed) => Array.from({ length: 20 }, (_, i) => add(from + i, by)).at(-1)
  expect([bench.writeUntil(1.1, second), bench.writeUntil(1.15, first)]).toEqual([true, true])
  expect(bench.writeUntil(1.16, second)).toBe(false)
  expect(addAll(100, second)).toMatchObject({ message: expect.stringContaining('whose output') })
  expect(addAll(200, first)?.type).toBe(PacketType.TRANSACTED)
  expect(bench.writeUntil(1.3, first)).toBe(false)
  expect(bench.fill).toBeCloseTo(1.24, 1)
  expect(add(300, first)?.type).toBe(PacketType.ERROR)
  bench.settle(1, [first])
  expect(bench.writeUntil(1.2, second)).toBe(true)
})
