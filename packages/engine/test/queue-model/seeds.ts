import { seedsOf } from '@gomq/test-support/seeds'
import * as fc from 'fast-check'
import { test } from 'vitest'
import { compare } from './comparison.js'
import {
  churnPrograms,
  costPrograms,
  exclusivePrograms,
  failingFlowPrograms,
  httpPrograms,
  importPrograms,
  longJobPrograms,
  loopPrograms,
  programs,
  retriedExclusivePrograms,
  sqsPrograms,
  waitingPrograms,
} from './steps.js'

/** Declares tests of random programs for each seed. Shrinking is slow, so only a single seed gets it. */
export function testSeeds(first: number, count: number): void {
  const seeds = seedsOf(first, count)
  const check = async (seed: number, some: typeof programs, numRuns: number) => {
    try {
      await fc.assert(
        fc.property(some, (program) => void compare(program)),
        { seed, numRuns, plugins: [fc.unbiased()], endOnFailure: seeds.length > 1 },
      )
    } catch (error) {
      // The cause has the calls in a shorter form than the program.
      throw (error as Error).cause ?? error
    }
  }
  test.for(seeds)('a queue does what its model does: GOMQ_SEED=%i', (seed) => check(seed, programs, 15))
  test.for(seeds)('it does so with SQS workers too: GOMQ_SEED=%i', (seed) => check(seed, sqsPrograms, 8))
  test.for(seeds)('it does so with hand-overs and pauses: GOMQ_SEED=%i', (seed) => check(seed, longJobPrograms, 4))
  test.for(seeds)('it does so with suspended jobs: GOMQ_SEED=%i', (seed) => check(seed, waitingPrograms, 6))
  test.for(seeds)('it does so with flows that fail: GOMQ_SEED=%i', (seed) => check(seed, failingFlowPrograms, 4))
  test.for(seeds)('it does so with kept keys: GOMQ_SEED=%i', (seed) => check(seed, exclusivePrograms, 6))
  test.for(seeds)('it does so with retried keepers: GOMQ_SEED=%i', (seed) => check(seed, retriedExclusivePrograms, 4))
  test.for(seeds)('it does so with imported jobs: GOMQ_SEED=%i', (seed) => check(seed, importPrograms, 3))
  test.for(seeds)('it does so with HTTP workers: GOMQ_SEED=%i', (seed) => check(seed, httpPrograms, 6))
  test.for(seeds)('it does so with charges: GOMQ_SEED=%i', (seed) => check(seed, costPrograms, 4))
  test.for(seeds)('each job gets its turn: GOMQ_SEED=%i', (seed) => check(seed, churnPrograms, 4))
  test.for(seeds)('it does so beside jobs that loop: GOMQ_SEED=%i', (seed) => check(seed, loopPrograms, 1))
}
