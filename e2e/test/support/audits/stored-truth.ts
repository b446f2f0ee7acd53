import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import type { Missed } from '../clients/read-all.js'
import type { BrokerProcess } from '../processes/broker-process.js'

/** How many publishes may wait for their ack. */
const WINDOW = 100
const PADDING = '.'.repeat(300)

/** A stored message as a reader saw it. */
interface Seen {
  readonly offset: number
  readonly topic: string
  readonly text: string
}

/** The messages that a reader received, and the range of offsets that it read. */
export interface Reading {
  /** Name of the reader for error messages. */
  readonly reader: string
  readonly wants: (topic: string) => boolean
  /** First offset that the reader asked for. */
  readonly from: number
  /**
   * End of the range that was read. All messages acknowledged below it existed when the reader began, or the reader
   * waited for them.
   */
  readonly to: number
  readonly messages: readonly Seen[]
  /** Half-open ranges that the broker reported as missed; undefined if this kind of reader gets no such reports. */
  readonly missed: readonly Missed[] | undefined
  /** When the reader ended, retention may have removed messages below this offset. */
  readonly floor: number
}

/** Counts of what is wrong with readings; all are zero if nothing is. */
export interface ReadingsAudit {
  /** The reader saw a different text or topic than was stored at the offset. */
  readonly wrong: number
  /** The offset was not higher than the one before. */
  readonly outOfOrder: number
  /** The message was not seen, although it was not removed. */
  readonly lost: number
  /** Retention removed the message after the reader had seen an earlier one, and the broker did not report it. */
  readonly unreported: number
  readonly first: string
}

/** Everything that was published to the topics of a test and acknowledged, by offset. */
export class StoredTruth {
  readonly #stored = new Map<number, Seen & { readonly key: string | undefined }>()
  readonly #lastOfKey = new Map<string, number>()
  /** The offset after the last acknowledged message. */
  end = 0

  get count(): number {
    return this.#stored.size
  }

  note(message: Seen, key?: string): void {
    this.#stored.set(message.offset, { ...message, key })
    if (key !== undefined) this.#lastOfKey.set(key, Math.max(message.offset, this.#lastOfKey.get(key) ?? -1))
    this.end = Math.max(this.end, message.offset + 1)
  }

  /** Offsets of the messages acknowledged so far whose topic `wants` accepts. */
  offsets(wants: (topic: string) => boolean): number[] {
    return [...this.#stored.values()].filter(({ topic }) => wants(topic)).map(({ offset }) => offset)
  }

  /** The offset of the last acknowledged message for each topic and key. */
  lastOfKeys(): ReadonlyMap<string, number> {
    return new Map(this.#lastOfKey)
  }

  /** Publishes to each of the topics in turn until it is stopped. Messages below `keys/` have one of a few keys. */
  async publish(url: string, topics: readonly string[], stop: AbortSignal, everyMs = 0): Promise<void> {
    await using mq = await connect(url)
    const waiting = new Set<Promise<void>>()
    for (let sequence = 0; !stop.aborted; sequence++) {
      const topic = topics[sequence % topics.length]!
      const text = `${topic} ${sequence} ${PADDING}`
      const key = topic.startsWith('keys/') ? `k${(sequence * 7) % 50}` : undefined
      const settled = mq
        .publish(topic, text, key === undefined ? {} : { key })
        .then(({ offset }) => this.note({ offset, topic, text }, key && `${topic} ${key}`))
        .finally(() => waiting.delete(settled))
      waiting.add(settled)
      if (waiting.size >= WINDOW) await Promise.race(waiting)
      if (sequence % 16 === 0) await delay(everyMs)
    }
    await Promise.all(waiting)
  }

  /** Compares readings with what was stored. Call it when all publishes are acknowledged. */
  audit(readings: readonly Reading[]): ReadingsAudit {
    const audit = { wrong: 0, outOfOrder: 0, lost: 0, unreported: 0, first: '' }
    for (const reading of readings) {
      const { reader, from, to, messages, missed, floor, wants } = reading
      const find = (what: 'wrong' | 'outOfOrder' | 'lost' | 'unreported', offset: number) => {
        audit[what]++
        if (audit.first === '')
          audit.first = `${reader}: ${what} at ${offset}; asked for ${from} to ${to}, floor ${floor}, saw ${messages[0]?.offset} to ${messages.at(-1)?.offset}, told of ${JSON.stringify(missed)}`
      }
      const seen = new Set<number>()
      let last = -1
      for (const { offset, topic, text } of messages) {
        const stored = this.#stored.get(offset)
        if (stored?.text !== text || stored.topic !== topic || !wants(topic)) find('wrong', offset)
        if (offset <= last) find('outOfOrder', offset)
        last = offset
        seen.add(offset)
      }
      // The reader is not notified of messages that were removed before it began. The first message without a key marks
      // that point, because compaction keeps older messages with keys.
      const begin = messages.find(({ offset }) => this.#stored.get(offset)?.key === undefined)?.offset ?? to
      for (const { offset, topic, key } of this.#stored.values()) {
        if (!wants(topic) || seen.has(offset) || offset < from || offset >= to) continue
        // Compaction may have removed the older value.
        if (key !== undefined && this.#lastOfKey.get(key)! > offset) continue
        if (offset >= floor || key !== undefined) find('lost', offset)
        else if (offset > begin && missed?.some((each) => each.from <= offset && offset < each.to) === false)
          find('unreported', offset)
      }
    }
    return audit
  }
}

/** The offset below which a policy removes messages. */
export async function floorOf(broker: BrokerProcess, filter: string): Promise<number> {
  const response = await fetch(`${broker.httpUrl}/v1/policies?filter=${encodeURIComponent(filter)}`)
  return ((await response.json()) as { items: { before: number }[] }).items[0]!.before
}
