import {
  type BatchIds,
  type BatchJobs,
  bytesOfWaitingSteps,
  countedBytesOf,
  GomqError,
  isBulk,
  type JobColumns,
  REQUEST_IDS_MAX,
  SETTLE_RESULTS_MAX,
  SUSPENSIONS_MAX,
  TRANSACTION_BATCHES_MAX,
  TRANSACTION_CHILDREN_MAX,
  TRANSACTION_JOBS_MAX,
  utf8Bytes,
} from '@gomq/protocol'
import { resultBytes } from '../groups/settlements.js'
import type { TransactedMessage } from './transacted-message.js'

/** The most bytes that one acknowledged message takes in the packet. */
const NAME_BYTES_MAX = 27

/** The most bytes that an id takes in the packet besides its text. */
const ID_BYTES_MAX = 24

/** The most bytes that the id of a job takes in the packet. */
const JOB_ID_BYTES_MAX = 26

/** The most bytes that the fields around the jobs and ids of a batch take in the packet. */
const BATCH_FIELDS_BYTES_MAX = 96

/** The messages of a transaction, as they are sent. */
export interface TransactionForm {
  readonly batches: readonly Uint8Array[]
  /** For each batch, the ids of its messages or null. Undefined if no message has an id. */
  readonly ids: (BatchIds | null)[] | undefined
  /** For each batch, the jobs that its messages are, or null. Undefined if no message is a job. */
  readonly jobs: (BatchJobs | null)[] | undefined
}

/** Whether each message has a `dedupeId`. A `unique` name is not enough, because it is free once its job has ended. */
export function isDeduplicated({ batches, ids }: TransactionForm): boolean {
  return batches.every((_, i) => ids?.[i]?.ids.every(Boolean))
}

/** Bytes for the id of a suspended job's child, and for its index among the duplicates. */
const CHILD_BYTES_MAX = 28

/** Why a transaction is too large for a broker with these limits; undefined: it is not. */
export function refusalOfSize(
  { batches, ids, jobs }: TransactionForm,
  done: readonly TransactedMessage[],
  limits: { readonly frameBytesMax: number; readonly bulkBytesMax?: number | undefined },
): GomqError | undefined {
  const bulkBytesMax = isBulk(jobs) ? limits.bulkBytesMax : undefined
  const allIds = ids?.flatMap((each) => each?.ids ?? []) ?? []
  const results = done.flatMap(({ result }) => result ?? [])
  const suspensions = done.flatMap(({ suspension }) => suspension ?? [])
  const jobCount = sumOf(jobs, (each) => each.ids.length)
  const childCount = sumOf(jobs, (each) => each.after?.length ?? 0) + sumOf(suspensions, ({ after }) => after.length)
  const bytes =
    sumOf(batches, (batch) => batch.byteLength) +
    sumOf(allIds, (id) => utf8Bytes(id) + ID_BYTES_MAX) +
    sumOf(jobs, bytesOfJobs) +
    sumOf(results, resultBytes) +
    sumOf(suspensions, ({ after, checkpoint }) => (after.length + 1) * CHILD_BYTES_MAX + (checkpoint?.length ?? 0)) +
    sumOf(suspensions, ({ steps }) => bytesOfWaitingSteps(steps)) +
    done.length * NAME_BYTES_MAX
  const bytesMax = bulkBytesMax ?? limits.frameBytesMax
  if (jobCount > TRANSACTION_JOBS_MAX || (jobCount > 0 && bytes > bytesMax))
    return tooMany(
      `${jobCount} jobs of ${bytes} bytes`,
      `${TRANSACTION_JOBS_MAX} jobs and ${bytesMax} bytes at once; nothing is stored; add them in parts`,
    )
  if (childCount > TRANSACTION_CHILDREN_MAX) return tooMany(`${childCount} jobs in after`, TRANSACTION_CHILDREN_MAX)
  if (results.length > SETTLE_RESULTS_MAX) return tooMany(`${results.length} results`, SETTLE_RESULTS_MAX)
  if (suspensions.length > SUSPENSIONS_MAX) return tooMany(`${suspensions.length} suspended jobs`, SUSPENSIONS_MAX)
  if (bulkBytesMax !== undefined) return undefined
  if (allIds.length > REQUEST_IDS_MAX) return tooMany(`${allIds.length} messages with a dedupeId`, REQUEST_IDS_MAX)
  if (batches.length > TRANSACTION_BATCHES_MAX)
    return tooMany(`${batches.length} batches`, `${TRANSACTION_BATCHES_MAX}; messages in a row to one topic share one`)
  return bytes <= bytesMax ? undefined : tooMany(`${bytes} bytes`, bytesMax)
}

function tooMany(what: string, limit: number | string): GomqError {
  return new GomqError('LIMIT_EXCEEDED', `the transaction has ${what}; the broker takes at most ${limit}`)
}

/** The most bytes that the jobs of a batch take in the packet. */
function bytesOfJobs(jobs: BatchJobs): number {
  const { group, ids, names, after, settings, columns, laterParent, onChildFailure, borrowed, steps } = jobs
  const settingsBytes = settings == null ? 0 : utf8Bytes(JSON.stringify(settings)) + ID_BYTES_MAX
  const namesBytes = sumOf(names, bytesOfText) + (names?.length ?? 0)
  const idsBytes = (ids.length + (after?.length ?? 0) + (laterParent ? 1 : 0)) * JOB_ID_BYTES_MAX
  return (
    BATCH_FIELDS_BYTES_MAX +
    utf8Bytes(group) +
    settingsBytes +
    namesBytes +
    (onChildFailure ? bytesOfText(onChildFailure) : 0) +
    idsBytes +
    countedBytesOf(steps ?? []) +
    // An index takes up to three bytes, and so does the length of their list.
    (borrowed ? 3 * (borrowed.length + 1) : 0) +
    (columns ? bytesOfColumns(columns) : 0)
  )
}

/** In msgpack a number takes up to 9 bytes, and a place 3. */
function bytesOfColumns({ topics, keepMs, delays }: JobColumns): number {
  return (
    sumOf(topics[0], bytesOfText) +
    sumOf([topics, keepMs, delays], ([values, places]) => 9 * values.length + 3 * places.length)
  )
}

function bytesOfText(text: string): number {
  return utf8Bytes(text) + 2
}

function sumOf<T>(all: readonly (T | null)[] | null | undefined, numberOf: (each: T) => number): number {
  return all?.reduce((sum: number, each) => (each === null ? sum : sum + numberOf(each)), 0) ?? 0
}
