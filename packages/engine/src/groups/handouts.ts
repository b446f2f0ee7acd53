import {
  baseOffsetOf,
  Compression,
  compressionOf,
  type HandoutPacket,
  PacketType,
  partOfBatch,
  recordCountOf,
  recordsBytesOf,
} from '@gomq/protocol'
import type { ReadableBatches } from '../delivery/readable-batches.js'
import { countOf, pairsOf } from '../flat-ranges.js'
import type { Outbox } from '../outbox.js'
import type { Member } from './members/member.js'
import type { Roster } from './members/roster.js'
import type { GroupMessages } from './messages/group-messages.js'
import type { Lane } from './messages/lane.js'
import type { Redeliveries } from './messages/redeliveries.js'

/**
 * Sends messages to members. If possible, a batch is sent as a whole. Otherwise its records are cut out without
 * decoding them.
 */
export class Handouts {
  readonly #outbox: Pick<Outbox, 'send'>
  readonly #readable: ReadableBatches | undefined
  readonly #roster: Roster
  #unloggedCount = 0

  constructor(outbox: Pick<Outbox, 'send'>, readable: ReadableBatches | undefined, roster: Roster) {
    this.#outbox = outbox
    this.#readable = readable
    this.#roster = roster
  }

  /**
   * Gives the member as many of the first messages in `source` as its credit allows, at most `messagesMax`.
   * @returns the number of messages that the member got
   */
  give(member: Member, messages: GroupMessages, source: Lane | Redeliveries, messagesMax: number): number {
    const portion = source.portions[0]!
    const countMax = Math.min(member.creditMessages, messagesMax)
    const isReadable = compressionOf(portion.batch) === Compression.NONE || member.connection.readsDeflate
    const isWhole = isReadable && !messages.isOrdered && portion.isWholeWithin(countMax, member.creditBytes)
    if (!isWhole && this.#readable !== undefined) portion.open(this.#readable)
    const { batch, attempt } = portion
    const base = baseOffsetOf(batch)
    const ranges = messages.handleTaken(source, batch, portion.take(countMax, member.creditBytes))
    if (ranges.length === 0) return 0
    const count = countOf(ranges)
    member.creditMessages -= count
    for (const [from, to] of pairsOf(ranges)) member.creditBytes -= recordsBytesOf(batch, from, to)
    const offsets = ranges.map((position) => base + position)
    const handout = this.#roster.hold(member, offsets)
    const part = isWhole ? { header: null, ranges: null, payload: batch } : partOfBatch(batch, ranges)
    this.#send(member, { handout, attempt, ...part })
    return count
  }

  /** Sends an unlogged batch to one ready subscriber, round robin. If none is ready, the batch is dropped. */
  giveUnlogged(batch: Uint8Array): void {
    const ready = [...this.#roster.members].filter((member) => member.isSubscriber && member.isReady)
    const member = ready[this.#unloggedCount++ % ready.length]
    if (member === undefined) return
    const count = recordCountOf(batch)
    member.creditMessages -= count
    member.creditBytes -= recordsBytesOf(batch, 0, count)
    this.#send(member, { handout: 0, attempt: 1, header: null, ranges: null, payload: batch })
  }

  #send({ connection, id }: Member, handout: Omit<HandoutPacket, 'type' | 'subscriptionId'>): void {
    this.#outbox.send(connection.id, { type: PacketType.HANDOUT, subscriptionId: id, ...handout })
  }
}
