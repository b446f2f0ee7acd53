import { JOB_STATES, type JobState, type WorkerProcess } from '@gomq/protocol'
import { boolean, count, integer, list, literal, nullable, object, optional, type Shape, string } from '../shape.js'
import { FAILURES, type FailedAttempt } from './failed-attempt.js'
import { JOB_WAIT, type JobWaitInfo } from './job-wait.js'
import { MESSAGE_SHAPES, type MessageJson } from './stored-message.js'
import { PROCESS_SHAPES } from './worker-process.js'

/** A job as the admin API shows it. The children of a job and the history of a message lack most optional fields. */
export interface JobInfo extends WorkerProcess {
  readonly id: string
  readonly group: string
  readonly topic: string
  /** The offset of its message. It changes when a delayed or blocked job is published. */
  readonly offset: number
  readonly state: JobState
  /** The number of the running or last attempt; 0 before the first. */
  readonly attempt: number
  /** In ms since 1970: when a delayed or retrying job is due, or when the job ended. */
  readonly at: number | null
  /** What its handler has last reported, as JSON; null unless it is running. */
  readonly progress: unknown
  /** What its handler has returned, as JSON; null unless it is done. */
  readonly result: unknown
  /** The last error, why the job was cancelled, or why a job that is done has no result. */
  readonly error: string | null
  /** The `code` of that error. */
  readonly code: string | null
  /** Number of the jobs in its `after`. */
  readonly children: number
  /** Null: it is the job of another group. */
  readonly queue?: string | null
  readonly kind?: string | null
  readonly tenant?: string | null
  readonly priority?: number
  /** Why an open job of a queue has not finished. */
  readonly wait?: JobWaitInfo
  /** Its `unique` name. */
  readonly name?: string | null
  /** As `encoding` says. This and the next four fields are missing if its message is no longer in the log. */
  readonly value?: unknown
  readonly encoding?: MessageJson['encoding']
  readonly key?: string
  readonly headers?: Readonly<Record<string, string>>
  /** When it was added, ms since 1970. */
  readonly addedAt?: number
  /** When its running or last attempt began, ms since 1970. */
  readonly begunAt?: number | null
  /** The number of that attempt, if `attempt` is another: a suspension, a postponement or a retry has changed it. */
  readonly startedAttempt?: number
  /** The client id of that attempt's worker; also null if you may not administer the job. */
  readonly worker?: string | null
  /** What its handler has last reported, in any state. */
  readonly lastProgress?: unknown
  /** Only if `valueLength` has cut the value: the characters of the whole as text. `value` is then its beginning. */
  readonly length?: number
  /** The same for `result`. */
  readonly resultLength?: number
  /** Duration of the running attempt, or of the attempt that has made the job done or dead; otherwise null. */
  readonly durationMs?: number | null
  /** Who has cancelled it; null if nobody has, or you may not administer the job. */
  readonly cancelledBy?: string | null
  /** Set if it was completed by hand: by whom; null if that is not known, or you may not administer the job. */
  readonly completedBy?: string | null
  /** Set while it is blocked: the number of the children that it waits for. */
  readonly blockingChildren?: number
  /** Set while the handler of a cancelled job still runs. */
  readonly isStopping?: boolean
  /** Whether you may retry, run, cancel and remove it. */
  readonly mayChange?: boolean
  /** The oldest first, as far as the broker remembers them. Missing in a list. */
  readonly failures?: readonly FailedAttempt[]
  /** Its runs that ended with a suspension, the oldest first. Missing in a list, and if there are none. */
  readonly suspensions?: readonly SuspendedRun[]
  /** The ids of up to ten parents that still need it. Missing in a list, and if you may see none. */
  readonly parents?: readonly string[]
  /** Its own, or else that of its queue or group. */
  readonly maxAttempts?: number
  /** Its last checkpoint, as JSON. Missing if it has none. */
  readonly checkpoint?: unknown
  /** The newest lines that its handlers have logged, the oldest first. Missing in a list, and if there are none. */
  readonly logs?: readonly { readonly attempt: number; readonly at: number; readonly text: string }[]
}

/** A run that has ended with a suspension. Times are in ms since 1970. */
export interface SuspendedRun extends WorkerProcess {
  readonly attempt: number
  readonly startedAt: number
  readonly at: number
  /** Its client id; null if you may not administer the job. */
  readonly worker: string | null
}

/** The shape of {@link JobInfo}. */
export const JOB_SHAPE: Shape<JobInfo> = object<JobInfo>({
  id: string(),
  group: string(),
  topic: string(),
  offset: count('Offset of its message. It changes when a delayed or blocked job is published.'),
  state: literal(JOB_STATES, '`blocked`: it waits for other jobs. `done`, `dead` and `cancelled` are final.'),
  attempt: count('The number of the running or last attempt; 0 before the first.'),
  at: nullable(count('When a delayed or retrying job is due, or when the job finished, ms since 1970.')),
  progress: { schema: { description: 'What its handler has last reported; null unless it is running.' } },
  result: { schema: { description: 'What its handler has returned; null unless it is done.' } },
  error: nullable(string('The last error, why it was cancelled, or why a job that is done has no result.')),
  code: nullable(string('The `code` of that error.')),
  children: count('Number of the jobs in its `after`.'),
  queue: optional(
    nullable(string('Null: it is the job of another group. This and the following fields are missing in a child.')),
  ),
  kind: optional(nullable(string())),
  tenant: optional(nullable(string())),
  priority: optional(count('0 to 9.')),
  wait: JOB_WAIT,
  name: optional(nullable(string('Its `unique` name.'))),
  value: optional<unknown>({ schema: { description: 'As `encoding` says. Missing: it is no longer in the log.' } }),
  encoding: optional(MESSAGE_SHAPES.encoding),
  key: MESSAGE_SHAPES.key,
  headers: MESSAGE_SHAPES.headers,
  addedAt: optional(integer('When it was enqueued, ms since 1970.')),
  begunAt: optional(nullable(count('When its running or last attempt started, ms since 1970.'))),
  startedAttempt: optional(count('The number of that attempt, if `attempt` is another.')),
  worker: optional(nullable(string("The client id of that attempt's worker, if you may administer the job."))),
  ...PROCESS_SHAPES,
  lastProgress: optional<unknown>({ schema: { description: 'What its handler has last reported, in any state.' } }),
  length: MESSAGE_SHAPES.length,
  resultLength: optional(count('The same for `result`.')),
  durationMs: optional(
    nullable(
      count('Milliseconds of the running attempt so far, or of the attempt that has made the job done or dead.'),
    ),
  ),
  cancelledBy: optional(
    nullable(
      string('The user or client that has cancelled it; null if nobody has, or you may not administer the job.'),
    ),
  ),
  completedBy: optional(
    nullable(
      string('Set if it was completed by hand: by whom; null if that is not known, or you may not administer the job.'),
    ),
  ),
  blockingChildren: optional(count('Set while it is blocked: the number of the children that it waits for.')),
  isStopping: optional(boolean('Set while the handler of a cancelled job still runs.')),
  mayChange: optional(boolean('Whether you may retry, run, cancel and remove it.')),
  failures: FAILURES,
  suspensions: optional(
    list(
      object<SuspendedRun>({
        attempt: count('The attempt that it belongs to.'),
        startedAt: count('When it started, ms since 1970.'),
        at: count('When it suspended, ms since 1970.'),
        worker: nullable(string('The client id of its worker, if you may administer the job.')),
        ...PROCESS_SHAPES,
      }),
      'Its runs that ended with a suspension, the oldest first. Later ones than the first are kept until these and `logs` are ten. Missing in a list, and if there are none.',
    ),
  ),
  parents: optional(
    list(string(), 'The ids of up to ten parents that still need it. Missing in a list, and if you may see none.'),
  ),
  maxAttempts: optional(count("The job's own limit, or else that of its queue or group.")),
  checkpoint: optional({ schema: { description: 'Its last checkpoint. Missing if it has none.' } }),
  logs: optional(
    list(
      object<NonNullable<JobInfo['logs']>[number]>({
        attempt: count('The attempt that wrote it.'),
        at: count('When the broker got it, ms since 1970.'),
        text: string(),
      }),
      'The newest lines that its handlers have logged, the oldest first. Missing in a list, and if there are none.',
    ),
  ),
})
