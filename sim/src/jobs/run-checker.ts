import type { World } from '../world.js'
import { type Job, type JobHistory, type JobRun, NEVER } from './job-history.js'

/** By so much a worker's silence may look longer to the broker than to the worker. */
const SILENCE_SLACK_MS = 400

/** For this long a removal waits for the worker that has fetched a job. */
const FETCHED_WAIT_MS = 9_000

const WITHDRAWN = 'a removed or cancelled job does not start'

/** A broken promise. */
type Finding = Parameters<World['report']>

/** Checks when and where the jobs of a queue have run. It needs brokers whose clocks neither stop nor jump. */
export function checkRuns(history: JobHistory, report: World['report']): void {
  for (const job of history.jobs.values())
    for (const run of job.runs)
      for (const check of [checkStart, checkRepeat, checkKey, checkWithdrawn, checkSwept])
        for (const [invariant, detail] of check(history, job, run)) report(invariant, `${nameOf(job, run)} ${detail}`)
}

function* checkStart(history: JobHistory, job: Job, run: JobRun): Generator<Finding> {
  if (run.startedMs < job.dueMs && history.changesOf(job, 'runNow').length === 0)
    yield ['a delayed job waits', `began ${job.dueMs - run.startedMs} ms early`]
  for (const { fromMs, toMs } of history.pauses)
    if (fromMs < run.startedMs && run.startedMs < toMs)
      yield ['no job starts in a paused queue', `began ${run.startedMs - fromMs} ms after the pause`]
  const { maxAttempts = history.plan.settings.maxAttempts } = job.traits
  const { maxInterruptions = 0 } = history.plan.settings
  // A job survives the losses that it shares with others, until halving has singled it out.
  const halvings = maxInterruptions > 0 ? Math.ceil(Math.log2(history.jobs.size)) : 0
  if (run.attempt > maxAttempts + maxInterruptions + halvings)
    yield ['attempts are right', `exceeds ${maxAttempts} attempts`]
}

function* checkRepeat(history: JobHistory, job: Job, run: JobRun): Generator<Finding> {
  for (const earlier of job.runs.slice(0, job.runs.indexOf(run))) {
    const { end, confirmedMs = NEVER } = earlier
    const isAbandoned = end !== undefined && end.atMs <= run.startedMs && end.outcome !== 'done'
    const detail = `repeats ${nameOf(job, earlier)}`
    if (confirmedMs < run.handedMs) yield ['done is final', detail]
    else if (!isAbandoned && isOwed(history, earlier, run.startedMs))
      yield ['no job runs twice while its worker lives', detail]
  }
}

function* checkKey(history: JobHistory, job: Job, run: JobRun): Generator<Finding> {
  if (job.key === undefined) return
  for (const other of history.jobs.values()) {
    if (other === job || other.key !== job.key) continue

    for (const beside of other.runs) {
      if (!runsAt(beside, run.startedMs) || !isOwed(history, beside, run.startedMs)) continue
      yield ['no key runs twice at a time', `began beside ${nameOf(other, beside)}`]
    }
  }
}

function* checkWithdrawn(history: JobHistory, job: Job, run: JobRun): Generator<Finding> {
  const confirmed = history.changesOf(job, 'cancel', 'remove').filter(({ outcome }) => outcome === 'ok')
  const answers = confirmed.map(({ answeredMs }) => answeredMs)
  const withdrawnMs = Math.min(job.goneMs, job.ends.get('cancelled') ?? NEVER, ...answers)
  if (run.handedMs > withdrawnMs) return yield [WITHDRAWN, 'was dispatched later']
  // A cancellation may meet a job that runs, or is on its way to a worker. So may a removal that gives up waiting.
  const isUnsure = history
    .changesOf(job, 'remove', 'sweep')
    .some(({ outcome, askedMs }) => outcome !== 'ok' && askedMs + FETCHED_WAIT_MS <= withdrawnMs)
  if (history.changesOf(job, 'cancel').length === 0 && !isUnsure && withdrawnMs !== NEVER) {
    if (run.startedMs > withdrawnMs) return yield [WITHDRAWN, 'began after its removal']
    if (runsAt(run, withdrawnMs) && isOwed(history, run, withdrawnMs))
      yield ['a running job is not removed', 'was still running']
  }
}

/** A removal in bulk leaves running jobs, and the only attempt of a job counts as running before its handler begins. */
function* checkSwept(history: JobHistory, job: Job, run: JobRun): Generator<Finding> {
  if (run !== job.runs[0] || run.attempt > 1 || job.traits.maxAttempts === 1) return
  for (const { outcome, askedMs, answeredMs } of history.changesOf(job, 'sweep'))
    if (outcome === 'ok' && job.fetches.some(({ handedMs }) => handedMs < askedMs) && answeredMs < run.handedMs)
      yield [WITHDRAWN, 'had been fetched before a removal in bulk']
}

function runsAt({ startedMs, end }: JobRun, atMs: number): boolean {
  return startedMs <= atMs && atMs < (end?.atMs ?? NEVER)
}

/** Whether the worker still has a right to the job: it lives, and was never silent for the queue's `ackTimeoutMs`. */
function isOwed({ plan }: JobHistory, run: JobRun, atMs: number): boolean {
  return atMs < run.worker.diedMs && silenceMsOf(run, atMs) < plan.settings.ackTimeoutMs - SILENCE_SLACK_MS
}

/** The longest time without a contact that the worker has had while it held the job, up to `untilMs`. */
function silenceMsOf({ worker, handedMs }: JobRun, untilMs: number): number {
  let [lastMs, longestMs] = [handedMs, 0]
  for (const { atMs, answeredMs } of worker.contacts) {
    if (answeredMs >= untilMs) break
    longestMs = Math.max(longestMs, answeredMs - lastMs)
    lastMs = Math.max(lastMs, atMs)
  }
  return Math.max(longestMs, untilMs - lastMs)
}

function nameOf({ id }: Job, { attempt, worker, epoch }: JobRun): string {
  return `${id} (attempt ${attempt} at ${worker.name}, epoch ${epoch})`
}
