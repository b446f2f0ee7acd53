import { duration, optionRules, type RulesOf } from './option-rules.js'

/** Options of `client.close` and `worker.close`. */
export interface CloseOptions {
  /**
   * The longest wait, in milliseconds from 0; `Infinity` means no limit. By default a client waits for
   * `publishTimeoutMs`, and a worker has no limit.
   */
  readonly timeoutMs?: number
}

/** Rules for {@link CloseOptions}. */
export const CLOSE_RULES: RulesOf<CloseOptions> = optionRules<CloseOptions>({
  timeoutMs: {
    ...duration,
    expected: 'milliseconds, or Infinity',
    accepts: (value) => Number(value) >= 0 && typeof value === 'number',
    meaning: (value) => [Math.max(0, Number(value)) || 0],
  },
})
