import { expect, test } from 'vitest'
import { BatchMemory } from '../../../src/session/publishing/batch-memory.js'

test('batches get zeroed bytes of their own, and small ones keep at most 32 KiB in memory', () => {
  const { allocate } = new BatchMemory()
  const sizes = Array.from({ length: 200 }, (_, i) => 1 + ((i * 613) % 5000))
  const batches = sizes.map((bytes, i) => allocate(bytes).map((zero) => zero + i))
  const filled = sizes.map((bytes, i) => {
    const batch = allocate(bytes)
    expect(batch.every((byte) => byte === 0)).toBe(true)
    return batch.fill(i)
  })
  expect(filled.map((batch, i) => Buffer.compare(batch, batches[i]!))).toEqual(sizes.map(() => 0))
  const blocks = new Set(filled.map(({ buffer }) => buffer))
  expect(blocks.size).toBeLessThan(sizes.length / 3)
  expect(Math.max(...[...blocks].map(({ byteLength }) => byteLength))).toBe(32 * 1024)
})
