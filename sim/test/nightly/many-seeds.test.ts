import { crc32 } from '@gomq/protocol/node'
import { describe, expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

const first = Number(process.env['GOMQ_FIRST_SEED'] ?? 100)

describe.for([
  { brokers: 1, hasQueue: false, seeds: 20 },
  { brokers: 3, hasQueue: false, seeds: 5 },
  { brokers: 1, hasQueue: true, seeds: 40 },
  { brokers: 3, hasQueue: true, seeds: 15 },
])('with $brokers brokers, and a queue: $hasQueue', ({ seeds, ...options }) => {
  it.for(Array.from({ length: seeds }, (_, i) => first + i))('seed %i breaks no promise', async (seed) => {
    const { violations } = await simulate({ seed, steps: 400, crc32, settle, ...options })
    const flags = `--steps 400 --brokers ${options.brokers} --seed ${seed}${options.hasQueue ? ' --queue' : ''}`
    expect(violations, `npm run sim -- ${flags}`).toEqual([])
  })
})
