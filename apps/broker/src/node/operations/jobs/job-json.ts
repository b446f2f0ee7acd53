import type { JobInfo } from '@gomq/api'
import type { JobDetails } from '@gomq/engine'
import type { DeliveredRecords } from '@gomq/protocol'
import { JOB_HEADER, jobTraitsOf, type ListedJob, partsOfProcess, queueOf } from '@gomq/protocol'
import { packedJson } from '@gomq/protocol/node'
import { messageJson, withShortValue } from '../messages/message-json.js'
import { storedRecords } from '../messages/stored-records.js'

/** A job without its optional fields. */
export function jobJson({ atMs, version: _, progress, result, ...rest }: ListedJob): JobInfo {
  return {
    ...rest,
    at: atMs,
    progress: rest.state === 'inWork' ? packedJson(progress) : null,
    result: packedJson(result),
  }
}

/** A child, with the queue and the kind that tell its parent the type of its result. */
export function childJson(job: ListedJob): JobInfo {
  return { ...jobJson(job), queue: queueOf(job.group) ?? null, kind: jobTraitsOf(job.topic).kind ?? null }
}

/** A job with its optional fields, but without its failed attempts. */
export function wholeJobJson(details: JobDetails, nowMs: number): JobInfo {
  const {
    job,
    name,
    startedMs,
    startedAttempt,
    worker,
    message,
    cancelledBy,
    completedBy,
    blockingChildren,
    mayChange,
  } = details
  const { kind = null, tenant = null, priority = 0 } = jobTraitsOf(job.topic)
  const isEndOfRun = job.state === 'dead' || (job.state === 'done' && completedBy === undefined)
  const endMs = job.state === 'inWork' ? nowMs : isEndOfRun ? job.atMs : null
  const durationMs = startedMs === null || endMs === null ? null : Math.max(0, Math.floor(endMs - startedMs))
  return {
    ...jobJson(job),
    queue: queueOf(job.group) ?? null,
    kind,
    tenant,
    priority,
    name,
    ...(message !== null && contentJson(message)),
    begunAt: startedMs,
    ...(startedAttempt !== undefined && startedAttempt !== job.attempt && { startedAttempt }),
    durationMs,
    worker,
    lastProgress: packedJson(job.progress),
    cancelledBy,
    ...(completedBy !== undefined && { completedBy }),
    ...(blockingChildren !== undefined && { blockingChildren }),
    mayChange,
    ...partsOfProcess(details.process),
    ...(details.maxAttempts != null && { maxAttempts: details.maxAttempts }),
    ...(details.isStopping && { isStopping: true }),
  }
}

/** Cuts the value and the result of a job to `lengthMax` characters; undefined: they stay whole. */
export function withShortValues(job: JobInfo, lengthMax: number | undefined): JobInfo {
  if (lengthMax === undefined) return job
  const { value, encoding } = job
  return {
    ...job,
    ...(encoding !== undefined && value !== null && withShortValue({ value, encoding }, lengthMax)),
    ...shortResult(job.result, lengthMax),
  }
}

/** The fields for a result that is cut to `lengthMax` characters; none if it stays whole. */
export function shortResult(
  result: unknown,
  lengthMax: number | undefined,
): { result?: unknown; resultLength?: number } {
  if (result === null || lengthMax === undefined) return {}
  const { value, length } = withShortValue({ value: result, encoding: 'json' }, lengthMax)
  return length === undefined ? {} : { result: value, resultLength: length }
}

function contentJson(batch: Uint8Array): Partial<JobInfo> {
  const records = storedRecords(batch)
  const { value, encoding, key, headers: all, timestamp } = messageJson(batch, records, 0)
  const { [JOB_HEADER]: _, ...headers } = all ?? {}
  return {
    value,
    encoding,
    addedAt: timestamp,
    ...(key !== undefined && { key }),
    ...(Object.keys(headers).length > 0 && { headers }),
    ...checkpointJson(records, 0),
  }
}

/** The field `checkpoint` for the message of a job. Empty if it has none, or cannot be decoded. */
export function checkpointJson(records: DeliveredRecords, index: number): Pick<JobInfo, 'checkpoint'> {
  try {
    const { checkpoint } = records.record(index)
    return checkpoint === undefined ? {} : { checkpoint: packedJson(checkpoint) }
  } catch {
    return {}
  }
}
