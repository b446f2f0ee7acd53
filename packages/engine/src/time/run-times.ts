import type { ScheduleSettings } from '@gomq/protocol'
import { RUN_LATE_MS } from '../limits.js'
import { sipHash } from '../state/producers/sip-hash.js'

/**
 * Computes the next time after `afterMs` at which a cron expression is due in a time zone, in ms since 1970. The engine
 * has no calendar of its own.
 * @throws GomqError INVALID_ARGUMENT  the expression or the time zone is not valid, or the expression is never due
 */
export type NextRun = (cron: string, timeZone: string, afterMs: number) => number

/** A cron expression and its time zone, in the form that a schedule stores and {@link NextRun} gets. */
export interface CronTimes {
  readonly cron: string
  readonly timeZone: string
}

/**
 * Checks a cron expression that a user has given, and translates it.
 * @param timeZone    null: the user has given none
 * @param isZoneKept  whether the schedule's time zone does not change, so that a name of an earlier release is valid
 * @throws GomqError INVALID_ARGUMENT
 */
export type ReadCron = (cron: string, timeZone: string | null, isZoneKept: boolean) => CronTimes

const AHEAD_MS_MAX = 24 * 60 * 60 * 1000

/** How far new rules of a time zone usually move a run. */
const SHIFT_MS_MAX = 60 * 60 * 1000

/** Whether `pastMs`, an earlier reading of the clock, is more than a day after `nowMs`. If so, it was wrong. */
export function isByWrongClock(pastMs: number, nowMs: number): boolean {
  return pastMs > nowMs + AHEAD_MS_MAX
}

const SPREAD_SEED = new Int32Array(4)

/** How much later than its times say a schedule runs. Every release must compute the same, or an upgrade moves runs. */
export function delayMsOf(name: string, { spreadMs }: ScheduleSettings): number {
  if (spreadMs === undefined) return 0
  const digest = new Int32Array(4)
  sipHash(SPREAD_SEED, name, digest)
  return Math.floor(((digest[0]! >>> 0) / 2 ** 32) * spreadMs)
}

/** The times at which a schedule runs. */
export class RunTimes {
  readonly #settings: ScheduleSettings
  readonly #delayMs: number
  readonly #nextRun: NextRun

  constructor(name: string, settings: ScheduleSettings, nextRun: NextRun) {
    const delayMs = delayMsOf(name, settings)
    this.#settings = settings
    this.#delayMs = delayMs
    this.#nextRun = (cron, timeZone, afterMs) => nextRun(cron, timeZone, afterMs - delayMs) + delayMs
  }

  /** The first run of a new schedule. A start that has only just passed meant "now" when the request was made. */
  first(nowMs: number): number {
    const { startAt, endAt = nowMs } = this.#settings
    if (startAt === undefined || startAt > nowMs || nowMs - startAt > RUN_LATE_MS) return this.next(nowMs, nowMs)
    const firstMs = this.next(startAt - 1, startAt - 1)
    const endMs = Math.min(nowMs, endAt)
    return firstMs > endMs ? firstMs : this.latest(firstMs, endMs)
  }

  /**
   * The first run after both `lastMs` and `nowMs`. If the clock was set back, the last run may be in the future; then
   * no run is repeated. If it is more than a day ahead, the clock was wrong before, and only `nowMs` counts.
   * @param lastMs  time of a run, from which intervals are counted without `startAt` and `spreadMs`
   */
  next(lastMs: number, nowMs: number): number {
    const { cron, timeZone, everyMs, startAt, spreadMs } = this.#settings
    const startMs = isByWrongClock(lastMs, nowMs) ? nowMs : lastMs
    const afterMs = Math.max(startMs, nowMs, (startAt ?? 0) - 1)
    if (everyMs === null) return this.#nextRun(cron!, timeZone!, afterMs)
    const originMs = (startAt ?? (spreadMs === undefined ? startMs : 0)) + this.#delayMs
    return originMs + everyMs * (Math.floor((afterMs - originMs) / everyMs) + 1)
  }

  /**
   * Like {@link next}, after a leader that has planned a run for `plannedMs`. If new rules of the time zone move that
   * run, it still comes once: at its new time, or as planned if that has passed.
   */
  nextInstead(plannedMs: number, lastMs: number, nowMs: number): number {
    const nextMs = this.next(lastMs, nowMs)
    if (nextMs === plannedMs || this.#settings.everyMs !== null || this.next(lastMs, plannedMs - 1) === plannedMs)
      return nextMs
    const movedMs = this.next(lastMs, plannedMs - SHIFT_MS_MAX - 1)
    if (movedMs > plannedMs + SHIFT_MS_MAX) return nextMs
    return movedMs > nowMs ? movedMs : plannedMs
  }

  /**
   * The last run at or before `nowMs`.
   * @param firstMs  time of a run at or before `nowMs`
   */
  latest(firstMs: number, nowMs: number): number {
    const { cron, timeZone, everyMs } = this.#settings
    if (everyMs !== null) return firstMs + everyMs * Math.floor((nowMs - firstMs) / everyMs)
    // There may be half a million runs in a year, so this is a binary search.
    let latestMs = firstMs
    for (let endMs = nowMs; ;) {
      const nextMs = this.#nextRun(cron!, timeZone!, latestMs)
      if (nextMs > nowMs) return latestMs
      latestMs = nextMs
      const middleMs = Math.floor((latestMs + endMs) / 2)
      const laterMs = middleMs > latestMs ? this.#nextRun(cron!, timeZone!, middleMs) : latestMs
      if (laterMs > nowMs) endMs = middleMs
      else latestMs = laterMs
    }
  }
}
