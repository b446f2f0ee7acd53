import { expect, test } from 'vitest'
import { withHeadlines } from '../../src/report/headlines.js'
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
  expect(after).toMatch(/^A\n[\s\S]*\| +slow \| +fast † \|[\s\S]*median of 3 short runs[\s\S]*\nB\n$/)
  expect(after).not.toContain('stale')
  expect(rowsOf(after.match(/^\|.*$/gm)!.join('\n'))).toEqual([
    ['1,000 concurrent producers (jobs/s)', '**1,200,000**', '1,200,000 to 1,200,000', '46,000', '99,000'],
    ['one producer and a worker in one process (jobs/s)', '2,000', '1,500 to 2,100', '-', '**8,000**'],
  ])
})

test('a README without the markers is refused', () => {
  expect(() => withHeadlines('A', resultsOf([]))).toThrow('the README has no line')
})

test('over a network the higher rate is bold, and in recovery the shorter time', () => {
  const results = resultsOf([comparisonOf('rate', [figureOf('gomq', 9, { workload: 'add 1000' })])])
  const tables = {
    network: [{ work: 'ten producers', gomq: 900, 'bullmq-always': 1200 }],
    recovery: [
      { killed: 'broker', system: 'gomq', seconds: 1 },
      { killed: 'worker', system: 'gomq', seconds: 0.3 },
      { killed: 'worker', system: 'bullmq-always', seconds: 0.6 },
    ],
  }
  const rows = rowsOf(
    withHeadlines(README, { ...results, tables })
      .match(/^\|.*$/gm)!
      .join('\n'),
  )
  expect(rows.slice(1).map(([, own]) => own)).toEqual(['900', '**0.3**'])
})
