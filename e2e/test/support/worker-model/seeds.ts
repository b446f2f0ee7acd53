import { test } from 'vitest'
import { drive } from './driver.js'
import { programOf } from './steps.js'

/** Declares a test for each seed, or only for those in `GOMQ_SEED`. They mostly wait, so several run at a time. */
export function testSeeds(first: number, count: number): void {
  const seeds = process.env['GOMQ_SEED']?.split(',').map(Number) ?? Array.from({ length: count }, (_, i) => first + i)
  test.concurrent.for(seeds)('real workers do what the model of a queue does: GOMQ_SEED=%i', (seed) =>
    drive(programOf(seed)),
  )
}
