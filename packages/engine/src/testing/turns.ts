import type { Outcome } from './calls.js'
import type { Row } from './row.js'
import type { Breach, Rule } from './rules.js'

/** How many failures, postponements and releases leave a job its place. */
const RETURNS_IN_PLACE = 2
/** How many pauses in a row leave a job its place. */
const PAUSES_IN_PLACE = 10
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
  if (outcome.is === 'returned' && outcome.pauses) row.backBy = 'pause'
  row.hasSeenLaterPause = false
  row.pausesInRow = row.backBy === 'pause' ? (row.pausesInRow ?? 0) + 1 : 0
}

/** The breach, if any, when a job has its first start while an earlier one of its line could start. */
export function checkPlace(earlier: Row, started: Row): Breach[] {
  const rule = ruleOfPlace(earlier)
  return rule ? [{ rule, text: `job ${started.id} starts before job ${earlier.id}` }] : []
}

function ruleOfPlace({
  backBy,
  returns = 0,
  handOvers = 0,
  pausesInRow = 0,
  hasSeenLaterPause,
}: Row): Rule | undefined {
  if (backBy === undefined || (backBy === 'pause' && pausesInRow > PAUSES_IN_PLACE)) return undefined
  if (backBy === 'pause')
    return hasSeenLaterPause
      ? 'a later pause does not cost a job its place'
      : 'a job keeps its place for ten pauses in a row'
  // A hand-over is never worse than a release.
  if (returns + handOvers <= RETURNS_IN_PLACE) return 'a job keeps its place for two releases'
  return backBy === 'handOver' || returns <= RETURNS_IN_PLACE ? 'a hand-over does not cost a job its place' : undefined
}

/**
 * Counts a start against another job of its line that could have had the slot.
 * @param lineLength  the number of open jobs with their priority and tenant
 * @returns the breach if that job has now waited for too many starts
 */
export function countPass(passed: Row, started: Row, lineLength: number): Breach[] {
  const passes = (passed.passes ??= { left: STARTS_PER_TURN * lineLength, pausers: [] })
  const { id, backBy, pausesInRow = 0 } = started
  const text = `job ${id} starts, and job ${passed.id} has waited for too long`
  // The job only goes on with the turn that it had.
  if (backBy === 'handOver') return []
  if (backBy !== 'pause') return --passes.left < 0 ? [{ rule: 'each job gets its turn', text }] : []
  if (passes.pausers.includes(id)) return [{ rule: 'a job that keeps pausing lets the others run', text }]
  if (pausesInRow > PAUSES_IN_PLACE) passes.pausers.push(id)
  return []
}
