import { GomqError, nounsOf, OUTCOMES, type Suspension, type TransactionAck, type TransactPacket } from '@gomq/protocol'
import { countOf } from '../../collections/flat-ranges.js'
import type { Connection } from '../../connections/connection.js'
import type { Subscription } from '../../delivery/subscription.js'
import type { ConsumerGroups, Membership } from '../../groups/consumer-groups.js'
import type { GroupCoordinator } from '../../groups/group-coordinator.js'
import type { AckHandler } from '../ack-handler.js'
import type { Acks, HeldMessages, ResolvedAcks } from './transaction.js'

/**
 * The acknowledgements and suspensions of a TRANSACT. Each names a subscription of the connection. For a group, its
 * `messages` are triples of dispatch id, first offset and end. For a durable subscription they are pairs of offsets.
 */
export class PacketAcks implements Acks {
  readonly #groups: ConsumerGroups
  readonly #ackHandler: AckHandler
  readonly #connection: Connection
  readonly #packet: TransactPacket

  constructor(groups: ConsumerGroups, ackHandler: AckHandler, connection: Connection, packet: TransactPacket) {
    this.#groups = groups
    this.#ackHandler = ackHandler
    this.#connection = connection
    this.#packet = packet
  }

  get acknowledgesNothing(): boolean {
    return this.#packet.acks.length === 0
  }

  acknowledges(group: string, offset: number): boolean {
    return this.#packet.acks.some(
      ({ subscriptionId, messages }) =>
        this.#membershipOf(subscriptionId)?.coordinator.name === group &&
        messages.some((from, i) => i % 3 === 1 && from <= offset && offset < messages[i + 1]!),
    )
  }

  settlesIn(group: string): boolean {
    return settledBy(this.#packet).some(
      ({ subscriptionId }) => this.#membershipOf(subscriptionId)?.coordinator.name === group,
    )
  }

  resolve(): ResolvedAcks {
    const suspended = (this.#packet.suspensions ?? []).map((suspension) => {
      const held = this.#held(ackOf(suspension), true)
      const group = held.coordinator.name
      if (this.acknowledges(group, suspension.offset))
        throw new GomqError('INVALID_ARGUMENT', 'the transaction both acknowledges and suspends a job')
      return { ...suspension, group, held }
    })
    const held: HeldMessages[] = []
    const ofSubscriptions = new Map<Subscription, readonly number[]>()
    for (const ack of this.#packet.acks) {
      const subscription = this.#connection.subscriptions.get(ack.subscriptionId)
      if (subscription === undefined) held.push(this.#held(ack, false))
      else ofSubscriptions.set(subscription, [...(ofSubscriptions.get(subscription) ?? []), ...ack.messages])
    }
    for (const [subscription, ranges] of ofSubscriptions) this.#ackHandler.checkTransacted(subscription, ranges)
    for (const each of suspended) held.push(each.held)
    return { held, suspended, ofSubscriptions }
  }

  /**
   * For a resent TRANSACT whose answer is not remembered: whether the first one was stored. It was if the messages that
   * it acknowledges in groups are done, and no other consumer has settled them.
   * @throws GomqError OUTCOME_UNKNOWN  only an earlier leader knew
   */
  wereStored(): boolean {
    const { acks, suspensions } = this.#packet
    if (acks.length === 0 || suspensions?.length) return false
    let isSure = true
    let group: string | undefined
    for (const { subscriptionId, messages } of acks) {
      if (this.#connection.subscriptions.has(subscriptionId)) return false
      const membership = this.#membershipOf(subscriptionId)
      const member = membership?.member
      group ??= membership?.coordinator.name
      for (let i = 0; i < messages.length; i += 3) {
        const [dispatchId, from, to] = messages.slice(i, i + 3) as [number, number, number]
        if (member === undefined || countOf(member.answeredWithin(dispatchId, from, to)) < to - from) return false
        isSure &&= member.isAnswerSure(dispatchId)
      }
    }
    if (isSure) return true
    const { message, consumer } = nounsOf(group)
    throw new GomqError(
      'OUTCOME_UNKNOWN',
      `the ${message}s of the transaction are done; only the previous leader knew whether the transaction was stored or another ${consumer} finished them`,
    )
  }

  /** @throws GomqError NO_SUCH_SUBSCRIPTION, MESSAGE_REASSIGNED, JOB_CANCELLED, DISK_FULL */
  #held({ subscriptionId, messages }: TransactionAck, isSuspension: boolean): HeldMessages {
    const membership = this.#membershipOf(subscriptionId)
    if (membership === undefined)
      throw new GomqError(
        'NO_SUCH_SUBSCRIPTION',
        `subscription ${subscriptionId} of the connection is not one of a group`,
      )
    const { coordinator, member } = membership
    const { revoked } = coordinator.messages
    const { message, consumer } = nounsOf(coordinator.name)
    for (let i = 0; i < messages.length; i += 3)
      if (
        !member.holds(messages[i]!, messages[i + 1]!, messages[i + 2]!) ||
        (!revoked.isEmpty && revoked.among(messages.slice(i + 1, i + 3)).length > 0)
      )
        throw new GomqError(
          'MESSAGE_REASSIGNED',
          `the ${message} at offset ${messages[i + 1]} is not with this ${consumer} any more; nothing of the transaction is stored`,
        )
    const cancelled = cancelledAmong(coordinator, messages)
    if (cancelled !== undefined)
      throw new GomqError(
        'JOB_CANCELLED',
        `the ${message} at offset ${cancelled} is cancelled; nothing of the transaction is stored`,
      )
    const { results } = this.#packet
    if (!isSuspension && results && coordinator.messages.jobs.admitResults(results) === undefined)
      throw new GomqError(
        'DISK_FULL',
        'the disk of the broker is nearly full, and has no space for the result; nothing of the transaction is stored',
      )
    const outcome = isSuspension ? OUTCOMES.suspended : OUTCOMES.done
    return {
      coordinator,
      ranges: messages.filter((_, i) => i % 3 > 0),
      settle: (nowMs) => coordinator.outcomeHandler.settle(member, outcome, { requestId: 0, messages, results }, nowMs),
    }
  }

  #membershipOf(subscriptionId: number): Membership | undefined {
    return this.#groups.membershipOf(this.#connection, subscriptionId)
  }
}

/** The messages that a transaction acknowledges, or whose jobs it suspends. */
export function settledBy({ acks, suspensions }: TransactPacket): readonly TransactionAck[] {
  return suspensions ? [...acks, ...suspensions.map(ackOf)] : acks
}

/** The first cancelled message among these triples of dispatch id, first offset and end. */
export function cancelledAmong(coordinator: GroupCoordinator, triples: readonly number[]): number | undefined {
  for (let i = 0; i < triples.length; i += 3) {
    const from = triples[i + 1]!
    // A member holds no longer range, so the rest is refused for that reason.
    const to = Math.min(triples[i + 2]!, from + coordinator.holders.inWork)
    for (let offset = from; offset < to; offset++) if (coordinator.messages.isCancelled(offset)) return offset
  }
  return undefined
}

function ackOf({ subscriptionId, dispatchId, offset }: Suspension): TransactionAck {
  return { subscriptionId, messages: [dispatchId, offset, offset + 1] }
}
