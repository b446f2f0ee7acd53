import { GomqError, PacketType } from '@gomq/protocol'
import { connectPacket } from '@gomq/protocol/testing'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { GROUP_RETURN_MS, PRODUCER_IDLE_MS, PRODUCER_KEPT_MS, PUBLISHERS_NAMED_MS } from '../../../src/limits.js'
import { Uptime } from '../../../src/sessions/uptime.js'
import { KEY_PRODUCER_EPOCH } from '../../../src/state/producers/producers.js'
import { LIMIT_KEYS, TABLES, type Table, type TableName } from '../../../src/state/tables.js'
import { type BatchShape, batchOf } from '../../support/client-batch.js'
import { CALLER, idOf, JobBench } from '../../support/job-bench.js'

const ERROR = 'broken'.repeat(40)
const DAY_MS = 86_400_000
const [WORKER, HTTP] = [1, 2]
/** Number of the entries that an earlier release stores. */
const STORED = 30
const numbers = (from: number) => Array.from({ length: STORED }, (_, i) => from + i + 1)
/** The budget into which `count` of a table's smallest entries fit. */
const budgetFor = (table: TableName, count: number) => (count * TABLES[table].entryBytes) / TABLES[table].share

function changeTable(table: TableName, change: Partial<Table>): void {
  const before = { ...TABLES[table] }
  Object.assign(TABLES[table], change)
  onTestFinished(() => void Object.assign(TABLES[table], before))
}

// The clients and the group of a test must fit into its tiny budget.
beforeEach(() => {
  for (const table of ['connections', 'groups', 'waits'] as const) changeTable(table, { entryBytes: 150 })
})

/** A broker whose first leader is of an earlier release. */
class UpgradeBench extends JobBench {
  constructor({ hasJobs = true } = {}) {
    super({ connectionsMax: 1000, groupsMax: 1000, subscriptionsMax: 1000 })
    this.goBack()
    if (hasJobs) this.work(WORKER)
  }

  /** Starts a leader that has no limit of memory, and does not name the version of its limits. */
  goBack(): void {
    const { start } = Uptime.prototype
    const spy = vi.spyOn(Uptime.prototype, 'start').mockImplementation(function (this: Uptime, first, ...rest) {
      start.call(
        this,
        first.map((record) => ({ ...record, limitsVersion: 0 })),
        ...rest,
      )
    })
    this.startWith({ budgetBytes: undefined, notesBytesMax: undefined })
    spy.mockRestore()
  }

  startWith(limits: UpgradeBench['limits']): void {
    this.limits = { ...this.limits, ...limits }
    this.crash()
  }

  override crash(): void {
    super.crash()
    this.nowMs++
    this.engine.handleOpen(HTTP, { remote: 'http', isOwn: true, isShared: true }, this.nowMs)
    this.packet(HTTP, connectPacket())
    if (this.state.groups.get('g') !== undefined) this.work(WORKER)
  }

  /** Lets time pass, in which clients connect again. */
  wait(ms: number): void {
    this.nowMs += ms
    this.crash()
  }

  run(number: number, end: 'done' | 'dead'): void {
    this.add({ number, keepMs: DAY_MS })
    const handed = this.takeHanded(WORKER)
    const { offset } = handed[0]!
    this.sendBegin(WORKER, handed)
    this.packet(WORKER, { type: PacketType.PROGRESS, subscriptionId: 1, offset, value: Uint8Array.of(1) })
    if (end === 'done') this.sendDone(WORKER, handed[0]!, 'result')
    else this.sendSettle(WORKER, handed, 'dead', { reason: ERROR })
    this.credit(WORKER, 1)
    this.commitAll()
  }

  keyOf(number: number): number {
    return this.state.jobs.rowIdOf(idOf(number)) ?? -1
  }

  knows(producer: BatchShape): boolean {
    return !this.state.producers.isUnknown(batchOf('a', ['x'], producer))
  }

  /** The messages of the refusals that clients have got since the last call. */
  takeRefusals(): string[] {
    this.commitAll()
    const packets = [...this.sent.keys()].flatMap((id) => this.take(id))
    return packets.flatMap((each) => ('code' in each && each.code === 'LIMIT_EXCEEDED' ? [`${each.message}`] : []))
  }
}

interface Entries {
  add(bench: UpgradeBench, number: number): unknown
  has(bench: UpgradeBench, number: number): unknown
}

const keyOf = (id: number) => ({ id, epoch: KEY_PRODUCER_EPOCH })
const PRODUCERS: Entries = {
  add: (b, id) => b.publish(CALLER, 'a', ['x'], { id, epoch: 1, packedMs: b.nowMs }),
  has: (b, id) => b.knows({ id }),
}
const KEYS: Entries = { add: (b, id) => b.publish(HTTP, 'a', ['x'], keyOf(id)), has: (b, id) => b.knows(keyOf(id)) }
const RESULTS: Entries = { add: (b, n) => b.run(n, 'done'), has: (b, n) => b.status(n) === 'done: result' }
const FEW_JOBS = { budgetBytes: budgetFor('jobs', 60) }
const FEW_NOTES = { notesBytesMax: 6_000 }

/** What gives way to newer entries, with limits under which the entries of a test do not fit. */
const EVICTED: Record<string, Entries & { limits: UpgradeBench['limits']; keptMs?: number }> = {
  results: { ...RESULTS, limits: FEW_JOBS },
  'dead jobs': { limits: FEW_JOBS, add: (b, n) => b.run(n, 'dead'), has: (b, n) => b.status(n) === `dead: ${ERROR}` },
  errors: {
    limits: FEW_NOTES,
    add: (b, n) => b.run(n, 'dead'),
    has: (b, n) => b.state.groups.get('g')!.failed.of(b.keyOf(n))[0],
  },
  'values of progress': { ...RESULTS, limits: FEW_NOTES, has: (b, n) => b.state.jobs.runs.progressOf(b.keyOf(n)) },
  'answers to calls': {
    limits: FEW_NOTES,
    add: (b, n) => b.command(({ answers }, nowMs) => answers.put(`${n}`, Uint8Array.of(1), nowMs)),
    has: (b, n) => b.engine.commands.answers.get(`${n}`),
  },
  'names of publishers': {
    limits: FEW_NOTES,
    add: (b, id) => {
      b.connect(1000 + id, `client ${id}`)
      b.publish(1000 + id, 'a', ['x'], { id })
      b.pass(PUBLISHERS_NAMED_MS)
    },
    has: (b, id) => b.state.publisherNames.of(id),
  },
  producers: { ...PRODUCERS, limits: { budgetBytes: budgetFor('producers', 25) }, keptMs: PRODUCER_KEPT_MS },
  'idempotency keys': { ...KEYS, limits: { budgetBytes: budgetFor('keys', 25) }, keptMs: PRODUCER_KEPT_MS },
}

describe.each(['log', 'snapshot'])('from a %s,', (source) => {
  test.each(Object.entries(EVICTED))('inherited %s stay, and newer ones give way to each other', (_, entries) => {
    const bench = new UpgradeBench()
    const inherited: number[] = []
    let count = 0
    const addMore = () => {
      const added = numbers(STORED * count++)
      for (const number of added) {
        if (entries.keptMs && bench.limits.budgetBytes && number % 15 === 0) bench.wait(entries.keptMs)
        entries.add(bench, number)
      }
      if (source === 'snapshot') bench.takeSnapshot()
      return added
    }
    const missingOf = (all: number[]) => all.filter((number) => !entries.has(bench, number))
    // The second round is an upgrade after the operator has gone back.
    for (let round = 0; round < 2; round++) {
      inherited.push(...addMore())
      bench.startWith(entries.limits)
      const first = addMore()
      bench.pass(200)
      bench.restore(bench.logEnd, bench.logEnd + 1000)
      const second = [...addMore(), ...addMore()]
      // A few results stay until the workers of the last leader have had their time to return.
      bench.pass(GROUP_RETURN_MS + 1_000)
      expect(missingOf([...inherited, second.at(-1)!])).toEqual([])
      expect(missingOf(first)).toEqual(first)
      bench.goBack()
    }
  })
})

const message = batchOf('a', ['x'])
/** How a client adds an entry to each table. */
const ADDING: Record<TableName, Entries['add']> = {
  jobs: (b, number) => b.add({ number, group: 'later', topic: 'later' }),
  delays: (b) => b.publish(CALLER, 'a', ['x'], { delay: DAY_MS }),
  ids: (b, n) => {
    const id = { dedupeId: `${n}`, dedupeMs: DAY_MS, isReplacing: false, callId: n, heldMs: 0 }
    b.request(CALLER, { type: PacketType.PUBID, requestId: b.requestId(), batch: message.slice(), ...id })
  },
  retained: (b, n) => b.publish(CALLER, `a/${n}`, ['x'], { retain: true }),
  sessions: (b, n) => {
    b.connect(1000 + n, `client ${n}`, { sessionExpirySec: 3600 })
    b.subscribe(1000 + n, 1, ['a'], { name: 'kept' })
  },
  producers: PRODUCERS.add,
  keys: KEYS.add,
  groups: (b, n) => b.command(({ groups }, nowMs) => groups.put(`${n}`, { filters: ['a'] }, undefined, nowMs)),
  schedules: (b, n) =>
    b.command(({ schedules }, nowMs) =>
      schedules.put({ name: `${n}`, settings: { everyMs: DAY_MS }, message }, undefined, () => undefined, nowMs),
    ),
  connections: (b, n) => b.sendConnect(1000 + n, `client ${n}`),
  subscriptions: (b, n) => b.subscribe(CALLER, n, ['a']),
  waits: (b, n) => {
    if (n === 1) b.add({ number: 1 })
    b.sendAsk(1, 'result', { waitMs: 10_000 })
  },
}

/** Adds entries until one is refused. @returns the message of the refusal */
function fill(bench: UpgradeBench, table: TableName, from: number): string | undefined {
  for (const number of numbers(from)) {
    try {
      const answer = ADDING[table](bench, number) as { message?: string } | undefined
      const refusal = answer?.message ?? bench.takeRefusals()[0]
      if (refusal !== undefined) return refusal
    } catch (error) {
      return GomqError.from(error).message
    }
  }
  return undefined
}

test.each(Object.keys(ADDING) as TableName[])(
  'the table of %s opens above its limit, and its option frees capacity',
  (table) => {
    const bench = new UpgradeBench()
    const { option } = TABLES[table]
    expect(fill(bench, table, 0)).toBeUndefined()
    const { stats } = bench.state
    bench.startWith({ budgetBytes: budgetFor(table, 20), [LIMIT_KEYS[table]]: 20 })
    expect(bench.state.stats).toEqual(stats)
    const isStored = !['connections', 'subscriptions', 'waits'].includes(table)
    expect(bench.tableWarnings).toEqual(isStored ? [option] : [])
    expect(fill(bench, table, STORED)).toContain(option)
    bench.startWith({ [LIMIT_KEYS[table]]: 1000 })
    expect(fill(bench, table, 2 * STORED)).toBeUndefined()
  },
)

test('a backlog far above the limit leaves capacity in other tables, drains, and keeps its results', () => {
  const bench = new UpgradeBench()
  const backlog = Array.from({ length: 300 }, (_, i) => i + 1)
  bench.add(...backlog.map((number) => ({ number })))
  bench.startWith({ budgetBytes: budgetFor('jobs', 150) })
  PRODUCERS.add(bench, 1)
  expect(bench.state.producers.count).toBe(1)
  for (let handed = bench.takeHanded(WORKER); handed.length > 0; handed = bench.takeHanded(WORKER)) {
    for (const each of handed) bench.sendDone(WORKER, each, 'result')
    bench.credit(WORKER, handed.length)
    bench.commitAll()
  }
  expect(backlog.filter((number) => !RESULTS.has(bench, number))).toEqual([])
})

test.each([0, KEY_PRODUCER_EPOCH])(
  'keys with the epoch %i leave clients their capacity, also after a restart',
  (epoch) => {
    const bench = new UpgradeBench()
    bench.startWith({ idempotencyKeysMax: STORED - 1, producersMax: 3 })
    for (const id of numbers(100)) bench.publish(HTTP, 'a', ['x'], { id, epoch })
    expect(bench.takeRefusals()).toEqual([expect.stringContaining('--idempotency-keys-max')])
    PRODUCERS.add(bench, 1)
    bench.crash()
    PRODUCERS.add(bench, 2)
    bench.takeSnapshot()
    bench.crash()
    for (const id of [3, 4]) bench.publish(CALLER, 'a', ['x'], { id })
    expect([1, 2, 3, 4].filter((id) => bench.knows({ id }))).toEqual([1, 2, 3])
  },
)

test.each(['log', 'snapshot'])(
  'named clients with one batch leave keys their capacity after a start from a %s',
  (from) => {
    const bench = new UpgradeBench()
    bench.startWith({ idempotencyKeysMax: STORED })
    for (const id of numbers(100)) EVICTED['names of publishers']!.add(bench, id)
    if (from === 'snapshot') bench.takeSnapshot()
    bench.crash()
    expect(bench.state.producers.held).toMatchObject({ producers: { count: STORED }, keys: { count: 0 } })
  },
)

test('a start from a snapshot is no upgrade, and frees no capacity', () => {
  const bench = new UpgradeBench({ hasJobs: false })
  fill(bench, 'keys', 0)
  bench.startWith({ idempotencyKeysMax: 5 })
  for (const from of [100, 200, 300]) {
    fill(bench, 'keys', from)
    bench.takeSnapshot()
    bench.crash()
  }
  expect(bench.state.producers.count).toBe(STORED + 5)
})

test('an inherited delayed message is retained although that table is full', () => {
  const bench = new UpgradeBench()
  for (const topic of ['a', 'b']) bench.publish(CALLER, topic, ['x'], { retain: true, delay: 1000 })
  bench.startWith({ retainedTopicsMax: 1 })
  bench.pass(2000)
  expect(bench.state.retained.count).toBe(2)
})

describe.each([
  ['jobs', RESULTS],
  ['keys', KEYS],
] as const)('inherited %s go', (table, { add, has }) => {
  const upgraded = () => {
    const bench = new UpgradeBench()
    for (const number of numbers(0)) add(bench, number)
    bench.wait(PRODUCER_KEPT_MS)
    return bench
  }

  test('when their time is over', () => {
    const bench = upgraded()
    bench.pass(PRODUCER_IDLE_MS)
    expect(bench.state.stats).toMatchObject({ jobs: 0, producers: 0 })
  })

  test('at the fixed limit, which earlier releases had too', () => {
    changeTable(table, { countMax: STORED, formerCountMax: STORED })
    const bench = upgraded()
    for (const number of numbers(STORED)) add(bench, number)
    expect([has(bench, 1), has(bench, STORED + 1)]).toEqual([false, true])
    if (table !== 'jobs') return
    expect(bench.engine.stats['jobsDroppedEarly']).toBe(2 * STORED - bench.state.jobs.count)
    expect(bench.answerTo(bench.sendAsk(1, 'result'))).toMatchObject({ message: expect.stringContaining('early') })
  })
})
