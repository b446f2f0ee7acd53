import {
  GomqError,
  JOB_TRAIT_NAMES,
  type JobTraits,
  jobTopicOf,
  PINNABLE_SETTINGS,
  type TenantChange,
  type TenantInfo,
  validatePinNames,
  withoutTraits,
} from '@gomq/protocol'
import { Group, type GroupPort, type TenantListOptions } from '../groups/group.js'
import type { FoundJob, Job } from '../jobs/job.js'
import { askAboutQueue, type JobDetails } from '../jobs/job-details.js'
import type {
  JobCancelOptions,
  JobChangeFilter,
  JobCounts,
  JobFilter,
  JobListOptions,
  JobPage,
  JobRemoveOptions,
} from '../jobs/job-lists.js'
import { changeJobs, pageOfJobs, whenEmpty } from '../jobs/job-lists.js'
import type { JobWaitOptions } from '../jobs/job-wait-options.js'
import * as internal from '../member-keys.js'
import { checkExtraOptions } from '../options/extra-options.js'
import { checkNames } from '../options/option-names.js'
import { refuse } from '../options/option-rules.js'
import type { WithDurations } from '../options/temporal.js'
import type { Schedule, ScheduledMessageOptions, ScheduleOptions, Schedules } from '../publishing/schedules.js'
import { awaitingCheck, type PreparedJob } from '../steps/prepared-job.js'
import type { HandlerFile } from '../threads/handler-file.js'
import type { Transaction } from '../transactions/transaction.js'
import type { BatchOptions } from '../workers/batches/worker-batch.js'
import type { Worker, WorkerOptions } from '../workers/worker.js'
import { jobHandler, parseJob } from './job-handler.js'
import type { JobKinds } from './job-kinds.js'
import { type EventsPort, openEvents, type QueueEvents, type QueueEventsOptions } from './queue-events.js'
import type { QueueJob } from './queue-job.js'
import {
  changedSettings,
  checkJob,
  newJobsIn,
  type PrepareOptions,
  type QueueJobOptions,
  type QueueOptions,
  type QueueTarget,
  type QueueWorkerOptions,
  queueJobRequest,
} from './queue-options.js'
import type { QueueWorker } from './queue-worker.js'

/** When the jobs of `queue.schedule` are added. Give either `cron` or `everyMs`. */
export interface QueueScheduleOptions extends Omit<ScheduleOptions, 'skipWhileOpen'> {
  /** Whether a run is skipped while the job of an earlier run has not ended. */
  readonly skipWhileOpen?: boolean
}

/** Options of the jobs that a schedule adds. */
export type ScheduledJobOptions = WithDurations<JobTraits> & Omit<ScheduledMessageOptions, 'qos'>

/** A worker as `queue.workers` lists it. */
export interface QueueWorkerInfo {
  /** The `clientId` of its connection. */
  readonly clientId: string
  /** The name of its machine; null if it has sent none. */
  readonly host: string | null
  /** Its process there; null if it has sent none. */
  readonly pid: number | null
  /** Number of jobs that it runs or has fetched ahead. */
  readonly inWork: number
}

/** What a queue needs from its client. */
export interface QueuePort extends GroupPort, EventsPort {
  readonly schedules: Schedules
  addTo(queue: QueueTarget, value: unknown, options: QueueJobOptions): Promise<Job>
  transaction(): Transaction
  worker(options: WorkerOptions, handler: unknown): Worker
}

const WORK_NAMES = ['concurrency', 'timeoutMs', 'signal', 'prefetch', 'batch']
const SCHEDULED_NAMES = [...JOB_TRAIT_NAMES, 'key', 'headers', 'ttlMs']

/**
 * A queue of jobs. Created by `client.queue`. The first `add` or `work` makes it in the broker, and its workers get
 * every job, also those that were added before.
 *
 *     const emails = mq.queue<{ to: string }, { messageId: string }>('emails', { maxAttempts: 5 })
 *     emails.work(async (job) => send(job.value), { concurrency: 10 })
 *     const job = await emails.add({ to: 'ann@example.com' })
 *
 * @typeParam Value     type of what a handler gets. The client checks it only with the option `schema`
 * @typeParam Result    type of what `job.result()` gives
 * @typeParam Input     type of what `add` takes, if a schema or storing turns it into another
 * @typeParam Returned  type of what a handler returns, if storing turns it into another
 */
export class Queue<Value = unknown, Result = unknown, Input = Value, Returned = Result> {
  static {
    checkExtraOptions(
      'queue',
      Queue.prototype,
      {
        addAll: null,
        job: null,
        find: null,
        isPaused: null,
        workers: null,
        pause: null,
        resume: null,
        unpin: () => undefined,
        delete: () => undefined,
      },
      ['job', 'find'],
    )
  }

  /** The name that was passed to `client.queue`. */
  readonly name: string
  /** Lists and controls the schedules that {@link schedule} has made, by the names that it got. */
  readonly schedules: Schedules;
  /** @internal */
  [internal.target]: QueueTarget
  /** Public in a `KindQueue`. @internal */
  readonly kinds: JobKinds | undefined
  readonly #port: QueuePort
  readonly #group: Group

  /** @ignore */
  constructor(port: QueuePort, target: QueueTarget) {
    if (typeof port === 'string') throw new TypeError('a client makes queues; write (await connect(url)).queue(name)')
    this.name = target.name
    this[internal.target] = target
    this.kinds = target.kinds
    this.schedules = port.schedules[internal.ofQueue](target.name)
    this.#port = port
    this.#group = new Group(target.group, port.ask, port)
  }

  /**
   * Adds a job, and resolves with it when the broker has stored it. Calls keep their order, and calls that are not
   * awaited one by one are stored together.
   *
   *     const job = await emails.add({ to: 'ann@example.com' }, { delayMs: 5000, unique: 'welcome-ann' })
   *     console.log(job.id, await job.result())
   *
   * @throws GomqError INVALID_ARGUMENT     an option is wrong, or the value does not match the schema
   * @throws GomqError LIMIT_EXCEEDED       the broker has too many jobs, or too many queues and groups
   * @throws GomqError  as {@link Group.add}
   */
  add(value: Input, options: QueueJobOptions = {}): Promise<Job<Result, unknown, Input>> {
    return this.#port.addTo(this[internal.target], value, options) as Promise<Job<Result, unknown, Input>>
  }

  /**
   * Adds all these jobs, or none: up to 20,000, each with its own options, and 48 MiB with these. A broker with less
   * than 512 MiB of memory takes fewer bytes.
   *
   *     await emails.addAll([{ value: { to: 'bob@example.com' }, delayMs: 60_000 }])
   *
   * @throws GomqError  as {@link add} and `transaction.commit`
   */
  async addAll(jobs: Iterable<QueueJobOptions & { readonly value: Input }>): Promise<Job<Result, unknown, Input>[]> {
    const transaction = this.#port.transaction()
    const added = newJobsIn(jobs).map(({ value, options }) => transaction.add(this, value, options))
    if (added.length > 0) await transaction.commit()
    return added
  }

  /**
   * Describes a job for `job.call`, which adds it. It checks the value and the options as {@link add} does.
   *
   * @throws GomqError INVALID_ARGUMENT
   */
  prepare(value: Input, options: PrepareOptions = {}): PreparedJob<Result> {
    const target = this[internal.target]
    queueJobRequest(target, options)
    const job = { ...options, queue: this.name, value, '~settings': target.settings }
    return awaitingCheck(job, checkJob(target, value, options))
  }

  /** Calls a function with arrays of up to `batch.size` jobs. See `client.worker`. */
  work(
    handler: (jobs: QueueJob<Value>[]) => unknown,
    options: QueueWorkerOptions & { readonly batch: BatchOptions },
  ): QueueWorker<Value, Result>
  /**
   * Starts a worker, which calls a function with each job. When the function returns, the job is done, with the
   * returned value as its result. When it throws, the job is tried again, and after `maxAttempts` it is dead. The queue
   * gets the settings that were passed to `client.queue`.
   *
   * @param handler  a function, which may be async, or a file that exports one and runs in a thread
   * @throws GomqError INVALID_ARGUMENT, CLOSED
   */
  work(
    // biome-ignore lint/suspicious/noConfusingVoidType: a handler that settles its job itself returns nothing
    handler: ((job: QueueJob<Value>) => Returned | void | Promise<Returned | void>) | HandlerFile,
    options?: QueueWorkerOptions,
  ): QueueWorker<Value, Result>
  work(
    handler: ((work: never) => unknown) | HandlerFile,
    options: QueueWorkerOptions = {},
  ): QueueWorker<Value, Result> {
    const { group, settings } = this[internal.target]
    const all = {
      ...(settings as object),
      ...checkNames('work', options, WORK_NAMES),
      group,
      parseJson: true,
    } as WorkerOptions
    const checked = jobHandler(this[internal.target], handler, 'batch' in all && all.batch != null, (job) =>
      rules.emitActive(job),
    )
    const worker: Worker = this.#port.worker(all, checked)
    const rules = worker[internal.eventRules]
    rules.checksFirst = checked !== handler
    rules.parseDead = async (job) => parseJob(this[internal.target], job)
    return worker as QueueWorker<Value, Result>
  }

  /**
   * Creates or updates a schedule, each run of which adds a job. Every process of a deployment may make this call at
   * startup. Its name belongs to this queue; elsewhere it is shown as `emails#digest`.
   *
   *     await emails.schedule('digest', { cron: '0 7 * * *' }, { to: 'all@example.com' })
   *
   * @param value  the value of each job; `null` if it is left out
   * @throws GomqError  as `client.schedule`
   */
  async schedule(
    name: string,
    when: QueueScheduleOptions,
    value: Input = null as Input,
    options: ScheduledJobOptions = {},
  ): Promise<Schedule> {
    const { group, settings } = this[internal.target]
    const given = checkNames('schedule', options, SCHEDULED_NAMES)
    const topic = jobTopicOf(group, given)
    const rest = withoutTraits(given)
    const { skipWhileOpen, ...times } = when ?? refuse('the second argument', when, 'an object with cron or everyMs')
    if (typeof (skipWhileOpen ?? false) !== 'boolean') refuse('skipWhileOpen', skipWhileOpen, 'true or false')
    await checkJob(this[internal.target], value, options)
    await askAboutQueue(this.#port, group, { action: 'create', settings })
    return this.schedules[internal.put](
      name,
      { ...times, ...(skipWhileOpen && { skipWhileOpen: group }) },
      topic,
      value,
      rest,
      settings ?? {},
    )
  }

  /**
   * Reads what happens to the jobs in all workers, by default from now on. The queue needs the setting `events: true`.
   *
   *     for await (const { type, id } of await emails.events()) console.log(type, id)
   *
   * @throws GomqError NOT_AUTHORIZED       the user may not list all jobs of the queue
   * @throws GomqError  as `client.subscribe`
   */
  events<Progress = unknown>(options: QueueEventsOptions = {}): Promise<QueueEvents<Progress>> {
    return openEvents(this.#port, this[internal.target], options) as Promise<QueueEvents<Progress>>
  }

  /** Returns the job with this id. Whether it exists is checked only when you call one of its methods. */
  job(id: string): Job<Result, unknown, Input> {
    return this.#group.job(id) as Job<Result, unknown, Input>
  }

  /** Finds the newest job with this `unique` name, even after it has finished. See {@link Group.find}. */
  find(name: string): FoundJob<Result, unknown, Input> {
    return this.#group.find(name) as FoundJob<Result, unknown, Input>
  }

  /** @ignore  As a callback it gets an argument that is no filter. There the compiler takes `any` for `None`. */
  counts<None extends never = never>(ignored?: None): Promise<JobCounts>
  /** The exact number of jobs in each state. Ended jobs count while the setting `keep` keeps them. */
  counts<_None extends never = never>(filter?: JobFilter): Promise<JobCounts>
  counts(filter: JobFilter = {}): Promise<JobCounts> {
    return this.#group.counts(filter)
  }

  /**
   * Waits until the queue has no open job: each is done, dead or cancelled. That includes the jobs of this client's
   * earlier calls that were not awaited. The wait goes on over reconnects.
   *
   * @throws GomqError TIMEOUT, ABORTED, CLOSED  the wait has ended; the jobs go on
   */
  whenEmpty(options: JobWaitOptions = {}): Promise<void> {
    return whenEmpty(this.#port, this[internal.target].group, options)
  }

  /**
   * Lists jobs, the oldest first. It reads them from the broker page by page.
   *
   *     for await (const { id, error } of emails.jobs({ states: ['dead'] })) console.log(id, error)
   *
   * @throws GomqError INVALID_ARGUMENT, NOT_AUTHORIZED
   */
  jobs(options: JobListOptions = {}): AsyncGenerator<JobDetails<Input, Result>, void, undefined> {
    return this.#group.jobs(options)
  }

  /**
   * One page of {@link jobs}, with the number of all jobs that match.
   *
   *     const { jobs, total } = await emails.page({ order: 'newest', skip: 40, limit: 20 })
   */
  page(options: JobListOptions = {}): Promise<JobPage<JobDetails<Input, Result>>> {
    return pageOfJobs(this.#port, this[internal.target].group, options)
  }

  /** Retries the matching dead jobs, as `job.retry` does, and resolves with their number. */
  retry(filter: JobChangeFilter = {}): Promise<number> {
    return changeJobs(this.#port, this[internal.target].group, 'retry', filter)
  }

  /**
   * Cancels the jobs in some states as `job.cancel` does, and resolves with their number.
   *
   *     await reminders.cancel({ key: 'order-7', states: ['queued', 'delayed'] })
   */
  cancel(options: JobCancelOptions): Promise<number> {
    return changeJobs(this.#port, this[internal.target].group, 'cancel', options)
  }

  /** Removes the jobs in some states, and resolves with their number. See {@link Group.remove}. */
  remove(options: JobRemoveOptions): Promise<number> {
    return this.#group.remove(options)
  }

  /** Starts no jobs until {@link resume}, even across restarts. Jobs can still be added. */
  async pause(): Promise<void> {
    await askAboutQueue(this.#port, this[internal.target].group, {
      action: 'pause',
      settings: this[internal.target].settings,
    })
  }

  /** Whether the queue is paused, even if a handler has asked for that. */
  async isPaused(): Promise<boolean> {
    const { isPaused } = await askAboutQueue(this.#port, this[internal.target].group, { action: 'counts' })
    return isPaused === true
  }

  /** Ends a pause, also one that a handler has asked for. */
  async resume(): Promise<void> {
    await askAboutQueue(this.#port, this[internal.target].group, {
      action: 'resume',
      settings: this[internal.target].settings,
    })
  }

  /**
   * Changes settings at once, for all workers. Those that are left out stay as they are. A worker that starts later
   * applies the settings that its own program passes to `client.queue`. With `pin: true`, workers and changes without
   * `pin` leave the given settings alone until {@link unpin}.
   *
   *     await emails.set({ inWorkMax: 5, rate: false })
   *
   * @throws GomqError INVALID_ARGUMENT, NOT_AUTHORIZED
   */
  async set(
    change: Omit<QueueOptions, 'schema' | 'kinds' | 'strictCheckpoints'> & { readonly pin?: boolean },
  ): Promise<void> {
    const settings = changedSettings(this.name, change)
    const pin = change.pin || undefined
    // A later `work` of this object must not undo the change. It cannot undo a pin.
    const ownAfter = ({ settings: own }: QueueTarget) =>
      own && Object.fromEntries(Object.entries(own).filter(([name]) => pin || Object(settings)[name] == null))
    await Promise.all([
      this[internal.target].settings && this.#ask('create', ownAfter(this[internal.target])),
      askAboutQueue(this.#port, this[internal.target].group, { action: 'set', settings, pin }),
    ])
    this[internal.target] = { ...this[internal.target], settings: ownAfter(this[internal.target]) }
  }

  /**
   * Unpins these settings, by default all. Each returns to what a worker last declared, or else to the value that it
   * would have without the pin. To pin settings, pass `pin: true` to `set`.
   *
   *     await emails.unpin(['inWorkMax'])
   *
   * @throws GomqError INVALID_ARGUMENT, NOT_AUTHORIZED, NO_SUCH_GROUP
   */
  async unpin(
    settings?: readonly Exclude<keyof QueueOptions, 'schema' | 'kinds' | 'strictCheckpoints'>[],
  ): Promise<void> {
    const unpin = validatePinNames(settings ?? PINNABLE_SETTINGS)
    await askAboutQueue(this.#port, this[internal.target].group, { action: 'set', unpin })
  }

  /**
   * Lists the connected workers of all processes. One over HTTP counts while it waits for jobs or holds some.
   *
   * @throws GomqError NOT_AUTHORIZED
   */
  async workers(): Promise<QueueWorkerInfo[]> {
    return (await this.#ask('workers')).workers!
  }

  /**
   * Deletes the queue with its jobs, events, settings and schedules. Does nothing if it does not exist.
   *
   * @throws GomqError SUBSCRIPTION_IN_USE  it has workers; close them first
   * @throws GomqError NOT_AUTHORIZED
   */
  async delete(): Promise<void> {
    await this.#ask('delete')
  }

  /** Lists the tenants of a queue with the option `tenants`. See {@link Group.tenants}. */
  async tenants(options: TenantListOptions = {}): Promise<TenantInfo[]> {
    return this.#group.tenants(options).catch((error) => {
      if (GomqError.from(error).code === 'NO_SUCH_GROUP') return []
      throw error
    })
  }

  /** Overrides the queue's limits for one tenant, or pauses it. See {@link Group.setTenant}. */
  async setTenant(tenant: string, change: WithDurations<TenantChange>): Promise<void> {
    await askAboutQueue(this.#port, this[internal.target].group, {
      action: 'create',
      settings: this[internal.target].settings,
    })
    return this.#group.setTenant(tenant, change)
  }

  /** Forgets what a tenant, or with null the queue, has used of its rate. See {@link Group.resetUsed}. */
  resetUsed(tenant: string | null): Promise<number> {
    return this.#group.resetUsed(tenant)
  }

  #ask(action: 'create' | 'workers' | 'delete', settings: QueueTarget['settings'] = null) {
    return askAboutQueue(this.#port, this[internal.target].group, { action, settings })
  }
}
