import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { type Authorizer, allowAll } from '@gomq/engine'
import { type ErrorCode, GomqError } from '@gomq/protocol'
import { sleep } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import type { FileSystem } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { SimDisk } from '@gomq/storage/testing'
import { BrokerProcess } from '../broker-process.js'
import { loadConfiguration } from '../configuration/load-configuration.js'
import { formatEndpoint } from '../configuration/option-parsers.js'
import { createLogger } from '../logging/logger.js'
import { TestScheduler } from './test-scheduler.js'

/** Options of a broker for tests. */
export interface TestBrokerOptions {
  /**
   * `memory` (default): a simulated disk, which loses unsynced data at a crash. `disk`: a temporary directory, which is
   * removed at the end; a crash loses no written data.
   */
  readonly store?: 'memory' | 'disk'
  /** Whether the broker also serves HTTP, on its own port; false by default. `admin()` does not need it. */
  readonly http?: boolean
  /** More options of the broker, by the names of its flags: `{ 'message-bytes-max': '1KiB' }`. */
  readonly options?: Readonly<Record<string, string>>
  /** Seed that decides what a crash of the memory store loses; 1 by default. */
  readonly seed?: number
}

/** A hundred years: the most by which a test can move the clock. */
const CLOCK_MOVE_MS_MAX = 100 * 365 * 86_400_000

/**
 * How long a restart waits for the broker's previous ports. The system may give such a port to an outgoing connection,
 * which then holds it for a while.
 */
const PORT_WAIT_MS = 10_000

/** Directory of the files in the memory store. */
const MEMORY_DIRECTORY = 'data'

/**
 * Starts a broker inside this process, to test programs that use GoMQ. It has the real engine, log and listeners, on
 * random loopback ports, and methods that cause faults.
 *
 *     await using broker = await startTestBroker()
 *     await using mq = await connect(broker.url)
 *
 * @throws GomqError CONFIG_INVALID  an option is not valid
 */
export async function startTestBroker(options: TestBrokerOptions = {}): Promise<TestBroker> {
  const broker = new TestBroker(options)
  await broker.start()
  return broker
}

/** A broker inside this process. Its ports and stored data stay the same after {@link crash} and {@link start}. */
export class TestBroker {
  readonly #options: TestBrokerOptions
  readonly #disk: SimDisk | undefined
  readonly #scheduler = new TestScheduler()
  #directory: string | undefined
  #running: BrokerProcess | undefined
  #refusal: GomqError | undefined
  #tcp = '127.0.0.1:0'
  #http: string

  constructor(options: TestBrokerOptions) {
    this.#options = options
    this.#disk = options.store === 'disk' ? undefined : new SimDisk(new SeededRandom(options.seed ?? 1))
    this.#http = options.http === true ? '127.0.0.1:0' : 'off'
  }

  /** Address to pass to the client's `connect`. */
  get url(): string {
    return `gomq://${this.#tcp}`
  }

  /** Base URL of HTTP; undefined without HTTP. */
  get httpUrl(): string | undefined {
    return this.#http === 'off' ? undefined : `http://${this.#http}`
  }

  /** Whether clients can connect now. */
  get isRunning(): boolean {
    return this.#running !== undefined
  }

  /**
   * Starts again after {@link stop} or {@link crash}, with the same ports and data. Does nothing while the broker runs.
   */
  async start(): Promise<void> {
    if (this.#running !== undefined) return
    const hadPorts = !this.#tcp.endsWith(':0')
    const waitEndMs = performance.now() + PORT_WAIT_MS
    while (this.#running === undefined) {
      try {
        this.#running = await this.#open()
      } catch (error) {
        if (!hadPorts || !isPortTaken(error) || performance.now() >= waitEndMs) throw error
        await sleep(50)
      }
    }
    this.#tcp = formatEndpoint(this.#running.tcp)
    const { http } = this.#running
    if (http !== undefined) this.#http = formatEndpoint(http)
  }

  /**
   * Moves the broker's clock ahead, also for later starts. Retries become due, messages expire and sessions end as they
   * would after that time. Clients stay connected and keep the messages that they work on.
   *
   *     broker.moveClock(24 * 3_600_000)
   */
  moveClock(ms: number): void {
    if (!(ms >= 0 && ms <= CLOCK_MOVE_MS_MAX))
      throw new GomqError('INVALID_ARGUMENT', `the clock goes ahead by 0 to ${CLOCK_MOVE_MS_MAX} ms, not by ${ms}`)
    this.#scheduler.move(ms)
  }

  /** Refuses every publish with `code` until {@link acceptPublishes}; nothing is stored. */
  refusePublishes(code: ErrorCode, message: string = 'the test refuses publishes'): void {
    this.#refusal = new GomqError(code, message)
  }

  /** Ends the effect of {@link refusePublishes}. */
  acceptPublishes(): void {
    this.#refusal = undefined
  }

  /** Cuts every connection; clients may reconnect at once. */
  dropConnections(): void {
    this.#running?.dropConnections()
  }

  /**
   * Crashes the broker: connections are cut, and the memory store loses data that was not synced. {@link start} starts
   * it again.
   */
  async crash(): Promise<void> {
    const running = this.#running
    this.#running = undefined
    this.#disk?.crash()
    await running?.crash()
  }

  /** Shuts down gracefully, after acknowledging everything received. Calling it again does nothing. */
  async stop(): Promise<void> {
    const running = this.#running
    this.#running = undefined
    await running?.stop()
  }

  /** Stops the broker and removes the temporary directory. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
    if (this.#directory !== undefined) await rm(this.#directory, { recursive: true, force: true })
    this.#directory = undefined
  }

  async #open(): Promise<BrokerProcess> {
    const directory = await this.#dataDirectory()
    const values = new Map(
      Object.entries({
        mqtt: 'off',
        ...this.#options.options,
        'data-dir': directory,
        tcp: this.#tcp,
        http: this.#http,
        'log-level': 'silent',
      }),
    )
    const { configuration } = loadConfiguration(
      { kind: 'run', configFile: undefined, values },
      { environment: {}, readFile: () => '' },
    )
    const fs: FileSystem = this.#disk?.mount() ?? nodeFileSystem()
    const log = createLogger('silent', configuration.nodeId, { write: () => undefined })
    return BrokerProcess.start(configuration, log, () => undefined, {
      fs,
      hasAdmin: true,
      authorizer: this.#authorizer(),
      scheduler: this.#scheduler,
    })
  }

  #authorizer(): Authorizer {
    return { ...allowAll, mayPublish: () => this.#refusal }
  }

  async #dataDirectory(): Promise<string> {
    if (this.#disk !== undefined) return MEMORY_DIRECTORY
    this.#directory ??= await mkdtemp(join(tmpdir(), 'gomq-test-'))
    return this.#directory
  }
}

function isPortTaken(error: unknown): boolean {
  return ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === 'EADDRINUSE'
}
