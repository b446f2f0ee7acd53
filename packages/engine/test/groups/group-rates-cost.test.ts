import type { Rate } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import type { GroupChange } from '../../src/groups/operating/group-commands.js'
import type { Handed } from '../support/group-bench.js'
import { TakingBench } from '../support/taking-bench.js'

const MINUTE_MS = 60_000
const DAY_MS = 86_400_000
const DAILY = { count: 1_000, perMs: DAY_MS, burst: 1_000, costPerJob: 10 }
const under = (rate: Rate): GroupChange => ({ tenants: { by: { topicLevel: 2 }, rate } })

/** A group whose tenants are the last level of `jobs/#`. */
class Bench extends TakingBench {
  constructor(settings: GroupChange, init: ConstructorParameters<typeof TakingBench>[1] = {}) {
    super(settings, { groupReturnMs: 5, nowMs: 1_800_000_000_000, ...init })
    this.silentMs = 0
    this.connect(9, 'producer')
  }

  add(tenant: string, count = 1): void {
    this.publish(9, `jobs/${tenant}`, Array(count).fill(tenant))
    this.commitAll()
  }

  /** A worker joins, and keeps what it gets. */
  start(worker: number, messages = 1): Handed[] {
    this.join(worker, 'g', { settings: {}, member: worker, messages })
    this.pass(50)
    return this.takeHanded(worker)
  }

  /** @returns the amount that was used */
  reset(tenant: string | null): unknown {
    let cleared: unknown
    this.command(({ groups }) => groups.tenants.resetUsed('g', tenant, (result) => (cleared = result)))
    return cleared
  }

  /** As far as the log has it. */
  get usedByGroup(): number {
    return this.state.spentRates.get('g', null)?.[3]?.reduce((sum, cost) => sum + cost) ?? 0
  }

  get used(): Record<string, number | undefined> {
    return Object.fromEntries(this.tenants().map(({ name, used }) => [name, used]))
  }
}

describe.each(['before', 'after'])('four workers that charge %s their calls to a provider', (when) => {
  const [BUDGET, SMALL, CALL_MS, STEP_MS, PERIODS] = [200_000, 250, 200, 50, 5]

  test.for([2, 10, 30])('use most of its budget, and are hardly refused, if %i in 100 prompts are large', (percent) => {
    const bench = new Bench({ rate: { count: 0.9 * BUDGET, perMs: MINUTE_MS, costPerJob: SMALL } })
    const random = new SeededRandom(percent)
    const accepted: { readonly atMs: number; readonly tokens: number }[] = []
    let refused = 0
    const ask = (tokens: number) => {
      const recent = accepted.filter(({ atMs }) => atMs > bench.nowMs - MINUTE_MS)
      const isAccepted = recent.reduce((sum, call) => sum + call.tokens, tokens) <= BUDGET
      if (isAccepted) accepted.push({ atMs: bench.nowMs, tokens })
      else refused++
      return isAccepted
    }
    const calls = new Map<number, { readonly job: Handed; readonly tokens: number; readonly endMs: number }>()
    const workers = [1, 2, 3, 4]
    for (const worker of workers) bench.start(worker)
    bench.add('prompt', 2_500)
    for (let ms = 0; ms < PERIODS * MINUTE_MS; ms += STEP_MS) {
      for (const worker of workers) {
        const call = calls.get(worker)
        if (call !== undefined && call.endMs <= bench.nowMs) {
          calls.delete(worker)
          bench.charge(worker, call.job, call.tokens)
          bench.settle(worker, [call.job])
          bench.credit(worker, 1)
        }
        for (const job of bench.takeHanded(worker)) {
          const tokens = random.chance(percent / 100) ? 40 * SMALL : SMALL
          if (when === 'before') bench.charge(worker, job, tokens)
          calls.set(worker, { job, tokens: ask(tokens) ? tokens : 0, endMs: bench.nowMs + CALL_MS })
        }
      }
      bench.pass(STEP_MS)
    }
    const use = accepted.reduce((sum, { tokens }) => sum + tokens, 0) / (PERIODS * BUDGET)
    expect(use).toBeGreaterThanOrEqual(0.75)
    expect(refused / (refused + accepted.length)).toBeLessThanOrEqual(0.01)
  })
})

test('a total counts once, and only from the member that holds the message in that dispatch', () => {
  const bench = new Bench(under(DAILY))
  bench.add('a')
  const [first] = bench.start(1, 2)
  bench.start(2, 0)
  for (const total of [4, 30, 30, 20]) bench.charge(1, first!, total)
  bench.charge(2, first!, 500)
  bench.settle(1, [first!], 'retry', { delayMs: 0 })
  bench.pass(50)
  const [second] = bench.takeHanded(1)
  bench.charge(1, first!, 500)
  bench.charge(1, second!, 15)
  expect([bench.used, bench.view.counts.cost]).toEqual([{ a: 45 }, 45])
})

test('a message that is settled takes no charge, although its dispatch has others', () => {
  const bench = new Bench({ rate: DAILY })
  bench.add('a', 2)
  const [first, second] = bench.start(1, 2)
  bench.settle(1, [first!])
  bench.charge(1, first!, 500)
  expect([second!.dispatchId, bench.view.counts.cost]).toEqual([first!.dispatchId, 0])
})

test.for([DAILY, { count: 1_000, perMs: MINUTE_MS, costPerJob: 10 }])(
  'a tenant in debt is remembered and listed for one period, and holds up no other: %j',
  (rate) => {
    const bench = new Bench(under(rate))
    bench.add('a')
    const [job] = bench.start(1, 9)
    bench.charge(1, job!, 1e9)
    const untilMs = bench.nowMs + rate.perMs
    bench.settle(1, [job!])
    bench.nowMs += rate.perMs / 2
    bench.pass(50)
    expect(bench.tenants()).toMatchObject([{ name: 'a', used: 1e9, queued: 0, heldUntil: untilMs }])
    bench.add('a')
    bench.add('b')
    const handed = bench.takeHanded(1)
    expect(handed).toMatchObject([{ text: 'b' }])
    bench.settle(1, handed)
    bench.nowMs = untilMs - 100
    bench.pass(50)
    expect(bench.takeHanded(1)).toEqual([])
    bench.pass(100)
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'a' }])
  },
)

test("the list of tenants tells the group's budget from a tenant's own", () => {
  const bench = new Bench({ ...under(DAILY), rate: { ...DAILY, count: 1_500, burst: 1_500 } })
  for (const [worker, tenant, cost] of [
    [1, 'a', 1_200],
    [2, 'b', 400],
  ] as const) {
    bench.add(tenant, 2)
    bench.charge(worker, bench.start(worker)[0]!, cost)
  }
  bench.start(3)
  expect(bench.tenants().map(({ name, used, heldBy }) => [name, used, heldBy])).toEqual([
    ['a', 1_200, undefined],
    ['b', 400, 'rate'],
  ])
})

test('a charge counts for a tenant that was forgotten while its job ran, and for one with a rate of its own', () => {
  const bench = new Bench(under({ count: 1_000, perMs: 1_000 }))
  bench.setTenant('a', { rate: { count: 100, perMs: 1_000, costPerJob: 10 } })
  bench.add('a')
  bench.add('b')
  const jobs = bench.start(1, 2)
  bench.pass(2_000)
  for (const job of jobs) bench.charge(1, job, 70.5)
  expect(bench.used).toEqual({ a: 60.5, b: undefined })
})

test('of idle tenants, those that have used most come first', () => {
  const bench = new Bench(under(DAILY))
  for (const tenant of ['a', 'b']) bench.add(tenant)
  const jobs = bench.start(1, 2)
  for (const job of jobs) bench.charge(1, job, job.text === 'b' ? 90 : 20)
  bench.settle(1, jobs)
  expect(Object.entries(bench.used).flat()).toEqual(['b', 90, 'a', 20])
})

test('a message that has not started gets its prepayment back, also under a short rate', () => {
  const bench = new Bench(under({ count: 1_000, perMs: MINUTE_MS, costPerJob: 10 }))
  bench.add('a')
  const jobs = bench.start(1)
  bench.settle(1, jobs, 'returned', { isUnstarted: true })
  expect([bench.used, bench.state.spentRates.allOf('g')]).toEqual([{ a: 0 }, undefined])
})

test.for([false, true])('a charge is stored no later than the outcome behind it; snapshot: %s', (hasSnapshot) => {
  const bench = new Bench({ ...under(DAILY), rate: { ...DAILY, count: 5_000, burst: 5_000 } })
  bench.add('a')
  const [job] = bench.start(1)
  bench.charge(1, job!, 4_970)
  bench.settle(1, [job!])
  bench.leave(1)
  if (hasSnapshot) bench.takeSnapshot()
  bench.crash()
  bench.connect(9, 'producer')
  bench.add('b', 9)
  expect([bench.start(2, 9).length, bench.used]).toEqual([3, { a: 4_970, b: 30 }])
})

test("a new leader counts the charge of a returning worker before the tenant's next start", () => {
  const bench = new Bench(under(DAILY))
  bench.add('a', 2)
  const claims = bench.start(1)
  bench.crash()
  bench.join(1, 'g', { settings: {}, member: 1, messages: 0, claims })
  bench.charge(1, claims[0]!, 2_000)
  bench.settle(1, claims)
  expect([bench.start(2), bench.used]).toEqual([[], { a: 2_000 }])
})

describe('a total that is sent again', () => {
  const BOTH = { ...under(DAILY), rate: DAILY }
  const usage = (bench: Bench) => [bench.used['a'], bench.usedByGroup]
  const rejoin = (bench: Bench, worker: number, claims: Handed[]) =>
    bench.join(worker, 'g', { settings: {}, member: 1, messages: 0, claims })

  test.for([false, true])('counts once through three crashes, stored or not; snapshot: %s', (hasSnapshot) => {
    const bench = new Bench(BOTH)
    bench.add('a')
    const claims = bench.start(1)
    for (const total of [100, 200, 300]) {
      bench.pass(300)
      bench.charge(1, claims[0]!, total - 50)
      bench.pass(10)
      bench.charge(1, claims[0]!, total)
      if (hasSnapshot) bench.takeSnapshot()
      bench.crash()
      rejoin(bench, 1, claims)
      bench.charge(1, claims[0]!, total)
      bench.pass(10)
      expect(usage(bench)).toEqual([total, total])
    }
    bench.settle(1, claims)
    expect(bench.state.countedTotals.get('g', claims[0]!.offset, { member: 1, dispatchId: 1 })).toBeUndefined()
  })

  test('counts once beside an outcome whose answer was lost', () => {
    const bench = new Bench(BOTH)
    bench.add('a')
    const abandoned = bench.start(1)
    for (let times = 0; times < 2; times++) {
      bench.charge(1, abandoned[0]!, 300)
      bench.settle(1, abandoned, 'returned')
      bench.crash()
      bench.join(1, 'g', { settings: {}, member: 1, messages: 0, claims: [], abandoned })
    }
    expect(usage(bench)).toEqual([300, 300])
  })

  test.for(['crash', 'leave'])("is not taken for that of the member's next attempt, after a %s", (what) => {
    const bench = new Bench(BOTH)
    bench.add('a')
    for (let times = 0; times < 2; times++) {
      const jobs = bench.start(1)
      bench.charge(1, jobs[0]!, 300)
      bench.settle(1, jobs, 'returned')
      if (what === 'crash') bench.crash()
      else bench.leave(1)
    }
    bench.pass(50)
    expect(usage(bench)).toEqual([600, 600])
  })

  test.for([
    ['a restart', (bench: Bench) => bench.crash()],
    ['a lapse of the lease', (bench: Bench) => bench.pass(40_000)],
  ] as const)('over HTTP counts once after %s', ([, disturb]) => {
    const bench = new Bench(BOTH)
    bench.add('a')
    const items = bench.takeNow()
    bench.cost = 300
    bench.extend(items)
    disturb(bench)
    bench.cost = 400
    expect([bench.finish(items), usage(bench)]).toEqual([['ok'], [400, 400]])
  })
})

describe.each(['group', 'tenant'] as const)('an attempt that pauses its %s', (pauses) => {
  const pause = (bench: Bench, jobs: Handed[]) => bench.settle(1, jobs, 'returned', { delayMs: 1, pauses })

  test.for([
    [DAILY, 0, 0],
    [DAILY, 3, 3],
    [{ ...DAILY, burst: 990 }, 0, 10],
    [{ ...DAILY, perMs: 60 * MINUTE_MS }, 0, 10],
  ] as const)('under %j, with a charge of %i, costs %i', ([rate, total, used]) => {
    const bench = new Bench({ ...under(rate), rate })
    bench.add('a')
    const jobs = bench.start(1)
    if (total > 0) bench.charge(1, jobs[0]!, total)
    pause(bench, jobs)
    bench.crash()
    bench.pass(50)
    expect([bench.used['a'], bench.usedByGroup]).toEqual([used, used])
  })

  test('frees the last start of a budget', () => {
    const bench = new Bench(under({ ...DAILY, count: 10, burst: 10 }))
    bench.add('a')
    pause(bench, bench.start(1, 2))
    bench.pass(50)
    expect(bench.takeHanded(1)).toHaveLength(1)
  })

  test('gets one prepayment back from new leaders, however often it reports that', () => {
    const bench = new Bench({ ...under(DAILY), rate: DAILY })
    bench.add('a', 2)
    const [other, job] = bench.start(1, 2)
    bench.settle(1, [other!])
    for (let times = 0; times < 3; times++) {
      bench.crash()
      bench.join(1, 'g', { settings: {}, member: 1, messages: 0, claims: [], abandoned: [job!] })
      pause(bench, [job!])
      bench.pass(50)
    }
    expect([bench.used['a'], bench.usedByGroup]).toEqual([10, 10])
  })
})

test.for([false, true])('a message that has not started costs a budget nothing; released before a crash: %s', (was) => {
  const bench = new Bench(under(DAILY))
  bench.add('a', 2)
  const [other, job] = bench.start(1, 2)
  bench.settle(1, [other!])
  if (was) bench.settle(1, [job!], 'returned', { isUnstarted: true })
  bench.crash()
  bench.join(1, 'g', { settings: {}, member: 1, messages: 0, claims: [], abandoned: [job!] })
  bench.settle(1, [job!], 'returned', { isUnstarted: true })
  expect(bench.used).toEqual({ a: 10 })
})

test('of two messages in one dispatch, the one that has not started gets one prepayment back', () => {
  const bench = new Bench({ rate: DAILY })
  bench.add('a', 2)
  const [, job] = bench.start(1, 2)
  bench.settle(1, [job!], 'returned', { isUnstarted: true })
  bench.pass(300)
  expect(bench.usedByGroup).toBe(10)
})

test('a new leader ignores a total below the one that it has inherited', () => {
  const bench = new Bench({ rate: DAILY })
  bench.add('a')
  const [job] = bench.start(1)
  bench.charge(1, job!, 100)
  bench.pass(300)
  bench.crash()
  bench.join(1, 'g', { settings: {}, member: 1, messages: 0, claims: [job!] })
  for (const total of [50, 100]) {
    bench.charge(1, job!, total)
    bench.pass(300)
  }
  expect(bench.usedByGroup).toBe(100)
})

describe('an hourly rate with a burst', () => {
  const HOURLY = { count: 1_000, perMs: 60 * MINUTE_MS, burst: 100, costPerJob: 10 }
  const afterCrash = (settings: GroupChange) => {
    const bench = new Bench(settings)
    bench.add('a')
    bench.cost = 900
    bench.finish(bench.takeNow())
    bench.crash()
    bench.connect(9, 'producer')
    bench.pass(50)
    return bench
  }

  test.for([under(HOURLY), { rate: HOURLY }])('keeps its debt across a crash: %j', (settings) => {
    const bench = afterCrash(settings)
    bench.add('a')
    const takenAfter = (minutes: number) => {
      bench.nowMs += minutes * MINUTE_MS
      bench.pass(50)
      return bench.takeNow().length
    }
    expect([takenAfter(48), takenAfter(7)]).toEqual([0, 1])
  })

  test('still lists an idle tenant after a crash', () => {
    expect(afterCrash(under(HOURLY)).used).toEqual({ a: 900 })
  })
})

test('a new leader waits for the gap of one prepayment, under a rate that is not stored', () => {
  const bench = new Bench({ rate: { count: 1_000, perMs: MINUTE_MS, costPerJob: 100 } })
  bench.add('a')
  bench.crash()
  const early = bench.start(1)
  bench.pass(5_900)
  early.push(...bench.takeHanded(1))
  bench.pass(300)
  expect([early, bench.takeHanded(1).length]).toEqual([[], 1])
})

test('a prepayment comes back if its message never reached the worker', () => {
  const bench = new Bench({ rate: { count: 10, perMs: MINUTE_MS, costPerJob: 10 } })
  bench.add('a')
  bench.join(1, 'g', { settings: {}, member: 1, messages: 1, consumer: 'worker' })
  bench.pass(50)
  bench.lose(1)
  bench.join(2, 'g', { settings: {}, member: 1, messages: 0, claims: [], lastDispatchId: 0 })
  expect(bench.start(3)).toHaveLength(1)
})

test('starts under an earlier quota of jobs count as prepayments, and stored costs expire with their runs', () => {
  const bench = new Bench(under({ count: 100, perMs: DAY_MS, burst: 100 }))
  const runAfter = (hours: number, cost: number) => {
    bench.nowMs += (hours * DAY_MS) / 24
    bench.add('a')
    bench.cost = cost
    bench.finish(bench.takeNow())
    bench.crash()
    bench.connect(9, 'producer')
    bench.pass(50)
    return bench.used['a']
  }
  runAfter(0, 500)
  bench.putGroup('g', under(DAILY))
  expect([runAfter(0, 20), runAfter(12, 300), runAfter(13, 40)]).toEqual([30, 330, 340])
})

test('a charge waits until the tenant of its message is read', () => {
  const bench = new Bench({})
  bench.add('a')
  const [job] = bench.start(1)
  bench.engine.command(bench.nowMs, ({ groups }) => groups.put('g', under(DAILY), undefined, bench.nowMs))
  bench.commit(bench.log.length)
  bench.charge(1, job!, 2_000)
  bench.settle(1, [job!])
  expect(bench.used).toEqual({ a: 2_000 })
})

test('a stream of small charges shares few records, and is stored without an outcome', () => {
  const bench = new Bench(under({ ...DAILY, costPerJob: 1 }))
  bench.add('a')
  const [job] = bench.start(1)
  bench.pass(2_000)
  const { length } = bench.log
  for (let total = 1; total <= 100; total++) {
    bench.charge(1, job!, total)
    bench.pass(10)
  }
  bench.pass(250)
  expect(bench.log.length - length).toBeLessThanOrEqual(5)
  bench.crash()
  bench.pass(50)
  expect(bench.used).toEqual({ a: 100 })
})

describe('a reset', () => {
  const SHORT = { count: 1_000, perMs: MINUTE_MS, costPerJob: 10 }

  test.for([
    ['a', under(DAILY)],
    ['a', under(SHORT)],
    [null, { rate: DAILY }],
    [null, { rate: SHORT }],
  ] as const)('of %s under %j lets a waiting message start at once', ([tenant, settings]) => {
    const bench = new Bench(settings)
    bench.add('a')
    const [job] = bench.start(1, 2)
    bench.charge(1, job!, 5_000)
    bench.add('a')
    bench.pass(1_000)
    expect([bench.takeHanded(1), bench.reset(tenant), bench.takeHanded(1).length]).toEqual([[], 5_000, 1])
  })

  test('leaves a running attempt only its later charges, and refunds nothing from before', () => {
    const bench = new Bench(under(DAILY))
    bench.add('a', 2)
    const [running, unstarted] = bench.start(1, 2)
    bench.charge(1, running!, 300)
    bench.pass(1)
    expect(bench.reset('a')).toBe(310)
    bench.charge(1, running!, 305)
    bench.settle(1, [unstarted!], 'returned', { isUnstarted: true })
    expect(bench.used).toEqual({ a: 5 })
  })

  test.for([false, true])('outlasts a crash, and spares other tenants and the group; snapshot: %s', (hasSnapshot) => {
    const bench = new Bench({ ...under(DAILY), rate: { ...DAILY, count: 5_000, burst: 5_000 } })
    const restart = () => {
      if (hasSnapshot) bench.takeSnapshot()
      bench.crash()
    }
    for (const tenant of 'abc') bench.add(tenant)
    const jobs = bench.start(1, 3)
    for (const job of jobs) bench.charge(1, job, 400)
    bench.reset('a')
    bench.charge(1, jobs.find(({ text }) => text === 'a')!, 407)
    bench.settle(1, jobs)
    bench.leave(1)
    restart()
    expect(bench.reset('b')).toBe(400)
    restart()
    expect(['a', 'b', 'c', null].map((tenant) => bench.reset(tenant))).toEqual([7, 0, 400, 1_207])
    expect([...(bench.state.spentRates.allOf('g')! as Iterable<unknown> & Iterator<unknown>)]).toEqual([])
  })
})

describe('over HTTP', () => {
  test.for([
    ['a restart', (bench: Bench) => bench.crash()],
    ['a lapse of the lease', (bench: Bench) => bench.pass(40_000)],
  ] as const)('the cost in an outcome counts once, also after %s', ([, disturb]) => {
    const bench = new Bench(under(DAILY))
    bench.add('a')
    const items = bench.takeNow()
    disturb(bench)
    bench.cost = 300
    expect([...bench.finish(items), ...bench.finish(items)]).toEqual(['ok', 'ok'])
    expect(bench.used).toEqual({ a: 300 })
  })

  test('the cost in an extension is stored before the answer, even just after another charge', () => {
    const bench = new Bench(under(DAILY))
    bench.add('a')
    const items = bench.takeNow()
    for (const cost of [300, 400]) {
      bench.cost = cost
      expect(bench.extend(items)).toEqual(['ok'])
    }
    bench.crash()
    bench.pass(50)
    expect(bench.used).toEqual({ a: 400 })
  })

  test('a receipt whose message another worker has charges nothing', () => {
    const bench = new Bench(under(DAILY))
    bench.add('a')
    const items = bench.takeNow()
    bench.pass(40_000)
    bench.takeNow()
    bench.cost = 300
    expect([...bench.extend(items), ...bench.finish(items)]).toEqual(['MESSAGE_REASSIGNED', 'MESSAGE_REASSIGNED'])
    expect(bench.used).toEqual({ a: 10 })
  })

  test('a purge does not spare a running attempt its cost', () => {
    const bench = new Bench({ rate: DAILY })
    bench.add('a')
    const items = bench.takeNow()
    bench.command(({ groups }, nowMs) => groups.purge('g', nowMs))
    bench.cost = 2_000
    bench.finish(items)
    bench.add('a')
    expect(bench.takeNow()).toEqual([])
  })
})
