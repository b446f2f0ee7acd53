import type { TopicBatch } from '../group-reads.js'

/** The messages of a {@link Round} that share a packet. */
export interface RoundPart extends TopicBatch {
  readonly handout: number
  /** Half-open ranges of record positions, ascending. */
  readonly ranges: number[]
  /** See `HandoutPacket.turns`. */
  readonly turns: number[]
}

/** An entry is a record's position times this number, plus its turn. So entries sort by position. */
const TURNS = 2 ** 32

/**
 * The new messages that one worker gets in a row. Tenants take turns, so neighbours in that order are seldom neighbours
 * in the log. A round goes out as one packet for each batch, and the worker restores the order.
 */
export class Round {
  readonly #byBatch = new Map<Uint8Array, { topic: string; handout: number; entries: number[] }>()
  count = 0

  /** Undefined: the round has no message of this batch yet. */
  handoutOf(batch: Uint8Array): number | undefined {
    return this.#byBatch.get(batch)?.handout
  }

  /** @param ranges  half-open ranges of the record positions that come next */
  add({ batch, topic }: TopicBatch, handout: number, ranges: readonly number[]): void {
    let part = this.#byBatch.get(batch)
    if (part === undefined) this.#byBatch.set(batch, (part = { topic, handout, entries: [] }))
    for (let i = 0; i < ranges.length; i += 2)
      for (let index = ranges[i]!; index < ranges[i + 1]!; index++) part.entries.push(index * TURNS + this.count++)
  }

  /** In the order of their first turns. */
  *parts(): Generator<RoundPart> {
    for (const [batch, { topic, handout, entries }] of this.#byBatch) {
      const ranges: number[] = []
      const turns: number[] = []
      for (const entry of entries.length > 1 ? new Float64Array(entries).sort() : entries) {
        const index = (entry / TURNS) | 0
        if (ranges[ranges.length - 1] === index) ranges[ranges.length - 1] = index + 1
        else ranges.push(index, index + 1)
        turns.push(entry >>> 0)
      }
      yield { batch, topic, handout, ranges, turns }
    }
  }
}
