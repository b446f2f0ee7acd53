import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { type SimulationOptions, simulate } from '../../src/simulation.js'

const LONG = process.env['GOMQ_LONG'] === '1'

type Options = Pick<SimulationOptions, 'seed'> & Partial<SimulationOptions>
const run = (options: Options) => simulate({ steps: 500, crc32, settle, hasQueue: true, ...options })

it.each([
  { brokers: 1, seeds: LONG ? 1_000 : 3 },
  { brokers: 3, seeds: LONG ? 500 : 1 },
])(
  'a queue on $brokers brokers keeps its promises while workers block, die and return late',
  async ({ brokers, seeds }) => {
    const totals = { jobs: 0, started: 0, rests: 0 }
    for (let seed = 1; seed <= seeds; seed++) {
      const { violations, counts } = await run({ seed, brokers })
      expect(violations, `npm run sim -- --queue --steps 500 --brokers ${brokers} --seed ${seed}`).toEqual([])
      for (const name of ['jobs', 'started', 'rests'] as const) totals[name] += counts[name]!
    }
    // A run in which little happens proves nothing.
    expect(Math.min(...Object.values(totals))).toBeGreaterThan(20 * seeds)
  },
)

it('pipelined adds are stored once and in order, although they are resent to new leaders', async () => {
  const { violations, counts } = await run({ seed: 1, brokers: 3, steps: 300, faults: ['broker-dies-during-adds'] })
  expect(violations).toEqual([])
  expect(counts['reigns']).toBeGreaterThan(2)
})

it('the same seed gives the same run of a queue', async () => {
  expect((await run({ seed: 2, steps: 60 })).traceHash).toBe((await run({ seed: 2, steps: 60 })).traceHash)
})
