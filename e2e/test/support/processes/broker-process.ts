import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { freePort } from '@gomq/test-support'
import { nodeProgram } from './node-program.js'

/** The broker's program in this repository. */
export const BROKER_MAIN: string = fileURLToPath(new URL('../../../../apps/broker/bin/gomq.js', import.meta.url))
/** `npm start` passes the missing flags too. Without them a broker starts Node.js a second time, to add them. */
export const { missingFrom } = (await import(
  new URL('./program/node-flags.js', import.meta.resolve('@gomq/broker')).href
)) as {
  missingFrom(start: { execArgv: readonly string[]; args: string[]; env: object }): { flags: string[]; env: object }
}
const READY_WITHIN_MS = 60_000
/**
 * Windows has no signals between processes. There the test sends a message, and the broker acts as if a signal had
 * arrived.
 */
const TAKES_MESSAGES = process.platform === 'win32'
const MESSAGE_TO_SIGNAL = `data:text/javascript,process.on('message', (signal) => process.emit(signal, signal))`
/** Variables of the tests, which a broker does not get. It would warn about them. */
const OF_TESTS = {
  GOMQ_LONG: undefined,
  GOMQ_SEED: undefined,
  GOMQ_FIRST_SEED: undefined,
  GOMQ_ROUNDS: undefined,
  GOMQ_WRITE_RELEASE: undefined,
}

/** Options of a broker that a test starts. */
export interface BrokerProcessOptions {
  /** More flags of the broker. */
  readonly args?: readonly string[]
  /** Another program than the one in this repository. */
  readonly main?: string
  /** Flags of Node.js. */
  readonly nodeArgs?: readonly string[]
  /** An existing data directory in place of a temporary one. It is not removed. */
  readonly dataDirectory?: string
  /** A program with arguments that runs the broker, such as `strace`. It must exit with the broker's exit code. */
  readonly under?: readonly string[]
  /** Environment variables in addition to those of this process. */
  readonly env?: Readonly<Record<string, string>>
}

/**
 * The built broker in a process of its own, on free loopback ports and with a temporary data directory. Ports and data
 * stay the same over {@link kill} and {@link restart}.
 */
export class BrokerProcess {
  readonly dataDirectory: string
  #options: BrokerProcessOptions
  #child: ChildProcess | undefined
  #tcp = ''
  #http = ''
  #mqtt = ''
  #isSecure = false
  #httpPlain: string | undefined
  #stderr = ''
  #printed: string[] = []
  #ended: Promise<number | null> = Promise.resolve(null)

  private constructor(options: BrokerProcessOptions) {
    this.#options = options
    this.dataDirectory = options.dataDirectory ?? mkdtempSync(join(tmpdir(), 'gomq-e2e-'))
  }

  static async start(options: BrokerProcessOptions = {}): Promise<BrokerProcess> {
    const broker = new BrokerProcess(options)
    await broker.restart()
    return broker
  }

  /** A broker that is not started yet. If it cannot start, {@link restart} rejects. */
  static prepare(options: BrokerProcessOptions): BrokerProcess {
    return new BrokerProcess(options)
  }

  /** The additional flags of the last start. */
  get args(): readonly string[] {
    return this.#options.args ?? []
  }

  /** host:port of the native listener. */
  get tcp(): string {
    return this.#tcp
  }

  /** The URL for the client's `connect`. */
  get url(): string {
    return `${this.#isSecure ? 'gomqs' : 'gomq'}://${this.#tcp}`
  }

  /** The base URL for HTTP requests. */
  get httpUrl(): string {
    return `${this.#isSecure ? 'https' : 'http'}://${this.#http}`
  }

  /** The same without TLS, also if `--http-plain` names a separate address for that. */
  get httpPlainUrl(): string | undefined {
    const address = this.#isSecure ? this.#httpPlain : this.#http
    return address && `http://${address}`
  }

  /** The URL for MQTT clients. It changes with each start if `--mqtt` names port 0. */
  get mqttUrl(): string {
    return `${this.#isSecure ? 'mqtts' : 'mqtt'}://${this.#mqtt}`
  }

  /** The process id of the broker, also if another program runs it. */
  get pid(): number {
    const pid = this.#child!.pid!
    if ((this.#options.under ?? []).length === 0) return pid
    const child = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ')[0])
    // Process id 0 would mean the group of this process.
    if (!(child > 1)) throw new Error(`process ${pid} has no broker under it`)
    return child
  }

  /** The exit code, when the process has ended; null after a signal. */
  get ended(): Promise<number | null> {
    return this.#ended
  }

  /** What the broker has logged. */
  get stderr(): string {
    return this.#stderr
  }

  /** Stops reading what the broker logs, until {@link releaseStderr}. */
  holdStderr(): void {
    this.#child!.stderr!.pause()
  }

  releaseStderr(): void {
    this.#child!.stderr!.resume()
  }

  /** Lines on standard output, from the broker or from Node.js. */
  get printed(): readonly string[] {
    return this.#printed
  }

  /** Resident memory now, in MiB. */
  get rssMiB(): number {
    const match = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${this.pid}/status`, 'utf8'))
    return Number(match![1]) / 1024
  }

  /** Greatest resident memory so far, in MiB. */
  get rssMaxMiB(): number {
    const match = /VmHWM:\s+(\d+) kB/.exec(readFileSync(`/proc/${this.pid}/status`, 'utf8'))
    return Number(match![1]) / 1024
  }

  /** Starts the process again with the same ports and data. @param changes  options that differ from now on */
  async restart(changes: Partial<BrokerProcessOptions> = {}): Promise<void> {
    // A running process keeps its old options, so it must end first.
    await this.kill()
    this.#options = { ...this.#options, ...changes }
    if (this.#tcp === '') this.#tcp = `127.0.0.1:${await freePort()}`
    if (this.#http === '') this.#http = `127.0.0.1:${await freePort()}`
    const { args = [], nodeArgs = [], main = BROKER_MAIN, under = [], env = {} } = this.#options
    // By default a broker takes the standard port of MQTT, which another program may use.
    const listeners = ['--tcp', this.#tcp, '--http', this.#http, '--mqtt', 'off']
    const flags = ['--data-dir', this.dataDirectory, ...listeners, ...args]
    const messages = TAKES_MESSAGES ? ['--import', MESSAGE_TO_SIGNAL] : []
    const missing = missingFrom({ execArgv: nodeArgs, args: flags, env })
    // Another version of Node.js may not know the flags.
    const node = nodeProgram() === process.execPath ? [process.execPath, ...missing.flags] : [nodeProgram()]
    const [program, ...rest] = [...under, ...node, ...messages, ...nodeArgs, main, ...flags]
    const child = spawn(program!, rest, {
      stdio: ['ignore', 'pipe', 'pipe', ...(TAKES_MESSAGES ? (['ipc'] as const) : [])],
      env: { ...missing.env, ...process.env, ...OF_TESTS, ...env },
    })
    this.#child = child
    this.#ended = new Promise((resolve) => child.once('exit', (code) => resolve(code)))
    child.stderr!.on('data', (chunk: Buffer) => {
      this.#stderr += chunk.toString()
    })
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new Error(`the broker was not ready in time; it said:\n${this.#stderr}`)),
        READY_WITHIN_MS,
      )
      createInterface({ input: child.stdout! }).on('line', (line) => {
        this.#printed.push(line)
        const match = /^gomq ready tcp=(\S+) http=(\S+)(?: mqtt=(\S+))?( tls=on.*)?$/.exec(line)
        if (match === null) return
        this.#tcp = match[1]!
        this.#http = match[2]!
        this.#mqtt = match[3] ?? ''
        this.#isSecure = match[4] !== undefined
        this.#httpPlain = / http-plain=(\S+)/.exec(line)?.[1]
        clearTimeout(timer)
        resolve()
      })
      child.once('exit', (code, signal) => {
        clearTimeout(timer)
        reject(new Error(`the broker ended (${code ?? signal}) before it was ready; it said:\n${this.#stderr}`))
      })
    })
  }

  /** Sends SIGKILL, and waits until the process has ended. */
  kill(): Promise<void> {
    return this.#end('SIGKILL').then(() => undefined)
  }

  /**
   * Starts the process again, and kills it with SIGKILL during the start or soon after.
   * @param kill  waits for the right moment, and kills
   * @returns whether the broker was ready before it was killed
   * @throws Error  if the broker ended by itself
   */
  async restartAndKill(kill: () => Promise<unknown>): Promise<boolean> {
    const starting = this.restart().then(
      () => undefined,
      (error: Error) => error,
    )
    await kill()
    const error = await starting
    if (error !== undefined && !error.message.includes('ended (SIGKILL)')) throw error
    return error === undefined
  }

  /** Sends SIGTERM. @returns the exit code */
  stop(): Promise<number | null> {
    return this.#end('SIGTERM')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
    if (this.#options.dataDirectory === undefined) rmSync(this.dataDirectory, { recursive: true, force: true })
  }

  #end(signal: NodeJS.Signals): Promise<number | null> {
    const child = this.#child
    if (child === undefined || child.exitCode !== null || child.signalCode !== null)
      return Promise.resolve(child?.exitCode ?? null)
    return new Promise((resolve) => {
      child.once('exit', (code) => resolve(code))
      if (TAKES_MESSAGES && signal !== 'SIGKILL') child.send(signal)
      else process.kill(this.pid, signal)
    })
  }
}
