import { type GroupSettings, OffsetRanges, type SettlePacket } from '@gomq/protocol'
import type { EngineContext } from '../engine-context.js'
import { countOf, pairsOf } from '../flat-ranges.js'
import { partsOfSessionKey } from '../state/sessions/session-key.js'
import type { Member } from './members/member.js'
import type { MemberSet } from './members/member-set.js'
import type { MessageStates } from './messages/message-states.js'

/** The answer to a SETTLE. It is sent when the changes have committed. */
export interface SettleAnswer {
  readonly connectionId: number
  readonly requestId: number
  readonly late: number[] | null
}

const NO_REASON = 'the consumer gave no reason'

/** What {@link Settling} needs from the group. */
export interface SettlingPort {
  readonly context: EngineContext
  readonly memberSet: MemberSet
  readonly counts: { done: number; failed: number; workMs: number }
  settings(): GroupSettings
  messages(): MessageStates
}

/** Handles the reports of members about their messages: done, failed or given back. */
export class Settling {
  readonly #port: SettlingPort
  #answers: SettleAnswer[] = []

  constructor(port: SettlingPort) {
    this.#port = port
  }

  /** Handles SETTLE. The answer is sent when all changes have committed. */
  settle(member: Member, packet: Omit<SettlePacket, 'type' | 'subscriptionId'>, nowMs: number): void {
    const { outcome, messages, delayMs, reason, requestId } = packet
    const { memberSet, counts } = this.#port
    const groupMessages = this.#port.messages()
    member.settledMs = nowMs
    const late = new OffsetRanges()
    const failed: number[] = []
    const isPostponed = outcome === 'returned' && delayMs !== null
    for (let i = 0; i < messages.length; i += 3) {
      const [handout, from, to] = messages.slice(i, i + 3) as [number, number, number]
      const handedMs = member.handedMsOf(handout)
      const ranges = memberSet.release(member, handout, from, to)
      if (outcome !== 'returned' || isPostponed) member.handleBegun(handout, ranges)
      // Giving back a message that the member no longer holds is not an error.
      if (outcome !== 'returned') late.add(from, to)
      for (const [at, end] of pairsOf([...ranges, ...member.answeredWithin(from, to)])) late.remove(at, end)
      if (outcome === 'done') {
        const count = countOf(ranges)
        counts.done += count
        counts.workMs += count * (nowMs - handedMs)
        groupMessages.finish(ranges)
      } else if (outcome === 'returned' && !isPostponed) groupMessages.giveBack(ranges, nowMs)
      else for (const bound of ranges) failed.push(bound)
    }
    const answer = { connectionId: member.connection.id, requestId, late: late.isEmpty ? null : late.toArray() }
    const answerLater = () => {
      if (requestId !== 0) this.#answers.push(answer)
    }
    if (outcome === 'done' || (outcome === 'returned' && !isPostponed)) return answerLater()
    if (!isPostponed) counts.failed += countOf(failed)
    const letterCause = reason === null ? undefined : this.#withheldReason(member)
    const { clientId } = partsOfSessionKey(member.connection.clientId)
    const how = { clientId, isPostponed, isFinal: outcome === 'dead', delayMs, atMs: nowMs }
    groupMessages.fail(failed, { cause: reason ?? NO_REASON, letterCause, ...how }, answerLater)
  }

  /** The answers to send when the next record has committed. */
  takeAnswers(): SettleAnswer[] {
    const answers = this.#answers
    this.#answers = []
    return answers
  }

  /**
   * The text that replaces the member's reasons in dead letters; undefined: the reasons are kept. They are replaced if
   * the client may not publish to the dead-letter topic, because it could otherwise write any text there.
   */
  #withheldReason({ connection }: Member): string | undefined {
    const { deadLetterTopic } = this.#port.settings()
    if (this.#port.context.authorizer.mayPublish(connection.identity, deadLetterTopic) === undefined) return undefined
    return `the reason is left out, because the consumer may not publish to ${deadLetterTopic}; an administrator can allow it with gomqctl users`
  }
}
