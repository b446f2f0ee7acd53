import {
  appendTimeMsOf,
  encodeMsgpack,
  epoch,
  FEATURE_LEVEL_MAX,
  GomqError,
  type Offset,
  stampLeader,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test, vi } from 'vitest'
import { needFeatureLevel } from '../../src/context/feature-gate.js'
import { CommittedState } from '../../src/state/committed-state.js'
import { type ControlRecord, decodeControlBatch, encodeControlBatch } from '../../src/state/control-record.js'
import { golden } from '../golden/golden-files.js'
import { EngineBench } from '../support/engine-bench.js'
import { QueueBench, queueJob } from '../support/queue-bench.js'

const RAISE = { kind: 'featureLevel', level: 11, release: '0.11.0' } as const
const LEVEL_2 = { kind: 'featureLevel', level: 2, release: '0.2.0' } as const

const raised = (bench: EngineBench) => bench.controlRecords().filter(({ kind }) => kind === 'featureLevel')

/** A log with one batch of these records, appended at `atMs`. */
function logOf(records: readonly ControlRecord[], atMs = 1_000_000): Uint8Array[] {
  const batch = encodeControlBatch(records, atMs, crc32)
  stampLeader(batch, 0 as Offset, epoch(1), atMs)
  return [batch]
}

/** The state after a replay of the log. */
function folded(log: readonly Uint8Array[], featureLevelMax?: number): CommittedState {
  const state = new CommittedState(featureLevelMax === undefined ? {} : { featureLevelMax })
  for (const batch of log) state.replay(batch)
  return state
}

/** A leader whose log a crash has emptied, and whose first records have not committed. */
function starting(): EngineBench {
  const bench = new EngineBench({ isRaised: false })
  bench.highWatermark = 0
  bench.crash({ commits: false })
  return bench
}

test('a leader raises a new log to level 11 in its first batch, and inherits nothing', () => {
  const bench = new EngineBench({ isRaised: false })
  expect(bench.log.map(decodeControlBatch)).toEqual([[expect.objectContaining({ kind: 'epochStart' }), RAISE]])
  expect(bench.engine.stats['featureLevel']).toBe(11)
  expect(bench.state.inheritance.hasTime(bench.nowMs)).toBe(false)
})

test('a leader raises an older log once, whatever the other brokers can read, and inherits its entries', () => {
  const readableLevel = vi.fn(() => ({ level: 1, reason: 'b2 is absent' }))
  const bench = new EngineBench({ isRaised: false, log: logOf([LEVEL_2]), readableLevel })
  bench.crash()
  expect(raised(bench)).toEqual([LEVEL_2, RAISE])
  expect(readableLevel).not.toHaveBeenCalled()
  expect([0, 1].map((offset) => bench.state.inheritance.hasOffset(offset))).toEqual([true, false])
})

test('clients are refused until the raise has committed, and the next leader repeats a raise that was lost', () => {
  const bench = starting()
  bench.sendConnect(1, 'c')
  expect([bench.takeRefusal(1), bench.state.featureLevel]).toEqual(['NO_LEADER', 1])
  bench.crash()
  expect([raised(bench), bench.state.featureLevel]).toEqual([[RAISE], 11])
})

test('a full disk does not stop the raise', () => {
  const bench = starting()
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'the disk is full'))
  bench.commitAll()
  expect([bench.engine.isLeading, bench.state.featureLevel]).toEqual([true, 11])
})

test('the raise does not hide an outage from the next leader', () => {
  const old = new EngineBench()
  old.connect(1, 'c')
  old.subscribe(1, 1, ['a'], { name: 's' })
  old.lose(1)
  const bench = new EngineBench({ isRaised: false, log: old.log, nowMs: old.nowMs + 600_000 })
  const first = bench.log[old.log.length]!
  expect(decodeControlBatch(first)[1]).toEqual(RAISE)
  expect(appendTimeMsOf(first)).toBe(old.nowMs)
})

test('a feature above the level of the log raises it once, unless a broker cannot read the level', () => {
  const appended: ControlRecord[] = []
  const queue = {
    featureLevel: 1,
    raiseFeatureLevel: (level: number) => ({ ...LEVEL_2, level: (queue.featureLevel = level) }),
    appendControl: (records: readonly ControlRecord[]) => void appended.push(...records),
  }
  const need = (level: number) =>
    needFeatureLevel({ queue, options: { readableLevel: () => ({ level, reason: 'b2 is held' }) } }, 2, 'a feature', 0)
  expect(() => need(1)).toThrow(
    expect.objectContaining({
      code: 'UNSUPPORTED_FEATURE',
      message: expect.stringMatching(/a feature needs feature level 2.*b2 is held/),
    }),
  )
  expect(appended).toEqual([])
  for (const readable of [2, 2, 1]) need(readable)
  expect(appended).toEqual([LEVEL_2])
})

test('the level cannot rise above what this version can read', () => {
  const { engine, nowMs } = new EngineBench()
  expect(() => engine.commands.needFeatureLevel(FEATURE_LEVEL_MAX + 1, 'a feature', nowMs)).toThrow(
    /this version reads no higher level/,
  )
})

test('an older version stops at the record, and at a snapshot, and names the release that it needs', () => {
  const bench = new EngineBench({ isRaised: false })
  const refusal = expect.objectContaining({
    code: 'UNSUPPORTED_FORMAT',
    message: expect.stringMatching(
      /feature level 11, and this version reads up to 10; start @gomq\/broker 0\.11\.0 or newer/,
    ),
  })
  expect(() => folded(bench.log, 10)).toThrow(refusal)
  const [first] = bench.engine.snapshotEntries()
  expect(() => new CommittedState({ featureLevelMax: 10 }).restore(first!)).toThrow(refusal)
})

test('a snapshot contains the level in its released format after the record was removed', () => {
  const log = logOf([LEVEL_2])
  const [first] = folded(log).entries(1)
  golden.expectBytes('snapshot-entry-feature-level', first!)
  const heard: unknown[] = []
  const state = new CommittedState({ onFeatureLevel: (...what) => heard.push(what) })
  expect(state.restore(golden.readBytes('snapshot-entry-feature-level'))).toBe(1)
  for (const batch of log) state.replay(batch)
  expect([state.featureLevel, heard]).toEqual([2, [[2, '0.2.0']]])
  expect([...state.entries(1000)][0]).toEqual(first)
})

test('the level never falls, even if records are applied twice', () => {
  const state = new CommittedState({ featureLevelMax: 5 })
  const level = (number: number) =>
    encodeControlBatch([{ kind: 'featureLevel', level: number, release: 'r' }], 1, crc32)
  for (const [applied, expected] of [
    [3, 3],
    [2, 3],
    [5, 5],
    [3, 5],
  ] as const) {
    state.replay(level(applied))
    expect(state.featureLevel).toBe(expected)
  }
  expect(state.restore(encodeMsgpack([16, 4, 'r']))).toBe(1)
  expect(state.featureLevel).toBe(5)
})

test("a job's own maxInterruptions needs level 13, and a producer's default does not", () => {
  const bench = new QueueBench()
  const levelAfter = (job: ReturnType<typeof queueJob>) => {
    bench.answerTo(bench.sendAdd([job]))
    return bench.engine.stats['featureLevel']
  }
  expect(levelAfter(queueJob(0, { settings: { maxInterruptions: 0 } }))).toBeLessThan(13)
  expect(levelAfter(queueJob(1, {}, { maxInterruptions: 0 }))).toBe(13)
})
