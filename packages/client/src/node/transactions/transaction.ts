import {
  Attribute,
  type Crc32,
  type Epoch,
  GomqError,
  isOfQueue,
  type Offset,
  type Random,
  validateGroupName,
} from '@gomq/protocol'
import { outcomesOf } from '../../session/publishing/batch-ids.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { Transacted } from '../../session/publishing/transactions.js'
import type { Group } from '../groups/group.js'
import { type AckOptions, GroupMessage, resultIn } from '../groups/group-message.js'
import { WatchedCall } from '../groups/watched-call.js'
import { Job, type JobCommit, type JobPort } from '../jobs/job.js'
import { type JobOptions, type JobRequest, jobRequest } from '../jobs/job-options.js'
import { type SuspendOptions, suspensionOf } from '../jobs/suspend-options.js'
import * as internal from '../member-keys.js'
import { checkExtraOptions } from '../options/extra-options.js'
import type { PublishOptions } from '../options/options.js'
import { TransactionBatches, type TransactionContent } from '../publishing/transaction-batches.js'
import type { AddedJob, JobKinds } from '../queues/job-kinds.js'
import type { QueueJob } from '../queues/queue-job.js'
import {
  checkJob,
  type QueueJobOptions,
  type QueueOf,
  type QueueTarget,
  queueJobRequest,
} from '../queues/queue-options.js'
import type { Message } from '../subscribing/message.js'
import type { Checkpoint } from '../typed/arrived.js'
import type { SchemaInput, StandardSchema } from '../typed/standard-schema.js'
import type { TypedJobArguments, ValueMustMatchTheSchema } from '../typed/typed-job-arguments.js'
import { TypedMessage } from '../typed/typed-message.js'
import { checkTyped, type TypedTopic } from '../typed/typed-topic.js'

/** Like `NoInfer`, which TypeScript has only from version 5.4 on. */
type NotInferred<T> = [T][T extends unknown ? 0 : never]

/** What `transaction.commit()` resolves with. */
export interface TransactionAck {
  /**
   * Offset of the first message of each stored batch. Consecutive messages to one topic share a batch. For a duplicate
   * it is the offset of the earlier message.
   */
  readonly baseOffsets: readonly Offset[]
  /** Epoch of the broker that answered. */
  readonly epoch: Epoch
  /** Set only if messages have a `dedupeId`: the ids of those that were duplicates. All the rest is stored. */
  readonly duplicateIds?: readonly string[]
}

/** What a transaction needs from its client. */
export interface TransactionOwner {
  readonly crc32: Crc32
  readonly random: Random
  /** Whether messages of different topics keep their order. */
  readonly keepsOrder?: boolean | undefined
  readonly jobs: JobPort
  /** @param job  set if the message is a job; then the options are checked already */
  encode(topic: string, value: unknown, options: PublishOptions, job?: JobRequest): PublishRequest
  transactedOf(message: Message | TypedMessage<unknown>, result: unknown): TransactedMessage
  /**
   * @param checking  if it is given, the commit waits for it, and fails with it
   * @param named     the queues, groups and typed topics that the program has passed, which may be another client's
   */
  commit(
    content: TransactionContent,
    done: readonly TransactedMessage[],
    checking: Promise<unknown> | undefined,
    named?: Iterable<unknown>,
  ): Promise<Transacted>
}

/**
 * Messages and acknowledgements that the broker stores all together, or not at all. So a program that takes messages
 * and publishes its results stores each result exactly once, even after a crash. Created by `client.transaction()`.
 *
 *     await mq.transaction().publish('invoices', invoice).publish('stock', change).ack(order).commit()
 */
export class Transaction {
  static {
    checkExtraOptions('transaction', Transaction.prototype, { commit: null })
  }

  readonly #owner: TransactionOwner
  readonly #batches: TransactionBatches
  readonly #jobs: Job[] = []
  readonly #jobCommit: JobCommit = { answer: undefined }
  readonly #done: TransactedMessage[] = []
  readonly #ofGroups: GroupMessage[] = []
  /** The answers that async schemas still owe, and the output that acknowledged jobs have not stored yet. */
  readonly #checks: Promise<void>[] = []
  readonly #named = new Set<unknown>()
  #isCommitted = false

  /** @ignore */
  constructor(owner: TransactionOwner) {
    this.#owner = owner
    this.#batches = new TransactionBatches(owner)
  }

  /**
   * Adds a message. The value is encoded now, so later changes to it have no effect. Takes the options of
   * `client.publish`, but the QoS must be 1 or 2, and `signal` and `timeoutMs` are ignored. If the message is a
   * duplicate by its `dedupeId`, the transaction is stored without it. Returns the transaction.
   *
   * The value for a typed topic must match its schema. With an async schema, `commit` waits for the answer, and fails
   * for a value that does not match.
   *
   * @throws GomqError INVALID_ARGUMENT  the QoS is 0, or the transaction was already committed
   * @throws GomqError  the message is invalid, see `client.publish`
   * @throws InvalidValueError  the value does not match the schema; the transaction stays as it was
   */
  publish<S extends StandardSchema = StandardSchema>(
    topic: string | TypedTopic<S>,
    value: SchemaInput<S>,
    options: PublishOptions = {},
  ): this {
    this.#checkOpen()
    const { name, checking } = checkTyped(topic as string | TypedTopic<StandardSchema>, value)
    const request = this.#owner.encode(name, value, options)
    if ((request.attributes & Attribute.QOS_MASK) === 0)
      throw new GomqError('INVALID_ARGUMENT', 'a message of a transaction must be stored; publish it with QoS 1 or 2')
    this.#batches.add(request)
    this.#note(topic)
    if (checking !== undefined) this.#checks.push(checking)
    return this
  }

  /**
   * Adds a job to a queue, as `queue.add` does, and returns the job at once. So a later job of the transaction can name
   * it in `after`. Its methods wait for a commit that is under way, and reject before `commit` is called.
   *
   *     const parts = pages.map((page) => tx.add(renderer, page))
   *     const book = tx.add(binder, { title }, { after: parts })
   *
   * @throws GomqError  the job is invalid, see `queue.add`; the transaction stays as it was
   */
  add<Result, Input>(
    queue: QueueOf<Result, Input>,
    value: NotInferred<Input>,
    options?: QueueJobOptions,
  ): Job<Result, unknown, Input>
  /** Adds a job to a queue with kinds. */
  add<K extends JobKinds, N extends keyof K & string>(
    queue: { readonly name: string; readonly kinds: K },
    value: SchemaInput<K[N]>,
    options: QueueJobOptions & { readonly kind: N },
  ): AddedJob<K, N>
  /**
   * Adds a job for a group, as `group.add` does, and returns the job at once. So a later job of the transaction can
   * name it in `after`. Its methods wait for a commit that is under way, and reject before `commit` is called.
   *
   *     const parts = pages.map((page) => tx.add('renderer', 'pages', page))
   *     const book = tx.add('binder', 'books', { title }, { after: parts })
   *
   * @param group  a group, or its name
   * @throws GomqError  the job is invalid, see `group.add`; the transaction stays as it was
   */
  add<Result = unknown, Progress = unknown>(
    group: Group | string,
    topic: string,
    value: unknown,
    options?: JobOptions,
  ): Job<Result, Progress>
  /** Adds a job on a typed topic, and names the type of its result: `add<Report>(topic, value)`. */
  add<Result = unknown, Progress = unknown, Topic = unknown>(
    group: Group | string,
    ...given: TypedJobArguments<Topic>
  ): Job<Result, Progress>
  /**
   * Adds a job on a typed topic, if its value matches the schema. See {@link publish} for async schemas.
   *
   * @throws InvalidValueError  the value does not match the schema; the transaction stays as it was
   */
  add<Result = unknown, Progress = unknown, S extends StandardSchema = ValueMustMatchTheSchema>(
    group: Group | string,
    topic: TypedTopic<S>,
    value: SchemaInput<S>,
    options?: JobOptions,
  ): Job<Result, Progress>
  // biome-ignore lint/suspicious/noExplicitAny: no other type fits the arguments of all overloads
  add(to: Group | string | { readonly name: string }, ...[second, third, fourth]: any): Job {
    this.#checkOpen()
    const queue: QueueTarget | undefined = Object(to)[internal.target]
    const { job, options, name, value, checking } =
      queue !== undefined ? this.#forQueue(queue, second, third) : this.#forGroup(to as Group, second, third, fourth)
    this.#batches.add(this.#owner.encode(name, value, options, job), job)
    this.#note(to)
    if (queue === undefined) this.#note(second)
    if (checking !== undefined) this.#checks.push(checking)
    const added = new Job(this.#owner.jobs, job.group, job.id, this.#jobCommit, name)
    this.#jobs.push(added)
    return added
  }

  /** @ignore  As a callback it gets an argument that is no options. There the compiler takes `any` for `None`. */
  ack<None extends never = never>(message: Message | TypedMessage<unknown>, ignored?: None): this
  /**
   * Adds the acknowledgement of a message from a group or from a durable subscription. The message is done only if the
   * transaction is stored. A job gets its `result` with it. Returns the transaction.
   *
   * @throws GomqError INVALID_ARGUMENT  the broker keeps no acknowledgement for this message
   */
  ack<_None extends never = never>(message: Message | TypedMessage<unknown>, options?: AckOptions): this
  ack(message: Message | TypedMessage<unknown>, options?: AckOptions): this {
    this.#checkOpen()
    this.#done.push(this.#owner.transactedOf(message, resultIn(options)))
    const source = message instanceof TypedMessage ? message.source : message
    if (source instanceof GroupMessage) this.#ofGroups.push(source)
    return this
  }

  /**
   * Suspends a running job of a queue, as `job.suspend` does. `after` may name jobs of this transaction, so the
   * children, the checkpoint and the suspension are stored together. Returns the transaction.
   *
   *     const after = pagesOf(job.value).map((page) => tx.add(pages, page))
   *     await tx.suspend(job, { after, checkpoint: 'split' }).commit()
   *
   * @throws GomqError INVALID_ARGUMENT  an option is wrong, the job is not of a queue, or its handler is in a thread
   */
  suspend<State, Saved extends NotInferred<State> = NotInferred<State>>(
    job: Pick<QueueJob<unknown, State>, 'attempt' | 'checkpoint' | 'queue'>,
    options: SuspendOptions<Saved & Checkpoint<Saved>>,
  ): this {
    this.#checkOpen()
    if (!(job instanceof GroupMessage) || !isOfQueue(job.topic))
      throw new GomqError(
        'INVALID_ARGUMENT',
        'only the job that the handler of a queue has got can be suspended; in a consumer group, add a job with after',
      )
    this.#done.push(job[internal.calls].suspending(suspensionOf(job[internal.calls], options, this.#jobCommit)))
    this.#ofGroups.push(job)
    return this
  }

  /**
   * Sends everything and resolves when it is stored. If `commit` fails, the acknowledged messages stay with this
   * consumer, or are delivered again. If a handler does not await it, its worker does, and a failure fails the attempt.
   * If it has no messages, and a result does not fit on the broker's disk, it waits for space.
   *
   * @throws GomqError MESSAGE_REASSIGNED  another consumer has one of the messages now; nothing was stored
   * @throws GomqError JOB_CANCELLED       one of the messages was cancelled; nothing was stored
   * @throws GomqError NO_SUCH_JOB         an `after` names a job that the broker does not have; nothing was stored
   * @throws GomqError CONNECTION_LOST     the client did not reconnect in time; nothing was stored
   * @throws GomqError OUTCOME_UNKNOWN     the connection was lost, and the broker cannot tell whether the transaction
   *   is stored. If it is not, the acknowledged messages are delivered again
   * @throws GomqError INVALID_ARGUMENT  the transaction is empty, or was committed before. Or it has a queue, group or
   *   typed topic of a client that is connected to another cluster; nothing was stored
   * @throws GomqError  another reason why the broker refused it; nothing was stored
   */
  commit(): Promise<TransactionAck> {
    if (this.#ofGroups.length === 0 || this.#isCommitted) return this.#commit()
    const commit = WatchedCall.of(this.#commit())
    for (const message of this.#ofGroups) message[internal.handleCommit](commit)
    return commit
  }

  async #commit(): Promise<TransactionAck> {
    this.#checkOpen()
    const content = this.#batches.finish()
    if (content.batches.length + this.#done.length === 0)
      throw new GomqError('INVALID_ARGUMENT', 'the transaction is empty; publish or acknowledge something first')
    this.#isCommitted = true
    this.#checks.push(...this.#ofGroups.flatMap((message) => message[internal.attempt]?.storedBeforeCommit() ?? []))
    const checking = this.#checks.length === 0 ? undefined : Promise.all(this.#checks)
    const committing = this.#owner.commit(content, this.#done, checking, this.#named)
    if (this.#jobs.length > 0)
      await (this.#jobCommit.answer = committing.then((packet) => Job.handleStored(this.#jobs, packet)))
    return ackOf(await committing)
  }

  #forQueue(target: QueueTarget, value?: unknown, given: unknown = {}) {
    const { topic, ...request } = queueJobRequest(target, given as QueueJobOptions, this.#jobCommit)
    return { ...request, name: topic, value, checking: checkJob(target, value, given as QueueJobOptions) }
  }

  #forGroup(group: Group | string, topic?: unknown, value?: unknown, given: unknown = {}) {
    const groupName = typeof group === 'string' ? group : group?.name
    validateGroupName(groupName)
    const request = jobRequest(groupName, given as JobOptions, this.#jobCommit)
    return { ...request, ...checkTyped(topic as string | TypedTopic<StandardSchema>, value), value }
  }

  #note(named: unknown): void {
    if (typeof named === 'object') this.#named.add(named)
  }

  #checkOpen(): void {
    if (this.#isCommitted) throw new GomqError('INVALID_ARGUMENT', 'the transaction was committed; begin another one')
  }
}

function ackOf({ baseOffsets, epoch, duplicates, ids }: Transacted): TransactionAck {
  if (ids === undefined) return { baseOffsets, epoch }
  const duplicateIds: string[] = []
  const firstOffsets = baseOffsets.map((baseOffset, i) => {
    const next = outcomesOf(baseOffset, duplicates?.[i] ?? [])
    const outcomes = ids[i]?.ids.map((id) => ({ id, ...next() })) ?? []
    for (const { id, isDuplicate } of outcomes) if (isDuplicate && id !== '') duplicateIds.push(id)
    return outcomes[0]?.offset ?? baseOffset
  })
  return { baseOffsets: firstOffsets, epoch, duplicateIds }
}
