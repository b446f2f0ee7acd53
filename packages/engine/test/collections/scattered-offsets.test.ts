import { OffsetRanges } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { offsetsOf } from '../../src/collections/flat-ranges.js'
import { ScatteredOffsets } from '../../src/collections/scattered-offsets.js'

const OFFSETS = 6000
const MANY = 300_000

test.each([1, 2, 3, 4])(
  'the set contains the same offsets as plain ranges, after any additions and removals (seed %i)',
  (seed) => {
    const random = new SeededRandom(seed)
    const scattered = new ScatteredOffsets()
    const plain = new OffsetRanges()
    for (let i = 0; i < 12_000; i++) {
      const from = random.below(OFFSETS)
      const to = from + (random.below(50) === 0 ? random.below(OFFSETS) : random.below(3))
      // The number of ranges first grows large and then shrinks to zero.
      if (random.below(12_000) > i) {
        scattered.add(from, to)
        plain.add(from, to)
      } else {
        scattered.remove(from, to)
        plain.remove(from, to)
      }
      if (scattered.min !== plain.min) throw new Error(`after ${i}: ${scattered.min}, and not ${plain.min}`)
      const [start, end] = [random.below(OFFSETS), random.below(2 * OFFSETS)]
      if (i % 50 > 0) continue
      const within = plain.within(start, end)
      expect(scattered.within(start, end)).toEqual(within)
      const count = 1 + random.below(200)
      const reach = [...offsetsOf(within)][count - 1]
      expect(scattered.reach(start, end, count)).toBe(reach === undefined ? end : reach + 1)
    }
    expect(scattered.toArray()).toEqual(plain.toArray())
    scattered.remove(0, 3 * OFFSETS)
    expect([scattered.count, scattered.min, scattered.toArray()]).toEqual([0, undefined, []])
  },
)

// A single sorted list would move half of its ranges for each addition, which would take minutes.
test('the set accepts many separate offsets in any order', () => {
  const random = new SeededRandom(5)
  const scattered = new ScatteredOffsets()
  const added = new Set<number>()
  while (added.size < MANY) {
    const offset = 2 * random.below(1_000_000_000)
    added.add(offset)
    scattered.add(offset, offset + 1)
  }
  expect(scattered.count).toBe(MANY)
  for (const offset of added) scattered.remove(offset, offset + 1)
  expect(scattered.min).toBeUndefined()
})
