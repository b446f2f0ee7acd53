import fc from 'fast-check'
import { test } from 'vitest'
import { compare } from './comparison.js'
import { programs } from './steps.js'

/** Declares a test of 15 random programs for each seed. `GOMQ_SEED` lists other seeds, and has a failure shrunk. */
export function testSeeds(first: number, count: number): void {
  const { GOMQ_SEED } = process.env
  const seeds = GOMQ_SEED?.split(',').map(Number) ?? Array.from({ length: count }, (_, i) => first + i)
  test.for(seeds)('a queue does what its model does: GOMQ_SEED=%i', (seed) => {
    const { errorInstance } = fc.check(
      fc.property(programs, (program) => compare(program)),
      { seed, numRuns: 15, unbiased: true, endOnFailure: GOMQ_SEED === undefined },
    )
    // The error has the calls in a shorter form than the program.
    if (errorInstance !== null) throw errorInstance
  })
}
