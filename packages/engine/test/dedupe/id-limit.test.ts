import { expect, test } from 'vitest'
import { DEDUPE_SWEEP_IDS, DEDUPE_TEXT_MAX, DEDUPE_TEXTS_MAX } from '../../src/limits.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'

const HOUR_MS = 3_600_000

function publish(b: EngineBench, dedupeId: string, topic = 'orders'): boolean {
  const call = { dedupeId, dedupeMs: HOUR_MS, isReplacing: false, heldMs: 0, callId: b.requestId() }
  const message = { ...call, batch: batchOf(topic, ['x']) }
  return b.engine.commands.deduplicating.publish(message, undefined, b.nowMs).isDuplicate
}

test('the broker warns once near the limit of ids, and refuses only new ids at it', () => {
  const b = new EngineBench({ dedupeIdsMax: 10 })
  for (let i = 0; i < 7; i++) publish(b, `${i}`)
  b.commitAll()
  expect(b.idWarnings).toEqual([])
  for (let i = 7; i < 10; i++) publish(b, `${i}`)
  expect(b.idWarnings).toEqual([8])
  expect(() => publish(b, 'more')).toThrow(/10 is the limit.*--dedupe-ids-max/)
  b.commitAll()
  expect(b.engine.stats).toMatchObject({ dedupeIds: 10, dedupeIdsMax: 10 })
  expect(publish(b, '3')).toBe(true)
  b.nowMs += 2 * HOUR_MS
  expect(publish(b, 'more')).toBe(false)
})

test('the ids of a deleted topic make room at once', () => {
  const b = new EngineBench({ dedupeIdsMax: 10 })
  for (let i = 0; i < 10; i++) publish(b, `${i}`)
  b.command(({ policies }, nowMs) => policies.deleteTopic('orders', nowMs))
  expect(publish(b, 'more')).toBe(false)
})

test('expired ids are removed in steps, also if no new ones arrive', () => {
  const b = new EngineBench()
  const known = (offset: number) => ({ offset, untilMs: b.nowMs + HOUR_MS, callId: 1 })
  for (let i = 0; i < 3 * DEDUPE_SWEEP_IDS; i++) b.state.dedupeIds.put('orders', `${i}`, known(i), b.nowMs)
  b.nowMs += 2 * HOUR_MS
  b.engine.handleTick(b.nowMs)
  expect(b.engine.stats['dedupeIds']).toBeGreaterThanOrEqual(2 * DEDUPE_SWEEP_IDS)
  for (let i = 0; i < 10; i++) b.engine.handleTick((b.nowMs = b.engine.nextDeadlineMs()!))
  expect(b.engine.stats['dedupeIds']).toBe(0)
})

test('more ids than release 0.3.0 keeps raise the feature level, or are refused while a broker is too old', () => {
  let level = 3
  const b = new EngineBench({ readableLevel: () => ({ level, reason: 'b2 is old' }) })
  publish(b, 'a')
  b.commitAll()
  expect(b.state.featureLevel).toBe(3)
  const long = 'x'.repeat(DEDUPE_TEXT_MAX / 1_000)
  for (let i = 0; i < 1_000; i++)
    b.state.dedupeIds.put(long, `${i}`, { offset: 100 + i, untilMs: b.nowMs + HOUR_MS, callId: 1 }, b.nowMs)
  expect(() => publish(b, 'b')).toThrow(/needs feature level 4.*b2 is old/)
  level = 4
  publish(b, 'b')
  b.commitAll()
  expect([b.state.featureLevel, b.state.dedupeIds.textLength, publish(b, 'a')]).toEqual([4, 0, true])
})

/** A bench with as many ids as a log of level 3 may have. The first ten belong to the offsets from 1000 on. */
function benchAtLevelLimit(firstTenMs: number): EngineBench {
  const b = new EngineBench()
  for (let i = 0; i < DEDUPE_TEXTS_MAX; i++) {
    const known = { offset: 1000 + i, untilMs: b.nowMs + (i < 10 ? firstTenMs : 9 * HOUR_MS), callId: 1 }
    b.state.dedupeIds.put('orders', `${i}`, known, b.nowMs)
  }
  return b
}

function expectRoomForTen(b: EngineBench): void {
  for (let i = 0; i < 10; i++) publish(b, `new ${i}`)
  b.commitAll()
  expect(b.state.featureLevel).toBe(3)
  publish(b, 'one too many')
  b.commitAll()
  expect(b.state.featureLevel).toBe(4)
}

test('expired ids that are not removed yet do not raise the feature level', () => {
  const b = benchAtLevelLimit(HOUR_MS)
  b.nowMs += 2 * HOUR_MS
  expectRoomForTen(b)
})

test('ids that hold only because their messages are delayed do not raise the feature level', () => {
  const b = benchAtLevelLimit(HOUR_MS)
  b.state.delays.apply({ kind: 'delays', due: [1000, 1010, b.nowMs + 9 * HOUR_MS] })
  b.nowMs += 2 * HOUR_MS
  expectRoomForTen(b)
})
