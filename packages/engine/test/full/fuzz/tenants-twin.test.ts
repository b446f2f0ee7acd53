import assert from 'node:assert/strict'
import {
  baseOffsetOf,
  type Offset,
  PacketType,
  type Rate,
  type SettleOutcome,
  type TenantSettings,
} from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { CommittedState } from '../../../src/state/committed-state.js'
import { GroupBench, type Handed } from '../../support/group-bench.js'

const STEPS_MAX = 300
const RETURN_MS = 20
const NAMES = ['a', 'b', 'c', 'd']
const RATE: Rate = { count: 3, perMs: 300 }

interface Message {
  readonly offset: number
  readonly topic: string
  readonly key: string
  state: 'queued' | 'held' | 'done'
  /** It is not dispatched before this time. */
  dueMs: number
  wasHanded: boolean
}

interface Report {
  readonly handed: Handed
  readonly outcome: SettleOutcome
  readonly delayMs: number | null
  readonly pauses: 'tenant' | undefined
}

/** A worker that survives the broker. */
interface Worker {
  readonly key: number
  connectionId: number
  credit: number
  readonly held: Set<Handed>
  /** By request, the reports without an answer. */
  reports: Map<number, Report>
}

/** Drives a group with a random program, and compares it with a list of all messages. */
class Run {
  readonly #random: SeededRandom
  readonly #bench: GroupBench
  readonly #messages = new Map<number, Message>()
  readonly #workers: Worker[] = []
  readonly #ownLimits = new Map<string, number>()
  readonly #pausedUntil = new Map<string, number>()
  readonly #stopped = new Set<string>()
  readonly #times = new Map<string, number[]>()
  #tenants: TenantSettings | undefined
  #isOrdered: boolean
  #priorities = [0, 0]
  /** Whether a change of the settings has put messages in an order that the model does not know. */
  #isReordered = false
  /** Until then the broker may wait for members, for a gap of a rate, or for what may be a lease. */
  #unsureUntilMs = 0
  #nextConnection = 1

  constructor(seed: number) {
    const random = (this.#random = new SeededRandom(seed))
    const backlogLimits = { groupQueueRangesMax: random.pick([1, 3, 256]), groupCrowdedRanges: random.pick([1, 4]) }
    this.#bench = new GroupBench({ groupMessagesPerTurn: 5, groupReturnMs: RETURN_MS, backlogLimits })
    this.#isOrdered = this.#chance(0.4)
    this.#tenants = this.#someTenants()
    this.#bench.putPolicy('jobs/#', { isAckedRemoved: true })
    this.#putGroup()
    for (let key = 1; key <= 3; key++) {
      const worker: Worker = { key, connectionId: 0, credit: 0, held: new Set(), reports: new Map() }
      this.#workers.push(worker)
      this.#join(worker)
    }
  }

  step(): void {
    const [random, bench] = [this.#random, this.#bench]
    const worker = random.pick(this.#workers)
    const choice = random.below(100)
    if (choice < 22) this.#publish()
    else if (choice < 50) for (const handed of worker.held) this.#chance(0.6) && this.#report(worker, handed)
    else if (choice < 62) this.#credit(worker, 1 + random.below(6))
    else if (choice < 72) this.#checkNextTurn(worker)
    else if (choice < 80) this.#pass(random.below(200))
    else if (choice < 85) this.#crash()
    else if (choice < 89) this.#changeTenant()
    else if (choice < 91) this.#changeGroup()
    else if (choice < 95) {
      bench.raise(['jobs/#', 0])
      bench.clean()
    } else this.#checkViews()
    // Reads are answered, but often nothing commits. So the next crash loses dispatches.
    for (let i = random.below(8); i > 0; i--) this.#chance(0.7) ? bench.answerRead() : bench.wake()
    if (this.#chance(0.4)) bench.commitAll()
    this.#look()
  }

  /** Lets the workers finish. A message that the policy has removed too early is then left over. */
  finish(): void {
    for (const name of this.#stopped) this.#setTenant(name, { isPaused: false })
    const left = () => [...this.#messages.values()].filter(({ state }) => state !== 'done')
    for (let round = 0; round < 2_000 && left().length > 0; round++) {
      for (const worker of this.#workers) {
        for (const handed of worker.held) this.#report(worker, handed, 'done')
        if (worker.credit < 10) this.#credit(worker, 10)
      }
      this.#pass(100)
    }
    expect(left()).toEqual([])
    this.#checkViews()
    expect(this.#bench.engine.listing.group('g')).toMatchObject({ inWork: 0, returned: 0 })
    expect(this.#bench.state.backlogs.of('g')).toBeUndefined()
  }

  /** A snapshot that is written during changes, together with the later records, gives the state of the whole log. */
  checkSnapshot(): void {
    const bench = this.#bench
    bench.commitAll()
    const from = bench.highWatermark
    const restored = new CommittedState()
    const steps = () => {
      for (let i = this.#random.below(4); i > 0; i--)
        if (this.#chance(0.1)) this.#changeGroup()
        else if (this.#chance(0.5)) this.#publish()
        else this.#checkNextTurn(this.#random.pick(this.#workers))
    }
    for (const entry of bench.engine.snapshotEntries()) {
      restored.restore(entry)
      steps()
    }
    bench.commitAll()
    const folded = new CommittedState()
    for (const batch of bench.log) {
      folded.replay(batch)
      if (baseOffsetOf(batch) >= from) restored.replay(batch)
    }
    expect(backlogsOf(restored)).toEqual(backlogsOf(folded))
  }

  #chance(share: number): boolean {
    return this.#random.next() < share
  }

  #someTenants(): TenantSettings | undefined {
    if (this.#chance(this.#isOrdered ? 0.4 : 0.1)) return undefined
    const by = this.#chance(0.5) ? 'key' : { topicLevel: 2 }
    const inWorkMax = this.#random.below(by === 'key' && this.#isOrdered ? 2 : 4)
    return { by, inWorkMax, ...(this.#chance(0.25) && { rate: RATE }) }
  }

  #tenantOf({ topic, key }: Message): string {
    return !this.#tenants ? '' : this.#tenants.by === 'key' ? key : topic.split('/')[1]!
  }

  #orderOf(message: Message): string {
    return `${this.#tenantOf(message)} ${message.key}`
  }

  #putGroup(): void {
    const orderBy = this.#isOrdered ? 'key' : 'none'
    const settings = {
      filters: ['jobs/+/slow', 'jobs/+/fast'],
      priorities: this.#priorities,
      tenants: this.#tenants ?? (false as const),
    }
    const limits = { maxAttempts: 1000, ackTimeoutMs: 86_400_000 }
    this.#bench.command(({ groups }, nowMs) => groups.put('g', { ...settings, ...limits, orderBy }, undefined, nowMs))
  }

  #changeGroup(): void {
    this.#settleAll()
    if (this.#chance(0.3)) this.#isOrdered = !this.#isOrdered
    if (this.#chance(0.5)) this.#priorities = [0, this.#random.below(2)]
    this.#tenants = this.#someTenants()
    this.#isReordered = true
    this.#times.clear()
    this.#unsureUntilMs = Math.max(this.#unsureUntilMs, this.#bench.nowMs + 2 * RATE.perMs)
    this.#putGroup()
    this.#look()
  }

  #changeTenant(): void {
    const name = this.#random.pick(NAMES)
    if (this.#chance(0.5)) this.#setTenant(name, { isPaused: !this.#stopped.has(name) })
    else this.#setTenant(name, { inWorkMax: this.#random.below(5) })
  }

  #setTenant(name: string, change: { isPaused?: boolean; inWorkMax?: number }): void {
    if (!this.#tenants) return
    this.#settleAll()
    this.#bench.setTenant(name, change)
    if (change.inWorkMax !== undefined) this.#ownLimits.set(name, change.inWorkMax)
    if (change.isPaused) this.#stopped.add(name)
    if (change.isPaused === false) for (const pauses of [this.#stopped, this.#pausedUntil]) pauses.delete(name)
    this.#look()
  }

  #publish(): void {
    this.#settleAll()
    // The first name is the large tenant.
    const name = () => (this.#chance(0.5) ? 'a' : this.#random.pick(NAMES))
    const topic = `jobs/${name()}/${this.#random.pick(['slow', 'fast'])}`
    const keys = Array.from({ length: 1 + this.#random.below(8) }, name)
    this.#bench.publishFrom(topic, keys, { keys })
    const base = baseOffsetOf(this.#bench.dataBatches().at(-1)!)
    for (const [i, key] of keys.entries())
      this.#messages.set(base + i, { offset: base + i, topic, key, state: 'queued', dueMs: 0, wasHanded: false })
    this.#look()
  }

  #join(worker: Worker): void {
    const reports = [...worker.reports.values()]
    const handedOf = (isDone: boolean) =>
      reports.filter(({ outcome }) => (outcome === 'done') === isDone).map(({ handed }) => handed)
    worker.connectionId = this.#nextConnection++
    worker.credit = 0
    const claims = { claims: [...worker.held], done: handedOf(true), abandoned: handedOf(false) }
    this.#bench.join(worker.connectionId, 'g', { settings: {}, messages: 0, member: worker.key, ...claims })
    worker.reports = new Map()
    for (const report of reports) this.#send(worker, report)
  }

  #crash(): void {
    this.#look()
    this.#bench.crash()
    for (const worker of this.#workers) this.#join(worker)
    const dues = [...this.#messages.values()].map(({ dueMs }) => dueMs)
    this.#unsureUntilMs = Math.max(this.#bench.nowMs + RETURN_MS + 2 * RATE.perMs, ...dues)
  }

  #credit(worker: Worker, count: number): void {
    worker.credit += count
    this.#bench.credit(worker.connectionId, count)
  }

  #report(worker: Worker, handed: Handed, given?: SettleOutcome): void {
    const outcome = given ?? this.#random.pick<SettleOutcome>(['done', 'done', 'done', 'retry', 'returned'])
    // The group dispatches retries at full tenths of a second.
    const someMs = this.#random.below(3) * 100 + (100 - (this.#bench.nowMs % 100))
    const delayMs = outcome === 'retry' || (outcome === 'returned' && this.#chance(0.5)) ? someMs : null
    const pauses = outcome === 'returned' && delayMs !== null && this.#tenants ? 'tenant' : undefined
    worker.held.delete(handed)
    this.#messages.get(handed.offset)!.state = outcome === 'done' ? 'done' : 'queued'
    this.#send(worker, { handed, outcome, delayMs, pauses })
    this.#look()
  }

  #send(worker: Worker, report: Report): void {
    const { handed, outcome, delayMs, pauses } = report
    const message = this.#messages.get(handed.offset)!
    message.dueMs = this.#bench.nowMs + (delayMs ?? 0)
    const tenant = this.#tenantOf(message)
    if (pauses) this.#pausedUntil.set(tenant, Math.max(message.dueMs, this.#pausedUntil.get(tenant) ?? 0))
    worker.reports.set(this.#bench.sendSettle(worker.connectionId, [handed], outcome, { delayMs, pauses }), report)
  }

  /** Passes the time in small steps, so that the model knows when each message was dispatched. */
  #pass(ms: number): void {
    const bench = this.#bench
    for (const endMs = bench.nowMs + ms; bench.nowMs < endMs; this.#look()) {
      this.#settleAll()
      bench.pass(Math.max(1, Math.min(endMs, bench.engine.nextDeadlineMs() ?? endMs) - bench.nowMs))
    }
  }

  #settleAll(): void {
    this.#bench.commitAll()
    this.#look()
  }

  /** Takes what the workers have got. @returns the messages that were dispatched */
  #look(): Message[] {
    const dispatched: Message[] = []
    for (const worker of this.#workers) {
      for (const packet of this.#bench.sent.get(worker.connectionId) ?? [])
        if (packet.type === PacketType.JOINED) assert.equal(packet.lost ?? null, null, 'a worker has lost messages')
      for (const { requestId, late } of this.#bench.takeSettled(worker.connectionId)) {
        assert.equal(late, null, 'a report came too late')
        worker.reports.delete(requestId)
      }
      for (const handed of this.#bench.takeHanded(worker.connectionId)) {
        worker.held.add(handed)
        worker.credit--
        dispatched.push(this.#messages.get(handed.offset)!)
      }
    }
    for (const message of dispatched) this.#checkDispatch(message)
    return dispatched
  }

  #checkDispatch(message: Message): void {
    const what = `${message.topic} ${message.key} at ${message.offset}`
    assert.equal(message.state, 'queued', `${what} comes again`)
    assert.equal(this.#holdOf(message), undefined, `${what} is dispatched`)
    message.state = 'held'
    message.wasHanded = true
    if (!this.#tenants?.rate) return
    const times = [...(this.#times.get(this.#tenantOf(message)) ?? []), this.#bench.nowMs].slice(-RATE.count - 1)
    this.#times.set(this.#tenantOf(message), times)
    assert(times.length <= RATE.count || times.at(-1)! - times[0]! >= RATE.perMs, `${what} is above the rate`)
  }

  #inWorkOf(tenant: string): number {
    return [...this.#messages.values()].filter((each) => each.state === 'held' && this.#tenantOf(each) === tenant)
      .length
  }

  /** Why a queued message must wait, but for a rate; undefined: it may be dispatched. */
  #holdOf(message: Message): string | undefined {
    const [tenant, { nowMs }] = [this.#tenantOf(message), this.#bench]
    if (message.dueMs > nowMs) return 'it is not due'
    if (this.#isOrdered)
      for (const other of this.#messages.values()) {
        if (other === message || other.state === 'done' || this.#orderOf(other) !== this.#orderOf(message)) continue
        if (other.state === 'held') return 'its key is in work'
        if (other.offset < message.offset && !this.#isReordered) return 'an earlier message has its key'
      }
    if (!this.#tenants) return undefined
    if (this.#stopped.has(tenant) || (this.#pausedUntil.get(tenant) ?? 0) > nowMs) return 'its tenant is paused'
    const inWorkMax = this.#ownLimits.get(tenant) ?? this.#tenants.inWorkMax
    return inWorkMax && this.#inWorkOf(tenant) >= inWorkMax ? 'its tenant is at its limit' : undefined
  }

  /** Checks that no worker is idle while a message may go out, and that one free worker gets the right tenant. */
  #checkNextTurn(worker: Worker): void {
    this.#pass(1)
    const isKnown = this.#bench.nowMs > this.#unsureUntilMs && !(this.#isOrdered && this.#isReordered)
    const free = [...this.#messages.values()].filter((each) => each.state === 'queued' && !this.#holdOf(each))
    if (!isKnown || this.#tenants?.rate) return this.#credit(worker, 1)
    if (this.#workers.some(({ credit }) => credit > 0)) return assert.deepEqual(free, [], 'a worker is idle')
    const rankOf = (message: Message) =>
      (message.topic.endsWith('fast') ? -1000 * this.#priorities[1]! : 0) + this.#inWorkOf(this.#tenantOf(message))
    const ranks = new Map(free.map((each) => [each, rankOf(each)]))
    this.#credit(worker, 1)
    this.#bench.commitAll()
    const [next] = this.#look()
    assert.equal(next === undefined, free.length === 0, 'a worker is idle')
    // A message that waits for its key becomes known as free only in its turn.
    if (next && this.#tenants && !this.#isOrdered)
      assert.equal(ranks.get(next), Math.min(...ranks.values()), 'out of turn')
  }

  #checkViews(): void {
    this.#pass(1)
    const bench = this.#bench
    for (const { offset, topic, key, state, wasHanded } of this.#messages.values()) {
      const status = bench.engine.listing.statusIn('g', topic, offset as Offset, key)?.state
      const expected = { done: ['done'], held: ['inWork'], queued: ['returned', wasHanded ? 'waiting' : 'ahead'] }[
        state
      ]
      assert(expected.includes(status!), `${offset} is ${state}, and the broker says ${status}`)
    }
    if (!this.#tenants || bench.nowMs <= this.#unsureUntilMs) return
    const listed = new Map(bench.tenants().map((tenant) => [tenant.name, tenant]))
    for (const name of NAMES) {
      const isQueued = (each: Message) => each.state === 'queued' && each.dueMs <= bench.nowMs
      const queued = [...this.#messages.values()].filter((each) => this.#tenantOf(each) === name && isQueued(each))
      assert.equal(listed.get(name)?.inWork ?? 0, this.#inWorkOf(name), `in work of ${name}`)
      if (!this.#isOrdered) assert.equal(listed.get(name)?.queued ?? 0, queued.length, `queued of ${name}`)
    }
  }
}

function backlogsOf({ backlogs, tenantLimits }: CommittedState): unknown {
  return {
    places: [backlogs.of('g'), ...backlogs.formerOf('g')].map(
      (each) => each && [each.reach, new Set(each.table.values())],
    ),
    own: tenantLimits.ownOf('g'),
  }
}

test('tenants get their shares within their limits, and each message is done once, over crashes, changes and cleaning', async () => {
  const run = (seed: number, steps: number) => {
    const program = new Run(seed)
    for (let step = 0; step < steps; step++) program.step()
    program.checkSnapshot()
    program.finish()
  }
  // If a program fails, the test looks for a shorter one that fails, too.
  await fc.assert(fc.property(fc.noBias(fc.nat()), fc.noBias(fc.integer({ min: 1, max: STEPS_MAX })), run), {
    numRuns: process.env['GOMQ_LONG'] ? 3000 : 30,
  })
})
