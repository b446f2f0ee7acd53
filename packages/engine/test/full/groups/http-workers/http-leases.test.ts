import { GomqError, randomInteger, type SettleOutcome } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { eachSeed } from '../../../support/each-seed.js'
import { restoredFrom } from '../../../support/engine-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../../support/queue-bench.js'
import { type Asked, type Item, itemsOf, TakingBench } from '../../../support/taking-bench.js'

/** What a worker knows of a message that it has taken. */
interface Held extends Item {
  /** Until then the message is certainly the worker's. */
  untilMs: number
  /** Counts the requests to extend it. */
  extensions: number
  outcome?: SettleOutcome
  /** The first answer to its outcome. */
  answer?: string
}

/**
 * Workers that take, extend and settle at random, beside a consumer with a connection, while reads and commits are late
 * and the leader crashes. They check each delivery and each answer against what they were promised.
 */
class Workers {
  readonly bench: TakingBench
  readonly #below: (max: number) => number
  readonly #isOrdered: boolean
  readonly #held: Held[] = []
  /** The texts of messages for which `done` was sent, and of those for which it was confirmed. */
  readonly #perhapsDone = new Set<string>()
  readonly #done = new Map<string, Held>()
  /** Each message is a letter, which is its key, and a number. */
  readonly #published: string[] = []
  /** Each returns whether its request has ended. */
  #requests: (() => boolean)[] = []
  #hangUps: (() => void)[] = []
  #member = 0

  constructor(seed: number) {
    const random = new SeededRandom(seed)
    this.#below = (max) => randomInteger(random, 0, max)
    this.#isOrdered = seed % 2 === 0
    const tenants = { by: this.#isOrdered ? { topicLevel: 2 } : ('key' as const), inWorkMax: 2 }
    this.bench = new TakingBench(
      {
        maxAttempts: 1000,
        orderBy: this.#isOrdered ? 'key' : 'none',
        inWorkMax: seed % 3 === 0 ? 4 : 0,
        ...(seed % 7 < 3 && { tenants }),
      },
      { groupReturnMs: seed % 4 < 2 ? 0 : 300, groupMessagesPerTurn: seed % 5 === 0 ? 3 : 5000 },
    )
    this.bench.mayBeLate = seed % 10 >= 7
  }

  step(): void {
    const { bench } = this
    const choice = this.#below(100)
    const held = this.#held.at(-1 - this.#below(8))
    if (choice < 8) this.#publish()
    else if (choice < 22) this.#take()
    else if (choice < 24) this.#hangUps.pop()?.()
    else if (choice < 34) held && this.#extend(held)
    else if (choice < 52) held && this.#settle(held)
    else if (choice < 66) bench.commit(bench.log.length - this.#below(2))
    else if (choice < 76) bench.answerRead()
    else if (choice < 86) bench.wake()
    else if (choice < 95) bench.engine.handleTick((bench.nowMs += this.#below(400)))
    else if (choice < 97) bench.engine.commands.groups.put('g', { ackTimeoutMs: 2000 + choice }, undefined, bench.nowMs)
    else if (choice < 98 && this.#member === 0) bench.join((this.#member = 1), 'g', { messages: 3 })
    else if (choice >= 98) this.#crash()
    this.#look()
  }

  /** Lets all leases end, and finishes the rest. */
  drain(): void {
    const { bench } = this
    this.#crash()
    bench.pass(5_000)
    for (let items = bench.takeNow(); items.length > 0; items = bench.takeNow()) {
      for (const item of items) this.#check(item)
      for (const { text } of items) this.#perhapsDone.add(text)
      expect(new Set(bench.finish(items))).toEqual(new Set(['ok']))
    }
    expect([...this.#perhapsDone].sort()).toEqual(this.#published.toSorted())
    expect(bench.view).toMatchObject({ inWork: 0, waiting: 0, returned: 0, dead: 0, members: [] })
    expect(bench.state.taken.of('g')?.leases.size ?? 0).toBe(0)
  }

  #publish(): void {
    const key = 'abcde'[this.#below(5)]!
    this.#published.push(key + this.#published.length)
    this.bench.publishFrom('jobs/a', this.#published.slice(-1), { keys: [key] })
  }

  #take(): void {
    const [leaseMs, sentMs] = [100 + this.#below(2000), this.bench.nowMs]
    const asked = this.bench.sendTake({
      max: 1 + this.#below(3),
      prefetch: this.#below(4),
      waitMs: this.#below(1000),
      leaseMs,
    })
    this.#hangUps.push(() => asked.answer ?? asked.hangUp())
    this.#await(asked, (items) => {
      for (const item of items) {
        this.#check(item)
        this.#held.push({ ...item, untilMs: sentMs + leaseMs, extensions: 0 })
      }
    })
  }

  #extend(held: Held): void {
    const [leaseMs, { nowMs }, number] = [100 + this.#below(2000), this.bench, ++held.extensions]
    const { untilMs } = held
    // An extension whose answer is lost may have shortened the lease.
    held.untilMs = Math.min(untilMs, nowMs + leaseMs)
    this.#await(this.bench.sendExtend([held], leaseMs), ([answer]) => {
      // Requests that are open together may be handled in any order.
      if (held.outcome === undefined && this.#stillHolds(held, untilMs)) expect(answer).toBe('ok')
      if (answer === 'ok' && number === held.extensions) held.untilMs = nowMs + leaseMs
    })
  }

  #settle(held: Held): void {
    const outcome = (held.outcome ??= (['done', 'done', 'retry', 'returned'] as const)[this.#below(4)]!)
    const { untilMs, text, answer: earlier } = held
    if (outcome === 'done') this.#perhapsDone.add(text)
    this.#await(this.bench.sendFinish([held], outcome, outcome === 'retry' ? this.#below(300) : null), ([answer]) => {
      if (this.#stillHolds(held, untilMs) || earlier === 'ok') expect(answer).toBe('ok')
      held.answer = answer!
      if (answer !== 'ok' || outcome !== 'done') return
      if (!this.bench.mayBeLate) expect(this.#done.get(text) ?? held, `two receipts have finished ${text}`).toBe(held)
      this.#done.set(text, held)
    })
  }

  /** A late `done` ends the lease of another worker, unless the message has a key. */
  #stillHolds({ text }: Held, untilMs: number): boolean {
    return this.bench.nowMs < untilMs && !(this.bench.mayBeLate && !this.#isOrdered && this.#perhapsDone.has(text))
  }

  #crash(): void {
    const { bench } = this
    const { taken } = restoredFrom(bench.state.entries(bench.highWatermark))
    expect(taken.of('g')).toEqual(bench.state.taken.of('g'))
    ;[this.#requests, this.#hangUps, this.#member] = [[], [], 0]
    bench.crash()
  }

  #await<T>(asked: Asked<T[]>, then: (answer: T[]) => void): void {
    this.#requests.push(() => {
      if (typeof asked.answer === 'string') expect(asked.answer).toBe('ABORTED')
      else if (asked.answer !== undefined) then(asked.answer)
      return asked.answer !== undefined
    })
  }

  #look(): void {
    this.#requests = this.#requests.filter((hasEnded) => !hasEnded())
    for (const handed of this.bench.takeHanded(this.#member)) {
      this.#check(handed)
      this.#perhapsDone.add(handed.text)
      this.bench.sendSettle(this.#member, [handed])
    }
  }

  /** Checks that a message may be delivered now. */
  #check({ text }: { readonly text: string }): void {
    const holders = this.#held.filter(({ outcome, untilMs }) => outcome === undefined && this.bench.nowMs < untilMs)
    const isRival = (other: string) => (this.#isOrdered ? other[0] === text[0] : other === text)
    expect(holders.map((each) => each.text).filter(isRival), `${text} runs beside`).toEqual([])
    expect(this.#done.has(text), `${text} comes again after it was done`).toBe(false)
    const earlier = this.#published.slice(0, this.#published.indexOf(text)).filter(isRival)
    expect(
      earlier.filter((each) => !this.#perhapsDone.has(each)),
      `${text} overtakes`,
    ).toEqual([])
  }
}

test('no message is lost, runs twice within a lease or overtakes its key, whatever commits late or crashes', () => {
  eachSeed(30, (seed) => {
    const workers = new Workers(seed)
    for (let step = 0; step < 400; step++) workers.step()
    workers.drain()
  })
})

test('a stall of the broker extends the leases that run, and no later ones', () => {
  const bench = new TakingBench()
  const inWorkAfter = (ms: number) => {
    bench.nowMs += ms
    bench.engine.handleTick(bench.nowMs)
    bench.commitAll()
    return bench.view.inWork
  }
  bench.publishFrom('jobs/a', ['a'])
  bench.takeNow({ leaseMs: 5_000 })
  bench.nowMs += 60_000
  bench.engine.handleStall(60_000, bench.nowMs)
  expect([inWorkAfter(4_900), inWorkAfter(200)]).toEqual([1, 0])
  bench.takeNow({ leaseMs: 5_000 })
  expect([inWorkAfter(4_900), inWorkAfter(200)]).toEqual([1, 0])
})

test("a heartbeat after a stall does not count the stall against the job's time limit", () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, {}, { attemptTimeoutMs: 3_000 }))
  const worker = { principal: OPERATOR, remote: 'worker' }
  const request = { ...worker, messagesMax: 1, bytesMax: 1_000, waitMs: 0, leaseMs: 30_000 }
  let receipts: string[] = []
  bench.command(({ taking }, nowMs) =>
    taking.take(QUEUE, request, nowMs, (taken) => {
      if (!(taken instanceof GomqError)) receipts = itemsOf(taken).map(({ receipt }) => receipt)
    }),
  )
  bench.nowMs += 4_000
  bench.engine.handleStall(4_000, bench.nowMs)
  bench.command(({ taking }, nowMs) =>
    taking.extend(worker, receipts, { leaseMs: 30_000, progress: undefined }, nowMs, () => {}),
  )
  bench.pass(2_900)
  expect([receipts.length, bench.engine.listing.group(QUEUE)!.inWork]).toEqual([1, 1])
  bench.pass(200)
  expect(bench.engine.listing.group(QUEUE)!.inWork).toBe(0)
})
