import { readFileSync } from 'node:fs'
import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

const LONG = process.env['GOMQ_LONG'] === '1'
const upTo = (last: number) => Array.from({ length: last }, (_, i) => i + 1)
/** The seeds for each number of brokers. Seed 8 has groups, most of them with tenants. */
const SEEDS = { 3: LONG ? upTo(1_000) : [8], 5: upTo(LONG ? 334 : 1) }
const STEPS = LONG ? 1_200 : 160

/** Seeds that once failed: seed, brokers and steps, and then what failed. */
const kept = readFileSync(new URL('../../cluster-seeds.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => /^\d/.test(line))
  .map((line) => line.split(' ').slice(0, 3).map(Number) as [number, number, number])

async function run(seed: number, brokers: number, steps: number, isGoverned = true) {
  return simulate({ seed, steps, brokers, crc32, settle, isGoverned })
}

async function expectSound(seed: number, brokers: number, steps: number, isGoverned = true) {
  const { violations, trace, counts } = await run(seed, brokers, steps, isGoverned)
  const message = `seed ${seed}: ${JSON.stringify(violations.slice(0, 5))}\n${trace.slice(-20).join('\n')}`
  expect(violations, message).toEqual([])
  // Everything was inspected after each event.
  expect(counts['inspections']).toBeGreaterThanOrEqual(counts['events']!)
  return counts
}

it('the same seed gives the same run of a cluster, and another seed another run', async () => {
  const first = await run(7, 3, 20)
  expect((await run(7, 3, 20)).traceHash).toBe(first.traceHash)
  expect((await run(9, 3, 20)).traceHash).not.toBe(first.traceHash)
})

it('a cluster keeps its promises over crashes, pauses, partitions, wiped disks and a failing coordinator', async () => {
  let acked = 0
  let publishes = 0
  for (const brokers of [3, 5] as const)
    for (const seed of SEEDS[brokers]) {
      const counts = await expectSound(seed, brokers, STEPS, seed % 3 !== 0)
      acked += counts['ok']!
      publishes += counts['ok']! + counts['info']!
    }
  // A run in which few publishes succeed proves nothing.
  expect(acked / publishes).toBeGreaterThan(0.4)
})

it('a cluster that is upgraded during the run gets the new feature level when all brokers can read it, and no broker stops', async () => {
  for (const seed of upTo(LONG ? 200 : 1)) {
    const options = { seed, steps: STEPS, brokers: 3, crc32, settle, isUpgraded: true }
    const { violations, trace } = await simulate(options)
    expect(violations, `seed ${seed}: ${trace.slice(-20).join('\n')}`).toEqual([])
    expect(trace.length).toBeGreaterThan(0)
  }
})

if (LONG)
  it('seeds of a cluster that once found a bug find none', async () => {
    for (const [seed, brokers, steps] of kept) await expectSound(seed, brokers, steps)
  })
