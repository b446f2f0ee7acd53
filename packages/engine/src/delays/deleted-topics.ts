import { baseOffsetOf, delayedTopicOf, GomqError, nextOffsetOf, topicOf, topicOfDelayed } from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import { DELAYED_REMOVED_MAX, KEYS_READ_BYTES_MAX } from '../limits.js'
import type { LogReads } from '../log/log-reads.js'
import { type DeletedDelaysRecord, endOfWait } from '../state/delays/delays.js'

/**
 * Removes the delayed messages of deleted topics. Only the log knows the topic of a waiting message, so this takes many
 * steps. The state remembers a deletion until the last step, and a new leader continues.
 *
 *     [orders is deleted below 900][812 waits no longer][813 ...][orders is done below 900]
 */
export class DeletedTopics {
  readonly #context: EngineContext
  readonly #reads: LogReads
  readonly #handleRemoved: (offsets: readonly number[]) => void
  /** Deletions that have not committed: the log end offset at each, by topic. */
  readonly #pending = new Map<string, number>()
  #isRemoving = false
  /** Whether a deletion has committed since the current pass over the log began. */
  #hasMore = false

  /** @param handleRemoved  called when these messages no longer wait */
  constructor(context: EngineContext, reads: LogReads, handleRemoved: (offsets: readonly number[]) => void) {
    this.#context = context
    this.#reads = reads
    this.#handleRemoved = handleRemoved
  }

  /** Whether `topic` was deleted after the delayed message at `offset` was stored for it, or is being deleted. */
  has(topic: string, offset: number): boolean {
    return offset < (this.#pending.get(topic) ?? 0) || offset < this.#context.state.delayedDeletedBefore(topic)
  }

  /**
   * From now on, no delayed message for `topic` below `before` is published. The caller must append the returned
   * records, and call {@link remove} when they have committed.
   */
  delete(topic: string, before: number): DeletedDelaysRecord[] {
    if (!this.#mayWaitBelow(before)) return []
    this.#pending.set(topic, Math.max(before, this.#pending.get(topic) ?? 0))
    return [{ kind: 'deletedDelays', topic, before, isDone: false }]
  }

  /** Removes the messages of all deletions in the state. One pass over the log handles many topics. */
  remove(): void {
    const { delivery, queue, state } = this.#context
    const { delays } = state
    for (const [topic, before] of this.#pending) if (delays.deleted.get(topic) === before) this.#pending.delete(topic)
    this.#hasMore = this.#isRemoving
    if (this.#isRemoving || delays.deleted.size === 0) return
    this.#isRemoving = true
    const deleted = new Map(delays.deleted)
    const topics = [...deleted.keys()].map(delayedTopicOf)
    const end = [...deleted.values()].reduce((a, b) => Math.max(a, b))
    let isWhole = true
    const finish = (): void => {
      this.#isRemoving = false
      if (this.#hasMore) this.remove()
    }
    const goOn = (from: number): void => {
      // After a read error the deletions stay in the state. So their messages are not published, and the next pass
      // tries again.
      if (from >= end && !isWhole) return finish()
      if (from >= end) {
        const done = [...deleted].map(
          ([topic, before]) => ({ kind: 'deletedDelays', topic, before, isDone: true }) as const,
        )
        return queue.appendControl(done, delivery.nowMs, finish)
      }
      this.#reads.read(from, KEYS_READ_BYTES_MAX, topics, (result) => {
        if ('error' in result) {
          if ((result.logStartOffset ?? 0) > from) return goOn(result.logStartOffset!)
          isWhole = false
          return goOn(GomqError.from(result.error).code === 'CORRUPT_BATCH' ? from + 1 : end)
        }
        const offsets: number[] = []
        for (const batch of result.batches) {
          const to = Math.min(nextOffsetOf(batch), deleted.get(topicOfDelayed(topicOf(batch)))!)
          for (let offset = Math.max(from, baseOffsetOf(batch)); offset < to; offset++)
            if (delays.dueMsOf(offset) !== undefined) offsets.push(offset)
        }
        if (offsets.length === 0) return goOn(result.nextOffset)
        const [next = result.nextOffset] = offsets.splice(DELAYED_REMOVED_MAX)
        queue.appendControl([endOfWait(offsets)], delivery.nowMs, () => {
          this.#handleRemoved(offsets)
          goOn(next)
        })
      })
    }
    goOn(delays.firstOffset ?? end)
  }

  /** Whether a delayed message of any topic waits below `before`, or has not committed yet. */
  #mayWaitBelow(before: number): boolean {
    const { state, queue, delivery } = this.#context
    if ((state.delays.firstOffset ?? before) < before) return true
    return before > delivery.highWatermark && queue.records.has('delays')
  }
}
