import type { Offset } from '@gomq/protocol'
import type { Leadership } from './core/leadership.js'
import type { LinkId } from './core/ready.js'
import type { Replica } from './core/replica.js'
import { includesReplica } from './core/same-replica.js'
import type { ReplicaMessage } from './messages.js'
import type { ReplicaLog } from './replica-log.js'

/**
 * Tells the log how far all in-sync copies are compacted. Any of them may lead and serve a deleted value, so the time
 * of a tombstone begins only below that offset (R21). Members report in `synced`, and the leader sends the minimum.
 */
export class CompactionReports {
  readonly #log: ReplicaLog
  readonly #send: (link: LinkId, message: ReplicaMessage) => void
  readonly #sent = new Map<LinkId, Offset>()

  constructor(log: ReplicaLog, send: (link: LinkId, message: ReplicaMessage) => void) {
    this.#log = log
    this.#send = send
  }

  handleClosed(link: LinkId): void {
    this.#sent.delete(link)
  }

  handleTick({ leadership }: Replica): void {
    this.#log.compaction?.handleClusterCompacted(leadership && this.#share(leadership))
  }

  /** Sends members what has changed, and returns the minimum. Undefined while an in-sync member is silent. */
  #share({ members, inSync, compaction }: Leadership): Offset | undefined {
    const all = compaction!
    for (const { replica, state } of members.values())
      if (includesReplica(inSync.union(), replica) && state !== 'streaming') return undefined
    for (const { link, compaction: own } of members.values()) {
      if (own === undefined) continue
      // A member that compacts nothing has no use for the minimum. One that must compact is asked until it has.
      const isNews = own.compactedTo > 0 && this.#sent.get(link!) !== all.compactedTo
      if (!isNews && own.compactedTo >= all.tombstonesTo) continue
      this.#sent.set(link!, all.compactedTo)
      this.#send(link!, { kind: 'compacted', ...all })
    }
    return all.compactedTo
  }
}
