import type { FormerFloor, Offset, OffsetPage, RetentionPolicy } from '@gomq/protocol'
import type { CommittedState } from '../committed-state.js'
import type { PolicyFloor } from './policy-floor.js'

/** A policy with its floor, and with the lower floors of topics that a consumer has not fully acknowledged. */
export interface RetentionRule extends PolicyFloor {
  readonly policy: RetentionPolicy
  /** Batches of its topics that end at or below this offset are removed, even if they are pinned. */
  readonly deletedBefore: Offset
  /** A copy of the log that ends below this offset may not know that the policy compacts a topic. */
  readonly compactsSince?: number
}

/** The rules for a survey of the log. The cleaner uses them too, together with the pinned offsets. */
export interface RetentionRules {
  readonly rules: readonly RetentionRule[]
  /** The floors of deleted topics, and of policies that have lost topics; missing: none. */
  readonly former?: readonly FormerFloor[]
  /** The floor of transient batches; missing: it has not risen. */
  readonly transient?: PolicyFloor
  /** Changes with the policies. The result of a survey with an old version is ignored. */
  readonly version: number
}

/** The committed policies and their floors. They are the same on every broker that has applied the same log. */
export function retentionRulesOf({
  policies,
  transient,
}: Pick<CommittedState, 'policies'> & Partial<Pick<CommittedState, 'transient'>>): RetentionRules {
  const rules = [...policies.values()].map(({ policy, floor, deletedBefore, compactsSince }) => ({
    policy,
    ...floor,
    deletedBefore,
    ...(compactsSince && { compactsSince }),
  }))
  const { former = [], version } = policies
  return {
    rules,
    ...(former.length > 0 && { former }),
    ...(transient?.floor.before ? { transient: transient.floor } : {}),
    version,
  }
}

/** Offsets of messages that are kept, regardless of the floors. */
export interface PinnedOffsets {
  /** Approximate number of offsets. */
  readonly count: number
  /** The offsets in any order. They are read from the state while they are iterated. */
  readonly offsets: Iterable<Offset>
}

/**
 * Offsets of retained messages, delayed messages, messages that groups will read again, the letters of dead ones, and
 * jobs with their results. They may be iterated in several parts while the state changes. Every offset that is pinned
 * during the whole iteration is returned.
 *
 * An offset that becomes pinned only after the iteration has started may be missing. That is safe:
 *
 * - A new retained message is above everything that had committed at the start, so the cleaner does not reach it.
 * - If a group pins a message that is above the floors, the floors do not remove it.
 * - If a group pins a message that is below the floors, another broker may already have removed it. So the group cannot
 *   rely on that message anyway.
 */
export function pinnedOffsetsOf(state: CommittedState): PinnedOffsets {
  return withChunks(state, state.jobs.outputs.pinned)
}

/** Like {@link pinnedOffsetsOf}, but the chunks of jobs' output come as pages, which are much quicker to copy. */
export function pagedPinsOf(state: CommittedState): PinnedOffsets & { readonly pages: Iterable<OffsetPage> } {
  return { ...withChunks(state, new Set()), pages: state.jobs.outputs.pinned.pages() }
}

function withChunks(state: CommittedState, chunks: Iterable<number> & { readonly size: number }): PinnedOffsets {
  const { retained, pins, delays, jobs } = state
  return {
    count: retained.count + pins.count + delays.count + jobs.pinnedCount + chunks.size,
    offsets: offsetsOf(state, chunks),
  }
}

/**
 * Yields the open messages of groups before the pins. If an open message fails meanwhile, it moves to the pins and is
 * found there.
 */
function* offsetsOf(
  { retained, groups, pins, delays, jobs }: CommittedState,
  chunks: Iterable<number>,
): Generator<Offset> {
  yield* retained.offsets()
  yield* jobs.pinnedOffsets()
  yield* chunks as Iterable<Offset>
  yield* groups.openOffsets()
  yield* pins.offsets()
  yield* groups.letterOffsets()
  yield* delays.offsets()
}
