import type { EngineContext } from '../context/engine-context.js'
import {
  DEDUPE_SWEEP_IDS,
  DEDUPE_SWEEP_MS,
  DEDUPE_SWEEP_STEP_MS,
  DEDUPE_WARNING_MS,
  DEDUPE_WARNING_SHARE,
} from '../limits.js'
import type { TableCapacity } from '../memory/table-capacity.js'
import type { Timed } from '../time/timed.js'

/** Keeps the number of message ids within its limit: removes expired ids in short steps, warns, and refuses. */
export class IdLimit implements Timed {
  readonly #capacity: TableCapacity
  readonly #context: EngineContext
  #sweepAtMs = 0
  #warnAtMs = 0

  constructor(context: EngineContext) {
    this.#context = context
    this.#capacity = context.budget.capacities.ids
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
    if (count >= DEDUPE_WARNING_SHARE * this.#capacity.countMax) return false
    return this.#capacity.fits({ count: uncommitted, extraBytes: 0 })
  }

  /**
   * Checks that there is capacity for more ids.
   * @param pending  number of the new ids whose records are pending
   * @param added    number of the new ids of the request
   * @throws GomqError LIMIT_EXCEEDED
   */
  check(user: string | null, pending: number, added: number, nowMs: number): void {
    const { state, options } = this.#context
    const { dedupeIds } = state
    const idsMax = this.#capacity.countMax
    const uncommitted = pending + added
    if (dedupeIds.count + uncommitted > idsMax || this.#capacity.isFull) this.handleTick(nowMs)
    const count = dedupeIds.count + uncommitted
    if (count >= DEDUPE_WARNING_SHARE * idsMax && nowMs >= this.#warnAtMs) {
      this.#warnAtMs = nowMs + DEDUPE_WARNING_MS
      options.outbox.idsNearLimit?.(Math.min(count, idsMax), idsMax)
    }
    const refusal = this.#capacity.refusalOf(user, { count: added, extraBytes: 0 }, pending)
    if (refusal !== undefined) throw refusal
  }
}
