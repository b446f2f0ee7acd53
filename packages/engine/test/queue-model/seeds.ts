import { seedsOf } from '@gomq/test-support/seeds'
import fc from 'fast-check'
import { test } from 'vitest'
import { compare } from './comparison.js'
import { programs } from './steps.js'

/** Declares a test of 15 random programs for each seed. Shrinking is slow, so only a single seed gets it. */
export function testSeeds(first: number, count: number): void {
  const seeds = seedsOf(first, count)
  test.for(seeds)('a queue does what its model does: GOMQ_SEED=%i', (seed) => {
    const { errorInstance } = fc.check(
      fc.property(programs, (program) => compare(program)),
      { seed, numRuns: 15, unbiased: true, endOnFailure: seeds.length > 1 },
    )
    // The error has the calls in a shorter form than the program.
    if (errorInstance !== null) throw errorInstance
  })
}
