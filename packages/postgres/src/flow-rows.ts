import type { Row, Sending } from './entry.js'

/**
 * The places at which rows can be divided so that the jobs of each database transaction stay together. The broker can
 * drop a repeated flow as a whole only if it gets the flow in one transaction.
 *
 * @param later  the database transactions that have more rows after these
 * @returns ascending indexes from 1 to the number of rows
 */
export function cutsBetweenFlows(rows: readonly Row[], later: readonly string[] = []): number[] {
  const lastRows = new Map(rows.map(({ transaction }, i) => [transaction, i]))
  for (const transaction of later) lastRows.set(transaction, rows.length)
  let reach = 0
  return rows.flatMap((row, i) => {
    if (jobOf(row) !== undefined) reach = Math.max(reach, lastRows.get(row.transaction)!)
    return reach <= i ? i + 1 : []
  })
}

/**
 * Divides rows so that no parent shares a part with a child from another database transaction. Such a child is a job
 * in its own right: the broker must not drop it with a parent that is a duplicate.
 */
export function apartFromOthersChildren(rows: Row[]): Row[][] {
  const options = rows.map((row) => jobOf(row)?.options)
  if (!options.some((each) => each?.after && (each.unique ?? each.dedupeId) !== undefined)) return [rows]
  const places = new Map(rows.map((row, i) => [jobOf(row)?.job?.id, i]))
  const parts: Row[][] = []
  let start = 0
  for (const [i, { transaction }] of rows.entries()) {
    const children = [...(options[i]?.after ?? [])].flatMap((id) => places.get(id as string) ?? [])
    const end = 1 + Math.max(-1, ...children.filter((at) => at < i && rows[at]!.transaction !== transaction))
    if (end <= start) continue
    parts.push(rows.slice(start, end))
    start = end
  }
  return [...parts, rows.slice(start)]
}

/** The entry of a row that adds a job. */
export function jobOf({ entry }: Row): Sending | undefined {
  return entry instanceof Error || entry.kind !== 'send' || entry.job === null ? undefined : entry
}
