import { expect, test } from 'vitest'
import {
  BUSY_SHARE_MAX,
  FULL_ROUND_BATCHES,
  LONELY_BUSY_SHARE_MAX,
  QUICK_SYNC_SAMPLES,
  QUICK_SYNCS_PER_CHECK,
} from '../../src/limits.js'
import { QuickSyncs } from '../../src/node/quick-syncs.js'

const IDLE = () => 0
const BUSY = () => BUSY_SHARE_MAX + 0.01

function measured(...tookMs: number[]): QuickSyncs {
  const syncs = new QuickSyncs()
  for (const ms of tookMs) syncs.handleSynced(ms, 1, IDLE)
  return syncs
}

function repeated(count: number, ms: number): number[] {
  return Array<number>(count).fill(ms)
}

test('a disk counts as quick only after enough syncs', () => {
  expect(measured(...repeated(QUICK_SYNC_SAMPLES - 1, 0.1)).isQuick).toBe(false)
  expect(measured(...repeated(QUICK_SYNC_SAMPLES, 0.1)).isQuick).toBe(true)
})

test('the shortest sync counts, because longer ones may be caused by a busy machine', () => {
  expect(measured(...repeated(QUICK_SYNC_SAMPLES - 1, 30), 0.4).isQuick).toBe(true)
})

test('a disk with only slow syncs never counts as quick', () => {
  expect(measured(...repeated(100 * QUICK_SYNC_SAMPLES, 0.6)).isQuick).toBe(false)
})

test('a rare sync of a few milliseconds leaves the next ones on the event loop', () => {
  const syncs = measured(...repeated(QUICK_SYNC_SAMPLES, 0.1))
  for (let i = 0; i < 10 * QUICK_SYNCS_PER_CHECK; i++) {
    syncs.handleSynced(i % QUICK_SYNCS_PER_CHECK === 0 ? 9 : 1.9, 1, IDLE)
    expect(syncs.isQuick).toBe(true)
  }
})

test.each([[[]], [[4, 0.1, 4]]])(
  'after slow syncs the next ones run in the pool, until the disk is quick: %j',
  (before) => {
    const syncs = measured(...repeated(QUICK_SYNC_SAMPLES, 0.1), ...before)
    expect(syncs.isQuick).toBe(true)
    syncs.handleSynced(before.length === 0 ? 10.1 : 2.1, 1, IDLE)
    expect(syncs.isQuick).toBe(false)
    for (const ms of repeated(QUICK_SYNC_SAMPLES, 20)) syncs.handleSynced(ms, 1, IDLE)
    expect(syncs.isQuick, 'a disk that stayed slow').toBe(false)
    for (const ms of repeated(QUICK_SYNC_SAMPLES, 0.1)) syncs.handleSynced(ms, 1, IDLE)
    expect(syncs.isQuick).toBe(true)
  },
)

test('a busy event loop leaves syncs to the thread pool, which runs them at the same time', () => {
  const syncs = new QuickSyncs()
  for (const ms of repeated(10 * QUICK_SYNC_SAMPLES, 0.1)) syncs.handleSynced(ms, 1, BUSY)
  expect(syncs.isQuick).toBe(false)
  for (const ms of repeated(QUICK_SYNC_SAMPLES, 0.1)) syncs.handleSynced(ms, 1, IDLE)
  expect(syncs.isQuick).toBe(true)
})

test('a busy event loop runs syncs of many batches itself, and leaves those of few batches to the thread pool', () => {
  const after = (batches: number, busyShare: number) => {
    const syncs = measured(...repeated(QUICK_SYNC_SAMPLES, 0.1))
    for (const ms of repeated(QUICK_SYNCS_PER_CHECK - 1, 0.1)) syncs.handleSynced(ms, batches, () => busyShare)
    expect(syncs.isQuick, 'not looked yet').toBe(true)
    syncs.handleSynced(0.1, batches, () => busyShare)
    return syncs.isQuick
  }
  expect(after(1, LONELY_BUSY_SHARE_MAX)).toBe(true)
  expect(after(1, LONELY_BUSY_SHARE_MAX + 0.01)).toBe(false)
  expect(after(FULL_ROUND_BATCHES - 1, 0.9)).toBe(false)
  expect(after(FULL_ROUND_BATCHES, 1)).toBe(true)
})
