/** What each start prepays. It is far below every charge, so that prepayments cannot hide one. */
export const COST_PER_JOB = 1_000

/** Every charge is a multiple of this. */
export const COST_UNIT: number = 100 * COST_PER_JOB

/** One call of a handler. */
export interface Attempt {
  readonly begunMs: number
  /** What the handler has charged. */
  total: number
  /** As much of it must count even if the worker dies, or loses the job. */
  sureTotal: number
  endMs?: number
  /** Whether the provider has answered 429, so that the handler has paused its tenant or queue. */
  hasPaused?: boolean
  /** Whether the broker has accepted the outcome. */
  isConfirmed?: boolean
}

/** The least and the most that may count as used. */
export interface Bounds {
  readonly min: number
  readonly max: number
  /** How much of `max` is for handouts that may not have reached their worker. */
  readonly unreceived: number
}

/** What the handlers of each job have spent. Each job is a tenant of its own. */
export class Ledger {
  readonly #jobs = new Map<string, { readonly addedMs: number; readonly attempts: Attempt[] }>()
  readonly #losses: { readonly fromMs: number; readonly toMs: number }[] = []

  get ids(): string[] {
    return [...this.#jobs.keys()]
  }

  get attempts(): Attempt[] {
    return [...this.#jobs.values()].flatMap(({ attempts }) => attempts)
  }

  add(id: string, nowMs: number): void {
    this.#jobs.set(id, { addedMs: nowMs, attempts: [] })
  }

  begin(id: string, nowMs: number): Attempt {
    const attempt = { begunMs: nowMs, total: 0, sureTotal: 0 }
    this.#jobs.get(id)!.attempts.push(attempt)
    return attempt
  }

  /** In this time, a handout may get lost on its way to one worker. The broker cannot tell that it has not run. */
  handleLoss(fromMs: number, toMs: number = fromMs): void {
    this.#losses.push({ fromMs, toMs })
  }

  boundsOf(id: string): Bounds {
    const { addedMs, attempts } = this.#jobs.get(id)!
    let [min, max, unreceived, freeMs] = [0, 0, 0, addedMs]
    const lossesUntil = (untilMs: number) =>
      COST_PER_JOB * this.#losses.filter(({ fromMs, toMs }) => fromMs <= untilMs && toMs >= freeMs).length
    for (const { begunMs, endMs, total, sureTotal, hasPaused, isConfirmed } of attempts) {
      const prepayment = hasPaused && total === 0 ? 0 : COST_PER_JOB
      min += Math.max(isConfirmed ? total : sureTotal, isConfirmed || !hasPaused ? prepayment : 0)
      max += Math.max(total, isConfirmed ? prepayment : COST_PER_JOB)
      unreceived += lossesUntil(begunMs)
      freeMs = isConfirmed ? endMs! : begunMs
    }
    if (!attempts.at(-1)?.isConfirmed) unreceived += lossesUntil(Number.POSITIVE_INFINITY)
    return { min, max: max + unreceived, unreceived }
  }
}
