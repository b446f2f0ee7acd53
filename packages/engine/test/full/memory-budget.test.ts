import { type Packet, PacketType, type SessionPublishPacket } from '@gomq/protocol'
import { connectPacket } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import type { Authorizer } from '../../src/access/authorizer.js'
import { LIMITS_VERSION } from '../../src/limits.js'
import { CommittedState } from '../../src/state/committed-state.js'
import { KEY_PRODUCER_EPOCH } from '../../src/state/producers/producers.js'
import { batchOf } from '../support/client-batch.js'
import { NATIVE, restoredFrom } from '../support/engine-bench.js'
import { idOf, JobBench, type NewJob } from '../support/job-bench.js'

const MIB = 1024 * 1024
const TEAMS = { shop: 21, hr: 22, ops: 23 }
type Team = keyof typeof TEAMS

const byName: Authorizer = {
  connect: ({ user }) => ({ user: user ?? null }),
  mayPublish: () => undefined,
  maySubscribe: () => undefined,
}

/** A broker with a connection for each team. */
class SharedBench extends JobBench {
  #number = 0

  constructor(init: ConstructorParameters<typeof JobBench>[0]) {
    super({ authorizer: byName, ...init })
    this.#connectTeams()
  }

  override crash(): void {
    super.crash()
    this.#connectTeams()
  }

  /** Sends a request with one new entry of a table. Nothing commits. @returns the request id */
  send(table: 'jobs' | 'delays' | 'ids', team: Team, job: Partial<NewJob> = {}): number {
    const number = ++this.#number
    if (table === 'jobs') return this.sendAdd([{ number, ...job }], TEAMS[team])
    if (table === 'delays') return this.sendPublish(TEAMS[team], 'a', ['x'], { delay: 60_000 })
    const [requestId, batch] = [this.requestId(), batchOf('a', ['x'])]
    const id = { dedupeId: `id ${number}`, dedupeMs: 60_000, isReplacing: false, callId: number, heldMs: 0 }
    this.packet(TEAMS[team], { type: PacketType.PUBID, requestId, batch, ...id })
    return requestId
  }

  /** Adds entries until one is refused. */
  fill(table: 'jobs' | 'delays' | 'ids', team: Team, job?: (count: number) => Partial<NewJob>) {
    for (let count = 0; ; count++) {
      const refusal = refusalIn(this.answerTo(this.send(table, team, job?.(count)), TEAMS[team]))
      if (refusal !== undefined) return { count, refusal }
    }
  }

  #connectTeams(): void {
    for (const [team, id] of Object.entries(TEAMS)) this.connectAs(team, id, team, { features: NATIVE })
  }
}

function refusalIn(answer: Packet | undefined): string | undefined {
  expect(answer).toBeDefined()
  return answer?.type === PacketType.ERROR ? `${answer.code} ${answer.message}` : undefined
}

describe.each([
  ['jobs', '--jobs-max'],
  ['delays', '--delayed-max'],
  ['ids', '--dedupe-ids-max'],
] as const)('the table of %s', (table, option) => {
  const limits = { jobsMax: 320, delayedMax: 320, dedupeIdsMax: 320 }

  test('gives one user the whole limit, refuses it with the option, and keeps capacity for each further user', () => {
    const bench = new SharedBench(limits)
    const { count, refusal } = bench.fill(table, 'shop')
    expect(count).toBe(320)
    expect(refusal).toMatch(new RegExp(`^LIMIT_EXCEEDED .*321 .*320 is the limit; 320 are of this user.* ${option}$`))
    expect([bench.fill(table, 'hr').count, bench.fill(table, 'ops').count]).toEqual([18, 1])
  })

  test('refuses the largest user first, also if another one holds much', () => {
    const bench = new SharedBench(limits)
    for (let i = 0; i < 120; i++) bench.send(table, 'hr')
    expect([bench.fill(table, 'shop').count, bench.fill(table, 'hr').count]).toEqual([200, 7])
  })

  test('counts the entries of a user that have not committed', () => {
    const bench = new SharedBench(limits)
    bench.fill(table, 'shop')
    const sent = Array.from({ length: 30 }, () => bench.send(table, 'hr'))
    expect(sent.filter((id) => refusalIn(bench.answerTo(id, TEAMS.hr)) === undefined)).toHaveLength(18)
  })

  test('knows who holds it after a crash, and from a snapshot', () => {
    const bench = new SharedBench(limits)
    bench.fill(table, 'shop')
    bench.crash()
    expect([bench.fill(table, 'shop').count, bench.fill(table, 'hr').count]).toEqual([0, 18])
    const { jobs, delays, dedupeIds } = restoredFrom(bench.state.entries(bench.highWatermark))
    const held = { jobs: jobs.lasting, delays: delays.holders, ids: dedupeIds.holders }[table]
    expect(['shop', 'hr', null].map((user) => held.of(user).count)).toEqual([320, 18, 0])
  })
})

test('entries that have left their tables count for nobody', () => {
  const bench = new SharedBench({})
  const job = { name: 'daily', delay: 1000, keepMs: 1000 }
  for (const table of ['jobs', 'delays', 'ids'] as const) bench.send(table, 'shop', job)
  bench.pass(61_000)
  bench.work(1)
  bench.settle(1, bench.takeHanded(1))
  for (let i = 0; i < 10; i++) bench.pass(61_000)
  const { jobs, delays, dedupeIds } = bench.state
  for (const held of [jobs.kept, jobs.lasting, delays.holders, dedupeIds.holders])
    expect([held.count, held.extraBytes, held.of('shop')]).toEqual([0, 0, { count: 0, extraBytes: 0 }])
})

describe('when the table of jobs is full,', () => {
  const end = (bench: SharedBench, team: Team, count: number) => {
    for (let i = 0; i < count; i++) {
      bench.answerTo(bench.send('jobs', team), TEAMS[team])
      bench.nowMs += 100
      bench.settle(1, bench.takeHanded(1))
    }
  }
  const keptOf = (bench: SharedBench) => ['hr', 'shop'].map((user) => bench.state.jobs.kept.of(user).count)

  test('the oldest ended jobs of the largest user go first', () => {
    const bench = new SharedBench({ jobsMax: 160 })
    bench.work(1)
    end(bench, 'hr', 10)
    end(bench, 'shop', 200)
    expect(keptOf(bench)).toEqual([10, 150])
    expect([1, 60, 61].map((number) => bench.state.jobs.rowIdOf(idOf(number)) !== undefined)).toEqual([
      true,
      false,
      true,
    ])
  })

  test('the open jobs of one user do not push out the last results of another', () => {
    const bench = new SharedBench({ jobsMax: 160 })
    bench.work(1)
    bench.fill('jobs', 'shop', () => ({ group: 'unread', topic: 'other' }))
    end(bench, 'hr', 50)
    expect(keptOf(bench)).toEqual([10, 160])
    expect(bench.status(161 + 50)).toBe('done')
  })
})

describe('with a budget of memory,', () => {
  test.each([
    ['long names', (i: number) => ({ name: `${i}`.padEnd(250, 'x') })],
    ['a long topic each', (i: number) => ({ topic: `jobs/${i}`.padEnd(2000, 'x') })],
    ['a group each', (i: number) => ({ group: `group-${i}` })],
  ])('fewer jobs fit if they have %s, and another user still adds some', (_, job) => {
    const bench = new SharedBench({ budgetBytes: MIB / 2 })
    const plain = bench.engine.stats['jobsMax']!
    const { count, refusal } = bench.fill('jobs', 'shop', job)
    expect(count).toBeLessThan(plain / 3)
    expect(refusal).toMatch(/bytes of memory, and 262144 is the limit.*--memory-bytes/)
    expect(bench.engine.stats['memoryFill']).toBeGreaterThan(0.95)
    expect(bench.fill('jobs', 'hr').count).toBeGreaterThan(10)
  })

  test('all tables together stay within it, and each keeps some capacity for each user', () => {
    const bench = new SharedBench({ budgetBytes: MIB / 4 })
    const tables = ['jobs', 'ids', 'delays'] as const
    const filled = tables.map((table) => bench.fill(table, 'shop'))
    expect(filled.map(({ refusal }) => /used up the memory/.test(refusal))).toEqual([false, true, true])
    for (const table of tables) expect(bench.fill(table, 'hr').count, table).toBeGreaterThan(10)
    expect(bench.engine.stats['memoryUsedBytes']).toBeLessThan(MIB / 4)
  })

  test('ended jobs free capacity for the entries of another table', () => {
    const bench = new SharedBench({ budgetBytes: MIB / 4 })
    bench.work(1, { messages: 10_000 })
    const count = 550
    for (let number = 1; number <= count; number++) bench.add({ number })
    bench.settle(1, bench.takeHanded(1))
    expect(bench.state.jobs.count).toBe(count)
    expect(bench.fill('ids', 'hr').refusal).toMatch(/--dedupe-ids-max|bytes of memory/)
    expect(bench.state.jobs.count).toBeLessThan(count / 2)
  })

  test('an option that allows more entries than fit is obeyed', () => {
    expect(new SharedBench({ budgetBytes: MIB / 16, jobsMax: 500 }).fill('jobs', 'shop').count).toBe(500)
  })

  test('a log that is over the budget opens, and its jobs run', () => {
    const large = new SharedBench({ jobsMax: 1200 })
    large.work(1)
    large.leave(1)
    large.fill('jobs', 'shop')
    const bench = new SharedBench({ budgetBytes: (3 * MIB) / 16, log: large.log })
    const later = (count: number) => ({ number: 2000 + count })
    expect(bench.fill('jobs', 'shop', later).count).toBe(0)
    bench.work(1, { messages: 10_000 })
    let done = 0
    for (let handed = bench.takeHanded(1); handed.length > 0; handed = bench.takeHanded(1)) {
      done += handed.length
      bench.settle(1, handed)
    }
    expect(done).toBe(1200)
    expect(bench.fill('jobs', 'shop', later).count).toBeGreaterThan(50)
  })

  test('a group dispatches nothing new while its retries fill its part, and another group goes on', () => {
    const bench = new JobBench({ budgetBytes: MIB })
    const failAll = (id: number, topic: string) => {
      bench.join(id, topic, { settings: { filters: [topic] }, messages: 100 })
      bench.publishFrom(topic, Array<string>(5000).fill('x'))
      let count = 0
      for (let handed = bench.takeHanded(id); handed.length > 0; handed = bench.takeHanded(id)) {
        count += handed.length
        bench.settle(id, handed, 'retry', { delayMs: 5000 })
        bench.credit(id, 100)
        bench.commitAll()
      }
      return count
    }
    expect([failAll(1, 'a'), failAll(2, 'b')]).toEqual([1600, 800])
    bench.pass(5100)
    const done = new Set<number>()
    for (let handed = bench.takeHanded(1); handed.length > 0; handed = bench.takeHanded(1)) {
      for (const { offset } of handed) done.add(offset)
      bench.settle(1, handed)
      bench.credit(1, 100)
      bench.commitAll()
    }
    expect(done.size).toBe(5000)
  })

  test('a group dispatches nothing new while the ranges of its unfinished messages fill its part', () => {
    const bench = new JobBench({ budgetBytes: MIB })
    bench.join(1, 'a', { settings: { filters: ['a'] }, messages: 100 })
    bench.publishFrom('a', Array<string>(5000).fill('x'))
    let count = 0
    for (let handed = bench.takeHanded(1); handed.length > 0; handed = bench.takeHanded(1)) {
      count += handed.length
      bench.settle(
        1,
        handed.filter((_, i) => i % 2 === 0),
      )
      bench.credit(1, 100)
      bench.commitAll()
    }
    expect(count).toBe(3200)
  })

  test('subscriptions count with the levels of their filters, keep capacity for another user, and leave with their client', () => {
    const bench = new SharedBench({ budgetBytes: MIB })
    let id = 0
    const refusalOf = (team: Team, levels: number) =>
      refusalIn(bench.answerTo(bench.subscribe(TEAMS[team], ++id, [`${id}${'/a'.repeat(levels)}`]), TEAMS[team]))
    for (let i = 0; i < 9; i++) expect(refusalOf('shop', 199)).toBeUndefined()
    expect(refusalOf('shop', 199)).toMatch(/^LIMIT_EXCEEDED .*10 open subscriptions.*9 are of this user/)
    expect(refusalOf('hr', 199)).toBeUndefined()
    bench.lose(TEAMS.shop)
    for (let i = 0; i < 200; i++) expect(refusalOf('ops', 2)).toBeUndefined()
  })

  test('the user with most producers is refused, and a new client of another user still publishes', () => {
    const bench = new SharedBench({ budgetBytes: MIB })
    // The first job raises the feature level, from which the log names the owners of producers.
    bench.answerTo(bench.send('jobs', 'ops'), TEAMS.ops)
    let id = 1000
    const refusalOf = (team: Team) =>
      refusalIn(bench.answerTo(bench.sendPublish(TEAMS[team], 'a', ['x'], { id: ++id }), TEAMS[team]))
    while (refusalOf('shop') === undefined);
    expect(refusalOf('shop')).toMatch(/^LIMIT_EXCEEDED .*producers.* \d{3} are of this user/)
    expect(refusalOf('hr')).toBeUndefined()
  })

  test('the idempotency keys of one user leave capacity for those of another and for its clients, also after a crash', () => {
    const bench = new SharedBench({ budgetBytes: MIB })
    bench.answerTo(bench.send('jobs', 'ops'), TEAMS.ops)
    const http = 99
    const openHttp = () => {
      bench.engine.handleOpen(http, { remote: 'http', isOwn: true, isShared: true }, bench.nowMs)
      bench.packet(http, connectPacket())
    }
    let id = 1000
    const refusalOf = (user: Team) => {
      const [requestId, batch] = [bench.requestId(), batchOf('a', ['x'], { id: ++id, epoch: KEY_PRODUCER_EPOCH })]
      const packet: SessionPublishPacket = { type: PacketType.PUBLISH, requestId, batch, user }
      bench.packet(http, packet)
      const answer = bench.answerTo(requestId, http)
      if (answer?.type === PacketType.ERROR) expect(answer.subcode).toBe('BUSY')
      return refusalIn(answer)
    }
    openHttp()
    while (refusalOf('shop') === undefined);
    expect(refusalOf('hr')).toBeUndefined()
    bench.crash()
    openHttp()
    expect(refusalOf('shop')).toMatch(/^LIMIT_EXCEEDED .*idempotency keys.* \d{3} are of this user/)
    expect(refusalOf('hr')).toBeUndefined()
    const { producers } = restoredFrom(bench.state.entries(bench.highWatermark))
    expect(producers.held.keys.of('hr').count).toBe(2)
    const native = bench.sendPublish(TEAMS.shop, 'a', ['x'], { id: 5 })
    expect(refusalIn(bench.answerTo(native, TEAMS.shop))).toBeUndefined()
  })

  test('the oldest names of publishers are forgotten when they fill their memory', () => {
    const { publisherNames, inheritance } = new CommittedState({ notesBytesMax: 30_000 })
    inheritance.handleLeader(LIMITS_VERSION, 0, 0)
    const numbers = Array.from({ length: 100 }, (_, i) => i + 1)
    publisherNames.apply({
      kind: 'namePublishers',
      numbers,
      keys: numbers.map((number) => `${number}`.padEnd(204, 'x')),
    })
    expect(numbers.filter((number) => publisherNames.of(number) !== undefined)).toEqual(numbers.slice(80))
  })

  test('a group reads ahead only for the tenants that fit, and still dispatches the messages of all', () => {
    const bench = new JobBench({ budgetBytes: MIB })
    for (let i = 0; i < 1000; i += 10) {
      const keys = Array.from({ length: 10 }, (_, n) => `tenant ${i + n}`)
      bench.publishFrom('jobs/a', keys, { keys })
    }
    bench.join(1, 'g', { settings: { filters: ['jobs/#'], tenants: { by: 'key' } }, messages: 1 })
    expect(bench.tenants().length).toBeLessThan(200)
    bench.credit(1, 1000)
    bench.commitAll()
    expect(new Set(bench.takeHanded(1).map(({ text }) => text)).size).toBe(1000)
  })

  test('the errors of one group leave memory for those of the others', () => {
    const state = new CommittedState({ notesBytesMax: 3 * MIB })
    const bench = new JobBench()
    for (const name of ['loud', 'quiet'])
      bench.command(({ groups }, now) => groups.put(name, { filters: ['a'] }, undefined, now))
    for (const batch of bench.log) state.replay(batch)
    const fail = (name: string, count: number) => {
      const { failed } = state.groups.get(name)!
      for (let offset = 0; offset < count; offset++)
        failed.add({ offset, attempt: 1, atMs: 1, clientId: 'w', error: 'x'.repeat(256), isWithheld: false })
      return [failed.isFull, failed.of(0).length, failed.of(count - 1).length]
    }
    expect([fail('loud', 5000), fail('quiet', 100)]).toEqual([
      [true, 0, 1],
      [false, 1, 1],
    ])
    expect(state.groups.errorMemory.bytes).toBeLessThan(MIB)
  })
})
