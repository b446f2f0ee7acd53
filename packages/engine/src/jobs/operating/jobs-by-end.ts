import type { JobRows } from '../../state/jobs/job-rows.js'
import type { JobScans, Scan } from './job-scans.js'

/** Where a job stands in a list by end. Jobs that ended in the same millisecond are in the order of adding. */
type Cursor = readonly [rowId: number, endMs: number]

/** A page of ended jobs. */
interface PageByEnd extends Pick<Scan, 'groups' | 'states' | 'isNewestFirst' | 'isWanted'> {
  readonly after: Cursor | undefined
  readonly skip: number
  readonly limit: number
  /** Most jobs that one scan skips, so that no sort holds up the broker. */
  readonly skipMax: number
}

/**
 * Finds a page of jobs in the order of their ends, without an index. It scans the lists and keeps the best jobs so far.
 * Most jobs end in about the order of adding, so the times of most chunks rule them out.
 */
export function findByEnd(scans: JobScans, rows: JobRows, page: PageByEnd, then: (found: Cursor[]) => void): void {
  const { after, skip, skipMax, limit, ...scan } = page
  const step = scan.isNewestFirst ? -1 : 1
  const compare = (a: Cursor, b: Cursor) => step * (a[1] - b[1] || a[0] - b[0])
  const isSkipping = skip > skipMax
  const count = isSkipping ? skipMax : skip + limit
  const best: Cursor[] = []
  let last: Cursor | undefined
  const trim = () => {
    best.sort(compare).splice(count)
    last = best[count - 1]
  }
  const wantsTimes = (earliestMs: number, latestMs: number) => {
    const [from, to] = step === 1 ? [after, last] : [last, after]
    return latestMs >= (from?.[1] ?? 0) && earliestMs <= (to?.[1] ?? earliestMs)
  }
  const visit = (rowId: number) => {
    const cursor: Cursor = [rowId, rows.stepAt(rows.rowOf(rowId)).atMs]
    if ((!after || compare(cursor, after) > 0) && best.push(cursor) === 2 * count) trim()
    return true
  }
  scans.run({ ...scan, after: null, wantsTimes, visit }, () => {
    trim()
    if (isSkipping && last) findByEnd(scans, rows, { ...page, after: last, skip: skip - count }, then)
    else then(best.slice(skip))
  })
}
