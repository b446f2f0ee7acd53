import { APICallError } from 'ai'
import type { QueueJob } from 'gomq'

/** A token has about four characters. The estimate is lower, because a charge cannot be taken back. */
const CHARACTERS_PER_TOKEN = 5

/**
 * Charges a job for one reply of the model. The provider tells its usage only at the end, which an aborted stream never
 * reaches. So the meter charges an estimate while the reply streams, and the rest at the end.
 *
 * It charges nothing before the reply begins, so a request that gets a 429 costs the user nothing.
 */
export class TokenMeter {
  readonly #job: Pick<QueueJob, 'charge'>
  #characters: number
  #charged = 0

  constructor(job: Pick<QueueJob, 'charge'>, prompt: string) {
    this.#job = job
    this.#characters = prompt.length
  }

  /** Counts a piece of the reply. The first call also charges the prompt. */
  add(text: string): void {
    this.#characters += text.length
    this.#chargeUpTo(Math.floor(this.#characters / CHARACTERS_PER_TOKEN))
  }

  /** Some providers tell no usage, or `NaN`. The estimate then stays. */
  finish(totalTokens: number | undefined): void {
    if (totalTokens) this.#chargeUpTo(totalTokens)
    else this.add('')
  }

  #chargeUpTo(tokens: number): void {
    if (tokens <= this.#charged) return
    this.#job.charge(tokens - this.#charged)
    this.#charged = tokens
  }
}

export function isRateLimit(error: unknown): error is APICallError {
  return APICallError.isInstance(error) && error.statusCode === 429
}

/** The header `Retry-After` has seconds or a date. Gives 0 if it is missing or malformed. */
export function retryAfterMsOf({ responseHeaders }: APICallError): number {
  const header = responseHeaders?.['retry-after'] ?? ''
  return Number(header) * 1000 || Date.parse(header) - Date.now() || 0
}
