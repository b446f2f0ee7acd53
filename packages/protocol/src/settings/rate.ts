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

/** At most `count` deliveries, or so much cost, in any stretch of `perMs` milliseconds. */
export interface Rate {
  /** 1 to 1,000,000 deliveries. With `costPerJob`: the cost of 1 to 1,000,000 starts. */
  readonly count: number
  /** 1 to 2,678,400,000, which is 31 days. */
  readonly perMs: number
  /**
   * How much of `count` may be used at once. By default all of it if `perMs` is above an hour and no `costPerJob` is
   * given; otherwise deliveries are spread evenly. What is not used is saved up for the next burst. A restart or a new
   * leader still counts the deliveries before it. With a `perMs` up to an hour it has none saved.
   */
  readonly burst?: number | undefined
  /**
   * Makes `count` and `burst` amounts of cost, such as tokens. A job prepays this whole number, so choose the cost of a
   * small job. What a handler charges beyond it holds back later starts, for `perMs` at most. By default a rate has the
   * `costPerJob` of the rate that it replaces; 0: it counts jobs.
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
  // The rate may not have been checked yet.
  return typeof perMs === 'number' && perMs > HOUR_MS
}

/** Whether a rate is a _budget_: a quota of cost that may be used at once. */
export function isBudget(rate: Rate | false | null | undefined): boolean {
  return !!rate && rate.costPerJob !== undefined && isQuota(rate) && rate.burst === rate.count
}

/** Whether these settings or limits have a rate that counts cost. */
export function countsCost(settings: WithRates): boolean {
  return [settings.rate || undefined, tenantRateIn(settings)].some((rate) => rate?.costPerJob != null)
}

/** What a worker is told that charges in a group with these settings; undefined: a rate counts the charge. */
export function uncountedChargeWarning(group: string, settings: WithRates): string | undefined {
  if (countsCost(settings)) return undefined
  const exception = settings.tenants ? ', except those of tenants with such a rate of their own' : ''
  return `${namedGroup(group)} has no rate with a costPerJob, so charges hold back no jobs${exception}; add costPerJob to its rate`
}

/** A new rate, which is not checked yet, with the `costPerJob` that it inherits. It has none if it counts jobs. */
export function withCost<R extends WithRates['rate']>(rate: R, inherited: number | undefined): R {
  if (typeof rate !== 'object' || rate === null || Array.isArray(rate)) return rate
  const { costPerJob: own, ...rest } = rate
  const costPerJob = own ?? inherited ?? 0
  return (costPerJob === 0 ? rest : { ...rest, costPerJob }) as R
}

/**
 * Like {@link withCost}. A quota may be used at once unless it gives a burst or a `costPerJob`. The latter would make
 * it a budget, which gives prepayments back, and so does not bound the calls that a provider refuses.
 */
export function inheriting(rate: Rate, replaced: Rate | undefined): Rate {
  return withCost(withBurst(rate, rate.count), replaced?.costPerJob)
}

/** A rate from the log. Releases before 0.14.0 stored a quota of jobs without a burst, and spread it evenly. */
export function storedRate<R extends Rate | false>(rate: R): R {
  return rate && (withBurst(rate, 1) as R)
}

function withBurst(rate: Rate, byDefault: number): Rate {
  return isQuota(rate) && !rate.costPerJob ? { ...rate, burst: rate.burst ?? byDefault } : rate
}

/** Settings from the log, with {@link storedRate} for each rate. */
export function withStoredRates<S extends WithRates>(settings: S): S {
  return mapRates(settings, undefined, storedRate)
}

/** Settings whose rates are {@link inheriting} from those in `known`. */
export function withCosts<S extends WithRates>(part: S, known: WithRates | undefined): S {
  return mapRates(part, known, inheriting)
}

/**
 * Like {@link withCosts}, but the known rate stays in place of one that has no capacity for its inherited prepayment. A
 * refusal would stop the deployment of a worker.
 */
export function withFittingCosts<S extends WithRates>(part: S, known: WithRates | undefined): S {
  return mapRates(part, known, (rate, replaced) =>
    isTooSmall(rate, replaced) ? replaced! : inheriting(rate, replaced),
  )
}

/** Says in ASCII that {@link withFittingCosts} leaves a rate out; undefined: it leaves none out. */
export function tooSmallRateText(part: WithRates, known: WithRates = {}): string | undefined {
  const [name, replaced] = isTooSmall(part.rate || undefined, known.rate || undefined)
    ? ['rate', known.rate]
    : ['tenants.rate', isTooSmall(tenantRateIn(part), tenantRateIn(known)) && tenantRateIn(known)]
  if (!replaced) return undefined
  return `${name} is not changed, because its costPerJob is ${replaced.costPerJob}, and the new count or burst is below that; give amounts of cost, or costPerJob 0 to count jobs`
}

function isTooSmall(rate: Rate | undefined, replaced: Rate | undefined): boolean {
  if (rate === undefined || rate.costPerJob != null || replaced?.costPerJob === undefined) return false
  return (rate.burst ?? rate.count) < replaced.costPerJob
}

function mapRates<S extends WithRates>(part: S, known: WithRates = {}, map: (rate: Rate, replaced?: Rate) => Rate): S {
  const [rate, ofTenants] = [part.rate, tenantRateIn(part)]
  return {
    ...part,
    ...(rate && { rate: map(rate, known.rate || undefined) }),
    ...(ofTenants && { tenants: { ...part.tenants, rate: map(ofTenants, tenantRateIn(known)) } }),
  }
}

function tenantRateIn({ tenants }: WithRates): Rate | undefined {
  return (tenants ? tenants.rate : undefined) || undefined
}

/** @throws GomqError INVALID_ARGUMENT */
export function validateRate(name: string, given: Rate): void {
  const rate = withCost(given, undefined)
  checkFields(name, given, ['count', 'perMs', 'burst', 'costPerJob'], '{ count: 30, perMs: 60_000 }')
  if (rate.count === 0)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `${name}.count cannot be 0; to stop the work, pause the queue, group or tenant`,
      { field: `${name}.count` },
    )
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
    throw new GomqError(
      'INVALID_ARGUMENT',
      `${both}, so no job could start; count is the cost allowed in each period, and costPerJob 0 makes it a number of jobs`,
      { field: `${name}.count` },
    )
  const least = Math.ceil(count / GROUP_IN_WORK_MAX)
  if (costPerJob < least)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `${both}, but a period has at most ${GROUP_IN_WORK_MAX} starts; raise costPerJob to ${least} or more`,
      { field: `${name}.costPerJob` },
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
