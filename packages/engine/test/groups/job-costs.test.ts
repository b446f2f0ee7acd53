import { SeededRandom } from '@gomq/protocol/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import type { GroupChange } from '../../src/groups/operating/group-commands.js'
import { GROUP_TOTALS_MAX } from '../../src/limits.js'
import { setAccount } from '../../src/state/groups/job-accounts.js'
import type { JobAccount } from '../../src/state/groups/spent-rates.js'
import type { Handed } from '../support/group-bench.js'
import { type Item, TakingBench } from '../support/taking-bench.js'

const PREPAYMENT = 10
const BUDGET = { count: 100_000, perMs: 86_400_000, burst: 100_000, costPerJob: PREPAYMENT }
const OF_GROUP = { ...BUDGET, costPerJob: 4 }
const TENANTS = { by: { topicLevel: 2 }, rate: BUDGET }

/** A group whose tenants are the last level of `jobs/#`. Its Node.js worker has a new connection at each start. */
class Bench extends TakingBench {
  worker = 10

  constructor(settings: GroupChange = { tenants: TENANTS }) {
    super({ maxAttempts: 4, retry: { delaysMs: [1] }, ...settings }, { groupReturnMs: 5, nowMs: 1_800_000_000_000 })
    this.silentMs = 0
  }

  add(tenant: string, count = 1): void {
    this.publishFrom(`jobs/${tenant}`, Array(count).fill(tenant))
  }

  start(messages = 1): Handed[] {
    this.join(++this.worker, 'g', { settings: {}, member: this.worker, messages, consumer: 'worker' })
    this.pass(50)
    return this.takeHanded(this.worker)
  }

  usedBy(tenant: string): number {
    return this.tenants().find(({ name }) => name === tenant)?.used ?? 0
  }

  /** As far as the log has it. */
  get usedByGroup(): number {
    return this.state.spentRates.get('g', null)?.[3]?.reduce((sum, cost) => sum + cost) ?? 0
  }
}

/** How an attempt ends. `vanishes`: its worker dies. `leaves`: the worker closes without an outcome. */
const ENDS = ['done', 'fails', 'fails', 'pauses', 'pauses', 'postpones', 'handsOver', 'vanishes', 'leaves'] as const
type End = (typeof ENDS)[number]

/** One attempt of a worker. */
interface Attempt {
  readonly tenant: string
  charge(total: number): void
  /** Crashes the broker. The worker returns, and sends its total again. */
  outliveLeader(): void
  /** Whether a postponement pays. A new leader cannot tell that of a Node.js worker from one that is sent again. */
  paysAgain: boolean
  end(how: End, delayMs: number): void
}

function nativeAttempt(bench: Bench): Attempt | undefined {
  const claims = bench.start()
  const [job] = claims
  const { worker } = bench
  if (job === undefined) return void bench.leave(worker)
  let sent = 0
  bench.sendBegin(worker, claims, 'stored')
  bench.commitAll()
  return {
    tenant: job.text,
    paysAgain: true,
    charge: (total) => bench.charge(worker, job, (sent = total)),
    outliveLeader() {
      this.paysAgain = false
      bench.crash()
      bench.join(worker, 'g', { settings: {}, member: worker, messages: 0, claims, consumer: 'worker' })
      if (sent > 0) bench.charge(worker, job, sent)
    },
    end(how, delayMs) {
      if (how === 'vanishes') return bench.lose(worker)
      if (how === 'done' || how === 'fails') bench.settle(worker, claims, how === 'done' ? 'done' : 'retry')
      else if (how === 'handsOver') bench.settle(worker, claims, 'returned', { reason: 'closed' })
      else if (how !== 'leaves')
        bench.settle(worker, claims, 'returned', { delayMs, pauses: how === 'pauses' ? 'tenant' : undefined })
      bench.leave(worker)
    },
  }
}

function httpAttempt(bench: Bench): Attempt | undefined {
  const items: Item[] = bench.takeNow({ max: 1, leaseMs: 1_000 })
  if (items.length === 0) return undefined
  bench.cost = undefined
  return {
    tenant: items[0]!.text,
    paysAgain: true,
    charge(total) {
      bench.cost = total
      bench.extend(items, 1_000)
    },
    outliveLeader: () => bench.crash(),
    end(how, delayMs) {
      if (how === 'vanishes' || how === 'leaves') return
      bench.handOver = how === 'handsOver'
      const outcome = how === 'done' ? 'done' : how === 'fails' ? 'retry' : 'returned'
      const isDelayed = how === 'pauses' || how === 'postpones'
      for (let times = 0; times < 2; times++) {
        bench.sendFinish(items, outcome, isDelayed ? delayMs : null, how === 'pauses' ? 'group' : null)
        bench.commitAll()
      }
    },
  }
}

test.for(seedsOf(1, 8))(
  'a budget counts what was spent, and one prepayment for a job or a postponement that has spent less: GOMQ_SEED=%i',
  (seed) => {
    const random = new SeededRandom(seed)
    const bench = new Bench({ tenants: TENANTS, rate: OF_GROUP, ackTimeoutMs: 2_000 })
    /** By tenant, what its one job has spent before, between and after its plain postponements. */
    const spent = new Map([...'abcdef'].map((tenant) => [tenant, [0]]))
    const sumOf = (parts: number[], least: number) => parts.reduce((sum, part) => sum + Math.max(least, part), 0)
    const check = () => {
      for (const [tenant, parts] of spent) {
        expect(bench.usedBy(tenant), tenant).toBeGreaterThanOrEqual(sumOf(parts, 0))
        expect(bench.usedBy(tenant), tenant).toBeLessThanOrEqual(sumOf(parts, PREPAYMENT))
      }
    }
    for (const tenant of spent.keys()) bench.add(tenant)
    for (let idle = 0; idle < 3; bench.pass(idle === 0 ? 50 : 5_000)) {
      const attempt = random.chance(0.5) ? nativeAttempt(bench) : httpAttempt(bench)
      idle = attempt === undefined ? idle + 1 : 0
      if (attempt === undefined) continue
      const parts = spent.get(attempt.tenant)!
      for (let total = 0, steps = random.below(4); steps > 0; steps--) {
        const cost = random.pick([0, 0, 0, 1, 3, 25])
        parts[parts.length - 1]! += cost
        if (cost > 0) attempt.charge((total += cost))
        if (random.chance(0.1)) bench.takeSnapshot()
        if (random.chance(0.3)) attempt.outliveLeader()
        check()
      }
      const end = random.pick(ENDS)
      attempt.end(end, random.below(3))
      if (end === 'postpones' && attempt.paysAgain) parts.push(0)
      bench.pass(300)
      if (random.chance(0.2)) bench.crash()
      check()
    }
    // Each job is done or dead.
    for (const [tenant, parts] of spent) expect(bench.usedBy(tenant), tenant).toBe(sumOf(parts, PREPAYMENT))
    expect(bench.usedByGroup).toBe(sumOf([...spent.values()].flat(), OF_GROUP.costPerJob))
    expect(bench.state.jobAccounts.copyOf('g').size).toBe(0)
  },
)

test.for([
  ['fails', 'retry', {}, 1],
  ['pauses for 0 ms', 'returned', { delayMs: 0, pauses: 'group' }, 1],
  ['is handed over', 'returned', { reason: 'closed' }, 1],
  ['is postponed', 'returned', { delayMs: 0 }, 0],
  ['is released', 'returned', {}, 0],
  ['pauses its tenant in a group without tenants', 'returned', { delayMs: 1, pauses: 'tenant' }, 0],
] as const)('a job that has the last prepayment of a budget, and %s', ([, outcome, details, starts]) => {
  const bench = new Bench({ rate: { ...BUDGET, count: PREPAYMENT, burst: PREPAYMENT } })
  bench.add('a')
  const jobs = bench.start()
  bench.settle(bench.worker, jobs, outcome, details)
  expect(bench.start()).toHaveLength(starts)
})

test('a postponement that is sent to a new leader again pays once', () => {
  const bench = new Bench()
  bench.add('a')
  const abandoned = bench.start(2)
  bench.settle(bench.worker, abandoned, 'returned', { delayMs: 0 })
  bench.pass(50)
  expect(bench.usedBy('a')).toBe(2 * PREPAYMENT)
  bench.crash()
  bench.join(bench.worker, 'g', { settings: {}, member: bench.worker, messages: 0, claims: [], abandoned })
  bench.settle(bench.worker, abandoned, 'returned', { delayMs: 0 })
  expect([bench.start().length, bench.usedBy('a')]).toEqual([1, 2 * PREPAYMENT])
})

test('a job whose lease has ended keeps its prepayment, because its worker may still finish it', () => {
  const bench = new Bench()
  bench.add('a')
  const items = bench.takeNow()
  bench.pass(40_000)
  expect([bench.finish(items), bench.usedBy('a')]).toEqual([['ok'], PREPAYMENT])
})

test('a job gets back what it has prepaid, although costPerJob has changed', () => {
  const bench = new Bench()
  bench.add('a', 2)
  const [done, failed] = bench.start(2)
  bench.charge(bench.worker, done!, 500)
  bench.putGroup('g', { tenants: { ...TENANTS, rate: { ...BUDGET, costPerJob: 300 } } })
  bench.charge(bench.worker, failed!, 3)
  bench.settle(bench.worker, [failed!], 'retry')
  expect(bench.usedBy('a')).toBe(503)
})

test('a rate that is no longer a budget refunds a message that has not started once', () => {
  const bench = new Bench({ rate: BUDGET })
  bench.add('a', 2)
  const [, job] = bench.start(2)
  bench.putGroup('g', { rate: { ...BUDGET, burst: 1_000 } })
  bench.settle(bench.worker, [job!], 'returned', { isUnstarted: true })
  bench.pass(300)
  expect(bench.usedByGroup).toBe(PREPAYMENT)
})

test('beside a budget, each attempt prepays another rate', () => {
  const bench = new Bench({ tenants: TENANTS, rate: { ...BUDGET, burst: 1_000 } })
  bench.add('a')
  for (let times = 0; times < 2; times++) {
    const jobs = bench.start()
    bench.charge(bench.worker, jobs[0]!, 7)
    bench.settle(bench.worker, jobs, 'retry')
  }
  expect([bench.usedBy('a'), bench.usedByGroup]).toEqual([14, 2 * PREPAYMENT])
})

test('a job whose charges cover its prepayment holds nothing when it starts again, even for a new leader', () => {
  const bench = new Bench({ tenants: { ...TENANTS, rate: { ...BUDGET, count: 30, burst: 30 } } })
  bench.add('a')
  const jobs = bench.start()
  bench.charge(bench.worker, jobs[0]!, 15)
  bench.settle(bench.worker, jobs, 'retry')
  bench.leave(bench.worker)
  bench.nowMs += 3_600_000
  bench.pass(50)
  bench.add('a')
  const [retried, next] = bench.start(2)
  expect([retried!.attempt, next?.attempt]).toEqual([2, 1])
  bench.settle(bench.worker, [next!], 'retry')
  bench.crash()
  expect(bench.usedBy('a')).toBe(15)
})

test.for([
  [{ ...BUDGET, burst: 1_000 }, 0],
  [BUDGET, 1],
] as const)('a running job under %j has %i accounts, which end with its group', ([rate, count]) => {
  const bench = new Bench({ tenants: { ...TENANTS, rate } })
  bench.add('a')
  bench.start()
  expect(bench.state.jobAccounts.copyOf('g').size).toBe(count)
  bench.leave(bench.worker)
  bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
  expect(bench.state.jobAccounts.copyOf('g').size).toBe(0)
})

test('a full table forgets the account that has changed longest ago', () => {
  const accounts = new Map<number, JobAccount>()
  const set = (rowId: number) => setAccount(accounts, rowId, { tenant: null, charged: 0, startMs: 0, prepaid: [] })
  for (let rowId = 0; rowId < GROUP_TOTALS_MAX; rowId++) set(rowId)
  for (const rowId of [0, GROUP_TOTALS_MAX]) set(rowId)
  expect([accounts.size, accounts.has(0), accounts.has(1)]).toEqual([GROUP_TOTALS_MAX, true, false])
})

test('the accounts are forgotten when a leader counts a total without them', () => {
  const bench = new Bench()
  bench.add('a')
  const [job] = bench.start()
  const { jobAccounts } = bench.state
  const sizeAfter = (more: object) => {
    jobAccounts.apply({ kind: 'ratesSpent', name: 'g', rates: [], ...more })
    return jobAccounts.copyOf('g').size
  }
  expect([sizeAfter({}), sizeAfter({ totals: [[job!.offset, 1, 1, 500]] })]).toEqual([1, 0])
})

test.for([false, true])('after a reset, all that a running job charges counts; after a crash: %s', (crashes) => {
  const bench = new Bench({ tenants: TENANTS, rate: OF_GROUP })
  bench.add('a')
  const attempt = httpAttempt(bench)!
  bench.command(({ groups }) => groups.tenants.resetUsed('g', 'a', () => {}))
  if (crashes) attempt.outliveLeader()
  attempt.charge(3)
  attempt.end('done', 0)
  expect([bench.usedBy('a'), bench.usedByGroup]).toEqual([3, OF_GROUP.costPerJob])
})

test('all charges count of a job that has started before its tenant had a budget', () => {
  const bench = new Bench({ tenants: { by: TENANTS.by } })
  bench.add('a')
  const attempt = httpAttempt(bench)!
  bench.command(({ groups }, nowMs) => groups.put('g', { tenants: TENANTS }, undefined, nowMs))
  attempt.charge(3)
  expect(bench.usedBy('a')).toBe(3)
})
