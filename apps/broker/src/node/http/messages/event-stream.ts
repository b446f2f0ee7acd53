import type { ServerResponse } from 'node:http'
import { DeliveredRecords, type DeliverPacket, GomqError, joinedPieces, type Offset } from '@gomq/protocol'
import {
  answerPieces,
  clearInterval,
  crc32,
  HEARTBEAT,
  HEARTBEAT_INTERVAL_MS,
  problemJson,
  STREAM_HEADERS,
  setInterval,
} from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import type { LocalSubscriber, SubscriptionReader } from '../../../clients/local-subscriber.js'
import { messageJson } from '../../operations/messages/message-json.js'
import type { RequestMemory } from '../fields/request-memory.js'

/**
 * Limit of the messages and bytes that were delivered to a stream but not yet read by its client. Keeps slow readers
 * from filling the memory.
 */
export const STREAM_CREDIT: { readonly messages: number; readonly bytes: number } = { messages: 1000, bytes: 64 * 1024 }

/**
 * Suffix of the ids of retained messages. Such an id holds the offset before the stream's start, and means that the
 * client may not have all retained messages yet.
 */
const RETAINED_MARK = ':retained'

/** Options and dependencies of an event stream. */
export interface EventStreamOptions {
  readonly broker: Broker
  readonly response: ServerResponse
  readonly held: RequestMemory
  /** Whether the retained messages are sent first. */
  readonly withRetained: boolean
  /** Called once: when the subscription has started, or with the error if it was refused. */
  onStarted(error?: GomqError): void
  /** Called once, when the stream has ended. */
  onOver(): void
}

/**
 * A stream of server-sent events. Each message is an event, with its offset as the id. Credit limits the bytes that
 * were written but not yet sent; all other messages stay in the log.
 */
export class EventStream implements SubscriptionReader {
  readonly #options: EventStreamOptions
  #subscriber: LocalSubscriber | undefined
  #heartbeat: NodeJS.Timeout | undefined
  #startOffset = 0
  #isStarted = false
  #isOver = false
  #isRetainedDone: boolean
  /** Messages and bytes delivered, for which no new credit was given yet. */
  #owedMessages = 0
  #owedBytes = 0
  /** The text that waits for space in the response, in order. */
  readonly #unsent: Iterator<string>[] = []
  /** The event that ends the response after all other text. */
  #endEvent: string | undefined

  constructor(options: EventStreamOptions) {
    this.#options = options
    this.#isRetainedDone = !options.withRetained
    const { response } = options
    response.on('drain', () => this.#flush() && this.#returnCredit())
    response.on('close', () => this.#finish())
    response.on('error', () => this.#finish())
  }

  /** Sets the subscriber. The stream ends the subscriber when the stream itself ends. */
  use(subscriber: LocalSubscriber): void {
    this.#subscriber = subscriber
    if (this.#isOver) subscriber.end()
    else if (this.#unsent.length === 0) this.#returnCredit()
  }

  handleSubscribed(startOffset: Offset): void {
    const { response, onStarted } = this.#options
    this.#startOffset = startOffset
    this.#isStarted = true
    onStarted()
    response.writeHead(200, STREAM_HEADERS)
    // Sends an id at once, so that a client can reconnect at this position even if no message arrives for a long time.
    this.#write(`: connected\n${this.#idLine(startOffset - 1)}\n`)
    this.#heartbeat = setInterval(() => this.#beat(), HEARTBEAT_INTERVAL_MS)
  }

  handleDelivery(packet: DeliverPacket): void {
    const records = DeliveredRecords.ofPacket(packet, crc32)
    const events: [idLine: string, data: object][] = []
    let bytes = 0
    for (let index = 0; index < records.count; index++) {
      const { topic } = records
      const message = messageJson(packet.header ?? packet.payload, records, index)
      if (message.offset >= this.#startOffset) this.#isRetainedDone = true
      this.#owedMessages++
      bytes += records.bytesAt(index)
      events.push([this.#idLine(message.offset), { topic, ...message }])
    }
    this.#owedBytes += bytes
    if (this.#send(joinedPieces(eventPieces(events)), bytes)) this.#returnCredit()
  }

  handleTail(offset: Offset): void {
    this.#isRetainedDone = true
    if (offset > 0) this.#write(`${this.#idLine(offset - 1)}\n`)
  }

  handleMissed(from: Offset, to: Offset): void {
    this.#write(`${this.#idLine(to - 1)}event: missed\ndata: ${JSON.stringify({ from, to })}\n\n`)
  }

  handleEnded(error: GomqError): void {
    if (!this.#isStarted) {
      this.#isStarted = true
      this.#options.onStarted(error)
    } else if (!this.#isOver) {
      this.#endEvent = `event: end\ndata: ${problemJson(error)}\n\n`
      this.#flush()
    }
    this.#finish()
  }

  /**
   * The `id:` line of an event. A client that reconnects resumes after this id. While retained messages are sent, the
   * id points to the start of the stream, so that a resumed stream sends them again. A message that is not in the log
   * has no id.
   */
  #idLine(offset: number): string {
    if (!this.#isRetainedDone) return this.#startOffset > 0 ? `id: ${this.#startOffset - 1}${RETAINED_MARK}\n` : ''
    return offset < 0 ? '' : `id: ${offset}\n`
  }

  #write(text: string): void {
    this.#send([text].values(), text.length)
  }

  /**
   * Sends text after all earlier text. Returns false if the stream has ended, or if its buffer is full; in that case
   * `drain` follows.
   * @param bytes  the memory that the pieces keep until they are sent
   * @throws GomqError LIMIT_EXCEEDED
   */
  #send(pieces: Iterator<string>, bytes: number): boolean {
    const { response, held } = this.#options
    if (this.#isOver) return false
    held.hold(response.req, bytes)
    this.#unsent.push(pieces)
    if (!this.#flush()) return false
    held.release(response.req)
    return true
  }

  /** Writes while the response has space. Returns whether space is left. */
  #flush(): boolean {
    const { response } = this.#options
    while (this.#unsent.length > 0) {
      if (response.writableNeedDrain || response.destroyed) return false
      const { done, value } = this.#unsent[0]!.next()
      if (done) this.#unsent.shift()
      else response.write(value)
    }
    if (this.#endEvent !== undefined && !response.writableEnded) response.end(this.#endEvent)
    return !response.writableNeedDrain
  }

  /** Gives new credit for the messages that were sent. Called when no output is pending. */
  #returnCredit(): void {
    const { response, held } = this.#options
    held.release(response.req)
    if (this.#owedMessages === 0 || this.#subscriber === undefined || this.#isOver) return
    const messages = this.#owedMessages
    const bytes = this.#owedBytes
    this.#owedMessages = 0
    this.#owedBytes = 0
    this.#subscriber.addCredit(messages, bytes)
  }

  #beat(): void {
    this.#subscriber?.ping()
    // No heartbeat is sent while the client does not read.
    if (!this.#isOver && !this.#options.response.writableNeedDrain) this.#options.response.write(HEARTBEAT)
  }

  #finish(): void {
    if (this.#isOver) return
    this.#isOver = true
    clearInterval(this.#heartbeat)
    this.#subscriber?.end()
    this.#options.onOver()
  }
}

function* eventPieces(events: readonly (readonly [idLine: string, data: object])[]): Generator<string> {
  for (const [idLine, data] of events) {
    yield `${idLine}event: message\ndata: `
    yield* answerPieces(data)
    yield '\n\n'
  }
}

/**
 * The position at which a stream continues after the event with this id.
 * @throws GomqError INVALID_ARGUMENT  the id is not in this broker's format
 */
export function placeAfter(lastEventId: string): { readonly offset: Offset; readonly retained: boolean } {
  const match = /^(\d{1,16})(:retained)?$/.exec(lastEventId)
  if (match !== null && Number(match[1]) < Number.MAX_SAFE_INTEGER)
    return { offset: (Number(match[1]) + 1) as Offset, retained: match[2] !== undefined }
  throw new GomqError(
    'INVALID_ARGUMENT',
    'the header Last-Event-ID is not the id of an event of this broker; leave it out',
  )
}
