import { offsetsOf } from '../../collections/flat-ranges.js'
import type { Cause } from '../../records/causes.js'
import type { WaitReason } from '../../state/groups/waits.js'
import type { Loss } from './shared-losses.js'

/** Why and how a delivery has failed. */
export interface Failure extends Cause {
  /** Consumer that had the message. */
  readonly clientId: string
  /**
   * The text that replaces {@link cause} in a dead letter, if the consumer may not publish to the dead-letter topic.
   */
  readonly letterCause?: string | undefined
  /** Why the message waits afterwards. The attempt counts unless it is `postponed` or `diskFullError`. */
  readonly reason: Extract<WaitReason, 'retry' | 'postponed' | 'waitsForCapacity' | 'lost' | 'lapsed'>
  /** Set if a member that reports its starts was lost. */
  readonly crash?: Crash | undefined
  /** Whether a full broker has refused a job of the handler. */
  readonly lacksRoom?: boolean
  /** Such a worker does not conclude from the attempt's number that the message is dead. */
  readonly isOverHttp?: boolean
  /** Called if the message is dying of this failure, before a record says so. */
  readonly onDying?: (() => void) | undefined
  /** Whether there is no further attempt. */
  readonly isFinal: boolean
  /** Milliseconds from {@link atMs} until the next attempt; null: according to the settings. */
  readonly delayMs: number | null
  readonly atMs: number
}

/** What was running when a member was lost. */
export interface Crash extends Loss {
  /** How many of the group's messages were suspects already, by their failures. That tells different crashes apart. */
  readonly suspects: ReadonlyMap<number, number>
}

interface FailedTogether {
  next: number
  /** The offsets after {@link next}. */
  readonly others: Iterator<number>
  readonly failure: Failure
  readonly onTaken: (() => void) | undefined
}

/**
 * Failed deliveries that wait to be listed in a progress record. Many may fail at once, and one record can list only a
 * limited number.
 */
export class FailureQueue {
  readonly #failed: FailedTogether[] = []

  get isEmpty(): boolean {
    return this.#failed.length === 0
  }

  /**
   * @param ranges   half-open ranges of offsets
   * @param onTaken  called when {@link take} returns the last of these offsets, or when they are dropped
   */
  add(ranges: readonly number[], failure: Failure, onTaken?: () => void): void {
    const others = offsetsOf(ranges)
    const { done, value: next } = others.next()
    if (done) onTaken?.()
    else this.#failed.push({ next, others, failure, onTaken })
  }

  /** Takes out the next delivery, in the order in which they were added; undefined if none is left. */
  take(): { readonly offset: number; readonly failure: Failure } | undefined {
    const first = this.#failed[0]
    if (first === undefined) return undefined
    const { next: offset, failure } = first
    const { done, value } = first.others.next()
    if (!done) first.next = value
    else {
      this.#failed.shift()
      first.onTaken?.()
    }
    return { offset, failure }
  }

  clear(): void {
    for (const { onTaken } of this.#failed.splice(0)) onTaken?.()
  }
}
