import { seedsOf } from '@gomq/test-support/seeds'
import { test } from 'vitest'
import { drive } from './driver.js'
import { programOf } from './steps.js'

/** Declares a test for each seed. They mostly wait, so several run at a time. */
export function testSeeds(first: number, count: number): void {
  const seeds = seedsOf(first, count)
  test.concurrent.for(seeds)('real workers do what the model of a queue does: GOMQ_SEED=%i', (seed) =>
    drive(programOf(seed)),
  )
}
