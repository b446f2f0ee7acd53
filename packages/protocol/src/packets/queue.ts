import type { GroupSettingsPart } from '../group-settings.js'
import { JOB_KIND_BYTES_MAX } from '../job-topics.js'
import { GROUP_NAME_BYTES_MAX } from '../limits.js'
import { TENANT_BYTES_MAX } from '../tenants.js'
import { type Call, callField } from './call.js'
import { addedLater, bool, bytes, integer, list, message, nullable, oneOf, text, u32 } from './field.js'
import { groupSettingsField, type UnappliedSettings, unappliedField } from './group-settings-field.js'
import {
  JOB_NAME_BYTES_MAX,
  JOB_STATES,
  type JobState,
  LISTED_JOBS_MAX,
  type ListedJob,
  listedJobField,
} from './job.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'
import { tuple } from './tuple.js'

/** The feature that a client asks for in CONNECT for queues, for `keep` and `burst`, and for the packets below. */
export const QUEUES_FEATURE = 'queues'

const ACTIONS = ['counts', 'list', 'get', 'retry', 'runNow', 'remove', 'create', 'pause', 'resume'] as const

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
}

/**
 * Reads or changes the jobs of a queue or of another group. The answer is QUEUERESP.
 *
 * - `counts`: the number of jobs in each state.
 * - `list`: a page of the `selection`. `get`: the job with the `id`.
 * - `retry` opens the dead job with the `id`, and `runNow` ends the wait of a delayed or retrying one.
 * - `remove`: removes the job with the `id`, or else a page of the `selection`. The broker chooses the page's size.
 * - `create`, `pause`, `resume`: only for a queue. Each makes it with the `settings` if it does not exist.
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
}

/** All that the broker knows of a job. */
export interface DescribedJob {
  /** With its result, and with its last progress in any state. */
  readonly job: ListedJob
  /** Its `unique` name. */
  readonly name: string | null
  /** When its running or last attempt began, ms since 1970; nil before the first. */
  readonly begunMs: number | null
  /** The client id of that attempt's worker; nil before the first attempt, or if the user may not see it. */
  readonly worker: string | null
  /** A batch with only its message; nil if that is no longer in the log. */
  readonly message: Uint8Array | null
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
      }),
    ),
    settings: nullable(groupSettingsField),
    call: addedLater(callField),
    before: addedLater(counter),
  },
}

const describedJob = tuple<DescribedJob>({
  job: listedJobField,
  name: nullable(text(JOB_NAME_BYTES_MAX)),
  begunMs: nullable(counter),
  worker: nullable(message(JOB_NAME_BYTES_MAX)),
  message: nullable(bytes),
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
