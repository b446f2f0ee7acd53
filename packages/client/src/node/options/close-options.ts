import { optionRules, type RulesOf } from './option-rules.js'
import type { Duration } from './temporal.js'

/** Options of `client.close` and `worker.close`. */
export interface CloseOptions {
  /**
   * The longest wait, in milliseconds from 0; `Infinity` means no limit. By default a client waits for
   * `publishTimeoutMs`, and a worker has no limit.
   */
  readonly timeoutMs?: Duration
}

/** Rules for {@link CloseOptions}. */
export const CLOSE_RULES: RulesOf<CloseOptions> = optionRules<CloseOptions>(
  {
    timeoutMs: {
      expected: 'milliseconds, or Infinity',
      // The time until a deadline that has passed is negative, and counts as 0.
      accepts: (value) => typeof value === 'number' && !Number.isNaN(value),
    },
  },
  'close',
)
