import { STALL_FACTOR } from '../limits.js'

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
}

/** Another broker that answers the leader. */
export interface Successor {
  /** Undefined if it has nothing to report, or is of a release that reports nothing. */
  readonly disk: DiskCondition | undefined
  readonly mayLead: boolean
}

/**
 * Whether another broker would serve better than a leader that has a fault. A damaged log needs one successor without
 * a fault, because it goes on confirming records. A disk that hangs needs a majority of much quicker disks, so
 * leadership stays where it is if all disks are slow.
 */
export function hasBetterSuccessor(
  { stalledMs }: OwnCondition,
  others: readonly Successor[],
  majority: number,
): boolean {
  if (stalledMs === 0) return others.some(({ disk, mayLead }) => mayLead && disk?.fault === undefined)
  const quick = others.filter(({ disk }) => STALL_FACTOR * (disk?.waitMs ?? 0) < stalledMs)
  return quick.length >= majority && quick.some(({ mayLead }) => mayLead)
}
