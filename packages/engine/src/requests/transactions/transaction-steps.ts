import { GomqError, isBulk, TRANSACTION_BATCHES_MAX } from '@gomq/protocol'
import { type Reply, recordsOf } from '../../calls/reply.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { IdFilter } from '../../dedupe/id-filter.js'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import type { JobBatch } from '../../jobs/adding/job-batch.js'
import type { CheckedJobs, FilteredJobs, JobEnqueuer } from '../../jobs/adding/job-enqueuer.js'
import type { JobSuspender } from '../../jobs/flows/job-suspender.js'
import { type PublishHandler, publisherKeyOf } from '../../publishing/publish-handler.js'
import type { PublisherRecorder } from '../../publishing/publisher-recorder.js'
import { checkTransactionSize } from '../../publishing/transaction-limits.js'
import type { ControlRecord } from '../../state/control-record.js'
import type { Job } from '../../state/jobs/job.js'
import type { AckHandler } from '../ack-handler.js'
import type { ResolvedAcks, Stored, Transaction } from './transaction.js'

interface TransactionParts {
  readonly publishHandler: PublishHandler
  readonly publisherRecorder: PublisherRecorder
  readonly ackHandler: AckHandler
  readonly consumerGroups: ConsumerGroups
  readonly idFilter: IdFilter
  readonly enqueuer: JobEnqueuer
  readonly suspender: JobSuspender
}

/** A transaction that has passed all checks. It is valid only within the step of the engine that has made it. */
export interface TransactionPlan {
  readonly transaction: Transaction
  readonly batches: readonly JobBatch[]
  /**
   * The new jobs, each with the job that it repeats. Undefined: there are none, or `#dropDuplicates` must search again,
   * because an acknowledgement may free a `unique` name.
   */
  readonly jobs: CheckedJobs | undefined
  readonly acks: ResolvedAcks
  /** Makes the jobs wait for their children. Undefined: the transaction suspends no job. */
  readonly suspend: (() => readonly ControlRecord[]) | undefined
}

/**
 * Stores new messages and jobs in one atomic unit with acknowledgements and suspensions. Every transaction takes these
 * steps, whether it comes from `mq.transaction()`, `queue.add`, `job.suspend`, the outbox, HTTP or SQS.
 */
export class TransactionSteps {
  readonly #context: EngineContext
  readonly #parts: TransactionParts

  constructor(context: EngineContext, parts: TransactionParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * The steps that may refuse. They store no message, and end no attempt. But `admitJobs` creates the queues of new
   * jobs, and may record the size of a full backlog. So a refused transaction can leave an empty queue.
   * @throws GomqError
   */
  plan(transaction: Transaction, nowMs: number): TransactionPlan {
    const batches = this.#validateBatches(transaction, nowMs)
    const jobs = this.#admitJobs(transaction, batches, nowMs)
    const acks = transaction.acks.resolve()
    const suspend = this.#planSuspensions(transaction, acks, jobs)
    return { transaction, batches, jobs, acks, suspend }
  }

  /**
   * The steps that change the broker's state. None of them refuses.
   * @param reply  called when all has committed
   */
  apply(plan: TransactionPlan, nowMs: number, reply: Reply<Stored>): void {
    this.#notePublisher(plan, nowMs)
    this.#flushEarlierChanges(plan, nowMs)
    const freeKeys = this.#holdKeys(plan.acks)
    const cursors = this.#settle(plan.acks, nowMs)
    const fresh = this.#dropDuplicates(plan, nowMs)
    const suspensions = plan.suspend?.() ?? []
    const stored = { baseOffsets: fresh.baseOffsets, duplicates: fresh.duplicates, knownJobs: fresh.knownJobs }
    const records = [...cursors, ...fresh.records, ...suspensions, ...recordsOf(reply, stored)]
    this.#append(plan, fresh.batches, records, nowMs, () => {
      fresh.handleCommitted()
      reply(stored)
      freeKeys()
    })
  }

  /**
   * Checks the form and size of the batches, the permission to publish them, and the capacity for their `dedupeId`s.
   */
  #validateBatches({ principal, connection, content }: Transaction, nowMs: number): JobBatch[] {
    const { publishHandler, idFilter } = this.#parts
    const { ids, jobs, fence } = content
    for (const [what, list] of [['ids', ids] as const, ['jobs', jobs] as const])
      if (list != null && list.length !== content.batches.length)
        throw new GomqError(
          'INVALID_ARGUMENT',
          `the transaction has ${content.batches.length} batches and ${what} for ${list.length}`,
        )
    const batches = publishHandler
      .checkTogether(connection, content.batches, (i) => jobs?.[i] != null, principal.user ?? null)
      .map(({ batch, topic }, i) => ({
        batch,
        topic,
        ids: ids?.[i] ?? null,
        jobs: jobs?.[i] ?? null,
        delays: jobs?.[i]?.columns?.delays,
        isRelayed: fence != null,
        isFormChecked: publishHandler.checkedAhead.delete(batch),
      }))
    checkTransactionSize(batches, content, this.#context.options.limits)
    idFilter.check(batches, principal.jobOwner, nowMs, isBulk(jobs))
    return batches
  }

  /** Checks the new jobs with their children and `unique` names, books capacity for them, and creates their queues. */
  #admitJobs({ principal, connection, content, acks }: Transaction, batches: JobBatch[], nowMs: number) {
    const { call, isFollowUp, isUrgent, addedBy, suspensions } = content
    // An acknowledged job frees its `unique` name. Usually `dropDuplicates` sees that later, but a suspension's search
    // for a cycle must know each duplicate now.
    const isAcked = suspensions?.length
      ? ({ attributes, offset }: Job) => acks.acknowledges(attributes.group, offset)
      : undefined
    const settlesIn = (group: string) => acks.settlesIn(group)
    const [heldMs, hasAcks] = [call?.heldMs ?? 0, !acks.acknowledgesNothing]
    const request = { heldMs, hasAcks, isAcked, settlesIn, connection, isFollowUp, isUrgent, addedBy }
    return this.#parts.enqueuer.check(principal, batches, request, nowMs)
  }

  /** Checks that each suspended job may wait for its children, and would not wait for itself. */
  #planSuspensions({ principal }: Transaction, { suspended }: ResolvedAcks, jobs: CheckedJobs | undefined) {
    return suspended.length > 0 ? this.#parts.suspender.prepare(principal, suspended, jobs) : undefined
  }

  /** Writes into each batch which client has published it, for a message's history. */
  #notePublisher({ transaction: { connection }, batches }: TransactionPlan, nowMs: number): void {
    if (connection !== undefined)
      for (const { batch } of batches) this.#parts.publisherRecorder.sign(batch, connection, nowMs)
  }

  /**
   * Outcomes that other requests have left unwritten share the next atomic unit, which saves a sync. This appends them
   * first if the unit could get too large: results, and the records of a large bulk, may fill it alone.
   */
  #flushEarlierChanges({ transaction, batches, acks }: TransactionPlan, nowMs: number): void {
    const { records } = this.#parts.consumerGroups
    if (acks.held.length > 0 || batches.length > TRANSACTION_BATCHES_MAX) records.flush(nowMs)
    else records.flushIfTooLargeFor(transaction.content.batches, nowMs)
  }

  /**
   * Keeps the next message of each key waiting. If it started before the commit, a crash could let its transaction be
   * stored, and not this one.
   * @returns a function that frees the keys
   */
  #holdKeys({ held }: ResolvedAcks): () => void {
    const ordered = held.filter(({ coordinator }) => coordinator.messages.locks.isOrdered)
    const frees = ordered.map(({ coordinator, ranges }) => coordinator.messages.locks.holdKeys(ranges))
    return () => {
      for (const free of frees) free()
      for (const { coordinator } of ordered) this.#parts.consumerGroups.dispatchLater(coordinator)
    }
  }

  /** Ends the attempts, and moves the durable subscriptions on. @returns the records of their new positions */
  #settle({ held, ofSubscriptions }: ResolvedAcks, nowMs: number): ControlRecord[] {
    const { consumerGroups, ackHandler } = this.#parts
    for (const messages of held) {
      messages.settle(nowMs)
      consumerGroups.dispatchLater(messages.coordinator)
    }
    return Array.from(ofSubscriptions, ([subscription, ranges]) => ackHandler.takeTransacted(subscription, ranges))
  }

  /** Leaves out what repeats a job's id, a `unique` name or a `dedupeId`, and makes the records of the other jobs. */
  #dropDuplicates(
    { transaction: { principal, content }, batches, jobs }: TransactionPlan,
    nowMs: number,
  ): FilteredJobs {
    const sender = { heldMs: content.call?.heldMs ?? 0, addedBy: content.addedBy }
    return this.#parts.enqueuer.filter(principal, batches, jobs, sender, nowMs)
  }

  /** Appends one atomic unit. The groups add the records of the attempts that `settle` has ended. */
  #append(
    { transaction: { principal, connection }, acks }: TransactionPlan,
    batches: FilteredJobs['batches'],
    records: readonly ControlRecord[],
    nowMs: number,
    onCommit: () => void,
  ): void {
    const { queue, liveTopics } = this.#context
    // Only duplicates. The answer still waits, because their originals may not have committed.
    if (batches.length + records.length + acks.held.length === 0) return queue.whenCommitted(onCommit)
    this.#parts.consumerGroups.records.write(batches, nowMs, onCommit, records)
    const publisher = publisherKeyOf(connection, principal.user ?? null)
    for (const { batch, topic } of batches) liveTopics.handlePublished(batch, topic, publisher, nowMs)
  }
}
