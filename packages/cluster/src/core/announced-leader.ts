import type { BrokerAddresses } from '../cluster-view.js'
import type { Emit, KnownLeader } from './ready.js'

/** Remembers which leader was reported to the broker, so that each change is reported once. */
export class AnnouncedLeader {
  readonly #emit: Emit
  #announced: KnownLeader | 'itself' | undefined
  #isAnnounced = false

  constructor(emit: Emit) {
    this.#emit = emit
  }

  /** Called when this broker becomes the leader. */
  handleLead(): void {
    this.#announced = 'itself'
  }

  /** Called when this broker stops leading. The next {@link announce} reports even if the leader has not changed. */
  handleStepDown(): void {
    this.#isAnnounced = false
  }

  /** Reports the leader, if it has changed. */
  announce(key: KnownLeader | undefined): void {
    const announced = this.#announced === 'itself' ? undefined : this.#announced
    if (this.#isAnnounced && announced?.epoch === key?.epoch && areSameAddresses(announced?.addresses, key?.addresses))
      return
    this.#isAnnounced = true
    this.#announced = key && { id: key.id, addresses: key.addresses, epoch: key.epoch }
    this.#emit({ kind: 'follow', leader: this.#announced })
  }
}

/** An outdated view may have the addresses of the leader's previous process. */
function areSameAddresses(a: BrokerAddresses | undefined, b: BrokerAddresses | undefined): boolean {
  return a?.tcp === b?.tcp && a?.tcpInside === b?.tcpInside && a?.http === b?.http && a?.replication === b?.replication
}
