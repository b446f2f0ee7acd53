import { encodeMsgpack, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { PRODUCER_KEPT_MS, PRODUCERS_CROWDED_SHARE, PRODUCERS_LIMIT } from '../../src/limits.js'
import { type BatchShape, batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'

/** Number of producers above which idle ones are forgotten early. */
const CROWDED = PRODUCERS_CROWDED_SHARE * PRODUCERS_LIMIT

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

/** Sends a batch on the given connection, which is opened first if needed. Returns the answer. */
function send(bench: EngineBench, connectionId: number, shape: BatchShape): string {
  if (!bench.sent.has(connectionId)) bench.connect(connectionId, null)
  bench.take(connectionId)
  bench.publish(connectionId, 'a', ['m'], shape)
  const answer = bench.take(connectionId).at(-1)
  bench.sent.set(connectionId, [])
  return answer?.type === PacketType.ERROR ? answer.code : answer?.type === PacketType.PUBACK ? 'stored' : 'nothing'
}

/** A producer has stored three batches. It was then idle for more than seven days, so the engine has forgotten it. */
function forgotten(): { bench: EngineBench; first: BatchShape; stored: number } {
  const bench = new EngineBench()
  const first = { id: 7, packedMs: bench.nowMs }
  for (const sequence of [0, 1, 2]) expect(send(bench, 1, { ...first, sequence })).toBe('stored')
  bench.cut(1)
  bench.pass(8 * DAY_MS)
  expect(bench.engine.stats['producers']).toBe(0)
  return { bench, first, stored: bench.dataBatches().length }
}

describe('a batch of a forgotten producer', () => {
  test('is refused with OUTCOME_UNKNOWN if it is sent again, whether it is the first or a later one', () => {
    const { bench, first, stored } = forgotten()
    for (const sequence of [0, 1, 2]) expect(send(bench, 2, { ...first, sequence })).toBe('OUTCOME_UNKNOWN')
    expect(bench.dataBatches()).toHaveLength(stored)
  })

  test('is also refused after a restart, from a snapshot or from the log', () => {
    const { bench, first, stored } = forgotten()
    const entries = [...bench.engine.snapshotEntries()]
    bench.crash()
    expect(send(bench, 2, first)).toBe('OUTCOME_UNKNOWN')
    const other = new EngineBench()
    for (const entry of entries) other.engine.restoreEntry(entry)
    other.nowMs = bench.nowMs
    expect(other.engine.stats['producers']).toBe(0)
    expect(send(other, 2, first)).toBe('OUTCOME_UNKNOWN')
    expect(bench.dataBatches()).toHaveLength(stored)
  })

  test('is also refused with a later epoch on another connection', () => {
    const { bench, first, stored } = forgotten()
    expect(send(bench, 2, first)).toBe('OUTCOME_UNKNOWN')
    expect(send(bench, 3, { ...first, epoch: 1 })).toBe('OUTCOME_UNKNOWN')
    expect(bench.dataBatches()).toHaveLength(stored)
  })

  test('is also refused after an hour, if there are very many producers', () => {
    const bench = new EngineBench()
    const packedMs = bench.nowMs
    expect(send(bench, 1, { id: 7, packedMs })).toBe('stored')
    bench.pass(PRODUCER_KEPT_MS + 1)
    for (let id = 100; id < 100 + CROWDED; id++)
      bench.engine.restoreEntry(encodeMsgpack([1, id, 1, 1, bench.nowMs, id + 1000, [0, id + 1000, id + 1001]]))
    expect(send(bench, 1, { id: 8, packedMs: bench.nowMs })).toBe('stored')
    const stored = bench.dataBatches().length
    expect(send(bench, 1, { id: 7, packedMs })).toBe('OUTCOME_UNKNOWN')
    expect(bench.dataBatches()).toHaveLength(stored)
  })
})

describe('a new producer, after others were forgotten,', () => {
  test('is accepted at once, even if its clock is wrong by days', () => {
    const { bench } = forgotten()
    let id = 100
    for (const skewMs of [0, -3 * DAY_MS, 30 * DAY_MS])
      expect(send(bench, 2, { id: id++, packedMs: bench.nowMs + skewMs })).toBe('stored')
  })

  test('without a clock is refused once, and accepted when it sends the batch with the next epoch', () => {
    const { bench } = forgotten()
    expect(send(bench, 2, { id: 100, packedMs: 0 })).toBe('OUTCOME_UNKNOWN')
    expect(send(bench, 2, { id: 100, packedMs: 0 })).toBe('OUTCOME_UNKNOWN')
    expect(send(bench, 2, { id: 100, packedMs: 0, epoch: 1 })).toBe('stored')
    expect(send(bench, 2, { id: 100, packedMs: 0, epoch: 1, sequence: 1 })).toBe('stored')
  })

  test('is accepted on a shared connection, where every batch is new', () => {
    const { bench } = forgotten()
    bench.connect(5, null, {}, true)
    expect(send(bench, 5, { id: 200, packedMs: bench.nowMs })).toBe('stored')
  })
})

test('the will of an old connection is published, whichever producers were forgotten meanwhile', () => {
  const bench = new EngineBench()
  bench.connect(1, 'c', { will: batchOf('w', ['gone'], { id: 9, packedMs: bench.nowMs }) })
  expect(send(bench, 2, { id: 7, packedMs: bench.nowMs })).toBe('stored')
  for (let hours = 0; hours < 8 * 24; hours++) {
    bench.pass(HOUR_MS)
    bench.packet(1, { type: PacketType.PINGREQ, requestId: 1 })
  }
  expect(bench.engine.stats['producers']).toBe(0)
  const stored = bench.dataBatches().length
  bench.lose(1)
  expect(bench.dataBatches()).toHaveLength(stored + 1)
})
