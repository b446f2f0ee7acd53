import { filterRanges, offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import type { InheritedMessages } from '../holders/inherited-messages.js'
import type { LeaseKind } from '../holders/leases.js'
import type { AsideMessages } from './aside-messages.js'
import type { MessageCommands } from './message-commands.js'
import type { MessageParts } from './message-parts.js'
import type { MessageProgress } from './message-progress.js'
import type { MessageStatesPort } from './message-states-port.js'
import type { PrivateParts } from './private-parts.js'
import { recover } from './recovery.js'

interface States extends MessageParts {
  readonly aside: AsideMessages
  readonly commands: MessageCommands
  readonly inherited: InheritedMessages
  readonly progress: MessageProgress
  load(steps: Generator<void>): void
  lease(ranges: readonly number[], untilMs: number, kind: LeaseKind): void
}

/**
 * Takes over the unfinished messages of a group: from an earlier leader, from earlier settings, or from before a seek.
 * See `MessageStates`.
 */
export class MessageTakeover {
  readonly #states: States
  readonly #port: MessageStatesPort
  readonly #parts: PrivateParts

  constructor(states: States, port: MessageStatesPort, parts: PrivateParts) {
    this.#states = states
    this.#port = port
    this.#parts = parts
  }

  /** Begins to load the unfinished messages that the log lists. Called once. */
  start(): void {
    this.#setOrder([], [this.#recover()])
  }

  *#recover(): Generator<void> {
    const { delivery, jobPort } = this.#port.context
    const hasRefused = yield* recover(this.#parts.group, this.#states, this.#parts.retries, delivery)
    // This leader may have the capacity that an earlier one lacked.
    if (hasRefused && !jobPort.isNearlyFull()) yield* this.#states.commands.retryRefusedInSteps()
  }

  /** New -> ready, for messages that an earlier leader may have dispatched without a record. Members can claim them. */
  handleUnrecorded(...range: [from: number, to: number]): void {
    const { jobs, locks, ready } = this.#states
    const open = this.#port.hasCancelled(...range)
      ? filterRanges(this.#parts.checks.withoutAdopted(0, range), (offset) => !jobs.isObsolete(offset, true))
      : range
    for (const [from, to] of pairsOf(open)) {
      ready.addReleased(from, to)
      this.#parts.pending.open(from, to)
      locks.lineUp(from, to)
    }
    this.#port.roster.recordFirst()
  }

  /**
   * Waiting, ready, parked or set aside -> in work. Gives a message back to a member that got it from an earlier
   * leader, or that was away for so long that the message was requeued.
   * @param attempt  the attempt that the member processes
   * @returns whether the message was free
   */
  claim(offset: number, attempt: number): boolean {
    const { attempts, leases, locks, ready, suspects } = this.#states
    leases.end(offset, offset + 1, this.#port.context.delivery.nowMs)
    const tenant = ready.tenantQueues?.tenantOfAgain(offset)
    // The member has seen `attempt - 1` failures. The log may count fewer, or one more if the message has a lease. So a
    // count of up to `attempt` is accepted.
    if (attempt < 1 || attempts.failuresOf(offset) > attempt || !this.#parts.takeOut(offset)) return false
    locks.enter(offset)
    if (tenant !== undefined) ready.tenantQueues!.inWork.learn(offset, tenant.name)
    this.#parts.retries.released.delete(offset)
    attempts.handleClaimed(offset, attempt)
    if (!attempts.hasCrashed(offset)) suspects.remove(offset, offset + 1)
    leases.handleClaimed(offset)
    return true
  }

  /**
   * Called when the topics, priorities, tenants or order of the group have changed. It goes on from its positions in
   * the log, which must list all unfinished messages.
   * @param held  half-open ranges of the messages that members hold
   */
  restart(held: readonly number[]): void {
    const { locks, progress, ready } = this.#states
    const { back, group } = this.#parts
    const inWork = ready.tenantQueues?.inWork.ranges ?? held
    progress.handleRestart()
    ready.restart(group.positions, undefined)
    for (const [from, to] of pairsOf(inWork)) ready.tenantQueues?.inWork.start(from, to)
    if (!back.isEmpty) this.#states.load(back.refileAll())
    if (locks.isOrdered || this.#port.settings().orderBy !== 'none') this.#setOrder(held)
  }

  /**
   * Begins or ends the order of keys. The messages of a topic that has returned line up by their keys again.
   * @param before  work that must end first
   */
  #setOrder(held: readonly number[], before: readonly Generator<void>[] = []): void {
    const { aside, locks, revoked } = this.#states
    aside.resumeAll()
    // No progress is recorded while a change is pending, so the group still lists what has ended meanwhile.
    const steps = locks.setOrder(held, revoked.among(held), this.#parts.pending.finished)
    this.#parts.loadNow([...before, ...steps])
  }

  /**
   * New -> in work, for messages whose handlers may still run after a seek.
   * @param held       half-open ranges of the cancelled ones that members hold
   * @param inherited  the cancelled ones of members that have not returned to this leader
   * @param revoked    the others
   * @param untilMs    the end of the leases of the cancelled ones
   */
  adopt(held: readonly number[], inherited: readonly number[], revoked: readonly number[], untilMs: number): void {
    const { attempts, jobs, locks } = this.#states
    this.#states.revoked.add(revoked)
    for (const [from, to] of pairsOf([...held, ...inherited])) this.#parts.pending.open(from, to)
    for (const offset of offsetsOf([...held, ...inherited, ...revoked])) {
      locks.lineUp(offset, offset + 1)
      locks.enter(offset)
    }
    for (const offset of offsetsOf(held)) attempts.hold(offset, jobs.attemptAt(offset) - 1, false)
    this.#states.lease(held, untilMs, 'started')
    for (const offset of offsetsOf(inherited)) this.#states.inherited.renewLease(offset, untilMs)
  }
}
