import { expect, test } from 'vitest'
import { DiskWaits } from '../../src/maintenance/disk-waits.js'

/** The current and the longest wait after each sample of `[asked, done, nowMs]`. */
function waitsOf(...samples: [number, number, number][]): string {
  const waits = new DiskWaits()
  return samples
    .map(([asked, done, nowMs]) => {
      waits.check({ asked, done }, nowMs)
      return `${waits.currentMs}/${waits.longestMs}`
    })
    .join(' ')
}

test('neither an idle disk nor a busy one that makes progress waits', () => {
  expect(waitsOf([1, 1, 0], [1, 1, 10], [5, 1, 20], [9, 2, 30], [9, 3, 40])).toBe('0/0 0/0 0/0 0/0 0/0')
})

test('a long wait is remembered until three quick ones follow, or for ten minutes', () => {
  expect(waitsOf([1, 0, 0], [2, 0, 7], [2, 2, 8], [3, 3, 9], [4, 4, 10], [5, 5, 11])).toBe('0/0 7/7 0/7 0/7 0/7 0/0')
  expect(waitsOf([1, 0, 0], [1, 0, 7], [1, 1, 8], [1, 1, 600_007], [1, 1, 600_008])).toBe('0/0 7/7 0/7 0/7 0/0')
})

test('a hang that is over counts in full only if it recurs', () => {
  expect(waitsOf([1, 0, 0], [1, 0, 60_000], [2, 1, 61_000], [2, 1, 81_000], [2, 2, 82_000])).toBe(
    '0/0 60000/60000 0/5000 20000/20000 0/20000',
  )
})
