import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import { type CleaningCounts, CleaningProgram } from './support/cleaning-program.js'
import { type Counts, FOUND_CLEANING_SEEDS, FOUND_SEEDS, SegmentProgram } from './support/segment-program.js'

const LONG = process.env['GOMQ_LONG']
/** Number of programs of a long run, set by GOMQ_PROGRAMS. */
const PROGRAMS = LONG ? Number(process.env['GOMQ_PROGRAMS'] ?? 20_000) : undefined
const SEGMENT_PROGRAMS = PROGRAMS ?? 120
const CLEANING_PROGRAMS = PROGRAMS ?? 100
const FAILURES_MAX = 10

/**
 * Seeds of cleaning programs that have once found an error; they always run. Errors found by earlier versions of these
 * programs have their own tests. In zeroed-ahead.test.ts: zeros are removed from a full disk without a sync. In
 * log-recovery-start.test.ts: the process is killed after a failed sync, before it writes the `sync-failed` marker.
 */
const FOUND_PROGRAMS: readonly number[] = [31_390, 40_106, 41_307, 41_934, 200_113]

test(`a log on a disk that loses unsynced data keeps everything acknowledged and invents nothing (${SEGMENT_PROGRAMS} programs)`, async () => {
  const counts: Counts = { crashes: 0, insideOperations: 0, truncations: 0, cleanings: 0, advances: 0 }
  const seeds = seedsOf(1, SEGMENT_PROGRAMS, [...FOUND_SEEDS, ...FOUND_CLEANING_SEEDS])
  await runAll(seeds, (seed) => new SegmentProgram(seed, counts).run())
  if (seeds.length < SEGMENT_PROGRAMS) return
  expect(counts.insideOperations).toBeGreaterThan(SEGMENT_PROGRAMS / 4)
  expect(counts.cleanings).toBeGreaterThan(SEGMENT_PROGRAMS / 4)
  console.log(`opfuzz: ${seeds.length} programs of the log, ${JSON.stringify(counts)}`)
})

test(`a log with changing policies, cleanings and snapshots on a disk that fails, fills and crashes keeps its state and all records that must stay (${CLEANING_PROGRAMS} programs)`, async () => {
  const counts: CleaningCounts = {
    crashes: 0,
    kills: 0,
    closes: 0,
    faults: 0,
    failedLogs: 0,
    truncations: 0,
    turns: 0,
    dropped: 0,
    rewritten: 0,
    gone: 0,
    snapshots: 0,
    olderTaken: 0,
    refused: 0,
    policies: 0,
    floors: 0,
  }
  const seeds = seedsOf(1, CLEANING_PROGRAMS, FOUND_PROGRAMS)
  await runAll(seeds, (seed) => new CleaningProgram(seed, counts).run()).finally(() =>
    console.log(`opfuzz: ${seeds.length} programs of everything, ${JSON.stringify(counts)}`),
  )
  if (seeds.length >= 100)
    for (const count of Object.values(counts)) expect(count).toBeGreaterThan(CLEANING_PROGRAMS / 50)
})

/** Runs all programs. A long run reports several failing seeds, a short one stops at the first. */
async function runAll(seeds: readonly number[], run: (seed: number) => Promise<void>): Promise<void> {
  const failures: Error[] = []
  for (const seed of seeds) {
    try {
      await run(seed)
    } catch (error) {
      const text = error instanceof Error ? error.stack : String(error)
      failures.push(new Error(`GOMQ_SEED=${seed}: ${text}`, { cause: error }))
      if (!LONG || failures.length === FAILURES_MAX) break
      console.log(`GOMQ_SEED=${seed}: ${text}`)
    }
  }
  if (failures.length > 0) throw failures[0]
}
