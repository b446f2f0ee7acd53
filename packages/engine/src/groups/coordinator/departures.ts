import { bearsNoInterruption, GROUP_NOUNS, isOfQueue } from '@gomq/protocol'
import { countOf, differenceOf, filterRanges, offsetsOf } from '../../collections/flat-ranges.js'
import type { WorkerRun } from '../../job-table/job-port.js'
import { GROUP_AWAY_MS, SETTLE_DOUBT_MS } from '../../limits.js'
import { CAUSES, type CauseText } from '../../records/causes.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'
import type { HeldByStart, Member } from '../members/member.js'
import type { GroupParts } from './group-parts.js'

/**
 * How a member goes.
 *
 * - `left`: it released its messages. Those that it had started and that bear no interruption are dead.
 * - `lost`: its connection ended without a DISCONNECT. A member with a key keeps its messages for a while, because
 *   its process may still be running.
 * - `stopped`: this broker stops. A member with a key keeps its messages for `ackTimeoutMs`, also with the next
 *   leader.
 */
export type Departure = 'left' | 'lost' | 'stopped'

/** Describes the attempts that a member has started. */
type RunOf = (member: Member, startedMs: number) => WorkerRun

/** Decides what becomes of the messages of a member that has left, is lost, or is silent. */
export class Departures {
  readonly #parts: GroupParts
  readonly #runOf: RunOf

  constructor(parts: GroupParts, runOf: RunOf) {
    this.#parts = parts
    this.#runOf = runOf
  }

  handleLeft(member: Member, end: Departure, nowMs: number): void {
    const { holders, memberSet, memberWatch, rates, sharedLosses } = this.#parts
    const messages = this.#parts.messages()
    // A member cannot return a dispatch that was still on its way, or waited for the record of its rate.
    if (end === 'left')
      for (const { ranges, handedMs } of member.unstartedDispatches())
        rates.refund(ranges, handedMs, messages.ready.tenantQueues?.inWork)
    else rates.handleLost(member, messages.ready.tenantQueues?.inWork)
    const isLost = end === 'lost' && (member.heldCount > 0 || member.isSilent)
    holders.lastLost = isLost ? { clientId: member.connection.clientId, process: member.process } : undefined
    const { ackTimeoutMs } = this.#parts.settings()
    const runsOnce = (offset: number) => bearsNoInterruption(messages.policy.limitsOf(offset))
    // A member that has settled messages recently is kept, too. It may not have received the answer, and may report
    // them again.
    const isInDoubt = nowMs - member.settledMs < SETTLE_DOUBT_MS
    const isKept =
      member.memberId !== undefined && (member.heldCount > 0 || isInDoubt || messages.jobs.waitsFor(member.memberId))
    if (end === 'lost' && isKept)
      holders.disconnected.add(member, memberWatch.silentMsOf(member, nowMs), ackTimeoutMs, nowMs)
    else if (end === 'lost') this.requeue(member, CAUSES.disconnected, nowMs)
    else if (end === 'stopped' && isKept) {
      this.lease(member.heldByStart, ackTimeoutMs, nowMs)
      holders.disconnected.keep(member, nowMs + ackTimeoutMs, nowMs)
    } else if (member.reportsStarts && [...offsetsOf(member.heldByStart.started)].some(runsOnce))
      this.requeue(member, CAUSES.left, nowMs, (offset) => end === 'left' && !runsOnce(offset))
    else {
      // A client that closes with running handlers reports no outcome for them.
      if (end === 'left' && member.reportsStarts)
        messages.jobs.handleReturned(member.heldByStart.started, 'handOver', this.#runOf(member, nowMs))
      messages.requeue(memberSet.releaseAll(member), nowMs)
    }
    if (end === 'left') sharedLosses.handleLeft(member.connection, member.id)
  }

  /**
   * Takes all messages from a lost member. Messages that it had started count as failed; messages that only waited in
   * its client do not.
   * @param isHandedOver  tells the started messages that do not count as failed either
   * @returns all its messages, as ascending half-open ranges
   */
  requeue(
    member: Member,
    cause: CauseText,
    nowMs: number,
    isHandedOver = (_offset: number) => false,
  ): readonly number[] {
    const { context, counts, holders, memberSet, name, sharedLosses } = this.#parts
    const messages = this.#parts.messages()
    const loss = member.reportsStarts ? sharedLosses.of(name, member.connection) : undefined
    const { started: reported, waiting: unreported, all } = memberSet.lose(member)
    // The report of a start may be lost with its member, and a request with `failFast` must not run again.
    const mayHaveStarted = (offset: number) => cause !== CAUSES.left && context.failFast.has(offset)
    const waiting = filterRanges(unreported, (offset) => !mayHaveStarted(offset))
    const running = countOf(waiting) === countOf(unreported) ? reported : differenceOf(all, waiting)
    const started = filterRanges(running, (offset) => !isHandedOver(offset))
    const handedOver = filterRanges(running, isHandedOver)
    if (memberSet.members.has(member)) holders.roster.add(member)
    else holders.roster.set(member.memberId, undefined)
    if (member.memberId !== undefined) holders.roster.recordFirst(all)
    const { remote } = member.connection
    const { clientId } = partsOfSessionKey(member.connection.clientId)
    const error = messages.policy.worded(cause)
    const lost = { clientId, remote, cause: cause(GROUP_NOUNS), messages: countOf(all) }
    context.options.outbox.consumerLost?.(name, isOfQueue(name) ? { ...lost, jobError: error } : lost)
    counts.failed += countOf(started)
    messages.jobs.handleLeft(started)
    const { suspects } = messages
    if (member.reportsStarts) suspects.add(waiting, 'unknown')
    // The started messages get no backoff, because the cause of this failure may affect only this member.
    messages.fail(started, {
      cause: error,
      clientId,
      reason: 'lost',
      crash: loss && { ...loss, ...suspects.crashOf(offsetsOf(started), loss.isShared) },
      isFinal: false,
      delayMs: 0,
      atMs: nowMs,
    })
    if (handedOver.length > 0) {
      messages.jobs.handleReturned(handedOver, 'handOver', this.#runOf(member, nowMs))
      messages.requeue(handedOver, nowMs)
    }
    messages.requeue(waiting, nowMs)
    return all
  }

  /**
   * Records leases, which outlast this leader. The report of a start may be on its way, so unstarted messages get one
   * too. Theirs is short, because the member may never have got them.
   */
  lease({ started, unstarted }: HeldByStart, forMs: number, nowMs: number): void {
    const messages = this.#parts.messages()
    messages.lease(started, nowMs + forMs, 'started')
    messages.lease(unstarted, nowMs + Math.min(forMs, GROUP_AWAY_MS), 'unstarted')
  }
}
