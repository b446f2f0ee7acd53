import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { type SimulationOptions, simulate } from '../../src/simulation.js'

const LONG = process.env['GOMQ_LONG'] === '1'

const run = (options: Pick<SimulationOptions, 'seed' | 'brokers' | 'plant' | 'faults'>) =>
  simulate({ steps: 400, crc32, settle, hasCharges: true, ...options })

it.each([
  { brokers: 1, seeds: LONG ? 1_000 : 6 },
  { brokers: 3, seeds: LONG ? 500 : 2 },
])('budgets on $brokers brokers agree with the ledger', async ({ brokers, seeds }) => {
  let exact = 0
  for (let seed = 1; seed <= seeds; seed++) {
    const { violations, counts } = await run({ seed, brokers })
    expect(violations, `npm run sim -- --charges --brokers ${brokers} --seed ${seed}`).toEqual([])
    exact += counts['exact']!
  }
  // A run in which the ledger is sure of little proves nothing.
  expect(exact).toBeGreaterThan(5 * seeds)
})

it('the ledger shows that a new leader counts totals again', async () => {
  const { violations } = await run({ seed: 1, plant: 'recounted-totals', faults: ['stop'] })
  expect(violations.map(({ invariant }) => invariant)).toContain('nothing counts twice')
})
