import { JOB_WAIT_REASONS, type JobWaitFacts, type QueueWait } from '@gomq/protocol'
import { amount, boolean, count, list, literal, object, optional, type Shape, type Shapes, string } from '../shape.js'
import { rateShape } from './rate.js'

/** Why an open job waits, with words for people. */
export interface JobWaitInfo extends JobWaitFacts {
  /** The reason, to follow "waits for": `a free worker`. */
  readonly text: string
  /** What to do, in whole sentences. */
  readonly advice: string
}

/** The jobs of a queue with one reason, tenant and kind. The other fields are those of the longest wait. */
export interface QueueWaitInfo extends QueueWait, JobWaitInfo {}

const SHAPES: Shapes<JobWaitInfo> = {
  reason: literal(JOB_WAIT_REASONS, 'With `running`, `retry`, `children` and `delay` a job is not due.'),
  since: count('When it became due, or started; otherwise when it was enqueued or last ran. In ms since 1970.'),
  until: optional(count('When the reason ends by itself, ms since 1970.')),
  tenant: optional(string("Set if this tenant's pause, concurrency limit, rate limit or memory is the reason.")),
  rate: optional(rateShape('With `rate`, if that counts cost: the rate.')),
  used: optional(amount('Beside `rate`: the cost within its last period. It can exceed `count`.')),
  kind: optional(string('With `noWorker`: the queue has workers, but none for this kind. Empty: the job has no kind.')),
  postponements: optional(count('With `delay` and `retry`: its handler has postponed the job, so many times in all.')),
  isBetweenSteps: optional(
    boolean('With `delay`: the job has stored steps. So it sleeps, unless an operator has delayed it.'),
  ),
  isIsolating: optional(
    boolean('With `busy`: workers run the suspects of a crash apart, to find the job that causes it.'),
  ),
  isPlanned: optional(boolean('Set if the job is due, and waits as its application has asked. That raises no alert.')),
  heldBy: optional(string('The id of the job that it waits for.')),
  willFail: optional(boolean('With `children`: a child has failed, so the job dies when the others have ended.')),
  worker: optional(string('The worker that has the job, or that is lost.')),
  text: string('The reason for people, to follow "waits for".'),
  advice: string('What to do.'),
}

/** The wait of a job. */
export const JOB_WAIT: Shape<JobWaitInfo | undefined> = optional(
  object<JobWaitInfo>(SHAPES, 'Why a job of a queue has not finished.'),
)

/** The waits of a queue. */
export const QUEUE_WAITS: Shape<readonly QueueWaitInfo[] | undefined> = optional(
  list(
    object<QueueWaitInfo>({
      ...SHAPES,
      count: count('Jobs with this reason, tenant and kind.'),
      others: optional(
        literal(
          ['tenants', 'kinds'],
          'Set if these are the jobs of all tenants or kinds that have no entry of their own.',
        ),
      ),
      isExact: boolean('False: `count` and `since` come from a sample of a long queue.'),
      job: optional(string('The id of the job that has waited longest, which the other fields describe.')),
      error: optional(string('With `retry`: the last error of that job, if the broker has it in memory.')),
    }),
    "A queue's unfinished jobs by reason. Due jobs come first, and among them the longest wait.",
  ),
)
