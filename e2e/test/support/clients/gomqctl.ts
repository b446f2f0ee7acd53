import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { BrokerProcess } from '../processes/broker-process.js'
import { nodeProgram } from '../processes/node-program.js'
import { type GomqctlOptions, type GomqctlResult, runInSeries } from './gomqctl-series.js'

const MAIN = fileURLToPath(new URL('../../../../apps/gomqctl/bin/gomqctl.js', import.meta.url))
/** Makes the program believe that it writes to a terminal of 100 columns. */
const TERMINAL =
  'data:text/javascript,for (const s of [process.stdout, process.stderr]) { s.isTTY = true; s.columns = 100 }'
/** A folder without contexts, so that the contexts of the developer have no effect. */
const NO_CONTEXTS = '/nonexistent'
const OUTPUT_WITHIN_MS = 60_000

/**
 * Runs the built gomqctl against the broker until it ends, in a process that other command lines use, too. Tests about
 * the process itself need {@link gomqctlProcess}.
 */
export function gomqctl(
  broker: Pick<BrokerProcess, 'tcp'>,
  args: readonly string[],
  options: GomqctlOptions = {},
): Promise<GomqctlResult> {
  return runInSeries(args, { ...options, env: { ...environmentFor(broker), ...options.env } })
}

/** Does the same as {@link gomqctl} in a new process. */
export function gomqctlProcess(
  broker: Pick<BrokerProcess, 'tcp'>,
  args: readonly string[],
  options: GomqctlOptions = {},
): Promise<GomqctlResult> {
  const running = new GomqctlProcess(broker, args, options)
  running.end(options.input)
  return running.finished
}

function environmentFor({ tcp }: Pick<BrokerProcess, 'tcp'>): Record<string, string> {
  return { XDG_CONFIG_HOME: NO_CONTEXTS, GOMQ_CONNECT: tcp }
}

/** The built gomqctl while it runs. */
export class GomqctlProcess {
  /** Resolves when the process has ended and all its output is read. */
  readonly finished: Promise<GomqctlResult>
  readonly #child: ChildProcess
  readonly #chunks: Buffer[] = []
  #stderr = ''

  constructor(broker: Pick<BrokerProcess, 'tcp'>, args: readonly string[], options: GomqctlOptions = {}) {
    const nodeArgs = options.isTerminal === true ? ['--import', TERMINAL] : []
    const child = spawn(nodeProgram(), [...nodeArgs, options.main ?? MAIN, ...args], {
      env: { ...process.env, ...environmentFor(broker), ...options.env },
      cwd: options.cwd,
      stdio: 'pipe',
    })
    this.#child = child
    child.stdout.on('data', (chunk: Buffer) => this.#chunks.push(chunk))
    child.stderr.on('data', (chunk: Buffer) => (this.#stderr += chunk.toString()))
    // Ignores the error if the program ends before it has read its input.
    child.stdin.on('error', () => {})
    this.finished = once(child, 'close').then(([code]) => {
      const bytes = Buffer.concat(this.#chunks)
      return { code: code as number | null, stdout: bytes.toString(), bytes, stderr: this.#stderr }
    })
  }

  get pid(): number {
    return this.#child.pid!
  }

  /** Standard output so far. */
  get stdout(): string {
    return Buffer.concat(this.#chunks).toString()
  }

  get stderr(): string {
    return this.#stderr
  }

  /** Writes to standard input. */
  type(text: string): void {
    this.#child.stdin!.write(text)
  }

  /** Writes `input`, if given, and closes standard input. */
  end(input?: string | Uint8Array): void {
    this.#child.stdin!.end(input)
  }

  /** Closes the reading end of the program's standard output. */
  closeOutput(): void {
    this.#child.stdout!.destroy()
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal)
  }

  /** Waits until the condition holds for the output so far. */
  async printed(condition: (running: this) => boolean): Promise<void> {
    const deadlineMs = Date.now() + OUTPUT_WITHIN_MS
    while (!condition(this)) {
      if (Date.now() > deadlineMs || this.#child.exitCode !== null)
        throw new Error(`gomqctl did not print what was waited for; stdout:\n${this.stdout}\nstderr:\n${this.stderr}`)
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL')
  }
}

/** Starts `sub`. Resolves when the broker has the subscription. */
export async function startSub(broker: Pick<BrokerProcess, 'tcp'>, args: readonly string[]): Promise<GomqctlProcess> {
  const running = new GomqctlProcess(broker, [...args, 'sub'], { isTerminal: true })
  await running.printed(({ stderr }) => stderr.includes('listening to'))
  return running
}
