import { seedsOf } from '@gomq/test-support/seeds'

/**
 * Whether this is a long campaign, in which each fault is repeated as often as its test specifies. A campaign has the
 * machine to itself, so only a campaign may compare a duration with an upper bound.
 */
export const isLong = process.env['GOMQ_LONG'] !== undefined
export const [seed] = seedsOf(20_262)

/**
 * How often a fault is tried: `GOMQ_ROUNDS` times if that is set, else `long` times in a campaign and `short` times
 * without.
 */
export function rounds(long: number, short = 1): number {
  return Number(process.env['GOMQ_ROUNDS'] ?? (isLong ? long : short))
}
