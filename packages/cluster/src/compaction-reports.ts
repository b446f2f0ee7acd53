import type { Offset } from '@gomq/protocol'
import type { ClusterView } from './cluster-view.js'
import type { Leadership } from './core/leadership.js'
import type { LinkId } from './core/ready.js'
import type { Replica } from './core/replica.js'
import { includesReplica } from './core/same-replica.js'
import type { ReplicaMessage } from './messages.js'
import type { ReplicaLog } from './replica-log.js'

/** Brokers that cannot read this feature level report nothing about compaction, and no broker waits for them. */
const REPORT_LEVEL = 8

/**
 * Tells the log how far all in-sync copies are compacted. Any of them may lead and serve a deleted value, so the time
 * of a tombstone begins only below that offset (R21). Members report in `synced`, and the leader sends the minimum.
 */
export class CompactionReports {
  readonly #log: ReplicaLog
  readonly #send: (link: LinkId, message: ReplicaMessage) => void
  readonly #reported = new Map<LinkId, Offset>()
  readonly #sent = new Map<LinkId, Offset>()

  constructor(log: ReplicaLog, send: (link: LinkId, message: ReplicaMessage) => void) {
    this.#log = log
    this.#send = send
  }

  handleReport(link: LinkId, compactedTo: Offset | undefined): void {
    if (compactedTo !== undefined) this.#reported.set(link, compactedTo)
  }

  handleClosed(link: LinkId): void {
    this.#reported.delete(link)
    this.#sent.delete(link)
  }

  handleTick({ leadership, view }: Replica): void {
    const { compaction } = this.#log
    if (compaction === undefined) return
    if (leadership !== undefined) compaction.handleClusterCompacted(this.#share(leadership, compaction.compactedTo))
    else compaction.handleClusterCompacted(hasOldLeader(view) ? compaction.compactedTo : undefined)
  }

  /** Sends members the minimum if it has changed, and returns it. Undefined while an in-sync member is silent. */
  #share({ members, inSync }: Leadership, own: Offset): Offset | undefined {
    let offset = own
    for (const { replica, link, state } of members.values()) {
      if (!includesReplica(inSync.union(), replica)) continue
      if (state !== 'streaming') return undefined
      offset = Math.min(offset, this.#reported.get(link!) ?? offset) as Offset
    }
    for (const [link, reported] of this.#reported) {
      // A member that compacts nothing has no use for the offset.
      if (reported === 0 || this.#sent.get(link) === offset) continue
      this.#sent.set(link, offset)
      this.#send(link, { kind: 'compacted', offset })
    }
    return offset
  }
}

function hasOldLeader(view: ClusterView | undefined): boolean {
  const leader = view?.brokers.find(({ id }) => id === view.leader?.id)
  return leader !== undefined && (leader.featureLevelReadable ?? leader.featureLevelMax ?? 0) < REPORT_LEVEL
}
