import {
  GomqError,
  isBulk,
  isJobsFull,
  jobTraitsOf,
  NO_OFFSET,
  nounsOf,
  type Offset,
  PacketType,
  type Suspension,
  type SuspensionTerms,
  TRANSACTION_BATCHES_MAX,
  type TransactedPacket,
  type TransactionAck,
  type TransactPacket,
} from '@gomq/protocol'
import { Principal } from '../access/principal.js'
import { type Reply, recordsOf } from '../calls/reply.js'
import { countOf } from '../collections/flat-ranges.js'
import type { Connection } from '../connections/connection.js'
import { runFenced } from '../connections/fenced-request.js'
import type { EngineContext } from '../context/engine-context.js'
import { answerErrors } from '../context/late-errors.js'
import type { IdFilter } from '../dedupe/id-filter.js'
import type { Subscription } from '../delivery/subscription.js'
import type { ConsumerGroups, Membership } from '../groups/consumer-groups.js'
import type { GroupCoordinator } from '../groups/group-coordinator.js'
import type { AddedBatch, HttpSuspension } from '../job-table/job-port.js'
import type { JobBatch } from '../jobs/adding/job-batch.js'
import type { CheckedJobs, JobEnqueuer } from '../jobs/adding/job-enqueuer.js'
import type { JobSuspender } from '../jobs/flows/job-suspender.js'
import type { PublishHandler } from '../publishing/publish-handler.js'
import type { PublisherRecorder } from '../publishing/publisher-recorder.js'
import { checkTransactionSize } from '../publishing/transaction-limits.js'
import { unappliedIn } from '../state/groups/setting-authors.js'
import type { Job } from '../state/jobs/job.js'
import type { AckHandler } from './ack-handler.js'
import { RefusedCalls } from './refused-calls.js'

/** Where the messages of a transaction are stored. */
export type Stored = Pick<TransactedPacket, 'baseOffsets' | 'duplicates' | 'knownJobs'>

/** A TRANSACT, or what a caller without a connection asks in its place. */
type Checked = Omit<TransactPacket, 'type' | 'requestId' | 'suspensions'> & {
  readonly suspensions?: readonly (SuspensionTerms & { readonly subscriptionId?: number })[] | null | undefined
}

/** Messages of a group that a transaction settles. */
interface HeldMessages extends TransactionAck, Membership {
  readonly isSuspension?: boolean
}

/**
 * Handles TRANSACT. Stores batches atomically with their publisher's acknowledgements, which may be for groups or for
 * the publisher's own durable subscriptions.
 */
export class TransactionHandler {
  readonly #context: EngineContext
  readonly #publishHandler: PublishHandler
  readonly #ackHandler: AckHandler
  readonly #consumerGroups: ConsumerGroups
  readonly #publisherRecorder: PublisherRecorder
  readonly #filter: IdFilter
  readonly #enqueuer: JobEnqueuer
  readonly #suspender: JobSuspender
  readonly #refused: RefusedCalls

  constructor(
    context: EngineContext,
    publishHandler: PublishHandler,
    ackHandler: AckHandler,
    consumerGroups: ConsumerGroups,
    publisherRecorder: PublisherRecorder,
    filter: IdFilter,
    enqueuer: JobEnqueuer,
    suspender: JobSuspender,
  ) {
    this.#suspender = suspender
    this.#enqueuer = enqueuer
    this.#refused = new RefusedCalls(context)
    this.#context = context
    this.#publishHandler = publishHandler
    this.#ackHandler = ackHandler
    this.#consumerGroups = consumerGroups
    this.#publisherRecorder = publisherRecorder
    this.#filter = filter
  }

  /** @throws GomqError  nothing of the transaction is stored */
  transact(connection: Connection, packet: TransactPacket, nowMs: number): void {
    if (packet.batches.length === 0 && settledBy(packet).every(({ messages }) => messages.length === 0))
      throw new GomqError('INVALID_ARGUMENT', 'the transaction is empty')
    // Repeats all checks, because the client may have lost a permission or a subscription meanwhile.
    const again = () => this.transact(connection, packet, this.#context.delivery.nowMs)
    if (this.#defers(connection, packet, again)) return
    const { requestId } = packet
    const { epoch, durability } = this.#context.options
    // The answer is made before the settings that this request has added are committed.
    const groups = { get: (name: string) => this.#consumerGroups.records.latestSettings(name) }
    const unapplied = () => (packet.jobs ? unappliedIn(groups, packet.jobs) : undefined)
    const answerOf = (stored: Stored) => ({
      type: PacketType.TRANSACTED,
      requestId,
      ...stored,
      epoch,
      durability,
      unapplied: unapplied() ?? null,
    })
    this.#context.calls.once(connection, packet, answerOf, (reply) =>
      this.#refused.watch(connection, packet, () =>
        runFenced(connection, packet.fence, () => this.#store(connection, packet, nowMs, reply)),
      ),
    )
  }

  /**
   * Adds the jobs of one batch, for a caller without a connection. The caller has checked the permission to publish.
   * @param reply  called when they have committed
   * @throws GomqError  nothing is stored
   */
  addJobs(
    principal: Principal,
    added: Omit<JobBatch, 'topic'> | readonly Omit<JobBatch, 'topic'>[],
    nowMs: number,
    reply: Reply<Stored>,
    marks: Pick<TransactPacket, 'isFollowUp' | 'isUrgent' | 'addedBy'> = {},
  ): void {
    const { given, checked } = this.#checkAdded(principal, [added].flat(), marks, nowMs)
    const { records } = this.#consumerGroups
    records.flushIfTooLargeFor(
      given.map(({ batch }) => batch),
      nowMs,
    )
    const { batches, baseOffsets, knownJobs, ...filtered } = this.#enqueuer.filter(
      principal,
      given,
      checked,
      { ...marks, heldMs: 0 },
      nowMs,
    )
    const stored = { baseOffsets, knownJobs }
    if (batches.length === 0) return this.#context.queue.whenCommitted(() => reply(stored))
    const answer = () => {
      filtered.handleCommitted()
      reply(stored)
    }
    records.write(batches, nowMs, answer, [...filtered.records, ...recordsOf(reply, stored)])
  }

  /** See `JobPort.prepareSuspension`. @internal */
  prepareSuspension(
    principal: Principal,
    group: string,
    offset: number,
    { added, ...terms }: HttpSuspension,
  ): () => void {
    const { nowMs } = this.#context.delivery
    const marks = { isFollowUp: true, addedBy: { group, offsets: [offset] } }
    const { given, checked } = this.#checkAdded(principal, added, { ...marks, suspensions: [terms] }, nowMs)
    const suspend = this.#suspender.prepare(principal, [{ ...terms, group, offset }], checked)
    return () => {
      const filtered = this.#enqueuer.filter(principal, given, checked, { ...marks, heldMs: 0 }, nowMs)
      const records = [...filtered.records, ...suspend()]
      this.#consumerGroups.records.write(filtered.batches, nowMs, filtered.handleCommitted, records)
    }
  }

  /** Checks the jobs of a caller without a connection. Follow-up jobs that find no capacity are promoted. */
  #checkAdded(principal: Principal, all: readonly AddedBatch[], marks: Partial<Checked>, nowMs: number) {
    const request = { ...marks, acks: [], ids: all.map(({ ids }) => ids), jobs: all.map(({ jobs }) => jobs) }
    try {
      return this.#check(principal, undefined, { ...request, batches: all.map(({ batch }) => batch) }, nowMs)
    } catch (error) {
      const running = marks.addedBy && this.#context.jobs.ofMessage(marks.addedBy.group, marks.addedBy.offsets[0]!)
      if (!running || !isJobsFull((error as Error).message) || !all.every(({ promoted }) => promoted)) throw error
      const batches = all.map((each) => each.promoted!(jobTraitsOf(running.attributes.topic).priority ?? 0))
      return this.#check(principal, undefined, { ...request, batches, isUrgent: true }, nowMs)
    }
  }

  /** Checks the batches with their ids and jobs, and the size of the unit. */
  #check(
    principal: Principal,
    connection: Connection | undefined,
    { acks, batches, ids, jobs, results, call, fence, isFollowUp, isUrgent, addedBy, suspensions }: Checked,
    nowMs: number,
  ): { readonly given: JobBatch[]; readonly checked: CheckedJobs | undefined } {
    for (const [what, list] of [['ids', ids] as const, ['jobs', jobs] as const])
      if (list != null && list.length !== batches.length)
        throw new GomqError(
          'INVALID_ARGUMENT',
          `the transaction has ${batches.length} batches and ${what} for ${list.length}`,
        )
    const given = this.#publishHandler
      .checkTogether(connection, batches, (i) => jobs?.[i] != null, principal.user ?? null)
      .map(({ batch, topic }, i) => ({
        batch,
        topic,
        ids: ids?.[i] ?? null,
        jobs: jobs?.[i] ?? null,
        delays: jobs?.[i]?.columns?.delays,
        isRelayed: fence != null,
        isFormChecked: this.#publishHandler.checkedAhead.delete(batch),
      }))
    checkTransactionSize(given, { jobs, results, suspensions }, this.#context.options.limits)
    this.#filter.check(given, principal.user ?? null, nowMs, isBulk(jobs))
    const request = { heldMs: call?.heldMs ?? 0, hasAcks: acks.length > 0, connection, isFollowUp, isUrgent, addedBy }
    // The search for a cycle needs to know each duplicate before anything is changed.
    const isAcked = suspensions?.length
      ? ({ attributes, offset }: Job) => this.#isAmong(connection!, acks, attributes.group, offset)
      : undefined
    const settlesIn = (group: string) =>
      [...acks, ...(suspensions ?? [])].some(
        ({ subscriptionId }) =>
          connection && this.#consumerGroups.membershipOf(connection, subscriptionId!)?.coordinator.name === group,
      )
    return { given, checked: this.#enqueuer.check(principal, given, { ...request, isAcked, settlesIn }, nowMs) }
  }

  #isAmong(connection: Connection, acks: readonly TransactionAck[], group: string, offset: number): boolean {
    return acks.some(
      ({ subscriptionId, messages }) =>
        this.#consumerGroups.membershipOf(connection, subscriptionId)?.coordinator.name === group &&
        messages.some((from, i) => i % 3 === 1 && from <= offset && offset < messages[i + 1]!),
    )
  }

  /** @throws GomqError  as {@link #checkHeld}, and INVALID_ARGUMENT */
  #checkSuspended(connection: Connection, { acks, suspensions }: TransactPacket) {
    return (suspensions ?? []).map((suspension) => {
      const held = this.#checkHeld(connection, ackOf(suspension))
      const group = held.coordinator.name
      if (this.#isAmong(connection, acks, group, suspension.offset))
        throw new GomqError('INVALID_ARGUMENT', 'the transaction both acknowledges and suspends a job')
      return { ...held, ...suspension, group, isSuspension: true }
    })
  }

  #store(connection: Connection, packet: TransactPacket, nowMs: number, reply: Reply<Stored>): void {
    const { ids, call, isRepeated, results, addedBy } = packet
    const principal = new Principal(this.#context.authorizer, connection.identity)
    const { given, checked } = this.#check(principal, connection, packet, nowMs)
    const own = new Map<Subscription, readonly number[]>()
    const ofGroups: TransactionAck[] = []
    for (const ack of packet.acks) {
      const subscription = connection.subscriptions.get(ack.subscriptionId)
      if (subscription === undefined) ofGroups.push(ack)
      else own.set(subscription, [...(own.get(subscription) ?? []), ...ack.messages])
    }
    const suspended = this.#checkSuspended(connection, packet)
    if (isRepeated && own.size + suspended.length === 0 && this.#confirm(connection, ofGroups, given.length, reply))
      return
    const done = [...ofGroups.map((ack) => this.#checkHeld(connection, ack)), ...suspended]
    for (const [subscription, ranges] of own) this.#ackHandler.checkTransacted(subscription, ranges)
    const prepared = suspended.length > 0 ? this.#suspender.prepare(principal, suspended, checked) : undefined
    this.#refused.storeBefore(connection, packet, nowMs)
    for (const { batch } of given) this.#publisherRecorder.sign(batch, connection, nowMs)
    const { records } = this.#consumerGroups
    // The records of a large bulk leave no capacity for others in their control batch.
    if (done.length > 0 || given.length > TRANSACTION_BATCHES_MAX) records.flush(nowMs)
    else records.flushIfTooLargeFor(packet.batches, nowMs)
    // If the next message of a key went out before the commit, a crash could let its transaction be stored first.
    const holds = done
      .filter(({ coordinator }) => coordinator.messages.locks.isOrdered)
      .map(({ coordinator, messages }) => ({
        coordinator,
        release: coordinator.messages.locks.holdKeys(messages.filter((_, i) => i % 3 > 0)),
      }))
    for (const { coordinator, member, messages, isSuspension } of done) {
      const settled = {
        outcome: 'done',
        messages,
        delayMs: null,
        reason: null,
        requestId: 0,
        results,
        isSuspension,
      } as const
      coordinator.outcomeHandler.settle(member, settled, nowMs)
      this.#consumerGroups.dispatchLater(coordinator)
    }
    const cursors = [...own].map(([subscription, ranges]) => this.#ackHandler.takeTransacted(subscription, ranges))
    const filtered = this.#enqueuer.filter(principal, given, checked, { heldMs: call?.heldMs ?? 0, addedBy }, nowMs)
    const { baseOffsets, duplicates, knownJobs } = filtered
    const stored = {
      baseOffsets,
      duplicates: ids == null ? null : duplicates,
      knownJobs: knownJobs.length === 0 ? null : knownJobs,
    }
    const more = [...cursors, ...filtered.records, ...(prepared?.() ?? []), ...recordsOf(reply, stored)]
    // Only duplicates, of a client that wants no answer remembered.
    if (filtered.batches.length + more.length + done.length === 0)
      return this.#context.queue.whenCommitted(() => reply(stored))
    const answer = () => {
      filtered.handleCommitted()
      reply(stored)
      for (const { coordinator, release } of holds) {
        release()
        this.#consumerGroups.dispatchLater(coordinator)
      }
    }
    records.write(filtered.batches, nowMs, answer, more)
    for (const { batch, topic } of filtered.batches)
      this.#context.liveTopics.handlePublished(batch, topic, connection.clientId, nowMs)
  }

  /** Whether the transaction must wait for a pending change, a cancellation or a key. If so, it calls `again`. */
  #defers(connection: Connection, packet: TransactPacket, again: () => void): boolean {
    const later = () => answerErrors(this.#context, connection.id, packet.requestId, again)
    const { state, queue } = this.#context
    const isUnread = ({ subscriptionId, offset }: Suspension) =>
      this.#consumerGroups
        .membershipOf(connection, subscriptionId)
        ?.coordinator.holders.claims.knowsKeyOf(offset, later) === false
    if (packet.suspensions?.some(isUnread)) return true
    return settledBy(packet).some(({ subscriptionId, messages }) => {
      const coordinator = this.#consumerGroups.membershipOf(connection, subscriptionId)?.coordinator
      if (coordinator === undefined) return false
      // A refusal lets the client give the message up, so the cancellation must be safe first.
      const cancelled = cancelledAmong(coordinator, messages)
      if (cancelled === undefined || state.cancelled.of(coordinator.name)?.has(cancelled))
        return this.#consumerGroups.records.defers(coordinator.name, later)
      queue.whenCommitted(later)
      return true
    })
  }

  /**
   * Checks that the connection still holds the messages.
   * @throws GomqError NO_SUCH_SUBSCRIPTION, MESSAGE_REASSIGNED, JOB_CANCELLED
   */
  #checkHeld(connection: Connection, { subscriptionId, messages }: TransactionAck): HeldMessages {
    const membership = this.#consumerGroups.membershipOf(connection, subscriptionId)
    if (membership === undefined)
      throw new GomqError(
        'NO_SUCH_SUBSCRIPTION',
        `subscription ${subscriptionId} of the connection is not one of a group`,
      )
    const { revoked } = membership.coordinator.messages
    const { message, consumer } = nounsOf(membership.coordinator.name)
    for (let i = 0; i < messages.length; i += 3)
      if (
        !membership.member.holds(messages[i]!, messages[i + 1]!, messages[i + 2]!) ||
        (!revoked.isEmpty && revoked.among(messages.slice(i + 1, i + 3)).length > 0)
      )
        throw new GomqError(
          'MESSAGE_REASSIGNED',
          `the ${message} at offset ${messages[i + 1]} is not with this ${consumer} any more; nothing of the transaction is stored`,
        )
    const cancelled = cancelledAmong(membership.coordinator, messages)
    if (cancelled !== undefined)
      throw new GomqError(
        'JOB_CANCELLED',
        `the ${message} at offset ${cancelled} is cancelled; nothing of the transaction is stored`,
      )
    return { ...membership, subscriptionId, messages }
  }

  /**
   * Answers a repeated TRANSACT whose answer is not remembered. The first one was stored if the messages that it
   * acknowledges are done, and no other consumer has settled them.
   * @returns false if the first TRANSACT was not stored
   * @throws GomqError OUTCOME_UNKNOWN  only an earlier leader knew whether it was stored
   */
  #confirm(connection: Connection, acks: readonly TransactionAck[], batchCount: number, reply: Reply<Stored>): boolean {
    if (acks.length === 0) return false
    let isSure = true
    let group: string | undefined
    for (const { subscriptionId, messages } of acks) {
      const membership = this.#consumerGroups.membershipOf(connection, subscriptionId)
      const member = membership?.member
      group ??= membership?.coordinator.name
      for (let i = 0; i < messages.length; i += 3) {
        const [dispatchId, from, to] = messages.slice(i, i + 3) as [number, number, number]
        if (member === undefined || countOf(member.answeredWithin(dispatchId, from, to)) < to - from) return false
        isSure &&= member.isAnswerSure(dispatchId)
      }
    }
    if (!isSure)
      throw new GomqError(
        'OUTCOME_UNKNOWN',
        `the ${nounsOf(group).message}s of the transaction are done; only the previous leader knew whether the transaction was stored or another ${nounsOf(group).consumer} finished them`,
      )
    this.#context.queue.whenCommitted(() => reply({ baseOffsets: Array<Offset>(batchCount).fill(NO_OFFSET) }))
    return true
  }
}

/** The messages that a transaction acknowledges, or whose jobs it suspends. */
function settledBy({ acks, suspensions }: TransactPacket): readonly TransactionAck[] {
  return suspensions ? [...acks, ...suspensions.map(ackOf)] : acks
}

function ackOf({ subscriptionId, dispatchId, offset }: Suspension): TransactionAck {
  return { subscriptionId, messages: [dispatchId, offset, offset + 1] }
}

/** The first cancelled message among these triples of dispatch, first offset and end. */
function cancelledAmong(coordinator: GroupCoordinator, triples: readonly number[]): number | undefined {
  for (let i = 0; i < triples.length; i += 3)
    // A member holds no longer range, so the rest is refused for that reason.
    for (
      let offset = triples[i + 1]!;
      offset < Math.min(triples[i + 2]!, triples[i + 1]! + coordinator.holders.inWork);
      offset++
    )
      if (coordinator.messages.isCancelled(offset)) return offset
  return undefined
}
