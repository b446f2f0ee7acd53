import type {
  ClientHook,
  Duration,
  GomqClient,
  JobKinds,
  JobOptions,
  KindQueue,
  Message,
  PublishOptions,
  Queue,
  QueueJobOptions,
  QueueOptions,
  SchemaInput,
  StandardSchema,
} from '@gomq/client'
import {
  checkIfOptions,
  checkJob,
  fenceOf,
  groupKey,
  HookedPublish,
  jobRequest,
  lastSuspensionOf,
  NAME_RULE,
  newJobsIn,
  optionRules,
  PublishEncoder,
  type QueueTarget,
  queueJobRequest,
  queueTarget,
  refuseUnknown,
  targetKey,
} from '@gomq/client/internal'
import {
  dedupeFrom,
  GomqError,
  isOfQueue,
  JOB_ID_PATTERN,
  laneOf,
  NO_OFFSET,
  TRANSACTION_JOBS_MAX,
  validateGroupName,
  validateTopicName,
} from '@gomq/protocol'
import { type Database, runnerInside, runnerOf, transactorOf, unreadableRows } from './database/libraries.js'
import { definitionsOf, migrate } from './database/migration.js'
import { type Run, sql, textOf, textsOf } from './database/statement.js'
import { CANCELLED, Tables } from './database/tables.js'
import { withTimeout } from './database/waiting.js'
import { identitiesOf, type JobCancellation, type Outgoing, type Sending, sendingOf } from './entry.js'
import { EntryWriter } from './entry-writer.js'
import { CALLS_PER_CLEANING, GROUPS_COUNTED_MAX, STEP_LENGTH_MAX } from './limits.js'
import { positive } from './positive.js'
import { cancelRefused } from './relay/cancelled-rows.js'
import { type Relay, type RelayOptions, startRelay } from './relay/relay.js'
import { ServedLog } from './relay/served-log.js'
import { countWithheld } from './relay/withheld-rows.js'
import { TrackedJob } from './tracked-job.js'

/** Options of {@link createOutbox}. */
export interface OutboxOptions {
  /** The schema of the tables; `gomq` by default. */
  readonly schema?: string | undefined
  /** As for `connect`. With `openTelemetry()`, the trace of the caller continues in the worker. */
  readonly hooks?: readonly ClientHook[] | undefined
  /** Whether a commit wakes the relays by `NOTIFY`; true by default. Without it they find rows by polling. */
  readonly notify?: boolean | undefined
  /** Milliseconds for which `once` remembers a message; 30 days by default. */
  readonly onceKeepMs?: Duration | undefined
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
type InputOf<To> = To extends { readonly kinds: JobKinds }
  ? never
  : To extends Queue<infer _Value, infer _Result, infer Input>
    ? Input
    : To extends { readonly schema: infer S extends StandardSchema }
      ? SchemaInput<S>
      : unknown

/** A job in the outbox, as `job` and `cancel` take it. */
export interface OutboxJob {
  readonly group: string
  readonly id: string
}

/** Names a job of a queue or of a group: by its id, or by its `unique` name for the newest job with that name. */
export type OutboxJobAddress = ({ readonly queue: string } | { readonly group: string }) &
  ({ readonly id: string } | { readonly unique: string })

/** What is in the outbox. */
export interface OutboxStatus {
  /** Number of rows that a relay has yet to send. */
  readonly waiting: number
  /** Age of the oldest of them in milliseconds; 0 if there is none. */
  readonly oldestMs: number
  /** Number of rows that the broker has refused. */
  readonly refused: number
  /** Number of kept rows that were sent to another broker than the relay's. Only `resend` sends them again. */
  readonly withheld: number
}

/** Each job of `addAll` has its own options, and the call has none. */
const ADD_ALL_RULES = optionRules({}, 'outbox.addAll')

const SECOND_WRITE =
  "the handler has called once for this message before, in this attempt or before a suspension, so this write would be skipped; name each write: once(tx, job, { step: 'paid' })"

const JOB_ADDRESSES =
  '{ group, id } of a job, as add returns them, { queue, id }, { queue, unique } or { group, unique }'

/** Publishes in transactions of PostgreSQL, and handles messages once. Created by {@link createOutbox}. */
export class Outbox {
  readonly #tables: Tables
  readonly #encoder = new PublishEncoder(Number.POSITIVE_INFINITY)
  readonly #hooks: readonly ClientHook[]
  readonly #writer: EntryWriter
  readonly #onceKeepMs: number
  readonly #onceCalls = new Map<string, number>()
  /** By message, the groups for which its handler has called `once` without a step. */
  readonly #unnamed = new WeakMap<object, Set<string>>()

  /** The same as {@link createOutbox}. */
  constructor(options: OutboxOptions = {}) {
    refuseUnknown(options, ['schema', 'hooks', 'notify', 'onceKeepMs', 'messageBytesMax'])
    this.#tables = new Tables(options.schema ?? 'gomq')
    this.#hooks = options.hooks ?? []
    this.#writer = new EntryWriter(this.#tables, options.notify ?? true)
    this.#onceKeepMs = positive('onceKeepMs', options.onceKeepMs ?? 30 * 86_400_000)
    this.#encoder.messageBytesMax = positive(
      'messageBytesMax',
      options.messageBytesMax ?? this.#encoder.messageBytesMax,
    )
  }

  /** The SQL that creates or upgrades the tables, for your own migration tool. */
  get sql(): string {
    return definitionsOf(this.#tables)
      .map((each) => `${textOf(each)};\n`)
      .join('')
  }

  /** Creates the tables, or upgrades them if the user owns them. Any number of processes may call it at once. */
  async migrate(pool: Database): Promise<void> {
    await migrate(pool, this.#tables)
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
    const [sending] = await this.#send(runnerInside(transaction), [{ topic, value, options }])
    return { topic, dedupeId: options.dedupeId ?? sending!.id }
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
  /** Adds a job to a queue with kinds if the transaction commits. */
  add<K extends JobKinds, N extends keyof K & string>(
    transaction: Database,
    queue: (Pick<Queue, 'name' | 'schedules'> | Omit<OutboxQueue, 'kinds'>) & { readonly kinds: K },
    value: SchemaInput<K[N]>,
    options: QueueJobOptions & { readonly kind: N },
  ): Promise<OutboxJob>
  /** Adds a job for a group if the transaction commits, as `group.add` does. Its id is known at once. */
  add(transaction: Database, group: string, topic: string, value: unknown, options?: JobOptions): Promise<OutboxJob>
  async add(transaction: Database, to: object | string, ...given: unknown[]): Promise<OutboxJob> {
    const [job] = await this.#add(transaction, to, given, (value, options = {}) => [
      { value, options: options as JobOptions },
    ])
    return job!
  }

  /**
   * Adds all these jobs to a queue if the transaction commits, as `queue.addAll` does: up to 20,000, each with its own
   * options, and 128 MiB with these. If one is invalid, none is added. Returns the jobs in the same order.
   *
   *     await outbox.addAll(client, emails, [{ value: { to: 'bob@example.com' }, delayMs: 60_000 }])
   *
   * @throws GomqError LIMIT_EXCEEDED  the jobs are too many or too large
   * @throws GomqError  as {@link add}
   */
  addAll<To extends Pick<Queue, 'name' | 'counts' | 'schedules'> | OutboxQueue>(
    transaction: Database,
    queue: To,
    jobs: Iterable<QueueJobOptions & { readonly value: InputOf<To> }>,
  ): Promise<OutboxJob[]>
  /** Adds all these jobs to a queue with kinds if the transaction commits. */
  addAll<K extends JobKinds>(
    transaction: Database,
    queue: (Pick<Queue, 'name' | 'schedules'> | Omit<OutboxQueue, 'kinds'>) & { readonly kinds: K },
    jobs: Parameters<KindQueue<NoInfer<K>>['addAll']>[0],
  ): Promise<OutboxJob[]>
  /** Adds all these jobs for a group if the transaction commits. */
  addAll(
    transaction: Database,
    group: string,
    topic: string,
    jobs: Iterable<JobOptions & { readonly value: unknown }>,
  ): Promise<OutboxJob[]>
  addAll(transaction: Database, to: object | string, ...given: unknown[]): Promise<OutboxJob[]> {
    const jobsIn = (jobs: unknown, options: unknown) => {
      checkIfOptions(options, ADD_ALL_RULES)
      return newJobsIn(jobs as Iterable<{ value: unknown }>)
    }
    return this.#add(transaction, to, given, jobsIn, withIndex)
  }

  /**
   * Cancels a job or a delayed message if the transaction commits. If it is too late for that, nothing happens.
   * It also clears a row that is set aside; `{ seq }`, as `onRefused` has got it, names any such row.
   */
  async cancel(
    transaction: Database,
    what: OutboxJobAddress | OutboxMessage | { readonly seq: string | number },
  ): Promise<void> {
    const run = runnerInside(transaction)
    if (Object(what).children === true)
      throw new GomqError(
        'INVALID_ARGUMENT',
        'the outbox cancels single jobs; cancel the parent and then each child, or call job.cancel({ children: true }) on a client',
      )
    const job = jobAt(what)
    if (job !== undefined) return this.#writer.insert(run, [job])
    const { seq } = Object(what)
    if (isSeq(seq) && !('dedupeId' in what)) return cancelRefused(run, this.#tables, String(seq))
    const { topic, dedupeId } = Object(what) as OutboxMessage
    if (typeof topic !== 'string' || dedupeFrom({ dedupeId }) === undefined)
      throw new GomqError(
        'INVALID_ARGUMENT',
        `cancel takes ${JOB_ADDRESSES}, { seq } of a refused row, or { topic, dedupeId } of a delayed message`,
      )
    validateTopicName(topic)
    await this.#writer.insert(run, [{ kind: 'cancelDelayed', topic, dedupeId }])
  }

  /**
   * Notes the message in the transaction. Resolves with false if a committed transaction has noted it for this group.
   * If another transaction has noted it and is still open, waits for its end.
   *
   * @param options  `group` is needed for a message that is not from a group, and in a group's handler that runs in a
   *   thread. A job of a queue never needs it. `step` names one of several writes of a job, as before and after a
   *   suspension, in 1 to 200 characters. Each step has its own note
   * @throws GomqError INVALID_ARGUMENT  a second write has no `step`: the handler has called `once` for this message
   *   before, in this attempt or before a suspension
   */
  async once(
    transaction: Database,
    message: Pick<Message, 'headers' | 'offset' | 'timestamp'>,
    options: { readonly group?: string | undefined; readonly step?: string | undefined } = {},
  ): Promise<boolean> {
    const run = runnerInside(transaction)
    if (!(message?.offset >= 0))
      throw new GomqError('INVALID_ARGUMENT', 'once takes a stored message: pass the message itself, not its value')
    const source = Object(message).source ?? message
    const { topic } = source
    const group: unknown = options.group ?? (isOfQueue(String(topic)) ? laneOf(topic) : Object(source)[groupKey])
    if (typeof group !== 'string')
      throw new GomqError('INVALID_ARGUMENT', 'the message does not tell its group; pass { group } as third argument')
    refuseUnknown(options, ['group', 'step'])
    const { step } = options
    if (step !== undefined && (typeof step !== 'string' || step === '' || step.length > STEP_LENGTH_MAX))
      throw new GomqError('INVALID_ARGUMENT', `step must be text of 1 to ${STEP_LENGTH_MAX} characters, such as 'paid'`)
    const { handled } = this.#tables
    // JSON escapes what PostgreSQL's text cannot hold.
    const identities = identitiesOf(message).map((id) =>
      step === undefined ? id : `step ${JSON.stringify(step)} ${id}`,
    )
    // A further note tells a retry from the first call after a suspension.
    const suspension = step === undefined ? lastSuspensionOf(source) : undefined
    const resumed = suspension === undefined ? [] : [`after ${suspension} ${identities[0]}`]
    const noted = await run<{ message: string }>(sql`insert into ${handled} (consumer, message)
      select ${group}, unnest(${textsOf([...identities, ...resumed])}) on conflict do nothing returning message`)
    const isResumed = noted.some((row) => row.message === resumed[0])
    const isFirst = noted.length - Number(isResumed) === identities.length
    // A plain object may stand for several deliveries, as in a test of a handler.
    const isRepeated = step === undefined && 'ack' in source && this.#repeats(source, group)
    if (!isFirst && (isResumed || isRepeated)) {
      // A caller that commits all the same must not hide the second write from the next attempt.
      if (isResumed) await run(sql`delete from ${handled} where consumer = ${group} and message = ${resumed[0]!}`)
      throw new GomqError('INVALID_ARGUMENT', SECOND_WRITE)
    }
    const calls = this.#onceCalls.get(group) ?? 0
    if (this.#onceCalls.size >= GROUPS_COUNTED_MAX) this.#onceCalls.clear()
    this.#onceCalls.set(group, (calls + 1) % CALLS_PER_CLEANING)
    if (calls === 0)
      await run(sql`delete from ${handled} where ctid = any(array(select ctid from ${handled}
        where consumer = ${group} and handled_at < now() - ${this.#onceKeepMs}::float8 * interval '1 millisecond'
        order by handled_at limit ${CALLS_PER_CLEANING * 10}::int for update skip locked))`)
    return isFirst
  }

  /**
   * Starts to move committed rows to the broker. Any number of processes may run a relay; one works at a time. While a
   * relay serves one cluster, a relay to another sends nothing, and reports that to `onError`.
   */
  relay(pool: Database, mq: GomqClient, options: RelayOptions = {}): Relay {
    refuseUnknown(options, ['pollMs', 'dedupeMs', 'keepSentMs', 'onRefused', 'onError'])
    return startRelay(this.#tables, pool, mq, options)
  }

  /**
   * A job that a committed transaction has added, whether the relay has sent it or not.
   *
   *     const { state } = await outbox.job(pool, mq, { queue: 'imports', unique: 'import-7' }).status()
   */
  job<Result = unknown, Progress = unknown>(
    pool: Database,
    mq: GomqClient,
    which: OutboxJobAddress,
  ): TrackedJob<Result, Progress> {
    const job = jobAt(which)
    if (job === undefined || typeof mq?.group !== 'function')
      throw new GomqError('INVALID_ARGUMENT', `job takes the pool, a client, and ${JOB_ADDRESSES}`)
    return new TrackedJob(runnerOf(pool), this.#tables, mq, job)
  }

  /**
   * Sends rows again that were set aside. They keep their order, and their cancellations hold.
   *
   * @param seqs  of the rows, as `onRefused` has got them; all by default
   * @returns the number of these rows that were set aside
   */
  async retry(pool: Database, seqs?: readonly (string | number)[]): Promise<number> {
    if (seqs !== undefined && !(Array.isArray(seqs) && seqs.every(isSeq)))
      throw new GomqError(
        'INVALID_ARGUMENT',
        "retry takes an array with the seq of each row, such as ['17'], or none for all",
      )
    const chosen = seqs === undefined ? sql`` : sql`and seq = any(${`{${seqs}}`}::bigint[])`
    const [row] = await runnerOf(pool)<{ count: string }>(sql`with changed as (
      update ${this.#tables.outbox} set error = null where error <> ${CANCELLED} ${chosen} returning 1)
      select count(*)::text, pg_notify(${this.#tables.channel}, '')::text from changed`)
    return Number(row!.count)
  }

  /**
   * Sends the kept rows again that went to another broker than that of `mq`, such as one whose data is lost. Their jobs
   * run again, even if they had finished. A restored broker gets its rows without this call.
   *
   * @returns the number of rows, which now wait for a relay
   * @throws GomqError INVALID_ARGUMENT  a relay serves another cluster than that of `mq`
   */
  async resend(pool: Database, mq: GomqClient): Promise<number> {
    const [tables, transact] = [this.#tables, transactorOf(pool)]
    if (typeof mq?.transaction !== 'function')
      throw new GomqError('INVALID_ARGUMENT', 'resend takes the pool, and a client of the broker that lacks the rows')
    const view = await fenceOf(mq, '').look()
    return transact(async (run) => {
      const [found] = await run<Record<'upgraded' | 'notes', string>>(sql`
        select pg_advisory_xact_lock(${tables.relayLock}::bigint)::text as held, ${tables.isUpgraded} as upgraded,
          ${tables.notesLog} as notes, pg_notify(${tables.channel}, '')::text as woken`)
      const store = { run, tables, isUpgraded: found!.upgraded === 'true', notesLog: found!.notes === 'true' }
      return new ServedLog(tables, mq).resend(store, view)
    })
  }

  /** The numbers of {@link status} in the text format of Prometheus, to append to your own metrics. */
  async metrics(pool: Database): Promise<string> {
    const { waiting, oldestMs, refused, withheld } = await this.status(pool)
    const schema = this.#tables.schema.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')
    const gauge = (name: string, help: string, value: number) =>
      `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name}{schema="${schema}"} ${value}\n`
    return [
      gauge('gomq_outbox_waiting_rows', 'Rows that a relay has yet to send.', waiting),
      gauge('gomq_outbox_oldest_seconds', 'Age of the oldest waiting row.', oldestMs / 1000),
      gauge('gomq_outbox_refused_rows', 'Rows that are set aside.', refused),
      gauge('gomq_outbox_withheld_rows', 'Rows that went to another broker, and wait for outbox.resend.', withheld),
    ].join('')
  }

  /** Counts the rows, for monitoring. @throws GomqError TIMEOUT  the database gave no answer within 15 seconds */
  async status(pool: Database): Promise<OutboxStatus> {
    const [tables, run] = [this.#tables, withTimeout(runnerOf(pool))]
    const [row] = await run<Record<'waiting' | 'age' | 'refused' | 'notes', string | null>>(sql`select
      ${tables.allows([tables.log, tables.sent], ['select'])} as notes,
      (count(*) - count(error))::text as waiting, count(nullif(error, ${CANCELLED}))::text as refused,
      extract(epoch from clock_timestamp() - min(created_at) filter (where error is null))::text as age
      from ${tables.outbox}`)
    const { waiting, age, refused, notes } = row!
    if (waiting === undefined) throw unreadableRows()
    const withheld = notes === 'true' ? await countWithheld(run, tables) : 0
    return { waiting: Number(waiting), oldestMs: Math.ceil(Number(age) * 1000), refused: Number(refused), withheld }
  }

  /** Notes a call of `once` without a step. @returns whether this delivery has had one before */
  #repeats(message: object, group: string): boolean {
    const groups = this.#unnamed.get(message) ?? new Set<string>()
    const isKnown = groups.has(group)
    this.#unnamed.set(message, groups.add(group))
    return isKnown
  }

  /**
   * @param given   the arguments after `to`. For a group, the first is the topic
   * @param jobsIn  finds the jobs in the other arguments
   */
  async #add(
    transaction: Database,
    to: object | string,
    given: unknown[],
    jobsIn: (...rest: unknown[]) => { readonly value: unknown; readonly options: QueueJobOptions }[],
    forJob: ForJob = withoutIndex,
  ): Promise<OutboxJob[]> {
    const run = runnerInside(transaction)
    const target = targetOf(to)
    const jobs = jobsIn(...given.slice(target === undefined ? 1 : 0))
    if (jobs.length === 0) return []
    if (jobs.length > TRANSACTION_JOBS_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `addAll got ${jobs.length} jobs, and takes at most ${TRANSACTION_JOBS_MAX}; call it several times in the transaction`,
      )
    const messages = jobs.map(({ value, options }, index) =>
      forJob(index, () =>
        target === undefined
          ? { topic: given[0] as string, value, ...jobRequest(to as string, options) }
          : { value, ...queueJobRequest(target, options) },
      ),
    )
    const checks = jobs.flatMap(
      ({ value, options }, index) => (target && forJob(index, () => checkJob(target, value, options))) ?? [],
    )
    // The caller may end the transaction during a check, for example after another call has failed.
    const [began] =
      checks.length === 0
        ? []
        : await Promise.all([run<{ id: string }>(sql`select txid_current()::text as id`), Promise.all(checks)])
    return (await this.#send(run, messages, began?.[0]?.id, forJob)).map(({ job }) => job!)
  }

  /** Writes all messages or none. The hooks see each message as a call of its own. */
  async #send(
    run: Run,
    messages: readonly Outgoing[],
    transactionId?: string,
    forJob: ForJob = withoutIndex,
  ): Promise<Sending[]> {
    const calls: HookedPublish[] = []
    const insert = async () => {
      const sendings = messages.map((message, index) => {
        const { topic, options, job } = message
        const source = { clientId: 'outbox', topic, ...(job && { jobId: job.id }) }
        const call = new HookedPublish(this.#hooks, source, options.headers)
        calls.push(call)
        return forJob(index, () => sendingOf(this.#encoder, message, call.headers))
      })
      await this.#writer.insert(run, sendings, transactionId)
      return sendings
    }
    const inserting = insert()
    await Promise.allSettled(calls.map((call) => call.settle(inserting, () => ({ count: 1, lastOffset: NO_OFFSET }))))
    return inserting
  }
}

/** Runs a step for one of the jobs of a call. */
type ForJob = <Result>(index: number, step: () => Result) => Result

const withoutIndex: ForJob = (_, step) => step()

/** Names the job in a GomqError that the step throws or rejects with. The error keeps its class and its fields. */
function withIndex<Result>(index: number, step: () => Result): Result {
  const nameJob = (error: unknown) => {
    if (!(error instanceof GomqError)) return
    const { message, stack = '' } = error
    error.message = `the job at index ${index}: ${message}`
    error.stack = stack.replace(message, () => error.message)
  }
  try {
    const result = step()
    if (result instanceof Promise) result.catch(nameJob)
    return result
  } catch (error) {
    nameJob(error)
    throw error
  }
}

function isSeq(seq: unknown): boolean {
  return /^\d{1,18}$/.test(String(seq))
}

/** The job that `which` names; undefined if it has another form. @throws GomqError INVALID_ARGUMENT */
function jobAt(which: unknown): JobCancellation | undefined {
  const { queue, group = queue === undefined ? undefined : queueTarget(queue, {}).group, id, unique } = Object(which)
  const isById = typeof id === 'string' && JOB_ID_PATTERN.test(id)
  if (!isById && (id !== undefined || !NAME_RULE.accepts(unique))) return undefined
  validateGroupName(group)
  return isById ? { kind: 'cancelJob', group, id } : { kind: 'cancelNamed', group, unique }
}

/** The queue that the second argument of `add` names; undefined for a group. @throws GomqError INVALID_ARGUMENT */
function targetOf(to: object | string): QueueTarget | undefined {
  const own: QueueTarget | undefined = Object(to)[targetKey]
  if (own !== undefined) return own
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
