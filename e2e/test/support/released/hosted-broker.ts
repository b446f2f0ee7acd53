import { fork } from 'node:child_process'
import { type ScryptOptions, scrypt } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { freePort } from '@gomq/test-support'
import { nodeProgram } from '../processes/node-program.js'
import { SOON_MS } from './soon-after.js'

const HOST = fileURLToPath(new URL('./broker-host.mjs', import.meta.url))

/** Each broker runs too briefly to win back the time of V8's best compiler, or of its collector's threads. */
const HOST_FLAGS = ['--no-turbofan', '--no-parallel-scavenge', '--initial-old-space-size=96']

/** A little less than three hours, so that the clock does not go back at a restart after these. */
const LEAP_MS = 170 * 60_000

/** After its start, a broker waits for the workers and the clients of wills that were connected. That is skipped. */
const RETURN_MS = 6_000

/** A host ends when it has had no broker for this long. */
const IDLE_MS = 20_000

/** What a `BrokerProcess` and a {@link HostedBroker} have in common. */
export type RunningBroker = Pick<HostedBroker, 'dataDirectory' | 'tcp' | 'url' | 'httpUrl' | 'mqttUrl'>

/** Options of a {@link HostedBroker}. */
export interface HostedOptions {
  /** When its data was written. Each start sets the broker's clock to ten minutes later. */
  readonly writtenAtMs: number
  /** Flags of the broker, each followed by its value. */
  readonly args?: readonly string[]
}

/**
 * Today's built broker, in a process that has run other brokers before. A new process spends most of a short test on
 * loading and compiling. Ports and data stay the same over a {@link restart}.
 */
export class HostedBroker {
  readonly dataDirectory: string
  /** host:port of the native listener. */
  readonly tcp: string
  readonly #http: string
  readonly #host = Host.take()
  #options: HostedOptions
  #mqttUrl = ''

  private constructor(dataDirectory: string, options: HostedOptions, [tcp, http]: readonly [number, number]) {
    this.dataDirectory = dataDirectory
    this.#options = options
    this.tcp = `127.0.0.1:${tcp}`
    this.#http = `127.0.0.1:${http}`
  }

  static async start(dataDirectory: string, options: HostedOptions): Promise<HostedBroker> {
    const broker = new HostedBroker(dataDirectory, options, [await freePort(), await freePort()])
    await broker.#start()
    return broker
  }

  get url(): string {
    return `gomq://${this.tcp}`
  }

  get httpUrl(): string {
    return `http://${this.#http}`
  }

  /** It changes with each start if `--mqtt` names port 0. */
  get mqttUrl(): string {
    return this.#mqttUrl
  }

  /** The flags of the last start. */
  get args(): readonly string[] {
    return this.#options.args ?? []
  }

  /** The warnings and errors that the broker has logged. */
  get stderr(): string {
    return this.#host.stderr
  }

  /** Stops the broker cleanly, and starts it again. @param changes  options that differ from now on */
  async restart(changes: Partial<HostedOptions>): Promise<void> {
    await this.#host.call('stop')
    this.#options = { ...this.#options, ...changes }
    await this.#start()
  }

  /**
   * Lets time pass while the broker runs, by default almost three hours. Leases run out neither in downtime nor in a
   * stall, so the monotonic clock does not leap.
   */
  async pass(ms: number = LEAP_MS): Promise<void> {
    await this.#host.call('leap', ms)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#host.call('stop')
    this.#host.release()
  }

  async #start(): Promise<void> {
    const { args, dataDirectory: dataDir, tcp } = this
    const pairs = args.flatMap((flag, i) => (i % 2 === 0 ? [[flag.slice(2), args[i + 1]]] : []))
    const options = { dataDir, tcp, http: this.#http, options: Object.fromEntries(pairs) }
    const nowMs = this.#options.writtenAtMs + SOON_MS - RETURN_MS
    this.#mqttUrl = String(await this.#host.call('start', { nowMs, options }))
    await this.pass(RETURN_MS)
  }
}

type HashArgs = [password: string, salt: Uint8Array, bytes: number, options: ScryptOptions]
type HostMessage = { readonly answer?: unknown } | { readonly hash: number; readonly args: HashArgs }

/** A process of `broker-host.mjs`. */
class Host {
  static readonly #idle = new Map<Host, NodeJS.Timeout>()
  /** What it has printed since it was taken. */
  stderr = ''
  readonly #child = fork(HOST, {
    ...{ execPath: nodeProgram(), execArgv: HOST_FLAGS, serialization: 'advanced' },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  })
  #answer = Promise.withResolvers<unknown>()

  private constructor() {
    this.#child.stderr!.on('data', (chunk) => (this.stderr += chunk))
    this.#child.on('message', async (message: HostMessage) => {
      if (!('hash' in message)) return this.#answer.resolve(message.answer)
      this.#child.send({ hash: message.hash, bytes: await hashOf(message.args) }, () => {})
    })
    this.#child.once('close', (code) => {
      Host.#idle.delete(this)
      const error = new Error(`the process of the broker ended (${code}); it said:\n${this.stderr}`)
      this.#answer.reject(error)
      this.#answer = { ...this.#answer, promise: Promise.reject(error) }
      this.#answer.promise.catch(() => {})
    })
  }

  static take(): Host {
    for (const [host, timer] of Host.#idle) {
      clearTimeout(timer)
      Host.#idle.delete(host)
      host.stderr = ''
      return host
    }
    return new Host()
  }

  async call(command: 'start' | 'leap' | 'stop', input?: unknown): Promise<unknown> {
    // The first answer says that the process listens.
    await this.#answer.promise
    this.#answer = Promise.withResolvers()
    this.#child.send({ command, input }, () => {})
    return this.#answer.promise
  }

  release(): void {
    Host.#idle.set(this, setTimeout(() => this.#end(), IDLE_MS).unref())
  }

  #end(): void {
    Host.#idle.delete(this)
    this.#child.kill('SIGKILL')
  }
}

const hashes = new Map<string, Promise<Buffer>>()

/** The real scrypt, which takes 0.2 s. A directory, its archive and each restart ask for the same hashes. */
function hashOf(args: HashArgs): Promise<Buffer> {
  return hashes.getOrInsertComputed(JSON.stringify(args), () =>
    promisify<string, Uint8Array, number, ScryptOptions, Buffer>(scrypt)(...args),
  )
}
