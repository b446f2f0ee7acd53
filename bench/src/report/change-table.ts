import { median } from '../statistics.js'
import { grouped } from './table.js'

/** With fewer runs of each build, their ranges are often apart by chance: with three, in one case of ten. */
export const AGAINST_RUNS_MIN = 5

/** The results of one case with two builds. */
export interface CaseRuns {
  readonly name: string
  /** A rate, or a time. */
  readonly unit: 'a second' | 'us'
  readonly before: number[]
  readonly now: number[]
  /** The server's highest resident memory in any run. */
  readonly peakMiB: { before: number; now: number }
}

/** A change is beyond the noise if every run of one build is better than every run of the other. */
export function comparisonOf({
  unit,
  before,
  now,
}: Omit<CaseRuns, 'peakMiB'>): 'faster' | 'slower' | 'within the noise' {
  const isHigher = Math.min(...now) > Math.max(...before)
  if (!isHigher && Math.max(...now) >= Math.min(...before)) return 'within the noise'
  return isHigher === (unit === 'a second') ? 'faster' : 'slower'
}

/** The medians and ranges of both builds, as a table in Markdown. */
export function changeTable(commit: string, cases: readonly CaseRuns[]): string {
  const cell = (values: readonly number[]) =>
    `${grouped(median(values))} (${grouped(Math.min(...values))} to ${grouped(Math.max(...values))})`
  const rows = cases.map((each) => {
    const ratio = (median(each.now) / median(each.before)).toFixed(2)
    const memory = each.peakMiB.now === 0 ? '-' : `${grouped(each.peakMiB.before)}, now ${grouped(each.peakMiB.now)}`
    return [`${each.name} (${each.unit})`, cell(each.before), cell(each.now), ratio, comparisonOf(each), memory]
  })
  const head = ['case', commit, 'this checkout', 'ratio', 'change', 'server MiB']
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |\n`).join('')
}
