import type { Results } from './results.js'

type Rows = NonNullable<Results['tables'][string]>

/** For each interface of the workload `features`: its number of rows, and their worst figures. */
export function byInterface(rows: Rows): Rows {
  return Array.from(
    Map.groupBy(rows, (row) => String(row['through'])),
    ([through, own]) => ({
      through,
      features: String(own.length),
      'highest ratio': Math.max(...own.map((row) => Number(row['ratio']))),
      'longest pause ms': Math.max(...own.map((row) => Number(row['pause ms']) || 0)),
    }),
  )
}

/** The rows that pass a bound, with the columns that show it. */
export function overBounds(rows: Rows): Rows {
  return rows
    .filter((row) => row['too high'])
    .map((row) => ({
      feature: `${row['scenario']}: ${row['work']} (${row['through']})`,
      size: row['size']!,
      ratio: row['ratio']!,
      'pause ms': row['pause ms']!,
    }))
}
