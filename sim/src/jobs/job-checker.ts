import type { Delivered, Report } from '../history.js'
import { type Job, type JobHistory, NEVER } from './job-history.js'
import { FOR_EVER_MS } from './job-plan.js'
import { jobIdIn } from './job-value.js'

/** Checks that no job is lost, and that each has one end, for which a worker or a caller has given the reason. */
export function checkEnds(history: JobHistory, report: Report): void {
  for (const job of history.jobs.values()) {
    const { id, added, ends, runs, goneMs } = job
    if (added === 'ok' && ends.size === 0 && goneMs === NEVER) report('each waiter settles', `${id} has no end`)
    if (added === 'fail' && runs.length > 0) report('a refused job is not stored', `${id} has run`)
    if (goneMs !== NEVER && !mayBeGone(history, job)) report('no job is lost', `${id} is gone`)
    for (const text of wrongEnds(history, job)) report('each job has one end', `${id} ${text}`)
  }
}

/** Checks that each job of a group was published once. A subscriber cannot read the jobs of a queue. */
export function checkPublished({ plan, jobs }: JobHistory, stored: readonly Delivered[], report: Report): void {
  const published = stored.flatMap(({ topic, value }) => (topic === plan.group ? (jobIdIn(value) ?? []) : []))
  for (const { id, added, ends } of jobs.values()) {
    const copies = published.filter((each) => each === id).length
    if (copies > 1 || (copies === 0 ? ends.size > 0 && !ends.has('cancelled') : added === 'fail'))
      report('a parent runs once, after its children', `${id} was published ${copies} times`)
  }
}

/** Whether a removal or the setting `keep` may have taken the job by its `goneMs`. */
function mayBeGone(history: JobHistory, job: Job): boolean {
  if (history.changesOf(job, 'remove', 'sweep').some(({ askedMs }) => askedMs <= job.goneMs)) return true
  const { ms = FOR_EVER_MS, count } = history.plan.settings.keep?.done ?? {}
  const endedMs = Math.min(
    ...job.runs.flatMap(({ end }) => (end?.outcome === 'done' ? end.atMs : [])),
    ...history.changesOf(job, 'cancel').map(({ askedMs }) => askedMs),
  )
  return job.goneMs >= endedMs + (count === undefined ? ms : 0)
}

function* wrongEnds(history: JobHistory, job: Job): Generator<string> {
  const isRetried = history.changesOf(job, 'retry').length > 0
  const ends = new Set([...job.ends.keys()].filter((end) => end !== 'dead' || !isRetried))
  for (const run of job.runs) {
    if (run.confirmedMs === undefined) continue
    // Only the row of a job says which run has ended it. Without the row, a late worker just hears that it has ended.
    const isLate = mayBeGone(history, {
      ...job,
      runs: job.runs.filter((other) => other !== run),
      goneMs: run.confirmedMs,
    })
    if (!isLate) ends.add(`done ${run.end!.result}`)
  }
  if (history.changesOf(job, 'cancel').some(({ outcome }) => outcome === 'ok')) ends.add('cancelled')
  if (ends.size > 1) yield `is ${[...ends].join(' and ')}`
  if (ends.has('cancelled') && history.changesOf(job, 'cancel', 'remove', 'sweep').length === 0)
    yield 'is cancelled, which no caller has asked for'
  for (const reported of ends)
    if (reported.startsWith('done') && !job.runs.some(({ end }) => reported === `${end?.outcome} ${end?.result}`))
      yield `is ${reported}, which no worker has said`
}
