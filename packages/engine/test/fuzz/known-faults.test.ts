import type { KnownFault } from '@gomq/test-support/faults'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compare } from '../queue-model/comparison.js'
import { DETOURS } from '../queue-model/detours.js'
import { programs } from '../queue-model/steps.js'

test.for(Object.keys(DETOURS) as KnownFault[])('random steps still find the known fault %s', (fault) => {
  for (let seed = 1; seed <= 1_000; seed++) {
    const property = fc.property(programs, (program) => compare(program, [fault]))
    const { counterexample } = fc.check(property, { seed, numRuns: 1, unbiased: true, endOnFailure: true })
    // With the detour the program passes, so it has found this fault and no other.
    if (counterexample !== null) return compare(counterexample[0])
  }
  expect.unreachable('the fault is mended, so delete its entry and its detour')
})
