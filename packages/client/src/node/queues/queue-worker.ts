import type { Worker } from '../workers/worker.js'
import type { WorkerEvents } from '../workers/worker-events.js'
import type { QueueJob } from './queue-job.js'

type JobEvent = 'active' | 'completed' | 'failed' | 'dead' | 'lost' | 'cancelled'

/** What a listener gets, with the types of a queue. */
type InfoOf<E extends JobEvent, Job, Result, Info = Parameters<NonNullable<WorkerEvents[E]>>[0]> = {
  [Name in keyof Info]: Name extends 'message' ? Job : Name extends 'result' ? Result | undefined : Info[Name]
}

/** The {@link Worker} of a queue. Created by `queue.work`. */
export interface QueueWorker<Value = unknown, Result = unknown, Job = QueueJob<Value>> extends Worker<Value> {
  /** As `worker.on`. The `message` of an event is the job, and a `result` has the queue's type. */
  on<E extends JobEvent>(event: E, listener: (info: InfoOf<E, Job, Result>) => void): () => void
  /** @ignore */
  on<E extends keyof WorkerEvents>(event: E, listener: WorkerEvents<Value>[E]): () => void
}
