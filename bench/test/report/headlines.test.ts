import { expect, test } from 'vitest'
import { withHeadlines } from '../../src/report/headlines.js'
import type { Results } from '../../src/report/results.js'
import { comparisonOf, figureOf, resultsOf } from '../support/figures.js'
import { rowsOf } from '../support/table-rows.js'

const README = 'A\n<!-- begin: npm run bench -- --reprint -->\nstale\n<!-- end -->\nB\n'

test('the best figure of a row is bold also if GoMQ loses, and a broker without a result borrows none', () => {
  const [many, one] = [{ workload: 'add 1000' }, { workload: 'everyday warm' }]
  const results = resultsOf([
    comparisonOf('rate', [
      figureOf('gomq', 1_234_567, many),
      figureOf('slow', 45_678, many),
      figureOf('fast', 98_765, many),
    ]),
    comparisonOf('rate', [
      figureOf('gomq', 2000, { ...one, ratesPerSec: [2100, 1500, 2000] }),
      figureOf('fast', 8000, one),
    ]),
  ])
  const after = withHeadlines(README, results)
  expect(after).toMatch(/^A\n[\s\S]*that syncs \| best other that does not[\s\S]*median of 3 short runs[\s\S]*\nB\n$/)
  expect(after).not.toContain('stale')
  expect(tableOf(results)).toEqual([
    ['jobs: 1,000 concurrent producers', '**1,200,000**', '1,200,000 to 1,200,000', '46,000 slow', '99,000 fast'],
    ['jobs: one producer and a worker in one process', '2,000', '1,500 to 2,100', '-', '**8,000** fast'],
  ])
})

test('a README without the markers is refused', () => {
  expect(() => withHeadlines('A', resultsOf([]))).toThrow('the README has no line')
})

test('a row names the fastest peer of each kind, and never the relay', () => {
  const figures = [figureOf('floor', 90), figureOf('gomq', 50), figureOf('slow', 10), figureOf('quick', 20)]
  const results = resultsOf([comparisonOf('rate', figures)])
  const quick = { ...results.systems.find(({ name }) => name === 'slow')!, name: 'quick' }
  expect(tableOf({ ...results, systems: [...results.systems, quick] })).toEqual([
    ['messages: publish many at a time', '**50**', '50 to 50', '20 quick', '-'],
  ])
})

test('the rows on network and restart come from their own tables, and a tie is bold twice', () => {
  const tables = {
    network: [
      { work: 'one producer', gomq: 1, slow: 2 },
      { work: 'ten producers', gomq: 1190, slow: 1210 },
    ],
    'cold-backlog': [
      { work: 'replay of a topic', gomq: 60, beside: 'slow', theirs: 400 },
      { work: 'replay of a topic', gomq: 60, beside: 'fast', theirs: 170 },
      { work: 'plain jobs', gomq: 18 },
    ],
  }
  expect(tableOf({ ...resultsOf([comparisonOf('rate', [])]), tables })).toEqual([
    ['jobs: 10 producers over a simulated network', '**1,200**', '-', '**1,200** slow', '-'],
    ['jobs: run a backlog after a restart', '**18**', '-', '-', '-'],
    ['messages: replay a backlog after a restart', '60', '-', '**400** slow', '170 fast'],
  ])
})

function tableOf(results: Results): string[][] {
  const lines = withHeadlines(README, results).match(/^\|.*$/gm)!
  return rowsOf(lines.join('\n'))
}
