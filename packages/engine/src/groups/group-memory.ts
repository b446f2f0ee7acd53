import { MemoryPart, type SharedMemory } from '../state/shared-memory.js'

/** Memory on the leader for a message that waits for a retry, for a backlog, and for the rate of a tenant. */
const [WAITING_BYTES, BACKLOG_BYTES, RATE_BYTES] = [100, 900, 400]

/** Entries by the names of tenants or keys. */
interface Named {
  readonly size: number
  readonly nameLength: number
}

/**
 * What a group takes of the memory that groups share. Retries and backlogs are two parts: a group that has many
 * backlogs must still hand out their messages.
 */
export class GroupMemory {
  readonly #waiting: MemoryPart
  readonly #backlogs: MemoryPart

  constructor(memory: SharedMemory) {
    this.#waiting = new MemoryPart(memory)
    this.#backlogs = new MemoryPart(memory)
  }

  /** Notes the number of messages that wait for a retry. @returns from 1 on, the group must hand out no new ones */
  fillOfWaiting(count: number): number {
    this.#waiting.bytes = count * WAITING_BYTES
    return this.#waiting.fill
  }

  /** Notes the backlogs and rates. @returns from 1 on, the group must begin no further backlog */
  fillOfBacklogs(backlogs: Named, rates: Named): number {
    // The committed state has the name of a backlog again.
    const names = 4 * backlogs.nameLength + 2 * rates.nameLength
    this.#backlogs.bytes = backlogs.size * BACKLOG_BYTES + rates.size * RATE_BYTES + names
    return this.#backlogs.fill
  }

  /** Called when the group is deleted. */
  release(): void {
    this.#waiting.bytes = 0
    this.#backlogs.bytes = 0
  }
}
