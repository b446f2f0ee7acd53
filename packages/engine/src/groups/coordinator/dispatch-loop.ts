import { countOf } from '../../collections/flat-ranges.js'
import type { Dispatcher } from '../dispatcher.js'
import type { JobCosts } from '../job-costs.js'
import { type Need, needOf } from '../messages/need.js'
import type { Wants } from '../messages/set-aside.js'
import { TenantTurn } from '../tenants/tenant-queues.js'
import type { DispatchLimits } from './dispatch-limits.js'
import type { GroupParts } from './group-parts.js'
import type { WindowWatch } from './window-watch.js'

/** A batch stays whole for a member if it has at most this many times the member's share of the available messages. */
const WHOLE_SHARE_MAX = 1.25

/** Matches ready messages with free members, and shares them out evenly. */
export class DispatchLoop {
  readonly #parts: GroupParts
  readonly #limits: DispatchLimits
  readonly #window: WindowWatch
  readonly #dispatcher: Dispatcher
  readonly #costs: JobCosts

  constructor(parts: GroupParts, limits: DispatchLimits, window: WindowWatch, dispatcher: Dispatcher, costs: JobCosts) {
    this.#parts = parts
    this.#limits = limits
    this.#window = window
    this.#dispatcher = dispatcher
    this.#costs = costs
  }

  /** Dispatches until no message, no free member or no quota is left. */
  run(nowMs: number): void {
    const { counts, holders, leaseWatch, memberChoice, memberSet, rates } = this.#parts
    const messages = this.#parts.messages()
    const wants: Wants = {
      countOf: (need) => memberChoice.wantedOf(need, nowMs),
      kinds: (countMax) => memberChoice.readyKinds(countMax),
    }
    const takes = (need: Need) => memberChoice.nextFor(need, nowMs) !== undefined
    messages.aside.resume(wants)
    // Number of members that have not received their share of the available messages yet.
    let turns = 0
    for (;;) {
      const first = memberSet.next
      const quota = this.#limits.quotaAt(nowMs)
      if (first === undefined || quota < 1) return
      const { readyCount } = memberSet
      const free = Math.min(quota, first.freeSlotsAt(nowMs) + readyCount - 1)
      const demand = { freeSlots: free, takes, kinds: wants.kinds }
      const source = messages.ready.next(demand)
      if (source === undefined) {
        // The redeliveries that kept these messages aside may have ended in this loop, and no event would follow.
        if (messages.aside.resume(wants)) continue
        // This loop may have freed keys, or freed capacity for more tenants.
        if (!messages.readAhead() && !messages.advanceBack(demand)) return
        continue
      }
      const { batch, topic, count, firstOffset } = source.slices[0]!
      // The next leader must be able to tell from the log which messages members may have.
      const { capacity } = holders.roster
      if (capacity < 1 || holders.roster.waitsForRecord(batch)) return
      const need = needOf(topic, firstOffset, messages.jobs, messages.suspects)
      const member = memberChoice.nextFor(need, nowMs)
      if (member === undefined) {
        messages.aside.add(source, need)
        continue
      }
      if (messages.aside.resumeBefore(firstOffset, wants) || messages.advanceBack(demand, firstOffset)) continue
      const { awaitsProbe } = messages.pausing
      if (awaitsProbe && messages.pausing.yieldsTurn(firstOffset)) continue
      if (turns === 0 || turns > readyCount) turns = readyCount
      const share = Math.ceil(source.count / turns--)
      // Splitting a batch costs more than sending it. So a batch that is not much larger than the share stays whole.
      const fitting = count <= WHOLE_SHARE_MAX * share ? count : share
      // The number of messages that tenants may get is not known ahead, so several members take turns.
      const wanted = source instanceof TenantTurn ? (readyCount > 1 ? 1 : source.count) : fitting
      const offsets = this.#dispatcher.give(
        member,
        messages,
        source,
        Math.min(quota, awaitsProbe ? 1 : wanted, capacity),
        nowMs,
      )
      const given = countOf(offsets)
      // In one batch with a bad job, the probe would pause too.
      if (awaitsProbe && given > 0 && messages.pausing.handleDispatched(firstOffset)) member.startAlone(firstOffset)
      leaseWatch.handleServed(member, nowMs)
      counts.dispatched += given
      rates.take(given, nowMs)
      this.#costs.handleDispatched(offsets, nowMs)
    }
  }

  /**
   * Whether a member is free for a message that is new or ready, and nothing holds the message back. That is never so
   * at rest. For tests and the simulator.
   */
  couldDispatch(topic: string, offset: number, nowMs: number): boolean {
    const { holders, memberChoice } = this.#parts
    const messages = this.#parts.messages()
    const { tenants } = this.#parts.settings()
    if (this.#limits.isPausedAt(nowMs) || holders.inheritedMembers.areAwaited(nowMs)) return false
    if (this.#window.isFull || this.#limits.quotaAt(nowMs) < 1) return false
    // Only the log knows the key and the tenant of the message. So any other message may be the one that it waits for.
    if (messages.locks.isOrdered && (holders.inWork > 0 || this.#parts.group().waiting.size > 0)) return false
    for (const [first] of [[offset], ...messages.locks.keyQueues()])
      if (messages.locks.keyHolderOf(offset, first) !== undefined || messages.locks.otherJobOf(first)) return false
    const known = tenants && messages.ready.tenantQueues!.tenants
    if (known && [...known.values()].some((tenant) => known.holdOf(tenant) !== undefined)) return false
    return memberChoice.nextFor(needOf(topic, offset, messages.jobs, messages.suspects), nowMs) !== undefined
  }
}
