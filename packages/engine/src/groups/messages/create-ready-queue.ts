import { Compression, compressionOf } from '@gomq/protocol'
import { BACKLOG_QUEUE_RANGES_MAX, GROUP_BACKLOGS_MAX, JOB_BACKLOG_RANGES_MAX } from '../../limits.js'
import type { InheritedMessages } from '../holders/inherited-messages.js'
import type { MessageExpiry } from './message-expiry.js'
import type { MessageParts } from './message-parts.js'
import type { MessageProgress } from './message-progress.js'
import type { MessageStatesPort } from './message-states-port.js'
import type { PrivateParts } from './private-parts.js'
import { ReadyQueue, type ReadyQueuePort } from './ready-queue.js'

interface Parts
  extends Pick<PrivateParts, 'group' | 'back' | 'checks'>,
    Pick<ReadyQueuePort, 'hasUnfinished' | 'handleInherited'> {
  readonly expiry: MessageExpiry
}

/**
 * Makes the {@link ReadyQueue} of a group, and connects it with the broker's limits and the other states.
 * @param states  its `locks` and `progress` are made later, so only the callbacks may read them
 */
export function createReadyQueue(
  states: MessageParts & { readonly inherited: InheritedMessages; readonly progress: MessageProgress },
  port: MessageStatesPort,
  parts: Parts,
): ReadyQueue {
  const { context, readable } = port
  const { delivery } = context
  const { group, back, checks, expiry } = parts
  return new ReadyQueue(
    {
      ...port,
      get highWatermark() {
        return delivery.highWatermark
      },
      queueRangesMax:
        context.options.limits.groupQueueRangesMax ??
        (states.jobs.rules.ownsMessages ? JOB_BACKLOG_RANGES_MAX : BACKLOG_QUEUE_RANGES_MAX),
      tenantsMax: context.options.limits.groupTenantsMax ?? GROUP_BACKLOGS_MAX,
      nowMs: () => delivery.nowMs,
      former: () => context.state.backlogs.formerOf(group.name),
      ownLimitsOf: (tenant) => context.state.tenantLimits.ownOf(group.name).get(tenant),
      pausedUntilMsOf: (tenant) => port.pauses.untilMsOf(tenant),
      handleRanked: (tenant) => back.handleTenant(tenant),
      open: (batch) => (compressionOf(batch) === Compression.NONE ? batch : (readable?.of(batch) ?? batch)),
      waitsForRecord: () => states.progress.needsRecord(),
      handleKeyFilled: (name) => states.locks.handleBacklogFilled(name),
      handleInherited: parts.handleInherited,
      unrecorded: () => ({
        count: port.inheritedMembers.isUnsure(delivery.nowMs) ? port.inheritedMembers.aheadMax : 0,
        end: port.inheritedEnd,
      }),
      hasUnfinished: parts.hasUnfinished,
      isInherited: (offset) => states.inherited.has(offset),
      failuresOf: (offset) => states.attempts.failuresOf(offset),
      interruptionsOf: (offset) => states.attempts.interruptionsOf(offset),
      crashHintOf: (offset) => states.suspects.hintOf(offset),
      isKnown: (offset) => states.attempts.has(offset),
      isGone: (batch) => expiry.isGone(batch),
      watch: (batch) => expiry.watch(batch),
      isEnding: (batch, offset) => expiry.isEnding(batch, delivery.nowMs, { offsets: [offset, offset + 1] }),
      endIfGone: (slice) => checks.endIfGone(slice, delivery.nowMs),
      handleGone: (ranges) => states.finish(ranges),
      jobs: states.jobs,
    },
    group.positions,
    context.state.backlogs.of(group.name),
  )
}
