import { MemoryPart, type SharedMemory } from '../state/shared-memory.js'

/** Memory on the leader for a retry or a range of unfinished messages, and for a backlog. */
const [UNFINISHED_BYTES, BACKLOG_BYTES] = [100, 900]

/** Entries by the names of tenants or keys. */
interface Named {
  readonly size: number
  readonly nameLength: number
}

/**
 * What a group takes of the memory that groups share. Unfinished messages, backlogs and rates are separate parts: a
 * group that has many backlogs or quotas must still dispatch their messages.
 */
export class GroupMemory {
  /** For the rates of its tenants. */
  readonly rates: MemoryPart
  readonly #unfinished: MemoryPart
  readonly #backlogs: MemoryPart

  constructor(memory: SharedMemory) {
    this.rates = new MemoryPart(memory)
    this.#unfinished = new MemoryPart(memory)
    this.#backlogs = new MemoryPart(memory)
  }

  /**
   * Notes the unfinished messages.
   * @param ranges   number of their separate ranges
   * @param waiting  number of those that wait for a retry; the memory of one includes its range
   * @returns from 1 on, the group must dispatch no new ones
   */
  fillOfUnfinished(ranges: number, waiting: number): number {
    this.#unfinished.bytes = Math.max(ranges, waiting) * UNFINISHED_BYTES
    return this.#unfinished.fill
  }

  /** Notes the backlogs. @returns from 1 on, the group must begin no further backlog */
  fillOfBacklogs(backlogs: Named): number {
    // The committed state has the name of a backlog again.
    const names = 4 * backlogs.nameLength
    this.#backlogs.bytes = backlogs.size * BACKLOG_BYTES + names
    return this.#backlogs.fill
  }

  /** Called when the group is deleted. */
  release(): void {
    this.rates.bytes = 0
    this.#unfinished.bytes = 0
    this.#backlogs.bytes = 0
  }
}
