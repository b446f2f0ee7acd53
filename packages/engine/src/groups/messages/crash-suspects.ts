import type { CrashHint } from '@gomq/protocol'
import { pairsOf } from '../../flat-ranges.js'
import { ScatteredOffsets } from '../../scattered-offsets.js'

/**
 * The messages of members that were lost. One of them may have ended its process, and may do so again. A message stays
 * here until it is finished, or until a consumer has survived it.
 */
export class CrashSuspects {
  readonly #byHint: Readonly<Record<CrashHint, ScatteredOffsets>> = {
    begun: new ScatteredOffsets(),
    unknown: new ScatteredOffsets(),
  }

  /** Undefined: no member was lost with the message. */
  hintOf(offset: number): CrashHint | undefined {
    const { begun, unknown } = this.#byHint
    if (begun.count > 0 && begun.has(offset)) return 'begun'
    return unknown.count > 0 && unknown.has(offset) ? 'unknown' : undefined
  }

  /** Whether a consumer was lost while it worked on the message, and no other has survived the message since. */
  has(offset: number): boolean {
    return this.hintOf(offset) === 'begun'
  }

  /** @param ranges  half-open ranges of offsets */
  add(ranges: readonly number[], hint: CrashHint): void {
    for (const [from, to] of pairsOf(ranges)) this.#byHint[hint].add(from, to)
  }

  remove(from: number, to: number): void {
    const { begun, unknown } = this.#byHint
    if (begun.count > 0) begun.remove(from, to)
    if (unknown.count > 0) unknown.remove(from, to)
  }
}
