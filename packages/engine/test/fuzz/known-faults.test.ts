import type { KnownFault } from '@gomq/test-support/faults'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compare } from '../queue-model/comparison.js'
import { DETOURS } from '../queue-model/detours.js'
import { programs } from '../queue-model/steps.js'

test.for(Object.keys(DETOURS) as KnownFault[])('random steps still find the known fault %s', (fault) => {
  const { counterexample } = fc.check(
    fc.property(programs, (program) => compare(program, [fault])),
    { seed: 1, numRuns: 2_000, unbiased: true, endOnFailure: true },
  )
  expect(counterexample, 'it is mended, so delete its entry and its detour').not.toBeNull()
  compare(counterexample![0])
})
