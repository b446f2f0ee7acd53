import { expect, test } from 'vitest'
import { DEDUPE_SWEEP_IDS } from '../../../src/limits.js'
import { batchOf } from '../../support/client-batch.js'
import { EngineBench } from '../../support/engine-bench.js'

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

test('the ids of a deleted topic free capacity at once', () => {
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
