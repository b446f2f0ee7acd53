import type { Plant } from '../plant.js'

/** Milliseconds between two runs of a schedule, in the calendar of the simulated brokers. */
export const EVERY_MS = 1_000

/** The next full second, for any cron expression. With the planted bug, one run in five happens twice. */
export function nextRun(plant: Plant | null, afterMs: number): number {
  const nextMs = (Math.floor(afterMs / EVERY_MS) + 1) * EVERY_MS
  const isRepeated = plant === 'repeated-runs' && afterMs % EVERY_MS === 0 && nextMs % (5 * EVERY_MS) === 0
  return isRepeated ? afterMs + 1 : nextMs
}
