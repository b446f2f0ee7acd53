import { expect, test } from 'vitest'
import { reportFiles } from '../../src/report/report-files.js'
import { withReplaced } from '../../src/report/runs.js'
import { comparisonOf, figureOf, RUN, resultsOf } from '../support/figures.js'

const LATER = {
  ...RUN,
  machine: { ...RUN.machine, commit: 'decade', node: 'v26', cpu: 'other' },
  versions: { slow: '2', fast: '1' },
}
const replay = (gomq: number, beside: string) => [{ work: 'replay of a topic', gomq, beside, theirs: 10 }]
const awaited = { ...comparisonOf('rate', [figureOf('gomq', 7, { workload: 'awaited' })]), workload: 'awaited' }
const stored = {
  ...resultsOf([comparisonOf('rate', [figureOf('gomq', 5), figureOf('slow', 2), figureOf('fast', 3)]), awaited]),
  tables: { 'cold-backlog': replay(20, 'fast') },
  tableRuns: { 'cold-backlog': RUN },
}

test('a replaced workload keeps no peer of the earlier run, and the other workloads stay', () => {
  const publish = { ...comparisonOf('rate', [figureOf('gomq', 9)]), run: LATER }
  expect(withReplaced(stored, resultsOf([publish]))).toEqual({ ...stored, comparisons: [awaited, publish] })
})

test('the pages show a replaced table, and say where it was measured', () => {
  const newer = {
    ...resultsOf([]),
    tables: { 'cold-backlog': replay(40, 'slow') },
    tableRuns: { 'cold-backlog': LATER },
  }
  const files = reportFiles(withReplaced(stored, newer))
  expect(files.get('README.md')).toMatch(/\*\*40\*\*.* 10 slow +\| +- .*\n\n.*measured separately/)
  const page = files.get('docs/benchmarks/index.md')
  expect(page).toMatch(/Most come .* c0ffee, on 2 x cpu .* v20/)
  expect(page).toMatch(/`cold-backlog` come .* decade, on 2 x other .* v26.* µs\. The version of `slow` was 2\.\n/)
})

test('a workload that could not run replaces nothing', () => {
  const tables = { 'cold-backlog': [{ missing: 'no redis-server' }] }
  expect(() => withReplaced(stored, { ...resultsOf([]), tables })).toThrow('no redis-server')
  const failed = comparisonOf('rate', [], [{ workload: 'publish', system: 'gomq', reason: 'failed: timeout' }])
  expect(() => withReplaced(stored, resultsOf([failed]))).toThrow('failed: timeout')
})
