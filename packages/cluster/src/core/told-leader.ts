import type { ClusterView, Replica } from '../cluster-view.js'
import { isOwnKey } from './election.js'
import type { Emit, KnownLeader } from './ready.js'

/** Remembers which leader was reported to the broker, so that each change is reported once. */
export class ToldLeader {
  readonly #emit: Emit
  #told: KnownLeader | 'itself' | undefined
  #isTold = false

  constructor(emit: Emit) {
    this.#emit = emit
  }

  /** Called when this broker becomes the leader. */
  handleLead(): void {
    this.#told = 'itself'
  }

  /** Called when this broker stops leading. The next {@link tell} reports even if the leader has not changed. */
  handleStepDown(): void {
    this.#isTold = false
  }

  /**
   * Reports the leader in this view, if it has changed. If the view wrongly names this broker as the leader, it reports
   * that there is none.
   */
  tell(view: ClusterView, self: Replica): void {
    const key = isOwnKey(view, self) ? undefined : view.leader
    const told = this.#told === 'itself' ? undefined : this.#told
    if (this.#isTold && told?.epoch === key?.epoch) return
    this.#isTold = true
    this.#told = key && { id: key.id, addresses: key.addresses, epoch: key.epoch }
    this.#emit({ kind: 'follow', leader: this.#told })
  }
}
