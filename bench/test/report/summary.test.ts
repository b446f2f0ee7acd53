import { expect, test } from 'vitest'
import { middleOf } from '../../src/compare.js'
import { clusterTable, summaryTable } from '../../src/report/summary.js'
import { summarize } from '../../src/statistics.js'
import { comparisonOf, figureOf, resultsOf } from '../support/figures.js'
import { rowsOf } from '../support/table-rows.js'

test('a rate stands beside the best peer that syncs and the best that does not, and the relay is no peer', () => {
  const own = figureOf('gomq', 2000, { ratesPerSec: [2500, 1800, 2000] })
  const figures = [figureOf('floor', 9000), own, figureOf('slow', 100), figureOf('fast', 5000)]
  expect(rowsOf(summaryTable(resultsOf([comparisonOf('rate', figures)])))).toEqual([
    [
      'publish many at a time',
      '2,000 messages/s',
      '1,800 to 2,500',
      'slow 100: GoMQ is 20 × better',
      'fast 5,000: GoMQ is 2.5 × worse',
      '-',
    ],
  ])
})

test('no system is called better if the runs of both overlap', () => {
  const own = figureOf('gomq', 2000, { ratesPerSec: [500, 2000, 2500] })
  const figures = [own, figureOf('slow', 600, { ratesPerSec: [550, 600, 700] })]
  expect(rowsOf(summaryTable(resultsOf([comparisonOf('rate', figures)])))[0]![3]).toBe(
    'slow 600: GoMQ is within the noise',
  )
})

test('a peer that is not the best has its figure too', () => {
  const results = resultsOf([comparisonOf('rate', [figureOf('gomq', 3), figureOf('slow', 1), figureOf('fast', 2)])])
  const systems = results.systems.map((system) => ({ ...system, durability: 'none' }))
  expect(rowsOf(summaryTable({ ...results, systems }))[0]!.at(-1)).toBe('slow 1')
})

test('a higher latency is worse, and each percentile is the median of its own runs', () => {
  const run = (system: string, p50Us: number, p99Us: number) =>
    figureOf(system, 10, { workload: 'latency 1000/s', latency: { ...summarize([p50Us]), p99Us } })
  const own = middleOf([run('gomq', 600, 3000), run('gomq', 900, 2000), run('gomq', 500, 1000)], 'p99')
  const results = resultsOf([comparisonOf('p99', [own, run('fast', 200, 200)])])
  expect(rowsOf(summaryTable(results))[1]!.slice(1, 3)).toEqual(['2 ms', '1 to 3'])
  expect(rowsOf(summaryTable(results))[0]).toEqual([
    'median latency at 1,000/s',
    '0.6 ms',
    '0.5 to 0.9',
    '-',
    'fast 0.2: GoMQ is 3 × worse',
    '-',
  ])
})

test('three brokers stand beside one where both were measured', () => {
  const one = figureOf('gomq', 2000)
  expect(rowsOf(clusterTable(resultsOf([comparisonOf('rate', [one, figureOf('gomq-3', 500)])])))).toEqual([
    ['publish many at a time', '500 messages/s', '4 × worse'],
  ])
  expect(clusterTable(resultsOf([comparisonOf('rate', [one])]))).toBe('')
})
