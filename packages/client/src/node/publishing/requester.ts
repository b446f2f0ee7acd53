import { randomUUID } from 'node:crypto'
import {
  CORRELATION_ID_HEADER,
  FAIL_FAST_HEADER,
  FAILED_REQUEST_HEADER,
  GomqError,
  type InterestrespPacket,
  inboxOf,
  PacketType,
  REPLY_TO_HEADER,
  validateTopicName,
} from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import { PENDING_REQUESTS_MAX } from '../../session/limits.js'
import type { BrokerAnswer, BrokerRequest } from '../../session/pending-requests.js'
import type { Waiter } from '../../session/waiter.js'
import { abortError, withSignal } from '../abort.js'
import { checkOptions, flag, integer, optionRules, type RulesOf } from '../options/option-rules.js'
import { PUBLISH_RULES, type PublishOptions, type SubscribeOptions } from '../options/options.js'
import type { Duration, WithoutTemporal } from '../options/temporal.js'
import type { Message } from '../subscribing/message.js'
import type { Subscription } from '../subscribing/subscription.js'

/** Options of `request`. */
export interface RequestOptions extends Pick<PublishOptions, 'qos' | 'key' | 'headers' | 'signal'> {
  /**
   * Milliseconds to wait for an answer, 1 to 2,147,483,647; `requestTimeoutMs` by default. After that the broker no
   * longer delivers the request.
   */
  readonly timeoutMs?: Duration
  /**
   * If true, the request rejects at once with NO_RESPONDERS if no client listens to the topic, and with
   * RESPONDER_FAILED if a handler has failed and all groups have ended without a reply. No group retries it. Costs one
   * more round trip to the broker. By default the request waits for a reply until its timeout.
   */
  readonly failFast?: boolean
}

const RULES: RulesOf<RequestOptions> = optionRules<RequestOptions>(
  {
    qos: PUBLISH_RULES.qos,
    key: PUBLISH_RULES.key,
    headers: PUBLISH_RULES.headers,
    signal: PUBLISH_RULES.signal,
    timeoutMs: integer(1, 0x7fff_ffff),
    failFast: flag,
  },
  'request',
)

/** What requests need from a client. */
export interface RequesterPort {
  readonly timeoutMs: number
  /** The client's user; empty if it has none, or has not connected yet. */
  user(): string
  ask(request: BrokerRequest, timeoutMs: number): Promise<BrokerAnswer>
  publish(topic: string, value: unknown, options: PublishOptions): Promise<unknown>
  subscribe(filter: string, options: SubscribeOptions): Promise<Subscription>
  /** Set while publishes wait because the broker's disk is full. */
  diskRefusal(): GomqError | undefined
}

interface PendingRequest extends Waiter<Message> {
  /** Called when a responder reports a failed attempt. */
  handleFailure(reason: string): void
}

/** The requests of a client. All answers arrive through one subscription to the client's inbox. */
export class Requester {
  readonly #port: RequesterPort
  readonly #inboxId = randomUUID()
  readonly #pending = new Map<string, PendingRequest>()
  #lastId = 0
  #listening: Promise<string> | undefined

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
    let options: WithoutTemporal<RequestOptions>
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

  async #request(
    id: string,
    topic: string,
    value: unknown,
    options: WithoutTemporal<RequestOptions>,
  ): Promise<Message> {
    const timeoutMs = options.timeoutMs ?? this.#port.timeoutMs
    if (this.#pending.size >= PENDING_REQUESTS_MAX)
      throw new GomqError('BUFFER_FULL', `${this.#pending.size} requests wait for an answer; await some of them first`)
    let timer: NodeJS.Timeout | undefined
    try {
      return await new Promise<Message>((resolve, reject) => {
        let lastError: string | undefined
        const handleFailure = (reason: string) => {
          lastError = reason
          if (options.failFast) reject(new GomqError('RESPONDER_FAILED', `the request to '${topic}' failed: ${reason}`))
        }
        const pending: PendingRequest = { resolve, reject, handleFailure }
        this.#pending.set(id, pending)
        let isSent = false
        const timeOut = () =>
          reject(timeoutError(topic, timeoutMs, lastError, isSent ? undefined : this.#port.diskRefusal()))
        timer = setTimeout(timeOut, timeoutMs)
        this.#send(id, topic, value, options, timeoutMs).then(() => (isSent = true), reject)
      })
    } finally {
      clearTimeout(timer)
      this.#pending.delete(id)
    }
  }

  async #send(id: string, topic: string, value: unknown, options: RequestOptions, timeoutMs: number): Promise<void> {
    this.#listening ??= this.#listen()
    const inbox = await this.#listening
    if (options.failFast) await this.#checkListeners(topic, timeoutMs)
    // The request was aborted or timed out in the meantime.
    if (!this.#pending.has(id)) return
    const headers = {
      ...options.headers,
      [REPLY_TO_HEADER]: inbox,
      [CORRELATION_ID_HEADER]: id,
      ...(options.failFast && { [FAIL_FAST_HEADER]: 'true' }),
    }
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

  async #checkListeners(topic: string, timeoutMs: number): Promise<void> {
    validateTopicName(topic)
    const answer = (await this.#port.ask({ type: PacketType.INTERESTREQ, topic }, timeoutMs)) as InterestrespPacket
    if (answer.hasListener) return
    const message = `no client listens to '${topic}', so the request was not sent; start a responder, or try again`
    throw new GomqError('NO_RESPONDERS', message)
  }

  /** Subscribes to the inbox and returns its topic. If that fails or ends, the next request tries again. */
  async #listen(): Promise<string> {
    const user = this.#port.user()
    const inbox = inboxOf(user, this.#inboxId)
    try {
      const answers = await this.#port.subscribe(inbox, { qos: 0, retained: false })
      void this.#take(answers)
      return inbox
    } catch (error) {
      // A client that connects lazily has learnt its user only now.
      if (this.#port.user() !== user) return this.#listen()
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
      const failed = answer.headers?.[FAILED_REQUEST_HEADER]
      if (typeof failed === 'string') this.#pending.get(failed)?.handleFailure(answer.text)
    } catch {
      // Not a valid message, so it answers no request.
      return
    }
    if (typeof id === 'string') this.#pending.get(id)?.resolve(answer)
  }
}

/** @param cause  why the request is not stored yet. A worker then postpones the job whose handler has sent it */
function timeoutError(topic: string, timeoutMs: number, lastError: string | undefined, cause?: GomqError): GomqError {
  const message = `no answer to the request to '${topic}' within ${timeoutMs} ms; another program may still have received it`
  return new GomqError(
    'TIMEOUT',
    lastError === undefined ? message : `${message}; its last error: ${lastError}`,
    cause && { cause },
  )
}
