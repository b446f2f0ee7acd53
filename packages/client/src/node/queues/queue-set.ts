import { groupOfQueue, NAMED_QUEUES_MAX } from '@gomq/protocol'
import type { JobPort } from '../jobs/job.js'
import { Job } from '../jobs/job.js'
import type { JobDetails } from '../jobs/job-details.js'
import type {
  JobCancelOptions,
  JobChangeFilter,
  JobCounts,
  JobFilter,
  JobListOptions,
  JobPage,
  JobRemoveOptions,
} from '../jobs/job-lists.js'
import { changeJobs, countJobs, listJobs, pageOfJobs } from '../jobs/job-lists.js'
import { listOf, refuse } from '../options/option-rules.js'

/** The jobs of several queues, in the order in which they were added. Created by `client.queues`. */
export class QueueSet {
  readonly #port: JobPort
  readonly #groups: string[] | null

  /** @internal */
  constructor(port: JobPort, names: readonly string[] | undefined) {
    this.#port = port
    this.#groups =
      names === undefined ? null : listOf('the names', names, "an array such as ['emails']").map(groupOfQueue)
    if (this.#groups !== null && this.#groups.length > NAMED_QUEUES_MAX)
      refuse('the number of names', this.#groups.length, `at most ${NAMED_QUEUES_MAX}`)
  }

  /** Returns the job with this id, in whichever queue or group of the broker it is. See `queue.job`. */
  job(id: string): Job {
    if (typeof id !== 'string') refuse('the id', id, 'the text of job.id')
    return new Job(this.#port, '', id)
  }

  /** See `queue.counts`. */
  counts(filter: JobFilter = {}): Promise<JobCounts> {
    return countJobs(this.#port, this.#groups, filter)
  }

  /** See `queue.jobs`. */
  jobs(options: JobListOptions = {}): AsyncGenerator<JobDetails, void, undefined> {
    return listJobs(this.#port, this.#groups, options)
  }

  /** See `queue.page`. */
  page(options: JobListOptions = {}): Promise<JobPage> {
    return pageOfJobs(this.#port, this.#groups, options)
  }

  /** See `queue.retry`. */
  retry(filter: JobChangeFilter = {}): Promise<number> {
    return changeJobs(this.#port, this.#groups, 'retry', filter)
  }

  /** See `queue.cancel`. */
  cancel(options: JobCancelOptions): Promise<number> {
    return changeJobs(this.#port, this.#groups, 'cancel', options)
  }

  /** See `queue.remove`. */
  remove(options: JobRemoveOptions): Promise<number> {
    return changeJobs(this.#port, this.#groups, 'remove', options)
  }
}
