import type { Broker } from '@gomq/broker'
import { delayedTopicOf, GomqError } from '@gomq/protocol'
import { Caller } from '../clients/caller.js'
import { messageBatch } from '../clients/message-batch.js'
import { publishAlone } from '../clients/publish-alone.js'
import type { Delivered, Outcome, Report } from '../history.js'
import { reminderValue } from './reminder-value.js'

const TOPIC = 'reminders'
const DELAY_MS_MAX = 3_000
/** The deduplication window, and the number of different dedupe ids. */
const DEDUPE_MS = 1_500
const IDS = 4
/** Error codes which guarantee that nothing was stored. */
const REFUSED = new Set(['UNSUPPORTED_FEATURE', 'LIMIT_EXCEEDED'])

/** A delayed message, and what is known about it. */
interface Reminder {
  readonly value: string
  readonly id: string | undefined
  readonly callId: number
  readonly calledMs: number
  answeredMs: number
  outcome: Outcome
  /** The offset at which the message is stored until it is due; -1 if unknown. */
  offset: number
  /** Whether the broker answered that a message with the same id was already stored. */
  isDuplicate: boolean
  /** `ok`: the broker confirmed the cancellation. `fail`: the message had already been published. */
  cancelled: Outcome | undefined
}

/**
 * Publishes delayed messages. Some have a dedupe id, and some of those without one are cancelled. Each message must be
 * published once, whatever happens to the brokers and their clocks. A cancelled message or a duplicate must not be
 * published.
 */
export class Reminders extends Caller {
  readonly #all: Reminder[] = []
  #isStopped = false
  #isIdle = false
  /** The broker that served last. */
  #last: Broker | undefined

  /** Whether all calls were answered and all waiting messages were published. */
  get isIdle(): boolean {
    return this.#isIdle
  }

  /** Stops publishing. Messages that are not yet due by the broker's clock are released now. */
  override stop(): void {
    this.#isStopped = true
  }

  /** Checks that each delayed message is stored once, unless it was refused, cancelled or a duplicate. */
  check(stored: readonly Delivered[], report: Report): void {
    const times = new Map<string, number>()
    for (const { value } of stored) times.set(value, (times.get(value) ?? 0) + 1)
    for (const reminder of this.#all) {
      const { value, outcome, isDuplicate, cancelled } = reminder
      const count = times.get(value) ?? 0
      if (count > 1) report('each delayed message comes once', `${value} came ${count} times`)
      if (count === 0 && outcome === 'ok' && !isDuplicate && cancelled !== 'ok' && cancelled !== 'info')
        report('each delayed message comes once', `${value} was acknowledged at ${reminder.offset} and never came`)
      if (count > 0 && (outcome === 'fail' || isDuplicate || cancelled === 'ok'))
        report('no other delayed message comes', `${value}: ${JSON.stringify(reminder)}`)
    }
    const known = this.#all.filter(({ id, value, outcome }) => id !== undefined && outcome === 'ok' && times.has(value))
    for (const first of known)
      for (const next of known)
        if (next.id === first.id && next.calledMs > first.calledMs && next.answeredMs < first.calledMs + DEDUPE_MS)
          report('an id is stored once in its window', `${first.value} and ${next.value}, both ${first.id}`)
  }

  protected pauseMs(): number {
    return 20 + this.random.below(150)
  }

  protected call(broker: Broker): void {
    const hasChanged = this.#last !== undefined && this.#last !== broker
    this.#last = broker
    // Does not cancel messages with an id, because the id would become free again.
    const waiting = this.#all.filter(
      ({ id, offset, cancelled }) => id === undefined && offset >= 0 && cancelled === undefined,
    )
    if (this.#isStopped) this.#deliverAll(broker)
    else if (hasChanged && this.world.plant === 'repeated-releases') this.#repeat(broker)
    else if (waiting.length > 0 && this.random.chance(0.15)) this.#cancel(broker, this.random.pick(waiting))
    else this.#publish(broker)
  }

  #publish(broker: Broker): void {
    const id = this.random.chance(0.4) ? `id ${this.random.below(IDS)}` : undefined
    const reminder: Reminder = {
      value: reminderValue(this.#all.length),
      id,
      callId: this.#all.length + 1,
      calledMs: this.world.clock.nowMs(),
      answeredMs: Number.POSITIVE_INFINITY,
      outcome: 'pending',
      offset: -1,
      isDuplicate: false,
      cancelled: undefined,
    }
    this.#all.push(reminder)
    this.#send(broker, reminder, 1 + this.random.below(DELAY_MS_MAX))
  }

  /**
   * Publishes a message. Like the real client, it retries a message that has a dedupe id until the outcome is known.
   */
  #send(broker: Broker, reminder: Reminder, delayMs: number): void {
    const { clock } = this.world
    const { id: dedupeId, callId, value, calledMs } = reminder
    const batch = this.#batchOf(value, delayMs)
    const heldMs = clock.nowMs() - calledMs
    const storing =
      dedupeId === undefined
        ? publishAlone(broker, batch).then(([offset]) => ({ offset: offset!, isDuplicate: false }))
        : broker.command(({ deduplicating }, nowMs) => {
            const call = { batch, dedupeId, dedupeMs: DEDUPE_MS, isReplacing: false, callId, heldMs }
            return deduplicating.publish(call, undefined, nowMs)
          })
    this.#watch(broker, storing, (result) => {
      if (result instanceof GomqError && REFUSED.has(result.code)) reminder.outcome = 'fail'
      else if (result === undefined || result instanceof GomqError) {
        if (dedupeId !== undefined) return this.#sendAgain(reminder, delayMs)
        reminder.outcome = 'info'
      } else Object.assign(reminder, { outcome: 'ok', answeredMs: clock.nowMs(), ...result })
      this.world.trace.add(TOPIC, `${value} ${reminder.outcome} at ${reminder.offset}`)
      this.callLater()
    })
  }

  #sendAgain(reminder: Reminder, delayMs: number): void {
    this.world.clock.schedule(100, () => {
      const broker = this.site.serving
      if (broker === undefined) this.#sendAgain(reminder, delayMs)
      else this.#send(broker, reminder, delayMs)
    })
  }

  #cancel(broker: Broker, reminder: Reminder): void {
    reminder.cancelled = 'pending'
    this.#watch(broker, this.#settle(broker, [reminder.offset], true), (count) => {
      reminder.cancelled = typeof count !== 'number' ? 'info' : count > 0 ? 'ok' : 'fail'
      this.world.trace.add(TOPIC, `${reminder.value} cancelled: ${reminder.cancelled}`)
      this.callLater()
    })
  }

  #deliverAll(broker: Broker): void {
    const offsets = this.#all.filter(({ offset }) => offset >= 0).map(({ offset }) => offset)
    this.#watch(broker, this.#settle(broker, offsets, false), (count) => {
      if (count === 0) this.#isIdle = true
      else this.callLater()
    })
  }

  /** The planted bug: a broker that starts to serve repeats a message that the previous broker published. */
  #repeat(broker: Broker): void {
    const releasedMs = this.world.clock.nowMs() - DELAY_MS_MAX - 500
    const released = this.#all.find(
      ({ outcome, isDuplicate, calledMs }) => outcome === 'ok' && !isDuplicate && calledMs < releasedMs,
    )
    if (released === undefined) return this.#publish(broker)
    this.#watch(broker, publishAlone(broker, this.#batchOf(released.value, 1)), () => this.callLater())
  }

  #settle(broker: Broker, offsets: readonly number[], isCancelled: boolean): Promise<number> {
    return new Promise((resolve, reject) => {
      const then = (result: number | GomqError) => (result instanceof GomqError ? reject(result) : resolve(result))
      broker.command(({ delayed }, nowMs) => delayed.settle(TOPIC, offsets, isCancelled, then, nowMs)).catch(reject)
    })
  }

  /** Calls `then` once: with the result, with the broker's error, or with undefined. */
  #watch<T>(broker: Broker, call: Promise<T>, then: (result: T | GomqError | undefined) => void): void {
    this.watch(broker, call, then, (reason) => then(reason instanceof GomqError ? reason : undefined))
  }

  #batchOf(value: string, delayMs: number): Uint8Array {
    return messageBatch(this.world, delayedTopicOf(TOPIC), [value], { delayMs })
  }
}
