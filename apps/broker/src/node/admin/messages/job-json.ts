import { jsonOf, unpackValue } from '@gomq/protocol'
import type { JobInfo } from '@gomq/protocol/api/internal'
import { type DescribedJob, JOB_HEADER, jobTraitsOf, type ListedJob, queueOf } from '@gomq/protocol/internal'
import { messageJson } from './message-json.js'
import { storedRecords } from './stored-records.js'

/** A job without its optional fields. */
export function jobJson({ atMs, version: _, progress, result, ...rest }: ListedJob): JobInfo {
  return {
    ...rest,
    at: atMs,
    progress: rest.state === 'inWork' ? valueJson(progress) : null,
    result: valueJson(result),
  }
}

/** The optional fields of a job. */
export function jobDetailsJson({ job, name, begunMs, worker, message }: DescribedJob): Partial<JobInfo> {
  const { kind = null, tenant = null, priority = 0 } = jobTraitsOf(job.topic)
  return {
    ...{ queue: queueOf(job.group) ?? null, kind, tenant, priority, name },
    ...(message !== null && contentJson(message)),
    ...{ begunAt: begunMs, worker, lastProgress: valueJson(job.progress) },
  }
}

function contentJson(batch: Uint8Array): Partial<JobInfo> {
  const { value, encoding, key, headers: all, timestamp } = messageJson(batch, storedRecords(batch), 0)
  const { [JOB_HEADER]: _, ...headers } = all ?? {}
  return {
    ...{ value, encoding, addedAt: timestamp },
    ...(key !== undefined && { key }),
    ...(Object.keys(headers).length > 0 && { headers }),
  }
}

/** The broker does not check what a worker sends, so bytes that are no msgpack are shown in base64. */
function valueJson(bytes: Uint8Array | null): unknown {
  if (bytes === null) return null
  try {
    return jsonOf(unpackValue(bytes)) ?? null
  } catch {
    return Buffer.from(bytes).toString('base64')
  }
}
