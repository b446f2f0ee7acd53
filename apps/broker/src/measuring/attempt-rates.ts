import { rounded } from './sample-ring.js'

type CountsByGroup = ReadonlyMap<string, { readonly done: number; readonly failed: number }>

/** The attempts of all groups together. It compares each group with itself, because groups come and go. */
export class AttemptRates {
  /** Up to the last sample; undefined: there is none. */
  rates: { readonly donePerSec: number; readonly failedPerSec: number } | undefined
  #last: { readonly atMs: number; readonly counts: CountsByGroup }

  /** @param sinceMs  a time before the broker began to lead */
  constructor(sinceMs: number) {
    this.#last = { atMs: sinceMs, counts: new Map() }
  }

  /** @param counts  totals since the broker began to lead */
  add(nowMs: number, counts: CountsByGroup): void {
    const last = this.#last
    this.#last = { atMs: nowMs, counts }
    if (nowMs <= last.atMs) return
    const perSec = (end: 'done' | 'failed') => {
      let grown = 0
      for (const [name, now] of counts) grown += Math.max(0, now[end] - (last.counts.get(name)?.[end] ?? 0))
      return rounded((1000 * grown) / (nowMs - last.atMs))
    }
    this.rates = { donePerSec: perSec('done'), failedPerSec: perSec('failed') }
  }
}
