import { FEATURE_LEVEL_DROPPED_CHILDREN, type JobColumns, valueAt } from '@gomq/protocol'
import type { RecordFormats } from '../feature.js'
import { FLOW_ENDED_TYPE, type FlowEndedRecord } from './ending-jobs.js'
import { type JobAttributes, type JobRun, type JobStage, type JobStep, type JobWait, STAGES } from './job.js'
import { JOB_CHECKPOINT_TYPE, type JobCheckpointRecord } from './job-checkpoints.js'
import { JOBS_OUTPUT_FORMAT, type JobsOutputRecord } from './job-outputs.js'
import { JOB_POLLS_TYPE, type LastSuspension } from './job-suspensions.js'
import type { JobUpdatedRecord } from './job-updates.js'
import { JOB_UPDATES_TYPE } from './job-updates.js'
import { MESSAGE_KEYS_TYPE, type MessageKeysRecord, ORDER_KEYS_TYPE } from './message-keys.js'

/** The number of the record `jobsFailed`, and of its part of a snapshot. */
export const JOB_FAILURES_TYPE = 215

/** The same for `jobsLogged`. */
export const JOB_LINES_TYPE = 230

/** A job, the offset of its message, and that of a record which it keeps among the results. */
export type KeptLocation = readonly [rowId: number, offset: number, at: number]

/** The messages from `offset` on are jobs, one for each id. */
export interface JobsAddedRecord {
  readonly kind: 'jobsAdded'
  readonly attributes: JobAttributes
  readonly offset: number
  readonly stage: JobStage
  readonly atMs: number
  readonly ids: readonly string[]
  /** A name or null for each job; null: none has a name. */
  readonly names: readonly (string | null)[] | null
  readonly wait: JobWait | undefined
  /** Only outside queues: none of the messages has a key. Records of release 0.4.0 lack it. */
  readonly isKeyless?: true | undefined
  /** In place of the topic and the `keepMs` of `jobKind`. */
  readonly columns?: Pick<JobColumns, 'topics' | 'keepMs'> | undefined
  /** The id of a parent that is not stored yet. */
  readonly laterParent?: string | undefined
}

/** The attributes of each job of a record. @param share  gets those of each job, and may return equal ones */
export function attributesOf(
  { attributes, ids, columns }: JobsAddedRecord,
  share: (attributes: JobAttributes) => JobAttributes = (attributes) => attributes,
): JobAttributes[] {
  const { group, user, ttlMs } = attributes
  const lastByTopic = [attributes]
  return ids.map((_, i) => {
    const place = columns?.topics[1][i] ?? 0
    const topic = columns ? valueAt(columns.topics, i) : attributes.topic
    const keepMs = columns ? valueAt(columns.keepMs, i) : attributes.keepMs
    const last = lastByTopic[place]
    return (lastByTopic[place] = share(
      last?.topic === topic && last.keepMs === keepMs ? last : { group, topic, user, keepMs, ttlMs },
    ))
  })
}

/** The next step of the job with this row id. */
export interface JobChange extends JobStep {
  readonly rowId: number
}

/** Attempts that have started, and the last progress of attempts that have ended. Earlier versions skip it. */
export interface JobRunsRecord {
  readonly kind: 'jobRuns'
  readonly runs: readonly (JobRun & { readonly rowIds: readonly number[] })[]
  readonly progress: readonly (readonly [rowId: number, value: Uint8Array])[]
}

/** Records of jobs. Each assigns and counts nothing, so a part of the log may be applied twice. */
export type JobRecord =
  | JobsAddedRecord
  | JobRunsRecord
  | MessageKeysRecord<'messageKeys'>
  | MessageKeysRecord<'orderKeys'>
  | { readonly kind: 'jobsChanged'; readonly changes: readonly JobChange[] }
  /** Where failed attempts are stored, among the results. Earlier versions skip it. */
  | { readonly kind: 'jobsFailed'; readonly failures: readonly KeptLocation[] }
  /** The same for the lines of logs. */
  | { readonly kind: 'jobsLogged'; readonly lines: readonly KeptLocation[] }
  | JobUpdatedRecord
  /** The job has these children in place of its earlier ones. Its step follows in the same batch. */
  | {
      readonly kind: 'jobSuspended'
      readonly rowId: number
      readonly wait: JobWait
      /** @internal */
      readonly last?: LastSuspension | undefined
    }
  /** Follows `jobSuspended` if the job waits only for delayed children. `count` includes this time. */
  | { readonly kind: 'jobPolled'; readonly rowId: number; readonly count: number }
  /** A dead parent has given up its done children, because the table was full. `after` is what it keeps. */
  | { readonly kind: 'childrenDropped'; readonly rowId: number; readonly after: readonly number[] }
  | JobCheckpointRecord
  | JobsOutputRecord
  | FlowEndedRecord
  | { readonly kind: 'jobsForgotten'; readonly rowIds: readonly number[] }
  /**
   * An operator has moved the group to `before`, or has deleted it when the log ended there. The leader then cancels
   * the jobs below it in portions. The record lets the next leader continue.
   */
  | {
      readonly kind: 'jobsDropped'
      readonly group: string
      readonly before: number
      readonly isDeleted: boolean
      /** Whether the move is a purge, which also drops delayed and blocked jobs. */
      readonly isPurged?: true
    }

/** Numbers of one {@link JobChange} on disk. */
const CHANGE_NUMBERS = 6

/** The on-disk format of each {@link JobRecord}. */
export const JOB_RECORDS: RecordFormats<JobRecord> = {
  jobsAdded: {
    type: 62,
    toBody: ({ attributes, offset, stage, atMs, ids, names, wait, isKeyless, columns, laterParent }) => [
      // At the end, `borrowed` would need a nil for `onChildFailure`, which release 0.7.0 does not expect.
      [
        attributes.group,
        attributes.topic,
        attributes.user,
        attributes.keepMs,
        attributes.ttlMs,
        ...(wait?.borrowed ? [wait.borrowed] : []),
      ],
      ...[offset, STAGES.indexOf(stage), atMs, ids, names, wait?.after ?? null, wait?.dueMs ?? 0],
      // Only jobs of queues have columns, and only others are marked as keyless.
      ...(columns
        ? [[columns.topics, columns.keepMs]]
        : isKeyless
          ? [true]
          : laterParent || wait?.onChildFailure
            ? [null]
            : []),
      ...(wait?.onChildFailure ? [laterParent ?? null, wait.onChildFailure] : laterParent ? [laterParent] : []),
    ],
    fromBody: ([kind, offset, stage, atMs, ids, names, after, dueMs, last, ...more]) => {
      const [group, topic, user, keepMs, ttlMs, borrowed] = kind as [
        string,
        string,
        string | null,
        number,
        number,
        number[]?,
      ]
      const wait = after === null ? undefined : { after, dueMs, onChildFailure: more.at(1), borrowed }
      const attributes = { group, topic, user, keepMs, ttlMs }
      const laterParent = more.at(0) ?? undefined
      const rest = Array.isArray(last)
        ? { columns: { topics: last[0], keepMs: last[1] } }
        : { isKeyless: last ?? undefined }
      return {
        kind: 'jobsAdded',
        attributes,
        offset,
        stage: STAGES[stage]!,
        atMs,
        ids,
        names,
        wait,
        laterParent,
        ...rest,
      }
    },
  },
  jobsChanged: {
    type: 63,
    toBody: ({ changes }) => {
      const numbers: number[] = []
      for (const { rowId, stage, offset, atMs, attempt, detail } of changes)
        numbers.push(rowId, STAGES.indexOf(stage), offset, atMs, attempt, detail)
      const finishers = changes.map(({ finisher }) => finisher ?? 0)
      if (changes.some(({ endedBy }) => endedBy !== undefined)) return [numbers, finishers, ...endersOf(changes)]
      return finishers.some(Boolean) ? [numbers, finishers] : [numbers]
    },
    fromBody: ([body, more, names, places]) => {
      const numbers: readonly number[] = body
      const finishers: readonly number[] = more ?? []
      const enders = (places as readonly number[] | undefined)?.map((place): string | undefined => names[place])
      const changes: JobChange[] = []
      for (let i = 0; i < numbers.length; i += CHANGE_NUMBERS)
        changes.push({
          rowId: numbers[i]!,
          stage: STAGES[numbers[i + 1]!]!,
          offset: numbers[i + 2]!,
          atMs: numbers[i + 3]!,
          attempt: numbers[i + 4]!,
          detail: numbers[i + 5]!,
          finisher: finishers[i / CHANGE_NUMBERS] || undefined,
          endedBy: enders?.[i / CHANGE_NUMBERS],
        })
      return { kind: 'jobsChanged', changes }
    },
  },
  jobRuns: {
    type: 144,
    toBody: ({ runs, progress }) => [
      runs.map(({ startedMs, attempt, worker, rowIds, process, postponements, pausesInRow, handedOverOffset }) => {
        const added = [process ?? '', postponements ?? 0, pausesInRow ?? 0]
        if (handedOverOffset !== undefined) added.push(handedOverOffset)
        else while (added.length > 0 && !added.at(-1)) added.pop()
        return [startedMs, attempt, worker, rowIds, ...added]
      }),
      progress,
    ],
    fromBody: ([runs, progress]) => ({
      kind: 'jobRuns',
      runs: (runs as [number, number, string, number[], string?, number?, number?, number?][]).map(
        ([startedMs, attempt, worker, rowIds, process, postponements, pausesInRow, handedOverOffset]) => ({
          startedMs,
          attempt,
          worker,
          rowIds,
          process: process || undefined,
          postponements: postponements || undefined,
          pausesInRow: pausesInRow || undefined,
          handedOverOffset,
        }),
      ),
      progress,
    }),
  },
  messageKeys: {
    type: MESSAGE_KEYS_TYPE,
    toBody: ({ offset, hashes }) => [offset, hashes],
    fromBody: ([offset, hashes]) => ({ kind: 'messageKeys', offset, hashes }),
  },
  orderKeys: {
    type: ORDER_KEYS_TYPE,
    toBody: ({ offset, hashes }) => [offset, hashes],
    fromBody: ([offset, hashes]) => ({ kind: 'orderKeys', offset, hashes }),
  },
  jobsFailed: {
    type: JOB_FAILURES_TYPE,
    toBody: ({ failures }) => [failures],
    fromBody: ([failures]) => ({ kind: 'jobsFailed', failures }),
  },
  jobsLogged: {
    type: JOB_LINES_TYPE,
    toBody: ({ lines }) => [lines],
    fromBody: ([lines]) => ({ kind: 'jobsLogged', lines }),
  },
  jobUpdated: {
    type: JOB_UPDATES_TYPE,
    toBody: ({ rowId, topic, dueMs, copies, placedAt }) => [rowId, topic, dueMs, copies, placedAt],
    fromBody: ([rowId, topic, dueMs, copies, placedAt]) => ({
      kind: 'jobUpdated',
      rowId,
      topic,
      dueMs,
      copies,
      placedAt,
    }),
  },
  jobSuspended: {
    type: 89,
    toBody: ({ rowId, wait, last }) => [
      ...[rowId, wait.after, wait.onChildFailure ?? null, wait.borrowed ?? null, wait.suspendedAt],
      ...(last ? [last.resumesAt ?? null] : []),
      ...(last?.exclusion ? [last.exclusion.keyHash ?? null] : []),
    ],
    fromBody: ([rowId, after, rule, borrowed, suspendedAt, resumesAt, keyHash]) => {
      const exclusion = keyHash === undefined ? undefined : { since: suspendedAt, keyHash: keyHash ?? undefined }
      return {
        kind: 'jobSuspended',
        rowId,
        wait: { after, dueMs: 0, onChildFailure: rule ?? undefined, borrowed: borrowed ?? undefined, suspendedAt },
        last: resumesAt === undefined ? undefined : { resumesAt: resumesAt ?? undefined, exclusion },
      }
    },
  },
  jobPolled: {
    type: JOB_POLLS_TYPE,
    toBody: ({ rowId, count }) => [rowId, count],
    fromBody: ([rowId, count]) => ({ kind: 'jobPolled', rowId, count }),
  },
  childrenDropped: {
    type: 91,
    level: FEATURE_LEVEL_DROPPED_CHILDREN,
    toBody: ({ rowId, after }) => [rowId, after],
    fromBody: ([rowId, after]) => ({ kind: 'childrenDropped', rowId, after }),
  },
  jobCheckpoint: {
    type: JOB_CHECKPOINT_TYPE,
    toBody: ({ rowId, offset, at }) => [rowId, offset, at],
    fromBody: ([rowId, offset, at]) => ({ kind: 'jobCheckpoint', rowId, offset, at }),
  },
  jobsOutput: JOBS_OUTPUT_FORMAT,
  flowEnded: {
    type: FLOW_ENDED_TYPE,
    toBody: ({ rowIds, isRemoval, by }) => [rowIds, isRemoval, by],
    fromBody: ([rowIds, isRemoval, by]) => ({ kind: 'flowEnded', rowIds, isRemoval, by }),
  },
  jobsForgotten: {
    type: 64,
    toBody: ({ rowIds }) => [rowIds],
    fromBody: ([rowIds]) => ({ kind: 'jobsForgotten', rowIds }),
  },
  jobsDropped: {
    type: 65,
    toBody: ({ group, before, isDeleted, isPurged }) => [group, before, isDeleted, ...(isPurged ? [true] : [])],
    fromBody: ([group, before, isDeleted, isPurged]) => ({
      kind: 'jobsDropped',
      group,
      before,
      isDeleted,
      ...(isPurged === true && { isPurged }),
    }),
  },
}

/** Each name once, and for each change the index of its name, or -1. Earlier versions ignore both. */
function endersOf(changes: readonly JobChange[]): [names: string[], places: number[]] {
  const names = [...new Set(changes.flatMap(({ endedBy }) => endedBy ?? []))]
  return [names, changes.map(({ endedBy }) => names.indexOf(endedBy!))]
}
