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
import type { Schedule } from '../publishing/schedules.js'
import type { PreparedJob } from '../steps/prepared-job.js'
import type { HandlerFile } from '../threads/handler-file.js'
import type { SchemaInput, SchemaOutput } from '../typed/standard-schema.js'
import type { BatchOptions } from '../workers/batches/worker-batch.js'
import type { AddedJob, JobKinds, ResultOf, ReturnedBy } from './job-kinds.js'
import type { Queue, QueueScheduleOptions, ScheduledJobOptions } from './queue.js'
import type { QueueEvents, QueueEventsOptions } from './queue-events.js'
import type { QueueJob } from './queue-job.js'
import type { PrepareOptions, QueueJobOptions, QueueWorkerOptions } from './queue-options.js'
import type { QueueWorker } from './queue-worker.js'

type Names<K> = keyof K & string

/** Options that may name a kind. */
type OfKind<Options, N> = Options & { readonly kind?: N | undefined }

type NewJob<K extends JobKinds> = {
  [N in Names<K>]: QueueJobOptions & { readonly kind: N; readonly value: SchemaInput<K[N]> }
}[Names<K>]

type Details<K extends JobKinds, Name extends Names<K>> = {
  [N in Name]: JobDetails<SchemaInput<K[N]>, ResultOf<K[N]>> & { readonly kind: N }
}[Name]

type KindWorker<K extends JobKinds> = QueueWorker<SchemaOutput<K[Names<K>]>, ResultOf<K[Names<K>]>, KindJob<K>>

/** What a handler gets for one of these kinds. A check of its `kind` narrows its `value`. */
export type KindJob<K extends JobKinds, Name extends keyof K = keyof K> = {
  [N in Name]: QueueJob<SchemaOutput<K[N]>> & { readonly kind: N }
}[Name]

/** A handler for each kind. */
export type KindHandlers<K extends JobKinds> = {
  // biome-ignore lint/suspicious/noConfusingVoidType: a handler that settles its job itself returns nothing
  readonly [N in keyof K]: (job: KindJob<K, N>) => ReturnedBy<K[N]> | void | Promise<ReturnedBy<K[N]> | void>
}

/** A {@link Queue} with the option `kinds`. The kind of a job decides the types of its value and of its result. */
export interface KindQueue<K extends JobKinds>
  extends Omit<
    Queue<SchemaOutput<K[Names<K>]>, ResultOf<K[Names<K>]>, SchemaInput<K[Names<K>]>>,
    | 'kinds'
    | 'add'
    | 'addAll'
    | 'prepare'
    | 'work'
    | 'schedule'
    | 'jobs'
    | 'cancel'
    | 'remove'
    | 'counts'
    | 'page'
    | 'retry'
    | 'events'
  > {
  /** The option `kinds`. */
  readonly kinds: K
  /** As `queue.add`. The job needs a `kind`. */
  add<N extends Names<K>>(
    value: SchemaInput<K[N]>,
    options: QueueJobOptions & { readonly kind: N },
  ): Promise<AddedJob<K, N>>
  /** As `queue.addAll`. Each job needs a `kind`. */
  addAll(jobs: Iterable<NewJob<K>>): Promise<AddedJob<K, Names<K>>[]>
  /** As `queue.prepare`. The job needs a `kind`. */
  prepare<N extends Names<K>>(
    value: SchemaInput<K[N]>,
    options: PrepareOptions & { readonly kind: N },
  ): PreparedJob<ResultOf<K[N]>>
  /** Calls one function with arrays of jobs of all kinds. */
  work(
    handler: (jobs: KindJob<K>[]) => unknown,
    options: QueueWorkerOptions & { readonly batch: BatchOptions },
  ): KindWorker<K>
  /**
   * As `queue.work`, with a handler for each kind, or one file for all. Jobs of any other kind stay queued for other
   * workers.
   */
  work(handlers: KindHandlers<K> | HandlerFile, options?: QueueWorkerOptions): KindWorker<K>
  /** As `queue.schedule`. Its jobs need a `kind`. */
  schedule<N extends Names<K>>(
    name: string,
    when: QueueScheduleOptions,
    value: SchemaInput<K[N]>,
    options: ScheduledJobOptions & { readonly kind: N },
  ): Promise<Schedule>
  /** As `queue.jobs`. */
  jobs<N extends Names<K> = Names<K>>(
    options?: OfKind<JobListOptions, N>,
  ): AsyncGenerator<Details<K, N>, void, undefined>
  /** As `queue.cancel`. */
  cancel(options: OfKind<JobCancelOptions, Names<K>>): Promise<number>
  /** As `queue.remove`. */
  remove(options: OfKind<JobRemoveOptions, Names<K>>): Promise<number>
  /** See `Queue.counts`. */
  counts(filter?: OfKind<JobFilter, Names<K>>): Promise<JobCounts>
  /** See `Queue.page`. */
  page<N extends Names<K> = Names<K>>(options?: OfKind<JobListOptions, N>): Promise<JobPage<Details<K, N>>>
  /** See `Queue.events`. */
  events<Progress = unknown>(options?: QueueEventsOptions): Promise<QueueEvents<Progress, Names<K>>>
  /** See `Queue.retry`. */
  retry(filter?: OfKind<JobChangeFilter, Names<K>>): Promise<number>
}
