import { baseOffsetOf, deadLetterTopicOf, type GroupSettings } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { TakenChanges } from '../../job-table/job-port.js'
import { SPARSE_READ_BYTES_MAX } from '../../limits.js'
import { authorOf, type DeadMessage, deadLetterBatches } from '../../records/dead-letter.js'
import { type FoundAgain, type GroupReads, rangesIn } from '../group-reads.js'
import type { MessageStates } from '../messages/message-states.js'

/** What {@link DeadLetterWriter} needs from the group. */
export interface DeadLetterWriterPort {
  readonly context: EngineContext
  readonly reads: GroupReads
  readonly name: string
  settings(): GroupSettings
  wants(topic: string): boolean
  /** Whether a change of the group is pending. Until it has committed, no message becomes a dead letter. */
  isChanging(): boolean
  /** Appends a progress record with all changes so far. */
  flush(nowMs: number): void
  /** Appends dead letters and, in the same atomic unit, the record that marks their messages as dead. */
  post(topic: string, letters: readonly Uint8Array[], nowMs: number, copies?: TakenChanges): void
  /** Must be called when `count` messages have become dead. */
  handleDead(count: number): void
}

/** Turns the messages that get no further attempt into dead letters. Reads them from the log again to do so. */
export class DeadLetterWriter {
  readonly #port: DeadLetterWriterPort

  constructor(port: DeadLetterWriterPort) {
    this.#port = port
  }

  /** Reads the next messages that get no further attempt, if there are any, and appends their dead letters. */
  resume(messages: MessageStates): void {
    const { dying } = messages
    const port = this.#port
    const { state, reserve } = port.context
    if (dying.unread.count === 0 || reserve.letterBytes <= 0) return
    const own = { wants: (topic: string) => port.wants(topic), isKnown: () => true }
    port.reads.readAgain(dying.unread, SPARSE_READ_BYTES_MAX, own, (found, missing) => {
      if (port.isChanging() || reserve.letterBytes <= 0) {
        for (const [from, to] of pairsOf([...missing, ...rangesIn(found)])) dying.unread.add(from, to)
        return
      }
      const isDeleted = ({ batch, topic }: FoundAgain) => state.isDeleted(topic, batch)
      const kept = found.filter((each) => !isDeleted(each))
      const dead = dying.take(kept, (offset) => messages.attempts.failuresOf(offset))
      const gone = [...missing, ...rangesIn(found.filter(isDeleted))]
      if (gone.length > 0) messages.finish(gone)
      const wanted = dead.filter(({ batch, index }) => !messages.finishIfCancelled(baseOffsetOf(batch) + index))
      const topicOf = ({ batch, index, topic }: DeadMessage) =>
        messages.jobs.topicAt(baseOffsetOf(batch) + index, topic)
      const named = wanted.map((message) => ({ ...message, topic: topicOf(message) }))
      if (named.length > 0) this.#post(messages, named)
    })
  }

  /**
   * Appends dead letters, and records the offset of each message's dead letter. A message that is itself the dead
   * letter of another group gets no new letter. Otherwise groups that read each other's letters would write new ones
   * forever.
   */
  #post(messages: MessageStates, dead: readonly DeadMessage[]): void {
    const { context, name, settings, flush, post, handleDead } = this.#port
    const { queue, options } = context
    const { nowMs } = context.delivery
    const { deadLetterTopic } = settings()
    // Earlier progress gets a record of its own: many retries and the letters may not fit into one atomic unit.
    flush(nowMs)
    let letterOffset: number = queue.logEndOffset
    const others = new Set(dead.filter((message) => !this.#isLetter(message)))
    for (const message of dead) {
      const offset = baseOffsetOf(message.batch) + message.index
      messages.markDead(offset, others.has(message) ? letterOffset++ : offset)
    }
    handleDead(dead.length)
    const [{ topic, batch, index, attempts, cause }] = dead as [DeadMessage]
    const first = { topic, offset: baseOffsetOf(batch) + index, attempts, cause }
    options.outbox.messagesDied?.(name, { messages: dead.length, first })
    const letters = deadLetterBatches(deadLetterTopic, name, [...others], nowMs, options.crc32)
    for (const { byteLength } of letters) context.reserve.letterBytes -= byteLength
    const copies = context.jobPort.copyDead(name, dead, letterOffset)
    for (const { batch: copy } of copies?.batches ?? []) context.reserve.letterBytes -= copy.byteLength
    post(deadLetterTopic, letters, nowMs, copies)
  }

  #isLetter(message: DeadMessage): boolean {
    const author = authorOf(message)
    if (author === undefined) return false
    const { groups } = this.#port.context.state
    return message.topic === (groups.get(author)?.settings.deadLetterTopic ?? deadLetterTopicOf(author))
  }
}
