import { type ClientEvents, type ConnectOptions, connect, type GomqClient } from '@gomq/client'
import { Logger } from '@nestjs/common'
import { ClientProxy, type ReadPacket, type WritePacket } from '@nestjs/microservices'
import { firstValueFrom, type Observable, timer } from 'rxjs'
import { ConnectionWatch, type GomqStatus } from './connection-watch.js'
import { asRecord, GomqRecord } from './gomq-record.js'
import { Requests } from './requests.js'

/** Options of a {@link GomqClientProxy} that has its own connection. */
export interface GomqClientProxyOptions extends ConnectOptions {
  /** `gomq://host:port`; for a cluster, the addresses of all its brokers. */
  readonly url: string | readonly string[]
}

/** Milliseconds that the proxy's own client has to send its last events. */
const CLOSE_TIMEOUT_MS = 10_000

/**
 * Sends events and requests to a `GomqServer`, or to any program that uses GoMQ. The pattern is the topic, and the data
 * is the value of the message.
 *
 *     ClientsModule.register([{ name: 'BILLING', customClass: GomqClientProxy, options: { url } }])
 *     { provide: 'BILLING', inject: [GomqClient], useFactory: (mq: GomqClient) => new GomqClientProxy(mq) }
 */
export class GomqClientProxy extends ClientProxy {
  readonly #source: GomqClient | GomqClientProxyOptions
  readonly #watch = new ConnectionWatch()
  #connecting: Promise<GomqClient> | undefined
  #open: { readonly client: GomqClient; readonly requests: Requests } | undefined

  /** @param source  a client, which the proxy never closes, or the options for a connection of its own */
  constructor(source: GomqClient | GomqClientProxyOptions) {
    super()
    if (!isClient(source) && source?.url === undefined)
      throw new Error("GomqClientProxy needs a GomqClient, or options such as { url: 'gomq://127.0.0.1:9000' }")
    this.#source = source
    if (isClient(source)) this.#connecting = Promise.resolve(this.#use(source))
  }

  /** The state of the connection, and each change of it. */
  override get status(): Observable<GomqStatus> {
    return this.#watch.status
  }

  /** Adds a listener for an event of the client. */
  override on<E extends keyof ClientEvents>(event: E, listener: ClientEvents[E]): void
  override on(event: string, listener: unknown): void
  override on(event: string, listener: unknown): void {
    this.#watch.on(event, listener as () => void)
  }

  /** Returns the client, and connects it if it is the proxy's own. `send` and `emit` call this, also after `close`. */
  connect(): Promise<GomqClient> {
    if (this.#connecting !== undefined) return this.#connecting
    const source = this.#source
    const opening = isClient(source) ? Promise.resolve(source) : open(source)
    this.#connecting = opening.then(
      (client) => this.#use(client),
      (error) => {
        this.#connecting = undefined
        throw error
      },
    )
    return this.#connecting
  }

  /** Fails the pending requests, and closes the client if it is the proxy's own. Events that were emitted are sent. */
  async close(): Promise<void> {
    await this.#connecting?.catch(() => {})
    // A `send` or `emit` that waited for the same connection goes first.
    if (!isClient(this.#source)) await firstValueFrom(timer(0))
    const open = this.#open
    this.#open = this.#connecting = undefined
    open?.requests.failAll(new Error('Connection closed'))
    this.#watch.handleClosed()
    if (!isClient(this.#source)) await open?.client.close({ timeoutMs: CLOSE_TIMEOUT_MS })
  }

  /**
   * Returns the underlying `GomqClient`.
   *
   * @throws Error  the proxy's own client is not connected
   */
  unwrap<T>(): T {
    return (isClient(this.#source) ? this.#source : this.#opened().client) as T
  }

  protected override publish(packet: ReadPacket, callback: (packet: WritePacket) => void): () => void {
    return this.#opened().requests.send(this.normalizePattern(packet.pattern), recordOf(packet), callback)
  }

  protected override async dispatchEvent<T>(packet: ReadPacket): Promise<T> {
    try {
      const { data, options } = recordOf(packet)
      return (await this.unwrap<GomqClient>().publish(this.normalizePattern(packet.pattern), data, options)) as T
    } catch (error) {
      // Programs seldom check what emit() returns.
      new Logger(GomqClientProxy.name).error(`the event '${packet.pattern}' was not published: ${error}`)
      throw error
    }
  }

  #use(client: GomqClient): GomqClient {
    this.#open = { client, requests: new Requests(client) }
    this.#watch.handleOpen(client)
    return client
  }

  #opened(): { readonly client: GomqClient; readonly requests: Requests } {
    if (this.#open === undefined) throw new Error('the proxy is not connected; call connect() first')
    return this.#open
  }
}

/** By its shape, so that a mock passes too. */
function isClient(source: GomqClient | GomqClientProxyOptions): source is GomqClient {
  return ['publish', 'request'].some((method) => method in Object(source))
}

async function open({ url, ...options }: GomqClientProxyOptions): Promise<GomqClient> {
  try {
    return await connect(url, options)
  } catch (error) {
    // Programs seldom check what emit() returns.
    new Logger(GomqClientProxy.name).error(`the proxy did not connect: ${error}`)
    throw error
  }
}

/** The metadata of Nest's dispatch hook becomes headers. Those of the record win. */
function recordOf({ data, metadata }: ReadPacket): GomqRecord {
  const record = asRecord(data)
  if (metadata === undefined) return record
  return new GomqRecord(record.data, { ...record.options, headers: { ...metadata, ...record.options.headers } })
}
