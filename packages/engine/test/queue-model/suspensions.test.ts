import { seedsOf } from '@gomq/test-support/seeds'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { NewJob } from '../../src/testing/calls.js'
import { isOpen, type Row } from '../../src/testing/row.js'
import { Comparison } from './comparison.js'
import { type JobPlan, programOf } from './steps.js'

/** A job, and what its handler does: one thing in each round, and then it ends. */
interface Plan {
  readonly options: JobPlan
  /** It fails once, or waits for these children. */
  readonly deeds: readonly ('retry' | readonly Plan[])[]
  readonly end: 'done' | 'dead'
}

/** Each depth has keys of its own: a handler that awaits a child with its own key would wait for ever. */
function planAt(depth: number): fc.Arbitrary<Plan> {
  const key = fc.constantFrom(`a${depth}`, `b${depth}`)
  const name = { unique: fc.constant('n'), uniqueWhile: fc.constantFrom('open', 'waiting', 'waiting') }
  const children = depth < 2 ? [fc.array(planAt(depth + 1), { minLength: 1, maxLength: 2 })] : []
  const end = fc.constantFrom('done', 'done', 'dead')
  const options = fc.oneof(fc.record({ key }), fc.record({ key }), depth === 0 ? fc.record(name) : fc.constant({}))
  const deeds = fc.array(fc.oneof(...children, ...children, fc.constant('retry')), { maxLength: 2 - Math.sign(depth) })
  // Such a job does not fail, because only a suspension ends its time to live.
  const hurried = { options: fc.constant({ ttlMs: 1_000 }), deeds: fc.tuple(...children), end }
  return fc.oneof(
    { arbitrary: fc.record({ options, deeds, end }), weight: 4 },
    fc.record(hurried),
  ) as fc.Arbitrary<Plan>
}

const program = fc.record({
  tenants: fc.constantFrom(false as const, { inWorkMax: 0 }),
  hasTinyLimits: fc.boolean(),
  /** The jobs that are added in each of the first rounds. */
  adds: fc.array(fc.array(planAt(0), { minLength: 1, maxLength: 3 }), { minLength: 2, maxLength: 3 }),
  /** What happens after each round, in a cycle. No worker is free meanwhile. */
  gaps: fc.array(fc.subarray(['wait', 'snapshot', 'clean', 'crash'] as const, { maxLength: 2 }), {
    minLength: 4,
    maxLength: 4,
  }),
})

type Program = typeof program extends fc.Arbitrary<infer Value> ? Value : never

/** Runs a program in rounds. Its handlers either await their children, or suspend for them. */
class Run {
  /** By key or name: when each job has first started, and when it has ended. */
  readonly order: Record<string, string[]> = {}
  readonly #queue: Comparison
  readonly #exclusive: boolean | undefined
  readonly #jobs = new Map<
    number,
    { readonly plan: Plan; deedCount: number; children: number[]; hasStarted: boolean }
  >()

  /** @param exclusive  undefined: the handlers await */
  constructor({ tenants, hasTinyLimits, adds, gaps }: Program, exclusive?: boolean) {
    const queue = new Comparison({ ...programOf({ tenants, maxAttempts: 9 }, []), hasTinyLimits })
    this.#queue = queue
    this.#exclusive = exclusive
    for (let round = 0; round < adds.length || queue.rows.some(isOpen); round++) {
      if (round === 200) throw new Error('some jobs never end')
      queue.startAll()
      if (round < adds.length) queue.call('add', this.#jobsOf(adds[round]!))
      queue.startAll()
      for (const row of queue.rows.filter((each) => each.isRunning && !this.#awaits(each))) this.#act(row)
      for (const does of gaps[round % gaps.length]!)
        queue.take({ does, ending: does === 'wait' ? 'compare' : 'rest', crashesAfter: undefined })
    }
  }

  get ends(): string[] {
    return this.#queue.rows.map(({ id, state }) => `job ${id} is ${state}`)
  }

  #awaits({ id }: Row): boolean {
    return this.#queue.rows.some((row) => this.#jobs.get(id)!.children.includes(row.id) && isOpen(row))
  }

  #act({ id, key, unique }: Row): void {
    const job = this.#jobs.get(id)!
    const order = (this.order[key ?? unique ?? `job ${id}`] ??= [])
    if (!job.hasStarted) order.push(`${id} begins`)
    job.hasStarted = true
    const deed = job.plan.deeds[job.deedCount++]
    if (deed === undefined) {
      order.push(`${id} ends`)
      this.#queue.call(
        'settle',
        id,
        job.plan.end === 'done' ? { is: 'done', result: null } : { is: 'dead', error: 'no' },
      )
    } else if (deed === 'retry') this.#queue.call('settle', id, { is: 'retry', error: 'not yet', delayMs: 0 })
    else {
      const children = this.#jobsOf(deed)
      job.children = children.map((child) => child.id)
      const waiting = { children, after: job.children, onChildFailure: undefined, checkpoint: 'c' }
      if (this.#exclusive === undefined) this.#queue.call('add', children)
      else this.#queue.call('suspend', id, { ...waiting, exclusive: this.#exclusive })
    }
  }

  #jobsOf(plans: readonly Plan[]): NewJob[] {
    return plans.map((plan) => {
      const id = this.#jobs.size + 1
      this.#jobs.set(id, { plan, deedCount: 0, children: [], hasStarted: false })
      return { id, ...plan.options }
    })
  }
}

test.for(seedsOf(1, 3))('to suspend exclusively is the same as to await the children: GOMQ_SEED=%i', async (seed) => {
  const given = (await fc.sample(fc.noBias(program), { seed, numRuns: 1 }))[0]!
  const awaiting = new Run(given)
  const suspending = new Run(given, true)
  expect(suspending.ends).toEqual(awaiting.ends)
  expect(suspending.order).toEqual(awaiting.order)
})

test('without exclusive, a later job with the key runs in between', () => {
  const plain: Plan = { options: { key: 'a' }, deeds: [], end: 'done' }
  const adds = [[{ ...plain, deeds: [[{ ...plain, options: {} }]] }, plain]]
  const { order } = new Run({ tenants: false, hasTinyLimits: false, adds, gaps: [[]] }, false)
  expect(order['a']).toEqual(['1 begins', '2 begins', '2 ends', '1 ends'])
})
