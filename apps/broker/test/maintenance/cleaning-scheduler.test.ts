import { CommittedState } from '@gomq/engine'
import { type Offset, offset, RETENTION_DEFAULTS } from '@gomq/protocol'
import type { Cleaner, CleaningRules, Log, SurveyResult } from '@gomq/storage'
import { expect, test, vi } from 'vitest'
import { silentLog } from '../../src/broker-log.js'
import { CleaningScheduler, type CleaningSchedulerOptions } from '../../src/maintenance/cleaning-scheduler.js'
import type { TransientPressure } from '../../src/maintenance/transient-pressure.js'

const policy = { ...RETENTION_DEFAULTS, filter: 'a', maxCount: 10 }
const LOG = { highWatermark: 100, logStartOffset: 40, sealedSegments: [], timeBefore: () => 0 }
const NOTHING = {
  removedBytes: 0,
  rewrittenBytes: 0,
  segmentsDropped: 0,
  segmentsRewritten: 0,
  logStartOffset: 0,
  damages: [],
}
const SURVEY = {
  floors: [{ filter: 'a', before: 30 }],
  policies: [
    { filter: 'b', before: 10, wanted: 10, keptBytes: 0, keptCount: 0, goingBytes: 0, goingCount: 0, deadBytes: 0 },
    { filter: 'a', before: 20, wanted: 30, keptBytes: 500, keptCount: 5, goingBytes: 100, goingCount: 1, deadBytes: 7 },
  ],
  damages: [],
} as unknown as SurveyResult

/** Creates `CleaningScheduler` with a cleaner, a log and an engine that record their calls. */
function makeTurns(
  cleaner: Partial<Cleaner> = {},
  options: Partial<CleaningSchedulerOptions> = {},
  isCompacted = false,
) {
  const said: unknown[] = []
  let before = 20
  const errors: unknown[] = []
  const scrubbed: number[] = []
  const policies = {
    doomedBy: () => ({ searchedTo: Number.POSITIVE_INFINITY }),
    handleSurvey: (floors: unknown, version: number) => {
      said.push(['floors', floors, version])
      before = 30
    },
    handleForecast: () => undefined,
    handleScrubbed: (offset: number) => scrubbed.push(offset),
  }
  const turns = new CleaningScheduler({
    log: LOG as unknown as Log,
    cleaner: {
      survey: async (_, rules) => {
        said.push(['survey', rules.rules.map((rule) => rule.before), rules.cleanableTo])
        return SURVEY
      },
      clean: async (_, rules, budgetBytes) => {
        said.push(['clean', rules.rules.map((rule) => rule.before), budgetBytes])
        return { ...NOTHING, removedBytes: 900, rewrittenBytes: 300 } as never
      },
      ...cleaner,
    },
    snapshots: { olderBeginOffset: 60 } as never,
    scheduler: { nowMs: () => 5, monotonicMs: () => 5, schedule: () => ({ cancel: () => undefined }) },
    brokerLog: { ...silentLog, error: (fields) => errors.push(fields) },
    intervalMs: 10,
    segmentBytes: 1000,
    committedState: () =>
      ({
        policies: { values: () => [{ policy: { ...policy, isCompacted }, floor: { before, kept: [] } }], version: 3 },
        retained: { count: 2, offsets: () => [70, 50] },
        pins: { count: 2, offsets: () => [55, 80] },
        groups: { count: 0, openOffsets: () => [], letterOffsets: () => [] },
        erasures: { ranges: new Float64Array(0), erasedAt: 0, scrubAt: 0 },
        delays: { count: 0, offsets: () => [] },
        transient: new CommittedState().transient,
        jobs: {
          pinnedCount: 0,
          pinnedOffsets: () => [],
          outputs: { pinned: { pages: () => [[0, Uint16Array.of(7)]] } },
        },
      }) as never,
    policies: async (run) => run(policies as never, 5),
    handleLogStart: (offset) => said.push(['log start', offset]),
    ...options,
  })
  return { turns, said, errors, scrubbed }
}

test('a run surveys the log, waits for the new floors to commit, cleans by them, and tells the engine where the log begins', async () => {
  const { turns, said } = makeTurns()
  await turns.run()
  expect(said).toEqual([
    ['survey', [20], 60],
    ['floors', SURVEY.floors, 3],
    ['clean', [30], 1000],
    ['log start', 40],
  ])
  expect(turns.stats).toEqual({ cleanedBytes: 900, rewrittenBytes: 300 })
})

test('a run tells the engine how far the files are scrubbed', async () => {
  const { turns, scrubbed } = makeTurns()
  Object.defineProperty(turns.scrubs, 'scrubbedTo', { value: 77 })
  await turns.run()
  expect(scrubbed).toEqual([77])
})

test('the budget falls by rewritten bytes, and rises by appended ones', async () => {
  const { turns, said } = makeTurns()
  await turns.run()
  turns.handleAppended(50)
  await turns.run()
  expect(said).toContainEqual(['clean', [30], 1000 - 300 + 50])
})

test('nothing above the high watermark is cleaned, wherever the older snapshot begins', async () => {
  const seen: CleaningRules[] = []
  const clean: Cleaner['clean'] = async (_, rules) => {
    seen.push(rules)
    return NOTHING as never
  }
  await makeTurns({ clean }, { snapshots: { olderBeginOffset: 140 } as never }).turns.run()
  expect(seen[0]!.cleanableTo).toBe(100)
})

test('cleaning keeps retained messages and those that a group needs below the older snapshot, by the rules from before it read them', async () => {
  const seen: CleaningRules[] = []
  const clean: Cleaner['clean'] = async (_, rules) => {
    seen.push(rules)
    return NOTHING as never
  }
  await makeTurns({ clean }).turns.run()
  expect([...seen[0]!.pinned]).toEqual([50, 55])
  expect(seen[0]!.pinnedPages).toEqual([[0, Uint16Array.of(7)]])
})

test('after a failed run, which is logged, the engine learns where the log begins, and the next run starts from the beginning', async () => {
  let fails = true
  const clean: Cleaner['clean'] = async () => {
    if (fails) throw new Error('EIO')
    return NOTHING as never
  }
  const { turns, said, errors } = makeTurns({ clean })
  await turns.run()
  expect(errors).toHaveLength(1)
  expect(said.at(-1)).toEqual(['log start', 40])
  fails = false
  await turns.run()
  expect(errors).toHaveLength(1)
})

test.each(['survey', 'clean'])('damage that the cleaner finds in its %s is reported', async (step) => {
  const damages = [{ file: 'log/0.log', byte: 5, offset: 7, message: 'it is damaged' }]
  const reported: unknown[] = []
  const cleaner = { [step]: async () => ({ ...NOTHING, ...SURVEY, damages }) }
  await makeTurns(cleaner, { onDamage: (damage) => reported.push(damage) }).turns.run()
  expect(reported).toEqual(damages)
})

test('while the log waits for disk space, messages below the current floors are removed, and no floor is raised', async () => {
  const { turns, said } = makeTurns({}, { policies: () => new Promise(() => undefined) })
  const waiting = turns.run()
  await new Promise((resolve) => setTimeout(resolve, 5))
  expect(said).toEqual([['survey', [20], 60]])
  turns.handleFull(true)
  await waiting
  await turns.run()
  expect(said.slice(1).map((each) => (each as unknown[])[0])).toEqual(['clean', 'log start', 'clean', 'log start'])
  turns.handleFull(false)
  void turns.run()
  await new Promise((resolve) => setTimeout(resolve, 5))
  expect(said.at(-1)).toEqual(['survey', [20], 60])
})

test('a dry run says what would be removed, and changes nothing', async () => {
  const { turns, said } = makeTurns()
  const rules = [{ policy, before: offset(20), kept: [], deletedBefore: offset(0) }]
  expect((await turns.dryRun({ rules, version: 0 })).floors).toContainEqual({ filter: 'a', before: 30 })
  expect(said).toEqual([['survey', [20], 60]])
})

test('after a stop nothing is cleaned, and the cleaner is closed', async () => {
  let closed = 0
  const { turns, said } = makeTurns({ close: async () => void closed++ } as Partial<Cleaner>)
  await turns.stop()
  await turns.run()
  expect([closed, said]).toEqual([1, []])
})

test('on a nearly full disk a run seals the active segment and writes two snapshots after it, once', async () => {
  const said: string[] = []
  const log = { ...LOG, logEndOffset: 100, sealSoon: () => said.push('seal') }
  const snapshots = { olderBeginOffset: 0, newestBeginOffset: 60, renew: async () => {} }
  snapshots.renew = async () => {
    snapshots.olderBeginOffset = snapshots.newestBeginOffset
    snapshots.newestBeginOffset = log.highWatermark
    said.push(`snapshot at ${log.highWatermark}`)
  }
  const moveOn = async () => void log.highWatermark++
  let isLow = false
  const parts = { log: log as never, snapshots: snapshots as never, moveOn, isDiskLow: () => isLow }
  // It has no policy: jobs leave without one.
  const state = new CommittedState()
  const { turns } = makeTurns({}, { ...parts, committedState: () => state })
  await turns.run()
  expect(said).toEqual([])
  isLow = true
  for (let i = 0; i < 3; i++) await turns.run()
  expect(said).toEqual(['seal', 'snapshot at 101', 'snapshot at 102'])
  expect(snapshots.olderBeginOffset).toBeGreaterThan(log.logEndOffset)
})

test('a disk that stays nearly full is cleaned up to its new end when a part of the spare bytes was used', async () => {
  let seals = 0
  const log = { ...LOG, logEndOffset: 100, sealSoon: () => seals++ }
  const snapshots = { olderBeginOffset: 100, newestBeginOffset: 100 }
  const disk = { isDiskLow: () => true, spareBytes: () => 4_000_000 }
  const { turns } = makeTurns({}, { log: log as never, snapshots: snapshots as never, ...disk })
  const counts: number[] = []
  for (let i = 0; i < 4; i++) {
    await turns.run()
    counts.push(seals)
    turns.handleAppended(600_000)
  }
  expect(counts).toEqual([1, 1, 2, 2])
})

test('if the disk is full again before the next run, the log is cleaned up to its new end', async () => {
  const said: string[] = []
  const log = { ...LOG, logEndOffset: 100, sealSoon: () => said.push('seal') }
  const snapshots = { olderBeginOffset: 100, newestBeginOffset: 100, renew: async () => {} }
  snapshots.renew = async () => void (snapshots.olderBeginOffset = log.highWatermark)
  const { turns } = makeTurns({}, { log: log as never, snapshots: snapshots as never, isDiskLow: () => true })
  await turns.run()
  turns.handleDiskSpace()
  log.highWatermark = log.logEndOffset = 200
  await turns.run()
  expect(said).toEqual(['seal', 'seal'])
  expect(snapshots.olderBeginOffset).toBe(200)
})

test('the cleaner is notified of a nearly full disk, and that work leaves its budget alone', async () => {
  const calls: unknown[] = []
  const clean: Cleaner['clean'] = async (_, { isDiskLow }, budgetBytes) => {
    calls.push([isDiskLow, budgetBytes > 0])
    return { ...NOTHING, rewrittenBytes: 1e12 } as never
  }
  const log = { ...LOG, logEndOffset: 0, sealSoon() {} } as never
  const { turns } = makeTurns({ clean }, { log, isDiskLow: () => calls.length === 0 })
  for (let i = 0; i < 2; i++) await turns.run()
  expect(calls).toEqual([
    [true, true],
    [false, true],
  ])
})

test.for([true, false])(
  'the first request to compact up to an applied offset cleans if a policy compacts: %s',
  async (compacts) => {
    const { turns, said } = makeTurns(
      {},
      { log: { ...LOG, tombstones: { compactedTo: 50 } } as unknown as Log },
      compacts,
    )
    const cleaned: boolean[] = []
    for (const offset of [50, 101, 60, 60]) {
      await turns.compactUpTo(offset as never)
      cleaned.push(said.splice(0).some((entry) => String(entry).startsWith('clean')))
    }
    expect(cleaned).toEqual([false, false, compacts, false])
  },
)

test('the cleaner is not called for a log without policies of which nothing is cleanable', async () => {
  const state = new CommittedState()
  const snapshots = { olderBeginOffset: 0 }
  const clean = vi.fn(async () => NOTHING as never)
  const { turns } = makeTurns({ clean }, { snapshots: snapshots as never, committedState: () => state })
  await turns.run()
  expect(clean).not.toHaveBeenCalled()
  snapshots.olderBeginOffset = 60
  await turns.run()
  expect(clean).toHaveBeenCalledOnce()
})

test('the jobs are visited again only after the log, its cleanable part or the number of pins has changed', async () => {
  const state = new CommittedState()
  const visit = vi.spyOn(state.jobs, 'pinnedOffsets')
  const [log, snapshots] = [{ ...LOG, logEndOffset: 100 }, { olderBeginOffset: 60 }]
  const { turns } = makeTurns({}, { log: log as never, snapshots: snapshots as never, committedState: () => state })
  for (const change of [
    () => state.retained.set('a', offset(50)),
    () => log.logEndOffset++,
    () => log.highWatermark++,
    () => snapshots.olderBeginOffset++,
    () => state.retained.clear('a'),
  ]) {
    visit.mockClear()
    change()
    for (let i = 0; i < 3; i++) await turns.run()
    expect(visit).toHaveBeenCalledOnce()
  }
})

test('a disk that presses on transient batches is cleaned at once, and loses the unfinished ones only when it is short', async () => {
  const said: unknown[] = []
  const state = new CommittedState()
  const log = { ...LOG, logEndOffset: 100, sealSoon: () => said.push('seal'), offsetForTime: async () => 50 }
  const snapshots = { olderBeginOffset: 100, newestBeginOffset: 100 }
  const doomedBy = () => ({ searchedTo: Number.POSITIVE_INFINITY })
  const handleSurvey = (before: Offset) => {
    said.push(before)
    state.transient.floor = { before, kept: [] }
  }
  const policies = {
    doomedBy,
    transient: { doomedBy, handleSurvey },
    handleSurvey() {},
    handleForecast() {},
    handleScrubbed() {},
  }
  let pressure: TransientPressure = 'none'
  const { turns, errors } = makeTurns(
    {},
    {
      ...{ log: log as never, snapshots: snapshots as never, committedState: () => state },
      policies: async (run) => run(policies as never, 5),
      transientPressure: () => pressure,
    },
  )
  const under = async (next: TransientPressure) => {
    pressure = next
    turns.reviewPressure()
    await turns.alone(async () => {})
    return said.splice(0)
  }
  expect(await under('tight'), 'there is no such batch').toEqual([])
  state.transient.storedTo = 90
  expect(await under('none')).toEqual([])
  expect(await under('tight')).toEqual([50, 'seal'])
  expect(await under('tight')).toEqual([])
  expect(await under('short')).toEqual([100, 'seal'])
  turns.handleAppended(1_000_000)
  expect(await under('short'), 'all are gone').toEqual([])
  expect(errors).toEqual([])
})
