import { measuredCases, REPORTED_TABLES } from './cases.js'
import type { Results } from './results.js'

/** Fewest runs of a published figure. One run says little on a shared machine, and two have no middle. */
export const REPORTED_RUNS_MIN = 3

/**
 * The text of `docs/benchmarks/results.json`. It has only the workloads and systems that the page shows, without
 * profiles, with fractions cut to four digits, and one line for each system and workload.
 */
export function storedText(results: Results): string {
  const repeated = results.comparisons.filter(({ run }) => run.runs >= REPORTED_RUNS_MIN)
  const shown = new Set(measuredCases({ ...results, comparisons: repeated }).map(({ comparison }) => comparison))
  const comparisons = repeated.filter((each) => shown.has(each)).map((each) => ({ ...each, profiles: [] }))
  const measured = new Set(comparisons.flatMap(({ figures }) => figures.map(({ system }) => system)))
  const systems = results.systems.filter(({ name }) => measured.has(name))
  const reported = (byTable: Readonly<Record<string, unknown>>) =>
    JSON.stringify(Object.fromEntries(Object.keys(REPORTED_TABLES).map((name) => [name, byTable[name]])))
  const lines = (items: readonly object[]) => items.map((item) => JSON.stringify(item, shortened)).join(',\n')
  return [
    `{"generatedBy":"npm run bench -- --report","tables":${reported(results.tables)},`,
    `"tableRuns":${reported(results.tableRuns)},"systems":[`,
    lines(systems),
    '],"comparisons":[',
    lines(comparisons),
    ']}\n',
  ].join('\n')
}

function shortened(_key: string, value: unknown): unknown {
  return typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(4)) : value
}
