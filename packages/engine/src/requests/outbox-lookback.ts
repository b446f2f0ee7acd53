import { baseOffsetOf, DeliveredRecords, GomqError, outboxIdOf } from '@gomq/protocol'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import { LEADER_CLOCK_AHEAD_MS_MAX, LOOKUPS_PER_CONNECTION_MAX } from '../limits.js'
import type { LogReads } from '../log/log-reads.js'

/** The fields `agoMs` and `offset` of FENCEREQ. */
interface Lookup {
  readonly agoMs: number
  readonly offset: number | null | undefined
}

type Answer = (end: number | GomqError) => void

/**
 * Tells a relay which messages were stored before a commit of its database. The relay names the commit by its age, so
 * the clocks of the programs, the database and the broker need not agree.
 */
export class OutboxLookback {
  readonly #context: EngineContext
  readonly #groups: Pick<ConsumerGroups, 'findOffset'>
  readonly #reads: LogReads
  /** A connection searches the log for one request at a time: the first of its list. */
  readonly #waiting = new Map<Connection, (() => void)[]>()

  constructor(context: EngineContext, groups: Pick<ConsumerGroups, 'findOffset'>, reads: LogReads) {
    this.#context = context
    this.#groups = groups
    this.#reads = reads
  }

  /** Finds the `logEndOffset` for the answer. @throws GomqError TABLE_FULL */
  ask(connection: Connection, { agoMs, offset }: Lookup, then: Answer): void {
    const { queue, delivery } = this.#context
    // While the clock is behind the log, as after a new leader, the times in the log tell no age.
    if (delivery.nowMs < queue.lastAppendMs) return then(queue.logEndOffset)
    const waiting = this.#waiting.get(connection) ?? []
    if (waiting.length === LOOKUPS_PER_CONNECTION_MAX)
      throw new GomqError('TABLE_FULL', `${waiting.length} cancellations wait for the log, the limit; send more later`)
    this.#waiting.set(connection, waiting)
    // Times are whole milliseconds, and a tie counts as earlier.
    const timeMs = this.#latestTimeAgo(agoMs) + 1
    const answer: Answer = (end) => {
      waiting.shift()
      then(end)
      waiting[0]?.()
    }
    if (waiting.push(() => this.#search(timeMs, offset, answer)) === 1) waiting[0]!()
  }

  /** Drops the requests of a connection that has ended. */
  handleClosed(connection: Connection): void {
    this.#waiting.get(connection)?.splice(0)
    this.#waiting.delete(connection)
  }

  /** The latest append time that a batch can have which was stored so many ms ago. */
  #latestTimeAgo(agoMs: number): number {
    const { delivery, options } = this.#context
    const timeMs = delivery.nowMs - agoMs
    const ofEarlierLeader = Math.min(timeMs + LEADER_CLOCK_AHEAD_MS_MAX, options.lastAppendTimeMs)
    return Math.max(timeMs, ofEarlierLeader, options.outbox.clockSlowUntilMs?.() ?? 0)
  }

  #search(timeMs: number, offset: Lookup['offset'], then: Answer): void {
    this.#groups.findOffset(timeMs, (found) => {
      if ('error' in found) return then(GomqError.from(found.error))
      if (offset == null || offset < found.offset) return then(found.offset)
      const isRelayed = (batch: Uint8Array) => this.#isRelayed(batch, offset)
      this.#reads.readEach(
        [offset],
        () => true,
        1,
        isRelayed,
        ({ kept, error }) => then(error ?? (kept.get(offset) === false ? found.offset : offset + 1)),
      )
    })
  }

  #isRelayed(batch: Uint8Array, offset: number): boolean {
    const { crc32, inflate } = this.#context.options
    try {
      const index = offset - baseOffsetOf(batch)
      const records = DeliveredRecords.ofBatch(batch, crc32, { ranges: [index, index + 1], inflate })
      const { headers, timestampDeltaMs } = records.record(0)
      return outboxIdOf(headers, records.baseTimestampMs + timestampDeltaMs) !== undefined
    } catch {
      // A relay writes no such batch.
      return false
    }
  }
}
