import type { ClientHook, GomqClient, JobOptions, Message, PublishOptions } from '@gomq/client'
import { HookedPublish, PublishEncoder } from '@gomq/client/internal'
import { dedupeFrom, GomqError, NO_OFFSET, validateGroupName, validateTopicName } from '@gomq/protocol'
import { JOB_ID_PATTERN } from '@gomq/protocol/internal'
import { type Entry, handlesOf, identityOf, packEntry, type Sending, sendingOf } from './entry.js'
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

/** A job in the outbox. Once the relay has sent it, it is `mq.group(group).job(id)`. */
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

  /** Adds a job for a group if the transaction commits, as `group.add` does. Its id is known at once. */
  async add(
    transaction: Database,
    group: string,
    topic: string,
    value: unknown,
    options: JobOptions = {},
  ): Promise<OutboxJob> {
    validateGroupName(group)
    return (await this.#send(runnerInside(transaction), { topic, value, options }, group)).job!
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
   * @param options  `group` is needed for a message that is not from a group, and in a handler that runs in a thread
   */
  async once(
    transaction: Database,
    message: Pick<Message, 'headers' | 'offset' | 'timestamp'>,
    options: { readonly group?: string | undefined } = {},
  ): Promise<boolean> {
    const run = runnerInside(transaction)
    if (!(message?.offset >= 0))
      throw new GomqError('INVALID_ARGUMENT', 'once takes a stored message: pass the message itself, not its value')
    const group: unknown = options.group ?? (Object(message).source ?? message).group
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

  async #send(run: Run, message: Parameters<typeof sendingOf>[1], group?: string): Promise<Sending> {
    const { topic, options } = message
    const call = new HookedPublish(this.#hooks, { clientId: 'outbox', topic }, options.headers)
    const insert = async () => {
      const sending = sendingOf(this.#encoder, message, call.headers, group)
      await this.#insert(run, topic, sending)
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
