import { GomqError, NO_OFFSET, type Offset, PacketType, type TransactionAck, type TransactPacket } from '@gomq/protocol'
import type { Connection } from '../connection.js'
import type { Subscription } from '../delivery/subscription.js'
import type { EngineContext } from '../engine-context.js'
import { countOf } from '../flat-ranges.js'
import type { ConsumerGroups, Membership } from '../groups/consumer-groups.js'
import type { Acknowledging } from './acknowledging.js'
import { answerErrors } from './late-errors.js'
import type { NamingPublishers } from './naming-publishers.js'
import type { Publishing } from './publishing.js'

/**
 * Handles TRANSACT. Stores batches atomically with their publisher's acknowledgements, which may be for groups or for
 * the publisher's own durable subscriptions.
 */
export class Transacting {
  readonly #context: EngineContext
  readonly #publishing: Publishing
  readonly #acknowledging: Acknowledging
  readonly #consumerGroups: ConsumerGroups
  readonly #naming: NamingPublishers

  constructor(
    context: EngineContext,
    publishing: Publishing,
    acknowledging: Acknowledging,
    consumerGroups: ConsumerGroups,
    naming: NamingPublishers,
  ) {
    this.#context = context
    this.#publishing = publishing
    this.#acknowledging = acknowledging
    this.#consumerGroups = consumerGroups
    this.#naming = naming
  }

  /** @throws GomqError  nothing of the transaction is stored */
  transact(connection: Connection, packet: TransactPacket, nowMs: number): void {
    if (packet.batches.length === 0 && packet.acks.every(({ messages }) => messages.length === 0))
      throw new GomqError('INVALID_ARGUMENT', 'the transaction is empty')
    // Repeats all checks, because the client may have lost a permission or a subscription meanwhile.
    const again = () => this.transact(connection, packet, this.#context.delivery.nowMs)
    if (this.#defers(connection, packet, again)) return
    const batches = this.#publishing.checkTogether(connection, packet.batches, nowMs)
    const own = new Map<Subscription, readonly number[]>()
    const ofGroups: TransactionAck[] = []
    for (const ack of packet.acks) {
      const subscription = connection.subscriptions.get(ack.subscriptionId)
      if (subscription === undefined) ofGroups.push(ack)
      else own.set(subscription, [...(own.get(subscription) ?? []), ...ack.messages])
    }
    const { requestId, isRepeated } = packet
    if (isRepeated && own.size === 0 && this.#confirm(connection, requestId, ofGroups, batches.length)) return
    const done = ofGroups.map((ack) => this.#checkHeld(connection, ack))
    for (const [subscription, ranges] of own) this.#acknowledging.checkTransacted(subscription, ranges)
    for (const { batch } of batches) this.#naming.sign(batch, connection, nowMs)
    const { records } = this.#consumerGroups
    records.flush(nowMs)
    for (const { work, member, messages } of done) {
      const settled = { outcome: 'done', messages, delayMs: null, reason: null, requestId: 0 } as const
      work.settling.settle(member, settled, nowMs)
      work.handOut(nowMs)
    }
    const cursors = [...own].map(([subscription, ranges]) => this.#acknowledging.takeTransacted(subscription, ranges))
    const answer = () => this.#answer(connection, requestId, baseOffsets)
    const baseOffsets = records.write(batches, nowMs, answer, cursors)
  }

  /** Whether the transaction must wait for a pending change of a group. If so, `again` is called afterwards. */
  #defers(connection: Connection, { requestId, acks }: TransactPacket, again: () => void): boolean {
    const later = () => answerErrors(this.#context, connection.id, requestId, again)
    return acks.some(({ subscriptionId }) => {
      const work = this.#consumerGroups.membershipOf(connection, subscriptionId)?.work
      return work !== undefined && this.#consumerGroups.records.defers(work.name, later)
    })
  }

  /**
   * Checks that the connection still holds the messages.
   * @throws GomqError NO_SUCH_SUBSCRIPTION, MESSAGE_REASSIGNED
   */
  #checkHeld(connection: Connection, { subscriptionId, messages }: TransactionAck): TransactionAck & Membership {
    const membership = this.#consumerGroups.membershipOf(connection, subscriptionId)
    if (membership === undefined)
      throw new GomqError(
        'NO_SUCH_SUBSCRIPTION',
        `subscription ${subscriptionId} of the connection is not one of a group`,
      )
    for (let i = 0; i < messages.length; i += 3)
      if (!membership.member.holds(messages[i]!, messages[i + 1]!, messages[i + 2]!))
        throw new GomqError(
          'MESSAGE_REASSIGNED',
          `the message at offset ${messages[i + 1]} is not with this consumer any more; nothing of the transaction is stored`,
        )
    return { ...membership, subscriptionId, messages }
  }

  /**
   * Answers a TRANSACT that is repeated after a lost connection, if the first one was stored. The first one was stored
   * if the messages that it acknowledges are done, and no other consumer has settled them.
   * @returns false if the first TRANSACT was not stored
   * @throws GomqError OUTCOME_UNKNOWN  only an earlier leader knew whether it was stored
   */
  #confirm(connection: Connection, requestId: number, acks: readonly TransactionAck[], batchCount: number): boolean {
    if (acks.length === 0) return false
    let isSure = true
    for (const { subscriptionId, messages } of acks) {
      const member = this.#consumerGroups.membershipOf(connection, subscriptionId)?.member
      for (let i = 0; i < messages.length; i += 3) {
        const [handout, from, to] = messages.slice(i, i + 3) as [number, number, number]
        if (member === undefined || countOf(member.answeredWithin(handout, from, to)) < to - from) return false
        isSure &&= member.isAnswerSure(handout)
      }
    }
    if (!isSure)
      throw new GomqError(
        'OUTCOME_UNKNOWN',
        'the messages of the transaction are done; only the previous leader knew whether the transaction was stored or another consumer finished them',
      )
    const { queue } = this.#context
    const answer = () => this.#answer(connection, requestId, Array<Offset>(batchCount).fill(NO_OFFSET))
    if (queue.isEmpty) answer()
    else queue.waitFor(queue.logEndOffset, answer)
    return true
  }

  #answer({ id }: Connection, requestId: number, baseOffsets: Offset[]): void {
    const { epoch, durability } = this.#context.options
    this.#context.send(id, { type: PacketType.TRANSACTED, requestId, baseOffsets, epoch, durability })
  }
}
