import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

/** Pairs of brokers and seed. With the even seeds `keep` frees the disk, and with the odd ones an operator. */
const RUNS: readonly (readonly [number, number])[] =
  process.env['GOMQ_LONG'] === '1'
    ? Array.from({ length: 100 }, (_, i) => [i < 60 ? 1 : 3, i + 1])
    : [
        [1, 1],
        [1, 2],
        [3, 3],
        [3, 4],
      ]

test.for(RUNS)(
  'a full disk has a way out in npm run sim -- --flood --brokers %i --seed %i',
  async ([brokers, seed]) => {
    const { violations, counts } = await simulate({ steps: 0, hasFlood: true, crc32, settle, brokers, seed })
    expect(violations).toEqual([])
    expect(counts['finished']).toBe(300)
    expect(counts['refusedMs'], 'the disk was full').toBeGreaterThan(0)
  },
)
