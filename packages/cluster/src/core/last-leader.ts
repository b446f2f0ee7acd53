import type { Replica } from '../cluster-view.js'
import { TICK_MS } from '../limits.js'
import { isSameReplica } from './same-replica.js'

/**
 * Remembers when a member last received something from its leader. If this member becomes the next leader, it measures
 * the old leader's lag from that time, not from the election. So an unreachable old leader leaves the in-sync set
 * sooner.
 */
export class LastLeader {
  #leader: Replica | undefined
  #heardAtMs = 0
  #lastTickMs = 0

  /** Called when this member begins to follow a leader. */
  handleHello({ id, storeId }: Replica, nowMs: number): void {
    this.#leader = { id, storeId }
    this.#heardAtMs = nowMs
  }

  /** Called when a message from the leader has arrived. */
  handleMessage(nowMs: number): void {
    this.#heardAtMs = nowMs
  }

  /** Restarts the measurement if this process was paused, because the leader's silence then proves nothing. */
  handleTick(nowMs: number): void {
    if (nowMs - this.#lastTickMs > 4 * TICK_MS) this.#heardAtMs = nowMs
    this.#lastTickMs = nowMs
  }

  /** When the last message from `replica` arrived; `nowMs` if `replica` was not the leader. */
  heardAtMs(replica: Replica, nowMs: number): number {
    return this.#leader !== undefined && isSameReplica(this.#leader, replica) ? this.#heardAtMs : nowMs
  }
}
