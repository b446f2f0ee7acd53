import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import { type Counts, ErasureProgram } from './support/erasure-program.js'

// Brokers publish, work, clean, erase, crash and are restored, with an archive whose limits are small.
//
//   GOMQ_LONG=1    500 seeds
//   GOMQ_SEED=7    only this seed, with all its steps if it fails

const { GOMQ_LONG, GOMQ_ROUNDS } = process.env
const ROUNDS = Number(GOMQ_ROUNDS ?? (GOMQ_LONG ? 500 : 20))
/** Seeds that have found a fault. */
const FOUND_SEEDS = [82, 112, 135, 155, 287]
const SEEDS = seedsOf(1, ROUNDS, FOUND_SEEDS)

/** What must have happened, so that a pass means something. */
const COVERED = [
  ...['objects joined', 'object rewritten', 'base stored', 'base rewritten', 'base expired', 'work: dead', 'scrub'],
  ...['erase a key', 'erase offsets', 'go on with an erasure', 'restore a moment', 'go on from a restore', 'crash'],
]

test('a restore equals the broker at that moment less what was erased, and no erased byte is left', async () => {
  const counts: Counts = {}
  const failed: number[] = []
  for (const seed of SEEDS) {
    const program = new ErasureProgram(seed, counts)
    await program.run().catch((error: Error) => {
      failed.push(seed)
      console.error(`GOMQ_SEED=${seed}: ${error.message}`)
      if (SEEDS.length > 1) return
      console.error(program.trace.join('\n'))
      throw error
    })
  }
  if (GOMQ_LONG) console.log(`${SEEDS.length} seeds, ${failed.length} failed`, counts)
  expect(failed).toEqual([])
  if (SEEDS.length >= 20) expect(COVERED.filter((event) => counts[event] === undefined)).toEqual([])
})
