import { baseOffsetOf, continuesUnit, nextOffsetOf, PacketType, recordCountOf, topicOf } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { batchOf } from '../../support/client-batch.js'
import { GroupBench, type Handed } from '../../support/group-bench.js'

const STEPS = 300
const seeds = Array.from({ length: process.env['GOMQ_LONG'] ? 500 : 10 }, (_, i) => i + 1)
const FILTERS = ['jobs/a', 'jobs/b']

/**
 * A group whose consumers, operator, cleaner and broker act at random, with a record of what became of each message.
 */
class World {
  readonly bench: GroupBench = new GroupBench({ groupMessagesPerTurn: 3 })
  readonly random: SeededRandom
  readonly members: Set<number> = new Set()
  readonly held: Map<number, { readonly member: number; readonly message: Handed }> = new Map()
  /** Messages for which the broker has confirmed that they are done. They must not be delivered again. */
  readonly done: Set<number> = new Set()
  /** Messages that a consumer has reported as done without getting an answer. */
  readonly unanswered: Set<number> = new Set()
  /** Offsets of all committed messages of the group, including those that were cleaned since. */
  readonly published: Set<number> = new Set()
  /** Offsets of the messages whose result is stored. */
  readonly #results = new Set<number>()
  /** Messages of refused transactions, which another member may have. */
  readonly #taken = new Set<number>()
  readonly #saying = new Map<number, { readonly member: number; readonly messages: readonly Handed[] }>()
  #looked = 0
  #nextConnection = 1
  #publisher = 0

  constructor(seed: number) {
    this.random = new SeededRandom(seed)
    this.connectPublisher()
  }

  chance(share: number): boolean {
    return this.random.next() < share
  }

  connectPublisher(): void {
    this.#publisher = this.#nextConnection++
    this.bench.connect(this.#publisher, null)
  }

  join(settings = {}): void {
    const member = this.#nextConnection++
    this.bench.connect(member, `c${member}`, { features: ['deflate'] })
    this.bench.sendJoin(member, 'g', { settings, messages: 1 + this.random.below(20) })
    this.members.add(member)
  }

  publish(): void {
    const values = Array.from({ length: 1 + this.random.below(4) }, () => 'm')
    const keys = values.map(() => `k${this.random.below(4)}`)
    this.bench.sendPublish(this.#publisher, [...FILTERS, 'other'][this.random.below(3)]!, values, { keys })
  }

  settle(share: number): void {
    const [member, messages] = this.#some(share)
    if (messages.length === 0) return
    const outcome = (['done', 'done', 'done', 'retry', 'returned', 'dead'] as const)[this.random.below(6)]!
    const delayMs = this.chance(0.5) ? this.random.below(300) : null
    const request = this.bench.sendSettle(member, messages, outcome, { delayMs })
    this.#saying.set(request, { member, messages: outcome === 'done' ? messages : [] })
    this.bench.credit(member, messages.length)
  }

  transact(): void {
    const [member, messages] = this.#some(0.5)
    if (messages.length === 0) return
    const requestId = this.bench.requestId()
    this.#saying.set(requestId, { member, messages })
    const batches = [
      batchOf(
        'results',
        messages.map(({ offset }) => `${offset}`),
      ),
      batchOf('others', ['x']),
    ]
    const triples = messages.flatMap(({ dispatchId, offset }) => [dispatchId, offset, offset + 1])
    const acks = [{ subscriptionId: 1, messages: triples }]
    this.bench.packet(member, { type: PacketType.TRANSACT, requestId, acks, batches })
    this.bench.credit(member, messages.length)
  }

  /** Makes a member leave, or lose its connection. */
  part(): void {
    const member = this.#anybody()
    this.look()
    this.members.delete(member)
    for (const [offset, held] of this.held) if (held.member === member) this.held.delete(offset)
    for (const [request, said] of this.#saying) if (said.member === member) this.#forget(request)
    if (this.chance(0.5)) this.bench.cut(member)
    else this.bench.sendLeave(member)
    if (this.members.size === 0) this.join()
  }

  /** Crashes the broker. The next leader has a part of the uncommitted records. */
  crash(): void {
    this.look()
    if (this.chance(0.5)) this.bench.highWatermark = this.#endOfSome()
    for (const request of this.#saying.keys()) this.#forget(request)
    this.members.clear()
    this.held.clear()
    this.#taken.clear()
    this.bench.crash()
    this.connectPublisher()
    this.join()
  }

  /** An operator or a new version of the program changes the group. */
  change(): void {
    this.look()
    const { groups } = this.bench.engine.commands
    const { nowMs } = this.bench
    const choice = this.random.below(4)
    if (choice === 0) groups.pause('g', this.chance(0.3), nowMs)
    else if (choice === 1) {
      groups.put('g', { orderBy: this.chance(0.5) ? 'key' : 'none' }, undefined, nowMs)
    } else if (choice === 2) {
      const dead = this.bench.engine.listing.deadOf('g', 0, 5).map(({ offset }) => offset)
      groups.redrive('g', dead, nowMs)
    } else {
      const priorities = [
        [5, 0],
        [0, 5],
        [0, 0],
      ][this.random.below(3)]!
      // A new version of the program joins, regardless of the positions of the levels.
      if (this.members.size < 4 && this.chance(0.5)) return this.join({ filters: FILTERS, priorities })
      groups.put('g', { filters: FILTERS, priorities }, undefined, nowMs)
    }
  }

  clean(): void {
    this.look()
    this.bench.survey()
    if (this.chance(0.5)) this.bench.clean()
  }

  commitSome(): void {
    if (this.chance(0.3)) return this.bench.commitAll()
    this.bench.commit(this.bench.log.findIndex((batch) => nextOffsetOf(batch) === this.#endOfSome()) + 1)
    while (this.bench.reads.length > 0 && this.chance(0.6)) this.bench.answerRead()
    while (this.bench.wakes > 0 && this.chance(0.6)) this.bench.wake()
  }

  /** Processes committed records and packets to members. */
  look(): void {
    this.#lookAtLog()
    for (const member of this.members) {
      const packets = this.bench.take(member)
      this.bench.sent.set(member, packets)
      for (const packet of packets)
        if (packet.type === PacketType.TRANSACTED) this.#answered(packet.requestId, null)
        else if (packet.type === PacketType.ERROR) this.#refused(packet.requestId, packet.code)
      for (const { requestId, late } of this.bench.takeSettled(member)) this.#answered(requestId, late)
      for (const message of this.bench.takeHanded(member)) this.#hand(member, message)
    }
  }

  #hand(member: number, message: Handed): void {
    const { offset } = message
    expect(this.done.has(offset) || this.#results.has(offset), `${offset} comes again after it was done`).toBe(false)
    if (!this.#taken.delete(offset)) expect(this.held.get(offset), `${offset} is with two`).toBeUndefined()
    this.held.set(offset, { member, message })
  }

  #answered(request: number, late: readonly number[] | null): void {
    const isLate = (offset: number) => late?.some((from, i) => i % 2 === 0 && from <= offset && offset < late[i + 1]!)
    for (const { offset } of this.#saying.get(request)?.messages ?? []) if (!isLate(offset)) this.done.add(offset)
    this.#saying.delete(request)
  }

  /** Handles a refused transaction. Its messages still belong to the member, unless other members hold them. */
  #refused(request: number, code: string): void {
    expect(code).toBe('MESSAGE_REASSIGNED')
    const { member, messages } = this.#saying.get(request)!
    this.#saying.delete(request)
    for (const message of messages) {
      this.#taken.add(message.offset)
      if (!this.held.has(message.offset)) this.held.set(message.offset, { member, message })
    }
  }

  #forget(request: number): void {
    for (const { offset } of this.#saying.get(request)!.messages) this.unanswered.add(offset)
    this.#saying.delete(request)
  }

  #lookAtLog(): void {
    const from = this.#looked
    this.#looked = this.bench.highWatermark
    if (this.#looked === from) return
    const isNew = ({ offset }: { readonly offset: number }) => from <= offset && offset < this.#looked
    const batches = this.bench.dataBatches().filter((batch) => isNew({ offset: baseOffsetOf(batch) }))
    for (const batch of batches)
      if (FILTERS.includes(topicOf(batch)))
        for (let i = 0; i < recordCountOf(batch); i++) this.published.add(baseOffsetOf(batch) + i)
    if (!batches.some((batch) => topicOf(batch) === 'results')) return
    for (const { text } of this.bench.stored('results').filter(isNew)) {
      expect(this.#results.has(Number(text)), `${text} has two results`).toBe(false)
      this.#results.add(Number(text))
    }
  }

  #anybody(): number {
    return [...this.members][this.random.below(this.members.size)]!
  }

  #some(share: number): [member: number, messages: Handed[]] {
    const member = this.#anybody()
    const messages = [...this.held.values()].filter((held) => held.member === member && this.chance(share))
    for (const { message } of messages) this.held.delete(message.offset)
    return [member, messages.map(({ message }) => message)]
  }

  /** The offset after a random number of uncommitted batches. It is never inside an atomic unit. */
  #endOfSome(): number {
    const { log, highWatermark } = this.bench
    const coming = log.filter((batch) => nextOffsetOf(batch) > highWatermark)
    let count = this.random.below(Math.min(4, coming.length + 1))
    while (count > 0 && continuesUnit(coming[count - 1]!)) count++
    return count === 0 ? highWatermark : nextOffsetOf(coming[count - 1]!)
  }
}

describe.each(seeds)('seed %i', (seed) => {
  test('no message is lost or done twice while the group changes and commits are late', () => {
    const world = new World(seed)
    const { bench } = world
    world.join({ filters: FILTERS, priorities: [seed % 2, 0], maxAttempts: 3, retry: { firstMs: 100, maxMs: 2000 } })
    bench.commitAll()
    if (seed % 3 === 0) bench.putPolicy('jobs/#', { isAckedRemoved: true })
    for (let step = 0; step < STEPS; step++) {
      const choice = world.random.below(100)
      if (choice < 27) world.publish()
      else if (choice < 52) world.settle(0.6)
      else if (choice < 62) world.transact()
      else if (choice < 66) bench.engine.handleTick((bench.nowMs += world.random.below(500)))
      else if (choice < 71 && world.members.size < 4) world.join()
      else if (choice < 76) world.part()
      else if (choice < 79) world.crash()
      else if (choice < 92) world.change()
      else if (seed % 3 === 0) world.clean()
      if (world.chance(0.7)) world.commitSome()
      world.look()
    }

    // At the end, members finish all remaining messages.
    bench.engine.commands.groups.pause('g', false, bench.nowMs)
    const isOver = () => {
      const { lag, inWork, waiting } = bench.engine.listing.group('g')!
      return lag + inWork + waiting === 0
    }
    for (let round = 0; round < 1000 && !isOver(); round++) {
      world.settle(1)
      bench.pass(50)
      world.look()
    }
    expect(isOver()).toBe(true)
    const dead = new Set<number>(bench.engine.listing.deadOf('g', 0, 100_000).map(({ offset }) => offset))
    const isKnown = (offset: number) => world.done.has(offset) || world.unanswered.has(offset) || dead.has(offset)
    expect([...world.published].filter((offset) => !isKnown(offset))).toEqual([])
    expect([...dead].filter((offset) => world.done.has(offset))).toEqual([])
  })
})
