import { baseOffsetOf, HEADER_BYTES, isExpired, isTransient, nextOffsetOf } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { JobsOfGroup } from '../../job-table/job-port.js'
import type { TopicBatch } from '../group-reads.js'
import type { Roster } from '../holders/roster.js'
import type { BatchSlice } from './batch-slice.js'

/** What {@link MessageExpiry} needs from the group. */
export interface MessageExpiryPort {
  readonly context: EngineContext
  readonly roster: Roster
  readonly inheritedMembers: { isUnsure(nowMs: number): boolean }
  /** Whether every member may read the topic, which is one of the group's current or former topics. */
  mayRead(topic: string): boolean
  handleProgress(): void
  wake(): void
}

/** Reports which messages a group may no longer deliver. */
export class MessageExpiry {
  readonly #port: MessageExpiryPort
  readonly #group: string
  readonly #jobs: JobsOfGroup

  constructor(port: MessageExpiryPort, group: string, jobs: JobsOfGroup) {
    this.#group = group
    this.#port = port
    this.#jobs = jobs
  }

  /** Whether new messages have expired, or were removed. The group then passes them. */
  isGone({ batch, topic }: TopicBatch): boolean {
    const { context } = this.#port
    const hasExpired = this.#hasExpired(batch, context.delivery.nowMs)
    if (!hasExpired && !context.isRemoved(topic, batch)) return false
    if (hasExpired) this.#port.roster.handleTaken(nextOffsetOf(batch) - baseOffsetOf(batch))
    if (hasExpired && isTransient(batch) && !context.isRemoved(topic, batch))
      context.countExpired(this.#group, topic, batch)
    // A job that the group has passed ends or runs only when a record says so.
    if (this.#jobs.hasOpen(baseOffsetOf(batch), nextOffsetOf(batch))) {
      this.#port.handleProgress()
      this.#port.wake()
    }
    return true
  }

  /** Returns a function that tells without a read whether the batch may be gone by now. It keeps only the header. */
  watch({ batch, topic }: TopicBatch): () => boolean {
    const { state, delivery, isRemoved } = this.#port.context
    const header = new Uint8Array(batch.subarray(0, HEADER_BYTES))
    return () =>
      isExpired(header, delivery.nowMs) ||
      isRemoved(topic, header) ||
      // No record tells what the cleaner has removed.
      state.policies.for(topic)?.policy.isCompacted === true
  }

  /**
   * Whether messages that were dispatched before cannot be dispatched again.
   * @param slice  has these messages. If one has started, the others expire singly: see {@link outlasts}
   */
  isEnding({ batch, topic }: TopicBatch, nowMs: number, slice?: Pick<BatchSlice, 'offsets'>): boolean {
    if (this.#port.context.state.isDeleted(topic, batch) || !this.#port.mayRead(topic)) return true
    if (!this.#hasExpired(batch, nowMs)) return false
    for (const offset of offsetsOf(slice?.offsets ?? [])) if (this.#hasStarted(offset)) return false
    return true
  }

  /** Whether a message of an expired batch is still delivered. */
  outlasts(offset: number, isLastingTombstone: boolean): boolean {
    return this.#jobs.hasOpen(offset, offset + 1) ? this.#hasStarted(offset) : isLastingTombstone
  }

  /** Positions of the tombstones that the group still gets from an expired batch; undefined if it has not expired. */
  lastingIn(batch: Uint8Array, nowMs: number): ReadonlySet<number> | undefined {
    const lasting = this.#port.context.delivery.lasting.in(batch, nowMs)
    // An absent member may have got the messages before their time to live ended.
    return lasting === undefined || this.#port.inheritedMembers.isUnsure(nowMs) ? undefined : lasting
  }

  /** Such a job has started in time. */
  #hasStarted(offset: number): boolean {
    return this.#jobs.isHandedOver(offset) || this.#jobs.hasSuspended(offset)
  }

  /** A job expires even if it has a key and no payload. */
  #hasExpired(batch: Uint8Array, nowMs: number): boolean {
    const lasting = this.lastingIn(batch, nowMs)
    return lasting !== undefined && (lasting.size === 0 || this.#jobs.hasOpen(baseOffsetOf(batch), nextOffsetOf(batch)))
  }
}
