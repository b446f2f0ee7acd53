import type { Job, Queue, Transaction } from '@gomq/client'
import { childrenWithIds, targetKey, withJobId } from '@gomq/client/internal'
import { jobTraitsOf, queueOf } from '@gomq/protocol'
import { dueMsOf, type Row, type Sending } from '../../entry.js'
import { jobOf } from '../flow-rows.js'
import type { Sent } from '../sent-rows.js'
import { endOf, type Sender, unlessMissing, YEAR_MS } from './sender.js'

/** How long a message waits at least for the revision that replaces it, in ms. The broker may refuse the revision. */
const REVISION_MS = 60_000

/** Stores messages and jobs in one transaction of the broker, and adds them to the outcomes. */
export async function publish(sender: Sender, rows: readonly Row[]): Promise<void> {
  const { sent, earlierJobs } = sender.outcomes
  for (const [row, result] of await store(sender, rows)) {
    if (result.duplicateOf !== undefined && jobOf(row)) earlierJobs.set(jobOf(row)!.job!.id, result.duplicateOf)
    sent.set(row, result)
  }
}

/** @returns what the broker has made of each row */
async function store(sender: Sender, rows: readonly Row[]): Promise<Map<Row, Sent>> {
  const { fence, view, outcomes } = sender
  const fresh = rows.filter(({ repeats }) => repeats === undefined)
  for (const row of rows)
    if (row.repeats !== undefined && jobOf(row)) outcomes.earlierJobs.set(jobOf(row)!.job!.id, row.repeats)
  const ids = new Set(rows.map((row) => jobOf(row)?.job?.id))
  const fill = (transaction: Transaction) => {
    for (const row of fresh) add(sender, transaction, row, ids.has(row.lastParent) ? undefined : row.lastParent)
  }
  const ack = fresh.length === 0 ? undefined : await fence.commit(fill)
  const end = (await endCancelled(sender, fresh)) ? await endOf(sender) : view.end
  const position = end && { run: end.run, offset: Math.max(end.offset, ack?.offset ?? -1) }
  const stored = storedIds(fresh, ack?.duplicateIds ?? [])
  return new Map(
    rows.map((row) => {
      const id = jobOf(row)?.job?.id
      const earlier = id === undefined ? undefined : (row.repeats ?? ack!.earlierJobs.get(id))
      const duplicateOf = earlier === id ? undefined : earlier
      const holdsId = duplicateOf === undefined && stored.has((row.entry as Sending).options.dedupeId)
      return [row, { position, duplicateOf, holdsId }]
    }),
  )
}

/** Ends the jobs that were sent as cancelled. @returns whether there are any */
async function endCancelled({ mq, fence }: Sender, rows: readonly Row[]): Promise<boolean> {
  const jobs = rows.flatMap((row) => (jobOf(row)?.isCancelled ? jobOf(row)!.job! : []))
  const end = async (job: (typeof jobs)[number]) => {
    // A relay that crashed may have sent the job before it expired.
    if ((await mq.group(job.group).job(job.id).status()).state === 'delayed') await fence.cancel(job)
  }
  await Promise.all(jobs.map((job) => end(job).catch(unlessMissing)))
  return jobs.length > 0
}

/** The ids under which the broker has stored a message of these rows. */
function storedIds(rows: readonly Row[], duplicateIds: readonly string[]): Set<string | undefined> {
  const counts = new Map<string | undefined, number>()
  const count = (id: string | undefined, by: number) => counts.set(id, (counts.get(id) ?? 0) + by)
  for (const { entry } of rows) count((entry as Sending).options.dedupeId, 1)
  for (const id of duplicateIds) count(id, -1)
  return new Set([...counts].flatMap(([id, left]) => (left > 0 ? [id] : [])))
}

/** A child that has turned out to be a duplicate stands for the earlier job. */
function childrenAtBroker({ options, borrowed }: Sending, earlierJobs: ReadonlyMap<string, string>): Job[] {
  const [own, known] = [options.after as string[], new Set(borrowed)]
  const ids = own.map((id) => earlierJobs.get(id) || id)
  return childrenWithIds(ids, (i) => known.has(i) || ids[i] !== own[i])
}

/** @param laterParent  the job's last parent, if that comes in a later transaction */
function add({ dedupeMs, outcomes }: Sender, transaction: Transaction, row: Row, laterParent?: string): void {
  const { entry, createdMs, readMs } = row
  if (entry instanceof Error) throw entry
  const { id, topic, value, options: given, job, settings = null, isCancelled = row.isCancelled } = entry as Sending
  const options = {
    ...given,
    // Rows of releases before 0.13.0 may have a time in seconds, or flags as text. The client would refuse them.
    ...(given.timestamp !== undefined && { timestamp: new Date(given.timestamp) }),
    ...(given.retain !== undefined && { retain: Boolean(given.retain) }),
    ...(given.replace !== undefined && { replace: Boolean(given.replace) }),
    ...(given.dedupeId === undefined && given.unique === undefined && { dedupeId: id, dedupeMs }),
    ...(given.delayMs ? { delayMs: Math.max(1, given.delayMs - Math.max(0, Math.floor(readMs - createdMs))) } : {}),
    ...(given.after && { after: childrenAtBroker(entry as Sending, outcomes.earlierJobs) }),
    // A row has a rule only if a child can stop the parent.
    ...(given.after && { onChildFailure: given.onChildFailure ?? 'run' }),
    ...(row.isReplaced && dueMsOf(row) < readMs + REVISION_MS && { delayMs: REVISION_MS, deliverAt: undefined }),
    // It waits for its cancellation. To leave it out would fail those who await the job, or name it in `after`.
    ...(isCancelled && { delayMs: YEAR_MS, deliverAt: undefined, maxWaitMs: undefined }),
  }
  const name = queueOf(topic)
  // A restored broker may lack the end of an earlier job with the name. A job that it had once must not be dropped.
  const identified = <T extends object>(all: T) => withJobId(all, job!.id, row.wasStored, laterParent)
  if (job === null) transaction.publish(topic, value, options)
  else if (name === undefined) transaction.add(job.group, topic, value, identified(options))
  else {
    // A transaction reads only the target of a queue. It has no schema, because the value is checked and encoded.
    const queue = { [targetKey]: { name, group: job.group, settings } } as unknown as Queue
    transaction.add(queue, value, identified({ ...options, ...jobTraitsOf(topic) }))
  }
}
