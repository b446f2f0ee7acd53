import type { EngineContext } from '../engine-context.js'
import {
  DEDUPE_SWEEP_IDS,
  DEDUPE_SWEEP_MS,
  DEDUPE_SWEEP_STEP_MS,
  DEDUPE_TEXT_MAX,
  DEDUPE_TEXTS_MAX,
  DEDUPE_WARNING_MS,
  DEDUPE_WARNING_SHARE,
} from '../limits.js'
import type { TableCapacity } from '../memory/table-capacity.js'
import { HASHED_IDS_LEVEL } from '../state/producers/dedupe-ids.js'
import type { Timed } from '../time/timed.js'

/** Keeps the number of message ids within its limit: removes expired ids in short steps, warns, and refuses. */
export class IdLimit implements Timed {
  readonly #capacity: TableCapacity
  readonly #context: EngineContext
  #sweepAtMs = 0
  #warnAtMs = 0
  #fullSweepAtMs = 0

  constructor(context: EngineContext) {
    this.#context = context
    this.#capacity = context.budget.rooms.ids
  }

  get nextDeadlineMs(): number | undefined {
    const { count, firstExpiryMs } = this.#context.state.dedupeIds
    return count === 0 || !Number.isFinite(firstExpiryMs) ? undefined : Math.max(firstExpiryMs, this.#sweepAtMs)
  }

  handleTick(nowMs: number): void {
    if (nowMs < (this.nextDeadlineMs ?? Number.POSITIVE_INFINITY)) return
    const isRoundOver = this.#context.state.dedupeIds.forget(nowMs, DEDUPE_SWEEP_IDS)
    this.#sweepAtMs = nowMs + (isRoundOver ? DEDUPE_SWEEP_MS : DEDUPE_SWEEP_STEP_MS)
  }

  /** Whether {@link check} would do nothing for this many more ids. */
  isFarFrom(uncommitted: number): boolean {
    const count = this.#context.state.dedupeIds.count + uncommitted
    if (count >= DEDUPE_WARNING_SHARE * this.#capacity.countMax || this.#needsHashes(uncommitted)) return false
    return this.#capacity.fits({ count: uncommitted, extraBytes: 0 })
  }

  /**
   * Checks that there is room for more ids. Raises the feature level if there are too many to keep their text.
   * @param pending  number of the new ids whose records are pending
   * @param added    number of the new ids of the request
   * @throws GomqError LIMIT_EXCEEDED, UNSUPPORTED_FEATURE
   */
  check(user: string | null, pending: number, added: number, nowMs: number): void {
    const { state, options, needFeatureLevel } = this.#context
    const { dedupeIds } = state
    const idsMax = this.#capacity.countMax
    const uncommitted = pending + added
    if (dedupeIds.count + uncommitted > idsMax || this.#capacity.isFull) this.handleTick(nowMs)
    if (this.#needsHashes(uncommitted)) this.#sweepFully(nowMs)
    const count = dedupeIds.count + uncommitted
    if (count >= DEDUPE_WARNING_SHARE * idsMax && nowMs >= this.#warnAtMs) {
      this.#warnAtMs = nowMs + DEDUPE_WARNING_MS
      options.outbox.idsNearLimit?.(Math.min(count, idsMax), idsMax)
    }
    const refusal = this.#capacity.refusalOf(user, { count: added, extraBytes: 0 }, pending)
    if (refusal !== undefined) throw refusal
    if (this.#needsHashes(uncommitted)) needFeatureLevel(HASHED_IDS_LEVEL, 'keeping this many ids of messages', nowMs)
  }

  /** Whether the log must get {@link HASHED_IDS_LEVEL} for this many more ids. */
  #needsHashes(uncommitted: number): boolean {
    const { state, queue } = this.#context
    const { dedupeIds, delays } = state
    // The ids of delayed messages outlast their windows, and a broker of level 3 does not count them then.
    const isFull =
      dedupeIds.count + uncommitted > DEDUPE_TEXTS_MAX + delays.count || dedupeIds.textLength >= DEDUPE_TEXT_MAX
    return isFull && queue.featureLevel < HASHED_IDS_LEVEL
  }

  /** Removes all expired ids at once, because they must not raise the feature level. */
  #sweepFully(nowMs: number): void {
    if (nowMs < this.#fullSweepAtMs) return
    this.#fullSweepAtMs = nowMs + DEDUPE_SWEEP_MS
    const { dedupeIds } = this.#context.state
    // The first call may only finish a round that has begun earlier.
    for (let round = 0; round < 2; round++) dedupeIds.forget(nowMs, dedupeIds.count)
  }
}
