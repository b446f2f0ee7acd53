import { dedupeFrom, type Headers } from '@gomq/protocol'
import { BULK_BUFFER_SHARE } from '../../session/limits.js'
import type { PublishAck } from '../../session/publishing/publish-batch.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import type { Waiter } from '../../session/waiter.js'
import { abortError, withSignal } from '../abort.js'
import type { ClientDriver } from '../client-driver.js'
import type { ClientHooks } from '../client-hooks.js'
import type { HookedPublish } from '../hooks.js'
import type { JobRequest } from '../jobs/job-options.js'
import { checkOptions, flag, optionRules, refuse, refuseNames } from '../options/option-rules.js'
import { MESSAGE_RULES, type OutgoingMessage, PUBLISH_RULES, type PublishOptions } from '../options/options.js'
import { RunClock } from '../run-clock.js'
import type { Message } from '../subscribing/message.js'
import { BatchPromises } from './batch-promises.js'
import { type PublishAllOptions, type PublishAllResult, type PublishSource, publishAll } from './publish-all.js'
import type { EncodedJob } from './publish-encoder.js'

/** Options that need no check. */
export const NO_OPTIONS: PublishOptions = Object.freeze({})

const PER_MESSAGE_NAMES = Object.keys(PUBLISH_RULES).filter((name) => name !== 'signal')

const PUBLISH_ALL_RULES = optionRules<PublishAllOptions & { hasDelays?: boolean }>(
  // `hasDelays` has no effect. Programs of 0.12.0 pass it.
  { signal: PUBLISH_RULES.signal, hasDelays: flag },
  'publishAll(messages, options)',
  PER_MESSAGE_NAMES,
)

const newBatchPromises = () => new BatchPromises()

/** Encodes the messages of a client, and passes those of `publish` and `publishAll` to its session. */
export class Publisher {
  readonly #driver: ClientDriver
  readonly #hooks: ClientHooks
  readonly #sendJobsBefore: (topic: string) => void

  /** @param sendJobsBefore  sends the gathered jobs that a message of this topic must not overtake */
  constructor(driver: ClientDriver, hooks: ClientHooks, sendJobsBefore: (topic: string) => void) {
    this.#driver = driver
    this.#hooks = hooks
    this.#sendJobsBefore = sendJobsBefore
  }

  /** See `GomqClient.publish`. @param request  the message that this one answers */
  publish(topic: string, value: unknown, options: PublishOptions, request?: Message): Promise<PublishAck> {
    try {
      const call = this.#hooks.ofPublish(topic, options, request)
      if (call === undefined) return this.#publishOne(topic, value, options, null)
      const publishing = this.#publishOne(topic, value, options, call.headers)
      return call.settle(publishing, ({ offset }) => ({ count: 1, lastOffset: offset }))
    } catch (error) {
      return Promise.reject(error)
    }
  }

  /** See `GomqClient.publishAll`. */
  async publishAll(
    first: string | PublishSource<OutgoingMessage>,
    second: PublishSource<unknown> | PublishAllOptions | undefined,
    third: PublishOptions | undefined,
  ): Promise<PublishAllResult> {
    const call =
      typeof first === 'string' ? this.#hooks.ofPublish(first, third) : this.#hooks.ofPublish(undefined, undefined)
    const publishing = this.#publishMany(first, second, third, call?.headers ?? null)
    return call?.settle(publishing, (result) => result) ?? publishing
  }

  /** Encodes a message of a transaction, or a job, whose options are then checked. The caller settles `call`. */
  encodeHooked(
    topic: string,
    value: unknown,
    options: PublishOptions,
    job: JobRequest | undefined,
  ): { readonly request: PublishRequest; readonly call: HookedPublish | undefined } {
    const call = this.#hooks.ofPublish(topic, options, undefined, job?.id)
    try {
      return { request: this.encode(topic, value, options, job !== undefined, undefined, call?.headers, job), call }
    } catch (error) {
      call?.fail(error)
      throw error
    }
  }

  /**
   * @param isChecked  whether the options were checked already
   * @param added      the headers of hooks
   */
  encode(
    topic: string,
    value: unknown,
    options: PublishOptions,
    isChecked: boolean = false,
    nowMs: number = this.#driver.clock.nowMs(),
    added: Headers | null = null,
    job?: EncodedJob,
  ): PublishRequest {
    this.#driver.assertOpen()
    return this.#driver.encoder.encode(topic, value, options, this.#driver.clock.wallMs(nowMs), isChecked, added, job)
  }

  /** Resolves when the buffer is less full than this share; undefined if it is now. */
  bufferSpace(share: number): Promise<void> | undefined {
    const { producer } = this.#driver.session
    if (producer.hasBufferSpace(share)) return undefined
    return new Promise((resolve, reject) => producer.waitForBufferSpace(share, { resolve, reject }))
  }

  #publishOne(topic: string, value: unknown, options: PublishOptions, added: Headers | null): Promise<PublishAck> {
    const { producer } = this.#driver.session
    try {
      const signal = options?.signal
      if (signal?.aborted === true) throw abortError(signal, 'publish')
      const nowMs = this.#driver.clock.nowMs()
      const request = this.encode(topic, value, options, options === NO_OPTIONS, nowMs, added)
      this.#sendJobsBefore(request.topic)
      if (signal === undefined || signal === null) {
        const tail = this.#driver.session.publishToTail(request, newBatchPromises, nowMs)
        if (tail !== undefined) {
          if (producer.isFlushDue(request)) this.#driver.flushSoon()
          return tail.next()
        }
      }
      let waiter!: Waiter<PublishAck>
      const promise = new Promise<PublishAck>((resolve, reject) => (waiter = { resolve, reject }))
      this.#send(request, waiter, nowMs)
      return withSignal(promise, signal, 'publish', () => producer.cancel(waiter))
    } catch (error) {
      return Promise.reject(error)
    }
  }

  async #publishMany(
    first: string | PublishSource<OutgoingMessage>,
    second: PublishSource<unknown> | PublishAllOptions | undefined,
    third: PublishOptions | undefined,
    added: Headers | null,
  ): Promise<PublishAllResult> {
    const clock = new RunClock(() => this.#driver.clock.nowMs())
    const pace = {
      bufferSpace: () => this.bufferSpace(BULK_BUFFER_SHARE),
      handleWait: () => clock.handleWait(),
    }
    if (typeof first === 'string') {
      // A copy: the program may change its object while messages are published.
      const options = { ...checkOptions(third ?? NO_OPTIONS, PUBLISH_RULES) }
      if (options.dedupeId != null) refuse('dedupeId', options.dedupeId, 'none here: each message has its own')
      // Throws for options that need a `dedupeId`, such as `replace`, even if there are no values.
      dedupeFrom(options)
      const publish = (value: unknown, waiter: Waiter<PublishAck>) =>
        this.#publishTo(first, value, options, waiter, clock.next(), added)
      return publishAll(second as PublishSource<unknown>, { publish, ...pace }, options.signal)
    }
    const options = checkOptions((second ?? NO_OPTIONS) as PublishAllOptions, PUBLISH_ALL_RULES)
    refuseNames('publishAll(messages, options)', options, PER_MESSAGE_NAMES, 'put it into each message')
    const publish = (given: OutgoingMessage, waiter: Waiter<PublishAck>) => {
      const message = checkOptions(given, MESSAGE_RULES)
      this.#publishTo(message.topic, message.value, message, waiter, clock.next(), added)
    }
    return publishAll(first, { publish, ...pace }, options.signal)
  }

  #publishTo(
    topic: string,
    value: unknown,
    options: PublishOptions,
    waiter: Waiter<PublishAck>,
    nowMs: number,
    added: Headers | null,
  ): void {
    const request = this.encode(topic, value, options, true, nowMs, added)
    this.#sendJobsBefore(request.topic)
    this.#send(request, waiter, nowMs)
  }

  #send(request: PublishRequest, waiter: Waiter<PublishAck>, nowMs: number): void {
    if (this.#driver.session.publish(request, waiter, nowMs)) this.#driver.flushSoon()
  }
}
