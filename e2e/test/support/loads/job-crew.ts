import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import type { WorkerOptions } from '@gomq/client'

/** A job: how long it waits, and how long it computes, which blocks its process. */
export interface Job {
  readonly id: number
  readonly waitsMs: number
  readonly computesMs: number
}

/** Used instead of a job number for events of the process itself. */
const NO_JOB = -1

/** A process with some workers, each with a connection of its own. */
const PROGRAM = `
import net from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
const { urls, workers, topic, options } = JSON.parse(process.argv[1])
const sockets = new Set()
const { connect: open } = net.Socket.prototype
net.Socket.prototype.connect = function (...args) {
  sockets.add(this.once('close', () => sockets.delete(this)))
  return open.apply(this, args)
}
const work = async ({ value: { id, waitsMs, computesMs } }) => {
  process.send(['begun', id])
  for (const endMs = Date.now() + computesMs; Date.now() < endMs; );
  await delay(waitsMs)
  process.send(['ended', id])
}
const clients = await Promise.all(Array.from({ length: workers }, () => connect(urls, { waitForBrokerMs: 60_000 })))
const running = clients.map((mq) => mq.worker(topic, options, work))
for (const worker of running)
  for (const event of ['lost', 'failed', 'dead'])
    worker.on(event, ({ message, error }) => process.send([event, message.value.id, error.message]))
process.on('message', async (what) => {
  if (what === 'cut') return sockets.forEach((socket) => socket.destroy())
  await Promise.all(running.map((worker) => worker.close()))
  await Promise.all(clients.map((mq) => mq.close()))
  process.exit()
})
process.send(['ready'])
`

/** Processes with workers of a group, which get replaced by newer versions, and a record of their jobs. */
export class JobCrew {
  /** Jobs that a handler has finished. */
  readonly ended: Set<number> = new Set()
  readonly #urls: readonly string[]
  readonly #workers: number
  readonly #beganMs = Date.now()
  readonly #processes: ChildProcess[] = []
  readonly #killed = new Set<ChildProcess>()
  readonly #closing: Promise<unknown>[] = []
  /** By job: the processes that have started it. */
  readonly #started = new Map<number, ChildProcess[]>()
  readonly #events: { readonly job: number; readonly text: string }[] = []

  /** @param workers  number of workers in each process */
  constructor(urls: readonly string[], workers: number) {
    this.#urls = urls
    this.#workers = workers
  }

  get size(): number {
    return this.#processes.length
  }

  /** Starts a process. Resolves when its workers run. */
  async add(topic: string, options: WorkerOptions): Promise<void> {
    const config = JSON.stringify({ urls: this.#urls, workers: this.#workers, topic, options })
    const child = spawn(process.execPath, ['--input-type=module', '-e', PROGRAM, config], {
      cwd: import.meta.dirname,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    this.#processes.push(child)
    await new Promise<void>((resolve, reject) => {
      child.on('message', ([what, id, error]: [string, number, string?]) => {
        if (what === 'ready') resolve()
        else this.#handleEvent(child, what, id, error)
      })
      child.once('exit', (code, signal) => {
        const isExpected = this.#killed.has(child) || (code === 0 && !this.#processes.includes(child))
        if (!isExpected) this.#handleEvent(child, 'crashed', NO_JOB, `with ${code ?? signal}`)
        reject(new Error(`the workers ended with ${code ?? signal}`))
      })
    })
  }

  /** Cuts the connections of a process. */
  cut(index: number): void {
    this.#processes[index]!.send('cut')
  }

  /** Makes the workers of the oldest process finish their current jobs and exit. */
  closeOldest(): void {
    const child = this.#processes.shift()!
    this.#closing.push(once(child, 'exit'))
    child.send('close')
  }

  /** Kills the oldest process. */
  killOldest(): void {
    const child = this.#processes.shift()!
    this.#killed.add(child)
    child.kill('SIGKILL')
  }

  /** Resolves when all processes have finished their jobs and ended. */
  async close(): Promise<void> {
    while (this.size > 0) this.closeOldest()
    await Promise.all(this.#closing)
  }

  /** Lists the events of jobs that were started again although their process was alive, and of workers that crashed. */
  faults(): string[] {
    const repeated = [...this.#started].filter(([, processes]) =>
      processes.slice(0, -1).some((each) => !this.#killed.has(each)),
    )
    return [NO_JOB, ...repeated.map(([id]) => id)].flatMap((id) => {
      const events = this.#events.filter(({ job }) => job === id).map(({ text }) => text)
      return events.length > 0 ? [`job ${id}: ${events.join(', ')}`] : []
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#processes) child.kill('SIGKILL')
  }

  #handleEvent(child: ChildProcess, what: string, job: number, error = ''): void {
    const atMs = Date.now() - this.#beganMs
    this.#events.push({ job, text: `${what} at ${atMs} by ${child.pid} ${error}`.trim() })
    if (what === 'ended') this.ended.add(job)
    if (what === 'begun') this.#started.set(job, [...(this.#started.get(job) ?? []), child])
  }
}
