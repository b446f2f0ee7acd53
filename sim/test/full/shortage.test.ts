import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

const OPTIONS = { steps: 0, hasShortages: true, crc32, settle }

/** Pairs of brokers and seed. The even seeds have plain jobs behind approvals, and the odd ones a tenant's drafts. */
const RUNS: readonly (readonly [number, number])[] =
  process.env['GOMQ_LONG'] === '1'
    ? Array.from({ length: 200 }, (_, i) => [i < 120 ? 1 : 3, i + 1])
    : [
        [1, 3],
        [1, 10],
        [1, 13],
        [3, 7],
      ]

test.for(RUNS)(
  'only jobs that need capacity wait in npm run sim -- --shortages --brokers %i --seed %i',
  async ([brokers, seed]) => {
    const { violations, counts } = await simulate({ ...OPTIONS, brokers, seed })
    expect(violations).toEqual([])
    expect(counts['finished']).toBeGreaterThan(200)
  },
)

test("a broker that lets one tenant's drafts hold back the others is found", async () => {
  const { violations } = await simulate({ ...OPTIONS, seed: 13, plant: 'blind-tenants' })
  expect(violations.map(({ invariant }) => invariant)).toContain('no worker idles without need')
})
