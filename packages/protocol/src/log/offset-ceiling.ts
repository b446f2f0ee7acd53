/** Start of 2026, ms since 1970. No log is older. */
const FIRST_LOG_MS = 1_767_225_600_000

/**
 * Largest number of offsets that a log uses in a millisecond: twice the highest rate that was measured over a minute.
 */
const OFFSETS_PER_MS_MAX = 5_000

/**
 * An offset that no log can have reached by this time, in ms since 1970. A restore skips to the ceiling of its moment,
 * so the end of a skipped range tells when the log was restored.
 */
export function offsetCeilingAt(timeMs: number): number {
  return Math.floor(timeMs - FIRST_LOG_MS) * OFFSETS_PER_MS_MAX
}
