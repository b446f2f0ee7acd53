import { type GomqClient, GomqError, type GroupMessage, type Headers } from '@gomq/client'
import { Logger } from '@nestjs/common'
import type { WritePacket } from '@nestjs/microservices'
import { firstValueFrom, last, map, merge, type Observable, Subject, Subscription, takeUntil, tap, timer } from 'rxjs'
import { EMPTY_HEADER, END_HEADER, ERROR_HEADER, HEARTBEAT_MS, PART_HEADER, STREAM_HEADER } from './answer-format.js'
import { asRecord, GomqRecord } from './gomq-record.js'
import { snapshot } from './snapshot.js'

/** Milliseconds that an Observable without a value keeps its slot among the requests that run at the same time. */
const SILENT_MS_MAX = 10_000

/** Milliseconds that a closing server has to tell its callers. */
const LAST_WORD_MS = 1_000

/** Parts of one stream that wait for the broker's acknowledgement at the same time. */
const INFLIGHT_PARTS_MAX = 256

/** Values of one stream that wait to be published. An Observable cannot be slowed down, so one more ends it. */
const BACKLOG_VALUES_MAX = 100_000

const TOO_FAST = `the stream makes values faster than the broker stores them, and ${BACKLOG_VALUES_MAX} are waiting; send several values in one with bufferCount or bufferTime`

const CALLER_LEFT = new Error('the caller has left')

/** An answer on its way. The promises never reject. */
export interface Answer {
  /**
   * Resolves when the request no longer needs a slot: at the first value or the end, or after {@link SILENT_MS_MAX}.
   * The stream goes on after that.
   */
  readonly placed: Promise<void>
  /** Resolves at the end, with the error; with undefined if the answer is complete, or its caller has left. */
  readonly failure: Promise<unknown>
}

/** `Server.send` of Nest: turns a stream into packets, and marks the last one. */
type Send = (stream: Observable<unknown>, respond: (packet: WritePacket) => Promise<void>) => unknown

/** Sends the results of request handlers to their callers, and ends the streams among them. */
export class Answers {
  readonly #client: GomqClient
  readonly #send: Send
  readonly #streamTimeoutMs: number
  readonly #logger = new Logger('GomqServer')
  /** The answers that are not complete. `stop` ends one with a reason. */
  readonly #open = new Set<{ readonly id: unknown; readonly stop: Subject<Error>; readonly sent: Promise<void> }>()
  /** The topic where callers say that they have left; undefined if the broker does not let the server read it. */
  #stopTopic: Promise<string | undefined> | undefined
  #closeStops: (() => Promise<void>) | undefined

  constructor(client: GomqClient, send: Send, streamTimeoutMs: number) {
    this.#client = client
    this.#send = send
    this.#streamTimeoutMs = streamTimeoutMs
  }

  /** Answers a request with the values of `result`. */
  answer(request: GroupMessage, result: Observable<unknown>): Answer {
    const id = request.headers?.[STREAM_HEADER]
    const placed = deferred()
    const sent = deferred()
    const open = { id, stop: new Subject<Error>(), sent: sent.promise }
    this.#open.add(open)
    const timers = new Subscription()
    timers.add(timer(SILENT_MS_MAX).subscribe(() => placed.resolve()))

    let parts = 0
    let backlog = 0
    let isOver = false
    let hasFailed = false
    let failure: unknown
    /** The publishes that may still wait for the broker, oldest first. They never reject. */
    const inflight: Promise<unknown>[] = []
    const publish = async (packet: WritePacket, stopTopic?: string) => {
      const isError = 'err' in packet
      const isLast = isError || packet.isDisposed === true
      const { data, options } = asRecord(isError ? describe(packet.err) : packet.response)
      const headers: Record<string, string | Uint8Array> = { ...options.headers }
      if (isError) headers[ERROR_HEADER] = '1'
      if (isLast && parts === 0) return request.reply(data ?? null, { headers })
      if (stopTopic !== undefined) headers['reply-to'] = stopTopic
      Object.assign(headers, { [STREAM_HEADER]: id, [PART_HEADER]: `${parts++}` })
      if (isLast) headers[END_HEADER] = '1'
      if (!isError && !('response' in packet)) headers[EMPTY_HEADER] = '1'
      return this.#publishPart(request, data ?? null, headers)
    }
    const abort = async (error: unknown) => {
      if (hasFailed) return
      hasFailed = true
      failure = error
      this.#logger.error(`the answer to a request to '${request.topic}' was not sent: ${error}`)
      open.stop.next(new Error('the answer was not sent'))
      // If this fails too, the broker cannot be reached, and the caller's timeout tells it.
      await publish({ err: new Error('Internal server error') }).catch(() => {})
    }
    const write = async (packet: WritePacket) => {
      if (isOver) return
      isOver = 'err' in packet || packet.isDisposed === true
      if ('err' in packet && packet.err !== CALLER_LEFT) failure ??= packet.err ?? 'the stream failed'
      const beginsStream = parts === 0 && !isOver
      const stopTopic = beginsStream ? await this.#listenForStops() : undefined
      if (beginsStream) timers.add(timer(HEARTBEAT_MS, HEARTBEAT_MS).subscribe(() => void respond({})))
      // Publishes to one topic keep their order, so a part need not wait for the one before it.
      if (!hasFailed) inflight.push(publish(packet, stopTopic).catch(abort))
      if ('response' in packet) backlog--
      if (beginsStream || inflight.length >= INFLIGHT_PARTS_MAX) await inflight.shift()
      if (isOver) {
        timers.unsubscribe()
        await Promise.all(inflight)
        this.#open.delete(open)
        sent.resolve()
      }
      placed.resolve()
    }
    let writing = Promise.resolve()
    const respond = (packet: WritePacket) => (writing = writing.then(() => write(packet)))

    const tooLong = `the stream did not end within ${this.#streamTimeoutMs} ms (streamTimeoutMs)`
    const ended = merge(open.stop, timer(this.#streamTimeoutMs).pipe(map(() => new Error(tooLong))))
    const values = result.pipe(map(captured), takeUntil(ended.pipe(map(fail))))
    const bounded = () => values.pipe(tap(() => ++backlog > BACKLOG_VALUES_MAX && fail(new Error(TOO_FAST))))
    // A caller that cannot read a stream gets its last value.
    const lastOnly = () =>
      values.pipe(
        tap(() => placed.resolve()),
        last(null, null),
      )
    this.#send(id === undefined ? lastOnly() : bounded(), respond)
    return { placed: placed.promise, failure: sent.promise.then(() => failure) }
  }

  /** Ends the open streams with an error for their callers. */
  async close(timeoutMs: number): Promise<void> {
    const open = [...this.#open]
    for (const { stop } of open) stop.next(new Error('the server has closed'))
    const ending = Promise.allSettled([...open.map(({ sent }) => sent), this.#closeStops?.()])
    this.#stopTopic = this.#closeStops = undefined
    await firstValueFrom(merge(ending, timer(Math.min(timeoutMs, LAST_WORD_MS))))
  }

  /** As `reply`, but with QoS 1: the caller subscribes when it has the first part, and reads on from there. */
  #publishPart({ headers: asked }: GroupMessage, value: unknown, headers: Headers): Promise<unknown> {
    const correlation = { 'correlation-id': asked?.['correlation-id'] ?? '' }
    return this.#client.publish(String(asked?.['reply-to']), value, { headers: { ...headers, ...correlation }, qos: 1 })
  }

  #listenForStops(): Promise<string | undefined> {
    const topic = `reply/${crypto.randomUUID()}`
    this.#stopTopic ??= this.#client.subscribe(topic, { qos: 0, retained: false }).then(
      (stops) => {
        this.#closeStops = () => stops.unsubscribe({ forget: true })
        this.#takeStops(stops).catch(() => (this.#stopTopic = undefined))
        return topic
      },
      (error: Error) => {
        this.#logger.warn(`a stream whose caller has left runs until streamTimeoutMs: ${error.message}`)
        return undefined
      },
    )
    return this.#stopTopic
  }

  async #takeStops(stops: AsyncIterable<{ readonly text: string }>): Promise<void> {
    for await (const { text } of stops) for (const { id, stop } of this.#open) if (id === text) stop.next(CALLER_LEFT)
  }
}

/** The value as it is now. Nest queues it, and the handler may change its object in the meantime. */
function captured(value: unknown): GomqRecord {
  const { data, options } = asRecord(value)
  return new GomqRecord(snapshot(data), { headers: snapshot(options.headers) as Headers | undefined })
}

function fail(reason: Error): never {
  throw reason
}

/** An error in the form that Nest gives to callers. */
function describe(error: unknown): unknown {
  return error instanceof Error ? { status: 'error', message: GomqError.from(error).message } : error
}

function deferred(): { readonly promise: Promise<void>; resolve(): void } {
  let resolve!: () => void
  return { promise: new Promise((settle) => (resolve = settle)), resolve }
}
