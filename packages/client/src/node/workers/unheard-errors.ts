import { asError, causesOf, reasonOf } from '../thrown-value.js'

/** At most so many errors are printed in each period. One that is left out is printed when it comes again. */
const [PRINTED_MAX, PERIOD_MS] = [10, 60_000]

/** The most errors that are remembered, and the most characters that are printed of one. */
const [KNOWN_MAX, LENGTH_MAX] = [1_000, 4_000]

/** Prints the errors of a handler that no listener gets, each distinct one once. */
export class UnheardErrors {
  readonly #known = new Set<string>()
  #periodEndMs = Number.NEGATIVE_INFINITY
  #left = 0

  /** @param owner  the worker's queue or group, in words */
  print(owner: string, thrown: unknown, nowMs: number): void {
    if (nowMs >= this.#periodEndMs) [this.#periodEndMs, this.#left] = [nowMs + PERIOD_MS, PRINTED_MAX]
    if (this.#left === 0) return
    const reason = [thrown, ...causesOf(thrown)].map(reasonOf).join('; caused by ').slice(0, LENGTH_MAX)
    if (this.#known.has(reason)) return
    if (this.#known.size === KNOWN_MAX) this.#known.clear()
    this.#known.add(reason)
    this.#left--
    const advice = `listen to the worker's 'failed' and 'dead' to log errors yourself`
    const lines = [`gomq: a handler of ${owner} has failed; ${advice}`, reason, ...framesOf(thrown)]
    // The error may quote a payload.
    console.error(lines.map((line) => line.replace(/\p{Cc}/gu, ' ')).join('\n'))
  }
}

function framesOf(thrown: unknown): string[] {
  try {
    return asError(thrown) === thrown
      ? (String((thrown as Error).stack)
          .slice(-LENGTH_MAX)
          .match(/^ +at .*/gm) ?? [])
      : []
  } catch {
    return []
  }
}
