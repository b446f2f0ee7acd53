import { type GomqClient, GomqError, type Message, type Subscription } from '@gomq/client'
import type { WritePacket } from '@nestjs/microservices'
import { timer, type Unsubscribable } from 'rxjs'
import { EMPTY_HEADER, END_HEADER, ERROR_HEADER, HEARTBEAT_MS, PART_HEADER, STREAM_HEADER } from './answer-format.js'
import type { GomqRecord } from './gomq-record.js'

/** Milliseconds without a part after which the server of a stream counts as gone. */
const SILENCE_MS_MAX = 3 * HEARTBEAT_MS

/** The options of `publish` that a request does not have. */
const EMIT_OPTIONS = [
  'delayMs',
  'deliverAt',
  'dedupeId',
  'dedupeMs',
  'replace',
  'maxWaitMs',
  'retain',
  'ttlMs',
  'timestamp',
] as const

interface Pending {
  readonly topic: string
  readonly callback: (packet: WritePacket) => void
  readonly abort: AbortController
  /** Number of the next part. */
  parts: number
  /** The first part of a stream. A reply to it stops the stream. */
  first?: Message | undefined
  silence?: Unsubscribable
}

/**
 * The requests of a proxy. Each is a `client.request`, which ends at the first reply. If that reply begins a stream, a
 * subscription reads the client's reply topic from there on, so that no part is missed.
 */
export class Requests {
  readonly #client: GomqClient
  readonly #pending = new Map<string, Pending>()
  /** Exists from the first stream until no request is pending. */
  #parts: Promise<Subscription> | undefined
  #leaving: Promise<void> | undefined

  constructor(client: GomqClient) {
    this.#client = client
  }

  /** Sends a request, and gives its answers to `callback`. Returns a function that ends the wait. */
  send(topic: string, { data, options }: GomqRecord, callback: Pending['callback']): () => void {
    const unfit = EMIT_OPTIONS.filter((name) => (options[name] ?? false) !== false)
    if (unfit.length > 0) {
      const text = `send('${topic}') cannot use ${unfit.join(', ')}: a request takes only headers, key, qos and timeoutMs; use emit(), or leave the option out`
      callback({ err: new GomqError('INVALID_ARGUMENT', text) })
      return () => {}
    }
    const id = crypto.randomUUID()
    const abort = new AbortController()
    this.#pending.set(id, { topic, callback, abort, parts: 0 })
    const { timeoutMs, headers, ...rest } = options
    const asked = { ...rest, ...(timeoutMs !== undefined && { timeoutMs }), signal: abort.signal }
    this.#client
      .request(topic, data, { ...asked, headers: { ...headers, [STREAM_HEADER]: id } })
      .then((answer) => {
        if (answer.headers?.[STREAM_HEADER] !== id || answer.headers[PART_HEADER] === undefined)
          return this.#end(id, { ...packetOf(answer), isDisposed: true })
        this.#handlePart(answer)
        if (this.#pending.has(id)) this.#readParts(answer)
      })
      .catch((err) => this.#end(id, { err }))
    return () => this.#end(id)
  }

  /** Fails the pending requests. */
  failAll(err: unknown): void {
    for (const id of [...this.#pending.keys()]) this.#end(id, { err })
  }

  #readParts({ topic, offset }: Message): void {
    if (this.#parts !== undefined) return
    // With `cleanSession: false` the subscriptions of one topic have one name, so the previous one must have ended.
    const parts = Promise.resolve(this.#leaving).then(() =>
      this.#client.subscribe(topic, { from: { offset }, retained: false }),
    )
    this.#parts = parts
    const read = async () => {
      for await (const part of await parts) if (this.#parts === parts) this.#handlePart(part)
      throw new GomqError('CLOSED', 'the client was closed before the stream ended')
    }
    read().catch((error) => this.#parts === parts && this.failAll(error))
  }

  #handlePart(part: Message): void {
    const id = String(part.headers?.[STREAM_HEADER])
    const pending = this.#pending.get(id)
    const number = Number(part.headers?.[PART_HEADER])
    // The first part comes twice: as the answer, and through the subscription.
    if (pending === undefined || !(number >= pending.parts)) return
    // After a part that the server could not publish, it sends an error.
    if (number > pending.parts && part.headers?.[ERROR_HEADER] === undefined)
      return this.#end(id, { err: new Error(`a value of the stream from '${pending.topic}' was lost on the way`) })
    if (pending.parts++ === 0) pending.first = part
    if (part.headers?.[END_HEADER] !== undefined) {
      pending.first = undefined
      return this.#end(id, { ...packetOf(part), isDisposed: true })
    }
    pending.silence?.unsubscribe()
    pending.silence = timer(SILENCE_MS_MAX).subscribe(() => {
      const text = `the server of the stream from '${pending.topic}' has sent nothing for ${SILENCE_MS_MAX} ms`
      this.#end(id, { err: new GomqError('TIMEOUT', text) })
    })
    if (part.headers?.[EMPTY_HEADER] === undefined) pending.callback(packetOf(part))
  }

  #end(id: string, last?: WritePacket): void {
    const pending = this.#pending.get(id)
    if (pending === undefined) return
    this.#pending.delete(id)
    pending.abort.abort()
    pending.silence?.unsubscribe()
    // If the server does not get this, it ends the stream after its `streamTimeoutMs`.
    pending.first?.reply(id).catch(() => {})
    if (this.#pending.size === 0 && this.#parts !== undefined) {
      this.#leaving = this.#parts.then((parts) => parts.unsubscribe({ forget: true })).catch(() => {})
      this.#parts = undefined
    }
    if (last !== undefined) pending.callback(last)
  }
}

function packetOf({ headers, value }: Message): WritePacket {
  if (headers?.[ERROR_HEADER] !== undefined) return { err: value }
  return headers?.[EMPTY_HEADER] === undefined ? { response: value } : {}
}
