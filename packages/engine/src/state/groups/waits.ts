import type { AttemptLimits } from '@gomq/protocol'
import { OffsetNumbers } from '../offset-numbers.js'

/**
 * Why a message that its group has dispatched is neither done nor dead. The log has the index, so new reasons go to
 * the end. `docs/internals/job-states.md` shows who sets each.
 */
const REASONS = [
  /** A member has reported a failure. The next attempt is due then. */
  'retry',
  /** A member has asked to get it later. No attempt counts. */
  'postponed',
  /** A member holds it and has reported no start. The lease ends at the due time, and counts no attempt. */
  'reserved',
  /** A member works on it. The lease ends at the due time, and counts the attempt as failed. */
  'running',
  /** Its member was lost while it worked on it. The attempt counts, unless that member returns in time. */
  'lost',
  /** Its member has neither settled it nor renewed its lease. The attempt counts, as for `lost`. */
  'lapsed',
  /** A member has released it, and nothing else has happened to it. If it expires, it gets no dead letter. */
  'returned',
  /** Like `returned`, for a message that gets a dead letter if it expires. */
  'requeued',
  /** It was dead, or its job was suspended or passed over. It begins with its first attempt. */
  'redriven',
  /** It has no attempt left, and its dead letter is not written yet. */
  'dying',
  /** Like `postponed`, because the broker had no capacity for a job that the handler enqueued. */
  'waitsForCapacity',
] as const

/** One of {@link REASONS}. */
export type WaitReason = (typeof REASONS)[number]

/** The stored state of an unfinished message. */
export interface Wait {
  readonly reason: WaitReason
  /** Number of attempts that have ended without success. */
  readonly failures: number
  /** How many of these count against `maxInterruptions`, and not against `maxAttempts`. */
  readonly interruptions: number
  /** When it is dispatched again, ms since 1970, or one of {@link FIXED_DUE_MS}. */
  readonly dueMs: number
  /** Whether the member of an earlier attempt was lost with the message, and no member has survived it since. */
  readonly followsCrash: boolean
}

/** The due times of the reasons that need none. Releases before 0.5.0 know these reasons only by their times. */
export const FIXED_DUE_MS: Readonly<Record<'dying' | 'redriven' | 'returned', number>> = {
  dying: 0,
  redriven: 1,
  returned: 2,
}

/** Count and due time share one number: 10 bits for the count, and 43 for milliseconds up to the year 2248. */
const FAILURES_MAX = 1024

/** The codes of reasons are below this number. Only a log of feature level 6 has interruptions, which add it. */
const CODES = 64

/** Up to this number of offsets, removing each one is faster than removing a range. */
const FEW_OFFSETS = 1000

/** Whether a member may have the message until its due time. */
export function isLease(reason: WaitReason): boolean {
  return reason === 'reserved' || reason === 'running'
}

/** Whether the last attempt has ended without counting, and the next is due later. */
export function isPostponement(reason: WaitReason): boolean {
  return reason === 'postponed' || reason === 'waitsForCapacity'
}

/** Whether the last member that began the message was lost with it. */
export function hasCrashed({ reason, followsCrash }: Wait): boolean {
  return followsCrash || reason === 'lost'
}

/** The part of a wait that a message has before its first attempt. */
export const NO_CRASHES = { followsCrash: false, interruptions: 0 } as const

/** Whether the last attempt has ended without a report of its member. */
export function isInterruption(reason: WaitReason): boolean {
  return reason === 'lost' || reason === 'lapsed'
}

/** Counts the attempt that has just ended as an interruption, if it is one and the group counts these apart. */
export function withInterruption(wait: Wait, { maxAttempts, maxInterruptions }: AttemptLimits): Wait {
  if (maxInterruptions === undefined || !isInterruption(wait.reason)) return wait
  // The record of an earlier interruption may be lost with its leader. The attempt's number then proves it.
  return { ...wait, interruptions: Math.max(wait.interruptions, wait.failures - maxAttempts) + 1 }
}

/** Whether a message that waits has no attempt left. */
export function isSpent({ reason, failures, interruptions }: Wait, limits: AttemptLimits): boolean {
  if (isInterruption(reason) && interruptions > (limits.maxInterruptions ?? interruptions)) return true
  return failures - interruptions >= limits.maxAttempts
}

/** Packs the numbers of a {@link Wait}. */
export function packedWait(failures: number, dueMs: number): number {
  return dueMs * FAILURES_MAX + Math.min(failures, FAILURES_MAX - 1)
}

/** The reverse of {@link packedWait}. */
export function unpackedWait(packed: number): Pick<Wait, 'failures' | 'dueMs'> {
  return { failures: packed % FAILURES_MAX, dueMs: Math.floor(packed / FAILURES_MAX) }
}

/** The reason of a wait as the log has it: twice its index, plus 1 after a crash and 64 for each interruption. */
export function reasonCodeOf({ reason, followsCrash, interruptions }: Omit<Wait, 'failures' | 'dueMs'>): number {
  return 2 * REASONS.indexOf(reason) + Number(followsCrash) + CODES * interruptions
}

/** The wait with these packed numbers and this {@link reasonCodeOf code}. */
export function waitFrom(packed: number, code: number): Wait {
  const { failures, dueMs } = unpackedWait(packed)
  return {
    reason: REASONS[(code % CODES) >> 1]!,
    failures,
    dueMs,
    followsCrash: (code & 1) === 1,
    interruptions: Math.floor(code / CODES),
  }
}

/** The {@link reasonCodeOf codes} of a group's waiting messages. A message without one is from an older broker. */
export class WaitReasons {
  /** Apart from the others, so that they can be counted. */
  readonly #leases = new OffsetNumbers()
  /** Apart, so that the first is found without a search. */
  readonly #returned = new OffsetNumbers()
  readonly #others = new OffsetNumbers()
  readonly #all = [this.#leases, this.#returned, this.#others]

  get size(): number {
    return this.#leases.size + this.#returned.size + this.#others.size
  }

  get leaseCount(): number {
    return this.#leases.size
  }

  get(offset: number): number | undefined {
    return this.#others.get(offset) ?? this.#leases.get(offset) ?? this.#returned.get(offset)
  }

  /** The first message that was only returned, or is leased for its first attempt. Infinity: there is none. */
  firstUnfailed(waiting: OffsetNumbers): number {
    const [[returned] = [Number.POSITIVE_INFINITY]] = this.#returned.ascendingFrom(0)
    for (const [offset, code] of this.#leases.ascendingFrom(0)) {
      if (offset > returned) break
      const { reason, failures } = waitFrom(waiting.get(offset)!, code)
      if (failures === Number(reason === 'running')) return offset
    }
    return returned
  }

  /** Ignores the code of a reason that this version does not know. */
  add(offset: number, code: number): void {
    const reason = REASONS[(code % CODES) >> 1]
    if (reason === undefined) return
    const own = isLease(reason) ? this.#leases : reason === 'returned' ? this.#returned : this.#others
    for (const other of this.#all) if (other !== own) other.delete(offset)
    own.set(offset, code)
  }

  /** Removes the codes of the messages in [from, to). */
  remove(from: number, to: number): void {
    for (const codes of this.#all) dropOffsets(codes, from, to)
  }

  /** Reads the state while it is iterated. */
  *[Symbol.iterator](): Generator<[offset: number, code: number]> {
    for (const codes of this.#all) yield* codes
  }
}

/** Removes the offsets from `from` to `to` (exclusive); one by one if there are few. */
export function dropOffsets(numbers: OffsetNumbers, from: number, to: number): void {
  if (numbers.size === 0) return
  if (to - from > FEW_OFFSETS) numbers.take(from, to)
  else for (let offset = from; offset < to; offset++) numbers.delete(offset)
}
