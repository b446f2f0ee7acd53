import type { ClusterView, LeaderKey } from '../cluster-view.js'
import type { LinkFailure } from '../transport.js'
import type { Emit } from './ready.js'

/**
 * After the link to the leader has closed, checks whether the leader's process has ended: its port then refuses
 * connections. Only a refusal proves this. If the connection succeeds, probing stops, although a process that is ending
 * may close its links before its port. If the connection fails in another way, the probe is repeated. Without a
 * refusal, the leader stays until its lease expires.
 */
export class LeaderProbe {
  readonly #emit: Emit
  /** Revision of the leader's key. */
  #suspect: number | undefined
  #isUnderWay = false

  constructor(emit: Emit) {
    this.#emit = emit
  }

  /** Starts probing a leader whose link has closed. */
  suspect(leader: LeaderKey): void {
    this.#suspect = leader.createRevision
    this.proceed(leader)
  }

  /** Stops probing, because the leader is known to run, or another one was elected. */
  clear(): void {
    this.#suspect = undefined
  }

  /** Probes again if the current leader is the suspected one. */
  proceed(leader: ClusterView['leader']): void {
    if (leader === undefined || leader.createRevision !== this.#suspect || this.#isUnderWay) return
    this.#isUnderWay = true
    this.#emit({ kind: 'probe', address: leader.addresses.replication, leaderRevision: leader.createRevision })
  }

  /** @returns whether the leader's process has ended */
  handleProbed(result: LinkFailure | 'open'): boolean {
    this.#isUnderWay = false
    if (result !== 'failed') this.clear()
    return result === 'refused'
  }
}
