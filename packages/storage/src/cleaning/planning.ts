import type { Offset } from '@gomq/protocol'
import {
  CLEANED_ALWAYS_SHARE,
  CLEANED_BELOW_SHARE,
  CLEANED_ON_LOW_DISK_SHARE,
  MERGED_FACTOR,
  MERGED_SMALL_SHARE,
  SEGMENT_SPAN_MAX,
} from '../limits.js'
import type { SegmentView } from '../segment/segment.js'

/** A segment that may be cleaned, and how much of it is live. */
export interface WeighedSegment {
  readonly segment: SegmentView
  /** Size of its batches. The file of a cleaned segment has a header before its first batch, which is not counted. */
  readonly batchBytes: number
  /** Size of its live data. An estimate if only some messages of a batch are live; 0 only if nothing is live. */
  readonly liveBytes: number
  /** Whether `liveBytes` was computed with the rules of this cycle. */
  readonly isFresh: boolean
  /** Whether it must be rewritten, because this cycle is a scrub and the segment holds removed messages. */
  readonly isScrubbed?: boolean
  /** Whether its disk is nearly full. */
  readonly isDiskLow?: boolean
  /** A damaged segment is neither cleaned nor merged, so its neighbours cannot be merged across it. */
  readonly isDamaged?: boolean
}

/** What a cleaning cycle will do. */
export interface CleaningPlan {
  /** New start of the log; undefined if it does not move. */
  readonly dropTo: Offset | undefined
  readonly dropped: readonly SegmentView[]
  /**
   * Groups of neighbouring segments. Each group becomes one segment; the group with the smallest live share comes
   * first.
   */
  readonly groups: readonly (readonly SegmentView[])[]
}

/**
 * Plans a cleaning cycle.
 *
 * - Leading segments without live data are dropped. Nothing is written for this.
 * - A segment that is less than half live is rewritten if the budget allows it. Below 5 %, it is always rewritten.
 * - On a nearly full disk, a segment below 90 % is always rewritten.
 * - A scrub rewrites every segment that holds a removed message.
 * - A rewritten segment is merged with its neighbours, up to `segmentBytes`. A neighbour is merged if it would be
 *   rewritten anyway, or if it is small compared to the rewritten data. So a log with little live data has few files,
 *   and each byte is merged only a few times.
 *
 * @param segments      the segments that may be cleaned, oldest first, from the log's start on
 * @param budgetBytes   how many bytes may be written
 * @param segmentBytes  largest size of a segment
 */
export function planCleaning(
  segments: readonly WeighedSegment[],
  budgetBytes: number,
  segmentBytes: number,
): CleaningPlan {
  let first = 0
  while (first < segments.length && segments[first]!.isFresh && segments[first]!.liveBytes === 0) first++
  const dropped = segments.slice(0, first).map(({ segment }) => segment)
  const groups = groupsOf(segments.slice(first), segmentBytes).sort((a, b) => shareOf(a) - shareOf(b))
  let left = budgetBytes
  const chosen: (readonly SegmentView[])[] = []
  for (const group of groups) {
    const bytes = liveBytesOf(group)
    if (bytes > left && !group.some(isAlwaysCleaned)) continue
    left -= bytes
    chosen.push(group.map(({ segment }) => segment))
  }
  return { dropTo: dropped.at(-1)?.endOffset, dropped, groups: chosen }
}

function groupsOf(segments: readonly WeighedSegment[], segmentBytes: number): WeighedSegment[][] {
  const groups: WeighedSegment[][] = []
  let free = 0
  for (let at = 0; at < segments.length; at++) {
    if (!isCandidate(segments[at]!)) continue
    let from = at
    let to = at + 1
    const joins = (next: WeighedSegment | undefined, group: WeighedSegment[]) =>
      next !== undefined && mayJoin(next, group, segmentBytes)
    for (;;) {
      const group = segments.slice(from, to)
      if (joins(segments[to], group)) to++
      else if (from > free && joins(segments[from - 1], group)) from--
      else break
    }
    groups.push(segments.slice(from, to))
    free = to
    at = to - 1
  }
  return groups
}

function mayJoin(next: WeighedSegment, group: readonly WeighedSegment[], segmentBytes: number): boolean {
  const live = liveBytesOf(group)
  if (next.isDamaged) return false
  if (next.liveBytes + live > segmentBytes || !fitTogether([next, ...group])) return false
  return isCandidate(next) || next.liveBytes <= Math.max(MERGED_FACTOR * live, MERGED_SMALL_SHARE * segmentBytes)
}

/** Whether the offsets and times of the segments fit into the columns of one index. */
function fitTogether(group: readonly WeighedSegment[]): boolean {
  const views = group.map(({ segment }) => segment)
  const offsets = Math.max(...views.map((view) => view.endOffset)) - Math.min(...views.map((view) => view.baseOffset))
  const times = views.filter((view) => view.lastTimeMs > 0).sort((a, b) => a.baseOffset - b.baseOffset)
  if (times.some((view, i) => i > 0 && view.firstTimeMs < times[i - 1]!.lastTimeMs)) return false
  const timesMs =
    times.length === 0
      ? 0
      : Math.max(...times.map((view) => view.lastTimeMs)) - Math.min(...times.map((view) => view.firstTimeMs))
  return offsets <= SEGMENT_SPAN_MAX && timesMs <= SEGMENT_SPAN_MAX
}

function isCandidate(segment: WeighedSegment): boolean {
  return isAlwaysCleaned(segment) || segment.liveBytes < CLEANED_BELOW_SHARE * segment.batchBytes
}

function isAlwaysCleaned({ batchBytes, liveBytes, isScrubbed = false, isDiskLow }: WeighedSegment): boolean {
  return isScrubbed || liveBytes < (isDiskLow ? CLEANED_ON_LOW_DISK_SHARE : CLEANED_ALWAYS_SHARE) * batchBytes
}

function liveBytesOf(group: readonly WeighedSegment[]): number {
  return group.reduce((sum, { liveBytes }) => sum + liveBytes, 0)
}

function shareOf(group: readonly WeighedSegment[]): number {
  return (
    liveBytesOf(group) /
    Math.max(
      1,
      group.reduce((sum, { batchBytes }) => sum + batchBytes, 0),
    )
  )
}
