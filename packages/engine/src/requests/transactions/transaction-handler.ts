import {
  GomqError,
  NO_OFFSET,
  type Offset,
  PacketType,
  type Suspension,
  type TransactionAck,
  type TransactPacket,
} from '@gomq/protocol'
import { Principal } from '../../access/principal.js'
import type { Reply } from '../../calls/reply.js'
import type { Connection } from '../../connections/connection.js'
import { runFenced } from '../../connections/fenced-request.js'
import type { EngineContext } from '../../context/engine-context.js'
import { answerErrors } from '../../context/late-errors.js'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import { unappliedIn } from '../../state/groups/setting-authors.js'
import type { AckHandler } from '../ack-handler.js'
import { cancelledAmong, PacketAcks, settledBy } from './packet-acks.js'
import { RefusedCalls } from './refused-calls.js'
import type { Stored } from './transaction.js'
import type { TransactionSteps } from './transaction-steps.js'

/** Handles TRANSACT: runs the {@link TransactionSteps} once, however often the packet is sent, and answers it. */
export class TransactionHandler {
  readonly #context: EngineContext
  readonly #steps: TransactionSteps
  readonly #groups: ConsumerGroups
  readonly #ackHandler: AckHandler
  readonly #refused: RefusedCalls

  constructor(context: EngineContext, steps: TransactionSteps, groups: ConsumerGroups, ackHandler: AckHandler) {
    this.#context = context
    this.#steps = steps
    this.#groups = groups
    this.#ackHandler = ackHandler
    this.#refused = new RefusedCalls(context)
  }

  /** @throws GomqError  nothing of the transaction is stored */
  transact(connection: Connection, packet: TransactPacket, nowMs: number): void {
    if (packet.batches.length === 0 && settledBy(packet).every(({ messages }) => messages.length === 0))
      throw new GomqError('INVALID_ARGUMENT', 'the transaction is empty')
    // Repeats all checks, because the client may have lost a permission or a subscription meanwhile.
    const again = () => this.transact(connection, packet, this.#context.delivery.nowMs)
    if (this.#defers(connection, packet, again) || this.#waitsForSpace(connection, packet, nowMs)) return
    this.#context.calls.once(
      connection,
      packet,
      (stored: Stored) => this.#answerOf(packet, stored),
      (reply) =>
        this.#refused.watch(connection, packet, () =>
          runFenced(connection, packet.fence, () => this.#run(connection, packet, nowMs, reply)),
        ),
    )
  }

  #run(connection: Connection, packet: TransactPacket, nowMs: number, reply: Reply<Stored>): void {
    const { authorizer, queue } = this.#context
    const acks = new PacketAcks(this.#groups, this.#ackHandler, connection, packet)
    if (packet.isRepeated && acks.wereStored())
      return queue.whenCommitted(() => reply({ baseOffsets: Array<Offset>(packet.batches.length).fill(NO_OFFSET) }))
    const principal = new Principal(authorizer, connection.identity)
    const plan = this.#steps.plan({ principal, connection, content: packet, acks }, nowMs)
    this.#refused.storeBefore(connection, packet, nowMs)
    this.#steps.apply(plan, nowMs, reply)
  }

  #answerOf({ requestId, ids, jobs }: TransactPacket, { baseOffsets, duplicates, knownJobs }: Stored) {
    const { epoch, durability } = this.#context.options
    // The answer is made before the settings that this request has added are committed.
    const settings = { get: (name: string) => this.#groups.records.latestSettings(name) }
    return {
      type: PacketType.TRANSACTED,
      requestId,
      baseOffsets,
      duplicates: (ids && duplicates) ?? null,
      knownJobs: knownJobs?.length ? knownJobs : null,
      epoch,
      durability,
      unapplied: (jobs && unappliedIn(settings, jobs)) ?? null,
    }
  }

  /**
   * Whether the transaction is dropped until its results fit on the disk: see `WaitingResults`. One with messages does
   * not wait. A full disk refuses messages, and later ones of the client are on their way and would overtake them.
   */
  #waitsForSpace(connection: Connection, packet: TransactPacket, nowMs: number): boolean {
    const { requestId, acks, batches, results } = packet
    if (!results || batches.length > 0) return false
    const membershipOf = ({ subscriptionId }: TransactionAck) => this.#groups.membershipOf(connection, subscriptionId)
    const transaction = { connection, members: settledBy(packet).flatMap((ack) => membershipOf(ack)?.member ?? []) }
    return [...Map.groupBy(acks, membershipOf)].some(([membership, own]) => {
      const report = { requestId, messages: own.flatMap(({ messages }) => messages), results, transaction }
      return membership !== undefined && this.#groups.waitingResults.defers(membership, report, nowMs)
    })
  }

  /**
   * Whether the transaction must wait before it can be judged: for the key of a suspended job to be read, or for the
   * commit of a cancellation or of a group's settings. If so, this calls `again` later.
   */
  #defers(connection: Connection, packet: TransactPacket, again: () => void): boolean {
    const later = () => answerErrors(this.#context, connection.id, packet.requestId, again)
    const { state, queue } = this.#context
    const isUnread = ({ subscriptionId, offset }: Suspension) =>
      this.#groups.membershipOf(connection, subscriptionId)?.coordinator.holders.claims.knowsKeyOf(offset, later) ===
      false
    if (packet.suspensions?.some(isUnread)) return true
    return settledBy(packet).some(({ subscriptionId, messages }) => {
      const coordinator = this.#groups.membershipOf(connection, subscriptionId)?.coordinator
      if (coordinator === undefined) return false
      // A refusal lets the client abandon the message, so the cancellation must be stored first.
      const cancelled = cancelledAmong(coordinator, messages)
      if (cancelled === undefined || state.cancelled.of(coordinator.name)?.has(cancelled))
        return this.#groups.records.defers(coordinator.name, later)
      queue.whenCommitted(later)
      return true
    })
  }
}
