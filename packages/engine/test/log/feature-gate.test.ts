import { encodeMsgpack, FEATURE_LEVEL_MAX, type ReadableLevel } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { CommittedState } from '../../src/state/committed-state.js'
import { encodeControlBatch } from '../../src/state/control-record.js'
import { golden } from '../golden/golden-files.js'
import { connected, EngineBench } from '../support/engine-bench.js'

const raised = (bench: EngineBench) => bench.controlRecords().filter(({ kind }) => kind === 'featureLevel')

const need = (bench: EngineBench, level = 2) =>
  bench.engine.commands.needFeatureLevel(level, 'a delayed message', bench.nowMs)

/** The state after a replay of the log. */
function folded(log: readonly Uint8Array[], featureLevelMax?: number): CommittedState {
  const state = new CommittedState(featureLevelMax === undefined ? {} : { featureLevelMax })
  for (const batch of log) state.replay(batch)
  return state
}

test('a log without new features can be read by the first release, including its snapshots', () => {
  const bench = connected()
  bench.sendSubscribe(1, 1, ['#'], { name: 's' })
  bench.publishFrom('a', ['m'], { retain: true, id: 7 })
  bench.putPolicy('a')
  bench.crash()
  expect(raised(bench)).toEqual([])
  expect(folded(bench.log, 1).featureLevel).toBe(1)
  const entries = [...bench.engine.snapshotEntries()]
  const restored = new CommittedState({ featureLevelMax: 1 })
  for (const entry of entries) restored.restore(entry)
  expect(restored.stats).toEqual(folded(bench.log, 1).stats)
})

test('the first use of a feature raises the level once, and later records need not wait for the commit', () => {
  const bench = new EngineBench()
  need(bench)
  need(bench)
  need(bench, 1)
  expect(raised(bench)).toEqual([{ kind: 'featureLevel', level: 2, release: '0.2.0' }])
  expect(bench.engine.stats['featureLevel'], 'it has not committed').toBe(1)
  bench.commitAll()
  expect(bench.engine.stats['featureLevel']).toBe(2)
  bench.crash()
  need(bench)
  expect(raised(bench), 'the next reign knows it').toHaveLength(1)
})

test('a new leader raises the level again if that has not committed', () => {
  const bench = new EngineBench()
  need(bench)
  bench.crash()
  expect([raised(bench).length, bench.engine.stats['featureLevel']]).toEqual([0, 1])
  need(bench)
  bench.commitAll()
  expect(bench.engine.stats['featureLevel']).toBe(2)
})

test('while a broker cannot read the level, its features are refused with the reason, and nothing is stored', () => {
  let readable: ReadableLevel = { level: 1, reason: 'b2 (@gomq/broker 0.1.0) reads up to 1' }
  const bench = new EngineBench({ readableLevel: () => readable })
  const before = bench.log.length
  expect(() => need(bench)).toThrow(
    expect.objectContaining({
      code: 'UNSUPPORTED_FEATURE',
      message: expect.stringMatching(
        /a delayed message needs feature level 2.*b2 \(@gomq\/broker 0\.1\.0\) reads up to 1/,
      ),
    }),
  )
  expect(bench.log.length).toBe(before)
  readable = { level: 2, reason: '' }
  need(bench)
  readable = { level: 1, reason: 'b2 was downgraded' }
  need(bench)
  expect(raised(bench), 'what the log has is not asked for again').toHaveLength(1)
})

test('the level cannot rise above what this version can read', () => {
  const bench = new EngineBench()
  expect(() => need(bench, FEATURE_LEVEL_MAX + 1)).toThrow(/this version reads no higher level/)
})

test('an older version stops at the record, and at a snapshot, and names the release that it needs', () => {
  const bench = new EngineBench()
  need(bench)
  bench.commitAll()
  const refusal = expect.objectContaining({
    code: 'UNSUPPORTED_FORMAT',
    message: expect.stringMatching(
      /feature level 2, and this version reads up to 1; start @gomq\/broker 0\.2\.0 or newer/,
    ),
  })
  expect(() => folded(bench.log, 1)).toThrow(refusal)
  const [first] = bench.engine.snapshotEntries()
  expect(() => new CommittedState({ featureLevelMax: 1 }).restore(first!)).toThrow(refusal)
})

test('a snapshot contains the level in its released format after the record was removed', () => {
  const bench = new EngineBench()
  need(bench)
  bench.commitAll()
  const [first] = bench.engine.snapshotEntries()
  golden.expectBytes('snapshot-entry-feature-level', first!)
  const heard: unknown[] = []
  const state = new CommittedState({ onFeatureLevel: (...what) => heard.push(what) })
  expect(state.restore(golden.readBytes('snapshot-entry-feature-level'))).toBe(1)
  for (const batch of bench.log) state.replay(batch)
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
