import { duration, numberOf, optionRules, type RulesOf } from './option-rules.js'

/** Options of `client.close` and `worker.close`. */
export interface CloseOptions {
  /**
   * The longest wait, in milliseconds from 0; `Infinity` means no limit. By default a client waits for
   * `publishTimeoutMs`, and a worker has no limit.
   */
  readonly timeoutMs?: number
}

/** Rules for {@link CloseOptions}. */
export const CLOSE_RULES: RulesOf<CloseOptions> = optionRules<CloseOptions>(
  {
    timeoutMs: {
      ...duration,
      expected: 'milliseconds, or Infinity',
      accepts: (value) => typeof value === 'number' && value >= 0,
      meaning: (value) => [Math.max(0, numberOf(value)) || 0],
    },
  },
  'close',
)
