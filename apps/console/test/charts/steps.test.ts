import { expect, test } from 'vitest'
import { fitted, inSteps, stacked } from '../../src/charts/steps.js'

test('a long sample fills several steps, short ones share one, and unknown ones do not count as zero', () => {
  const samples = {
    times: [10_000, 20_000, 40_000, 42_000, 50_000, 55_000, 60_000],
    series: [[null, 1, 2, 10, 5, null, 3]],
  }
  expect(fitted(inSteps(samples))).toEqual({
    times: [10_000, 20_000, 30_000, 40_000, 50_000],
    series: [[1, 2, 2, 6, 3]],
  })
})

test('an hour has a step for each minute', () => {
  const times = Array.from({ length: 360 }, (_, at) => 10_000 * (at + 1))
  expect(inSteps({ times, series: [times.map((_, at) => at % 2)] }).series).toEqual([Array(60).fill(0.5)])
})

test('failures stand on the successes, and no failure has no bar', () => {
  expect(
    stacked([
      [5, 5, null],
      [1, 0, 2],
    ]),
  ).toEqual([
    [5, 5, null],
    [6, 0, 2],
  ])
})
