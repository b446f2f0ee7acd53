import { Attribute, attributesOf, topicOf } from '@gomq/protocol'
import type { CommitQueue } from '../log/commit-queue.js'
import type { Session } from '../state/sessions/sessions.js'

/**
 * The retained wills of connections to earlier leaders. They are published late, when a device may have returned under
 * another client id. So they must not replace a value that was retained since this leader began.
 */
export class InheritedWills {
  readonly #queue: CommitQueue
  /** The first offset that this leader writes. */
  readonly #startOffset: number
  /** A client that returns to its session stores a new will, which is not in here. */
  readonly #wills = new WeakSet<Uint8Array>()
  /** By topic, the offset of the last published one. Wills that share a topic do not outdate each other. */
  readonly #published = new Map<string, number | undefined>()

  constructor(queue: CommitQueue, sessions: Iterable<Session>) {
    this.#queue = queue
    this.#startOffset = queue.logEndOffset
    for (const { will } of sessions) if (will !== null && attributesOf(will) & Attribute.RETAIN) this.#wills.add(will)
  }

  /** Calls `publish`, unless the will is inherited and its topic has a newer value. */
  unlessOutdated(will: Uint8Array, publish: () => void): void {
    if (!this.#wills.has(will)) return publish()
    const topic = topicOf(will)
    const offset = this.#queue.retainedOffsetOf(topic)
    if (offset !== undefined && offset >= this.#startOffset && offset !== this.#published.get(topic)) return
    publish()
    this.#published.set(topic, this.#queue.retainedOffsetOf(topic))
  }
}
