import {
  checkStepName,
  GomqError,
  isJobEnd,
  JOB_ID_PATTERN,
  JOB_STATES,
  type JobOutputItem,
  type JobreqPacket,
  type JobrespPacket,
  type JobState,
  jobTraitsOf,
  jobUpdateOf,
  type ListedJob,
  MESSAGE_BYTES_LIMIT,
  nounsOf,
  type Offset,
  PacketType,
  packValue,
  type QueuereqPacket,
  type QueuerespPacket,
  queueOf,
  shown,
  type TransactedPacket,
} from '@gomq/protocol'
import { JOB_POLL_MS } from '../../session/limits.js'
import type { BrokerAnswer, BrokerRequest, PageListener } from '../../session/pending-requests.js'
import { encodeValue } from '../../session/value-codec.js'
import { abortError, withSignal } from '../abort.js'
import * as internal from '../member-keys.js'
import { checkExtraOptions, checkIfOptions, isDryRun } from '../options/extra-options.js'
import { checkNames } from '../options/option-names.js'
import type { RulesOf } from '../options/option-rules.js'
import {
  abortSignal,
  checkOptions,
  duration,
  isRecord,
  type OptionRules,
  oneOf,
  optionRules,
  unchecked,
} from '../options/option-rules.js'
import type { Duration, Time } from '../options/temporal.js'
import { askAboutQueue, detailsOf, type JobDetails } from './job-details.js'
import {
  type JobOutputOptions,
  type NodeResponse,
  outputItems,
  type ServeOutputOptions,
  serveOutput,
} from './job-output.js'
import { resultOf, unpacked } from './job-results.js'
import { type JobStep, listSteps } from './job-step.js'
import type { JobWaitOptions } from './job-wait-options.js'
import { BrokerOutputReader, type OutputReader } from './output-reader.js'
import { printAs } from './printing.js'

/** A job as the broker knows it now. */
export interface JobStatus<Progress = unknown> {
  /** The id of the job. */
  readonly id: string
  /** `delayed`, `blocked` (by `after`), `queued`, `inWork` or `retrying`; or its end: `done`, `dead` or `cancelled`. */
  readonly state: JobState
  /** The number of the running or last attempt; 0 before the first. */
  readonly attempt: number
  /** What the handler has last passed to `message.progress`, while the job runs. `watch` keeps it while it waits. */
  readonly progress: Progress | undefined
  /** The last error, why the job was cancelled, or why a job that is done has no result; null if there is none. */
  readonly error: string | null
  /** The `code` of that error; null if it has none. */
  readonly code: string | null
  /** When a delayed or retrying job is due, or when the job has ended; null in the other states. */
  readonly at: Date | null
  /** The topic of the job's message. */
  readonly topic: string
  /** The offset of the job's message. It changes when a delayed or blocked job is published. */
  readonly offset: Offset
  /** Only for a parent: how many of its children are in each state, as far as they are kept and you may see them. */
  readonly children?: Readonly<Record<JobState, number>>
}

/** What `job.update` changes. What is left out stays as it is. */
export interface JobUpdateOptions<Value = unknown> {
  /** The new value. The job keeps its state, its attempts and its place. */
  readonly value?: Value
  /** Milliseconds from now until the job is due. */
  readonly delayMs?: Duration | undefined
  /** When the job is due, in place of `delayMs`. */
  readonly deliverAt?: Time | string | undefined
  /** 0 to 9. Jobs with a higher priority go first. */
  readonly priority?: number | undefined
}

/** Options of `job.cancel` and `job.remove`. */
export interface JobEndOptions {
  /**
   * Also ends the job's descendants in all queues, except those that another parent needs. Running ones are cancelled.
   * If your user may not change one of them, nothing is changed.
   */
  readonly children?: boolean | undefined
}

/** Options of `job.retry`. Give at most one. */
export interface JobRetryOptions {
  /** Starts from the beginning: discards the job's checkpoint and all its steps. */
  readonly clearCheckpoint?: boolean | undefined
  /** Discards the step, call or sleep of this name, and all that were stored after it. So they run again. */
  readonly fromStep?: string | undefined
}

const RETRY_RULES = optionRules<JobRetryOptions>(
  { clearCheckpoint: oneOf(true, false), fromStep: unchecked },
  'job.retry',
)
const END_RULES = optionRules<JobEndOptions>({ children: oneOf(true, false) }, 'job.cancel or job.remove')

/** A line that a handler has passed to `job.log`. */
export interface JobLogLine {
  /** The number of the attempt that wrote it. */
  readonly attempt: number
  /** When the broker got it. */
  readonly at: Date
  /** The line. */
  readonly text: string
}

/** The rules for {@link JobWaitOptions}. */
export const WAIT_RULES: RulesOf<JobWaitOptions> = optionRules<JobWaitOptions>(
  {
    timeoutMs: { expected: duration.expected, accepts: duration.accepts },
    signal: abortSignal,
  },
  'job.result or job.watch',
)

/** What a job needs from its client. */
export interface JobPort {
  nowMs(): number
  /** @param timeoutMs  `requestTimeoutMs` by default */
  ask(request: BrokerRequest, timeoutMs?: number): Promise<BrokerAnswer>
  /** Largest value or result, in bytes. @internal */
  messageBytesMax?(): number
  /** See `PendingAdds.whenAdded`. */
  whenAdded?(group: string): Promise<void> | undefined
  /** Checks a job's new value, if the program has given its queue a schema or kinds. */
  checkValue?(job: Job, value: unknown): Promise<void> | undefined
}

/** A JOBREQ without its request id, group and id. Fields that are left out have no effect. */
type JobRequest = Pick<JobreqPacket, 'action'> &
  Partial<Pick<JobreqPacket, 'name' | 'waitMs' | 'seen' | 'from' | 'withChildren'>> & {
    readonly listener?: PageListener
  }

/** The commit of a transaction, as its jobs see it. */
export interface JobCommit {
  /** Undefined until the program commits. Settles after the jobs have got the answer. */
  answer: Promise<unknown> | undefined
}

/** The wait of one call of `result`, `watch` or `output`. */
interface Wait {
  readonly call: string
  readonly timeoutMs: number
  readonly deadlineMs: number
  readonly signal: AbortSignal | undefined
}

/**
 * A job of a queue or of a consumer group: a message with a state, progress and a result. Created by their methods
 * `add`, `job` and `find`, and by `transaction.add`. It holds no state of its own: each call asks the broker.
 *
 *     const job = await mq.group('reports').add<Report>('reports/sales', { month: 1 })
 *     const report = await job.result({ timeoutMs: 30_000 })
 *
 * @typeParam Result    type of what the handler returns. The client does not check it
 * @typeParam Progress  type of what the handler passes to `message.progress`
 * @typeParam Value     type of what was passed to `add`
 */
export class Job<Result = unknown, Progress = unknown, Value = unknown> {
  static {
    checkExtraOptions('job', Job.prototype, {
      status: null,
      get: null,
      logs: null,
      steps: null,
      runNow: () => undefined,
    })
    printAs(Job, 'Job', (job) => {
      const { group, ...names } = job.toJSON()
      return job.queue === undefined ? { ...names, group } : names
    })
  }

  /** The name of the job's group. */
  readonly group: string
  readonly #port: JobPort
  /** The topic of its message, if that is known. */
  readonly #topic: string | undefined
  #id: string
  #isDuplicate = false
  #repeatsNoJob = false
  /** Set until the job is known to be stored. */
  #commit: JobCommit | undefined

  /** @ignore */
  constructor(port: JobPort, group: string, id: string, commit?: JobCommit, topic?: string) {
    this.#topic = topic
    this.#port = port
    this.group = group
    this.#id = id
    this.#commit = commit
  }

  /**
   * Identifies the job over delays, retries and a redrive; pass it to `group.job`. A job of a transaction has it at
   * once, but if that job turns out to be a duplicate, the commit replaces it with the id of the earlier job.
   */
  get id(): string {
    return this.#id
  }

  /**
   * Whether `add` stored nothing because of `unique` or `dedupeId`, so that this is the earlier job. In a transaction
   * it is known after the commit, and the children of a duplicate are duplicates too.
   */
  get isDuplicate(): boolean {
    return this.#isDuplicate
  }

  /** The name of the job's queue; undefined for the job of a group. */
  get queue(): string | undefined {
    return queueOf(this.group)
  }

  /** The option `kind` of `add`. Undefined for a duplicate and after `queue.job(id)`; {@link get} asks the broker. */
  get kind(): string | undefined {
    if (this.#topic === undefined || this.#isDuplicate || this.queue === undefined) return undefined
    // The topic of a delayed job has a prefix.
    return jobTraitsOf(this.#topic.slice(this.#topic.indexOf(this.group))).kind
  }

  /** What `JSON.stringify` shows: the id and the group, and for a queue's job also the queue and the kind. */
  toJSON(): { id: string; queue?: string; kind?: string; group?: string } {
    const { id, queue, kind, group } = this
    return queue === undefined ? { id, group } : { id, queue, ...(kind !== undefined && { kind }), group }
  }

  /**
   * Waits until the job has ended, and resolves with what its handler returned. The wait goes on over reconnects and
   * changes of the leader. Any number of callers may wait, even after the job finished, until `keepMs` has passed.
   *
   * @throws GomqError JOB_DEAD       the last attempt has failed. `cause` has the handler's message and `code`
   * @throws GomqError JOB_CANCELLED  the job was cancelled or removed; the message says why
   * @throws GomqError MESSAGE_TOO_LARGE, INVALID_ARGUMENT, DISK_FULL  the job is done, but its result was not stored
   * @throws GomqError NO_SUCH_JOB    the group has no such job, or no longer keeps it
   * @throws GomqError TIMEOUT, ABORTED, CLOSED  the wait has ended; the job goes on
   */
  async result(options: JobWaitOptions = {}): Promise<Result> {
    const wait = this.#waitOf('job.result', options)
    for (;;) {
      const job = (await this.#poll(wait, 'result', null)).jobs[0]!
      if (isJobEnd(job.state)) return resultOf(job, this.group) as Result
    }
  }

  /**
   * Asks the broker for the job's state, attempt, progress and last error.
   *
   * @throws GomqError NO_SUCH_JOB  the group has no such job, or no longer keeps it
   */
  async status(): Promise<JobStatus<Progress>> {
    const { jobs, childCounts } = await this.#ask({ action: 'status' })
    return statusOf(jobs[0]!, childCounts)
  }

  /**
   * Yields the present status, and then each new one. The job's end is the last. A slow loop misses steps in between,
   * but never the end. While the job waits to run again, `progress` stays the last one that the loop got.
   *
   *     for await (const { state, progress } of job.watch()) show(state, progress)
   *
   * @throws GomqError NO_SUCH_JOB, TIMEOUT, ABORTED, CLOSED  as {@link result}
   */
  async *watch(options: JobWaitOptions = {}): AsyncGenerator<JobStatus<Progress>, void, undefined> {
    const wait = this.#waitOf('job.watch', options)
    let progress: ListedJob['progress'] = null
    for (let seen: string | null = null; ;) {
      const { jobs, childCounts }: JobrespPacket = await this.#poll(wait, 'status', seen)
      const job = jobs[0]!
      if (job.state === 'inWork' || isJobEnd(job.state)) progress = job.progress
      if (job.version !== seen) yield statusOf({ ...job, progress }, childCounts)
      if (isJobEnd(job.state)) return
      seen = job.version
    }
  }

  /**
   * Yields what the job's handler passes to `job.write`, from the first chunk or from a cursor, and ends when the job
   * is done. The loop goes on over retries, reconnects and changes of the leader.
   *
   *     for await (const item of job.output<string>({ after: cursor })) {
   *       text = item.type === 'reset' ? '' : text + item.value
   *       cursor = item.cursor
   *     }
   *
   * @typeParam Chunk  type of what the handler writes. The client does not check it
   * @throws GomqError JOB_DEAD, JOB_CANCELLED  after the last chunk, as {@link result}
   * @throws GomqError NO_SUCH_JOB, TIMEOUT, ABORTED, CLOSED  as {@link result}
   * @throws GomqError INVALID_ARGUMENT  `after` is not a cursor
   */
  output<Chunk = unknown>(options: JobOutputOptions = {}): AsyncGenerator<JobOutputItem<Chunk>, void, undefined> {
    return outputItems<Chunk>((wait) => this[internal.openOutput](wait), this.group, options)
  }

  /**
   * Answers a page with the job's output, as the server-sent events of `GET /v1/jobs/output`. Check your user first.
   * It sends the headers and heartbeats, resumes at `Last-Event-ID`, and reads only as fast as the page. If the job is
   * unknown or the read fails, the page gets an event `end`, and the call does not throw.
   *
   *     export const GET = (request) => answers.job(id).serveOutput(request) // Next.js; in Hono pass c.req.raw
   *
   * @throws GomqError INVALID_ARGUMENT  an argument is wrong
   */
  serveOutput(request: Request, options?: ServeOutputOptions): Promise<Response>
  /**
   * The same for `node:http`, Express and Fastify. Resolves when the stream has ended, or the page has left.
   *
   *     app.get('/output/:id', (request, response) => answers.job(request.params.id).serveOutput(response))
   */
  serveOutput(response: NodeResponse, options?: ServeOutputOptions): Promise<void>
  serveOutput(to: Request | NodeResponse, options: ServeOutputOptions = {}): Promise<unknown> {
    return serveOutput((wait) => this[internal.openOutput](wait), to, options)
  }

  /**
   * Cancels the job. If it has not started, it never runs. If it is running, `message.signal` aborts, and the job is
   * not tried again. Resolves when the broker has stored that: with true, or with false if the job had already ended.
   * With `children` it is true if any job of the flow was cancelled.
   *
   * @throws GomqError NO_SUCH_JOB     the group has no such job, or no longer keeps it
   * @throws GomqError NOT_AUTHORIZED  your user did not add the job, and may not administer its topic
   * @typeParam Ignored  any other argument, which the method gets as a callback
   */
  async cancel<Ignored = never>(options?: JobEndOptions | Ignored): Promise<boolean> {
    if (isDryRun('job.cancel', options)) return false
    return (await this.#ask({ action: 'cancel', ...scopeOf(options) })).isCancelled
  }

  /**
   * Asks the broker for all that it knows of the job, in any state: its value, times, worker, error and result.
   *
   * @throws GomqError NO_SUCH_JOB          the job is unknown, or no longer kept
   */
  async get(): Promise<JobDetails<Value, Result, Progress>> {
    return detailsOf((await this.#do('get')).jobs[0]!)
  }

  /**
   * Changes the value, time or priority of a queue's job that is waiting or dead, atomically. It keeps its id. With a
   * new time or priority it is queued like a new job: behind the others. A retrying job keeps its place and its
   * attempts. A dead job stays dead unless it gets a time.
   *
   *     await emails.job(id).update({ value: { to: 'ann@example.org' } })
   *
   * @throws GomqError WRONG_JOB_STATE   the job is running, done or cancelled
   * @throws GomqError INVALID_ARGUMENT  an option is wrong, or the value does not match the schema
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED, DISK_FULL, LIMIT_EXCEEDED
   */
  async update(change: JobUpdateOptions<Value>): Promise<void> {
    const { value, priority, ...time } = checkNames('update', change, ['value', 'delayMs', 'deliverAt', 'priority'])
    const content = value === undefined ? undefined : encodeValue(value, null, MESSAGE_BYTES_LIMIT)
    const update = jobUpdateOf(content, time, priority)
    const checking = this.#port.checkValue?.(this, value)
    if (checking !== undefined) await checking
    await this.#do('update', { update })
  }

  /**
   * Makes a waiting job of a queue `done`, without its handler. If a worker is about to start the job, exactly one of
   * the two wins. Resolves when the broker has stored that.
   *
   *     await approvals.job(id).complete({ approved: true })
   *
   * @param result  what `job.result()` and the job's parents get
   * @throws GomqError WRONG_JOB_STATE  the job is running or has finished; the message names its state
   * @throws GomqError UNAVAILABLE      a silent worker has fetched the job; nothing is changed, so call again
   * @throws GomqError NOT_AUTHORIZED   your user may not work on the queue
   * @throws GomqError NO_SUCH_JOB, INVALID_ARGUMENT, MESSAGE_TOO_LARGE, DISK_FULL
   */
  async complete(result?: Result): Promise<void> {
    const bytesMax = this.#port.messageBytesMax?.() ?? MESSAGE_BYTES_LIMIT
    const options = { name: 'result', bytesMax, mendsText: true }
    await this.#do('complete', { result: result === undefined ? null : new Uint8Array(packValue(result, options)) })
  }

  /**
   * The newest 200 lines that the job's handlers have passed to `log`, the oldest first.
   *
   * @throws GomqError NO_SUCH_JOB
   */
  async logs(): Promise<JobLogLine[]> {
    return (await this.#do('logs')).lines!.map(({ attempt, atMs, text }) => ({ attempt, at: new Date(atMs), text }))
  }

  /**
   * The named steps, calls and sleeps that the job has stored, the oldest first.
   *
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED
   */
  steps(): Promise<JobStep[]> {
    return listSteps((seen) => this.#ask({ action: 'steps', seen }))
  }

  /**
   * Retries a dead job, with all its attempts. Resolves when the broker has stored that. The job goes on from its
   * checkpoint and its steps, unless an option discards them. The dead children that have failed it are retried too.
   *
   * @throws GomqError WRONG_JOB_STATE  the job is not dead, or one of its children is cancelled or no longer kept
   * @throws GomqError INVALID_ARGUMENT  the job has stored no step named `fromStep`
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED  as {@link cancel}
   * @typeParam Ignored  any other argument, which the method gets as a callback
   */
  async retry<Ignored = never>(options?: JobRetryOptions | Ignored): Promise<void> {
    if (isDryRun('job.retry', options)) return
    const clearsCheckpoint = isSet(options, 'clearCheckpoint', RETRY_RULES) || undefined
    const fromStep = isRecord(options) && Object.hasOwn(options!, 'fromStep') ? Object(options).fromStep : undefined
    if (fromStep != null) checkStepName(fromStep)
    await this.#do('retry', { clearsCheckpoint, fromStep })
  }

  /**
   * Ends the wait of a delayed or retrying job, so that the next free worker gets it.
   *
   * @throws GomqError WRONG_JOB_STATE  the job is in another state
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED  as {@link cancel}
   */
  async runNow(): Promise<void> {
    await this.#do('runNow')
  }

  /**
   * Removes the job with its result. An open job never runs, and those that wait for its result get JOB_CANCELLED.
   * An unfinished child fails a parent with `onChildFailure: 'fail'`, the default, and stays as cancelled. A failed
   * child cannot be removed until such a parent is dead. Any other child that stops its parent leaves the flow, so the
   * parent can go on without it.
   *
   * @throws GomqError WRONG_JOB_STATE  the job is running, or has ended and its parent still needs it
   * @throws GomqError OUTCOME_UNKNOWN  the job is removed, but a silent worker had fetched it and may have started it
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED  as {@link cancel}
   * @typeParam Ignored  any other argument, which the method gets as a callback
   */
  async remove<Ignored = never>(options?: JobEndOptions | Ignored): Promise<void> {
    if (isDryRun('job.remove', options)) return
    await this.#do('remove', scopeOf(options))
  }

  /** Begins a wait for the output. @internal */
  [internal.openOutput](options: JobWaitOptions): OutputReader {
    const wait = this.#waitOf('job.output', options)
    return new BrokerOutputReader({
      checkWait: () => this.#leftMsOf(wait),
      ask: (cursor, listener) => this.#poll(wait, 'output', cursor, { listener }),
    })
  }

  /** Whether the job belongs to another transaction, which is not stored. @internal */
  [internal.awaitsOtherThan](commit: JobCommit | undefined): boolean {
    return this.#commit !== undefined && this.#commit !== commit
  }

  /** Called when the transaction that adds these jobs is stored. @internal */
  static handleStored(jobs: readonly Job[], { knownJobs }: TransactedPacket): void {
    const earlier = new Map<string, string>()
    for (let i = 0; i < (knownJobs?.length ?? 0); i += 2) earlier.set(knownJobs![i]!, knownJobs![i + 1]!)
    for (const job of jobs) {
      job.#commit = undefined
      if (earlier.size === 0) continue
      job.#isDuplicate = earlier.has(job.#id)
      job.#repeatsNoJob = earlier.get(job.#id) === ''
      job.#id = earlier.get(job.#id) || job.#id
    }
  }

  #waitOf(call: string, options: JobWaitOptions): Wait {
    const { timeoutMs: given, signal } = checkOptions(options, WAIT_RULES)
    const timeoutMs = given ?? Number.POSITIVE_INFINITY
    return { call, timeoutMs, deadlineMs: this.#port.nowMs() + timeoutMs, signal }
  }

  /** @throws GomqError ABORTED, TIMEOUT  the wait has ended */
  #leftMsOf(wait: Wait): number {
    if (wait.signal?.aborted) throw abortError(wait.signal, wait.call)
    const leftMs = wait.deadlineMs - this.#port.nowMs()
    if (leftMs <= 0) throw this.#timeUp(wait)
    return leftMs
  }

  #timeUp({ call, timeoutMs }: Wait): GomqError {
    return new GomqError('TIMEOUT', `${call} saw no end of job ${this.#id} within ${timeoutMs} ms; the job goes on`)
  }

  /** Asks once. The broker answers when it has news, or after {@link JOB_POLL_MS}. */
  async #poll(
    wait: Wait,
    action: 'result' | 'status' | 'output',
    seen: string | null,
    more?: Pick<JobRequest, 'listener'>,
  ): Promise<JobrespPacket> {
    const leftMs = this.#leftMsOf(wait)
    const asking = this.#ask({ action, seen, waitMs: Math.ceil(Math.min(leftMs, JOB_POLL_MS)), ...more }, leftMs)
    try {
      return await withSignal(asking, wait.signal, wait.call, () => {})
    } catch (error) {
      throw GomqError.from(error).code === 'TIMEOUT' ? this.#timeUp(wait) : error
    }
  }

  async #ask(request: JobRequest, timeoutMs?: number): Promise<JobrespPacket> {
    if (this.#commit !== undefined) await whenCommitted(this.#commit)
    return askAboutJob(this.#port, this.group, this.#storedId(), request, timeoutMs)
  }

  async #do(
    action: QueuereqPacket['action'],
    more?: Pick<QueuereqPacket, 'update' | 'withChildren' | 'clearsCheckpoint' | 'fromStep' | 'result'>,
  ): Promise<QueuerespPacket> {
    if (this.#commit !== undefined) await whenCommitted(this.#commit)
    return askAboutQueue(this.#port, this.group, { action, id: this.#storedId(), ...more })
  }

  /** @throws GomqError NO_SUCH_JOB  the broker cannot have a job with this id */
  #storedId(): string {
    if (this.#repeatsNoJob)
      throw new GomqError(
        'NO_SUCH_JOB',
        `add stored nothing, because an earlier ${nounsOf(this.group).message} has its dedupeId or its parent is a duplicate; the earlier one is no job of this ${nounsOf(this.group).group}, or its keepMs has passed`,
      )
    if (!JOB_ID_PATTERN.test(this.#id)) throw noSuchJob(this.#id)
    return this.#id
  }
}

/**
 * What `group.find` returns: a promise of the job, which also has the job's methods. So `await group.find(name)` and
 * `await group.find(name).status()` both work.
 */
export interface FoundJob<Result = unknown, Progress = unknown, Value = unknown>
  extends Promise<Job<Result, Progress, Value>>,
    Pick<
      Job<Result, Progress, Value>,
      | 'result'
      | 'status'
      | 'watch'
      | 'cancel'
      | 'get'
      | 'retry'
      | 'runNow'
      | 'remove'
      | 'update'
      | 'logs'
      | 'steps'
      | 'output'
      | 'serveOutput'
      | 'complete'
    > {}

/** Adds the methods of a job to its promise. */
export function foundJob<Result, Progress>(finding: Promise<Job<Result, Progress>>): FoundJob<Result, Progress> {
  // The program may handle the rejection later, with one of the methods.
  finding.catch(() => {})
  return Object.assign(finding, {
    result: async (options?: JobWaitOptions) => (await finding).result(options),
    status: async () => (await finding).status(),
    cancel: async (options?: unknown) => (await finding).cancel(options),
    get: async () => (await finding).get(),
    update: async (change: JobUpdateOptions) => (await finding).update(change),
    complete: async (result?: Result) => (await finding).complete(result),
    logs: async () => (await finding).logs(),
    steps: async () => (await finding).steps(),
    retry: async (options?: unknown) => (await finding).retry(options),
    runNow: async (...extra: []) => (await finding).runNow(...extra),
    remove: async (options?: unknown) => (await finding).remove(options),
    async *output<Chunk>(options?: JobOutputOptions) {
      yield* (await finding).output<Chunk>(options)
    },
    serveOutput: ((to, options = {}) =>
      serveOutput(
        (wait) => {
          let reader: OutputReader | undefined
          return {
            read: async (cursor) => (reader ??= (await finding)[internal.openOutput](wait)).read(cursor),
            close: () => reader?.close(),
          }
        },
        to,
        options,
      )) as Job['serveOutput'],
    async *watch(options?: JobWaitOptions) {
      yield* (await finding).watch(options)
    },
  })
}

/** Begins a wait for the output of a job. */
export function openOutputOf(job: Job, options: JobWaitOptions): OutputReader {
  return job[internal.openOutput](options)
}

/** Sends a JOBREQ. */
export function askAboutJob(
  port: Pick<JobPort, 'ask'>,
  group: string,
  id: string | null,
  { action, name = null, waitMs = 0, seen = null, from = 0, ...more }: JobRequest,
  timeoutMs?: number,
): Promise<JobrespPacket> {
  const request = { type: PacketType.JOBREQ, action, group, id, name, waitMs, seen, from, ...more } as const
  return port.ask(request, timeoutMs) as Promise<JobrespPacket>
}

/** The error for text that cannot be the id of a job. */
export function noSuchJob(id: string): GomqError {
  return new GomqError('NO_SUCH_JOB', `no job has the id ${shown(id)}; an id is the 24 hexadecimal digits of job.id`)
}

/** @throws GomqError  the program has not committed, or the transaction is certainly not stored */
async function whenCommitted(commit: JobCommit): Promise<void> {
  // The program may commit directly after its call.
  await undefined
  if (commit.answer === undefined)
    throw new GomqError('INVALID_ARGUMENT', 'the transaction of this job is not committed; call commit() first')
  try {
    await commit.answer
  } catch (cause) {
    const { code, message } = GomqError.from(cause)
    if (code !== 'OUTCOME_UNKNOWN')
      throw new GomqError('NO_SUCH_JOB', `the job was not added, because its transaction failed: ${message}`, { cause })
  }
}

/** A program may use `cancel` and `remove` as callbacks, which get any argument. */
function scopeOf(options: unknown): { withChildren?: true } {
  return isSet(options, 'children', END_RULES) ? { withChildren: true } : {}
}

/** Reads a flag from an argument that may be anything, as that of a callback. */
function isSet(options: unknown, name: string, rules: OptionRules): boolean {
  checkIfOptions(options, rules)
  return isRecord(options) && Object.hasOwn(options!, name) && Boolean(Object(options)[name])
}

function statusOf<Progress>(job: ListedJob, childCounts: JobrespPacket['childCounts']): JobStatus<Progress> {
  const { id, state, attempt, error, code, atMs, topic } = job
  const progress = unpacked(job.progress) as Progress | undefined
  const at = atMs === null ? null : new Date(atMs)
  const status = { id, state, attempt, progress, error, code, at, topic, offset: job.offset as Offset }
  if (childCounts == null) return status
  const children = Object.fromEntries(JOB_STATES.map((each, i) => [each, childCounts[i]])) as Record<JobState, number>
  return { ...status, children }
}
