import { PacketType } from '@gomq/protocol'
import type { Member } from '../members/member.js'
import { CROWDED_RANGES, Window } from '../window.js'
import type { GroupParts } from './group-parts.js'

/** Measures a group's unfinished messages against its {@link Window} and its share of memory. */
export class WindowWatch {
  readonly #parts: GroupParts
  readonly #window: Window

  constructor(parts: GroupParts) {
    this.#parts = parts
    this.#window = new Window(parts.context.options.limits.groupOpenRangesMax)
  }

  /** Whether nothing new is dispatched, because too many messages are unfinished. */
  get isFull(): boolean {
    return this.#window.isFull
  }

  /**
   * Updates the window, and notifies the members if its state has changed.
   * @returns whether the window is full, so that no new messages are dispatched
   */
  check(): boolean {
    const { memberSet, memory } = this.#parts
    // The log lists messages with a lease as waiting, so those in work are counted apart.
    const ranges = Math.max(this.#openRanges, memberSet.inWorkRanges)
    const waiting = this.#waiting
    if (this.#window.update(ranges, waiting, memory.fillOfUnfinished(ranges, waiting)))
      for (const member of memberSet.members) this.notify(member)
    return this.#window.isFull
  }

  notify({ connection, id, isRequest }: Member): void {
    const { context, holders } = this.#parts
    if (isRequest) return
    const open = Math.min(holders.inWork + this.#parts.group().waiting.size, 0xffff_ffff)
    const { outbox } = context.options
    outbox.send(connection.id, { type: PacketType.WINDOW, subscriptionId: id, isFull: this.#window.isFull, open })
  }

  /** Tells the other groups what this one takes of their memory. Call it when its committed state has changed. */
  noteMemory(): void {
    this.#parts.memory.fillOfUnfinished(this.#openRanges, this.#waiting)
    this.backlogsFill()
  }

  /** Notes the memory of the backlogs. @returns from 1 on, the group must begin no further backlog */
  backlogsFill(): number {
    return this.#parts.memory.fillOfBacklogs(this.#parts.messages().ready.backlogs.table)
  }

  /**
   * Whether keys get backlogs, so that parked messages do not fill the window.
   * @param parkedRanges  the ranges into which the parked messages can fall apart
   */
  isCrowded(parkedRanges: number): boolean {
    const rangesMin = this.#parts.context.options.limits.groupCrowdedRanges ?? CROWDED_RANGES
    return Math.max(this.#openRanges, parkedRanges) >= rangesMin && this.backlogsFill() < 1
  }

  /**
   * Number of separate ranges of unfinished messages that count for the window. Jobs that are set aside do not, or a
   * kind without a worker would stop the others. The limit on jobs bounds them.
   */
  get #openRanges(): number {
    const messages = this.#parts.messages()
    return Math.max(0, this.#parts.group().open.count + messages.progress.openRanges - messages.aside.jobCount)
  }

  /** Number of waiting messages that count for the window. Again, jobs that are set aside do not. */
  get #waiting(): number {
    return Math.max(0, this.#parts.group().waiting.size - this.#parts.messages().aside.retryCount)
  }
}
