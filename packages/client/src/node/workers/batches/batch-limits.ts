import type { GomqError } from '@gomq/protocol'
import type { GroupMessage } from '../../groups/group-message.js'
import { startLimit } from '../handler-calls.js'
import { isLastAttempt, runsOnce } from '../last-attempt.js'

/** A batch is divided into at most so many calls for each time limit that occurs in it. */
const CALLS_PER_LIMIT_MAX = 2

/** The time limit of a job, in milliseconds. */
type LimitOf<T> = (job: GroupMessage<T>) => number

/**
 * Divides a batch where the time limit changes, so that a slow job does not use up the shorter time of another. If the
 * limits alternate too often, jobs with different limits share a call, except those that could die of it or would
 * probably be late. The order always stays.
 *
 * @param previousMs  how long the worker's previous batch took
 */
export function splitByLimit<T>(jobs: GroupMessage<T>[], limitOf: LimitOf<T>, previousMs: number): GroupMessage<T>[][] {
  const calls = runsOf(jobs, limitOf)
  if (calls.length <= CALLS_PER_LIMIT_MAX * new Set(jobs.map(limitOf)).size) return calls
  const isAtRisk = (job: GroupMessage<T>) => isLastAttempt(job) || runsOnce(job) || limitOf(job) <= previousMs
  return runsOf(calls, (call) => (call.some(isAtRisk) ? call : 'shared')).map((run) => run.flat())
}

/** Groups neighbours that have the same key. */
function runsOf<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): Item[][] {
  const keys = items.map(keyOf)
  const runs: Item[][] = []
  for (const [i, item] of items.entries())
    if (i > 0 && keys[i] === keys[i - 1]) runs.at(-1)!.push(item)
    else runs.push([item])
  return runs
}

/**
 * A call has the longest time limit of its jobs. This starts the shorter ones.
 *
 * @param fail  gets each job that was still open at its limit, when the call ends or has ignored the job's signal
 * @returns the function to call when the call has ended. It returns the jobs that `fail` got
 */
export function startShorterLimits<T>(
  jobs: readonly GroupMessage<T>[],
  limitOf: LimitOf<T>,
  fail: (job: GroupMessage<T>, error: GomqError) => void,
): () => ReadonlySet<GroupMessage<T>> {
  const limits = jobs.map(limitOf)
  const shorter = new Set(limits)
  shorter.delete(Math.max(...shorter))
  const late = new Set<GroupMessage<T>>()
  const ends = [...shorter].map((limitMs) => {
    const own = jobs.filter((_, i) => limits[i] === limitMs)
    const failOpen = (error: GomqError) => {
      for (const job of own.filter((each) => !each.isSettled && !late.has(each))) {
        late.add(job)
        fail(job, error)
      }
    }
    const stop = startLimit(own, limitMs, false, failOpen)
    return () => {
      const lateness = stop()
      if (lateness !== undefined) failOpen(lateness)
    }
  })
  return () => {
    for (const end of ends) end()
    return late
  }
}
