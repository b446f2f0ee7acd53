import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Warmed } from './warm-up.js'
import type { WorkerOrder, WorkerReport, WorkerResult, WorkerTask } from './worker-task.js'

/** A producer or consumers in a separate process. */
export class WorkerProcess {
  readonly #child: ChildProcess
  readonly #ready: Promise<void>
  readonly #warm: Promise<Warmed>
  /** The result of the worker; rejects if it ends without one. */
  readonly done: Promise<WorkerResult>
  /** Number of messages that the worker has handled, by its last report. */
  progress = 0

  constructor(task: WorkerTask, onProgress: (messages: number) => void) {
    const profileArgs = process.env['GOMQ_BENCH_WORKER_ARGS']?.split(' ') ?? []
    this.#child = fork(fileURLToPath(new URL('./worker.js', import.meta.url)), [JSON.stringify(task)], {
      execArgv: profileArgs,
    })
    let ready = () => {}
    let warm = (_warmed: Warmed) => {}
    this.#ready = new Promise((resolve) => (ready = resolve))
    this.#warm = new Promise((resolve) => (warm = resolve))
    this.done = new Promise((resolve, reject) => {
      this.#child.on('message', (message: WorkerReport) => {
        if (message.kind === 'ready') ready()
        if (message.kind === 'warm') warm(message)
        if (message.kind === 'progress') {
          this.progress = message.messages
          onProgress(message.messages)
        }
        if (message.kind === 'done') resolve(message)
      })
      this.#child.once('exit', (code) =>
        reject(new Error(`the worker (${task.kind}, ${task.system}) ended with code ${code} before it was done`)),
      )
    })
    this.done.catch(() => {})
  }

  /** Waits until the worker is connected. Throws if the worker exits first. */
  async ready(): Promise<void> {
    await Promise.race([this.#ready, this.done])
  }

  /**
   * Makes the worker warm up.
   * @param messages  the maximum for a producer, the exact number for a consumer
   * @throws Error    if the worker exits first
   */
  async warmUp(messages: number, sec: number): Promise<Warmed> {
    this.#order({ kind: 'warm-up', messages, sec })
    return Promise.race([this.#warm, this.done])
  }

  /** Starts the measurement of `messages` messages. For a consumer, that number is per subscriber. */
  start(messages: number): void {
    this.#order({ kind: 'start', messages })
  }

  /** Tells a consumer that publishing has ended, and returns its result. */
  finish(): Promise<WorkerResult> {
    this.#order({ kind: 'finish' })
    return this.done
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }

  #order(order: WorkerOrder): void {
    // A finished worker has disconnected and needs no orders.
    if (this.#child.connected) this.#child.send(order, () => undefined)
  }
}
