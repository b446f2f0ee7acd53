import type { HeldMessage, Membership, TransactedMessage } from '@gomq/client/testing'
import {
  DeliveredRecords,
  type GomqError,
  OUTCOMES,
  PacketType,
  type ReportedOutcome,
  type SettleOutcome,
} from '@gomq/protocol'
import { ClientProcess } from '../clients/client-process.js'
import { messageBatch } from '../clients/message-batch.js'
import type { World } from '../world.js'
import type { GroupHistory, Word } from './group-history.js'
import { isPoison, resultTopic, resultValue } from './group-plan.js'

/** Each other member tries about 1 in 40 of a member's transactions as its own, which must be refused. */
const STRANGER_EVERY = 40

/** Number of messages that a member asks for at the same time. */
const READERS = 3

/** Gaps between packets that are shorter than this are not recorded. */
const SILENCE_MS_MIN = 100

/** Packets that do not prove that the member still holds its messages. */
const SAY_NOTHING_OF_WORK: ReadonlySet<number> = new Set([PacketType.CONNACK, PacketType.DISCONNECT])

/**
 * How members behave. `faulty` members fail at random, forget messages and answer late. `calm` members fail only on the
 * messages that `isPoison` selects. `mended` members never fail.
 */
export type Mood = 'faulty' | 'calm' | 'mended'

/** A member of a group. It processes messages, answers the broker, and records both in the history. */
export class GroupMember {
  mood: Mood = 'faulty'
  readonly #clientId: string
  readonly #history: GroupHistory
  readonly #fellows: readonly GroupMember[]
  readonly #world: World
  #process!: ClientProcess
  #membership!: Membership
  #lives = 0
  #results = 0
  #words: Word[] = []
  #heardMs = 0
  /** Send time of the last packet that arrived without delay. A pause of the process, for example, delays packets. */
  #reachedMs = 0
  /** The gaps between packets from the broker, each with its end time and length. */
  #silences: { readonly endMs: number; readonly ms: number }[] = []

  /** @param fellows  the members of all groups, including this one */
  constructor(clientId: string, history: GroupHistory, fellows: readonly GroupMember[], world: World) {
    this.#clientId = clientId
    this.#history = history
    this.#fellows = fellows
    this.#world = world
    this.#start()
  }

  /** Kills the process and starts it again. */
  restart(): void {
    this.#process.kill()
    for (const word of this.#words) if (word.outcome === 'pending') word.outcome = 'info'
    this.#start()
  }

  /** Pauses the process for a while; then it continues as if nothing had happened. */
  standStill(durationMs: number): void {
    this.#process.standStill(durationMs)
  }

  /** Leaves the group gracefully, which returns the member's messages, and joins again. */
  leave(): void {
    const process = this.#process
    const waiter = {
      resolve: () => this.#process === process && process.isRunning && this.#join(),
      reject: () => undefined,
    }
    process.session.leave(this.#membership, waiter, process.nowMs())
    process.flush()
  }

  end(): void {
    this.#process.end()
  }

  #start(): void {
    const world = this.#world
    const name = `${this.#clientId}.${++this.#lives}`
    world.trace.add(name, 'starts')
    this.#words = []
    const process = new ClientProcess(name, this.#clientId, world, () => {
      world.clock.schedule(200, () => this.#process === process && this.restart())
    })
    this.#heardMs = process.nowMs()
    this.#reachedMs = this.#heardMs
    this.#silences = []
    process.onPacket = (sentMs, packet) => {
      const endMs = process.nowMs()
      if (endMs - this.#heardMs >= SILENCE_MS_MIN) this.#silences.push({ endMs, ms: endMs - this.#heardMs })
      this.#heardMs = endMs
      if (endMs - sentMs < SILENCE_MS_MIN && !SAY_NOTHING_OF_WORK.has(packet.type)) this.#reachedMs = sentMs
      if (packet.type !== PacketType.DISPATCH) return
      const { attempt } = packet
      const records = DeliveredRecords.ofPacket(packet, world.crc32)
      const offsets = Array.from({ length: records.count }, (_, index) => records.offsetAt(index))
      world.trace.add(
        name,
        `was handed ${offsets.join(' ')} for the ${attempt}. time ${world.clock.nowMs() - sentMs} ms ago`,
      )
      for (const offset of offsets) this.#history.dispatches.push({ member: name, offset, attempt, sentMs })
      if (this.#history.plan.settings.tenants) this.#noteMessages(records)
      world.witness?.deliveries.handleSent(name, offsets, sentMs)
    }
    this.#process = process
    this.#join()
    this.#workLater(process)
  }

  #noteMessages(records: DeliveredRecords): void {
    for (let index = 0; index < records.count; index++) {
      const offset = records.offsetAt(index)
      const value = new TextDecoder().decode(records.record(index).value)
      this.#history.messages.set(offset, { offset, topic: records.topic, value })
    }
  }

  #join(): void {
    const process = this.#process
    const { plan } = this.#history
    const again = (error: GomqError) => {
      this.#world.trace.add(process.name, `is no member: ${error.code}`)
      process.schedule(100, () => this.#process === process && this.#join())
    }
    const request = {
      group: plan.name,
      settings: plan.settings,
      from: { kind: 'earliest' },
      heldMax: 20,
      bytesMax: 64 * 1024,
      consumer: this.#lives % 2 === 0 ? 'loop' : 'worker',
    } as const
    const listener = { handleReadable: () => undefined }
    const waiter = { resolve: () => undefined, reject: again }
    this.#membership = process.session.join(request, listener, waiter, process.nowMs())
    this.#membership.handleReaders(READERS)
  }

  #workLater(process: ClientProcess): void {
    const { random } = this.#world
    process.schedule(1 + random.below(this.mood === 'faulty' ? 60 : 20), () => {
      for (;;) {
        const held = this.#membership.take(process.nowMs())
        if (held === undefined) break
        this.#begin(process, held)
      }
      this.#membership.handleReaders(READERS)
      process.flush()
      this.#workLater(process)
    })
  }

  #begin(process: ClientProcess, held: HeldMessage): void {
    const { random } = this.#world
    const answer = held.dispatch.membership.begin(held, process.nowMs())
    if (answer === 'later')
      held.onAnswer = () =>
        process.schedule(0, () => {
          if (held.start !== 'started') this.#begin(process, held)
          process.flush()
        })
    if (answer === 'later' || answer === 'never') return
    if (random.chance(0.8)) this.#keep(process, held)
    const workMs = this.mood !== 'faulty' ? 0 : random.chance(0.05) ? random.below(2_000) : random.below(60)
    process.schedule(workMs, () => {
      this.#finish(process, held)
      process.flush()
    })
  }

  /**
   * Keeps the message however long the work takes. The broker may take it away only if the member cannot be reached for
   * too long.
   */
  #keep(process: ClientProcess, held: HeldMessage): void {
    const takenMs = process.nowMs()
    held.deadlineMs = Number.POSITIVE_INFINITY
    held.onLost = () => {
      if (!process.isRunning || held.dispatch.membership.isOver) return
      const silenceMs = Math.max(0, ...this.#silences.filter(({ endMs }) => endMs >= takenMs).map(({ ms }) => ms))
      this.#history.losses.push({ member: process.name, offset: held.offset, silenceMs })
      this.#world.trace.add(process.name, `lost ${held.offset} after ${silenceMs} ms of silence`)
    }
  }

  #finish(process: ClientProcess, held: HeldMessage): void {
    if (held.isSettled || held.lostBy !== undefined) return
    const { random } = this.#world
    const { plan } = this.#history
    const said = this.#outcomeOf(held)
    if (said === undefined) return this.#forget(process, held)
    if (said === 'done' && random.chance(plan.transactShare)) return this.#transact(process, held)
    const word = this.#word(process, held, said, null)
    const settlement = held.dispatch.membership.settle(held, this.#reportOf(said))
    if (settlement === undefined) return this.#settle(process, word, 'info')
    settlement.onFinished((answer) => this.#settle(process, word, answer(held.offset) === null ? 'ok' : 'info'))
  }

  #reportOf(said: SettleOutcome): ReportedOutcome {
    const { random } = this.#world
    if (said === 'done') return OUTCOMES.done
    if (said === 'dead') return { kind: said, delayMs: null, reason: null }
    if (said === 'retry') return { kind: said, delayMs: random.pick([null, 0, 300]), reason: 'the simulator' }
    if (!this.#history.plan.settings.tenants || random.chance(0.5)) return OUTCOMES.released
    return { kind: 'paused', delayMs: 1 + random.below(500), whole: random.chance(0.8) ? 'tenant' : 'group' }
  }

  /** Gives no answer, so that the message's ack timeout expires. */
  #forget(process: ClientProcess, held: HeldMessage): void {
    held.deadlineMs = process.nowMs() + (held.dispatch.membership.settings?.ackTimeoutMs ?? 0)
    held.onLost = undefined
  }

  /** Chooses the answer to a message. Undefined means that the member forgets the message. */
  #outcomeOf({ offset }: HeldMessage): SettleOutcome | undefined {
    const { random } = this.#world
    const isBad = this.mood !== 'mended' && isPoison(this.#history.plan.name, offset)
    if (this.mood !== 'faulty') return isBad ? 'retry' : 'done'
    if (isBad) return random.chance(0.1) ? 'dead' : 'retry'
    const luck = random.below(100)
    return luck < 80 ? 'done' : luck < 90 ? 'retry' : luck < 97 ? 'returned' : undefined
  }

  /** Marks the message as done and publishes its result in one transaction. */
  #transact(process: ClientProcess, held: HeldMessage): void {
    const result = resultValue(process.name, held.offset, ++this.#results)
    const batch = messageBatch(this.#world, resultTopic(this.#history.plan.name), [result])
    const word = this.#word(process, held, 'done', result)
    const waiter = {
      resolve: () => this.#settle(process, word, 'ok'),
      // Only after OUTCOME_UNKNOWN may the transaction have been stored.
      reject: (error: GomqError) => {
        this.#settle(process, word, error.code === 'OUTCOME_UNKNOWN' ? 'info' : 'fail')
        this.#forget(process, held)
      },
    }
    const message = held.dispatch.membership.transacted(held)
    // Uses no random number, so that the runs of existing seeds do not change.
    const fellow = this.#fellows[(held.offset + this.#results) % STRANGER_EVERY]
    if (fellow === undefined || fellow === this) process.session.transact([batch], [message], waiter, process.nowMs())
    else fellow.#transactAsStranger(batch, message, word, () => process.schedule(1, () => this.#finish(process, held)))
  }

  /** Tries a transaction on a message that another member holds. The client must refuse it. Then calls `goOn`. */
  #transactAsStranger(batch: Uint8Array, message: TransactedMessage, word: Word, goOn: () => void): void {
    const { session } = this.#process
    const isPlanted = this.#world.plant === 'foreign-acks'
    const said = isPlanted ? { ...message, receiver: this.#membership } : message
    const settle = (outcome: 'ok' | 'fail', code?: string) => {
      word.outcome = outcome
      word.settledMs = this.#world.clock.nowMs()
      if (code !== 'INVALID_ARGUMENT') this.#history.strays.push(`${this.#clientId} and offset ${word.offset}`)
      goOn()
    }
    const waiter = { resolve: () => settle('ok'), reject: ({ code }: GomqError) => settle('fail', code) }
    session.transact([batch], [said], waiter, this.#process.nowMs())
  }

  #word(process: ClientProcess, { offset }: HeldMessage, said: SettleOutcome, result: string | null): Word {
    const saidMs = this.#world.clock.nowMs()
    const times = { saidMs, heardMs: this.#reachedMs, settledMs: saidMs }
    const word: Word = { member: process.name, offset, said, result, outcome: 'pending', ...times }
    this.#history.words.push(word)
    this.#words.push(word)
    return word
  }

  #settle(process: ClientProcess, word: Word, outcome: 'ok' | 'fail' | 'info'): void {
    if (word.outcome !== 'pending' || process.isKilled) return
    word.outcome = outcome
    word.settledMs = this.#world.clock.nowMs()
    this.#world.trace.add(process.name, `${word.offset} is ${word.said}: ${outcome}`)
  }
}
