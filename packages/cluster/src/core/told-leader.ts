import type { BrokerAddresses } from '../cluster-view.js'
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

  /** Reports the leader, if it has changed. */
  tell(key: KnownLeader | undefined): void {
    const told = this.#told === 'itself' ? undefined : this.#told
    if (this.#isTold && told?.epoch === key?.epoch && areSameAddresses(told?.addresses, key?.addresses)) return
    this.#isTold = true
    this.#told = key && { id: key.id, addresses: key.addresses, epoch: key.epoch }
    this.#emit({ kind: 'follow', leader: this.#told })
  }
}

/** An outdated view may have the addresses of the leader's previous process. */
function areSameAddresses(a: BrokerAddresses | undefined, b: BrokerAddresses | undefined): boolean {
  return a?.tcp === b?.tcp && a?.tcpInside === b?.tcpInside && a?.http === b?.http && a?.replication === b?.replication
}
