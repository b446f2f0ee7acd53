import { recordsBytesOf } from '@gomq/protocol'
import { appendTo } from '../../collections/flat-ranges.js'
import type { TopicBatch } from '../group-reads.js'

/** The messages of a {@link Round} that share a packet. */
export interface RoundPart extends TopicBatch {
  /** Half-open ranges of record positions, ascending. */
  readonly ranges: number[]
  /** See `DispatchPacket.turns`. */
  readonly turns: number[]
}

/** An entry is a record's position times this number, plus its turn. So entries sort by position. */
const TURNS = 2 ** 32

/**
 * The first attempts that one worker gets in a row. Tenants take turns, so these are seldom neighbours in the log. A
 * round goes out as one packet for each batch, and the worker restores the order.
 */
export class Round {
  readonly #byBatch = new Map<Uint8Array, { topic: string; entries: number[] }>()
  /** All packets have this number; undefined: the member holds none of the messages yet. */
  dispatchId: number | undefined
  count = 0
  bytes = 0

  add({ batch, topic }: TopicBatch, index: number): void {
    let part = this.#byBatch.get(batch)
    if (part === undefined) this.#byBatch.set(batch, (part = { topic, entries: [] }))
    part.entries.push(index * TURNS + this.count++)
    this.bytes += recordsBytesOf(batch, index, index + 1)
  }

  /** In the order of their first turns. */
  *parts(): Generator<RoundPart> {
    for (const [batch, { topic, entries }] of this.#byBatch) {
      const ranges: number[] = []
      const turns: number[] = []
      for (const entry of entries.length > 1 ? new Float64Array(entries).sort() : entries) {
        appendTo(ranges, (entry / TURNS) | 0)
        turns.push(entry >>> 0)
      }
      yield { batch, topic, ranges, turns }
    }
  }
}
