import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import type { EngineContext } from '../../../src/context/engine-context.js'
import { SortedJobs } from '../../../src/job-table/sorted-jobs.js'
import { JobScans, type Scan } from '../../../src/jobs/operating/job-scans.js'
import type { JobAttributes } from '../../../src/state/jobs/job.js'

const JOBS = 20_000
const ROW_IDS = Array.from({ length: JOBS }, (_, rowId) => rowId)
const ATTRIBUTES = { topic: 't' } as JobAttributes

/** Scans jobs with the {@link KEYS}, each in the queue that `queueOf` gives. Two of three are wanted. */
function scan(queueOf: (rowId: number) => number, more: Partial<Scan> = {}) {
  const lists = new Map<string, SortedJobs>()
  for (const rowId of ROW_IDS)
    lists.getOrInsertComputed(String(queueOf(rowId)), () => new SortedJobs()).add(rowId, ATTRIBUTES)
  const jobs = { states: { listOf: (group: string) => lists.get(group) } }
  const context = { jobs, options: { limits: { groupMessagesPerTurn: 1000 } }, turns: { wake() {} } }
  const scans = new JobScans(context as unknown as EngineContext)
  const [visited, looksByTurn] = [[] as number[], [0]]
  const isWanted = (rowId: number) => {
    looksByTurn[looksByTurn.length - 1]!++
    return rowId % 3 > 0
  }
  const all = { groups: [...lists.keys()], states: ['queued'], after: null, isNewestFirst: false } as const
  let hasEnded = false
  scans.run(
    { ...all, isWanted, visit: (rowId) => visited.push(rowId) !== more.limit, ...more },
    () => (hasEnded = true),
  )
  while (!hasEnded) {
    looksByTurn.push(0)
    scans.handleWake()
  }
  return { visited, looksByTurn }
}

const random = new SeededRandom(1)
const SHAPES: readonly [string, (rowId: number) => number][] = [
  ['one queue', () => 0],
  ['200 queues that were filled one after another', (rowId) => Math.floor(rowId / 100)],
  ['200 queues that were filled in turn', (rowId) => rowId % 200],
  ['a long queue among short ones', (rowId) => (rowId % 50 === 0 ? random.below(100) : -1)],
]

test.for(SHAPES)('a scan of %s visits each wanted job in order, and looks at few jobs twice', ([, queueOf]) => {
  const wanted = ROW_IDS.filter((rowId) => rowId % 3 > 0)
  for (const isNewestFirst of [false, true]) {
    const { visited, looksByTurn } = scan(queueOf, { isNewestFirst })
    expect(visited).toEqual(isNewestFirst ? wanted.toReversed() : wanted)
    expect(Math.max(...looksByTurn)).toBeLessThanOrEqual(2000)
    expect(looksByTurn.reduce((sum, looks) => sum + looks)).toBeLessThan(1.5 * JOBS)
  }
})

test.for(SHAPES)('a page of %s comes at once', ([, queueOf]) => {
  const { visited, looksByTurn } = scan(queueOf, { limit: 50, after: 777, isWanted: () => true })
  expect([visited, looksByTurn.length]).toEqual([ROW_IDS.slice(778, 828), 1])
})
