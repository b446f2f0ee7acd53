import { JOB_KIND_BYTES_MAX } from '../jobs/job-trait-table.js'
import { PROCESS_NAME_LENGTH_MAX } from '../jobs/process-name.js'
import { STEP_NAME_LENGTH_MAX } from '../jobs/steps.js'
import { GROUP_DETAIL_LENGTH_MAX, GROUP_NAME_BYTES_MAX, GROUP_PRIORITY_MAX } from '../limits.js'
import type { GroupSettingsPart } from '../settings/group-settings.js'
import { TENANT_BYTES_MAX } from '../settings/tenants.js'
import { type Call, callField } from './call.js'
import { addedLater, bool, bytes, integer, list, message, nullable, oneOf, text, u32 } from './field.js'
import {
  groupSettingsField,
  settingNamesField,
  type UnappliedSettings,
  unappliedField,
} from './group-settings-field.js'
import {
  JOB_LOG_LINE_LENGTH_MAX,
  JOB_LOG_LINES_MAX,
  JOB_NAME_BYTES_MAX,
  JOB_STATES,
  type JobState,
  LISTED_JOBS_MAX,
  type ListedJob,
  listedJobField,
} from './job.js'
import { type OutputWrite, outputWriteField } from './job-output.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'
import { tuple } from './tuple.js'

const ACTIONS = [
  'counts',
  'list',
  'get',
  'retry',
  'runNow',
  'remove',
  'create',
  'pause',
  'resume',
  'update',
  'logs',
  'queues',
  'total',
  'set',
  'workers',
  'delete',
  'hold',
  'unhold',
  'write',
  'complete',
  'cancel',
] as const

/** The most names of queues in a packet. */
export const NAMED_QUEUES_MAX = 10_000

/** The longest key in a filter of jobs. */
export const KEY_FILTER_LENGTH_MAX = 100_000

/** Which jobs of a queue or a group are meant, and from where on. */
export interface JobSelection {
  /** Empty: all. */
  readonly states: JobState[]
  readonly kind: string | null
  readonly tenant: string | null
  /** Jobs are in the order in which they were added. */
  readonly isNewestFirst: boolean
  /** The `next` of the page before; nil: from the start. */
  readonly after: number | null
  /** The most jobs of a page. */
  readonly limit: number
  /**
   * Only jobs whose time is in [sinceMs, untilMs), ms since 1970: when they ended, or else when they were added or last
   * queued. These and the next fields need the feature `job-rows`.
   */
  readonly sinceMs?: number | null | undefined
  readonly untilMs?: number | null | undefined
  /** For `list`: how many jobs to leave out before the page. */
  readonly skip?: number | null | undefined
  /** With an empty `group`: the groups of the queues; nil: all that the user may ask about. */
  readonly queues?: string[] | null | undefined
  /** For `list`, with the feature `queue-calls`: the order is that of the jobs' ends. All `states` must be ends. */
  readonly isByEnd?: boolean | null | undefined
  /** The `nextMs` of the page before. */
  readonly afterMs?: number | null | undefined
  /** With the feature `newest-jobs`: only jobs with this text as their key. Not together with `skip`. */
  readonly key?: string | null | undefined
}

/** A change of a queue's job. What is nil stays as it is. */
export interface JobUpdate {
  readonly value: { readonly bytes: Uint8Array; readonly format: 'text' | 'bytes' | 'msgpack' } | null
  /** When it is due, as the `delay` of a batch; 0: now. */
  readonly delay: number | null
  readonly priority: number | null
  /** As msgpack. Only a holder sends it, with no other change. It needs the feature `checkpoints`. */
  readonly checkpoint?: Uint8Array | null | undefined
}

/** A job, and the dispatch by which a member has it. */
interface HeldJob {
  readonly id: string
  readonly dispatchId: number
}

/** The delivery by which a worker has a job. It stays the same over reconnects. */
export interface JobHolder {
  /** The `member` of its JOIN. */
  readonly member: number
  readonly dispatchId: number
}

/** The most workers in a packet. */
export const LISTED_WORKERS_MAX = 10_000

/** A worker of a queue. */
export interface ListedWorker {
  readonly clientId: string
  readonly host: string | null
  readonly pid: number | null
  /** Number of jobs that it runs or has fetched. */
  readonly inWork: number
}

/** A line that a handler has written to the log of its job. */
export interface LoggedLine {
  readonly attempt: number
  /** When the broker got it, ms since 1970. */
  readonly atMs: number
  readonly text: string
}

/**
 * Reads or changes the jobs of a queue or of another group. The answer is QUEUERESP.
 *
 * - `counts`: the number of jobs in each state.
 * - `list`: a page of the `selection`. `get`: the job with the `id`.
 * - `cancel`, with the feature `newest-jobs`, cancels the next jobs of the `selection`.
 * - `retry` opens the dead job with the `id`, and `runNow` ends the wait of a delayed or retrying one.
 * - `remove`: removes the job with the `id`, or else a page of the `selection`. The broker chooses the page's size.
 * - `create`, `pause`, `resume`: only for a queue. Each makes it with the `settings` if it does not exist.
 *
 * With the feature `job-rows`:
 *
 * - `counts` and `retry` take a `selection` too.
 * - `total` is like `counts`, but even a monitor counts only the jobs that `list` gives it.
 * - `update` changes the job with the `id`, and `logs` reads its lines.
 * - An empty `group` stands for any with an `id`, and for the `queues` of the selection in `counts` and `list`.
 * - `queues`: the groups of the queues with jobs that the user may change.
 *
 * With the feature `queue-calls`, and only for a queue:
 *
 * - `update` with a `holder` changes the value of a job that this worker runs.
 * - `set` gives the queue the `settings`, `workers` lists its workers, and `delete` deletes it if it exists.
 *
 * Only a client of 0.13.0 sends `hold`, as a `holder` before it releases its job, so a payload update can follow.
 * No worker gets the job until `unhold`, until the holder is lost, or for `holdMs`. On a new connection it sends `hold`
 * again before JOIN.
 *
 * With the feature `job-output`, a `holder` sends `write` to add to the output of its job. It waits for the answer
 * before it sends a checkpoint or an outcome.
 *
 * With the feature `job-waits`, `complete` makes the waiting job with the `id` done.
 */
export interface QueuereqPacket {
  readonly type: typeof PacketType.QUEUEREQ
  readonly requestId: number
  readonly action: (typeof ACTIONS)[number]
  readonly group: string
  readonly id: string | null
  readonly selection: JobSelection | null
  readonly settings: GroupSettingsPart | null
  /** Makes a change safe to send again. */
  readonly call?: Call | null | undefined
  /** For `list`: that of the page before. */
  readonly before?: number | null | undefined
  readonly update?: JobUpdate | null | undefined
  /** For `counts`: asks for `startsSoon`, which needs the permission to read the queue. */
  readonly soonMs?: number | null | undefined
  readonly holder?: JobHolder | null | undefined
  /** For `remove` of one job, with the feature `queue-calls`: also its descendants that no other parent needs. */
  readonly withChildren?: boolean | null | undefined
  /** For `set`, with the feature `pinned-settings`: pins the `settings`. */
  readonly pin?: boolean | null | undefined
  /** For `set`, with the feature `pinned-settings`: the settings to unpin first. */
  readonly unpin?: string[] | null | undefined
  /** For `create`, with the feature `pinned-settings`: the queue still takes the settings of its first producer. */
  readonly isProvisional?: boolean | null | undefined
  /** For `hold`. */
  readonly holdMs?: number | null | undefined
  /** For `hold` and `unhold`, with the feature `hold-lists`: further jobs of the member. Only errors are answered. */
  readonly otherJobs?: HeldJob[] | null | undefined
  /** For `retry` of one job, with the feature `checkpoints`: removes its checkpoint. */
  readonly clearsCheckpoint?: boolean | null | undefined
  /** For `write`. */
  readonly output?: OutputWrite | null | undefined
  /** For `complete`, as msgpack. */
  readonly result?: Uint8Array | null | undefined
  /** For `retry` of one job: discards the step of this name, and all that were stored after it. */
  readonly fromStep?: string | null | undefined
}

/** All that the broker knows of a job. */
export interface DescribedJob {
  /** With its result, and with its last progress in any state. */
  readonly job: ListedJob
  /** Its `unique` name. */
  readonly name: string | null
  /** When its running or last attempt began, ms since 1970; nil before the first. */
  readonly startedMs: number | null
  /** The client id of that attempt's worker; nil before the first attempt, or if the user may not see it. */
  readonly worker: string | null
  /** A batch with only its message; nil if that is no longer in the log. */
  readonly message: Uint8Array | null
  /** Its own, or else that of its group; nil if that does not exist. */
  readonly maxAttempts?: number | null | undefined
  /** The process id and host of `worker`, as `4211@web-7`; nil if unknown. */
  readonly process?: string | null | undefined
}

/** The answer to QUEUEREQ, sent when a change is safe. */
export interface QueuerespPacket {
  readonly type: typeof PacketType.QUEUERESP
  readonly requestId: number
  /** For `counts` one number for each state, in their order. For `remove` the number of removed jobs. */
  readonly counts: number[]
  readonly jobs: DescribedJob[]
  /** The `after` of the next page; nil after the last. A page may be shorter than its limit, or empty. */
  readonly next: number | null
  /** The queue, if it has other settings than the request names. */
  readonly unapplied?: UnappliedSettings[] | null | undefined
  /** For `list`: the end of the log when its first page was asked for. Jobs that were added later are left out. */
  readonly before?: number | null | undefined
  /** For `counts`: whether the group is paused, even if a handler has asked for that. */
  readonly isPaused?: boolean | null | undefined
  /** For `logs`, the oldest first. */
  readonly lines?: LoggedLine[] | null | undefined
  /** For `queues`. */
  readonly queues?: string[] | null | undefined
  /** For `counts`: whether the group is paused until it is resumed. */
  readonly awaitsResume?: boolean | null | undefined
  /** Whether a job waits for a rate limit, or a due job or a retry under a rate limit starts within `soonMs`. */
  readonly startsSoon?: boolean | null | undefined
  /** For `workers`. */
  readonly workers?: ListedWorker[] | null | undefined
  /** For a list by end: when the job of `next` ended, ms since 1970. */
  readonly nextMs?: number | null | undefined
  /** Only a broker before 0.13.0 sets it. It keeps the place of the fields after it. */
  readonly warning?: string | null | undefined
}

/**
 * A worker asks for the jobs of its queue that have died without a worker. The answer is DEATHS, as soon as there are
 * some. It needs the feature `job-rows`.
 */
export interface DeathreqPacket {
  readonly type: typeof PacketType.DEATHREQ
  readonly subscriptionId: number
  /** True also confirms the last DEATHS. False: the worker has no listener, so another worker gets these jobs. */
  readonly isListening: boolean
}

/** Jobs that have died without a worker. Unless the worker confirms them within `ackTimeoutMs`, another gets them. */
export interface DeathsPacket {
  readonly type: typeof PacketType.DEATHS
  readonly subscriptionId: number
  readonly jobs: DescribedJob[]
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)
const queues = addedLater(list(text(GROUP_NAME_BYTES_MAX), NAMED_QUEUES_MAX))

/** Fields of QUEUEREQ, in their order on the wire. */
export const QUEUEREQ: PacketTable<QueuereqPacket> = {
  name: 'QUEUEREQ',
  fields: {
    requestId: u32,
    action: oneOf(...ACTIONS),
    group: text(GROUP_NAME_BYTES_MAX),
    id: nullable(text(JOB_NAME_BYTES_MAX)),
    selection: nullable(
      tuple<JobSelection>({
        states: list(oneOf(...JOB_STATES), JOB_STATES.length),
        kind: nullable(text(JOB_KIND_BYTES_MAX)),
        tenant: nullable(text(TENANT_BYTES_MAX)),
        isNewestFirst: bool,
        after: nullable(counter),
        limit: integer(1, LISTED_JOBS_MAX),
        sinceMs: addedLater(counter),
        untilMs: addedLater(counter),
        skip: addedLater(counter),
        queues,
        isByEnd: addedLater(bool),
        afterMs: addedLater(counter),
        key: addedLater(text(KEY_FILTER_LENGTH_MAX)),
      }),
    ),
    settings: nullable(groupSettingsField),
    call: addedLater(callField),
    before: addedLater(counter),
    update: addedLater(
      tuple<JobUpdate>({
        value: nullable(tuple<NonNullable<JobUpdate['value']>>({ bytes, format: oneOf('text', 'bytes', 'msgpack') })),
        delay: nullable(counter),
        priority: nullable(integer(0, GROUP_PRIORITY_MAX)),
        checkpoint: addedLater(bytes),
      }),
    ),
    soonMs: addedLater(u32),
    holder: addedLater(tuple<JobHolder>({ member: counter, dispatchId: counter })),
    withChildren: addedLater(bool),
    pin: addedLater(bool),
    unpin: addedLater(settingNamesField),
    isProvisional: addedLater(bool),
    holdMs: addedLater(u32),
    otherJobs: addedLater(list(tuple<HeldJob>({ id: text(JOB_NAME_BYTES_MAX), dispatchId: counter }), LISTED_JOBS_MAX)),
    clearsCheckpoint: addedLater(bool),
    output: addedLater(outputWriteField),
    result: addedLater(bytes),
    fromStep: addedLater(text(STEP_NAME_LENGTH_MAX)),
  },
}

const describedJob = tuple<DescribedJob>({
  job: listedJobField,
  name: nullable(text(JOB_NAME_BYTES_MAX)),
  startedMs: nullable(counter),
  worker: nullable(message(JOB_NAME_BYTES_MAX)),
  message: nullable(bytes),
  maxAttempts: addedLater(u32),
  process: addedLater(message(PROCESS_NAME_LENGTH_MAX)),
})

/** Fields of QUEUERESP, in their order on the wire. */
export const QUEUERESP: PacketTable<QueuerespPacket> = {
  name: 'QUEUERESP',
  fields: {
    requestId: u32,
    counts: list(u32, JOB_STATES.length),
    jobs: list(describedJob, LISTED_JOBS_MAX),
    next: nullable(counter),
    unapplied: addedLater(unappliedField),
    before: addedLater(counter),
    isPaused: addedLater(bool),
    lines: addedLater(
      list(
        tuple<LoggedLine>({ attempt: u32, atMs: counter, text: message(JOB_LOG_LINE_LENGTH_MAX) }),
        JOB_LOG_LINES_MAX,
      ),
    ),
    queues,
    awaitsResume: addedLater(bool),
    startsSoon: addedLater(bool),
    workers: addedLater(
      list(
        tuple<ListedWorker>({
          clientId: message(JOB_NAME_BYTES_MAX),
          host: nullable(message(PROCESS_NAME_LENGTH_MAX)),
          pid: nullable(counter),
          inWork: u32,
        }),
        LISTED_WORKERS_MAX,
      ),
    ),
    nextMs: addedLater(counter),
    warning: addedLater(message(GROUP_DETAIL_LENGTH_MAX)),
  },
}

/** Fields of DEATHREQ, in their order on the wire. */
export const DEATHREQ: PacketTable<DeathreqPacket> = {
  name: 'DEATHREQ',
  fields: { subscriptionId: u32, isListening: bool },
}

/** Fields of DEATHS, in their order on the wire. */
export const DEATHS: PacketTable<DeathsPacket> = {
  name: 'DEATHS',
  fields: { subscriptionId: u32, jobs: list(describedJob, LISTED_JOBS_MAX) },
}
