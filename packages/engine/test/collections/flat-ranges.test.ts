import { expect, test } from 'vitest'
import { differenceOf, rangesOf, setRange } from '../../src/collections/flat-ranges.js'

const OFFSETS = [0, 1, 2, 3, 4, 5]
/** Every set of these offsets, as bits. */
const SETS = Array.from({ length: 2 ** OFFSETS.length }, (_, bits) => bits)
const asRanges = (bits: number) => rangesOf(OFFSETS.filter((offset) => bits & (1 << offset)))

test('the difference of ranges is that of their offsets', () => {
  for (const a of SETS)
    expect(SETS.map((b) => differenceOf(asRanges(a), asRanges(b)))).toEqual(SETS.map((b) => asRanges(a & ~b)))
})

test.each([true, false])('setting a range to %s changes only its offsets, and joins neighbours', (isIn) => {
  for (const range of SETS.filter((bits) => asRanges(bits).length === 2))
    for (const bits of SETS) {
      const ranges = asRanges(bits)
      const [from, to] = asRanges(range)
      setRange(ranges, from!, to!, isIn)
      expect(ranges).toEqual(asRanges(isIn ? bits | range : bits & ~range))
    }
})
