import { OffsetRanges } from '@gomq/protocol'
import { type Reply, recordsOf } from '../calls/reply.js'
import type { EngineContext } from '../context/engine-context.js'
import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { ControlRecord } from '../state/control-record.js'
import { endOfWait } from '../state/delays/delays.js'
import type { StoredErasure } from '../state/retention/erasure-tasks.js'

/** A committed message that is to be erased. */
export interface ErasedMessage {
  readonly offset: number
  /** The topic of its batch; empty for the result of a job, and if only its recorded errors are left. */
  readonly topic: string
}

/** The leader's commands that erase single messages, and that ask all brokers to scrub their files. */
export class ErasureCommands {
  readonly #context: EngineContext
  readonly #consumerGroups: ConsumerGroups
  readonly #delayed: DelayedMessages

  constructor(context: EngineContext, consumerGroups: ConsumerGroups, delayed: DelayedMessages) {
    this.#context = context
    this.#consumerGroups = consumerGroups
    this.#delayed = delayed
  }

  /**
   * Erases these messages, a few thousand at most, and the first copy of each that is a job. From the commit on no
   * reader gets them, and the broker makes no copies of them. Until then it may still append a dead letter, a due
   * message or an error. So the caller looks for such copies afterwards, and ends with a call without messages: a scrub
   * removes the errors below the last call.
   * @param task  how far the erasure is with this step
   */
  erase(messages: readonly ErasedMessage[], nowMs: number, onCommitted?: Reply<undefined>, task?: StoredErasure): void {
    const { state, queue } = this.#context
    const touched = new Set(messages.map(({ topic }) => topic))
    this.#context.liveTopics.forget((topic) => touched.has(topic))
    const offsets = messages.map(({ offset }) => offset).sort((a, b) => a - b)
    const ranges = new OffsetRanges()
    // A parent knows its erased child only by the offset of the child's first copy, which may have left the disk.
    const firstCopies = offsets.map((offset) => state.jobs.rowIdAt(offset))
    for (const offset of [...new Set([...firstCopies, ...offsets])].sort((a, b) => a - b))
      ranges.add(offset, offset + 1)
    const retained = messages
      .filter(({ topic, offset }) => state.retained.offsetOf(topic) === offset)
      .map(({ topic, offset }) => [topic, offset] as const)
    const records: ControlRecord[] = [{ kind: 'erasure', ranges: ranges.toArray(), retained }]
    if (task !== undefined) records.push(task)
    const delayed = offsets.filter(
      (offset) => state.delays.dueMsOf(offset) !== undefined && !this.#delayed.isLeaving(offset),
    )
    if (delayed.length > 0) records.push(endOfWait(delayed), ...state.dedupeIds.freeing(delayed))
    const releases = delayed.map((offset) => this.#delayed.takeOut(offset))
    // A cancelled retry frees the later messages of its key, which may be among these.
    this.#consumerGroups.pendingErasures++
    // Also before the record, so that a crash after it leaves no dead letter without a message.
    this.#takeFromGroups(offsets, nowMs)
    this.#consumerGroups.records.flush(nowMs)
    queue.appendControl([...records, ...recordsOf(onCommitted, undefined)], nowMs, () => {
      for (const release of releases) release()
      this.#delayed.forgetRead(offsets)
      const committedMs = this.#context.delivery.nowMs
      const coordinators = [...state.groups.values()].flatMap(
        ({ name }) => this.#consumerGroups.coordinatorOf(name) ?? [],
      )
      const topics = [
        ...new Set(messages.map(({ topic, offset }) => topic || (state.jobs.attributesAt(offset)?.topic ?? ''))),
      ]
      for (const coordinator of coordinators) {
        const { ready } = coordinator.messages
        ready.readAnew()
        if (topics.some((topic) => coordinator.wants(topic))) ready.reader.review(offsets.at(-1)! + 1)
      }
      this.#takeFromGroups(offsets, committedMs)
      this.#consumerGroups.pendingErasures--
      for (const coordinator of coordinators) this.#consumerGroups.dispatchLater(coordinator)
      onCommitted?.(undefined)
    })
  }

  /** Asks every broker to scrub its files now. */
  scrub(nowMs: number): void {
    this.#context.queue.appendControl([{ kind: 'scrub' }], nowMs)
  }

  /** Ends the messages that are dead or wait for a retry. A consumer that has one in progress ends it itself. */
  #takeFromGroups(offsets: readonly number[], nowMs: number): void {
    for (const group of [...this.#context.state.groups.values()])
      for (const [change, messages] of [
        ['discard', group.dead],
        ['cancel', group.waiting],
      ] as const) {
        const found = messages.size === 0 ? [] : offsets.filter((offset) => messages.has(offset))
        if (found.length > 0) this.#consumerGroups.changeMessages(group, change, found, nowMs)
      }
  }
}
