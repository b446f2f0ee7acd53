import { TENANTS, URGENT } from './choices.js'
import type { Act } from './history.js'
import { CLOCKS_DIFFER_MS, type Model, type Run, type Story } from './model.js'
import type { Result } from './worker-program.js'

/** The rules of a consumer group, by number. */
export const RULES = {
  1: 'no start, restart or deployment makes a group pass over jobs',
  2: 'an answer is true',
  3: 'an attempt counts if and only if the handler began',
  4: 'a worker does not begin a job that it may have lost',
  5: 'nothing that a handler does ends the worker, or finishes a job by mistake',
  6: 'order by key, priorities, the rate and the limits of tenants hold in every state',
  7: 'ids, delays, cancellations and deletions keep their word',
} as const

/** A broken rule. */
export interface Violation {
  readonly rule: keyof typeof RULES
  readonly text: string
  /** The jobs whose history shows it. */
  readonly jobs: readonly number[]
}

/** What the broker has stored when all work is over. */
export interface Outcome {
  readonly hasPriorities: boolean
  readonly hasTenants: boolean
  readonly deadOffsets: readonly number[]
  readonly deadLetters: readonly { readonly job: number; readonly cause: string }[]
  readonly results: readonly Result[]
}

type Check = (model: Model, outcome: Outcome) => Iterable<Violation>

const SUCCESSES: readonly Act[] = ['return', 'ack', 'commit']
const MISHAPS: readonly Act[] = ['throw', 'refusedNack', 'refusedPostpone']
/** A worker may have fetched this much work ahead for each of its handlers, measured by the jobs' `workMs`. */
const FETCHED_AHEAD_MS = 1_000

const CHECKS: readonly Check[] = [
  everyJobEnds,
  workersGetTheirTopics,
  doneJobsStayDone,
  delaysHold,
  commitsAreTrue,
  redrivesAreTrue,
  startedAttemptsCount,
  onlyStartedAttemptsCount,
  deathsAreEarned,
  suspectsRunApart,
  jobsRunOnceAtATime,
  workersSurvive,
  keysRunOneAtATime,
  keysBeginInOrder,
  urgentJobsGoFirst,
  rateHolds,
  tenantsKeepTheirLimit,
  jobsAreStoredOnce,
  idsHold,
]

/** All violations of the rules in a round. */
export function judge(model: Model, outcome: Outcome): Violation[] {
  return CHECKS.flatMap((check) => [...check(model, outcome)])
}

/** The jobs that the group owes, and that have neither succeeded nor died. */
export function unfinished(model: Model, deadOffsets: readonly number[]): Story[] {
  const maySucceed = ({ act, hasCrashed }: Run) => SUCCESSES.includes(act) && !hasCrashed
  return model.stories.filter(
    (story) => model.owes(story) && !story.runs.some(maySucceed) && !deadOffsets.includes(story.offset),
  )
}

function* everyJobEnds(model: Model, { deadOffsets, results }: Outcome): Iterable<Violation> {
  for (const { job, runs } of unfinished(model, deadOffsets)) {
    const last = runs.at(-1)
    if (last === undefined) yield broken(1, 'was never dispatched', job.id)
    else
      yield broken(
        runs.some(({ act }) => MISHAPS.includes(act)) ? 5 : 1,
        `never came again after '${last.act}'`,
        job.id,
      )
  }
  for (const story of model.stories) {
    if (model.mayBeDeleted(story)) continue
    const { job, runs, offset } = story
    const successes = runs.filter(({ act }) => SUCCESSES.includes(act))
    const needsResult = successes.length > 0 && successes.every(({ act }) => act === 'commit')
    const hasResult = results.some((result) => result.job === job.id && result.by === 'transaction')
    if (needsResult && !hasResult && !deadOffsets.includes(offset)) yield broken(2, 'ended without its result', job.id)
  }
}

function* workersGetTheirTopics(model: Model): Iterable<Violation> {
  const added = model.all('operatorAdds')
  for (const { isNamed, story, beginMs, worker, job } of model.runs) {
    if (isNamed || added.some(({ topics, atMs }) => atMs < beginMs && topics.includes(story.job.topic))) continue
    yield broken(1, `came to ${worker}, which does not name its topic`, job)
  }
}

function* doneJobsStayDone(model: Model, { deadOffsets }: Outcome): Iterable<Violation> {
  for (const { job, runs, offset } of model.stories) {
    const doneMs = Math.min(...runs.map((run) => run.doneMs ?? Number.POSITIVE_INFINITY))
    if (Number.isFinite(doneMs) && deadOffsets.includes(offset)) yield broken(2, 'is both done and dead', job.id)
    for (const { process, earliestMs, beginMs, run } of runs) {
      if (beginMs < doneMs || model.troubles.wasStalled(process, beginMs)) continue
      const rule = model.troubles.wasFrozen(process, earliestMs, beginMs) ? 4 : 2
      yield broken(rule, `began as ${run} after it was done`, job.id)
    }
  }
}

function* delaysHold(model: Model): Iterable<Violation> {
  for (const { previous, beginMs, story, job } of model.runs) {
    if (previous?.answer !== 'ok' || (previous.act !== 'nack' && previous.act !== 'postpone')) continue
    if (beginMs + CLOCKS_DIFFER_MS >= previous.endMs + story.job.delayMs) continue
    if (model.all('retried').some(({ fromMs, atMs }) => fromMs < beginMs && atMs > previous.endMs)) continue
    yield broken(2, `came before the delay of the ${previous.act} of ${previous.run} was over`, job)
  }
}

function* commitsAreTrue(model: Model, { results }: Outcome): Iterable<Violation> {
  const committed = results.filter(({ by }) => by === 'transaction')
  for (const { job } of model.stories) {
    if (committed.filter((result) => result.job === job.id).length > 1) yield broken(2, 'has two results', job.id)
  }
  for (const { act, run, answer, job } of model.runs) {
    if (act !== 'commit') continue
    const stored = results.filter((result) => result.run === run).map(({ by }) => by)
    const isStored = stored.includes('transaction')
    const isKnown = answer !== undefined && answer !== 'OUTCOME_UNKNOWN'
    if (isKnown && isStored !== (answer === 'ok'))
      yield broken(2, `is ${isStored ? 'stored' : 'not stored'}, but the commit of ${run} answered ${answer}`, job)
    if (isStored && stored[0] !== 'transaction') yield broken(2, `a publish overtook the transaction of ${run}`, job)
  }
}

function* redrivesAreTrue(model: Model, { deadOffsets, deadLetters }: Outcome): Iterable<Violation> {
  for (const { job, offset } of model.stories) {
    const redrives = model.all('redriven').filter(({ jobs }) => jobs.includes(job.id)).length
    const deaths = deadLetters.filter((letter) => letter.job === job.id).length
    if (deaths >= redrives + Number(deadOffsets.includes(offset))) continue
    yield broken(2, `has ${deaths} dead letters, which are too few for ${redrives} redrives and its state`, job.id)
  }
}

function* startedAttemptsCount(model: Model): Iterable<Violation> {
  for (const { previous, story, beginMs, attempt, run, job } of model.runs) {
    const maxAttempts = Math.max(...model.possible('maxAttempts', story.publishingMs, beginMs))
    if (attempt > maxAttempts) yield broken(3, `has attempt ${attempt} of ${maxAttempts}`, job)
    if (previous === undefined) continue
    const hasReleased = isReleasing(previous) && previous.endMs < beginMs
    if (maxAttempts === 1 && !hasReleased) yield broken(3, `began again as ${run}, with maxAttempts 1`, job)
    else if (attempt <= previous.attempt && hasFailedForSure(model, previous, beginMs))
      yield broken(3, `has attempt ${attempt} as ${run}, so ${previous.run} did not count`, job)
  }
}

function* onlyStartedAttemptsCount(model: Model): Iterable<Violation> {
  for (const { story, beginMs, attempt, run, job } of model.runs) {
    const sinceMs = story.redrivesMs.findLast((atMs) => atMs < beginMs) ?? 0
    const earlier = story.runs.filter((each) => each.beginMs > sinceMs && each.beginMs < beginMs && mayCount(each))
    if (attempt <= 1 + earlier.length + model.unseenAttemptsMax(story, beginMs)) continue
    yield broken(3, `has attempt ${attempt} as ${run}, after ${earlier.length} runs that count`, job)
  }
}

function* deathsAreEarned(model: Model, { deadLetters }: Outcome): Iterable<Violation> {
  const endMs = Number.POSITIVE_INFINITY
  const poisoned = model.runs.filter(({ act }) => act === 'crash').map(({ process }) => process)
  for (const story of model.stories) {
    const { job, runs, publishingMs } = story
    const deaths = deadLetters.filter((letter) => letter.job === job.id)
    if (deaths.length === 0) continue
    const maxAttempts = Math.min(...model.possible('maxAttempts', publishingMs, endMs))
    const attempts = runs.filter(mayCount).length + model.unseenAttemptsMax(story, endMs)
    const deathsMax = runs.filter(({ act }) => act === 'fail').length + Math.floor(attempts / maxAttempts)
    if (deaths.length > deathsMax) yield broken(3, `died after ${runs.length} runs: ${deaths.at(-1)!.cause}`, job.id)
    const isVictim = (run: Run) => run.hasCrashed && run.act !== 'crash' && poisoned.includes(run.process)
    if (maxAttempts > 1 && runs.length >= maxAttempts && runs.every(isVictim))
      yield broken(3, 'died of another job that kills its process', job.id)
  }
}

function* suspectsRunApart(model: Model): Iterable<Violation> {
  const isRetriedSuspect = ({ previous }: Run) => previous !== undefined && model.isSuspect(previous)
  const mustRunAlone = (run: Run) =>
    isRetriedSuspect(run) && run.attempt >= Math.max(...model.possible('maxAttempts', run.previous!.endMs, run.endMs))
  for (const [first, second] of overlapping(model.runs)) {
    if (first.worker !== second.worker || model.mayBeLost(first, second.beginMs)) continue
    if (mustRunAlone(first) || mustRunAlone(second))
      yield broken(3, `ran together in ${first.worker}, one as a suspect on its last attempt`, first.job, second.job)
  }
}

function* jobsRunOnceAtATime(model: Model): Iterable<Violation> {
  for (const [first, second] of overlapping(model.runs)) {
    if (first.job !== second.job || mayOverlap(model, first, second)) continue
    yield broken(4, `ran as ${first.run} and ${second.run} at once`, first.job)
  }
}

function* workersSurvive(model: Model, { deadLetters }: Outcome): Iterable<Violation> {
  for (const { process, error, atMs } of model.all('broke')) {
    const last = model.runs.findLast((run) => run.process === process && run.endMs < atMs)
    yield { rule: 5, text: `${process} broke: ${error}`, jobs: last === undefined ? [] : [last.job] }
  }
  for (const { act, doneMs, job } of model.runs) {
    if (doneMs !== undefined && MISHAPS.includes(act)) yield broken(5, `was completed by '${act}'`, job)
  }
  for (const { job, cause } of deadLetters) if (cause.includes('[object ')) yield broken(5, `died of ${cause}`, job)
}

function* keysRunOneAtATime(model: Model, { hasTenants }: Outcome): Iterable<Violation> {
  for (const [first, second] of overlapping(model.runs)) {
    const { key } = first.story.job
    if (key === undefined || key !== second.story.job.key || first.job === second.job) continue
    // Equal keys of two tenants do not wait for each other.
    if (hasTenants && first.story.job.topic !== second.story.job.topic) continue
    if (!isOrdered(model, Math.max(first.earliestMs, second.earliestMs), second.beginMs)) continue
    if (!mayOverlap(model, first, second))
      yield broken(6, `have the key ${key}, and ran at once`, first.job, second.job)
  }
}

function* keysBeginInOrder(model: Model): Iterable<Violation> {
  for (const { story, process, beginMs, job } of model.runs) {
    const { key, topic } = story.job
    const isRedriven = ({ redrivesMs }: Story) => redrivesMs.some((atMs) => atMs < beginMs)
    if (key === undefined || isRedriven(story)) continue
    if (model.troubles.wasStalled(process, beginMs)) continue
    for (const later of model.stories) {
      const [first] = later.runs
      if (later.job.key !== key || later.job.topic !== topic || later.offset <= story.offset) continue
      if (first === undefined || first.beginMs > beginMs || isRedriven(later)) continue
      if (!isOrdered(model, first.earliestMs, beginMs)) continue
      yield broken(6, `have the key ${key}, and the second began before the first had ended`, job, later.job.id)
    }
  }
}

function* urgentJobsGoFirst(model: Model, { hasPriorities, hasTenants }: Outcome): Iterable<Violation> {
  for (const { job, runs, publishingMs, publishedMs } of hasPriorities ? model.stories : []) {
    const [urgent] = runs
    if (job.topic !== URGENT || job.key !== undefined || urgent === undefined) continue
    const isMeanwhile = (atMs: number) => atMs > publishedMs && atMs < urgent.beginMs
    // The job may have waited in another worker, or its topic may have been out of the group.
    if (!model.isAlone(urgent.process, publishingMs, urgent.beginMs)) continue
    if (model.isChanging(publishingMs, urgent.beginMs)) continue
    // Other tenants may pass while that of the urgent job is at its limit.
    const isOfTenant = (run: Run) =>
      run.story.job.topic === URGENT && run.beginMs < urgent.beginMs && run.endMs > publishingMs
    if (hasTenants && model.runs.some(isOfTenant)) continue
    const before = model.runs.filter(
      (run) => run.worker === urgent.worker && run.story.job.topic !== URGENT && isMeanwhile(run.beginMs),
    )
    // A worker cannot know in advance that a job is long.
    const workMs = before.reduce((sum, run) => sum + Math.min(run.story.job.workMs, 50), 0)
    if (workMs > FETCHED_AHEAD_MS * urgent.concurrency) yield broken(6, `waited for ${before.length} others`, job.id)
  }
}

/** Counts the runs that were dispatched for sure between a change of settings and a later moment. */
function* rateHolds(model: Model): Iterable<Violation> {
  for (const { atMs: fromMs } of model.all('changed')) {
    for (const [before, { beginMs, job }] of model.runs.filter((run) => run.earliestMs > fromMs).entries()) {
      const rates = model.possible('ratePerSec', fromMs + 0.001, beginMs).map(Number)
      if (rates.includes(0)) break
      const seconds = Math.ceil((beginMs - fromMs + CLOCKS_DIFFER_MS) / 1_000)
      if (before < Math.max(...rates) * seconds) continue
      yield broken(6, `was number ${before + 1} within ${seconds} s, with ratePerSec ${Math.max(...rates)}`, job)
      break
    }
  }
}

function* tenantsKeepTheirLimit(model: Model, { hasTenants }: Outcome): Iterable<Violation> {
  const beside = new Map<Run, number[]>()
  for (const [first, second] of hasTenants ? overlapping(model.runs) : [])
    if (first.story.job.topic === second.story.job.topic && !mayOverlap(model, first, second))
      beside.set(second, [...(beside.get(second) ?? []), first.job])
  for (const [{ job }, others] of beside)
    if (others.length >= TENANTS.inWorkMax) yield broken(6, 'have one tenant, and ran at once', job, ...others)
}

function* jobsAreStoredOnce(model: Model): Iterable<Violation> {
  for (const story of model.stories) {
    const { job, runs, storedAt, publishingMs } = story
    const fate = model.fateOf(story)
    if (storedAt.length > 1) yield broken(7, `is stored at ${storedAt.join(' and ')}`, job.id)
    if (fate === 'stored' && storedAt.length === 0) yield broken(7, 'is not in its topic', job.id)
    if (fate !== undefined && fate !== 'stored' && storedAt.length + runs.length > 0)
      yield broken(7, `came, though it was ${fate}`, job.id)
    const dueMs = publishingMs + (job.published?.delayMs ?? 0)
    if (runs.some(({ beginMs }) => beginMs + CLOCKS_DIFFER_MS < dueMs)) yield broken(7, 'came early', job.id)
  }
}

function* idsHold(model: Model): Iterable<Violation> {
  for (const story of model.stories) {
    const { job, isDuplicate, answeredOffset, storedAt } = story
    const earlier = model.withIdOf(story).filter((other) => other.job.id < job.id)
    const first = job.published?.replace ? undefined : earlier[0]
    if (isDuplicate !== (first !== undefined)) yield broken(7, `has the answer isDuplicate: ${isDuplicate}`, job.id)
    if (first !== undefined && answeredOffset !== first.answeredOffset)
      yield broken(7, 'have one id, but not one offset', first.job.id, job.id)
    for (const other of earlier)
      if (other.storedAt[0]! > storedAt[0]!)
        yield broken(7, 'have one id, and the older came last', other.job.id, job.id)
  }
}

/** Each pair of runs of which the second began before the first had ended. */
function* overlapping(runs: readonly Run[]): Iterable<[Run, Run]> {
  let open: Run[] = []
  for (const run of runs) {
    open = open.filter(({ endMs }) => endMs > run.beginMs)
    for (const earlier of open) yield [earlier, run]
    open.push(run)
  }
}

function mayOverlap(model: Model, first: Run, second: Run): boolean {
  return model.mayBeLost(first, second.beginMs) || model.troubles.wasStalled(second.process, second.beginMs)
}

function isOrdered(model: Model, fromMs: number, toMs: number): boolean {
  return !model.possible('orderBy', fromMs, toMs).includes('none')
}

function isReleasing({ act }: Run): boolean {
  return act === 'release' || act === 'postpone'
}

function mayCount(run: Run): boolean {
  return !isReleasing(run) || run.answer !== 'ok'
}

/** Whether the broker must know by `atMs` that the run has failed. */
function hasFailedForSure(model: Model, run: Run, atMs: number): boolean {
  if (model.isSuspect(run) || (run.act === 'nack' && run.answer === 'ok')) return true
  const hasDied = model.all('crashed').some((crash) => crash.process === run.process && crash.atMs < atMs)
  return run.act === 'throw' && !hasDied && !model.mayBeLost(run, atMs)
}

function broken(rule: Violation['rule'], text: string, ...jobs: number[]): Violation {
  return { rule, text: `job ${jobs.join(' and ')}: ${text}`, jobs }
}
