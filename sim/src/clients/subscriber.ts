import type { SubscriptionState } from '@gomq/client/testing'
import {
  DeliveredRecords,
  type DeliverPacket,
  type GomqError,
  type Offset,
  PacketType,
  type StartPosition,
} from '@gomq/protocol'
import { letterValue } from '../groups/group-plan.js'
import type { OtherCall, SubscriptionLife } from '../history.js'
import { runName } from '../schedules/run-name.js'
import type { World } from '../world.js'
import { ClientProcess } from './client-process.js'

/** Time without a message after which a subscriber counts as finished. */
const QUIET_MS = 3_000

/** Options of a subscriber. */
export interface SubscriberPlan {
  readonly clientId: string
  readonly filters: readonly string[]
  readonly qos: 1 | 2
  readonly isDurable: boolean
  readonly from: StartPosition
  /** Fraction of the messages that the subscriber acknowledges. */
  readonly ackShare: number
  /** Largest number of milliseconds between two polls. */
  readonly pollMsMax: number
  readonly prefetchMessages: number
  /** Whether it asks for the retained messages first. */
  readonly retained?: boolean
}

/**
 * A message to acknowledge. It is stored with its delivery, because after a reset of the log its offset may belong to
 * another message.
 */
interface Received {
  readonly offset: Offset
  readonly records: DeliveredRecords
}

/** Polls a subscription and records the messages. Acknowledges some of them, late and in a random order. */
export class Subscriber {
  readonly plan: SubscriberPlan
  readonly #world: World
  #process!: ClientProcess
  #state!: SubscriptionState
  #life!: SubscriptionLife
  #lives = 0
  #calls: OtherCall[] = []
  #isDraining = false
  #lastGotMs = 0

  constructor(plan: SubscriberPlan, world: World) {
    this.plan = plan
    this.#world = world
    this.restart()
  }

  get life(): SubscriptionLife {
    return this.#life
  }

  /**
   * Whether the subscriber has reached the end of the log once and has received nothing for a while. A broker with more
   * messages would have sent them.
   */
  get isDrained(): boolean {
    if (this.#state.end !== undefined || this.#state.tailOffset === undefined) return false
    return this.#world.clock.nowMs() - this.#lastGotMs > QUIET_MS
  }

  /** Kills the process if it runs, and starts it again. */
  restart(): void {
    if (this.#lives > 0) {
      this.#process.kill()
      for (const call of this.#calls) if (call.outcome === 'pending') call.outcome = 'info'
    }
    this.#start()
  }

  /** Starts a second process with the same client id. The first one runs until the broker expels it. */
  takeOver(): void {
    this.#start()
  }

  /** Switches to reading quickly without acknowledging. A durable subscriber is restarted for this. */
  drain(): void {
    this.#isDraining = true
    this.#lastGotMs = this.#world.clock.nowMs()
    if (this.plan.isDurable || !this.#process.isRunning || this.#state.end !== undefined) this.restart()
  }

  /** Ends the client. Calls that were not answered fail. */
  end(): void {
    this.#process.end()
  }

  #start(): void {
    const { world, plan } = { world: this.#world, plan: this.plan }
    const name = `${plan.clientId}.${++this.#lives}`
    world.trace.add(name, 'starts')
    this.#calls = []
    const process = new ClientProcess(name, plan.clientId, world, () => {
      if (this.#process === process) world.clock.schedule(200, () => this.#process === process && this.restart())
    })
    const life: SubscriptionLife = {
      subscriber: name,
      filters: plan.filters,
      durable: plan.isDurable ? plan.clientId : null,
      from: plan.from,
      delivered: [],
      ackCalled: new Set(),
      ackConfirmed: new Map(),
      missed: [],
      connections: 0,
      subscribedMs: Number.POSITIVE_INFINITY,
      isDrained: false,
    }
    process.onPacket = (sentMs, packet) => {
      if (packet.type === PacketType.CONNACK) life.connections++
      if (packet.type !== PacketType.DELIVER) return
      const offsets = this.#offsetsOf(packet)
      world.trace.add(name, `was sent ${offsets.join(' ')} ${world.clock.nowMs() - sentMs} ms ago`)
      world.history.arrive(life, offsets, sentMs)
      world.witness?.deliveries.handleSent(name, offsets, sentMs)
    }
    this.#process = process
    this.#life = life
    world.history.lives.push(life)
    this.#subscribe()
    this.#pollLater(process, this.#state, life, [])
  }

  #subscribe(): void {
    const { plan } = this
    const { clock, trace } = this.#world
    const process = this.#process
    const life = this.#life
    const call = this.#call(`${process.name}: subscribe`)
    const request = {
      filters: plan.filters,
      qos: plan.qos,
      name: plan.isDurable ? 'sub' : null,
      from: plan.from,
      prefetchMessages: plan.prefetchMessages,
      prefetchBytes: 64 * 1024,
      untilEnd: false,
      gathersAcks: false,
      retained: plan.retained ?? false,
    }
    const listener = {
      handleReadable: () => undefined,
      handleTail: () => undefined,
      handleLag: () => undefined,
      handleMissed: (from: Offset, to: Offset) => {
        trace.add(process.name, `missed ${from} to ${to}`)
        life.missed.push([from, to])
      },
    }
    const waiter = {
      resolve: () => {
        call.outcome = 'ok'
        life.subscribedMs = clock.nowMs()
      },
      reject: (error: GomqError) => {
        call.outcome = 'info'
        trace.add(process.name, `subscribe failed: ${error.code}`)
        if (process.isRunning && this.#process === process) clock.schedule(100, () => this.restart())
      },
    }
    this.#state = process.session.subscribe(request, listener, waiter, process.nowMs())
  }

  #pollLater(process: ClientProcess, state: SubscriptionState, life: SubscriptionLife, unacked: Received[]): void {
    const { random, clock } = this.#world
    clock.schedule(1 + random.below(this.#isDraining ? 20 : this.plan.pollMsMax), () => {
      if (!process.isRunning) return
      const count = this.#isDraining ? 1_000 : 1 + random.below(8)
      for (let i = 0; i < count; i++) {
        if (!state.advance()) break
        this.#lastGotMs = clock.nowMs()
        const { records, index } = state
        const topic = records.topicAt(index)
        const offset = records.offsetAt(index)
        const value = nameOf(records.record(index))
        this.#world.trace.add(process.name, `got ${value} at ${offset} of ${topic}`)
        life.delivered.push({ offset, topic, value })
        this.#world.witness?.deliveries.handleRead(process.name, offset, value)
        if (offset >= 0 && random.chance(this.plan.ackShare)) unacked.push({ offset, records })
      }
      if (!this.#isDraining && random.chance(0.6)) this.#ackSome(process, state, life, unacked)
      process.flush()
      this.#pollLater(process, state, life, unacked)
    })
  }

  #ackSome(process: ClientProcess, state: SubscriptionState, life: SubscriptionLife, unacked: Received[]): void {
    const { random, clock } = this.#world
    for (let count = random.below(unacked.length + 1); count > 0; count--) {
      const at = random.chance(0.5) ? 0 : random.below(unacked.length)
      const { offset, records } = unacked.splice(at, 1)[0]!
      const group = state.ack(offset, records)
      life.ackCalled.add(offset)
      if (group === undefined) continue
      const call = this.#call(`${process.name}: ack ${offset}`)
      group.onSettled((error) => {
        if (!process.isRunning && process.isKilled) return
        call.outcome = error === null ? 'ok' : 'info'
        if (error === null) {
          life.ackConfirmed.set(offset, clock.nowMs())
          this.#world.trace.add(process.name, `ack ${offset} confirmed`)
        }
      })
    }
  }

  #offsetsOf(packet: DeliverPacket): number[] {
    const records = DeliveredRecords.ofPacket(packet, this.#world.crc32)
    return Array.from({ length: records.count }, (_, index) => records.offsetAt(index))
  }

  #call(what: string): OtherCall {
    const call = this.#world.history.call(what)
    this.#calls.push(call)
    return call
  }
}

/** The unique name of a message in the history. */
function nameOf({ value, headers }: ReturnType<DeliveredRecords['record']>): string {
  if (headers?.['dead-group'] !== undefined)
    return letterValue(String(headers['dead-group']), String(headers['dead-offset']), String(headers['dead-attempts']))
  if (headers?.['schedule-name'] !== undefined)
    return runName(String(headers['schedule-name']), String(headers['schedule-time']))
  return headers?.['id']?.toString() ?? new TextDecoder().decode(value)
}
