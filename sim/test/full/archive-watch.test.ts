import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

/** Seed 3 has erasures. Even seeds remove old objects. */
const SEEDS = process.env['GOMQ_LONG'] === '1' ? Array.from({ length: 200 }, (_, i) => i + 1) : [3]

it.each([1, 3])(
  'with %i brokers and a faulty bucket, a restore gets all that the leader has reported',
  async (brokers) => {
    for (const seed of SEEDS) {
      const { violations, counts } = await simulate({ seed, brokers, steps: 150, crc32, settle, isArchived: true })
      expect(violations.slice(0, 5), `seed ${seed}`).toEqual([])
      expect(counts['restores']).toBeGreaterThan(0)
    }
  },
)
