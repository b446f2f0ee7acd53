import type { MessageJson, MessagePage } from '@gomq/api'
import { baseOffsetOf, GomqError, inflatedBatchBytesOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import type { Requester } from '../requester.js'
import { messageJson, withShortValue } from './message-json.js'
import { storedRecords } from './stored-records.js'

/**
 * Uncompressed bytes of stored batches that one answer may use, in addition to the first batch. Keeps an answer from
 * filling the memory.
 */
const ANSWER_BYTES_MAX = 8 * 1024 * 1024
/** Bytes read from the log at a time. */
const READ_BYTES = 1024 * 1024

/** Reads a page of the stored messages of one topic. */
export function messagePage(broker: Broker): Handlers['readMessages'] {
  return ({ topic, from, limit, valueLength }, { requester, hold }) => {
    requester.reads(topic)
    return readPage({ broker, requester, topic, from, limit, valueLength, hold })
  }
}

interface PageRequest {
  readonly broker: Broker
  readonly requester: Requester
  readonly topic: string
  /** Undefined: the start of the log. */
  readonly from: number | undefined
  readonly limit: number
  /** Longer values are truncated to this many characters. Undefined: no limit. */
  readonly valueLength: number | undefined
  /**
   * Counts the bytes that the answer uses.
   * @throws GomqError LIMIT_EXCEEDED
   */
  hold(bytes: number): void
}

async function readPage({
  broker,
  requester,
  topic,
  from,
  limit,
  valueLength,
  hold,
}: PageRequest): Promise<MessagePage> {
  const end = broker.highWatermark
  const messages: MessageJson[] = []
  let at: number = from === undefined ? broker.logStartOffset : broker.passSkipped(from)
  let bytes = 0
  const page = (next?: number) => {
    const isGone = from !== undefined && from < begin
    return {
      topic_name: topic,
      message_list: messages,
      ...(next !== undefined && { next }),
      ...(isGone && { missed: { from, to: begin } }),
    }
  }
  let begin = at
  do {
    const read = await readFrom(broker, topic, at)
    // `missed` can only describe a gap before the first message of a page. So a page that already has messages ends at
    // the gap, and the next page reports it.
    if (read.from > at && messages.length > 0) return page(at)
    if (read.from > at) begin = read.from
    for (const batch of read.batches) {
      bytes += inflatedBatchBytesOf(batch)
      const lasting = broker.listing.lastingIn(batch, broker.nowMs())
      if (lasting?.size !== 0 && !broker.listing.isDead(topic, batch)) {
        const records = storedRecords(batch)
        hold(inflatedBatchBytesOf(batch))
        for (let index = 0; index < records.count; index++) {
          if (records.offsetAt(index) < begin || requester.isDeniedLetter(batch, records.offsetAt(index))) continue
          if (lasting?.has(records.offsetAt(index) - baseOffsetOf(batch)) === false) continue
          if (messages.length === limit) return page(records.offsetAt(index))
          const message = messageJson(batch, records, index)
          messages.push(valueLength === undefined ? message : withShortValue(message, valueLength))
        }
      }
      // A full page ends without checking whether the topic has more messages, because that could mean reading the
      // whole rest of the log. The next request finds out.
      const next = nextOffsetOf(batch)
      if (bytes >= ANSWER_BYTES_MAX || messages.length === limit) return page(next < end ? next : undefined)
    }
    at = read.nextOffset
  } while (at < end)
  return page()
}

/**
 * Batches of the topic from `at` on, or from the log start offset if that is higher.
 * @throws GomqError OFFSET_OUT_OF_RANGE  `at` is after the end of the log
 */
async function readFrom(
  broker: Broker,
  topic: string,
  at: number,
): Promise<{ readonly from: number; readonly batches: readonly Uint8Array[]; readonly nextOffset: number }> {
  for (let from = at; ; from = broker.logStartOffset) {
    try {
      const wants = (candidate: string) => candidate === topic
      return { ...(await broker.read({ from: from as Offset, bytesMax: READ_BYTES, wants, filters: [topic] })), from }
    } catch (error) {
      const isOvertaken = error instanceof GomqError && error.code === 'OFFSET_OUT_OF_RANGE'
      if (!isOvertaken || from >= broker.logStartOffset) throw error
    }
  }
}
