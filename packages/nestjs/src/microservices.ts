import type { GomqClient, GroupMessage } from '@gomq/client'
import { Logger } from '@nestjs/common'
import {
  ClientProxy,
  type CustomTransportStrategy,
  type MessageHandler,
  type ReadPacket,
  Server,
  type WritePacket,
} from '@nestjs/microservices'
import { lastValueFrom } from 'rxjs'
import type { GomqWorkers } from './gomq-workers.js'
import type { GomqWorkerOptions } from './handlers.js'

/**
 * Options of {@link GomqServer}, for all handlers. Options for a single handler are the last argument of its decorator.
 */
export interface GomqServerOptions extends Omit<GomqWorkerOptions, 'group'> {
  /** Name of the service: its handlers belong to the groups `SERVICE.PATTERN`. */
  readonly service: string
}

/** Number of requests that a process answers at the same time. */
const REQUESTS_MAX = 100

/** After this time without a consumer, the broker removes the group of a handler that was renamed or removed. */
const IDLE_EXPIRY_SEC = 30 * 86_400

/** Header of an answer that is an error. */
const ERROR_HEADER = 'nest-error'

/**
 * Runs `@EventPattern` and `@MessagePattern` over GoMQ. The pattern is the topic filter, and the data is the value of
 * the message.
 *
 *     const strategy = new GomqServer(app.get(GomqWorkers), { service: 'billing' })
 *     app.connectMicroservice({ strategy }, { inheritAppConfig: true })
 *
 * The handler of an event is a worker: when it returns, the message is done, and when it throws, the message is tried
 * again. The handler of a request answers once, with its result or its error, and is not called again.
 */
export class GomqServer extends Server implements CustomTransportStrategy {
  /** Tells Nest 12 that errors of event handlers are not lost here. */
  override readonly propagatesEventHandlerErrors = true
  readonly #workers: GomqWorkers
  readonly #service: string
  readonly #options: Omit<GomqWorkerOptions, 'group'>
  /** Starts the worker of each group. */
  readonly #starts = new Map<string, () => Promise<unknown>>()

  constructor(workers: GomqWorkers, { service, ...options }: GomqServerOptions) {
    super()
    this.#workers = workers
    this.#service = service
    this.#options = options
  }

  /**
   * Called by Nest for each decorated method.
   *
   * @throws Error  another handler has the same group. In a shared group, a failure of one handler would run both again
   */
  override addHandler(
    pattern: unknown,
    handler: MessageHandler,
    isEventHandler: boolean = false,
    extras: Partial<GomqWorkerOptions> = {},
  ): void {
    const filter = this.normalizePattern(pattern as string)
    const name = filter.replaceAll('/', '.').replaceAll('+', 'any').replaceAll('#', 'all')
    const options = { idleExpirySec: IDLE_EXPIRY_SEC, ...this.#options, group: `${this.#service}.${name}`, ...extras }
    const { group } = options
    if (this.#starts.has(group))
      throw new Error(
        `two handlers of '${filter}' have the group '${group}'; give one a group of its own: @EventPattern('${filter}', { group: '${group}-2' })`,
      )
    this.messageHandlers.set(group, handler)
    this.#starts.set(group, () =>
      isEventHandler
        ? this.#workers.run(filter, options, (message) => this.#call(handler, message).catch(throwAsError))
        : this.#workers.run(
            filter,
            // A request expires when its sender stops waiting, so `from: 'earliest'` never delivers an outdated one.
            { concurrency: REQUESTS_MAX, from: 'earliest', ...options, maxAttempts: 1 },
            (message) => this.#answer(handler, message),
          ),
    )
  }

  listen(callback: (error?: unknown) => void): void {
    Promise.all([...this.#starts.values()].map((start) => start())).then(() => callback(), callback)
  }

  /** Does nothing: when Nest calls this, the handlers have already ended together with the workers. */
  close(): void {}

  /** Does nothing: only the client has events. */
  on(): void {}

  /** Returns the `GomqWorkers` that run the handlers. */
  unwrap<T>(): T {
    return this.#workers as T
  }

  async #call(handler: MessageHandler, message: GroupMessage): Promise<unknown> {
    const result = this.transformToObservable(await handler(message.value, message))
    return lastValueFrom(result, { defaultValue: null })
  }

  async #answer(handler: MessageHandler, message: GroupMessage): Promise<void> {
    let answer: unknown
    let headers = {}
    try {
      answer = await this.#call(handler, message)
    } catch (error) {
      answer = error instanceof Error ? { status: 'error', message: error.message } : error
      headers = { [ERROR_HEADER]: '1' }
    }
    await message.reply(answer ?? null, { headers })
  }
}

/** Nest turns an error into a plain object. This throws it as an `Error`, so that the group gets the error's text. */
function throwAsError(error: { readonly message?: unknown }): never {
  throw error instanceof Error ? error : new Error(String(error?.message ?? error), { cause: error })
}

/**
 * Sends events and requests to a {@link GomqServer}, or to any program that uses GoMQ. The pattern is the topic, and
 * the data is the value of the message.
 *
 *     { provide: 'BILLING', inject: [GomqClient], useFactory: (mq: GomqClient) => new GomqClientProxy(mq) }
 */
export class GomqClientProxy extends ClientProxy {
  readonly #client: GomqClient

  constructor(client: GomqClient) {
    super()
    this.#client = client
  }

  /** Returns the client, which is already connected. */
  async connect(): Promise<GomqClient> {
    return this.#client
  }

  /** Does nothing, because the module closes the client. */
  close(): void {}

  /** Returns the underlying `GomqClient`. */
  unwrap<T>(): T {
    return this.#client as T
  }

  protected override publish({ pattern, data }: ReadPacket, callback: (packet: WritePacket) => void): () => void {
    const abort = new AbortController()
    this.#client.request(this.normalizePattern(pattern), data, { signal: abort.signal }).then(
      ({ value, headers }) =>
        callback(headers?.[ERROR_HEADER] === undefined ? { response: value, isDisposed: true } : { err: value }),
      (err) => callback({ err }),
    )
    return () => abort.abort()
  }

  protected override async dispatchEvent<T>({ pattern, data }: ReadPacket): Promise<T> {
    try {
      return (await this.#client.publish(this.normalizePattern(pattern), data)) as T
    } catch (error) {
      // Programs seldom check what emit() returns.
      new Logger(GomqClientProxy.name).error(`the event '${pattern}' was not published: ${error}`)
      throw error
    }
  }
}
