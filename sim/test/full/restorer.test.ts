import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { type Plant, RESTORE_PLANTS } from '../../src/plant.js'
import { simulate } from '../../src/simulation.js'

const SEEDS = process.env['GOMQ_LONG'] === '1' ? 1_000 : 2
const PLANT_SEEDS_MAX = 8

const run = (seed: number, plant: Plant | null = null) =>
  simulate({ seed, steps: 200, crc32, settle, plant, isRestored: true })

it('a client that stays connected while the log is reset to an earlier state gets every new message', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { violations, trace } = await run(seed)
    expect(violations, `seed ${seed}: ${trace.slice(-20).join('\n')}`).toEqual([])
  }
})

const EXPECTED: { readonly [plant in (typeof RESTORE_PLANTS)[number]]: string } = {
  'unknown-runs': 'new messages are no repetitions',
  'reused-offsets': 'an offset names one message',
}

for (const plant of RESTORE_PLANTS)
  it(`the simulator finds the planted bug '${plant}' within ${PLANT_SEEDS_MAX} seeds`, async () => {
    const found: string[] = []
    for (let seed = 1; seed <= PLANT_SEEDS_MAX && !found.includes(EXPECTED[plant]); seed++)
      found.push(...(await run(seed, plant)).violations.map(({ invariant }) => invariant))
    expect(found).toContain(EXPECTED[plant])
  })
