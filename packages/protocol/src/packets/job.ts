import type { StoppingRule } from '../jobs/flows.js'
import { GROUP_NAME_BYTES_MAX, GROUP_REASON_LENGTH_MAX, TOPIC_BYTES_MAX } from '../limits.js'
import type { GroupSettingsPart } from '../settings/group-settings.js'
import { COST_MAX } from '../settings/rate.js'
import { isOfQueue } from '../topics/queue-names.js'
import { type Call, callField } from './call.js'
import { type Column, columnField, topicsField } from './column.js'
import { tokenField } from './fence.js'
import {
  addedLater,
  amount,
  bool,
  bytes,
  type Field,
  integer,
  list,
  message,
  nullable,
  oneOf,
  text,
  u32,
} from './field.js'
import { groupSettingsField } from './group-settings-field.js'
import { type OutputPage, outputPageField } from './job-output.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'
import { tuple } from './tuple.js'

/** The header in which the message of a job carries its id. The broker does not read it; it is for the worker. */
export const JOB_HEADER = 'gomq-job'

/** Prefix of the topics in which results are kept. Clients cannot subscribe to them. */
export const RESULTS_PREFIX = '$results/'

/** The id of a job: 96 random bits in hexadecimal. The client chooses it, so that it is known before the commit. */
export const JOB_ID_PATTERN: RegExp = /^[\da-f]{24}$/

/** The id that a text names: itself, or the id inside a `MessageId` of SQS. Undefined: it has neither form. */
export function jobIdIn(text: string): string | undefined {
  const id = /^.{8}(-.{4}){4}0{8}$/.test(text) ? text.slice(0, -8).replaceAll('-', '').toLowerCase() : text
  return JOB_ID_PATTERN.test(id) ? id : undefined
}

/** Begins the header of an SQS attribute whose name means something to GoMQ. No attribute has a colon in its name. */
export const SQS_HEADER_PREFIX = 'sqs:'

/** For how long a job is kept after its end by default, in ms. */
export const JOB_KEEP_MS_DEFAULT = 3_600_000

/** The shortest time for which an ended job is kept, in ms. A caller may begin to wait only after the end. */
export const JOB_KEEP_MS_MIN = 1_000

/** The longest time for which an ended job is kept, in ms: 30 days. */
export const JOB_KEEP_MS_MAX = 2_592_000_000

/** The longest `unique` name of a job, in bytes of UTF-8. The broker has it in memory. */
export const JOB_NAME_BYTES_MAX = 256

/** The most jobs for which one job waits. */
export const JOB_AFTER_MAX = 10_000

/** The most jobs that one transaction adds. The broker handles it in one turn of its event loop. */
export const TRANSACTION_JOBS_MAX = 20_000

/**
 * The most bytes of a _bulk_, a transaction whose messages are all jobs of queues: 32 MiB of values, and 800 bytes for
 * the options of each job. With its control records it must fit into a frame between brokers.
 */
export const BULK_BYTES_MAX: number = 48 * 1024 * 1024

/** The most ids in the lists `after` of one transaction together. */
export const TRANSACTION_CHILDREN_MAX = 200_000

/** The most msgpack elements in TRANSACT and its answer. A job with a batch of its own takes up to 32. */
export const TRANSACTION_ELEMENTS_MAX = 1_000_000

/** The largest value of a job's progress, in bytes. The broker has it in memory. */
export const JOB_PROGRESS_BYTES_MAX = 1_024

/** The largest checkpoint of a job, in bytes of msgpack. Each delivery of the job carries it. */
export const JOB_CHECKPOINT_BYTES_MAX = 65_536

/** The most named steps of one job, with its calls and sleeps. Each of its runs reads them all. */
export const JOB_STEPS_MAX = 10_000

/** The most lines that the log of a job keeps: the newest. The broker has the place of each in memory. */
export const JOB_LOG_LINES_MAX = 200

/** A job keeps its first run that suspends, and later ones until these and the lines of its log are so many. */
export const JOB_SUSPENDED_RUNS_MAX = 10

/** The most characters in a line of a job's log. A longer line is cut. */
export const JOB_LOG_LINE_LENGTH_MAX = 1_000

/** The longest wait of one JOBREQ, in ms. So the broker soon forgets a caller that no longer waits. */
export const JOB_WAIT_MS_MAX = 60_000

/** The most children in one JOBRESP. */
export const LISTED_JOBS_MAX = 500

/** The most results in one SETTLE. */
export const SETTLE_RESULTS_MAX = 1_024

/**
 * The states of a job. `blocked`: it waits for other jobs. The last three are its ends.
 */
export const JOB_STATES = ['delayed', 'blocked', 'queued', 'inWork', 'retrying', 'done', 'dead', 'cancelled'] as const

/** One of {@link JOB_STATES}. */
export type JobState = (typeof JOB_STATES)[number]

/** Whether a job in this state has ended. */
export function isJobEnd(state: JobState): state is 'done' | 'dead' | 'cancelled' {
  return state === 'done' || state === 'dead' || state === 'cancelled'
}

/** Makes the messages of a batch in a transaction jobs of a group. */
export interface BatchJobs {
  readonly group: string
  /** One id for each record. A job with an id that the broker knows is a duplicate. */
  readonly ids: string[]
  /** For how long each job is kept after its end, in ms. 0, only for a queue: as its setting `keep` says. */
  readonly keepMs: number
  /**
   * A name or nil for each record; nil: none has a name. A job is a duplicate while another job of the group with its
   * name has not ended. Such a batch must not be compressed, and has no `dedupeId`.
   */
  readonly names: (string | null)[] | null
  /**
   * The ids of the jobs that must end first: earlier ones of this transaction, or those that the broker knows. The
   * batch must have one record, and must be delayed; it is published when both waits are over. Nil: there are none.
   */
  readonly after: string[] | null
  /** Whether a name is taken only by a job that no worker has. So it can have one running and one waiting job. */
  readonly isUniqueWhileWaiting?: boolean | null | undefined
  /** For a queue: the producer's settings. Nil: those of the queue's previous batch in the transaction, if any. */
  readonly settings?: GroupSettingsPart | null | undefined
  /** Whether a job is stored also while its name is taken, because an earlier log had it. Both jobs then hold it. */
  readonly sharesName?: boolean | null | undefined
  /** Only for a queue, with the feature `job-rows`. In such a batch an empty `dedupeId` stands for none. */
  readonly columns?: JobColumns | null | undefined
  /** The id of a parent that a later transaction adds. The jobs are kept for it. */
  readonly laterParent?: string | null | undefined
  /** With `after` and the feature `queue-calls`: what a dead or cancelled child means. Nil: the job runs anyway. */
  readonly onChildFailure?: StoppingRule | null | undefined
  /** The indexes in `after` of jobs that the sender has only duplicated. They do not end with the job's flow. */
  readonly borrowed?: number[] | null | undefined
  /**
   * With the feature `exclusive-imports`, for a queue's job in a batch of its own: it had suspended with `exclusive` in
   * an earlier log, and keeps its key and name from now on.
   */
  readonly isExclusive?: boolean | null | undefined
  /** For a queue's job in a batch of its own: the checkpoint that it had in an earlier log, as msgpack. */
  readonly checkpoint?: Uint8Array | null | undefined
  /**
   * With the feature `newest-jobs`, for a queue: a job with a name gives its payload to the newest open job of that
   * name, and is its duplicate. If that job may have started, the new one is stored.
   */
  readonly isReplacing?: boolean | null | undefined
  /** For a queue's job in a batch of its own: the records of the named steps that it had in an earlier log. */
  readonly steps?: Uint8Array[] | null | undefined
}

/** What the jobs of a batch need not have in common. The topic of the batch ends with their priority. */
export interface JobColumns {
  /** The long topics, which hold the traits. */
  readonly topics: Column<string>
  /** In place of {@link BatchJobs.keepMs}. */
  readonly keepMs: Column<number>
  /** In place of the `delay` of a delayed batch; 0 in any other. */
  readonly delays: Column<number>
}

/** Whether a transaction with these jobs for its batches is a bulk. Each of its jobs may have a batch and an id. */
export function isBulk(jobs: readonly (BatchJobs | null)[] | null | undefined): boolean {
  return jobs?.every((each) => each !== null && isOfQueue(each.group)) ?? false
}

/** What the handler of a job has returned. */
export interface JobResult {
  /** The offset of the job's message. */
  readonly offset: number
  /** The result as msgpack; nil if it could not be sent. */
  readonly value: Uint8Array | null
  /** Why it could not: the name of an error code, and a text. */
  readonly code: string | null
  readonly error: string | null
}

/** What an attempt has cost so far. The broker counts the increase, so a total may be sent again. */
export interface Charge {
  readonly dispatchId: number
  readonly total: number
}

/** A member reports how far it is with a job. The leader keeps the last value in memory. There is no answer. */
export interface ProgressPacket {
  readonly type: typeof PacketType.PROGRESS
  readonly subscriptionId: number
  readonly offset: number
  /** msgpack, at most {@link JOB_PROGRESS_BYTES_MAX} bytes. */
  readonly value: Uint8Array
  /** In place of `value`: lines for the job's log, which are stored. They need the feature `job-rows`. */
  readonly lines?: string[] | null | undefined
  /** In place of `value`, for any message of a group. It needs the feature `costs`. */
  readonly charge?: Charge | null | undefined
}

/**
 * Asks about a job. The answer is JOBRESP, or the error NO_SUCH_JOB.
 *
 * - `status`: answers with the job, without its result. With `seen` it first waits until the version is another one.
 * - `result`: waits until the job has ended, and answers with the job and its result.
 * - `cancel`: ends the job, unless it has ended. The answer has no job.
 * - `children`: answers with the jobs of its `after` and their results, from index `from` on.
 * - `output`, with the feature `job-output`: waits for output behind the cursor `seen`, and answers with a page. If
 *   there is none when the job or the wait ends, it answers with the job.
 * - `steps`: answers at once with a page of the records of its steps behind `seen`. An empty page is the last.
 */
export interface JobreqPacket {
  readonly type: typeof PacketType.JOBREQ
  readonly requestId: number
  readonly action: 'status' | 'result' | 'cancel' | 'children' | 'output' | 'steps'
  /** Empty: any group; then `id` must be given. */
  readonly group: string
  /** Nil: the newest job of the group with the `name`. */
  readonly id: string | null
  readonly name: string | null
  /** After this many ms the broker answers with the job as it is. */
  readonly waitMs: number
  readonly seen: string | null
  readonly from: number
  /** Makes `cancel` safe to send again. */
  readonly call?: Call | null | undefined
  /** For `cancel`: the token of a FENCEREQ, which must still hold. */
  readonly fence?: number | null | undefined
  /** Finds only a job that was added below this offset. */
  readonly before?: number | null | undefined
  /** For `cancel` of one job, with the feature `queue-calls`: also its descendants that no other parent needs. */
  readonly withChildren?: boolean | null | undefined
  /**
   * For `output`, with the feature `output-lists`: chunks of up to so many bytes may come in PAGES before the answer.
   * Each counts 64 bytes more than its value. The broker uses at most 128 KiB.
   */
  readonly creditBytes?: number | null | undefined
}

/** A job as the broker reports it. */
export interface ListedJob {
  readonly id: string
  readonly group: string
  readonly topic: string
  /** The offset of its message. It changes when a delayed or blocked job is published. */
  readonly offset: number
  readonly state: JobState
  /** The number of the running or last attempt; 0 before the first. */
  readonly attempt: number
  /** In ms since 1970: when a delayed or retrying job is due, or when the job ended. Otherwise nil. */
  readonly atMs: number | null
  /** msgpack; nil unless the job is in work and has reported its progress. */
  readonly progress: Uint8Array | null
  /** msgpack; nil if the job has none, or it was not asked for. */
  readonly result: Uint8Array | null
  /** The last error, why the job was cancelled, or why a job that is done has lost its result. */
  readonly error: string | null
  /** The `code` of that error. For a lost result it is the name of one of GoMQ's codes. */
  readonly code: string | null
  /** Number of the jobs in its `after`. */
  readonly children: number
  /** Changes with state, attempt and progress. */
  readonly version: string
}

/** The answer to JOBREQ. */
export interface JobrespPacket {
  readonly type: typeof PacketType.JOBRESP
  readonly requestId: number
  /**
   * The job. For `children` some of them in order, and none after the last; nil stands for one that is no longer kept,
   * which happens only after the parent has ended.
   */
  readonly jobs: (ListedJob | null)[]
  /** Whether this request has cancelled the job. */
  readonly isCancelled: boolean
  /** For `output` and `steps`, in place of the job. */
  readonly output?: OutputPage | null | undefined
  /** For the `status` of a parent: how many of the children that the user may see are in each state. */
  readonly childCounts?: number[] | null | undefined
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)
const group = text(GROUP_NAME_BYTES_MAX)
const word = text(JOB_NAME_BYTES_MAX)
const code = nullable(message(JOB_NAME_BYTES_MAX))
const error = nullable(message(GROUP_REASON_LENGTH_MAX))

const line = message(JOB_LOG_LINE_LENGTH_MAX)

/** A text as the log of a job keeps it: cut, and valid Unicode. */
export function logLineOf(given: string): string {
  return line.encode(given) as string
}

/** {@link BatchJobs} in a packet. */
export const batchJobsField: Field<BatchJobs> = tuple<BatchJobs>({
  group,
  ids: list(word, TRANSACTION_JOBS_MAX),
  keepMs: integer(0, JOB_KEEP_MS_MAX),
  names: nullable(list(nullable(word), TRANSACTION_JOBS_MAX)),
  after: nullable(list(word, JOB_AFTER_MAX)),
  isUniqueWhileWaiting: addedLater(bool),
  settings: addedLater(groupSettingsField),
  sharesName: addedLater(bool),
  columns: addedLater(
    tuple<JobColumns>({
      topics: topicsField,
      keepMs: columnField(integer(0, JOB_KEEP_MS_MAX)),
      delays: columnField(counter),
    }),
  ),
  laterParent: addedLater(word),
  onChildFailure: addedLater(oneOf('wait', 'fail')),
  borrowed: addedLater(list(integer(0, JOB_AFTER_MAX), JOB_AFTER_MAX)),
  isExclusive: addedLater(bool),
  checkpoint: addedLater(bytes),
  isReplacing: addedLater(bool),
  steps: addedLater(list(bytes, JOB_STEPS_MAX)),
})

/** Pairs of ids in TRANSACTED. */
export const knownJobsField: Field<string[]> = {
  ...list(word, 2 * TRANSACTION_JOBS_MAX),
  description: 'flat array of pairs: the id of a job that was a duplicate, and the id of the job that it repeats',
}

/** {@link JobResult} in a packet. */
export const jobResultField: Field<JobResult> = tuple<JobResult>({
  offset: counter,
  value: nullable(bytes),
  code,
  error,
})

/** {@link ListedJob} in a packet. */
export const listedJobField: Field<ListedJob> = tuple<ListedJob>({
  id: word,
  group,
  topic: text(TOPIC_BYTES_MAX),
  offset: counter,
  state: oneOf(...JOB_STATES),
  attempt: u32,
  atMs: nullable(counter),
  progress: nullable(bytes),
  result: nullable(bytes),
  error,
  code,
  children: u32,
  version: word,
})

/** Fields of PROGRESS, in their order on the wire. */
export const PROGRESS: PacketTable<ProgressPacket> = {
  name: 'PROGRESS',
  fields: {
    subscriptionId: u32,
    offset: counter,
    value: bytes,
    lines: addedLater(list(line, JOB_LOG_LINES_MAX)),
    charge: addedLater(tuple<Charge>({ dispatchId: counter, total: amount(COST_MAX) })),
  },
}

/** Fields of JOBREQ, in their order on the wire. */
export const JOBREQ: PacketTable<JobreqPacket> = {
  name: 'JOBREQ',
  fields: {
    requestId: u32,
    action: oneOf('status', 'result', 'cancel', 'children', 'output', 'steps'),
    group,
    id: nullable(word),
    name: nullable(word),
    waitMs: integer(0, JOB_WAIT_MS_MAX),
    seen: nullable(word),
    from: u32,
    call: addedLater(callField),
    fence: addedLater(tokenField),
    before: addedLater(counter),
    withChildren: addedLater(bool),
    creditBytes: addedLater(u32),
  },
}

/** Fields of JOBRESP, in their order on the wire. */
export const JOBRESP: PacketTable<JobrespPacket> = {
  name: 'JOBRESP',
  fields: {
    requestId: u32,
    jobs: list(nullable(listedJobField), LISTED_JOBS_MAX),
    isCancelled: bool,
    output: addedLater(outputPageField),
    childCounts: addedLater(list(u32, JOB_STATES.length)),
  },
}
