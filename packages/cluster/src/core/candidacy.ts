import type { Epoch } from '@gomq/protocol'
import type { ClusterView, LeaderKey, Replica } from '../cluster-view.js'
import { isOwnKey, mayCampaign, nextEpoch } from './election.js'
import type { LogView } from './log-view.js'
import type { Emit } from './ready.js'
import type { RecordKeeper } from './record-keeper.js'
import type { CopyMarks } from './stale-copy-marks.js'

/** The parts of the replica that a candidacy uses. */
export interface CandidacyContext {
  readonly self: Replica
  readonly log: LogView
  readonly records: RecordKeeper
  readonly emit: Emit
  readonly copies: CopyMarks
  takeNumber(): number
}

/**
 * Makes a broker the leader (R1). First the broker saves the new epoch on its disk; from then on it refuses all older
 * leaders, whether it is elected or not (R3). Then it makes one request to the coordinator. Each epoch has at most one
 * leader, because the transaction that elects a leader also raises the epoch.
 */
export class Candidacy {
  readonly #context: CandidacyContext
  #campaign: { readonly token: number; readonly epoch: Epoch; readonly leaseId: string } | undefined
  #restsUntilMs = Number.NEGATIVE_INFINITY

  constructor(context: CandidacyContext) {
    this.#context = context
  }

  /** Whether a request to the coordinator has no outcome yet. */
  get isUnderWay(): boolean {
    return this.#campaign !== undefined
  }

  /** Keeps this broker from asking for leadership before `untilMs`. */
  rest(untilMs: number): void {
    this.#restsUntilMs = untilMs
  }

  /**
   * Takes the next step towards leadership, if possible: one call saves the epoch, and a later call makes the request.
   * Do not call it while the log is being changed.
   * @returns whether older leaders are refused from now on
   */
  proceed(view: ClusterView, leaseId: string | undefined, nowMs: number): boolean {
    const { self, log, records, emit, copies } = this.#context
    if (this.#campaign !== undefined || leaseId === undefined || nowMs < this.#restsUntilMs) return false
    if (!mayCampaign(view, self) || records.current.isFilling || !copies.mayLead(view)) return false
    const epoch = nextEpoch(view, records.current, log)
    if (epoch === undefined) return false
    if (records.current.epoch < epoch) records.update({ epoch })
    if (!records.isSettled) return true
    this.#campaign = { token: this.#context.takeNumber(), epoch, leaseId }
    const { members, modRevision } = view.inSync!
    emit({ kind: 'campaign', ...this.#campaign, members, inSyncRevision: modRevision })
    return true
  }

  /**
   * Handles the outcome of the request. If it is unclear, the view decides. If that view does not show this broker as
   * the leader, the request may still arrive. So the lease is revoked, which makes the request fail (R1).
   * @returns the leader's key if this broker leads now, which requires that it still has the lease of the request
   */
  handleOutcome(
    token: number,
    outcome: { readonly kind: 'done' | 'refused' | 'unclear'; readonly view: ClusterView },
    leaseId: string | undefined,
  ): LeaderKey | undefined {
    const campaign = this.#campaign
    if (campaign?.token !== token) return undefined
    this.#campaign = undefined
    const { leader } = outcome.view
    const isWon = isOwnKey(outcome.view, this.#context.self) && leader?.epoch === campaign.epoch
    if (outcome.kind === 'unclear' && !isWon) this.#context.emit({ kind: 'dropLease', leaseId: campaign.leaseId })
    return isWon && outcome.kind !== 'refused' && campaign.leaseId === leaseId ? leader : undefined
  }
}
