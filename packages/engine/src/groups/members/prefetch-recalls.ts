import { ACK_RANGES_MAX, type EngineRequest, PacketType, START_PERMIT_MS } from '@gomq/protocol'
import { filterRanges } from '../../collections/flat-ranges.js'
import type { Member } from './member.js'
import type { Notices } from './notices.js'

const ALL_OFFSETS = [0, Number.MAX_SAFE_INTEGER]

/** What {@link PrefetchRecalls} needs from the group. */
export interface RecallsPort {
  readonly notices: Notices
  /** The connected members. */
  readonly members: ReadonlySet<Member>
  disconnected(): Iterable<Member>
  nowMs(): number
  /** Until when members that have not joined this leader may start messages; not in the future if there are none. */
  inheritedUntilMs(): number
  /** Requeues what an HTTP request has gathered and has not answered. */
  emptyRequest(member: Member): void
  /** See `HttpLeases.watchPrefetched`. */
  watchPrefetched(isAffected: (offset: number) => boolean): () => boolean
}

interface Recall {
  /** By then the permit of each member has run out. */
  readonly untilMs: number
  /** Whether a member may still start a recalled message. */
  isOpen(): boolean
  readonly waiting: (() => void)[]
}

/**
 * Reaches the messages that members have fetched and not started, for a pause, a new limit, a removal or an update. A
 * member releases them and confirms that. One that does not answer cannot start them for long either: see
 * {@link START_PERMIT_MS}.
 */
export class PrefetchRecalls {
  readonly #port: RecallsPort
  /** The oldest first. */
  readonly #open: Recall[] = []

  constructor(port: RecallsPort) {
    this.#port = port
  }

  /** When {@link review} must be called; infinity: never. */
  get nextMs(): number {
    return this.#open[0]?.untilMs ?? Number.POSITIVE_INFINITY
  }

  /**
   * The group must already keep the messages from being dispatched again.
   * @param isAffected  by default all messages are
   */
  recall(isAffected?: (offset: number) => boolean): void {
    const port = this.#port
    const nowMs = port.nowMs()
    const unsure: (() => boolean)[] = [
      () => port.nowMs() < port.inheritedUntilMs(),
      port.watchPrefetched(isAffected ?? (() => true)),
    ]
    for (const member of [...port.members, ...port.disconnected()]) {
      const ranges = isAffected ? filterRanges(member.held, isAffected) : member.held
      if (ranges.length === 0) continue
      if (member.isRequest) port.emptyRequest(member)
      else unsure.push(this.#ask(member, ranges))
    }
    const isOpen = () => {
      while (unsure.at(-1)?.() === false) unsure.pop()
      return unsure.length > 0
    }
    if (isOpen()) this.#open.push({ untilMs: nowMs + START_PERMIT_MS, isOpen, waiting: [] })
  }

  /** Calls `then` when no message that was recalled so far can start any more, perhaps at once. */
  whenOver(then: () => void): void {
    if (!this.#open.at(-1)?.waiting.push(then)) then()
  }

  /** Must be called when members have reported or left. */
  review(nowMs: number): void {
    for (let first = this.#open[0]; first !== undefined; first = this.#open[0]) {
      if (nowMs < first.untilMs && first.isOpen()) return
      for (const then of this.#open.shift()!.waiting) then()
    }
  }

  /** @returns whether the member may still start one of the messages */
  #ask(member: Member, ranges: number[]): () => boolean {
    const { members, notices } = this.#port
    if (!member.answersRecalls) return () => false
    const { recalls } = member
    const number = ++recalls.asked
    if (members.has(member))
      notices.send(member, { recalled: ranges.length > 2 * ACK_RANGES_MAX ? ALL_OFFSETS : ranges })
    return () => recalls.answered < number && member.heldCount > 0
  }
}

/** Whether the answer to a request is stored with its change, but must wait for the recall that follows. */
export function mayRecall(request: EngineRequest): request is EngineRequest & { readonly group: string } {
  if (request.type === PacketType.QUEUEREQ) return request.action === 'pause' || request.action === 'set'
  return request.type === PacketType.TENANTREQ
}
