import { isOpen, isWaiting, type Row } from './row.js'

/**
 * Whether a job waits for itself, through children and through the keys and names that exclusive jobs keep.
 * @param keepers  the jobs that keep their keys and names
 * @param isBefore  compares the places of two jobs in the queue
 */
export function waitsForItself(
  start: Row,
  all: readonly Row[],
  keepers: readonly Row[],
  isBefore: (a: Row, b: Row) => boolean,
): boolean {
  // A dead job may be retried.
  const rows = all.filter((row) => isOpen(row) || row.state === 'dead')
  const flowOf = (root: Row) => reachedFrom([root], (row) => rows.filter(({ id }) => row.after?.includes(id)))
  const keepersOf = (row: Row, what: 'key' | 'unique') =>
    keepers.filter((each) => row[what] !== undefined && each[what] === row[what])
  const against = (row: Row, what: 'key' | 'unique') => {
    const lenders = keepersOf(row, what).filter((keeper) => flowOf(keeper).has(row))
    return keepersOf(row, what).filter((keeper) => lenders.every((by) => by.exclusiveNumber! < keeper.exclusiveNumber!))
  }
  const throughKeyQueue = (row: Row) => {
    const queued = row.queued ?? row.oldPlace
    const isBorrowed = against(row, 'key').length < keepersOf(row, 'key').length
    return rows
      .filter((other) => row.key !== undefined && other.key === row.key && other !== row && isWaiting(other))
      .filter((other) => against(other, 'key').length <= against(row, 'key').length)
      .filter((other) => against(other, 'unique').length > 0 && (!queued || isBefore(other, { ...row, queued })))
      .flatMap((other) => against(other, 'unique'))
      .filter((keeper) => isBorrowed || !flowOf(keeper).has(row))
  }
  const awaitedBy = (row: Row) => [
    ...rows.filter(({ id }) => row.after?.includes(id)),
    ...[...against(row, 'key'), ...against(row, 'unique'), ...throughKeyQueue(row)],
  ]
  return reachedFrom(awaitedBy(start), awaitedBy).has(start)
}

function reachedFrom(first: readonly Row[], next: (row: Row) => readonly Row[]): ReadonlySet<Row> {
  const reached = new Set(first)
  for (const row of reached) for (const other of next(row)) reached.add(other)
  return reached
}
