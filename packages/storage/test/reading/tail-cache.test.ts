import { baseOffsetOf, type Offset } from '@gomq/protocol'
import { countAlive } from '@gomq/test-support/garbage'
import { describe, expect, test } from 'vitest'
import { TailCache, unpinned } from '../../src/reading/tail-cache.js'
import { stampedBatch } from '../support/stamped-batch.js'

const batchAt = (baseOffset: number, records = 2) => stampedBatch({ baseOffset, records })

function basesFrom(cache: TailCache, offset: number): number[] {
  const bases: number[] = []
  cache.from(offset as Offset, (batch) => bases.push(baseOffsetOf(batch)) > 0)
  return bases
}

describe('the tail cache', () => {
  test('keeps the newest batches up to its limit of bytes, and always the last one', () => {
    const bytes = batchAt(0).byteLength
    const cache = new TailCache(3 * bytes)
    expect(cache.startOffset).toBeUndefined()
    for (let base = 0; base < 20; base += 2) cache.add(batchAt(base))
    expect([cache.startOffset, cache.bytes]).toEqual([14, 3 * bytes])
    cache.add(batchAt(20, 500))
    expect(basesFrom(cache, 0)).toEqual([20])
    expect(new TailCache(0).startOffset).toBeUndefined()
  })

  test('returns batches from the one that contains the offset', () => {
    const cache = new TailCache(1_000_000)
    for (let base = 0; base < 20; base += 2) cache.add(batchAt(base))
    expect(basesFrom(cache, 13)).toEqual([12, 14, 16, 18])
    expect(basesFrom(cache, 20)).toEqual([])
  })

  test('can drop everything from an offset on', () => {
    const cache = new TailCache(1_000_000)
    for (let base = 0; base < 10; base += 2) cache.add(batchAt(base))
    cache.truncate(4 as Offset)
    expect([basesFrom(cache, 0), cache.bytes]).toEqual([[0, 2], 2 * batchAt(0).byteLength])
    cache.truncate(0 as Offset)
    expect([cache.startOffset, cache.bytes]).toEqual([undefined, 0])
  })

  test('frees the memory of dropped batches', async () => {
    const cache = new TailCache(1)
    const refs: WeakRef<Uint8Array>[] = []
    for (let base = 0; base < 100; base++) {
      const batch = batchAt(base, 1)
      refs.push(new WeakRef(batch))
      cache.add(batch)
    }
    expect(await countAlive(refs)).toBeLessThan(10)
    expect(cache.startOffset).toBe(99)
  })

  test('copies a batch that comes from a much larger buffer', () => {
    const buffer = new Uint8Array(1000)
    expect(unpinned(buffer.subarray(0, 499)).buffer.byteLength).toBe(499)
    expect(unpinned(buffer.subarray(0, 500)).buffer).toBe(buffer.buffer)
    expect(unpinned(Buffer.from(buffer.buffer, 0, 10)).byteOffset).toBe(0)
  })
})
