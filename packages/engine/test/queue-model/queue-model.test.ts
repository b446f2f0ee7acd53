import fc from 'fast-check'
import { test } from 'vitest'
import { compare } from './comparison.js'
import { programs } from './steps.js'

const firstSeed = Number(process.env['GOMQ_SEED'] ?? 1)
const seeds = Array.from({ length: process.env['GOMQ_LONG'] ? 200 : 8 }, (_, i) => firstSeed + i)

test.for(seeds)('a queue does what its model does: GOMQ_SEED=%i', (seed) => {
  // The error has the calls in a shorter form than the program.
  const { errorInstance } = fc.check(
    fc.property(programs, (program) => compare(program)),
    { seed, numRuns: 15, unbiased: true, endOnFailure: process.env['GOMQ_SEED'] === undefined },
  )
  if (errorInstance !== null) throw errorInstance
})
