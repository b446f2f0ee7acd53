import { GomqError, inflatedBatchBytesOf, isExpired, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { requesterOf } from '../access/requester.js'
import { digits, topicName } from '../fields/field.js'
import type { HeldBytes } from '../fields/held-bytes.js'
import { type JsonSchema, objectSchema } from '../fields/json-schema.js'
import { parseQuery } from '../fields/query.js'
import type { Route } from '../route.js'
import { MESSAGE_SCHEMA, type MessageJson, messageJson, withShortValue } from './message-json.js'
import { storedRecords } from './stored-records.js'

const LIMIT_DEFAULT = 100
const LIMIT_MAX = 10_000
/**
 * Uncompressed bytes of stored batches that one answer may use, in addition to the first batch. Keeps an answer from
 * filling the memory.
 */
const ANSWER_BYTES_MAX = 8 * 1024 * 1024
/** Bytes read from the log at a time. */
const READ_BYTES = 1024 * 1024

/** A page of stored messages of one topic. */
export interface MessagePage {
  readonly topic_name: string
  readonly message_list: MessageJson[]
  /** Start of the next page; missing if this page has reached the end of the log. */
  readonly next?: number
  /** Requested offsets that retention has removed; `to` is the log start offset, exclusive. Missing: none. */
  readonly missed?: { readonly from: number; readonly to: number }
}

const QUERY = {
  topic: topicName('A topic name, no wildcards.'),
  from: digits(0, Number.MAX_SAFE_INTEGER, 'First offset; below the log, and by default, the oldest stored message.'),
  limit: digits(1, LIMIT_MAX, 'Messages; an answer also ends after about 8 MiB.', LIMIT_DEFAULT),
  valueLength: digits(1, Number.MAX_SAFE_INTEGER, 'Longer values are cut to this many characters.'),
}

const PAGE_SCHEMA: JsonSchema = objectSchema(
  {
    topic_name: { type: 'string' },
    message_list: { type: 'array', items: MESSAGE_SCHEMA },
    next: { type: 'integer', description: 'More may follow: pass it as `from`. Missing: this page reached the end.' },
    missed: {
      type: 'object',
      description:
        'Offsets (`to` is exclusive) that were removed from the log, perhaps with messages of the topic. The page begins at `to` instead of `from`.',
      properties: { from: { type: 'integer' }, to: { type: 'integer' } },
      required: ['from', 'to'],
      additionalProperties: false,
    },
  },
  ['next', 'missed'],
)

/** `GET /messages?topic=A&from=12&limit=100` */
export function messagesRoute(broker: Broker, held: HeldBytes): Route {
  return {
    method: 'GET',
    paths: ['/messages', '/v1/messages'],
    right: 'subscribe',
    summary: 'Stored messages of one topic, oldest first. A page may hold fewer than `limit`, also none.',
    query: QUERY,
    answers: { 200: { description: 'A page of messages.', schema: PAGE_SCHEMA } },
    problems: [416],
    handle: (request): Promise<MessagePage> => {
      const { topic, from, limit = LIMIT_DEFAULT, valueLength } = parseQuery(request, QUERY)
      requesterOf(request).reads(topic)
      const hold = (bytes: number) => held.hold(request.raw, bytes)
      return readPage({ broker, topic, from, limit, valueLength, hold })
    },
  }
}

interface PageRequest {
  readonly broker: Broker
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

async function readPage({ broker, topic, from, limit, valueLength, hold }: PageRequest): Promise<MessagePage> {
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
      if (!isExpired(batch, broker.nowMs()) && !broker.listing.isDead(topic, batch)) {
        const records = storedRecords(batch)
        hold(inflatedBatchBytesOf(batch))
        for (let index = 0; index < records.count; index++) {
          if (records.offsetAt(index) < begin) continue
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
      return { ...(await broker.read({ from: from as Offset, bytesMax: READ_BYTES, wants })), from }
    } catch (error) {
      const isOvertaken = error instanceof GomqError && error.code === 'OFFSET_OUT_OF_RANGE'
      if (!isOvertaken || from >= broker.logStartOffset) throw error
    }
  }
}
