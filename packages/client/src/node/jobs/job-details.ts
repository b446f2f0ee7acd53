import {
  DeliveredRecords,
  type DescribedJob,
  type Headers,
  isJobEnd,
  isOfQueue,
  JOB_HEADER,
  type JobState,
  jobTraitsOf,
  keptBytes,
  PacketType,
  partsOfProcess,
  type QueuereqPacket,
  type QueuerespPacket,
  queueOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import type { BrokerAnswer, BrokerRequest } from '../../session/pending-requests.js'
import { decodeJson, isJson } from '../../session/value-codec.js'
import { decodeValue } from '../typed/arriving-value.js'
import { unpacked } from './job-results.js'

/** All that the broker knows of a job. `job.get()` and the lists of jobs return it. */
export interface JobDetails<Value = unknown, Result = unknown, Progress = unknown> {
  /** The id of the job. */
  readonly id: string
  /** `delayed`, `blocked` (by `after`), `queued`, `inWork` or `retrying`; or its end: `done`, `dead` or `cancelled`. */
  readonly state: JobState
  /**
   * What was passed to `add`; the bytes if they cannot be decoded. A queue keeps it as long as the job. For an ended
   * job of another group it is undefined once a policy has removed the message.
   */
  readonly value: Value
  /** The option `kind` of `add`, or null. */
  readonly kind: string | null
  /** The option `unique` of `add`, or null. */
  readonly unique: string | null
  /** The option `key` of `add`, or null. */
  readonly key: string | Uint8Array | null
  /** The headers of its message. */
  readonly headers: Headers
  /** The option `tenant` of `add`, or null. */
  readonly tenant: string | null
  /** The option `priority` of `add`; 0 by default. */
  readonly priority: number
  /** The number of the running or last attempt; 0 before the first. */
  readonly attempt: number
  /** The option `maxAttempts` of `add`, or else the queue's setting. */
  readonly maxAttempts?: number
  /** The name of its queue. Missing for the job of a group. */
  readonly queue?: string
  /** The `timestamp` of its message: when `add` was called. Null if the message is gone. */
  readonly addedAt: Date | null
  /** When a delayed or retrying job is due; null in the other states. */
  readonly dueAt: Date | null
  /** When the running or last attempt began; null before the first. */
  readonly begunAt: Date | null
  /** When the job ended; null while it is open. */
  readonly endedAt: Date | null
  /** The client id of that attempt's worker. Null before the first, or if your user may not administer the job. */
  readonly worker: string | null
  /** The machine or container of that worker. */
  readonly host?: string
  /** The id of its process there. */
  readonly pid?: number
  /** What its handler has last passed to `progress`, even after the job finished. */
  readonly progress: Progress | undefined
  /** What its handler has last passed to `saveCheckpoint`. Missing if the job has no checkpoint. */
  readonly checkpoint?: unknown
  /** The last error, why the job was cancelled, or why a job that is done has no result; null if there is none. */
  readonly error: string | null
  /** The `code` of that error; null if it has none. */
  readonly code: string | null
  /** What its handler has returned; undefined unless the job is done. */
  readonly result: Result | undefined
}

/** Sends a QUEUEREQ. */
export function askAboutQueue(
  port: { ask(request: BrokerRequest): Promise<BrokerAnswer> },
  group: string,
  fields: Pick<QueuereqPacket, 'action'> & Partial<Omit<QueuereqPacket, 'type' | 'requestId' | 'group' | 'call'>>,
): Promise<QueuerespPacket> {
  const request = { type: PacketType.QUEUEREQ, group, id: null, selection: null, settings: null, ...fields } as const
  return port.ask(request) as Promise<QueuerespPacket>
}

/** Decodes a job of QUEUERESP. */
export function detailsOf<Value, Result, Progress>(described: DescribedJob): JobDetails<Value, Result, Progress> {
  const { job, name, startedMs, worker, message, maxAttempts } = described
  const queue = queueOf(job.group)
  const { id, state, attempt, atMs, error, code } = job
  const { kind = null, tenant = null, priority = 0 } = jobTraitsOf(job.topic)
  const { value, key, headers, addedAt, checkpoint } = contentOf(message, isOfQueue(job.group))
  const [dueMs, endedMs] = isJobEnd(state) ? [null, atMs] : [atMs, null]
  return {
    id,
    state,
    value: value as Value,
    kind,
    unique: name,
    key,
    headers,
    tenant,
    priority,
    attempt,
    addedAt,
    dueAt: dateOf(dueMs),
    begunAt: dateOf(startedMs),
    endedAt: dateOf(endedMs),
    worker,
    progress: orBytes(job.progress, unpacked) as Progress,
    error,
    code,
    ...(checkpoint !== undefined && { checkpoint }),
    ...partsOfProcess(described.process),
    ...(maxAttempts != null && { maxAttempts }),
    ...(queue !== undefined && { queue }),
    result: orBytes(job.result, unpacked) as Result,
  }
}

/** Decodes a batch with the one message of a job. */
export function contentOf(
  batch: Uint8Array | null,
  parsesJson: boolean,
): Pick<JobDetails, 'value' | 'key' | 'headers' | 'addedAt' | 'checkpoint'> {
  const message = batch && keptBytes(batch)
  const records = message && DeliveredRecords.ofBatch(message, crc32)
  try {
    if (records === null) return { value: undefined, key: null, headers: {}, addedAt: null }
    const { key, value: bytes, isText, headers: all, timestampDeltaMs, checkpoint } = records.record(0)
    const decode = () => (parsesJson && isJson(all) ? decodeJson(bytes) : decodeValue(bytes, isText, all))
    const { [JOB_HEADER]: _, ...headers } = all ?? {}
    return {
      value: orBytes(bytes, decode),
      key,
      headers,
      addedAt: dateOf(records.baseTimestampMs + timestampDeltaMs),
      ...(checkpoint && { checkpoint: orBytes(checkpoint, unpacked) }),
    }
  } catch {
    return { value: message, key: null, headers: {}, addedAt: null }
  }
}

/** One job that cannot be decoded must not end a list. */
function orBytes<Bytes extends Uint8Array | null>(bytes: Bytes, decode: (bytes: Bytes) => unknown): unknown {
  try {
    return decode(bytes)
  } catch {
    return bytes && keptBytes(bytes)
  }
}

function dateOf(timeMs: number | null): Date | null {
  return timeMs === null ? null : new Date(timeMs)
}
