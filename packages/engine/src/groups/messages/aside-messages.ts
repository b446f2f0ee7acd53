import { baseOffsetOf, recordCountOf } from '@gomq/protocol'
import { countOf, offsetsOf, pairsOf, shifted } from '../../collections/flat-ranges.js'
import { deleteOffsets } from '../../state/groups/groups.js'
import type { InheritedMessages } from '../holders/inherited-messages.js'
import { TenantTurn } from '../tenants/tenant-queues.js'
import type { DeliveryChecks } from './delivery-checks.js'
import type { MessageParts } from './message-parts.js'
import type { MessageStatesPort } from './message-states-port.js'
import type { Need } from './need.js'
import type { Source } from './ready-queue.js'
import { SetAside, type Wants } from './set-aside.js'

interface States extends MessageParts {
  readonly inherited: InheritedMessages
  take(source: Source, messagesMax: number, bytesMax: number): number[]
}

/**
 * Sets aside the messages that no free member can take, and makes them ready when one can. They wait in their tenant's
 * queue, or else in a {@link SetAside}. `MessageStates` describes the states.
 */
export class AsideMessages {
  readonly #states: States
  readonly #port: MessageStatesPort
  readonly #checks: DeliveryChecks
  readonly #byNeed: SetAside
  /** The jobs that were set aside after an attempt, until they are dispatched or end. */
  readonly #retries = new Set<number>()

  constructor(states: States, port: MessageStatesPort, checks: DeliveryChecks) {
    this.#states = states
    this.#port = port
    this.#checks = checks
    this.#byNeed = new SetAside(states.jobs)
  }

  /** Ready -> set aside, or parked. Takes the first messages of `source`, because no member is fit for them now. */
  add(source: Source, need: Need): void {
    const { attempts, jobs, locks, ready, suspects } = this.#states
    const slice = source.slices[0]!
    const count = slice.countWhile(
      (offset) =>
        jobs.kindAt(offset) === need.kind &&
        suspects.limitOf(offset) === need.suspectLimit &&
        jobs.holdOf(offset) === need.hold,
    )
    if ((locks.isOrdered || count < slice.count) && this.#port.readable) slice.open(this.#port.readable)
    const { batch, topic } = slice
    const all = Number.MAX_SAFE_INTEGER
    if (source instanceof TenantTurn) ready.tenantQueues!.skip(source)
    const taken =
      source instanceof TenantTurn
        ? this.#checks.admit(slice, slice.take(1, all), source.isNew)
        : this.#states.take(source, count, all)
    const ranges = shifted(taken, baseOffsetOf(batch))
    if (ranges.length === 0) return
    if (need.hold === 'disk') jobs.handleHeldForDisk((batch.byteLength * countOf(ranges)) / recordCountOf(batch))
    // With tenants, the message waits in its tenant's queue, unless its topic has left the group.
    const keepsTurn = source instanceof TenantTurn && this.#port.topics().levelOf(topic) >= 0
    if (keepsTurn) ready.tenantQueues!.setAside(source, need, ranges[0]!)
    else this.#byNeed.add(need, ranges)
    for (const offset of jobs.rules.ownsMessages ? offsetsOf(ranges) : [])
      if (attempts.has(offset)) this.#retries.add(offset)
    const holdsKeys = this.#port.topics().holdsKeys(topic, this.#port.context.delivery.nowMs)
    for (const [from, to] of pairsOf(ranges))
      if (holdsKeys) locks.leave(from, to)
      else locks.forget(from, to)
  }

  /** Set aside -> ready, when no other redelivery is ready. @returns whether any became ready */
  resume(wants: Wants): boolean {
    return this.#byNeed.count > 0 && !this.#states.ready.hasRedeliveries && this.#makeReady(wants)
  }

  /** Like {@link resume}, at any time, for the jobs that the one at `offset` must not pass. */
  resumeBefore(offset: number, wants: Wants): boolean {
    return this.#byNeed.count > 0 && this.#states.jobs.rules.ownsMessages && this.#makeReady(wants, offset)
  }

  /** Set aside -> ready, for all messages. Those for which no member is fit are set aside again. */
  resumeAll(): void {
    this.#makeReady({ countOf: () => Number.POSITIVE_INFINITY, kinds: () => undefined })
  }

  #makeReady(wants: Wants, before?: number): boolean {
    const ranges = this.#byNeed.take(wants, before)
    for (const [from, to] of pairsOf(ranges)) this.#states.ready.addReleased(from, to)
    return ranges.length > 0
  }

  /** Whether the message is set aside, or waits for its tenant's turn to be dispatched again. */
  has(offset: number): boolean {
    return this.#byNeed.has(offset) || this.#states.ready.tenantQueues?.tenantOfAgain(offset) !== undefined
  }

  /** Number of a queue's jobs that are set aside, or held back: a new leader does that with all that were set aside. */
  get jobCount(): number {
    const { inherited, jobs, ready } = this.#states
    if (!jobs.rules.ownsMessages) return 0
    return this.#byNeed.count + (ready.tenantQueues?.asideCount ?? 0) + inherited.heldBack.count
  }

  /** Number of those that the log lists as waiting, because they have had an attempt. @internal */
  get retryCount(): number {
    return this.#retries.size
  }

  /** Notes that these messages are no longer set aside. @returns `ranges` */
  handleTaken(ranges: number[]): number[] {
    if (this.#retries.size > 0) for (const offset of offsetsOf(ranges)) this.#retries.delete(offset)
    return ranges
  }

  /** Takes a message out, unless it waits in its tenant's queue. @returns whether it did */
  delete(offset: number): boolean {
    return this.#byNeed.delete(offset)
  }

  /** Forgets the messages in [from, to), which are done or dead. */
  forget(from: number, to: number): void {
    deleteOffsets(this.#retries, from, to)
  }
}
