import type { FoundJob, FoundMessage } from '@gomq/api'
import { DEAD_LETTER_HEADERS, type JobDetails } from '@gomq/engine'
import { appendTimeMsOf, type DecodedRecord, jobTraitsOf, type ListedJob, queueOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { statsOf } from '../../../measuring/stats.js'
import { LongWork } from '../long-work.js'
import { textOrBase64 } from '../messages/message-json.js'
import { decoded, previewOf, searchedText } from '../messages/searched-text.js'
import { storedRecords } from '../messages/stored-records.js'
import type { Requester } from '../requester.js'
import { describeJob } from './job-handlers.js'

/** Most jobs that are found by their name. Each queue and group may have one. */
const NAMED_JOBS_MAX = 100

/** Which jobs a search gives although it has not come to their messages. */
export interface AddedJobs {
  /** The ids of those that the text names. They come first. */
  readonly named: readonly string[]
  /** Whether a job of this topic may be added. */
  mayAdd(topic: string): boolean
}

/** Says which of the found messages are jobs, and puts each job before its dead letter. */
export async function withJobs(
  broker: Broker,
  requester: Requester,
  found: readonly FoundMessage[],
  { named, mayAdd }: AddedJobs,
): Promise<FoundMessage[]> {
  if (!statsOf(broker).jobs) return [...found]
  const work = new LongWork()
  const byOffset = new Map(found.map((message) => [message.offset, message]))
  const items = new Map<number, FoundMessage>()
  const add = async (id: string) => {
    if (work.isPauseDue) await work.pause()
    const details = await describeJob(broker, requester, id)
    if (details === undefined) return
    const { offset, topic } = details.job
    const message = byOffset.get(offset) ?? (mayAdd(topic) ? messageOf(broker, details) : undefined)
    if (message !== undefined) items.set(offset, { ...message, job: foundJob(details.job, details.name) })
  }
  for (const id of named.slice(0, NAMED_JOBS_MAX)) await add(id)
  for (const message of found) {
    if (items.has(message.offset)) continue
    const id = message.copyOf ?? broker.listing.jobAt(message.offset)?.id
    if (id !== undefined) await add(id)
    if (!items.has(message.offset)) items.set(message.offset, message)
  }
  return [...items.values()]
}

/** The id of the job whose dead letter is the record at `offset`. Its headers alone prove nothing. */
export function jobOfLetter(
  { listing }: Broker,
  requester: Pick<Requester, 'mayRead'>,
  { headers }: DecodedRecord,
  offset: number,
): string | undefined {
  const origin = Number(headers?.[DEAD_LETTER_HEADERS.offset])
  const job = Number.isSafeInteger(origin) ? listing.jobAt(origin) : undefined
  return job?.letterOffset === offset && requester.mayRead(job.topic) ? job.id : undefined
}

function foundJob({ id, state, group, topic }: ListedJob, name: string | null): FoundJob {
  return { id, state, group, queue: queueOf(group) ?? null, kind: jobTraitsOf(topic).kind ?? null, name }
}

/** A job is found by its name also if its message is gone. Its time is then that of its end. */
function messageOf({ listing }: Broker, { job: { topic, offset, atMs }, message }: JobDetails): FoundMessage {
  const record = message === null ? undefined : decoded(() => storedRecords(message).record(0))
  return {
    topic,
    offset,
    storedAt: message === null ? Math.floor(atMs ?? 0) : appendTimeMsOf(message),
    deliverAt: listing.delayedUntil(offset) ?? null,
    key: record?.key == null ? null : textOrBase64(record.key),
    preview: record === undefined ? null : previewOf(searchedText(record)),
    bytes: record?.value.byteLength ?? 0,
  }
}
