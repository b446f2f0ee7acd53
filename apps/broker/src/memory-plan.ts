const MIB: number = 1024 * 1024

/** Memory of a broker without clients, with room for its garbage. */
const IDLE_BYTES: number = 112 * MIB

/** The least memory for which a plan is made. With less, the broker gets the same plan, and may run out. */
export const MEMORY_BYTES_MIN: number = 192 * MIB

/** How the broker divides the memory of its process (docs/decisions/0062). All numbers are bytes. */
export interface MemoryPlan {
  /** For the tables that clients fill: jobs, delayed messages, ids and others. */
  readonly budgetBytes: number
  /** For what is forgotten when it does not fit: remembered answers, errors and progress. */
  readonly notesBytesMax: number
  readonly tailCacheBytes: number
  readonly unsyncedBytesMax: number
}

/**
 * A third of what an idle broker leaves stays free, for garbage and snapshots. Of the rest, tables get two thirds, and
 * notes, caches and buffers one.
 * @param memoryBytes  undefined: there is no limit
 */
export function memoryPlan(memoryBytes: number = Number.POSITIVE_INFINITY): MemoryPlan {
  const usable = ((Math.max(memoryBytes, MEMORY_BYTES_MIN) - IDLE_BYTES) * 2) / 3
  const part = (share: number, max = Number.POSITIVE_INFINITY) => Math.min(max, MIB * Math.ceil((share * usable) / MIB))
  return {
    budgetBytes: part(2 / 3),
    notesBytesMax: part(1 / 16),
    tailCacheBytes: part(1 / 24, 32 * MIB),
    unsyncedBytesMax: part(1 / 16, 64 * MIB),
  }
}
