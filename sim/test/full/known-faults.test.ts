import { crc32 } from '@gomq/protocol/node'
import type { KnownFault } from '@gomq/test-support/faults'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { type SimulationOptions, simulate } from '../../src/simulation.js'

const SEARCHED_SEEDS = 100

type Options = Pick<SimulationOptions, 'seed'> & Partial<SimulationOptions>
const run = (options: Options) => simulate({ steps: 500, crc32, settle, hasQueue: true, ...options })

/** With only the faults that reveal it, fewer seeds are needed. A search begins at the seed that has last found it. */
const SEARCHES: Partial<Record<KnownFault, Options>> = {
  'new-leader-repeats-jobs': { seed: 1, faults: ['worker-blocks', 'worker-blocks-and-broker-dies'] },
}

it.each(Object.entries(SEARCHES))('random steps find the known fault %s', async (fault, options) => {
  const isFoundBy = async (seed: number) =>
    (await run({ ...options, seed, isStrict: true })).violations.some(({ detail }) => detail.endsWith(`[${fault}]`))
  let tried = 0
  while (tried < SEARCHED_SEEDS && !(await isFoundBy(options.seed + tried))) tried++
  expect(tried, 'if the fault is mended, take it out of KNOWN_FAULTS').toBeLessThan(SEARCHED_SEEDS)
})
