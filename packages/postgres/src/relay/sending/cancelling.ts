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
  const { offset, isProbe } = await fence.probe(entry.topic, entry.dedupeId, YEAR_MS)
  const end = await fence.endAgo(ageOf(row), offset)
  // A later message with the id stays. A probe that was stored must go, because it holds the id.
  if (end === undefined || offset < end || isProbe) await mq.delayed(entry.topic).cancel(offset)
  return undefined
}

async function cancelJob({ mq, fence }: Sender, row: Row, entry: JobCancellation): Promise<string | undefined> {
  const { cancelledJob: sent } = row
  if (sent?.id === '') return undefined
  const { group } = entry
  const which = sent ? { id: sent.id } : entry.kind === 'cancelJob' ? { id: entry.id } : { name: entry.unique }
  // The name may have led to a job that was added directly, and after the commit.
  const id =
    'name' in which || sent?.standIn ? await fence.find(group, which, await fence.endAgo(ageOf(row))) : which.id
  // A relay that crashed may have cancelled the job already.
  const isCancelled =
    (await fence.cancel({ group, id })) || (await mq.group(group).job(id).status()).state === 'cancelled'
  return isCancelled ? (sent?.standIn ?? id) : undefined
}

/** The milliseconds since the commit of a row. It errs on the short side, so all that came before counts as before. */
function ageOf({ committedMs, readMs, readAt }: Row): number {
  return readMs - committedMs + performance.now() - readAt
}
