import { PacketType } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { batchOf } from '../../support/client-batch.js'
import { GroupBench } from '../../support/group-bench.js'

const PROGRAMS = process.env['GOMQ_LONG'] ? 3000 : 40
const STEPS = 60
const PUBLISHER = 1

/**
 * A message that the consumer has received. `name` identifies the message in a transaction. It is valid only on the
 * connection that delivered the message last.
 */
interface Held {
  readonly offset: number
  readonly name: readonly number[]
}

/**
 * A consumer that publishes one message to `out` for each message of `jobs/a`. Its connections and its broker may end
 * at any moment. It repeats every transaction that was not answered.
 */
class Chain {
  readonly bench = new GroupBench()
  readonly #random: SeededRandom
  readonly #isGroup: boolean
  readonly #held = new Map<string, Held>()
  #connection = 1
  #isConnected = false
  published = 0

  constructor(random: SeededRandom, isGroup: boolean) {
    this.#random = random
    this.#isGroup = isGroup
    this.connect()
  }

  /** Connects and subscribes. Only the handshake commits. */
  connect(): void {
    if (this.#isConnected) return
    this.#isConnected = true
    const connection = ++this.#connection
    this.bench.connect(connection, 'c', { features: ['deflate'] })
    if (this.#isGroup) this.bench.sendJoin(connection, 'g')
    else this.bench.sendSubscribe(connection, 1, ['jobs/a'], { name: 's', from: { kind: 'earliest' } })
  }

  lose(): void {
    if (this.#isConnected) this.bench.cut(this.#connection)
    this.#isConnected = false
  }

  crash(): void {
    this.#isConnected = false
    this.bench.crash()
  }

  publish(): void {
    this.bench.connect(PUBLISHER, null)
    this.bench.sendPublish(PUBLISHER, 'jobs/a', [`${this.published++}`, `${this.published++}`])
    this.bench.sendLeave(PUBLISHER)
  }

  /** Lets one pending operation proceed: a turn, a read or a commit. */
  settle(): void {
    const { bench } = this
    const choice = this.#random.below(3)
    if (choice === 0) bench.wake()
    else if (choice === 1) bench.answerRead()
    else bench.commit(bench.log.length - this.#random.below(3))
  }

  hear(): void {
    const packets = this.bench.take(this.#connection)
    this.bench.sent.set(this.#connection, packets)
    if (this.#isGroup)
      for (const { text, offset, dispatchId } of this.bench.takeHanded(this.#connection))
        this.#held.set(text, { offset, name: [dispatchId, offset, offset + 1] })
    else
      for (const { text, offset } of this.bench.takeDelivered(this.#connection))
        this.#held.set(text, { offset, name: [offset, offset + 1] })
  }

  /** Finishes some of the received messages in a transaction, possibly also messages that were finished before. */
  transact(count: number): void {
    const chosen = [...this.#held].filter(() => this.#random.next() < 0.7).slice(0, count)
    if (!this.#isConnected || chosen.length === 0) return
    const acks = [{ subscriptionId: 1, messages: chosen.flatMap(([, { name }]) => name) }]
    const batches = chosen.map(([text]) => batchOf('out', [text]))
    this.bench.packet(this.#connection, { type: PacketType.TRANSACT, requestId: 7, acks, batches })
  }

  /** Forgets the received messages. The engine delivers unfinished ones again. */
  forget(): void {
    this.#held.clear()
  }
}

test.each([
  ['a group', true],
  ['a durable subscription', false],
])('one result is stored for each message of %s, whatever ends while a transaction is under way', (_, isGroup) => {
  for (let seed = 1; seed <= PROGRAMS; seed++) {
    const random = new SeededRandom(seed)
    const chain = new Chain(random, isGroup)
    for (let step = 0; step < STEPS; step++) {
      const choice = random.below(100)
      if (choice < 15) chain.publish()
      else if (choice < 55) chain.settle()
      else if (choice < 85) chain.transact(1 + random.below(3))
      else if (choice < 90) chain.lose()
      else if (choice < 93) chain.crash()
      else chain.connect()
      chain.hear()
    }
    for (
      let round = 0;
      round < 100 && chain.bench.stored('out').length < chain.bench.stored('jobs/a').length;
      round++
    ) {
      chain.lose()
      chain.forget()
      chain.connect()
      chain.bench.commitAll()
      chain.hear()
      chain.transact(1000)
      chain.bench.pass(1000)
    }
    const results = chain.bench.stored('out').map(({ text }) => Number(text))
    const jobs = chain.bench.stored('jobs/a').map(({ text }) => Number(text))
    const inOrder = (numbers: number[]) => numbers.toSorted((a, b) => a - b)
    expect(inOrder(results), `seed ${seed}`).toEqual(inOrder(jobs))
  }
})
