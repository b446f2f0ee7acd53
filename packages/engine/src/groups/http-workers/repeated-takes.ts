import {
  type BatchPart,
  baseOffsetOf,
  batchWithRecords,
  GomqError,
  isHole,
  type Offset,
  partsByTopic,
  readableBatch,
  topicOf,
} from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { LogReads } from '../../log/log-reads.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import type { Taken, TakeRequest } from './long-polls.js'

/**
 * Answers a `take` that has the key of an earlier one with that one's leases. The log has the leases and the key, and
 * the messages are read again, so any later leader can do this.
 */
export class RepeatedTakes {
  readonly #context: EngineContext
  readonly #reads: LogReads

  constructor(context: EngineContext, reads: LogReads) {
    this.#context = context
    this.#reads = reads
  }

  /** @returns false, without calling `then`, if no earlier request with this key holds a message */
  answer(
    coordinator: GroupCoordinator,
    { key, graceMs, ...request }: TakeRequest,
    then: (answer: Taken | GomqError) => void,
  ): boolean {
    const { ackTimeoutMs, tenants } = coordinator.settings
    const leaseMs = request.leaseMs ?? ackTimeoutMs
    const leases = coordinator.httpLeases.repeat({ leaseMs, graceMs, key }, this.#context.delivery.nowMs)
    if (leases === undefined) return false
    this.#read(coordinator, leases.offsets, (parts) => {
      if (parts instanceof GomqError) return then(parts)
      // A pause has not waited for the prefetched messages of this answer, so the worker must return them.
      leases.whenStored((messages) => then({ parts, messages, tenants, leaseMs, startWithinMs: 0, mayPrefetch: false }))
    })
    return true
  }

  /** One part for each message that is still in the log, as the group would dispatch it. */
  #read(
    { messages }: GroupCoordinator,
    offsets: readonly number[],
    then: (parts: BatchPart[] | GomqError) => void,
  ): void {
    const { options, jobPort } = this.#context
    const { inflate, crc32 } = options
    const readable = (batch: Uint8Array) => (inflate ? readableBatch(batch, inflate, crc32) : batch)
    this.#reads.readEach(offsets, Boolean, Number.POSITIVE_INFINITY, readable, ({ kept, error }) => {
      if (error !== undefined) return then(error)
      const parts: BatchPart[] = []
      const readFrom = (at: number): void => {
        if (at === offsets.length) return then(parts)
        const offset = offsets[at]!
        const batch = kept.get(offset)
        const index = batch ? offset - baseOffsetOf(batch) : 0
        if (batch === undefined || isHole(batch, index)) return readFrom(at + 1)
        const alone = batchWithRecords(batch, [index, index + 1], new Map(), crc32)
        jobPort.withNewValues(offset, { batches: [alone], nextOffset: (offset + 1) as Offset }, (read) => {
          if ('error' in read) return then(GomqError.from(read.error))
          for (const each of read.batches)
            parts.push(...partsByTopic(each, [0, 1], [messages.jobs.topicAt(offset, topicOf(each))]))
          readFrom(at + 1)
        })
      }
      readFrom(0)
    })
  }
}
