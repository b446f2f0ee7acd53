import { GomqError, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { Handed } from '../../support/group-bench.js'
import { idOf, numberOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const REFUSAL = new GomqError('DISK_FULL', 'the disk is nearly full')
const LARGE = 'r'.repeat(10_000)
const upTo = (count: number) => Array.from({ length: count }, (_, i) => i + 1)
const jobs = (count: number) => upTo(count).map((number) => queueJob(number))
/** A parent for which there is no worker. */
const parentOf = (after: number[]) => queueJob(99, { after, delay: 86_400_000 })

/** A broker whose disk is full, and a worker that gets one job at a time. */
class FullBench extends QueueBench {
  readonly #settings: { maxAttempts?: number; tenants?: { by: 'key' } }
  #hasCredit = false

  constructor(added: ReturnType<typeof queueJob>[], { settings = {} } = {}) {
    super()
    this.#settings = settings
    this.work(1, { settings, messages: 0 }, QUEUE)
    this.add(...added)
  }

  /** A quarter of the overdraft counts as allowance. */
  check(allowanceBytes: number, missingBytes = 1_000_000): this {
    this.engine.handleDiskSpace(REFUSAL, 1_000_000, { allowanceBytes, overdraftBytes: 36_000, missingBytes })
    return this
  }

  restart(): this {
    this.pass(300)
    this.leave(1)
    this.takeSnapshot()
    this.crash()
    this.work(1, { settings: this.#settings, messages: 0 }, QUEUE)
    this.#hasCredit = false
    return this
  }

  next(): Handed | undefined {
    if (!this.#hasCredit) this.credit(1, 1)
    this.pass(2_100)
    const [handed] = this.takeHanded(1)
    this.#hasCredit = handed === undefined
    if (handed !== undefined) this.sendBegin(1, [handed], 'stored')
    return handed
  }

  /** Runs jobs until none starts. @returns their numbers */
  run(handle: (handed: Handed) => unknown): number[] {
    const numbers: number[] = []
    for (let handed = this.next(); handed !== undefined; handed = this.next()) {
      numbers.push(numberOf(handed))
      handle(handed)
      this.commitAll()
    }
    return numbers
  }

  returnLarge = (handed: Handed): unknown => this.sendDone(1, handed, LARGE)

  refuse = (handed: Handed): unknown => this.settle(1, [handed], 'retry', { lacksRoom: true })

  /** Writes as much as a large result, and ends the attempt as a worker would. */
  writeLarge = (handed: Handed): unknown => {
    const requestId = this.requestId()
    this.packet(1, {
      ...{ type: PacketType.QUEUEREQ, requestId, action: 'write', group: QUEUE, selection: null, settings: null },
      id: idOf(numberOf(handed)),
      holder: { member: 1, dispatchId: handed.dispatchId },
      output: { sequence: 0, chunks: [new Uint8Array(LARGE.length)] },
    })
    return this.answerTo(requestId, 1)?.type === PacketType.ERROR ? this.refuse(handed) : this.settle(1, [handed])
  }

  /** The numbers of the jobs that have their large result. */
  get kept(): number[] {
    return upTo(20).filter((number) => this.status(number) === `done: ${LARGE}`)
  }

  reasonOf(number: number): string | undefined {
    return this.engine.listing.waits.ofJobs(QUEUE, [idOf(number)], this.nowMs).get(idOf(number))?.reason
  }
}

describe('results', () => {
  test('are kept beyond the allowance, and then their kind waits', () => {
    const bench = new FullBench(jobs(6)).check(25_000)
    expect(bench.run(bench.returnLarge)).toEqual([1, 2, 3])
    expect([bench.kept, bench.reasonOf(4)]).toEqual([[1, 2, 3], 'disk'])
    expect(bench.check(25_000).run(bench.returnLarge)).toEqual([4, 5, 6])
    expect(bench.kept).toEqual(upTo(6))
  })

  test.for([
    { spareBytes: 0, kept: [1, 2, 3, 4] },
    { spareBytes: 25_000, kept: [1, 2] },
  ])('stop their kind beyond half of $spareBytes spare bytes', ({ spareBytes, kept }) => {
    const bench = new FullBench(jobs(5))
    bench.engine.handleDiskSpace(REFUSAL, spareBytes, { allowanceBytes: 0, overdraftBytes: 120_000 })
    bench.run(bench.returnLarge)
    expect(bench.kept).toEqual(kept)
  })

  test('that a parent needs are kept, and the other children wait until there is an allowance', () => {
    const bench = new FullBench([...jobs(5), parentOf([1, 2, 3, 4, 5])]).check(15_000)
    expect(bench.run(bench.returnLarge)).toEqual([1, 2])
    expect([bench.kept, bench.reasonOf(3)]).toEqual([[1, 2], 'disk'])
    expect(bench.check(0).run(bench.returnLarge)).toEqual([])
    expect(bench.check(1).run(bench.returnLarge)).toEqual([3])
    bench.engine.handleDiskSpace(undefined)
    expect(bench.run(bench.returnLarge)).toEqual([4, 5])
    expect(bench.kept).toEqual(upTo(5))
  })

  test('of leaves hold back no child that has children, until such a child overdraws too', () => {
    const branches = [queueJob(5, { after: [1] }), queueJob(6, { after: [2] }), queueJob(7, { after: [2] })]
    const bench = new FullBench([...jobs(3), ...branches, parentOf([3, 5, 6, 7])]).check(15_000)
    const handle = (handed: Handed) => (numberOf(handed) === 5 ? bench.settle(1, [handed]) : bench.returnLarge(handed))
    expect(bench.run(handle)).toEqual([1, 2, 5, 6])
    expect([bench.reasonOf(3), bench.reasonOf(7)]).toEqual(['disk', 'disk'])
    expect(bench.check(50_000).run(handle).sort()).toEqual([3, 7])
  })

  test('get a whole overdraft again after each check that finds an allowance', () => {
    const bench = new FullBench([...jobs(6), parentOf(upTo(6))]).check(0)
    bench.run((handed) => {
      bench.returnLarge(handed)
      bench.check(1)
    })
    expect(bench.kept).toEqual(upTo(6))
  })

  test.for([
    { spareMissingBytes: 8_000, ran: [1, 2] },
    { spareMissingBytes: 9_000, ran: [1] },
  ])('that have taken the spare bytes let their parent start if few are missing: %j', ({ spareMissingBytes, ran }) => {
    const bench = new FullBench([queueJob(1), queueJob(2, { after: [1] })])
    const check = () =>
      bench.engine.handleDiskSpace(REFUSAL, 0, { allowanceBytes: 0, overdraftBytes: 36_000, spareMissingBytes })
    check()
    const handle = (handed: Handed) => {
      bench.returnLarge(handed)
      check()
    }
    expect(bench.run(handle)).toEqual(ran)
  })

  test('hold back no other kind', () => {
    const bench = new FullBench([...jobs(3), queueJob(4, {}, { kind: 'mail' })])
    expect(bench.check(0).run(bench.returnLarge)).toEqual([1, 4])
    expect([bench.kept, bench.reasonOf(2)]).toEqual([[1, 4], 'disk'])
  })

  test('of running jobs are kept also beyond the overdraft, as long as they fit', () => {
    const bench = new FullBench([...jobs(5), parentOf(upTo(5))]).check(0)
    for (const handed of upTo(5).map(() => bench.next()!)) bench.returnLarge(handed)
    bench.commitAll()
    expect(bench.kept).toEqual(upTo(5))
  })

  test('recall the children that a worker has fetched ahead', () => {
    const bench = new FullBench([...jobs(2), parentOf([1, 2])]).check(0)
    bench.leave(1)
    bench.work(1, { settings: {}, messages: 2, answersRecalls: true }, QUEUE)
    const [first, second] = bench.takeHanded(1)
    bench.returnLarge(first!)
    const recalled = bench.take(1).flatMap((each) => (each.type === PacketType.JOINED && each.recalled) || [])
    expect(recalled).toEqual([second!.offset, second!.offset + 1])
  })
})

describe('output', () => {
  test('is stored beyond the allowance, and then its kind waits', () => {
    const bench = new FullBench(jobs(4)).check(15_000)
    expect(bench.run(bench.writeLarge)).toEqual([1, 2])
    expect([bench.status(2), bench.reasonOf(3)]).toEqual(['done', 'disk'])
    expect(bench.check(30_000).run(bench.writeLarge)).toEqual([3, 4])
  })

  test('does not hold back a kind that has plain jobs, which may free the disk', () => {
    const bench = new FullBench(jobs(5)).check(0)
    const ran = bench.run((handed) => (numberOf(handed) % 2 ? bench.settle(1, [handed]) : bench.writeLarge(handed)))
    expect(ran).toEqual(upTo(5))
    expect([bench.status(5), bench.reasonOf(2), bench.reasonOf(4)]).toEqual(['done', 'disk', 'disk'])
  })

  test('holds back its kind only until a job that ran beside it turns out to be plain', () => {
    const bench = new FullBench(jobs(3)).check(0)
    const [writer, plain] = [bench.next()!, bench.next()!]
    bench.writeLarge(writer)
    expect(bench.next()).toBeUndefined()
    bench.settle(1, [plain])
    expect(numberOf(bench.next()!)).toBe(3)
  })
})

describe('refusals that kill jobs', () => {
  const settings = { maxAttempts: 1 }

  test('stop their kind after the second, until publishes are accepted', () => {
    const bench = new FullBench(jobs(4), { settings }).check(0)
    expect(bench.run(bench.refuse)).toEqual([1, 2])
    expect(bench.check(50_000).run(bench.refuse)).toEqual([])
    bench.engine.handleDiskSpace(undefined)
    expect(bench.run(bench.returnLarge)).toEqual([3, 4])
  })

  test.for([
    { plain: 1, deaths: 5 },
    { plain: 3, deaths: 13 },
    { plain: 20, deaths: 33 },
  ])('stop their kind after $deaths, if $plain plain jobs came first', ({ plain, deaths }) => {
    const bench = new FullBench(jobs(60), { settings }).check(0)
    const ran = bench.run((handed) => (numberOf(handed) <= plain ? bench.settle(1, [handed]) : bench.refuse(handed)))
    expect(ran).toEqual(upTo(plain + deaths))
  })

  test.for([
    { begins: 'before', ran: [2, 3] },
    { begins: 'during', ran: [2, 3, 4] },
  ])('a job that began $begins the shortage and is done lets $ran start', ({ begins, ran }) => {
    const bench = new FullBench(jobs(4), { settings })
    const first = (begins === 'during' ? bench.check(0) : bench).next()!
    bench.pass(10)
    bench.check(0).settle(1, [first])
    expect(bench.run(bench.refuse)).toEqual(ran)
  })
})

describe('after half a minute, held-back jobs', () => {
  /** The jobs that start before and after that time, if the first three need capacity. */
  function tried(bench: FullBench, needCapacity: (handed: Handed) => unknown): number[][] {
    const run = () => bench.run((handed) => (numberOf(handed) <= 3 ? needCapacity(handed) : bench.settle(1, [handed])))
    return [0, 20_000, 10_000, 30_000].map((ms) => {
      bench.pass(ms)
      return run()
    })
  }

  test('that are large enough to free the disk go on, although the first ones write', () => {
    const bench = new FullBench(jobs(5)).check(0, 40)
    expect(tried(bench, bench.writeLarge)).toEqual([[1], [], [2, 3, 4, 5], []])
  })

  test('that are large enough get one try, if the first ones die', () => {
    const bench = new FullBench(jobs(5), { settings: { maxAttempts: 1 } }).check(0, 40)
    expect(tried(bench, bench.refuse)).toEqual([[1, 2], [], [3], [4, 5]])
  })

  test('still wait if they are too small', () => {
    const bench = new FullBench(jobs(5)).check(0, 10_000)
    expect(tried(bench, bench.writeLarge)).toEqual([[1], [], [], []])
    const dying = new FullBench(jobs(5), { settings: { maxAttempts: 1 } }).check(0, 10_000)
    expect(tried(dying, dying.refuse)).toEqual([[1, 2], [], [], []])
  })
})

test('a new leader knows who waits and what was lent, until it has had capacity for a while', () => {
  const others = upTo(4).map((i) => queueJob(10 + i, { delay: i * 100_000 }, { kind: `k${i}` }))
  const bench = new FullBench([...jobs(2), ...others]).check(0)
  expect(bench.run(bench.returnLarge)).toEqual([1])
  for (const i of upTo(4)) {
    bench.restart().pass(1_000)
    bench.check(0).pass(100_000)
    expect(bench.run(bench.returnLarge)).toEqual([10 + i])
  }
  expect([bench.kept, bench.state.loans.byName.size > 0]).toEqual([[1, 11, 12, 13, 14], true])
  expect(bench.restart().run(bench.returnLarge)).toEqual([2])
  expect(bench.state.loans.byName.size).toBe(0)
})

test('a job that began under an earlier leader does not count as plain', () => {
  const bench = new FullBench(jobs(4), { settings: { maxAttempts: 1 } })
  bench.leave(1)
  bench.work(1, { settings: {}, member: 1, messages: 1 }, QUEUE)
  const claims = bench.takeHanded(1)
  bench.sendBegin(1, claims, 'stored')
  bench.pass(1_000)
  bench.crash()
  bench.check(0).work(1, { settings: {}, member: 1, messages: 0, claims }, QUEUE)
  bench.settle(1, claims)
  expect([bench.status(1), bench.run(bench.refuse)]).toEqual(['done', [2, 3]])
})

test('the list of tenants names the disk', () => {
  const added = [queueJob(1, {}, { tenant: 'a' }), queueJob(2, {}, { tenant: 'b' })]
  const bench = new FullBench(added, { settings: { tenants: { by: 'key' } } }).check(0)
  expect(bench.run(bench.writeLarge)).toEqual([1])
  expect(bench.tenants(QUEUE)).toMatchObject([{ name: 'b', heldBy: 'disk' }])
})
