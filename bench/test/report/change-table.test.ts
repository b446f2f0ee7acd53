import { expect, test } from 'vitest'
import { parseOptions } from '../../src/options.js'
import { changeTable, comparisonOf } from '../../src/report/change-table.js'

test.each([
  ['a second', [13, 14, 15], 'faster'],
  ['a second', [7, 8, 9], 'slower'],
  ['us', [7, 8, 9], 'faster'],
  ['us', [13, 14, 15], 'slower'],
  ['a second', [12, 20, 30], 'within the noise'],
  ['a second', [1, 2, 10], 'within the noise'],
] as const)('beside 10 to 12 %s, %j is %s', (unit, now, result) => {
  expect(comparisonOf({ name: 'a', unit, before: [10, 11, 12], now: [...now] })).toBe(result)
})

test('the table has the median and the range of each build', () => {
  const runs = { name: 'worker', unit: 'a second' as const, before: [900, 1000, 1200], now: [1900, 2000, 2100] }
  expect(changeTable('abc', [{ ...runs, peakMiB: { before: 90, now: 95 } }])).toContain(
    '| 1,000 (900 to 1,200) | 2,000 (1,900 to 2,100) | 2.00 | faster | 90, now 95 |',
  )
})

test('two builds get five runs each at least', () => {
  expect(parseOptions(['--against', 'abc']).runs).toBe(5)
  expect(() => parseOptions(['--against', 'abc', '--runs', '3'])).toThrow('from 5 on')
})
