import { setImmediate, setTimeout } from 'node:timers/promises'
import { type AnswerOf, OPERATIONS, type OperationName, parseFields } from '@gomq/api'
import type { VirtualClock } from '@gomq/cluster/testing'
import { NO_PRODUCER, randomIdentity } from '@gomq/protocol'
import { crc32, deflate, inflate } from '@gomq/protocol/node'
import type { SeededRandom } from '@gomq/protocol/testing'
import { createCleaner } from '@gomq/storage'
import type { SimDisk } from '@gomq/storage/testing'
import type { Broker } from '../../src/broker.js'
import type { BrokerOptions } from '../../src/broker-options.js'
import type { Caller, Handlers } from '../../src/node/operations/handler.js'
import { adminHandlers } from '../../src/node/operations/handlers.js'
import { parseBatch, parsePublish, toBatch } from '../../src/node/operations/messages/publish-request.js'
import { Requester } from '../../src/node/operations/requester.js'
import { openBroker } from './memory-broker.js'

const MESSAGE_BYTES_MAX = 65_536
/** Small, so that a few messages fill a segment, and the cleaner has work. */
export const SEGMENT_BYTES = 2048

/** Turns of the event loop without work, after which a request is taken to wait for a real timer. */
const IDLE_TURNS = 50
/** At least two minutes. It only guards against hanging. */
const TURNS_MAX = 120_000

/** What a {@link VirtualBroker} runs on. */
export interface Machine extends Pick<BrokerOptions, 'archive'> {
  readonly disk: SimDisk
  readonly clock: VirtualClock
  readonly random: SeededRandom
}

/**
 * A broker in memory with its admin operations. Its time passes only in {@link pass}, and while it looks for work to
 * dispatch, scrubs or stops.
 */
export class VirtualBroker {
  readonly broker: Broker
  readonly #machine: Machine
  readonly #handlers: Handlers

  private constructor(broker: Broker, machine: Machine) {
    this.broker = broker
    this.#machine = machine
    this.#handlers = adminHandlers({ broker, messageBytesMax: MESSAGE_BYTES_MAX })
  }

  static async open(machine: Machine): Promise<VirtualBroker> {
    const { clock: scheduler, ...parts } = machine
    const sizes = { segmentBytes: SEGMENT_BYTES, keyBytesMax: 65_536 }
    const opening = openBroker({
      ...{ ...parts, scheduler, inflate },
      ...{ segmentBytes: SEGMENT_BYTES, snapshotIntervalBytes: SEGMENT_BYTES, cleanIntervalMs: 1500 },
      cleaner: createCleaner({ fs: machine.disk.mount(), crc32, inflate, deflate, ...sizes }),
    })
    const broker = await finish(scheduler, opening, () => false)
    broker.handleListening()
    return new VirtualBroker(broker, machine)
  }

  /** Runs an admin operation. @param more  such as the memory of a request that is sent again */
  call<Name extends OperationName>(name: Name, input: object, more: Partial<Caller> = {}): Promise<AnswerOf<Name>> {
    const caller = { requester: new Requester(), remote: '', address: '', isOnThisMachine: true, hold() {}, ...more }
    const handler = this.#handlers[name] as (input: unknown, caller: Caller) => AnswerOf<Name>
    const run = async () => handler(parseFields(OPERATIONS[name].input, { ...input }, 'field'), caller)
    return name === 'takeMessages' ? finish(this.#machine.clock, run(), () => true) : this.#finish(run())
  }

  /** Takes the body of `POST /pub`, or with `messages` that of `POST /v1/publish/batch`. */
  async publish(body: object): Promise<{ readonly offset: number; readonly isDuplicate?: boolean }> {
    const request = 'messages' in body ? parseBatch(body) : parsePublish(body, MESSAGE_BYTES_MAX)
    const batch = toBatch(request, NO_PRODUCER, this.broker.nowMs(), MESSAGE_BYTES_MAX)
    if (request.dedupe === undefined)
      return { offset: (await this.#finish(this.broker.localPublisher.publish(batch, undefined))).baseOffset }
    const call = { ...request.dedupe, callId: randomIdentity(this.#machine.random), heldMs: 0, user: undefined, batch }
    return this.#finish(
      this.broker.command(({ deduplicating }, nowMs) => deduplicating.publish(call, undefined, nowMs)),
    )
  }

  /** Lets time pass, and the broker do all that becomes due. */
  pass(ms: number): Promise<void> {
    return runTo(this.#machine.clock, this.#machine.clock.nowMs() + ms)
  }

  stop(): Promise<void> {
    return finish(this.#machine.clock, this.broker.shutdown(), () => true)
  }

  /** Cuts the power. */
  async crash(): Promise<void> {
    await finish(this.#machine.clock, this.broker.crash(), () => true)
    this.#machine.disk.crash()
  }

  #finish<T>(work: Promise<T>): Promise<T> {
    return finish(this.#machine.clock, work, () => this.broker.scrubs.scrubbedTo < this.broker.scrubs.requestAt)
  }
}

/** Runs the clock's calls until the work has ended. Time passes only while `needsTime` says so. */
async function finish<T>(clock: VirtualClock, work: Promise<T>, needsTime: () => boolean): Promise<T> {
  let isOver = false
  const end = () => (isOver = true)
  work.then(end, end)
  for (let turns = 0; ; turns++) {
    await runTo(clock, clock.nowMs())
    if (isOver) return work
    if (turns > TURNS_MAX) throw new Error('the broker does not answer')
    if (needsTime()) await runTo(clock, clock.nowMs() + 10)
    await (turns < IDLE_TURNS || needsTime() ? setImmediate() : setTimeout(1))
  }
}

/** Unlike `VirtualClock.runTo`, it lets chains of promises of any length end before the next call. */
async function runTo(clock: VirtualClock, untilMs: number): Promise<void> {
  for (;;) {
    await new Promise((resolve) => process.nextTick(resolve))
    const next = clock.takeNext(untilMs)
    if (next === undefined) return
    next()
  }
}
