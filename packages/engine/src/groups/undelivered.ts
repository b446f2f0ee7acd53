import { baseOffsetOf, presentRanges, recordCountOf } from '@gomq/protocol'
import { GROUP_OPEN_RANGES_MAX, READ_BYTES_MAX, STORED_READS_MAX } from '../limits.js'
import type { GroupReadsPort } from './group-reads.js'

/** The messages of one priority that were not handed out. */
interface Backlog {
  /** No message from this offset on was handed out. */
  readonly position: number
  wants(topic: string): boolean
}

/**
 * Finds the messages below `end` that were not handed out, for a group whose levels are at different positions.
 * @param then  gets half-open ranges of offsets; undefined: there are too many, or the log cannot be read
 */
export function findUndelivered(
  read: GroupReadsPort['read'],
  backlogs: readonly Backlog[],
  end: number,
  then: (ranges: readonly number[] | undefined) => void,
): void {
  const ranges: number[] = []
  let readsLeft = STORED_READS_MAX
  const readOn = (at: number, from: number): void => {
    const backlog = backlogs[at]
    if (backlog === undefined) return then(ranges)
    if (from >= end) return readOn(at + 1, backlogs[at + 1]?.position ?? end)
    if (readsLeft-- === 0 || ranges.length > GROUP_OPEN_RANGES_MAX) return then(undefined)
    read(from, READ_BYTES_MAX, backlog.wants, (result) => {
      if ('error' in result) return then(undefined)
      for (const batch of result.batches) {
        const base = baseOffsetOf(batch)
        const last = Math.min(recordCountOf(batch), end - base)
        const first = Math.max(0, from - base)
        if (first < last) for (const position of presentRanges(batch, first, last)) ranges.push(base + position)
      }
      readOn(at, result.nextOffset)
    })
  }
  readOn(0, backlogs[0]?.position ?? end)
}
