import type { Outbox } from '@gomq/engine'
import { Histogram, WAIT_BOUNDS } from './histogram.js'

/** Most groups whose jobs are counted: twice as many as a broker may have, because a job may name any other. */
const GROUPS_MAX = 20_000

/** What has happened to the jobs of one group since this broker began to lead. */
export class JobTotals {
  added = 0
  readonly ended: Record<'done' | 'dead' | 'cancelled', number> = { done: 0, dead: 0, cancelled: 0 }
  /** Seconds from the moment when a job is queued until its first start. */
  readonly waited: Histogram = new Histogram(WAIT_BOUNDS)
  /** Seconds from the start of an attempt until its worker reports its end. */
  readonly ran: Histogram = new Histogram(WAIT_BOUNDS)
}

/** Counts the jobs of each group. A job costs a few additions. */
export class JobMeasures {
  readonly #byGroup = new Map<string, JobTotals>()

  /** Undefined: nothing has happened to a job of the group. */
  of(group: string): JobTotals | undefined {
    return this.#byGroup.get(group)
  }

  /** See `Outbox.jobsMeasured`. */
  add(group: string, what: Parameters<NonNullable<Outbox['jobsMeasured']>>[1], value: number): void {
    let totals = this.#byGroup.get(group)
    if (totals === undefined) {
      if (this.#byGroup.size === GROUPS_MAX) return
      this.#byGroup.set(group, (totals = new JobTotals()))
    }
    if (what === 'added') totals.added += value
    else if (what === 'waited' || what === 'ran') totals[what].observe(value / 1000)
    else totals.ended[what] += value
  }

  /** Forgets the groups that are gone. */
  keepOnly(isKnown: (group: string) => boolean): void {
    for (const group of this.#byGroup.keys()) if (!isKnown(group)) this.#byGroup.delete(group)
  }
}
