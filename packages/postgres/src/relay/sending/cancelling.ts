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
  if (entry.kind !== 'cancelDelayed') return cancelJob(sender, row, entry)
  const { offset, isProbe } = await fence.probe(entry.topic, entry.dedupeId, YEAR_MS)
  // A later message with the id stays. A probe that was stored must go, because it holds the id.
  const end = isProbe ? undefined : await endAtCommit(sender, row, offset)
  if (end === undefined || offset < end) await mq.delayed(entry.topic).cancel(offset)
  return undefined
}

/** A name stands for the job of the outbox. If that has ended, a job that was added directly may have the name. */
async function cancelJob(sender: Sender, row: Row, entry: JobCancellation): Promise<string | undefined> {
  const { mq, fence } = sender
  const { group } = entry
  const { id: known, standIn } = row.cancelledJob ?? { id: entry.kind === 'cancelJob' ? entry.id : '', standIn: null }
  const findEarlier = async (which: { id: string } | { name: string }) =>
    fence.find(group, which, await endAtCommit(sender, row)).catch(unlessMissing)
  const end = (id: string) => fence.cancel({ group, id }).catch(unlessMissing)
  // A relay that crashed may have cancelled the job already.
  const wasCancelled = async (id: string) =>
    (await mq.group(group).job(id).status().catch(unlessMissing))?.state === 'cancelled'

  const own = standIn === null ? known : await findEarlier({ id: known })
  if (own && (await end(own))) return standIn ?? own
  const named = entry.kind === 'cancelNamed' ? await findEarlier({ name: entry.unique }) : undefined
  if (named && named !== own && ((await end(named)) || (await wasCancelled(named)))) return named
  return own && (await wasCancelled(own)) ? (standIn ?? own) : undefined
}

/** The end that the broker's log had at the commit of a row; undefined if it is unknown. See `Fence.endAgo`. */
async function endAtCommit({ fence }: Sender, { committedAt }: Row, offset?: number): Promise<number | undefined> {
  return committedAt === undefined ? undefined : fence.endAgo(performance.now() - committedAt, offset)
}
