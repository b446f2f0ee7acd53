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
  expect(page).toMatch(/all others +\| c0ffee \| 2 x cpu.* v20/)
  expect(page).toMatch(/`cold-backlog` \| decade \| 2 x other.* v26/)
  expect(page?.match(/^At commit.*$/gm)).toEqual(['At commit decade, the version of `slow` was 2.'])
})

test('the README shows the long replay, and names the machine of its own rows', () => {
  const tables = {
    'cold-backlog': replay(40, 'slow'),
    'long-replay': [{ ...replay(70, 'slow')[0]!, messages: 250_000 }],
  }
  const publish = { ...comparisonOf('rate', [figureOf('gomq', 9)]), run: LATER }
  const newer = { ...resultsOf([publish]), tables, tableRuns: { 'cold-backlog': LATER, 'long-replay': LATER } }
  const files = reportFiles(withReplaced(stored, newer))
  expect(files.get('README.md')).toMatch(/\*\*70\*\*.*\n\nEach figure .*\(other, .* has 250,000 messages/)
  expect(files.get('docs/benchmarks/index.md')).toMatch(
    /replay of 250,000 messages +\| +70 .*\n.*replay of a topic +\| +40 /,
  )
})

test('a workload that could not run replaces nothing', () => {
  const tables = { 'cold-backlog': [{ missing: 'no redis-server' }] }
  expect(() => withReplaced(stored, { ...resultsOf([]), tables })).toThrow('no redis-server')
  const failed = comparisonOf('rate', [], [{ workload: 'publish', system: 'gomq', reason: 'failed: timeout' }])
  expect(() => withReplaced(stored, resultsOf([failed]))).toThrow('failed: timeout')
})
