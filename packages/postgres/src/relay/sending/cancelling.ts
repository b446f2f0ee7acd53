import type { Job } from '@gomq/client'
import type { Entry, JobCancellation, Row } from '../../entry.js'
import { endOf, type Sender, unlessMissing, YEAR_MS } from './sender.js'

/**
 * Sends cancellations at once, and adds them to the outcomes. One that ends no job gets no position, so a restored
 * broker does not get it: the job may be open there again, or its name may be another job's.
 *
 * @param handleFailure  called for each row that fails. The first error that it throws is thrown at the end
 */
export async function cancelAll(
  sender: Sender,
  rows: readonly Row[],
  handleFailure: (row: Row, error: unknown) => Promise<void>,
): Promise<void> {
  const endedJobs = new Map<Row, string | undefined>()
  const results = await Promise.allSettled(
    rows.map((row) =>
      cancel(sender, row).then(
        (id) => void endedJobs.set(row, id),
        (error) => handleFailure(row, error),
      ),
    ),
  )
  // The answers have no offsets, so the rows get the position that the log has afterwards.
  const end = endedJobs.size > 0 ? await endOf(sender) : undefined
  for (const [row, endedJob] of endedJobs) {
    const counts = endedJob !== undefined || (row.entry as Entry).kind === 'cancelDelayed'
    sender.outcomes.sent.set(row, { position: counts ? end : undefined, endedJob })
  }
  for (const result of results) if (result.status === 'rejected') throw result.reason
}

/** @returns the id of the job that is cancelled now, as `Sent.endedJob` */
async function cancel(sender: Sender, row: Row): Promise<string | undefined> {
  const { mq, fence } = sender
  const entry = row.entry as Exclude<Entry, { kind: 'send' }>
  if (entry.kind !== 'cancelDelayed') return cancelJob(sender, row, entry).catch(unlessMissing)
  await mq.delayed(entry.topic).cancel(await fence.probe(entry.topic, entry.dedupeId, YEAR_MS))
  return undefined
}

async function cancelJob({ mq, fence, view }: Sender, row: Row, entry: JobCancellation): Promise<string | undefined> {
  const { cancelledJob: sent } = row
  if (sent?.id === '') return undefined
  const group = mq.group(entry.group)
  const job = sent
    ? group.job(sent.id)
    : entry.kind === 'cancelJob'
      ? group.job(entry.id)
      : await group.find(entry.unique)
  const isFoundByName = sent ? sent.standIn !== null : entry.kind === 'cancelNamed'
  if (isFoundByName && view !== undefined && (await isAddedLater(job, row, entry))) return undefined
  // A relay that crashed may have cancelled the job already.
  const isCancelled = (await fence.cancel(job)) || (await job.status()).state === 'cancelled'
  return isCancelled ? (sent?.standIn ?? job.id) : undefined
}

/** Whether a job from outside of the outbox came after the commit of the cancellation, by the programs' clocks. */
async function isAddedLater(
  job: Job,
  { createdMs, committedMs }: Row,
  { timestamp }: JobCancellation,
): Promise<boolean> {
  return timestamp !== undefined && Number((await job.get()).addedAt) > timestamp + committedMs - createdMs
}
