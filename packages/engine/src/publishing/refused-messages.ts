import { RETENTION_DEFAULTS } from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import { REFUSED_BYTES_KEPT } from '../limits.js'

/**
 * Gives the topic of dead letters for refused messages a retention policy, unless it has one of its own. It keeps the
 * limits of the policy that has applied to the topic so far.
 */
export function boundRefusedMessages({ state, queue }: EngineContext, topic: string, nowMs: number): void {
  // A policy that only served to delete the topic may have no limit.
  if (state.policies.get(topic)?.isForDeletion === false) return
  for (const record of queue.records.ofKind('policy'))
    if (record.policy.filter === topic && !record.isForDeletion) return
  const { maxAgeMs, maxBytes, maxCount } = state.policies.for(topic)?.policy ?? RETENTION_DEFAULTS
  const policy = { ...RETENTION_DEFAULTS, filter: topic, maxAgeMs, maxCount, maxBytes: maxBytes ?? REFUSED_BYTES_KEPT }
  queue.appendControl([{ kind: 'policy', policy }], nowMs)
}
