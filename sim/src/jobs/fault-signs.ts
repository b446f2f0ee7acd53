import type { KnownFault } from '@gomq/test-support/faults'
import { type Job, type JobHistory, type JobRun, NEVER, type WorkerLife } from './job-history.js'

/** A new leader waits 2 s for the workers of the one before. The simulator may see it a little late. */
const RETURN_MS = 1_800
/** Within this time a leader begins to store that a worker holds a job. */
const LEASED_WITHIN_MS = 400
/** A lease that was stored before the start of its job may end after this time. */
const RESERVED_MS = 8_000

/** The known fault by which a later leader may have taken the job from this run, before `atMs`. */
export function ifLostInFailover({ reigns }: JobHistory, job: Job, run: JobRun, atMs: number): KnownFault | undefined {
  const { worker, epoch, handedMs, connection } = run
  const later = [...reigns].filter(([next, { seenMs }]) => next > epoch && seenMs < atMs)
  if (connection === undefined || later.length === 0) return undefined
  const leasedMs = (atMs < handedMs + RESERVED_MS ? handedMs : run.begunMs) + LEASED_WITHIN_MS
  const isStored = (reigns.get(epoch)?.restedMs ?? 0) > leasedMs
  // A leader stores no lease for a worker whose connection has ended.
  const isLeased = isStored && connection.brokerClosedMs > leasedMs
  // Earlier holders of the job that may not know yet that they have lost it.
  const rivals = job.fetches
    .flatMap((fetch) => (fetch.worker !== worker && fetch.handedMs < handedMs ? fetch.worker : []))
    .filter(({ contacts }) => !contacts.some((contact) => contact.epoch === epoch && contact.atMs > leasedMs))
  for (const [next, { seenMs }] of later) {
    const awayUntilMs = Math.min(backMsOf(worker, next), atMs)
    const isOvertaken = rivals.some((rival) => backMsOf(rival, next) <= awayUntilMs)
    if (isOvertaken || (!isLeased && awayUntilMs > seenMs + RETURN_MS)) return 'new-leader-repeats-jobs'
  }
  const before = job.runs.slice(0, job.runs.indexOf(run))
  // The answer to a take may have been lost with its broker. Then no worker has seen that attempt.
  const isUnseen = run.attempt > 1 && !before.some(({ attempt }) => attempt === run.attempt - 1)
  const followsHttp = isUnseen || before.some((earlier) => earlier.connection === undefined)
  return followsHttp && !isStored ? 'new-leader-repeats-jobs' : undefined
}

/** When the leader of the epoch let the worker join. */
function backMsOf({ contacts }: WorkerLife, epoch: number): number {
  return contacts.find((contact) => contact.epoch === epoch)?.answeredMs ?? NEVER
}
