import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fstatSync } from 'node:fs'
import type { Readable, Writable } from 'node:stream'
import { GROUP_REASON_LENGTH_MAX, MESSAGE_BYTES_LIMIT } from '@gomq/protocol'

/** Bytes that are kept of the end of standard error. The rest of a cause is left for the exit code. */
const ERROR_END_BYTES = GROUP_REASON_LENGTH_MAX - 64

/** Milliseconds between SIGTERM and SIGKILL for a program that must stop. */
const STOP_MS = 5_000

/** Milliseconds for which the children of a program that has ended may still write to its output. */
const CHILDREN_MS = 1_000

/** Windows has no process groups. */
export const HAS_GROUPS: boolean = process.platform !== 'win32'

/** What a program gets. */
export interface ProgramInput {
  /** The file and its arguments. No shell reads them. */
  readonly words: readonly string[]
  /** Added to our own environment; undefined removes a variable. */
  readonly variables: Readonly<Record<string, string | undefined>>
  readonly stdin: Uint8Array
  /** Whether standard output is collected. Otherwise it goes to ours. */
  readonly keepsOutput: boolean
}

/** How a program has ended. */
export interface ProgramEnd {
  /** Null: a signal has ended it. */
  readonly exitCode: number | null
  readonly signal: NodeJS.Signals | null
  /** Its standard output, if that was collected. It is cut soon after the size of the largest message. */
  readonly output: Buffer
  readonly errorEnd: string
  /** Whether our standard output has not taken all of its own. The program was then stopped. */
  readonly isOutputLost: boolean
}

/** Whether our standard output has a reader that may go. A program that wrote there itself would just seem to fail. */
function isOutputPiped(): boolean {
  const stats = fstatSync(process.stdout.fd)
  return stats.isFIFO() || stats.isSocket()
}

/** One run of a program, in a process group of its own. So signals reach its children, and none of them outlives it. */
export class ProgramRun {
  /** Rejects with the error of the system if the program cannot be started. */
  readonly ended: Promise<ProgramEnd>
  readonly #child: ChildProcess
  readonly #output: Buffer[] = []
  #outputBytes = 0
  #errorEnd: Buffer = Buffer.alloc(0)
  #hasExited = false
  #isOutputLost = false
  #lastPrinted: Promise<void> | undefined
  #killTimer: NodeJS.Timeout | undefined

  constructor({ words: [file, ...args], variables, stdin, keepsOutput }: ProgramInput) {
    const child = spawn(file!, args, {
      env: { ...process.env, ...variables },
      stdio: ['pipe', keepsOutput || isOutputPiped() ? 'pipe' : 'inherit', 'pipe'],
      detached: HAS_GROUPS,
    })
    this.#child = child
    // A program need not read its input. The streams are missing if the system had no descriptors for them.
    child.stdin?.on('error', () => {}).end(stdin)
    child.stdout?.on('data', (chunk: Buffer) => (keepsOutput ? this.#keep(chunk) : this.#print(chunk)))
    child.stderr?.on('data', (chunk: Buffer) => this.#handleError(chunk))
    this.ended = this.#waitForEnd()
  }

  /** The id of the program and of its process group; undefined: it could not be started. */
  get pid(): number | undefined {
    return this.#child.pid
  }

  /** Sends a signal to the program and its children. */
  signal(signal: NodeJS.Signals): void {
    const { pid } = this
    try {
      if (pid !== undefined && HAS_GROUPS) process.kill(-pid, signal)
      else if (pid !== undefined) this.#child.kill(signal)
    } catch {
      // All of them have ended.
    }
  }

  /** Sends SIGTERM, and SIGKILL if that does not help. @returns false: the program has ended or is being stopped */
  stop(): boolean {
    if (this.#hasExited || this.#killTimer !== undefined) return false
    this.signal('SIGTERM')
    this.#killTimer = setTimeout(() => this.signal('SIGKILL'), STOP_MS)
    return true
  }

  async #waitForEnd(): Promise<ProgramEnd> {
    const child = this.#child
    const closed = new Promise((resolve) => child.once('close', resolve))
    const [exitCode, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null]
    this.#hasExited = true
    clearTimeout(this.#killTimer)
    for (const stream of [child.stdout, child.stderr]) stream?.resume()
    let timer: NodeJS.Timeout | undefined
    // The pipes are read once more after the timer, in case this process was too busy to read them before.
    await Promise.race([closed, new Promise((resolve) => (timer = setTimeout(setImmediate, CHILDREN_MS, resolve)))])
    clearTimeout(timer)
    this.signal('SIGKILL')
    for (const stream of child.stdio) stream?.destroy()
    await this.#lastPrinted
    // The cut may have gone through a character.
    const errorEnd = this.#errorEnd
      .toString()
      .replace(/^\uFFFD+/, '')
      .trim()
    return { exitCode, signal, output: Buffer.concat(this.#output), errorEnd, isOutputLost: this.#isOutputLost }
  }

  #keep(chunk: Buffer): void {
    if (this.#outputBytes > MESSAGE_BYTES_LIMIT) return
    this.#output.push(chunk)
    this.#outputBytes += chunk.byteLength
  }

  #print(chunk: Buffer): void {
    this.#lastPrinted = this.#passOn(chunk, this.#child.stdout!, process.stdout).then((isWritten) => {
      this.#isOutputLost ||= !isWritten
      if (!isWritten) this.stop()
    })
  }

  #handleError(chunk: Buffer): void {
    this.#errorEnd = Buffer.concat([this.#errorEnd, chunk.subarray(-ERROR_END_BYTES)]).subarray(-ERROR_END_BYTES)
    void this.#passOn(chunk, this.#child.stderr!, process.stderr)
  }

  /** Passes output on, no faster than ours is read. @returns false: the write has failed */
  async #passOn(chunk: Buffer, from: Readable, to: Writable): Promise<boolean> {
    // The rest of the pipe must be read at once. A child that goes on writing must not fill the memory.
    if (this.#hasExited && to.writableLength > MESSAGE_BYTES_LIMIT) return true
    if (!this.#hasExited) from.pause()
    const error = await new Promise((resolve) => to.write(chunk, resolve))
    from.resume()
    return !error
  }
}
