import { GomqError } from '../errors.js'
import { namedGroup } from '../jobs/queue-words.js'
import { GROUP_IN_WORK_MAX } from '../limits.js'
import { checkFields, checkWhole } from './setting-checks.js'

const HOUR_MS = 60 * 60 * 1000

/** Longest period of a rate, in ms: 31 days. */
export const RATE_PER_MS_MAX: number = 31 * 24 * HOUR_MS

/** The highest `costPerJob`. */
export const COST_PER_JOB_MAX = 1_000_000_000

/** The highest `count` of a rate that counts cost, and the most that one attempt is charged. Sums stay exact. */
export const COST_MAX: number = GROUP_IN_WORK_MAX * COST_PER_JOB_MAX

/** At most `count` deliveries, or so much cost, in any stretch of `perMs` milliseconds, spread evenly. */
export interface Rate {
  /** 1 to 1,000,000 deliveries. With `costPerJob`: the cost of 1 to 1,000,000 starts. */
  readonly count: number
  /** 1 to 2,678,400,000, which is 31 days. */
  readonly perMs: number
  /**
   * How much of `count` may be used at once. What is not used is saved up for the next burst. A restart or a new
   * leader still counts the deliveries before it. With a `perMs` up to an hour it has none saved.
   */
  readonly burst?: number | undefined
  /**
   * Makes `count` and `burst` amounts of cost, such as tokens. Each start prepays this whole number, so choose the cost
   * of a small job. What a handler charges beyond it holds back later starts, for `perMs` at most.
   */
  readonly costPerJob?: number | undefined
}

/** The settings of a group, or the limits of a tenant. */
interface WithRates {
  readonly rate?: Rate | false | null | undefined
  readonly tenants?: { readonly rate?: Rate | undefined } | false | null | undefined
}

/** Whether a rate is a _quota_: its period is longer than an hour. */
export function isQuota({ perMs }: Pick<Rate, 'perMs'>): boolean {
  return perMs > HOUR_MS
}

/** Whether these settings or limits have a rate that counts cost. */
export function countsCost(settings: WithRates): boolean {
  return ratesIn(settings).some(({ costPerJob }) => costPerJob != null)
}

function ratesIn({ rate, tenants }: WithRates): Rate[] {
  return [rate, tenants ? tenants.rate : undefined].flatMap((each) => each || [])
}

/** What a worker is told that charges in a group with these settings; undefined: a rate counts the charge. */
export function uncountedChargeWarning(group: string, settings: WithRates): string | undefined {
  if (countsCost(settings)) return undefined
  const exception = settings.tenants ? ', except those of tenants with such a rate of their own' : ''
  return `${namedGroup(group)} has no rate with a costPerJob, so charges hold back no jobs${exception}; add costPerJob to its rate`
}

/** What a program is told that replaces a rate of cost by one of jobs; undefined: it does not. It is ASCII. */
function lostCostWarning(before: WithRates['rate'], after: WithRates['rate']): string | undefined {
  if (!before || !after || before.costPerJob == null || after.costPerJob != null) return undefined
  return `the new rate has no costPerJob, so it allows ${after.count} jobs, whatever they cost; to count cost, add costPerJob: ${before.costPerJob}`
}

/** {@link lostCostWarning} for the rates of a group and of its tenants. */
export function lostCostWarningOf(before: WithRates | undefined, after: WithRates): string | undefined {
  const ofTenants = (settings: WithRates | undefined) => (settings?.tenants ? settings.tenants.rate : undefined)
  return lostCostWarning(before?.rate, after.rate) ?? lostCostWarning(ofTenants(before), ofTenants(after))
}

/** @throws GomqError INVALID_ARGUMENT */
export function validateRate(name: string, rate: Rate): void {
  checkFields(name, rate, ['count', 'perMs', 'burst', 'costPerJob'], '{ count: 30, perMs: 60_000 }')
  if (rate.costPerJob == null) checkWhole(`${name}.count`, rate.count, 1, GROUP_IN_WORK_MAX)
  else validateCost(name, rate.count, rate.costPerJob)
  checkWhole(`${name}.perMs`, rate.perMs, 1, RATE_PER_MS_MAX, ', which is 31 days')
  const hint = `, which is its count${rate.costPerJob == null ? '' : '; a burst is an amount of cost too'}`
  if (rate.burst != null) checkWhole(`${name}.burst`, rate.burst, rate.costPerJob ?? 1, rate.count, hint)
}

function validateCost(name: string, count: number, costPerJob: number): void {
  const hint = '; for fractions, count a smaller unit'
  checkWhole(`${name}.costPerJob`, costPerJob, 1, COST_PER_JOB_MAX, hint)
  checkWhole(`${name}.count`, count, 1, COST_MAX, hint)
  const both = `${name}.count is ${count}, and costPerJob is ${costPerJob}`
  if (count < costPerJob)
    throw new GomqError('INVALID_ARGUMENT', `${both}, so no job could start; count is the cost allowed in each period`)
  const least = Math.ceil(count / GROUP_IN_WORK_MAX)
  if (costPerJob < least)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `${both}, but a period has at most ${GROUP_IN_WORK_MAX} starts; raise costPerJob to ${least} or more`,
    )
}

/** A rate on the wire and on disk. `false`, for no rate, is an empty array. Before a cost, 0 stands for no burst. */
export function rateField(rate: Rate | false): number[] {
  if (rate === false) return []
  const { count, perMs, burst, costPerJob } = rate
  if (costPerJob != null) return [count, perMs, burst ?? 0, costPerJob]
  return burst == null ? [count, perMs] : [count, perMs, burst]
}

/** The reverse of {@link rateField}. The values are not checked. */
export function fromRateField([count, perMs, burst, costPerJob]: readonly unknown[]): Rate | false {
  if (count === undefined) return false
  if (costPerJob !== undefined) return { count, perMs, ...(burst !== 0 && { burst }), costPerJob } as Rate
  return { count, perMs, ...(burst !== undefined && { burst }) } as Rate
}
