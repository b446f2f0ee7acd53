import { readFileSync } from 'node:fs'
import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

const LONG = process.env['GOMQ_LONG'] === '1'
/** Seed 2 has groups, 4 a schedule, 6 delayed messages, 8 tenants, and 1 jobs. */
const SEEDS = LONG ? Array.from({ length: 3_000 }, (_, i) => i + 1) : [1, 2, 4, 6, 8]

/** Seeds that once failed: a number, and then what failed. They were found without an operator. */
const kept = readFileSync(new URL('../../seeds.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => /^\d/.test(line))
  .map((line) => Number.parseInt(line, 10))

async function run(seed: number, steps = 150, isGoverned = true) {
  const { violations, trace, traceHash } = await simulate({ seed, steps, crc32, settle, isGoverned })
  const message = `seed ${seed}: ${JSON.stringify(violations.slice(0, 5))}\n${trace.slice(-20).join('\n')}`
  expect(violations, message).toEqual([])
  return traceHash
}

it('a broker keeps its promises over crashes, cuts, stalls, full disks, restarts, take-overs and policies', async () => {
  const hashes: number[] = []
  for (const seed of SEEDS) hashes.push(await run(seed))
  expect(await run(1), 'the same seed gives the same run').toBe(hashes[0])
  expect(hashes[1], 'another seed gives another run').not.toBe(hashes[0])
})

it('open jobs are checked whenever the engine is at rest', async () => {
  const { violations, counts } = await simulate({ seed: 7, steps: 150, crc32, settle, isGoverned: true })
  expect([violations, counts['jobs']! > 20, counts['rests']! > 100]).toEqual([[], true, true])
})

it('the will of a client is published even if the client never learned that the broker had accepted its connection', async () => {
  const faults = ['half-open', 'stall', 'disk-full', 'cut', 'slow-disk']
  const { violations } = await simulate({ seed: 9120, steps: 400, crc32, settle, faults })
  expect(violations).toEqual([])
})

it('seeds that once found a bug find none', async () => {
  for (const seed of LONG ? kept : kept.slice(0, 2)) await run(seed, 400, false)
})
