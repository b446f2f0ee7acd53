import {
  Compression,
  compactionKeyOf,
  compressionOf,
  isExpired,
  presentRanges,
  type RetentionPolicy,
  topicOf,
} from '@gomq/protocol'
import { offsetsOf } from '../collections/flat-ranges.js'
import { recordAt } from '../records/message-key.js'
import type { CommittedState } from '../state/committed-state.js'
import type { ReadableBatches } from './readable-batches.js'

const NONE: ReadonlySet<number> = new Set()

/** A tombstone of a compacted topic outlasts its TTL, or a reader of the older value would miss the deletion. */
export class LastingTombstones {
  readonly #state: CommittedState
  readonly #readable: ReadableBatches | undefined
  /** A group asks about the same batch for each of its messages. */
  readonly #found = new WeakMap<Uint8Array, { policy: RetentionPolicy; positions: ReadonlySet<number> }>()

  constructor(state: CommittedState, readable: ReadableBatches | undefined) {
    this.#state = state
    this.#readable = readable
  }

  /** Positions of the records that are still delivered from an expired batch; undefined if it has not expired. */
  in(batch: Uint8Array, nowMs: number): ReadonlySet<number> | undefined {
    if (!isExpired(batch, nowMs)) return undefined
    const policy = this.#state.policies.for(topicOf(batch))?.policy
    if (!policy?.isCompacted) return NONE
    if (this.#found.get(batch)?.policy !== policy)
      this.#found.set(batch, { policy, positions: this.#find(batch, policy) })
    return this.#found.get(batch)!.positions
  }

  #find(stored: Uint8Array, policy: RetentionPolicy): ReadonlySet<number> {
    const batch = compressionOf(stored) === Compression.NONE ? stored : (this.#readable?.of(stored) ?? stored)
    if (compressionOf(batch) !== Compression.NONE) return NONE
    const positions = new Set<number>()
    for (const index of offsetsOf(presentRanges(batch))) {
      const record = recordAt(batch, index)
      if (record?.value.byteLength === 0 && compactionKeyOf(policy, topicOf(batch), record.key) !== null)
        positions.add(index)
    }
    return positions
  }
}
