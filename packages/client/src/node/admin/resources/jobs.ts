import { isUint8Array } from 'node:util/types'
import type {
  AddedJob,
  InputOf,
  JobChildren,
  JobChoice,
  JobCounting,
  JobCounts,
  JobInfo,
  JobListing,
  JobsChanged,
  JobsToChange,
  JobUpdateInput,
  NewJob,
  NewJobs,
  NewQueueJob,
  QueueInfo,
  StepInfo,
} from '@gomq/api'
import type { JobEndOptions, JobRetryOptions } from '../../jobs/job.js'
import { withoutTemporal } from '../../options/temporal.js'
import { type AdminCalls, type DryRunOptions, type Outcome, optionsOf, signalOnly } from '../admin-calls.js'
import type { CallOptions } from '../admin-transport.js'

/**
 * Jobs and queues. A job is named by its id, by `{ queue, name }` or by `{ group, name }`. A method throws
 * `NO_SUCH_JOB` if there is no such job, and `WRONG_JOB_STATE` if its state does not allow the change.
 */
export class JobsAdmin {
  readonly #calls: AdminCalls

  /** @ignore */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** Adds a job. It needs `group`, `topic` and `body`, which is text, bytes or a JSON value. */
  add(job: NewJob & CallOptions): Promise<AddedJob> {
    return this.#add(job)
  }

  /** Like {@link add}, with `queue` in place of `group` and `topic`. The queue is made if it is missing. */
  addToQueue(job: NewQueueJob & Pick<NewJobs, 'settings'> & CallOptions): Promise<AddedJob> {
    return this.#add(job)
  }

  async #add(job: InputOf<'addJob'> & CallOptions): Promise<AddedJob> {
    return await this.#calls.call('addJob', {}, withBase64(job))
  }

  /** Adds up to 1,000 `jobs` to a `queue`: all, or none. */
  async addAll(request: NewJobs & CallOptions): Promise<readonly AddedJob[]> {
    const given = optionsOf(request).jobs!
    const jobs = Array.isArray(given) ? given.map((job) => withoutTemporal(withBase64(job)) as typeof job) : given
    return (await this.#calls.call('addJobs', {}, { ...request, jobs })).jobs
  }

  /**
   * The state, value, progress and result of a job. With `waitMs` it first waits for the job's end, at most for so
   * long. That time does not count towards the `timeoutMs` of `admin`.
   */
  get(job: string | JobChoice, options?: { readonly waitMs?: number } & CallOptions): Promise<JobInfo> {
    return this.#calls.call('getJob', choiceOf(job), options)
  }

  /** Cancels a job, unless it has ended. */
  cancel<IsDry extends boolean = false>(
    job: string | JobChoice,
    options?: JobEndOptions & DryRunOptions<IsDry>,
  ): Promise<Outcome<IsDry, { readonly isCancelled: boolean }>> {
    return this.#calls.change('cancelJob', choiceOf(job), options)
  }

  /** Changes the `body`, the time or the `priority` of a queue's job that is waiting or dead. */
  async update(job: string | JobChoice, change: JobUpdateInput & CallOptions): Promise<void> {
    await this.#calls.call('updateJob', choiceOf(job), withBase64(change))
  }

  /** Makes a waiting job of a queue done, with any JSON value as its `result`. */
  async complete(job: string | JobChoice, options?: { readonly result?: unknown } & CallOptions): Promise<void> {
    await this.#calls.call('completeJob', choiceOf(job), options)
  }

  /** The named steps that a job has stored, the oldest first. */
  async steps(job: string | JobChoice, options?: CallOptions): Promise<readonly StepInfo[]> {
    return (await this.#calls.call('getJobSteps', choiceOf(job), options)).steps
  }

  /** Retries a dead job and its dead children. `clearCheckpoint` or `fromStep` lets it start earlier. */
  retry<IsDry extends boolean = false>(
    job: string | JobChoice,
    options?: JobRetryOptions & DryRunOptions<IsDry>,
  ): Promise<Outcome<IsDry, { readonly isChanged: true }>> {
    return this.#calls.change('retryJob', choiceOf(job), options)
  }

  /** Ends the wait of a delayed or retrying job. */
  async runNow(job: string | JobChoice, options?: CallOptions): Promise<void> {
    await this.#calls.call('runJob', choiceOf(job), options)
  }

  /** Removes a job that is not running, with its result. */
  remove<IsDry extends boolean = false>(
    job: string | JobChoice,
    options?: JobEndOptions & DryRunOptions<IsDry>,
  ): Promise<Outcome<IsDry, { readonly isChanged: true }>> {
    return this.#calls.change('removeJob', choiceOf(job), options)
  }

  /** Retries the dead jobs of a `queue`, a `group` or `allQueues` that meet all given conditions. */
  retryAll(jobs: JobsToChange & CallOptions): Promise<JobsChanged<'retried'>> {
    return this.#calls.call('retryJobs', {}, jobs)
  }

  /** Ends the wait of delayed and retrying jobs, which are chosen as for {@link retryAll}. */
  runAll(jobs: JobsToChange & CallOptions): Promise<JobsChanged<'hurried'>> {
    return this.#calls.call('runJobs', {}, jobs)
  }

  /** Cancels the jobs that are in some `states`, or have some `ids`, even running ones. */
  cancelAll(jobs: JobsToChange & CallOptions): Promise<JobsChanged<'cancelled'>> {
    return this.#calls.call('cancelJobs', {}, jobs)
  }

  /** Removes the jobs of a queue or a group that are in some `states`, or have some `ids`. Running jobs stay. */
  removeAll(jobs: JobsToChange & CallOptions): Promise<JobsChanged<'removed'>> {
    return this.#calls.call('removeJobs', {}, jobs)
  }

  /** The jobs of all queues, a `queue` or a `group`, oldest first; or the children of a `parent`, open ones first. */
  list(query: JobListing & CallOptions): AsyncIterableIterator<JobInfo> {
    return this.#calls.list('listJobs', {}, query)
  }

  /** The exact number of jobs in each state: of all queues, a queue, a group, or the children of a `parent`. */
  counts(owner: JobCounting & CallOptions): Promise<JobCounts> {
    return this.#calls.call('countJobs', {}, owner)
  }

  /** The queues by name, with their counts. `groups` pauses, changes and deletes a queue by the name in its `group`. */
  queues(options?: CallOptions): AsyncIterableIterator<QueueInfo> {
    return this.#calls.list('listQueues', {}, options)
  }

  /** The jobs in the `after` of a job, in order; null stands for one that is no longer kept. */
  async *children(id: string, options?: CallOptions): AsyncIterableIterator<JobInfo | null> {
    for (let from: number | null = 0; from !== null;) {
      const page: JobChildren = await this.#calls.call('getJobChildren', { id, from }, signalOnly(options))
      yield* page.children
      from = page.next
    }
  }
}

function choiceOf(job: string | JobChoice): JobChoice {
  return typeof job === 'object' && job !== null ? job : { id: job }
}

/** JSON has no bytes. */
function withBase64<Input extends { readonly body?: unknown }>(input: Input): Input {
  const { body } = optionsOf(input)
  return isUint8Array(body) ? { ...input, body: Buffer.from(body).toString('base64'), encoding: 'base64' } : input
}
