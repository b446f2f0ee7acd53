import type {
  ClientHook,
  GomqClient,
  JobOptions,
  Message,
  PublishOptions,
  Queue,
  QueueJobOptions,
  QueueOptions,
  SchemaInput,
  StandardSchema,
} from '@gomq/client'
import {
  checkValue,
  HookedPublish,
  jobRequest,
  PublishEncoder,
  type QueueTarget,
  queueJobRequest,
  queueTarget,
} from '@gomq/client/internal'
import { dedupeFrom, GomqError, NO_OFFSET, validateGroupName, validateTopicName } from '@gomq/protocol'
import { isOfQueue, JOB_ID_PATTERN, laneOf } from '@gomq/protocol/internal'
import { type Entry, handlesOf, identityOf, type Outgoing, packEntry, type Sending, sendingOf } from './entry.js'
import { type Database, runnerInside, runnerOf, transactorOf } from './libraries.js'
import { positive } from './positive.js'
import { type Relay, type RelayOptions, startRelay } from './relay.js'
import { type Run, sql, textOf } from './statement.js'
import { Tables } from './tables.js'

/** Options of {@link createOutbox}. */
export interface OutboxOptions {
  /** The schema of the tables; `gomq` by default. */
  readonly schema?: string | undefined
  /** As for `connect`. With `openTelemetry()`, the trace of the caller continues in the worker. */
  readonly hooks?: readonly ClientHook[] | undefined
  /** Whether a commit wakes the relays by `NOTIFY`; true by default. Without it they find rows by polling. */
  readonly notify?: boolean | undefined
  /** Milliseconds for which `once` remembers a message; 30 days by default. */
  readonly onceKeepMs?: number | undefined
  /** The broker's `--message-bytes-max`, if it is not the default. */
  readonly messageBytesMax?: number | undefined
}

/** A message in the outbox, as `cancel` takes it. */
export interface OutboxMessage {
  readonly topic: string
  /** The option of `publish`, or else a random id. */
  readonly dedupeId: string
}

/** A queue by its name and its options, for a program that has no client: `{ queue: 'emails', maxAttempts: 5 }`. */
export interface OutboxQueue extends QueueOptions {
  readonly queue: string
}

/** The type of the values that a queue takes. */
type InputOf<To> =
  To extends Queue<infer _Value, infer _Result, infer Input>
    ? Input
    : To extends { readonly schema: infer S extends StandardSchema }
      ? SchemaInput<S>
      : unknown

/** A job in the outbox. Once the relay has sent it, it is `queue.job(id)`, or `mq.group(group).job(id)`. */
export interface OutboxJob {
  readonly group: string
  readonly id: string
}

/** What is in the outbox. */
export interface OutboxStatus {
  /** Number of rows that a relay has yet to send. */
  readonly waiting: number
  /** Age of the oldest of them in milliseconds; 0 if there is none. */
  readonly oldestMs: number
  /** Number of rows that the broker has refused. */
  readonly refused: number
}

/** One of so many calls of `once` removes old rows, and up to ten times as many. */
const CALLS_PER_CLEANING = 100

/** Publishes in transactions of PostgreSQL, and handles messages once. Created by {@link createOutbox}. */
export class Outbox {
  readonly #tables: Tables
  readonly #encoder = new PublishEncoder(Number.POSITIVE_INFINITY)
  readonly #hooks: readonly ClientHook[]
  readonly #notifies: boolean
  readonly #onceKeepMs: number
  #onceCalls = 0

  /** The same as {@link createOutbox}. */
  constructor(options: OutboxOptions = {}) {
    this.#tables = new Tables(options.schema ?? 'gomq')
    this.#hooks = options.hooks ?? []
    this.#notifies = options.notify ?? true
    this.#onceKeepMs = positive('onceKeepMs', options.onceKeepMs ?? 30 * 86_400_000)
    this.#encoder.messageBytesMax = positive(
      'messageBytesMax',
      options.messageBytesMax ?? this.#encoder.messageBytesMax,
    )
  }

  /** The SQL that creates the tables, for your own migration tool. */
  get sql(): string {
    return this.#tables.definitions.map((each) => `${textOf(each)};\n`).join('')
  }

  /** Creates the tables unless they exist. Any number of processes may call it at once. */
  async migrate(pool: Database): Promise<void> {
    await transactorOf(pool)((run) => this.#tables.migrate(run))
  }

  /**
   * Publishes a message if the transaction commits. It does not need the broker. `delayMs` counts from this call.
   *
   * @throws GomqError  the message is invalid, as for `client.publish`, or `transaction` is none
   */
  async publish(
    transaction: Database,
    topic: string,
    value: unknown,
    options: PublishOptions = {},
  ): Promise<OutboxMessage> {
    const { id } = await this.#send(runnerInside(transaction), { topic, value, options })
    return { topic, dedupeId: options.dedupeId ?? id }
  }

  /**
   * Adds a job to a queue if the transaction commits, as `queue.add` does. Its id is known at once. If the queue does
   * not exist, the job makes it with the settings of `queue`.
   *
   *     const { id } = await outbox.add(client, emails, { to: 'ann@example.com' }, { unique: 'welcome-ann' })
   *
   * @throws GomqError  the job is invalid, as for `queue.add`, or `transaction` is none
   */
  add<To extends Pick<Queue, 'name' | 'counts' | 'schedules'> | OutboxQueue>(
    transaction: Database,
    queue: To,
    value: InputOf<To>,
    options?: QueueJobOptions,
  ): Promise<OutboxJob>
  /** Adds a job for a group if the transaction commits, as `group.add` does. Its id is known at once. */
  add(transaction: Database, group: string, topic: string, value: unknown, options?: JobOptions): Promise<OutboxJob>
  async add(transaction: Database, to: object | string, ...given: unknown[]): Promise<OutboxJob> {
    const run = runnerInside(transaction)
    const target = targetOf(to)
    if (target === undefined) {
      const [topic, value, options = {}] = given as [string, unknown, JobOptions?]
      return (await this.#send(run, { topic, value, ...jobRequest(to as string, options) })).job!
    }
    const [value, options = {}] = given as [unknown, QueueJobOptions?]
    const request = queueJobRequest(target, options)
    const checking = target.schema && checkValue(target.name, target.schema, value)
    if (checking !== undefined) await checking
    return (await this.#send(run, { ...request, value })).job!
  }

  /** Cancels a job or a delayed message if the transaction commits. If it is too late for that, nothing happens. */
  async cancel(transaction: Database, what: OutboxJob | OutboxMessage): Promise<void> {
    const run = runnerInside(transaction)
    const { group, id, topic, dedupeId } = Object(what) as OutboxJob & OutboxMessage
    if (typeof id === 'string' && JOB_ID_PATTERN.test(id)) {
      validateGroupName(group)
      return this.#insert(run, group, { kind: 'cancelJob', group, id })
    }
    if (typeof topic !== 'string' || dedupeFrom({ dedupeId }) === undefined)
      throw new GomqError(
        'INVALID_ARGUMENT',
        'cancel takes { group, id } of a job, as add returns them, or { topic, dedupeId } of a delayed message',
      )
    validateTopicName(topic)
    await this.#insert(run, topic, { kind: 'cancelDelayed', topic, dedupeId })
  }

  /**
   * Notes the message in the transaction. Resolves with false if a committed transaction has noted it for this group.
   * If another transaction has noted it and is still open, waits for its end.
   *
   * @param options  `group` is needed for a message that is not from a group, and in a group's handler that runs in a
   *   thread. A job of a queue never needs it
   */
  async once(
    transaction: Database,
    message: Pick<Message, 'headers' | 'offset' | 'timestamp'>,
    options: { readonly group?: string | undefined } = {},
  ): Promise<boolean> {
    const run = runnerInside(transaction)
    if (!(message?.offset >= 0))
      throw new GomqError('INVALID_ARGUMENT', 'once takes a stored message: pass the message itself, not its value')
    const { topic, group: own } = Object(message).source ?? message
    const group: unknown = options.group ?? (isOfQueue(String(topic)) ? laneOf(topic) : own)
    if (typeof group !== 'string')
      throw new GomqError('INVALID_ARGUMENT', 'the message does not tell its group; pass { group } as third argument')
    const { handled } = this.#tables
    const noted = await run(sql`insert into ${handled} (consumer, message) values (${group}, ${identityOf(message)})
      on conflict do nothing returning consumer`)
    if (this.#onceCalls++ % CALLS_PER_CLEANING === 0)
      await run(sql`delete from ${handled} where ctid = any(array(select ctid from ${handled}
        where handled_at < now() - ${this.#onceKeepMs}::float8 * interval '1 millisecond'
        order by handled_at limit ${CALLS_PER_CLEANING * 10}::int for update skip locked))`)
    return noted.length > 0
  }

  /** Starts to move committed rows to the broker. Any number of processes may run a relay; one works at a time. */
  relay(pool: Database, mq: GomqClient, options: RelayOptions = {}): Relay {
    return startRelay(this.#tables, pool, mq, options)
  }

  /** Counts the rows, for monitoring. */
  async status(pool: Database): Promise<OutboxStatus> {
    const [row] = await runnerOf(pool)<Record<'waiting' | 'age' | 'refused', string | null>>(sql`select
      (count(*) - count(error))::text as waiting, count(error)::text as refused,
      extract(epoch from clock_timestamp() - min(created_at) filter (where error is null))::text as age
      from ${this.#tables.outbox}`)
    const { waiting, age, refused } = row!
    return { waiting: Number(waiting), oldestMs: Math.ceil(Number(age) * 1000), refused: Number(refused) }
  }

  async #send(run: Run, message: Outgoing): Promise<Sending> {
    const { topic, options } = message
    const call = new HookedPublish(this.#hooks, { clientId: 'outbox', topic }, options.headers)
    const insert = async () => {
      const sending = sendingOf(this.#encoder, message, call.headers)
      await this.#insert(run, laneOf(topic), sending)
      return sending
    }
    return call.settle(insert(), () => ({ count: 1, lastOffset: NO_OFFSET }))
  }

  async #insert(run: Run, target: string, entry: Entry): Promise<void> {
    const { outbox, channel } = this.#tables
    const packed = packEntry(entry)
    const cancels =
      entry.kind === 'send'
        ? sql`${entry.options.after === undefined ? 'row' : 'parent'} || ' ' || txid_current()`
        : sql`${handlesOf(entry)[0]!}`
    const notifying = this.#notifies ? sql`from pg_notify(${channel}, '')` : sql``
    await run(sql`insert into ${outbox} (target, entry, cancels)
      select ${target}, decode(${packed}, 'base64'), ${cancels} ${notifying}`)
  }
}

/** The queue that the second argument of `add` names; undefined for a group. @throws GomqError INVALID_ARGUMENT */
function targetOf(to: object | string): QueueTarget | undefined {
  if ('target' in Object(to)) return (to as { readonly target: QueueTarget }).target
  if ('queue' in Object(to)) {
    const { queue, ...options } = to as OutboxQueue
    return queueTarget(queue, options)
  }
  if (typeof to !== 'string' || isOfQueue(to))
    throw new GomqError(
      'INVALID_ARGUMENT',
      "the second argument of add must be mq.queue('emails'), { queue: 'emails' }, or the name of a group",
    )
  validateGroupName(to)
  return undefined
}

/**
 * Creates an outbox. It has no connection of its own.
 *
 *     const outbox = createOutbox()
 *     await outbox.migrate(pool)
 *     const relay = outbox.relay(pool, mq)
 *     await outbox.publish(client, 'orders/eu', order)   // between begin and commit
 */
export function createOutbox(options: OutboxOptions = {}): Outbox {
  return new Outbox(options)
}
