/** Whether this is a long campaign, in which each fault is repeated as often as its test specifies. */
export const isLong = process.env['GOMQ_LONG'] !== undefined
export const seed = Number(process.env['GOMQ_SEED'] ?? 20_262)
/** Time limit for a fault that is tried many times. */
export const LONG_MS = 3_600_000

/**
 * How often a fault is tried: `GOMQ_ROUNDS` times if that is set, else `long` times in a campaign and `short` times
 * without.
 */
export function rounds(long: number, short = 1): number {
  return Number(process.env['GOMQ_ROUNDS'] ?? (isLong ? long : short))
}
