import { firstFrom } from '../../collections/flat-ranges.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import type { Member } from '../members/member.js'

/** Which members have some messages, and which keys hold them up. One pass over the group serves all of them. */
export class MessageBlockers {
  readonly members: Map<number, Member> = new Map()
  /** The message that has the turn in the key of each. Only for messages that the group has read. */
  readonly keyHolders: Map<number, number> = new Map()
  readonly #offsets: number[]

  constructor(coordinator: GroupCoordinator | undefined, offsets: readonly number[]) {
    this.#offsets = offsets.toSorted((a, b) => a - b)
    if (coordinator === undefined || offsets.length === 0) return
    for (const member of [...coordinator.members, ...coordinator.holders.disconnected.members])
      this.#note(this.members, member.held, member)
    // There may be an HTTP worker for each message in work.
    for (const offset of offsets) {
      const httpWorker = coordinator.httpLeases.httpWorkerOf(offset)
      if (httpWorker?.has(offset)) this.members.set(offset, httpWorker)
    }
    for (const [holder, ranges] of coordinator.messages.locks.keyQueues(offsets))
      this.#note(this.keyHolders, ranges, holder)
  }

  #note<Value>(found: Map<number, Value>, ranges: readonly number[], value: Value): void {
    const offsets = this.#offsets
    // The queue of a key may have a range for each message. Each step skips ahead in one of the two lists.
    for (let at = 0; at < offsets.length;) {
      const bound = firstFrom(ranges, offsets[at]! + 1)
      if (bound === ranges.length) return
      if (bound % 2 === 1) found.set(offsets[at++]!, value)
      else at = firstFrom(offsets, ranges[bound]!)
    }
  }
}
