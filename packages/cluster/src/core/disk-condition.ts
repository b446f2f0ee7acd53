import { SLOW_FACTOR, SLOW_SYNC_MS_MIN, STALL_FACTOR } from '../limits.js'

/** How well a broker can write and read its log (R28). */
export interface DiskCondition {
  /** The longest of the current and the last few waits for the disk, in ms. */
  readonly waitMs: number
  /** Why the log cannot be written or read, as text for the operator; undefined if it can. */
  readonly fault?: string | undefined
}

/** The condition of this broker's disk. */
export interface OwnCondition extends DiskCondition {
  /** For how long the disk has been hanging, in ms; 0 if it does not hang. */
  readonly stalledMs: number
  /** Without it, this disk is not compared with the others. */
  readonly measures?: DiskMeasures
  /** Size of the log. Without it, no follower is refilled. */
  readonly logBytes?: number
}

/**
 * Levels of free space, by their number on the wire. `tight`: just above the reserve. `low`: a leader would refuse
 * publishes. `none`: half of the reserve was used up too, or a write has failed.
 */
export const DISK_SPACES = ['ample', 'tight', 'low', 'none'] as const

/** What a broker measures of a disk that works. */
export interface DiskMeasures {
  readonly space: (typeof DISK_SPACES)[number]
  /** How long its recent syncs took, in ms; undefined before the first ones. */
  readonly syncMs: number | undefined
  /** The largest log that would fit in place of its own, while `space` is `none`. */
  readonly logBytesMax?: number | undefined
  /** Whether its replay waits at a damaged batch that the other brokers have cleaned away. */
  readonly needsRefill?: boolean
  /** Bytes that the results of jobs may still take. Undefined: there is no known limit. */
  readonly resultSpaceBytes?: number | undefined
}

/** The measures of a disk, and whether it has stayed much slower than a majority. */
export interface DiskReport extends DiskMeasures {
  readonly isSlow: boolean
}

/** What a majority of the disks can do. */
export interface MajorityDisks {
  readonly haveSpace: boolean
  /** They sync within this time, in ms; undefined if too few have reported. */
  readonly syncMs: number | undefined
}

/** Another broker that answers the leader. */
export interface Successor {
  /** Undefined if it has nothing to report. */
  readonly disk: DiskCondition | undefined
  /** Undefined until its first report. */
  readonly report: DiskReport | undefined
  readonly mayLead: boolean
}

/** Whether a leader with this disk refuses publishes. */
export function isFull(disk: DiskMeasures | undefined): boolean {
  return disk?.space === 'low' || disk?.space === 'none'
}

/** Whether a follower with this disk needs what is left for its cleaner, and should get no more records. */
export function isExhausted(disk: DiskMeasures | undefined): boolean {
  return disk?.space === 'none'
}

/** Whether commits would wait for this disk. One that has only started to use its reserve is as quick as any other. */
export function holdsUpCommits(report: DiskReport | undefined): boolean {
  return report?.isSlow === true || isExhausted(report)
}

/** A disk that is slow already needs only half the time, so that one near the limit does not come and go. */
export function isMuchSlower({ syncMs = 0, isSlow }: DiskReport, otherMs: number | undefined): boolean {
  return otherMs !== undefined && (isSlow ? 2 : 1) * syncMs >= Math.max(SLOW_SYNC_MS_MIN, SLOW_FACTOR * otherMs)
}

/** @param brokers  those with a fault or without a report count as neither quick nor having space */
export function majorityOf(brokers: readonly Omit<Successor, 'mayLead'>[], majority: number): MajorityDisks {
  const reports = brokers.flatMap(({ disk, report }) => (disk?.fault === undefined ? (report ?? []) : []))
  return {
    haveSpace: reports.filter(({ space }) => space === 'ample').length >= majority,
    syncMs: reports.flatMap(({ syncMs }) => syncMs ?? []).sort((a, b) => a - b)[majority - 1],
  }
}

/**
 * Whether another broker would serve better than the leader. A damaged log needs one successor without a fault, because
 * it goes on confirming records. A disk that hangs, is full or is slow needs a majority of better disks, so leadership
 * stays where it is if all are equally bad.
 */
export function hasBetterSuccessor(
  { stalledMs, fault }: OwnCondition,
  own: DiskReport | undefined,
  others: readonly Successor[],
  majority: number,
): boolean {
  if (stalledMs > 0) {
    const quick = others.filter(({ disk }) => STALL_FACTOR * (disk?.waitMs ?? 0) < stalledMs)
    return quick.length >= majority && quick.some(({ mayLead }) => mayLead)
  }
  const able = others.filter(
    ({ disk, report, mayLead }) => mayLead && disk?.fault === undefined && (isFull(own) || !isFull(report)),
  )
  if (fault !== undefined) return able.length > 0
  const { haveSpace, syncMs } = majorityOf(others, majority)
  if (isFull(own) && haveSpace) return able.some(({ report }) => report?.space === 'ample')
  return own?.isSlow === true && isMuchSlower(own, syncMs) && able.some(({ report }) => report?.isSlow === false)
}

/** What is wrong with a disk that works, as text for the operator; undefined if nothing is. */
export function weaknessOf(report: DiskReport | undefined): string | undefined {
  if (report?.logBytesMax !== undefined && report.logBytesMax > 0)
    return `the disk is full; free some space there, or shrink the log below ${Math.floor((10 * report.logBytesMax) / 2 ** 20) / 10} MiB`
  if (isFull(report)) return `the disk is ${report!.space === 'low' ? 'nearly ' : ''}full; free some space there`
  if (!report?.isSlow) return undefined
  return `the disk has been much slower than the others, and a sync now takes about ${report.syncMs} ms; check its limits, and 'iostat -x'`
}
