import { randomUUID } from 'node:crypto'
import { CORRELATION_ID_HEADER, GomqError, REPLY_TO_HEADER } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node/internal'
import { PENDING_REQUESTS_MAX } from '../../session/limits.js'
import type { Waiter } from '../../session/waiter.js'
import { abortError, withSignal } from '../abort.js'
import { checkOptions, integer, optionRules, type RulesOf } from '../options/option-rules.js'
import { PUBLISH_RULES, type PublishOptions, type SubscribeOptions } from '../options/options.js'
import type { Message } from '../subscribing/message.js'
import type { Subscription } from '../subscribing/subscription.js'

/** Options of `request`. */
export interface RequestOptions extends Pick<PublishOptions, 'qos' | 'key' | 'headers' | 'signal'> {
  /**
   * Milliseconds to wait for an answer, 1 to 2,147,483,647; `requestTimeoutMs` by default. After that the broker no
   * longer delivers the request.
   */
  readonly timeoutMs?: number
}

const RULES: RulesOf<RequestOptions> = optionRules<RequestOptions>(
  {
    qos: PUBLISH_RULES.qos,
    key: PUBLISH_RULES.key,
    headers: PUBLISH_RULES.headers,
    signal: PUBLISH_RULES.signal,
    timeoutMs: integer(1, 0x7fff_ffff),
  },
  'request',
)

/** What requests need from a client. */
export interface RequesterPort {
  readonly timeoutMs: number
  publish(topic: string, value: unknown, options: PublishOptions): Promise<unknown>
  subscribe(filter: string, options: SubscribeOptions): Promise<Subscription>
}

/** The requests of a client. All answers arrive through one subscription to the client's own reply topic. */
export class Requester {
  readonly #port: RequesterPort
  readonly #topic = `reply/${randomUUID()}`
  readonly #pending = new Map<string, Waiter<Message>>()
  #lastId = 0
  #listening: Promise<void> | undefined

  constructor(port: RequesterPort) {
    this.#port = port
  }

  /**
   * Publishes a request and resolves with the first answer. Later answers are ignored.
   *
   * @throws GomqError TIMEOUT  no answer in time; a program may still have received the request
   * @throws GomqError BUFFER_FULL, CLOSED, ABORTED, or why subscribing or publishing failed
   */
  request(topic: string, value: unknown, given: RequestOptions): Promise<Message> {
    let options: RequestOptions
    try {
      options = checkOptions(given, RULES)
    } catch (error) {
      return Promise.reject(error)
    }
    const { signal } = options
    const id = `${++this.#lastId}`
    if (signal?.aborted) return Promise.reject(abortError(signal, 'request'))
    const settle = () => this.#pending.get(id)?.reject(abortError(signal!, 'request'))
    return withSignal(this.#request(id, topic, value, options), signal, 'request', settle)
  }

  async #request(id: string, topic: string, value: unknown, options: RequestOptions): Promise<Message> {
    const timeoutMs = options.timeoutMs ?? this.#port.timeoutMs
    if (this.#pending.size >= PENDING_REQUESTS_MAX)
      throw new GomqError('BUFFER_FULL', `${this.#pending.size} requests wait for an answer; await some of them first`)
    let timer: NodeJS.Timeout | undefined
    try {
      return await new Promise<Message>((resolve, reject) => {
        this.#pending.set(id, { resolve, reject })
        timer = setTimeout(() => reject(timeoutError(topic, timeoutMs)), timeoutMs)
        this.#send(id, topic, value, options, timeoutMs).catch(reject)
      })
    } finally {
      clearTimeout(timer)
      this.#pending.delete(id)
    }
  }

  async #send(id: string, topic: string, value: unknown, options: RequestOptions, timeoutMs: number): Promise<void> {
    this.#listening ??= this.#listen()
    await this.#listening
    // The request was aborted or timed out in the meantime.
    if (!this.#pending.has(id)) return
    const headers = { ...options.headers, [REPLY_TO_HEADER]: this.#topic, [CORRELATION_ID_HEADER]: id }
    const { qos, key, signal } = options
    await this.#port.publish(topic, value, {
      headers,
      timeoutMs,
      ttlMs: timeoutMs,
      ...(qos !== undefined && { qos }),
      ...(key !== undefined && { key }),
      ...(signal !== undefined && { signal }),
    })
  }

  /** Subscribes to the answers. If that fails, or if the subscription ends, the next request tries again. */
  async #listen(): Promise<void> {
    try {
      const answers = await this.#port.subscribe(this.#topic, { qos: 0, retained: false })
      void this.#take(answers)
    } catch (error) {
      this.#listening = undefined
      throw error
    }
  }

  async #take(answers: Subscription): Promise<void> {
    let reason = new GomqError('CLOSED', 'the client was closed before the answer came')
    try {
      for await (const answer of answers) this.#settle(answer)
    } catch (error) {
      reason = GomqError.from(error)
    }
    this.#listening = undefined
    for (const { reject } of [...this.#pending.values()]) reject(reason)
  }

  #settle(answer: Message): void {
    let id: unknown
    try {
      id = answer.headers?.[CORRELATION_ID_HEADER]
    } catch {
      // Not a valid message, so it answers no request.
      return
    }
    if (typeof id === 'string') this.#pending.get(id)?.resolve(answer)
  }
}

function timeoutError(topic: string, timeoutMs: number): GomqError {
  const message = `no answer to the request to '${topic}' within ${timeoutMs} ms; another program may still have received it`
  return new GomqError('TIMEOUT', message)
}
