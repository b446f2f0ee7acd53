import { invariant, type Offset } from '@gomq/protocol'
import type { InSyncKey, Replica } from '../cluster-view.js'
import { areSameReplicas, includesReplica, isSameReplica } from './same-replica.js'

/** Number of copies that must have a record before it commits: a majority, f + 1 of n = 2f + 1 (R6). */
export function copiesMin(replicas: number): number {
  return Math.floor(replicas / 2) + 1
}

/** The facts that decide whether the set must change. */
export interface InSyncFacts {
  readonly leader: Replica
  /** Number of brokers in the cluster. */
  readonly replicas: number
  /** Copies outside the set that may join it (R11). */
  readonly caughtUp: readonly Replica[]
  isLagging(replica: Replica): boolean
  /** Offset that the copy has confirmed in this epoch; 0 if none. */
  syncedOf(replica: Replica): Offset
}

/**
 * The in-sync set from the leader's point of view (rules R5 to R12 of docs/internals/replication.md): the members that
 * the coordinator has confirmed, and at most one change in progress.
 *
 * A change is in progress from its request until a view shows a newer revision of the set. Meanwhile a commit waits for
 * the members of both the old and the new set (R8); they all "count for commits". The reason: a member that is being
 * removed may still be elected, and one that is being added may already be electable. If the outcome is unknown,
 * nothing changes (R9): the same change is requested again with the same expected revision. A view with the old
 * revision proves nothing, because the first request may still arrive.
 */
export class InSyncSet {
  #members: readonly Replica[]
  #modRevision: number
  #asked: { readonly members: readonly Replica[]; token: number; isInFlight: boolean } | undefined

  constructor(key: InSyncKey) {
    this.#members = key.members
    this.#modRevision = key.modRevision
  }

  /** The members that the coordinator has confirmed. */
  get members(): readonly Replica[] {
    return this.#members
  }

  /** Revision of the confirmed set, which the next change must state (R7). */
  get modRevision(): number {
    return this.#modRevision
  }

  /** The members after the change that is in progress; undefined if there is none. */
  get asked(): readonly Replica[] | undefined {
    return this.#asked?.members
  }

  /** All copies that count for commits: confirmed, being added, and being removed (R5, R8). */
  union(): readonly Replica[] {
    const asked = this.#asked?.members ?? []
    return [...this.#members, ...asked.filter((replica) => !includesReplica(this.#members, replica))]
  }

  /** The offset below which all copies that count for commits have synced the log. */
  commitPoint(syncedOf: (replica: Replica) => Offset): Offset {
    return Math.min(...this.union().map(syncedOf)) as Offset
  }

  /** Returns the members that the set should have. Undefined if no change is needed, or while one is in progress. */
  propose(facts: InSyncFacts): readonly Replica[] | undefined {
    if (this.#asked !== undefined) return undefined
    const { leader, caughtUp, replicas } = facts
    const isKept = (replica: Replica) => isSameReplica(replica, leader) || !facts.isLagging(replica)
    // The set has one copy for each broker (R12). A copy on a new disk replaces the older one in the same write.
    const isReplaced = (replica: Replica) => caughtUp.some(({ id }) => id === replica.id)
    const kept = this.#members.filter((replica) => isKept(replica) && !isReplaced(replica))
    const laggards = this.#members
      .filter((replica) => !isKept(replica) && !isReplaced(replica))
      .sort((a, b) => facts.syncedOf(b) - facts.syncedOf(a))
    const wanted = [...kept, ...caughtUp].slice(0, Math.max(replicas, kept.length))
    // The set never has fewer than f + 1 copies (R6). If necessary, the copies with the least lag stay, and nothing
    // commits until they catch up.
    wanted.push(...laggards.slice(0, Math.max(0, copiesMin(replicas) - wanted.length)))
    if (areSameReplicas(wanted, this.#members)) return undefined
    invariant(includesReplica(wanted, leader), 'a leader would leave its own in-sync set')
    return wanted
  }

  /** Called when a change was requested. The requested members count for commits from now on. */
  handleAsked(members: readonly Replica[], token: number): void {
    this.#asked = { members, token, isInFlight: true }
  }

  /**
   * Called when the request with this token has ended without settling the change. Answers to older requests are
   * ignored (R9c).
   */
  handleUnsettled(token: number): void {
    if (this.#asked?.token === token) this.#asked.isInFlight = false
  }

  /** The members to request again if the change is not settled and no request is running (R9b). */
  takeUnsettled(): readonly Replica[] | undefined {
    return this.#asked === undefined || this.#asked.isInFlight ? undefined : this.#asked.members
  }

  /**
   * Handles the coordinator's set from a view in which this broker still leads. Only the leader changes the set (R7).
   * So if its revision has increased, the requested change has been made, or can no longer be made, because it expects
   * the older revision.
   */
  handleKey(key: InSyncKey): void {
    if (key.modRevision <= this.#modRevision) return
    this.#members = key.members
    this.#modRevision = key.modRevision
    this.#asked = undefined
  }
}
