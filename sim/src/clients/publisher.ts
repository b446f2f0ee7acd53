import { Attribute, type GomqError } from '@gomq/protocol'
import { messageValue } from '../checker.js'
import { WORK_TOPICS } from '../groups/group-plan.js'
import type { Outcome, PublishCall } from '../history.js'
import type { World } from '../world.js'
import { ClientProcess } from './client-process.js'
import { GOVERNED_TOPICS, KEPT_TOPIC } from './operator.js'

/** Topics without policies. */
export const TOPICS: readonly string[] = ['a', 'a/b', 'a/b/c', 'd/b', 'd/e']

/** All topics of a run with an operator. */
const ALL_TOPICS: readonly string[] = [...TOPICS, ...GOVERNED_TOPICS, ...GOVERNED_TOPICS, KEPT_TOPIC]

/**
 * This topic gets retained messages only early in a run. The last retained message must stay, even when retention
 * removes later messages.
 */
const EARLY_TOPIC = 'r/b'
const EARLY_PUBLISHES = 150

const KEYS = ['x', 'y', 'z', 'w']

const WILL_TOPIC = 'wills'

/** The broker refuses messages to this topic, which leaves a gap in the producer's sequence numbers. */
const FORBIDDEN_TOPIC = '$forbidden'

/** Error codes after which it is not known whether the message is stored. */
const UNKNOWN = new Set([
  'TIMEOUT',
  'CLOSED',
  'OUTCOME_UNKNOWN',
  'INTERNAL',
  'STORAGE_FAILED',
  'SESSION_TAKEN_OVER',
  'ABORTED',
])

/** Publishes unique messages of all kinds, one after another, and sometimes several together. */
export class Publisher {
  readonly clientId: string
  readonly #world: World
  #process!: ClientProcess
  #lives = 0
  #sequence = 0
  #calls: PublishCall[] = []
  #isStopped = false

  constructor(clientId: string, world: World) {
    this.clientId = clientId
    this.#world = world
    this.restart()
    this.#publishLater()
  }

  /** Kills the process if it runs, and starts it again as a new producer with the same client id. */
  restart(): void {
    if (this.#isStopped) return
    if (this.#lives > 0) {
      this.#process.kill()
      for (const call of this.#calls) if (call.outcome === 'pending') call.outcome = 'info'
    }
    this.#calls = []
    this.#sequence = 0
    const name = `${this.clientId}.${++this.#lives}`
    this.#world.trace.add(name, 'starts')
    const onExpelled = () => void this.#world.clock.schedule(200, () => this.restart())
    this.#process = new ClientProcess(name, this.clientId, this.#world, onExpelled, WILL_TOPIC)
  }

  /** Whether all publishes were answered. */
  get isIdle(): boolean {
    return this.#process.session.producer.isIdle
  }

  stop(): void {
    this.#isStopped = true
  }

  lose(): void {
    this.#process.lose()
  }

  /** Ends the client. Publishes that were not answered fail. */
  end(): void {
    this.#process.end()
  }

  #publishLater(): void {
    const { random, clock, slowdown } = this.#world
    clock.schedule(1 + random.below(60 * slowdown), () => {
      if (this.#isStopped) return
      const count = random.chance(0.1) ? 1 + random.below(12) : 1
      for (let i = 0; i < count && this.#process.isRunning; i++) this.#publish()
      this.#process.flush()
      this.#publishLater()
    })
  }

  #publish(): void {
    const { random, history, trace, isGoverned, hasGroups } = this.#world
    const { name } = this.#process
    const qos = random.pick([0, 1, 1, 2, 2])
    const wantsRetain = random.chance(0.2)
    const governed = hasGroups ? [...ALL_TOPICS, ...WORK_TOPICS] : ALL_TOPICS
    const topics = isGoverned ? governed : TOPICS
    const topic = random.chance(0.02) ? FORBIDDEN_TOPIC : random.pick(topics)
    const isCompacted = topic.startsWith('k/')
    const key = isCompacted || WORK_TOPICS.includes(topic) ? random.pick(KEYS) : null
    const retain = wantsRetain && (topic !== EARLY_TOPIC || history.publishes.length < EARLY_PUBLISHES)
    const isTombstone = isCompacted && !retain && random.chance(0.2)
    const nowMs = this.#process.nowMs()
    const sequence = this.#sequence++
    const isLogged = qos > 0 || retain
    const call: PublishCall = {
      publisher: name,
      sequence,
      topic,
      isLogged,
      isRetained: retain,
      key,
      isTombstone,
      calledMs: nowMs,
      duringFaults: this.#world.isFaulty,
      outcome: 'pending',
      offset: -1,
    }
    history.publishes.push(call)
    this.#calls.push(call)
    const settle = (outcome: Outcome, what: string) => {
      if (call.outcome !== 'pending') return
      call.outcome = outcome
      trace.add(name, `publish ${sequence} ${outcome} ${what}`)
    }
    const request = {
      topic,
      attributes: qos | (retain ? Attribute.RETAIN : 0) | (key === null ? 0 : Attribute.KEYED),
      key,
      value: isTombstone ? '' : messageValue(name, sequence),
      headers: isTombstone ? { id: messageValue(name, sequence) } : null,
      timestampMs: nowMs,
      ttlMs: 0,
      timestampDeltaMs: 0,
      timeoutMs: 6_000,
    }
    const waiter = {
      resolve: ({ offset }: { readonly offset: number }) => {
        call.offset = offset
        this.#world.witness?.deliveries.handleAcknowledged(name, offset)
        settle('ok', `at ${offset}`)
      },
      reject: (error: GomqError) => settle(UNKNOWN.has(error.code) ? 'info' : 'fail', error.code),
    }
    this.#process.session.publish(request, waiter, nowMs)
  }
}
