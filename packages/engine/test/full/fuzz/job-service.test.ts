import { baseOffsetOf, GomqError, isJobEnd, type Offset, PacketType } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { allowAll } from '../../../src/access/authorizer.js'
import { Principal } from '../../../src/access/principal.js'
import type { CommittedState } from '../../../src/state/committed-state.js'
import { eachSeed } from '../../support/each-seed.js'
import { restoredFrom } from '../../support/engine-bench.js'
import type { Handed } from '../../support/group-bench.js'
import { CALLER, idOf, JobBench, numberOf, textOf } from '../../support/job-bench.js'

const TOPICS = ['jobs/a', 'jobs/b']
const DAY_MS = 86_400_000
const TAKER = { principal: new Principal(allowAll, { user: null }), remote: 'taker' }

test('whatever happens, each job has one end for each run, each waiter settles, and each parent is published once', () => {
  eachSeed(process.env['GOMQ_LONG'] ? 5_000 : 60, (seed) => new Play(seed).run())
})

/** A random program, with commits in parts, crashes, and a snapshot that is written meanwhile. */
class Play {
  readonly #random: SeededRandom
  readonly #bench: JobBench
  readonly #settings
  /** Whether operators also remove messages, so that jobs may end without a worker or a caller. */
  readonly #isRough: boolean
  #held = new Map<number, Handed[]>()
  /** The offsets of the messages that were taken over HTTP, by receipt. They outlive a crash. */
  readonly #receipts = new Map<string, number>()
  /** The offsets that members have reported as done, by the id of the request. */
  #reported = new Map<number, readonly number[]>()
  /** The offsets for which the broker has accepted such a report. */
  readonly #confirmed = new Set<number>()
  #waiters = new Map<number, number>()
  #joined = 10
  #count = 0
  readonly #stored = new Set<number>()
  readonly #asked = new Set<number>()
  readonly #results = new Map<number, Set<string>>()
  #snapshot: { readonly from: number; readonly entries: Uint8Array[]; readonly rest: Generator<Uint8Array> } | undefined

  constructor(seed: number) {
    const random = new SeededRandom(seed)
    this.#random = random
    this.#bench = new JobBench({ groupMessagesPerTurn: random.pick([2, 1_000]) })
    this.#isRough = random.chance(0.5)
    this.#settings = {
      ...{ filters: TOPICS, priorities: [0, random.pick([0, 5])], orderBy: random.pick(['key', 'none'] as const) },
      ...{ maxAttempts: 2, retry: { delaysMs: [random.pick([0, 300])] }, inWorkMax: random.pick([0, 0, 3]) },
    }
  }

  run(): void {
    const [random, bench] = [this.#random, this.#bench]
    const steps = [this.#add, this.#add, this.#add, this.#settle, this.#settle, this.#settle, this.#cancel, this.#wait]
    const rare = [this.#join, this.#join, this.#lose, this.#crash, this.#operate, this.#operate, this.#tick, this.#tick]
    steps.push(this.#settleBatch, this.#take, this.#settleTaken)
    rare.push(this.#change, this.#change)
    const commitChance = random.pick([0.1, 0.5])
    for (let step = 0; step < 120; step++) {
      random.pick(random.chance(0.75) ? steps : rare).call(this)
      if (random.chance(commitChance)) bench.commit(bench.log.length - random.below(3))
      if (random.chance(0.5)) bench.answerRead()
      if (random.chance(0.5)) bench.wake()
      this.#hear()
      if (random.chance(0.1)) this.#rest()
      this.#writeSnapshot()
    }
    this.#finish()
    this.#check()
  }

  #add(): void {
    const random = this.#random
    const jobs = Array.from({ length: 1 + random.below(3) }, () => {
      const number = ++this.#count
      const after = [...this.#stored].filter(() => random.chance(0.2))
      return {
        ...{ number, keepMs: DAY_MS, topic: random.pick(TOPICS), keys: [`k${random.below(3)}`] },
        ...(random.chance(0.2) && { name: `n${random.below(2)}` }),
        ...(random.chance(0.2) && { delay: 200 }),
        ...(this.#isRough && random.chance(0.15) && { ttlMs: 400 }),
        ...(random.chance(0.2) && after.length > 0 && { after }),
      }
    })
    this.#bench.sendAdd(jobs)
  }

  #settle(): void {
    for (const [connectionId, held] of this.#held) {
      const [message] = held.splice(this.#random.below(held.length + 1), 1)
      if (message === undefined) continue
      const outcome = this.#random.pick(['done', 'done', 'retry', 'dead', 'returned'] as const)
      this.#bench.sendBegin(connectionId, [message])
      if (outcome === 'done') this.#finishJob(connectionId, message)
      else this.#bench.sendSettle(connectionId, [message], outcome, { reason: 'no' })
    }
  }

  /** A member begins all its messages, and ends them together. */
  #settleBatch(): void {
    const [connectionId, held] = [...this.#held].at(-1) ?? []
    if (!held?.length) return
    const batch = held.splice(0)
    this.#bench.sendBegin(connectionId!, batch)
    const outcome = this.#random.pick(['done', 'retry', 'returned'] as const)
    if (outcome === 'done') for (const message of batch) this.#finishJob(connectionId!, message)
    else this.#bench.sendSettle(connectionId!, batch, outcome, { delayMs: 200 })
  }

  #take(): void {
    const { engine, state, nowMs } = this.#bench
    if (state.groups.get('g') === undefined) return
    const request = { ...TAKER, messagesMax: 2, bytesMax: 100_000, waitMs: 0, leaseMs: 1_000 }
    engine.commands.taking.take('g', request, nowMs, (taken) => {
      if (!(taken instanceof GomqError))
        for (const [offset, { receipt }] of taken.messages) this.#receipts.set(receipt, offset)
    })
  }

  /** Settles a receipt, whose lease may have ended. */
  #settleTaken(): void {
    const { engine, state, nowMs } = this.#bench
    if (this.#receipts.size === 0) return
    const [receipt, offset] = this.#random.pick([...this.#receipts])
    this.#receipts.delete(receipt)
    const outcome = this.#random.pick(['done', 'done', 'retry'] as const)
    const number = Number.parseInt(state.jobs.idOf(state.jobs.rowIdAt(offset))!, 16)
    const result = new TextEncoder().encode(this.#resultOf(number, receipt))
    engine.commands.taking.settle(
      TAKER,
      [{ receipt, outcome, delayMs: null, reason: null, result: { value: result, code: null, error: null } }],
      nowMs,
      (errors) => {
        if (outcome === 'done' && !(errors instanceof GomqError) && errors[0] === undefined) this.#confirmed.add(offset)
      },
    )
  }

  #resultOf(number: number, worker: string): string {
    const result = `${number} by ${worker}`
    this.#results.set(number, (this.#results.get(number) ?? new Set<string>()).add(result))
    return result
  }

  #finishJob(connectionId: number, message: Handed): void {
    const result = this.#resultOf(numberOf(message), `${connectionId}.${message.dispatchId}`)
    this.#reported.set(this.#bench.sendDone(connectionId, message, result), [message.offset])
  }

  /** Lets the engine come to rest, and checks what must hold then. */
  #rest(): void {
    const bench = this.#bench
    bench.pass(1)
    this.#hear()
    expect(bench.engine.commands.verify(bench.nowMs) ?? []).toEqual([])
    const inWork = bench.engine.listing.inWorkOf('g', 0, 1_000)
    const names = inWork.flatMap(({ offset }) => bench.state.jobs.nameAt('g', offset) ?? [])
    expect(names).toEqual([...new Set(names)])
    expect(inWork).toHaveLength(bench.engine.listing.group('g')?.inWork ?? 0)
  }

  #cancel(): void {
    const number = 1 + this.#random.below(this.#count + 1)
    this.#asked.add(number)
    this.#bench.sendAsk(number, 'cancel')
  }

  #wait(): void {
    if (this.#stored.size === 0) return
    const number = this.#random.pick([...this.#stored])
    this.#waiters.set(this.#bench.sendAsk(number, 'result', { waitMs: 60_000 }), number)
  }

  #join(claims?: readonly Handed[]): void {
    const connectionId = ++this.#joined
    this.#held.set(connectionId, [])
    this.#bench.connect(connectionId, `c${connectionId}`, { features: ['deflate'] })
    const how = { settings: this.#settings, from: { kind: 'new' }, member: connectionId, consumer: 'worker' } as const
    this.#bench.sendJoin(connectionId, 'g', { ...how, ...(claims && { claims }) })
    this.#held.get(connectionId)!.push(...(claims ?? []))
  }

  #lose(): void {
    for (const connectionId of [...this.#held.keys()].slice(0, 1)) {
      this.#held.delete(connectionId)
      this.#bench.cut(connectionId)
    }
  }

  #crash(): void {
    const [held] = this.#held.values()
    this.#held = new Map()
    this.#waiters = new Map()
    this.#reported = new Map()
    this.#snapshot = undefined
    this.#bench.crash()
    if (held === undefined || this.#random.chance(0.3)) return
    this.#join(held)
    this.#bench.commitAll()
  }

  #operate(): void {
    const { engine, state, nowMs, highWatermark } = this.#bench
    const { groups, policies } = engine.commands
    const group = state.groups.get('g')
    if (group === undefined) return
    const choice = this.#random.below(this.#isRough ? 4 : 2)
    if (choice < 2) groups.redrive('g', [...group.dead.keys()].slice(0, 1), nowMs)
    else if (choice === 2 && this.#random.chance(0.5)) groups.purge('g', nowMs)
    else if (choice === 2) groups.seek('g', this.#random.pick([highWatermark, this.#earlierOffset()]) as Offset, nowMs)
    else policies.deleteTopic('jobs/b', nowMs)
  }

  /** A position for a seek back that repeats no dead job, because such a job stays dead even if it is finished. */
  #earlierOffset(): number {
    const { state, highWatermark, logEnd } = this.#bench
    const dead = [...state.jobs.values()].filter(({ stage }) => stage === 'dead').map(({ offset }) => offset + 1)
    return highWatermark < logEnd ? highWatermark : Math.max(0, highWatermark - this.#random.below(40), ...dead)
  }

  #change(): void {
    const { engine, state, nowMs } = this.#bench
    if (state.groups.get('g') === undefined) return
    const random = this.#random
    const tenants = random.pick([false, { by: { topicLevel: 2 }, inWorkMax: 2 }] as const)
    const filters = random.pick([TOPICS, ['jobs/+', random.pick(TOPICS)]])
    const change = { filters, priorities: [0, random.pick([0, 5])], tenants }
    engine.commands.groups.put('g', change, undefined, nowMs)
  }

  #tick(): void {
    this.#bench.nowMs += 150
    this.#bench.engine.handleTick(this.#bench.nowMs)
  }

  /** Takes what the engine has sent, and checks it against the committed state. */
  #hear(): void {
    const bench = this.#bench
    const jobOf = (number: number) => bench.state.jobs.get(bench.state.jobs.rowIdOf(idOf(number)) ?? -1)
    for (let number = 1; number <= this.#count; number++) if (jobOf(number) !== undefined) this.#stored.add(number)
    for (const [connectionId, held] of this.#held) {
      for (const { requestId, late } of bench.takeSettled(connectionId))
        if (late === null) for (const offset of this.#reported.get(requestId) ?? []) this.#confirmed.add(offset)
      held.push(...bench.takeHanded(connectionId))
    }
    for (const packet of bench.take(CALLER)) {
      const number = 'requestId' in packet ? this.#waiters.get(packet.requestId) : undefined
      if (number === undefined || !this.#waiters.delete((packet as { requestId: number }).requestId)) continue
      expect(textOf(packet)).toMatch(new RegExp(`^(done: ${number} by |dead|cancelled)`))
    }
  }

  /** Writes one more entry of a snapshot. When it is complete, it must give the state of today with the log. */
  #writeSnapshot(): void {
    const bench = this.#bench
    this.#snapshot ??= { from: bench.highWatermark, entries: [], rest: bench.state.entries(bench.highWatermark, 8) }
    const { from, entries, rest } = this.#snapshot
    const { done, value } = rest.next()
    if (!done) return void entries.push(value)
    const restored = restoredFrom(entries)
    for (const batch of bench.log)
      if (baseOffsetOf(batch) >= from && baseOffsetOf(batch) < bench.highWatermark) restored.replay(batch)
    expect(jobsOf(restored)).toEqual(jobsOf(bench.state))
    this.#snapshot = undefined
  }

  #finish(): void {
    const bench = this.#bench
    bench.commitAll()
    this.#hear()
    this.#join()
    for (let round = 0; round < 500 && (round < 3 || bench.state.jobs.openCount > 0); round++) {
      for (const [connectionId, held] of this.#held)
        for (const each of held.splice(0)) this.#finishJob(connectionId, each)
      bench.commitAll()
      this.#hear()
      if ([...this.#held.values()].every((held) => held.length === 0)) bench.pass(round < 40 ? 100 : 1_000)
      if (bench.closed.has(this.#joined)) this.#join()
      this.#hear()
    }
  }

  #check(): void {
    const { state } = this.#bench
    expect([state.jobs.openCount, [...this.#waiters.values()]]).toEqual([0, []])
    const stages = new Map<number, string[]>()
    for (const record of this.#bench.controlRecords()) {
      if (record.kind === 'jobsAdded') stages.set(record.offset, [record.stage])
      if (record.kind !== 'jobsChanged') continue
      for (const { rowId, stage } of record.changes) {
        const before = stages.get(rowId)!
        if (before.at(-1) === 'blocked' && stage === 'delayed')
          for (const child of state.jobs.get(rowId)!.wait!.after)
            expect(stages.get(child)!.join()).toMatch(/done|dead|canc/)
        before.push(stage)
      }
    }
    const published = TOPICS.flatMap((topic) => this.#bench.stored(topic)).map(({ text }) => text)
    for (const number of this.#stored) {
      const { rowId, stage, wait, offset } = state.jobs.get(state.jobs.rowIdOf(idOf(number))!)!
      // A redrive and the next end may share a record.
      expect(stages.get(rowId)!.join(' ')).toMatch(
        /^(blocked )?(delayed )?(queued )?(dead (queued )?)*(done|dead|cancelled)$/,
      )
      const copies = published.filter((text) => text === `job ${number}`).length
      expect(copies, `job ${number} ${wait ? 'with' : 'without'} children`).toBeLessThanOrEqual(1)
      const status = this.#bench.status(number)!
      if (stage === 'done') expect(this.#results.get(number)).toContain(status.slice('done: '.length))
      if (stage === 'cancelled' && !this.#asked.has(number))
        expect(this.#isRough && status).toMatch(/time to live|topic was deleted|purged/)
      if (this.#confirmed.has(offset)) expect(stage, `job ${number}, which its worker has finished`).toBe('done')
      expect(isJobEnd(stage)).toBe(true)
    }
    expect(this.#bench.take(CALLER).filter(({ type }) => type === PacketType.DISCONNECT)).toEqual([])
  }
}

function jobsOf({ jobs, cancelled }: CommittedState): unknown {
  const rowIds = [...jobs.rows.rows()].map((row) => jobs.rows.rowIdAt(row)).sort((a, b) => a - b)
  const open = rowIds.map((rowId) => jobs.get(rowId)!).filter(({ stage }) => !isJobEnd(stage))
  return {
    jobs: rowIds.map((rowId) => [
      jobs.idOf(rowId),
      jobs.get(rowId),
      cancelled.of('g')?.has(jobs.get(rowId)!.offset) ?? false,
    ]),
    names: open.flatMap(({ name }) => (name === undefined ? [] : jobs.ofGroup('g')!.byName.get(name))),
    pinned: [...jobs.pinnedOffsets()].sort((a, b) => a - b),
    openCount: jobs.openCount,
  }
}
