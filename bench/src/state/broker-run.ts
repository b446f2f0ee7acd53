import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { brokerArgs, startIn } from '../systems/gomq.js'
import { askProbe } from './idle-loop.js'
import type { ProbeAnswer, ProbeRequest } from './probe.js'

/** The fields of the broker's log line about its recovery; times in ms. */
export interface Recovery {
  readonly segmentsMs: number
  readonly activeMs: number
  readonly snapshotMs: number
  readonly replayMs: number
  readonly snapshotEntries: number
  readonly replayedBytes: number
  readonly highWatermark: number
}

/** A run of the broker on an existing data directory, which is kept afterwards. */
export class BrokerRun implements AsyncDisposable {
  readonly address: string
  readonly httpAddress: string
  /** Milliseconds from the start of the process to the ready line. */
  readonly readyMs: number
  /** The part of {@link readyMs} in which Node.js starts and loads the program. */
  readonly loadMs: number
  readonly recovery: Recovery
  readonly #child: ChildProcess
  /** Parsed lines of the broker's log. */
  readonly #lines: Record<string, unknown>[]

  private constructor(
    child: ChildProcess,
    { tcp, http }: { readonly tcp: string; readonly http: string },
    readyMs: number,
    lines: Record<string, unknown>[],
  ) {
    this.#child = child
    this.address = tcp
    this.httpAddress = http
    this.readyMs = readyMs
    this.#lines = lines
    const { startMs } = lines.find((line) => line['msg'] === 'ready') as { startMs: number }
    this.loadMs = readyMs - startMs
    this.recovery = lines.find((line) => line['msg'] === 'the log is recovered') as unknown as Recovery
  }

  /**
   * Starts the built broker.
   * @param options.probe     whether {@link ask} is needed; makes the start slower
   * @param options.memoryMib  gives it the flags, and so the limits, that it has in a container of this size
   * @param options.logLevel  `debug` by default, at which the broker writes a line for each client
   */
  static async start(
    dataDirectory: string,
    options: {
      readonly probe?: boolean
      readonly logLevel?: string
      readonly args?: readonly string[]
      readonly memoryMib?: number
    } = {},
  ): Promise<BrokerRun> {
    const probe = ['--expose-gc', '--import', new URL('./probe.js', import.meta.url).href]
    const { logLevel = 'debug' } = options
    const args = ['--data-dir', dataDirectory, '--tcp', '127.0.0.1:0', '--http', '127.0.0.1:0', '--log-level', logLevel]
    const small = options.memoryMib === undefined ? undefined : startIn(options.memoryMib)
    const nodeArgs = [...(options.probe ? probe : []), ...brokerArgs(false, small?.flags)]
    const startedMs = performance.now()
    const child = spawn(process.execPath, [...nodeArgs, ...args, ...(options.args ?? [])], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: { ...small?.env, ...process.env },
    })
    const endChild = () => void child.kill('SIGKILL')
    process.once('exit', endChild)
    child.once('exit', () => process.removeListener('exit', endChild))
    const lines: Record<string, unknown>[] = []
    const errors = createInterface({ input: child.stderr! })
    errors.on('line', (line) => {
      if (line.startsWith('{')) lines.push(JSON.parse(line))
      else process.stderr.write(`${line}\n`)
    })
    const [addresses, readyMs] = await new Promise<[{ tcp: string; http: string }, number]>((resolve, reject) => {
      createInterface({ input: child.stdout! }).on('line', (line) => {
        const match = /ready tcp=(\S+) http=(\S+)/.exec(line)
        if (match) resolve([{ tcp: match[1]!, http: match[2]! }, performance.now() - startedMs])
      })
      child.once('exit', (code) =>
        reject(new Error(`the broker ended with code ${code} before it was ready: ${JSON.stringify(lines.at(-1))}`)),
      )
    })
    while (!lines.some((line) => line['msg'] === 'ready')) await once(errors, 'line')
    return new BrokerRun(child, addresses, readyMs, lines)
  }

  get pid(): number {
    return this.#child.pid!
  }

  /** Sends a request to the probe (`probe.ts`), which measures inside the broker's process. */
  async ask<K extends ProbeRequest['kind']>(kind: K): Promise<Extract<ProbeAnswer, { kind: K }>> {
    return askProbe(this.#child, kind)
  }

  /** Waits for the nth log line with this message. Lines that were logged before count, too. */
  async logged(message: string, n = 1): Promise<Record<string, unknown>> {
    for (;;) {
      const line = this.allLogged(message)[n - 1]
      if (line !== undefined) return line
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
  }

  /** All log lines with this message so far. */
  allLogged(message: string): Record<string, unknown>[] {
    return this.#lines.filter((each) => each['msg'] === message)
  }

  /** Stops the broker gracefully. */
  async stop(): Promise<void> {
    await this.#end('SIGTERM')
  }

  async kill(): Promise<void> {
    await this.#end('SIGKILL')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) await this.stop()
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const gone = once(this.#child, 'exit')
    this.#child.kill(signal)
    await gone
  }
}
