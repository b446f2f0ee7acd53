import type { Run } from '../compare.js'
import type { Results } from './results.js'

/**
 * The stored results, with the workloads of a newer run in place of theirs. A workload is replaced with all its
 * systems, so that no figure stands beside one of another run.
 *
 * @throws Error  if a workload has failed or lacks a program, and would leave a gap in place of figures
 */
export function withReplaced(stored: Results, newer: Results): Results {
  const faults = [
    ...newer.comparisons
      .flatMap(({ gaps }) => gaps.map(({ reason }) => reason))
      .filter((each) => each.startsWith('failed:')),
    ...Object.values(newer.tables).flatMap((rows) => rows.flatMap((row) => row['missing'] ?? row['failed'] ?? [])),
  ]
  if (faults.length > 0) throw new Error(`the report stays as it is: ${faults.join('; ')}`)
  const replaced = new Set(newer.comparisons.map(({ workload }) => workload))
  const known = new Set(stored.systems.map(({ name }) => name))
  return {
    systems: [...stored.systems, ...newer.systems.filter(({ name }) => !known.has(name))],
    comparisons: [...stored.comparisons.filter(({ workload }) => !replaced.has(workload)), ...newer.comparisons],
    tables: { ...stored.tables, ...newer.tables },
    tableRuns: { ...stored.tableRuns, ...newer.tableRuns },
  }
}

/**
 * The runs behind the results, each with its workloads. The run with the most comes first.
 * @param only  the workloads that count; all by default
 */
export function runsOf(
  { comparisons, tableRuns }: Results,
  only?: readonly string[],
): { run: Run; workloads: string[] }[] {
  const measured = [...comparisons.map(({ workload, run }) => [workload, run] as const), ...Object.entries(tableRuns)]
  const runs = new Map<string, { run: Run; workloads: string[] }>()
  for (const [workload, run] of measured) {
    if (only?.includes(workload) === false) continue
    const key = JSON.stringify(run)
    runs.set(key, { run, workloads: [...(runs.get(key)?.workloads ?? []), workload] })
  }
  return [...runs.values()].sort((a, b) => b.workloads.length - a.workloads.length)
}
