import assert from 'node:assert/strict'
import { baseOffsetOf } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { CommittedState } from '../../../src/state/committed-state.js'
import { GroupBench, type Handed } from '../../support/group-bench.js'

const STEPS_MAX = 400
/** A random program with more steps than this always finishes some messages. */
const STEPS_TO_WORK = 200

/** What became of each message, derived only from the answers to clients. */
class Twin {
  /** The messages that members have, each with its connection. */
  readonly held = new Map<number, { readonly connectionId: number; readonly message: Handed }>()
  /** By request, messages that were reported as done and have no answer yet. */
  readonly #saying = new Map<number, readonly Handed[]>()
  readonly done = new Set<number>()
  /** For each key, the newest message that is certainly done. */
  readonly #newestDone = new Map<string, number>()
  /** Dead messages that were delivered again, and how often. */
  readonly revived = new Map<number, number>()
  /** Dead messages that were discarded. */
  readonly discarded = new Set<number>()
  readonly #timesHanded = new Map<number, number>()
  /** For each key, the newest message that any member has received. */
  readonly #newest = new Map<string, number>()
  readonly #isOrdered: boolean

  constructor(isOrdered: boolean) {
    this.#isOrdered = isOrdered
  }

  hand(connectionId: number, message: Handed): void {
    if (this.#isOrdered) this.#checkOrder(message)
    // `expect` would take much of the time of this test.
    assert(!this.done.has(message.offset), `${message.text} comes again after its SETTLED`)
    assert(!this.discarded.has(message.offset), `${message.text} comes again after it was given up for good`)
    const times = (this.#timesHanded.get(message.offset) ?? 0) + 1
    this.#timesHanded.set(message.offset, times)
    assert(
      message.attempt <= times,
      `attempt ${message.attempt} of ${message.text}, which was dispatched ${times} times`,
    )
    assert(!this.held.has(message.offset), `${message.text} is handed to two members`)
    this.held.set(message.offset, { connectionId, message })
  }

  #checkOrder({ text, offset }: Handed): void {
    const key = keyOf(text)
    for (const { message } of this.held.values())
      assert(keyOf(message.text) !== key, `${text} is dispatched beside ${message.text}`)
    // An operator has redriven the message, so it may be delivered at any time.
    if (this.revived.has(offset)) return
    const newest = this.#newest.get(key) ?? -1
    assert(offset >= newest, `${text} comes behind a newer one`)
    this.#newest.set(key, offset)
  }

  /**
   * Checks that no finished message has become a dead letter, and none has two dead letters, unless it was delivered
   * again.
   */
  checkDeaths(letters: readonly number[]): void {
    const ends = new Map<number, number>()
    for (const offset of [...this.done, ...letters]) ends.set(offset, (ends.get(offset) ?? 0) + 1)
    for (const [offset, times] of ends)
      assert(times <= 1 + (this.revived.get(offset) ?? 0), `the message at ${offset} has ended ${times} times`)
  }

  /**
   * Handles a crash. Unanswered messages are delivered again, followed by the messages that were delivered after them.
   */
  crash(): void {
    this.held.clear()
    this.#newest.clear()
    for (const [key, offset] of this.#newestDone) this.#newest.set(key, offset)
  }

  drop(connectionId: number): void {
    for (const [offset, held] of this.held) if (held.connectionId === connectionId) this.held.delete(offset)
  }

  say(requestId: number, messages: readonly Handed[]): void {
    this.#saying.set(requestId, messages)
  }

  answered(requestId: number): void {
    for (const { offset, text } of this.#saying.get(requestId) ?? []) {
      this.done.add(offset)
      this.#newestDone.set(keyOf(text), Math.max(offset, this.#newestDone.get(keyOf(text)) ?? -1))
    }
    this.#saying.delete(requestId)
  }

  /** Messages reported as done without an answer, because the connection or the broker was lost first. */
  get unanswered(): Set<number> {
    return new Set([...this.#saying.values()].flatMap((messages) => messages.map(({ offset }) => offset)))
  }
}

test('each message is done once, or becomes one dead letter, whatever members, the broker and its snapshots do', async () => {
  // If a program fails, the test looks for a shorter one that fails, too.
  await fc.assert(fc.property(fc.noBias(fc.nat()), fc.noBias(fc.integer({ min: 1, max: STEPS_MAX })), run), {
    numRuns: process.env['GOMQ_LONG'] ? 3000 : 40,
  })
})

/** Runs `steps` steps of the program of a seed. */
function run(seed: number, steps: number): void {
  const random = new SeededRandom(seed)
  const chance = (share: number) => random.next() < share
  // The limit is so low that even a little work takes several turns.
  const backlogLimits = { groupQueueRangesMax: 2, groupCrowdedRanges: random.pick([1, 1000]) }
  const bench = new GroupBench({ groupMessagesPerTurn: 3, backlogLimits })
  const isOrdered = seed % 3 === 0
  const twin = new Twin(isOrdered)
  const members = new Set<number>()
  const settings = {
    filters: ['jobs/#', 'jobs/fast'],
    // Priorities take precedence over the order by key.
    priorities: [0, isOrdered ? 0 : seed % 2],
    maxAttempts: 4,
    orderBy: isOrdered ? ('key' as const) : ('none' as const),
    retry: { firstMs: 100, maxMs: 2000 },
    tenants: random.pick([null, { by: 'key' as const, inWorkMax: isOrdered ? 1 : 3 }]),
  }
  let published = 0
  let nextConnection = 1
  const look = () => {
    for (const id of members) {
      for (const { requestId, late } of bench.takeSettled(id)) {
        expect(late).toBeNull()
        twin.answered(requestId)
      }
      for (const message of bench.takeHanded(id)) twin.hand(id, message)
    }
  }
  const join = () => {
    const id = nextConnection++
    bench.join(id, 'g', { settings, messages: 1 + random.below(20) })
    members.add(id)
  }
  const some = (id: number) =>
    [...twin.held.values()]
      .filter(({ connectionId }) => connectionId === id && chance(0.5))
      .map(({ message }) => message)
  join()
  for (let step = 0; step < steps; step++) {
    const id = [...members][random.below(Math.max(1, members.size))]
    const choice = random.below(100)
    if (choice < 30) {
      const topic = ['jobs/a', 'jobs/fast', 'other'][random.below(3)]!
      const values = Array.from({ length: 1 + random.below(6) }, () => `m${published++}`)
      bench.publishFrom(topic, values, { keys: values.map(keyOf) })
    } else if (choice < 70 && id !== undefined) {
      const messages = some(id)
      if (messages.length > 0) {
        const outcome = (['done', 'done', 'done', 'retry', 'returned', 'dead'] as const)[random.below(6)]!
        for (const { offset } of messages) twin.held.delete(offset)
        const requestId = bench.sendSettle(id, messages, outcome, { delayMs: chance(0.5) ? random.below(500) : null })
        if (outcome === 'done') twin.say(requestId, messages)
        bench.credit(id, messages.length)
        if (chance(0.7)) bench.commitAll()
      }
    } else if (choice < 80) bench.pass(random.below(1000))
    else if (choice < 86 && members.size < 5) join()
    else if (choice < 92 && id !== undefined) {
      // Sometimes all members leave, while the log is being read for them.
      for (const leaving of chance(0.4) ? [...members] : [id]) {
        bench.credit(leaving, 5)
        look()
        members.delete(leaving)
        twin.drop(leaving)
        if (chance(0.5)) bench.cut(leaving)
        else bench.sendLeave(leaving)
      }
      if (members.size === 0) join()
    } else if (choice < 95) {
      look()
      members.clear()
      twin.crash()
      bench.crash()
      join()
    } else {
      const isRevived = chance(0.7)
      // Without a commit, the redrive may happen while the group starts, or while another redrive is pending.
      if (!isRevived || chance(0.5)) bench.commitAll()
      look()
      const { groups } = bench.engine.commands
      const { listing } = bench.engine
      const dead = listing
        .deadOf('g', 0, Number.POSITIVE_INFINITY)
        .map(({ offset }) => offset)
        .filter(() => chance(0.5))
      if (isRevived) {
        for (const offset of dead) {
          twin.revived.set(offset, (twin.revived.get(offset) ?? 0) + 1)
          twin.discarded.delete(offset)
        }
        groups.redrive('g', dead, bench.nowMs)
      } else {
        groups.discard('g', dead, bench.nowMs)
        for (const offset of dead) twin.discarded.add(offset)
      }
    }
    look()
  }

  // At the end, members finish all remaining messages.
  join()
  for (let round = 0; round < 300; round++) {
    bench.commitAll()
    look()
    for (const id of members) {
      const messages = [...twin.held.values()].filter(({ connectionId }) => connectionId === id)
      if (messages.length === 0) continue
      for (const { message } of messages) twin.held.delete(message.offset)
      twin.say(
        bench.sendSettle(
          id,
          messages.map(({ message }) => message),
        ),
        messages.map(({ message }) => message),
      )
      bench.credit(id, messages.length)
    }
    bench.pass(100)
  }
  bench.commitAll()
  look()
  const letters = bench.stored('dead/g').map(({ headers }) => Number(headers!['dead-offset']))
  const wanted = ['jobs/a', 'jobs/fast'].flatMap((topic) => bench.stored(topic).map(({ offset }) => offset))
  twin.checkDeaths(letters)
  const known = new Set([...twin.done, ...letters])
  const { unanswered } = twin
  expect(wanted.filter((offset) => !known.has(offset) && !unanswered.has(offset))).toEqual([])
  if (steps > STEPS_TO_WORK) expect(known.size).toBeGreaterThan(50)

  // A snapshot that was written during changes, together with the later records, must give the same state as the whole
  // log.
  const from = bench.highWatermark
  const walk = bench.engine.snapshotEntries()
  const restored = new CommittedState()
  for (const entry of walk) {
    restored.restore(entry)
    if (chance(0.5)) bench.publishFrom('jobs/a', [`m${published++}`])
    look()
    for (const id of members) {
      const messages = some(id)
      for (const { offset } of messages) twin.held.delete(offset)
      if (messages.length > 0) bench.sendSettle(id, messages, chance(0.5) ? 'done' : 'retry')
    }
    bench.commitAll()
  }
  for (const batch of bench.log) if (baseOffsetOf(batch) >= from) restored.replay(batch)
  const folded = new CommittedState()
  for (const batch of bench.log) folded.replay(batch)
  expect(groupsOf(restored)).toEqual(groupsOf(folded))
}

/** The key of a message, one of five. */
function keyOf(text: string): string {
  return `k${Number(text.slice(1)) % 5}`
}

function groupsOf({ groups, backlogs }: CommittedState): unknown[] {
  const sorted = (map: Iterable<readonly [number, number]>) => [...map].sort(([a], [b]) => a - b)
  return [...groups.values()].map(({ name, positions, open, waiting, dead }) => ({
    positions,
    backlogs: new Set(backlogs.of(name)?.table.values()),
    open: open.toArray(),
    waiting: sorted(waiting),
    dead: sorted(dead),
  }))
}
