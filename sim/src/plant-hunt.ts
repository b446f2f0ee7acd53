import type { Plant } from './plant.js'
import { type SimulationOptions, type SimulationResult, simulate } from './simulation.js'

/** Options of the search; `seed` is the first one to try. */
export type HuntOptions = Omit<SimulationOptions, 'plant' | 'stopsWhenCaught'>

/** The run that has found a planted bug. */
export interface Catch {
  readonly seed: number
  /** The first broken guarantee of that run, and when it broke. */
  readonly caught: NonNullable<SimulationResult['caught']>
  /** Totals over all seeds that were tried: steps of the fault phase, and events. */
  readonly steps: number
  readonly events: number
}

/**
 * Runs one seed after another with the planted bug until a guarantee is broken. Returns undefined if none of the
 * `seeds` seeds breaks one.
 */
export async function hunt(plant: Plant, seeds: number, options: HuntOptions): Promise<Catch | undefined> {
  let steps = 0
  let events = 0
  for (let seed = options.seed; seed < options.seed + seeds; seed++) {
    const { caught, counts } = await simulate({ ...options, seed, plant, stopsWhenCaught: true })
    events += counts['events']!
    if (caught !== undefined) return { seed, caught, steps: steps + caught.step, events }
    steps += options.steps
  }
  return undefined
}
