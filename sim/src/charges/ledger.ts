/** What a job prepays. It is far below every charge, so that prepayments cannot hide one. */
export const COST_PER_JOB = 1_000

/** Every charge is a multiple of this. */
export const COST_UNIT: number = 100 * COST_PER_JOB

/** One call of a handler. */
export interface Attempt {
  /** What the handler has charged. */
  total: number
  /** As much of it must count even if the worker dies, or loses the job. */
  sureTotal: number
  /** Whether the handler has postponed only its job, which then prepays again. */
  isPostponed?: boolean
  /** Whether its worker has met a new leader before the outcome was answered. That leader takes no new prepayment. */
  isInherited?: boolean
  /** Whether the broker has accepted the outcome. */
  isConfirmed?: boolean
}

/** The least and the most that may count as used. */
export interface Bounds {
  readonly min: number
  readonly max: number
}

/** What the handlers of each job have spent. Each job is a tenant of its own. */
export class Ledger {
  readonly #jobs = new Map<string, Attempt[]>()

  get ids(): string[] {
    return [...this.#jobs.keys()]
  }

  get attempts(): Attempt[] {
    return [...this.#jobs.values()].flat()
  }

  add(id: string): void {
    this.#jobs.set(id, [])
  }

  begin(id: string): Attempt {
    const attempt = { total: 0, sureTotal: 0 }
    this.#jobs.get(id)!.push(attempt)
    return attempt
  }

  /** For a job that has ended, has charged, or has never started. */
  boundsOf(id: string): Bounds {
    const attempts = this.#jobs.get(id)!
    const [least, most] = [[0], [0]]
    for (const { total, sureTotal, isPostponed, isInherited, isConfirmed } of attempts) {
      least.push(least.pop()! + (isConfirmed ? total : sureTotal))
      most.push(most.pop()! + total)
      if (isPostponed && isConfirmed && !isInherited) least.push(0)
      if (isPostponed) most.push(0)
    }
    return { min: attempts.length === 0 ? 0 : costOf(least), max: costOf(most) }
  }
}

/** @param charges  those before, between and after a job's postponements */
function costOf(charges: readonly number[]): number {
  return charges.reduce((sum, charged) => sum + Math.max(COST_PER_JOB, charged), 0)
}
