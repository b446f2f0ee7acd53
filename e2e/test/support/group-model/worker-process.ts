import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import type { FaultProxy, Passages } from '../faults/fault-proxy.js'
import { until } from '../until.js'
import { type History, nowMs } from './history.js'
import { type Plan, WORKER_PROGRAM } from './worker-program.js'

/** Something that the test does while a fault lasts. */
type Meanwhile = () => Promise<unknown>

/** A process with workers, behind a proxy of its own, and the faults that it can suffer. */
export class WorkerProcess {
  readonly name: string
  /** Resolves when the process has ended, with whether the test has ended it. */
  readonly ended: Promise<boolean>
  readonly #history: History
  readonly #proxy: FaultProxy
  readonly #child: ChildProcess
  #isEnding = false
  #hasEnded = false
  #isFrozen = false

  /** @param proxy  is closed when the process has ended */
  constructor(plan: Omit<Plan, 'url'>, proxy: FaultProxy, history: History) {
    this.name = plan.name
    this.#history = history
    this.#proxy = proxy
    const argument = JSON.stringify({ ...plan, url: `gomq://${proxy.address}` })
    this.#child = spawn(process.execPath, ['--input-type=module', '-e', WORKER_PROGRAM, argument], {
      cwd: import.meta.dirname,
      stdio: ['pipe', 'ignore', 'pipe'],
    })
    // A job may kill the process while a command is on its way.
    this.#child.stdin!.on('error', () => {})
    this.ended = this.#watch()
  }

  /** Whether the process lives, and the test has not started to end it. */
  get isRunning(): boolean {
    return !this.#isEnding && !this.#hasEnded
  }

  /** Resolves when all workers have joined the group, or the process has ended. */
  ready(): Promise<void> {
    const hasJoined = () => this.#history.all('changed').some(({ by }) => by === this.name)
    return until(`${this.name} has joined`, async () => this.#hasEnded || hasJoined())
  }

  /** Closes the workers as a deployment does. */
  async close(): Promise<void> {
    if (this.isRunning) this.#child.stdin!.write('close')
    this.#isEnding = true
    await until(`${this.name} has closed`, async () => this.#hasEnded)
  }

  async kill(): Promise<void> {
    this.#isEnding = true
    this.#child.kill('SIGKILL')
    await this.ended
  }

  async freeze(meanwhile: Meanwhile): Promise<void> {
    if (this.#isFrozen) return
    this.#isFrozen = true
    const fromMs = nowMs()
    this.#child.stdin!.write('freeze')
    const state = () => readFile(`/proc/${this.#child.pid}/stat`, 'utf8').catch(() => '')
    await until(`${this.name} stands still`, async () => this.#hasEnded || (await state()).includes(') T '))
    await meanwhile()
    this.#child.kill('SIGCONT')
    this.#isFrozen = false
    // The process notes this too, unless it is killed meanwhile.
    this.#history.note({ type: 'frozen', process: this.name, fromMs })
  }

  /** Holds bytes back, and loses them with the connection afterwards. */
  async lose(passages: Passages, meanwhile: Meanwhile): Promise<void> {
    const fromMs = nowMs()
    this.#proxy.treat(undefined, passages)
    await meanwhile()
    this.cut()
    this.#proxy.heal()
    this.#history.note({ type: 'cutOff', process: this.name, fromMs })
  }

  cut(): void {
    this.#proxy.cut()
  }

  /** Silences the open connection. A new one works at once. */
  async silence(meanwhile: Meanwhile): Promise<void> {
    const fromMs = nowMs()
    this.#proxy.silence()
    await meanwhile()
    this.#proxy.heal()
    this.#history.note({ type: 'silenced', process: this.name, fromMs })
  }

  async #watch(): Promise<boolean> {
    let error = ''
    this.#child.stderr!.on('data', (chunk) => (error += chunk))
    const [code] = await once(this.#child, 'close')
    if (code !== 0 && error !== '') this.#history.note({ type: 'broke', process: this.name, error })
    this.#history.note({ type: code === 0 ? 'closed' : 'crashed', process: this.name })
    this.#hasEnded = true
    await this.#proxy[Symbol.asyncDispose]()
    return this.#isEnding
  }
}
