import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { DueOffsets } from '../../../src/state/delays/due-offsets.js'

test('offsets are sorted by time, and then by offset, whatever was set, changed and deleted', () => {
  const random = new SeededRandom(3)
  const due = new DueOffsets()
  const twin = new Map<number, number>()
  for (let step = 0; step < 20_000; step++) {
    const offset = random.below(400)
    if (random.chance(0.4)) {
      due.delete(offset)
      twin.delete(offset)
    } else {
      const dueMs = random.below(100)
      due.set(offset, dueMs)
      twin.set(offset, dueMs)
    }
    if (step % 100 > 0) continue
    const expected = [...twin].sort(([a, x], [b, y]) => x - y || a - b)
    expect([...due.earliest()]).toEqual(expected.map(([each]) => each))
    expect([due.count, due.firstMs]).toEqual([twin.size, expected[0]?.[1]])
    expect([...due.ascendingFrom(200)]).toEqual([...twin].filter(([each]) => each >= 200).sort(([a], [b]) => a - b))
    expect(due.dueMsOf(offset)).toBe(twin.get(offset))
  }
})
