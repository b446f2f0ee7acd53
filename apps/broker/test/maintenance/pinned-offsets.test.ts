import type { Offset } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { PINNED_SLICE_OFFSETS } from '../../src/limits.js'
import { gatherPages, gatherPinned } from '../../src/maintenance/pinned-offsets.js'

/**
 * Returns the offsets from `count` - 1 down to 0. The clock advances by `stepMs` with each of them. Also records how
 * many offsets were read between two pauses.
 */
function makeWalk(count: number, stepMs: number) {
  let nowMs = 0
  const slices = [0]
  function* offsets() {
    for (let at = count - 1; at >= 0; at--) {
      nowMs += stepMs
      slices[slices.length - 1]!++
      yield at as Offset
    }
  }
  const scheduler = {
    nowMs: () => Math.floor(nowMs),
    monotonicMs: () => nowMs,
    schedule: (_: number, run: () => void) => {
      slices.push(0)
      queueMicrotask(run)
      return { cancel: () => undefined }
    },
  }
  return { scheduler, slices, offsets: offsets() }
}

describe('retained messages are collected', () => {
  test('in steps of a millisecond, however many there are', async () => {
    const { scheduler, slices, offsets } = makeWalk(10_000, 0.005)
    const pinned = await gatherPinned({ count: 10_000, offsets }, 9000 as Offset, scheduler, () => false)
    expect(pinned!.slice().sort()).toEqual(Float64Array.from({ length: 9000 }, (_, i) => i))
    expect(pinned!.buffer).toBeInstanceOf(SharedArrayBuffer)
    expect(slices.length).toBeGreaterThan(40)
    expect(Math.max(...slices)).toBeLessThan(200 + 64 + 1)
  })

  test('in steps with a limited number if the clock stands still', async () => {
    const { scheduler, slices, offsets } = makeWalk(3 * PINNED_SLICE_OFFSETS, 0)
    await gatherPinned({ count: 0, offsets }, 100 as Offset, scheduler, () => false)
    expect(Math.max(...slices)).toBe(PINNED_SLICE_OFFSETS)
  })

  test('completely, even if more are added meanwhile', async () => {
    const { scheduler, offsets } = makeWalk(1000, 0)
    const pinned = await gatherPinned({ count: 10, offsets }, 1000 as Offset, scheduler, () => false)
    expect(new Set(pinned).size).toBe(1000)
  })

  test('no further when the result is not needed any more', async () => {
    const { scheduler, slices, offsets } = makeWalk(100_000, 0.01)
    expect(await gatherPinned({ count: 100_000, offsets }, 1 as Offset, scheduler, () => slices.length > 3)).toBe(
      undefined,
    )
    expect(slices).toHaveLength(4)
  })
})

test('the pages of output are copied into shared memory in steps, and later changes do not reach the copies', async () => {
  const { scheduler, slices } = makeWalk(0, 0)
  const pageAt = (i: number) => [65_536 * i, new Uint16Array(i % 2 === 0 ? 4096 : 1000).fill(i)] as const
  const pages = Array.from({ length: 100 }, (_, i) => pageAt(i))
  const copies = await gatherPages(pages, scheduler)
  for (const [, words] of pages) words.fill(0)
  expect(copies.map(String)).toEqual(pages.map((_, i) => String(pageAt(i))))
  expect(new Set(copies.map(([, words]) => words.buffer.constructor))).toEqual(new Set([SharedArrayBuffer]))
  expect(slices).toHaveLength(2)
})
