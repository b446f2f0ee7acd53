import assert from 'node:assert/strict'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { OffsetNumbers } from '../../../src/state/offset-numbers.js'

const sorted = (entries: Iterable<[number, number]>) => [...entries].sort(([a], [b]) => a - b)

test.each([1, 2, 3, 4])(
  'the map has the same content as a plain one, with few or many entries in a page (seed %i)',
  (seed) => {
    const random = new SeededRandom(seed)
    const numbers = new OffsetNumbers()
    const plain = new Map<number, number>()
    // Offsets of two pages, which fill up and become empty again, and some far away.
    const offset = () => random.pick([0, 0, 0, 7_000_000_000]) + random.below(1500)
    for (let step = 0; step < 20_000; step++) {
      const at = offset()
      const isFilling = step % 10_000 < 5_000
      if (random.chance(isFilling ? 0.8 : 0.1)) {
        assert.equal(numbers.set(at, step), !plain.has(at))
        plain.set(at, step)
      } else assert.equal(numbers.delete(at), plain.delete(at))
      if (numbers.get(at) !== plain.get(at) || numbers.size !== plain.size)
        throw new Error(`step ${step}, offset ${at}`)
      if (step % 100 > 0) continue
      assert.deepEqual(sorted(numbers), sorted(plain))
      const from = offset()
      const to = from + random.below(3000)
      assert.equal(numbers.countIn(from, to), [...plain.keys()].filter((one) => one >= from && one < to).length)
      assert.deepEqual(
        [...numbers.ascendingFrom(from)],
        sorted(plain).filter(([one]) => one >= from),
      )
    }
    numbers.clear()
    expect([numbers.size, [...numbers.keys()]]).toEqual([0, []])
  },
)

test.each([1, 2, 3, 4])('a range can be removed from it without any other change (seed %i)', (seed) => {
  const random = new SeededRandom(seed)
  // Offsets of adjacent pages, and others that are millions of offsets away.
  const offset = () => random.pick([0, 0, 3_000_000, 7_000_000_000]) + random.below(5000)
  for (let round = 0; round < 10; round++) {
    const plain = new Map(Array.from({ length: random.pick([3, 2000]) }, (_, i) => [offset(), i]))
    const numbers = new OffsetNumbers()
    for (const [at, value] of plain) numbers.set(at, value)
    const from = random.pick([0, offset(), 1024])
    const to = random.pick([from, offset(), 2048, Number.POSITIVE_INFINITY])
    const isTaken = ([at]: [number, number]) => at >= from && at < to
    const taken = numbers.take(from, to)
    const left = [...plain].filter((entry) => !isTaken(entry))
    expect([sorted(numbers), numbers.size]).toEqual([sorted(left), left.length])
    expect([sorted(taken), taken.size]).toEqual([sorted([...plain].filter(isTaken)), plain.size - left.length])
    // Afterwards, the two maps work independently.
    for (const [at] of plain) if (!numbers.delete(at) && !taken.delete(at)) throw new Error(`${at} is in none of them`)
    expect([numbers.size, taken.size]).toEqual([0, 0])
  }
})

test('an iteration returns every entry that exists from its beginning to its end, whatever else changes meanwhile', () => {
  const random = new SeededRandom(5)
  const numbers = new OffsetNumbers()
  for (let offset = 0; offset < 3000; offset++) numbers.set(offset, offset)
  const seen = new Set<number>()
  for (const [offset] of numbers) {
    seen.add(offset)
    const other = random.below(3000)
    if (other % 50 > 0) numbers.delete(other)
    numbers.set(3000 + random.below(3000), 1)
  }
  for (let offset = 0; offset < 3000; offset += 50) expect(seen.has(offset)).toBe(true)
})

test('an iteration returns entries that were removed and added again while their page became small', () => {
  const numbers = new OffsetNumbers()
  for (let offset = 0; offset < 200; offset++) numbers.set(offset, offset)
  for (let offset = 0; offset < 168; offset++) numbers.delete(offset)
  const walk = numbers.keys()
  const seen = [walk.next().value]
  numbers.delete(199)
  numbers.set(199, 1)
  expect([...seen, ...walk]).toContain(199)
})

test.each([1, 500])('the keys of a range come in order and without its end, if they are %i apart', (step) => {
  const numbers = new OffsetNumbers()
  const keys = Array.from({ length: 10_000 / step }, (_, i) => i * step)
  for (const key of keys.toReversed()) numbers.set(key, 0)
  for (const [from, to] of [
    [0, 500],
    [1, 501],
    [500, 9_000],
    [7, 7],
    [9_000, 30_000],
  ] as const)
    expect(numbers.keysIn(from, to)).toEqual(keys.filter((key) => key >= from && key < to))
})
