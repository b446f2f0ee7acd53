import { seedsOf } from '@gomq/test-support/seeds'
import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { ExclusiveJobs, idOfKey } from '../../../src/job-table/exclusive-jobs.js'
import { JobTable } from '../../../src/job-table/job-table.js'
import { hashOfMessageKey } from '../../../src/state/jobs/message-keys.js'
import { cycleIn, FlowBench, type FlowJob } from '../../support/flow-bench.js'
import { idOf } from '../../support/job-bench.js'
import { QUEUE } from '../../support/queue-bench.js'

/** A bench whose workers have started all that they can of these jobs. */
function benchWith(...jobs: FlowJob[]): FlowBench {
  const bench = new FlowBench()
  bench.enqueue(...jobs)
  bench.begin()
  return bench
}

/** Ann's transfer is the job 1, and Bob's the job 2. */
const transfers = (...more: FlowJob[]) => benchWith({ id: 1, key: 'ann' }, { id: 2, key: 'bob' }, ...more)

describe('two opposite transfers', () => {
  test('the second is refused, stores nothing, and succeeds when it is retried', () => {
    const bench = transfers({ id: 3, key: 'ann' })
    expect(bench.suspend(1, [{ id: 11, key: 'bob' }])).toBeUndefined()
    expect(bench.suspend(2, [{ id: 12, key: 'ann' }])).toEqual([2, 12, 1, 11, 2])
    bench.end(2, 'dead')
    expect([bench.status(12), bench.finish()]).toEqual(['NO_SUCH_JOB', [2]])
    bench.retry(2)
    bench.begin()
    expect([bench.suspend(2, [{ id: 12, key: 'ann' }]), bench.finish()]).toEqual([undefined, []])
  })

  test('the first need not have committed', () => {
    const bench = transfers()
    const first = bench.sendSuspend([{ id: 1, after: [11] }], [{ id: 11, key: 'bob', delay: 1_000 }])
    const second = bench.sendSuspend([{ id: 2, after: [12] }], [{ id: 12, key: 'ann' }])
    expect([first(), cycleIn(second())]).toEqual([undefined, [2, 12, 1, 11, 2]])
  })

  test('both may be in one transaction', () => {
    const waits = [1, 2].map((id) => ({ id, after: [10 + id] }))
    const added = ['bob', 'ann'].map((key, i) => ({ id: 11 + i, key }))
    expect(cycleIn(transfers().sendSuspend(waits, added)())).toEqual([1, 11, 2, 12, 1])
  })

  test.for([true, false])('a new leader knows the key of a delayed child; from a snapshot: %s', (hasSnapshot) => {
    const bench = transfers({ id: 11, key: 'bob', delay: 3_600_000 })
    bench.suspend(1, [11])
    bench.restart(hasSnapshot)
    bench.begin()
    expect(bench.suspend(2, [{ id: 12, key: 'ann' }])).toEqual([2, 12, 1, 11, 2])
  })

  test('a queue knows the keys of queued jobs that an earlier release has added', () => {
    const bench = transfers({ id: 11, key: 'bob' })
    const { jobs } = bench.state
    for (const id of [1, 2, 11]) jobs.orderKeys.forget(jobs.rowIdOf(idOf(id))!)
    bench.suspend(1, [11])
    expect(bench.suspend(2, [{ id: 12, key: 'ann' }])).toEqual([2, 12, 1, 11, 2])
  })

  test.for([1, 2])('there is no cycle if the job %i gives up its key', (yielding) => {
    const bench = transfers()
    expect(bench.suspend(1, [{ id: 11, key: 'bob' }], yielding !== 1)).toBeUndefined()
    expect([bench.suspend(2, [{ id: 12, key: 'ann' }], yielding !== 2), bench.finish()]).toEqual([undefined, []])
  })

  test('the same key in another queue is another key', () => {
    const bench = transfers()
    bench.suspend(1, [{ id: 11, key: 'bob' }])
    expect([bench.suspend(2, [{ id: 12, key: 'ann', queue: 'r' }]), bench.finish()]).toEqual([undefined, []])
  })

  test.for([
    ['done', undefined],
    ['dead', [2, 12, 1, 11, 2]],
  ] as const)('a child that is %s counts only if it can be retried', ([outcome, cycle]) => {
    const bench = benchWith({ id: 1, key: 'ann' })
    bench.suspend(1, [
      { id: 11, key: 'bob' },
      { id: 13, delay: 1_000 },
    ])
    bench.begin()
    bench.end(11, outcome)
    bench.enqueue({ id: 2, key: 'bob' })
    bench.begin()
    expect(bench.suspend(2, [{ id: 12, key: 'ann' }])).toEqual(cycle)
  })

  test('a job that runs again does not wait for its dead child', () => {
    const bench = benchWith({ id: 1, key: 'ann' })
    bench.sendSuspend([{ id: 1, after: [11], onChildFailure: null }], [{ id: 11, key: 'bob' }])()
    bench.begin()
    bench.end(11, 'dead')
    bench.enqueue({ id: 2, key: 'bob' })
    bench.begin()
    bench.sendBegin(1, [bench.running.get(1)!], 'stored')
    bench.commitAll()
    expect(bench.suspend(2, [{ id: 12, key: 'ann' }])).toBeUndefined()
  })
})

test('a cycle may lead through several queues, binary keys and names', () => {
  const key = Uint8Array.of(0, 255)
  const bench = benchWith({ id: 1, key: 'a' }, { id: 2, key, queue: 'r' }, { id: 3, name: 'n' })
  bench.suspend(1, [{ id: 11, key, queue: 'r' }])
  bench.suspend(2, [{ id: 12, name: 'n' }])
  expect(bench.suspend(3, [{ id: 13, key: 'a' }])).toEqual([3, 13, 1, 11, 2, 12, 3])
})

test('a descendant that keeps nothing closes a cycle with the children that it adds later', () => {
  const bench = transfers()
  bench.suspend(1, [{ id: 11 }])
  bench.suspend(2, [{ id: 12, key: 'ann' }])
  bench.begin()
  expect(bench.suspend(11, [{ id: 13, key: 'bob' }], false)).toEqual([11, 13, 2, 12, 1, 11])
})

test('a blocked child counts with its own key and with its children', () => {
  const bench = transfers({ id: 11, key: 'ann' }, { id: 12, after: [11] }, { id: 13, key: 'bob', after: [2] })
  expect(bench.suspend(1, [{ id: 14, key: 'bob' }])).toBeUndefined()
  expect(bench.suspend(2, [12])).toEqual([2, 12, 11, 1, 14, 2])
})

describe('a key that a child has borrowed', () => {
  const borrowed = () => {
    const bench = transfers()
    bench.suspend(1, [
      { id: 11, key: 'ann' },
      { id: 12, key: 'ann' },
    ])
    bench.begin()
    return bench
  }

  test('is free for its own descendants', () => {
    const bench = borrowed()
    expect([bench.suspend(11, [{ id: 13, key: 'ann' }]), bench.finish()]).toEqual([undefined, []])
  })

  test('makes a stranger wait for that child', () => {
    const bench = borrowed()
    bench.suspend(11, [{ id: 13 }])
    bench.begin()
    bench.suspend(2, [{ id: 14, key: 'ann' }])
    expect(bench.suspend(13, [{ id: 15, key: 'bob' }])).toEqual([13, 15, 2, 14, 11, 13])
  })

  test('makes a stranger wait for the parent too', () => {
    const bench = transfers()
    bench.suspend(1, [
      { id: 11, key: 'ann' },
      { id: 12, key: 'bob' },
    ])
    bench.begin()
    bench.suspend(11, [{ id: 13 }])
    expect(bench.suspend(2, [{ id: 14, key: 'ann' }])).toEqual([2, 14, 1, 12, 2])
  })
})

test('a job that suspends again gives up its former children, and may give up its key', () => {
  const bench = transfers()
  bench.suspend(1, [{ id: 11 }])
  bench.suspend(2, [{ id: 12, key: 'ann' }])
  bench.begin()
  bench.end(11)
  bench.begin()
  expect(bench.suspend(1, [{ id: 13, key: 'bob' }])).toEqual([1, 13, 2, 12, 1])
  expect([bench.suspend(1, [{ id: 13, key: 'bob' }], false), bench.finish()]).toEqual([undefined, []])
})

describe('a child behind a job that waits for a kept name', () => {
  const NAMESAKE = { id: 3, key: 'k', name: 'n' }
  const named = () => benchWith({ id: 1, key: 'a' }, { id: 2, name: 'n' })

  test.for(['before', 'after', 'before a crash'])('waits for the keeper; the namesake comes %s', (when) => {
    const bench = named()
    if (when !== 'after') bench.enqueue(NAMESAKE)
    bench.suspend(2, [{ id: 12, key: 'a' }])
    if (when === 'after') bench.enqueue(NAMESAKE)
    if (when === 'before a crash') bench.restart()
    bench.begin()
    expect(bench.suspend(1, [{ id: 11, key: 'k' }])).toEqual([1, 11, 2, 12, 1])
  })

  test('closes a cycle when the name is first kept', () => {
    const bench = named()
    bench.enqueue(NAMESAKE)
    bench.suspend(1, [{ id: 11, key: 'k' }])
    expect(bench.suspend(2, [{ id: 12, key: 'a' }])).toEqual([2, 12, 1, 11, 2])
  })

  test.for([true, false])('may come in the same transaction; the namesake is first: %s', (isFirst) => {
    const bench = named()
    bench.suspend(2, [{ id: 12, key: 'a' }])
    const added = [NAMESAKE, { id: 11, key: 'k' }]
    const refusal = bench.sendSuspend([{ id: 1, after: [11] }], isFirst ? added : added.reverse())()
    expect(cycleIn(refusal) ?? bench.finish()).toEqual(isFirst ? [1, 11, 2, 12, 1] : [])
  })

  test('does not wait for a namesake that is delayed, cancelled or behind it', () => {
    for (const how of ['delayed', 'cancelled', 'behind']) {
      const bench = named()
      bench.suspend(2, [{ id: 12, key: 'a' }])
      if (how === 'behind') bench.enqueue({ id: 11, key: 'k' })
      bench.enqueue({ ...NAMESAKE, delay: how === 'delayed' ? 60_000 : 0 })
      if (how === 'cancelled') bench.cancel(3)
      expect(bench.suspend(1, [how === 'behind' ? 11 : { id: 11, key: 'k' }]), how).toBeUndefined()
    }
  })

  test.for([true, false])('is behind it if it is delayed, though older; it is stored: %s', (isStored) => {
    const bench = named()
    bench.suspend(2, [{ id: 12, key: 'a' }])
    const added = [{ id: 11, key: 'k', delay: 60_000 }, NAMESAKE]
    if (isStored) bench.enqueue(...added)
    expect(cycleIn(bench.sendSuspend([{ id: 1, after: [11] }], isStored ? [] : added)())).toEqual([1, 11, 2, 12, 1])
  })

  test('is not behind it if it has suspended, and gets an earlier place back', () => {
    const bench = named()
    bench.enqueue({ id: 11, key: 'k' })
    bench.begin()
    bench.suspend(11, [{ id: 13 }], false)
    bench.suspend(2, [{ id: 12, key: 'a' }])
    bench.enqueue(NAMESAKE)
    expect([bench.suspend(1, [11]), bench.finish()]).toEqual([undefined, []])
  })

  test('the leader forgets the namesake with the lock', () => {
    const handleOpened = vi.spyOn(ExclusiveJobs.prototype, 'handleOpened')
    const bench = named()
    const exclusive = handleOpened.mock.contexts[0] as ExclusiveJobs
    handleOpened.mockRestore()
    const count = () => [...exclusive.namesakesWith(idOfKey(QUEUE, hashOfMessageKey('tk')))].length
    bench.suspend(2, [{ id: 12 }])
    bench.enqueue(NAMESAKE)
    expect([count(), bench.finish(), count()]).toEqual([1, [], 0])
  })

  test('passes it if it is a descendant of the keeper', () => {
    const bench = named()
    bench.enqueue(NAMESAKE)
    expect([bench.suspend(2, [{ id: 12, key: 'k' }]), bench.finish()]).toEqual([undefined, []])
  })

  test('passes it if only the child may use the key', () => {
    const bench = named()
    bench.suspend(2, [{ id: 12, key: 'a' }])
    bench.enqueue({ ...NAMESAKE, key: 'a' })
    expect([bench.suspend(1, [{ id: 11, key: 'a' }]), bench.finish()]).toEqual([undefined, []])
  })

  test('cannot pass it in a key that both have borrowed', () => {
    const bench = named()
    bench.suspend(1, [2, { ...NAMESAKE, key: 'a' }])
    expect(bench.suspend(2, [{ id: 12, key: 'a' }])).toEqual([2, 12, 2])
  })
})

test('the search does not grow with the backlog of a key, or with the other suspended jobs', () => {
  const lookupsWith = (length: number) => {
    const others = Array.from({ length }, (_, i) => ({ id: 100 + i, key: `other ${i}`, name: `name ${i}` }))
    const bench = transfers(...others, ...others.map(({ id }) => ({ id: 1_000 + id, key: 'ann' })))
    for (const { id } of others) bench.suspend(id, [{ id: 2_000 + id, key: 'bob' }])
    bench.suspend(1, [{ id: 11, key: 'bob' }])
    const get = vi.spyOn(JobTable.prototype, 'get')
    const refusal = bench.sendSuspend([{ id: 2, after: [12] }], [{ id: 12, key: 'ann' }])
    const count = get.mock.calls.length
    get.mockRestore()
    expect(cycleIn(refusal())).toEqual([2, 12, 1, 11, 2])
    return count
  }
  expect(lookupsWith(50)).toBe(lookupsWith(1))
})

/** A job, and the children for which each of its runs suspends. */
interface Plan extends Omit<FlowJob, 'id'> {
  readonly runs: readonly { readonly children: readonly Plan[]; readonly exclusive: boolean }[]
  /** Whether it is stored before the suspension that names it. */
  readonly isEarly: boolean
  /** Whether it dies once, and is retried later. */
  readonly dies: boolean
}

function planAt(depth: number): fc.Arbitrary<Plan> {
  const often = fc.constantFrom(true, true, true, false)
  const run = () =>
    fc.record({ children: fc.array(planAt(depth + 1), { minLength: 1, maxLength: 2 }), exclusive: often })
  const key = fc.constantFrom('a', 'b', 'c')
  const locks = fc.oneof(
    { weight: 5, arbitrary: fc.record({ key, delay: fc.constantFrom(0, 0, 0, 300) }) },
    fc.record({ name: fc.constantFrom('m', 'n') }),
    fc.constant({}),
  )
  const rest = fc.record({
    queue: fc.constantFrom('q', 'q', 'r'),
    runs: depth < 2 ? fc.array(run(), { minLength: 1 - depth, maxLength: 2 - depth }) : fc.constant([]),
    isEarly: often.map((value) => !value),
    dies: fc.constantFrom(false, false, false, false, true),
  })
  return fc.tuple(locks, rest).map(([a, b]) => ({ ...a, ...b }))
}

const flows = fc.record({
  roots: fc.array(planAt(0), { minLength: 3, maxLength: 6 }),
  /** Which of the running jobs acts next, and what happens then. Both repeat. */
  picks: fc.array(fc.nat(9), { minLength: 7, maxLength: 7 }),
  events: fc.array(fc.constantFrom('', '', '', '', '', 'retry', 'crash', 'snapshot'), { minLength: 11, maxLength: 11 }),
})

/** Runs flows until no job starts. A refused job goes on without its children. */
function runFlows({ roots, picks, events }: typeof flows extends fc.Arbitrary<infer Value> ? Value : never) {
  const bench = new FlowBench()
  const jobs: { readonly runs: Plan['runs'][number][]; dies: boolean }[] = []
  const jobOf = ({ runs, dies, ...plan }: Plan) => ({ ...plan, id: jobs.push({ runs: [...runs], dies }) })
  const dead: number[] = []
  let refusals = 0
  const act = (id: number) => {
    const job = jobs[id - 1]!
    const run = job.runs.shift()
    if (run === undefined) {
      if (job.dies) dead.push(id)
      bench.end(id, job.dies ? 'dead' : 'done')
      job.dies = false
      return
    }
    const children = run.children.map(jobOf)
    const isStored = (child: (typeof children)[number]) => child.isEarly && child.name === undefined
    for (const child of children.filter(isStored)) bench.enqueue(child)
    const after = children.map((child) => (isStored(child) ? child.id : child))
    if (bench.suspend(id, after, run.exclusive) !== undefined) refusals++
  }
  bench.enqueue(...roots.map(jobOf))
  for (let turn = 0; ; turn++) {
    bench.begin()
    if (bench.running.size === 0) bench.begin(1_000)
    const running = [...bench.running.keys()]
    if (running.length + dead.length === 0) return { stopped: bench.unfinished(), refusals }
    if (running.length > 0) act(running[picks[turn % picks.length]! % running.length]!)
    const event = running.length === 0 ? 'retry' : events[turn % events.length]
    if (event === 'retry') {
      const tried = dead.splice(0)
      dead.push(...tried.filter((id) => bench.retry(id) !== undefined))
      // No job runs, so a refusal is for good.
      if (running.length === 0 && dead.length === tried.length) return { stopped: bench.unfinished(), refusals }
    } else if (event) bench.restart(event === 'snapshot')
  }
}

test.for(seedsOf(1, 3))('random flows with exclusive keys and names all end: GOMQ_SEED=%i', async (seed) => {
  const ends = (await fc.sample(fc.noBias(flows), { seed, numRuns: 8 })).map(runFlows)
  expect(ends.map(({ stopped }) => stopped)).toEqual(ends.map(() => []))
  expect(ends.some(({ refusals }) => refusals > 0)).toBe(true)
})
