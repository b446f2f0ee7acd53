import type { Outcome } from './calls.js'
import type { Row } from './row.js'
import type { Rule, RuleCheck } from './rules.js'

/** How many failures, postponements and releases leave a job its place. */
const RETURNS_IN_PLACE = 2
/** After this many pauses in a row, and each time after as many more, a later job gets a probe. */
const PAUSES_IN_PLACE = 10
/** How many suspensions for only delayed children leave a job its place. */
const POLLS_IN_PLACE = 2
/** How often a job may start while another waits: three times from its own place, and once from the back. */
const STARTS_PER_TURN = 4

/** Notes how an attempt has ended, which decides the job's place. */
export function noteOutcome(row: Row, outcome: Outcome): void {
  if (outcome.is === 'handedOver') {
    row.handOvers = (row.handOvers ?? 0) + 1
    row.backBy = 'handOver'
    return
  }
  row.returns = (row.returns ?? 0) + 1
  if (outcome.is === 'returned' && outcome.delayMs === null) row.backBy = 'release'
  else if (outcome.is === 'returned') row.postponements = (row.postponements ?? 0) + 1
  if (outcome.is === 'returned' && outcome.pauses) row.backBy = 'pause'
  row.hasSeenLaterPause = false
  row.pausesInRow = row.backBy === 'pause' ? (row.pausesInRow ?? 0) + 1 : 0
  if (row.pausesInRow <= 1) Object.assign(row, { mayBeBad: false, pausesAtTry: undefined })
}

/** Notes a suspension. @returns false if the job keeps polling, and so loses its place */
export function noteWait(row: Row, openChildren: readonly Row[]): boolean {
  if (openChildren.length === 0 || openChildren.some((child) => child.state !== 'delayed' || child.queued)) return true
  row.polls = (row.polls ?? 0) + 1
  return row.polls <= POLLS_IN_PLACE
}

/**
 * Whether a start may pass pausing jobs. It is a probe, which it uses up, or other jobs have got through.
 * @param subqueue  the open jobs with its priority and tenant
 */
export function takeProbe(subqueue: readonly Row[]): boolean {
  const pausers = subqueue.filter(({ pausesInRow = 0 }) => pausesInRow > PAUSES_IN_PLACE)
  const triesOf = (pauses = 0) => Math.floor((pauses - 1) / PAUSES_IN_PLACE)
  const owing = pausers.filter((row) => triesOf(row.pausesInRow) > Math.max(0, triesOf(row.pausesAtTry)))
  for (const row of owing) row.pausesAtTry = row.pausesInRow
  return owing.length > 0 || pausers.some(({ mayBeBad }) => mayBeBad)
}

/** Judges a start by the place of a job that has come back, if a rule gives it one. Only that job may be `started`. */
export function checkPlace(back: Row, started: Row): RuleCheck[] {
  const rule = ruleOfPlace(back)
  const breach = started === back ? undefined : `job ${started.id} starts before job ${back.id}`
  return rule ? [{ rule, breach }] : []
}

function ruleOfPlace({
  backBy,
  returns = 0,
  handOvers = 0,
  pausesInRow = 0,
  hasSeenLaterPause,
}: Row): Rule | undefined {
  if (backBy === undefined) return undefined
  if (backBy === 'suspension') return 'a job that has waited for a child takes its old place'
  if (backBy === 'pause' && pausesInRow > PAUSES_IN_PLACE) return 'an outage keeps the order'
  if (backBy === 'pause')
    return hasSeenLaterPause
      ? 'a later pause does not cost a job its place'
      : 'a job keeps its place for ten pauses in a row'
  // A hand-over is never worse than a release.
  if (returns + handOvers <= RETURNS_IN_PLACE) return 'a job keeps its place for two releases'
  return backBy === 'handOver' || returns <= RETURNS_IN_PLACE ? 'a hand-over does not cost a job its place' : undefined
}

/**
 * Counts a start against another job of its subqueue that could have had the slot.
 * @param subqueueLength  the number of open jobs with their priority and tenant
 * @returns a breach if that job has now waited for too many starts
 */
export function countPass(passed: Row, started: Row, subqueueLength: number): RuleCheck[] {
  // Each other job of the subqueue may cause a probe before this one gets it, and the judgment of a probe takes two
  // pauses.
  const pausesLeft = (PAUSES_IN_PLACE + 3) * (subqueueLength - 1)
  const passes = (passed.passes ??= { left: STARTS_PER_TURN * subqueueLength, pausesLeft })
  const { id, backBy } = started
  const ruleCheck = (rule: Rule, left: number) => [
    { rule, breach: left < 0 ? `job ${id} starts, and job ${passed.id} has waited for too long` : undefined },
  ]
  if (backBy === 'suspension') {
    // Each run of a job counts its failures and releases anew, and may take a probe.
    passes.left += RETURNS_IN_PLACE
    passes.pausesLeft += PAUSES_IN_PLACE + 3
  }
  // The job only goes on with the turn that it had.
  if (backBy === 'handOver' || backBy === 'suspension') return []
  if (backBy === 'pause') return ruleCheck('a job that keeps pausing lets the others run', --passes.pausesLeft)
  // A job that has come back in another way has had one more attempt.
  if (started.hasRun) passes.pausesLeft += PAUSES_IN_PLACE + 3
  return ruleCheck(
    started.polls ? 'a job that keeps polling lets the others run' : 'each job gets its turn',
    --passes.left,
  )
}
