import type { Epoch } from '@gomq/protocol'
import type { ClusterView, Replica } from '../cluster-view.js'
import { TICK_MS } from '../limits.js'
import type { KnownLeader } from './ready.js'
import { isSameReplica } from './same-replica.js'

/**
 * Remembers when a member last received something from its leader. If this member becomes the next leader, it measures
 * the old leader's lag from that time, not from the election. So an unreachable old leader leaves the in-sync set
 * sooner.
 */
export class LastLeader {
  #leader: (Replica & { readonly epoch: Epoch }) | undefined
  #heardAtMs = 0
  #lastTickMs = 0

  /** Called when this member begins to follow a leader. */
  handleHello({ id, storeId, epoch }: Replica & { readonly epoch: Epoch }, nowMs: number): void {
    this.#leader = { id, storeId, epoch }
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

  /**
   * The leader that this member has followed, if it was elected after the view was read. Otherwise the view's. A member
   * that cannot reach the coordinator learns of an election only from the winner.
   */
  newestOf(view: ClusterView): (KnownLeader & Replica) | undefined {
    const leader = this.#leader
    if (leader === undefined || leader.epoch <= (view.inSync?.epoch ?? 0)) return view.leader
    const registered = view.brokers.find((broker) => isSameReplica(broker, leader))
    return registered && { ...leader, addresses: registered.addresses }
  }

  /** When the last message from `replica` arrived; `nowMs` if `replica` was not the leader. */
  heardAtMs(replica: Replica, nowMs: number): number {
    return this.#leader !== undefined && isSameReplica(this.#leader, replica) ? this.#heardAtMs : nowMs
  }
}
