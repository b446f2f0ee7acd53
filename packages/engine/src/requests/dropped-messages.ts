import { baseOffsetOf, isExpired, presentRanges, topicMatches, topicOf } from '@gomq/protocol'
import { type Identity, mayRead } from '../access/authorizer.js'
import { countOf, pairsOf, shifted } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import { rangeSetOf } from '../groups/range-sets.js'
import { READ_BYTES_MAX } from '../limits.js'
import type { LogReads } from '../log/log-reads.js'
import type { DurableSubscription } from '../state/sessions/durable-subscriptions.js'

/** The most reads for one count, because the subscription waits for it. */
const READS_MAX = 32

/** The fields of that name in SUBACK. */
export interface Dropped {
  readonly dropped?: number
  readonly mayDropMore?: true
}

/** Counts the unacknowledged messages of a durable subscription that its new filters do not match. */
export function countDropped(
  { delivery, authorizer, isRemoved }: EngineContext,
  reads: LogReads,
  known: DurableSubscription,
  { filters, identity }: { readonly filters: readonly string[]; readonly identity: Identity },
  then: (found: Dropped) => void,
): void {
  const kept = new Set(filters)
  const former = known.filters.filter((filter) => !kept.has(filter))
  const end = delivery.highWatermark
  const open = rangeSetOf([...known.unacked, known.position, end])
  const matches = (some: readonly string[], topic: string) => some.some((filter) => topicMatches(filter, topic))
  const wants = (topic: string) =>
    topic !== '' && matches(former, topic) && !matches(filters, topic) && mayRead(authorizer, identity, [topic])
  let dropped = 0
  const readFrom = (offset: number, readsLeft: number): void => {
    const from = open.firstFrom(Math.max(offset, delivery.logStartOffset))
    if (from === undefined || former.length === 0) return then(dropped === 0 ? {} : { dropped })
    if (readsLeft === 0) return then({ dropped, mayDropMore: true })
    reads.readMatching(from, READ_BYTES_MAX, former, wants, (read) => {
      if ('error' in read) return readFrom(from, 0)
      for (const batch of read.batches) {
        const topic = topicOf(batch)
        if (!wants(topic) || isExpired(batch, delivery.nowMs) || isRemoved(topic, batch)) continue
        for (const [first, to] of pairsOf(shifted(presentRanges(batch), baseOffsetOf(batch))))
          dropped += countOf(open.within(first, to))
      }
      readFrom(read.nextOffset, readsLeft - 1)
    })
  }
  readFrom(0, READS_MAX)
}
