import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { WorkerOptions } from '@gomq/client'
import type { SeededRandom } from '@gomq/protocol/testing'

/**
 * A program with some members of a group, each with its own connection. Every member logs its actions to the process's
 * file before it tells the broker, so that a kill loses no line:
 *
 *     h 17 2 5031   got message 17 as its second attempt, 5,031 ms after the test began
 *     a 17 5032     will now acknowledge it                d 17 5040   the broker has confirmed the acknowledgement
 *     f 17 5033     the broker has confirmed that the attempt failed
 */
const PROGRAM = `
import { connect } from '@gomq/client'
import { openSync, writeSync } from 'node:fs'
const { urls, members, topic, options, path, beganMs, failEvery, poison, results } = JSON.parse(process.argv[1])
const file = openSync(path, 'a')
let lines = ''
let written
const note = (what) => {
  lines += what + ' ' + (Date.now() - beganMs) + '\\n'
  written ??= new Promise((resolve) =>
    setImmediate(() => {
      writeSync(file, lines)
      lines = ''
      written = undefined
      resolve()
    }),
  )
  return written
}
const workers = []
for (let i = 0; i < members; i++) {
  const mq = await connect(urls, { connectTimeoutMs: 60_000, reconnect: { maxMs: 200 } })
  const work = async (message) => {
    const id = message.value
    await note('h ' + id + ' ' + message.attempt)
    if (id === poison) throw new Error('nobody can do this')
    if (failEvery > 0 && id % failEvery === 0 && message.attempt === 1)
      return message.nack({ reason: 'the first attempt fails' })
    await note('a ' + id)
    if (results === null) await message.ack()
    else await mq.transaction().publish(results, id, { key: message.key }).ack(message).commit()
    void note('d ' + id)
  }
  const worker = mq.worker(topic, options, work)
  if (failEvery > 0) worker.on('failed', ({ message }) => note('f ' + message.value))
  workers.push({ mq, worker })
}
console.log('ready')
process.stdin.once('data', async () => {
  await Promise.all(workers.map(({ worker }) => worker.close()))
  await Promise.all(workers.map(({ mq }) => mq.close()))
  await written
  process.exit()
})
`

/** Options for the members of a crew. */
export interface CrewOptions {
  readonly urls: readonly string[]
  /** Members in each process. */
  readonly members: number
  readonly topic: string
  readonly options: WorkerOptions & { readonly group: string }
  /** The first attempt fails for every message whose number is a multiple of this; 0 means no failures. */
  readonly failEvery?: number
  /** The number of a message at which every attempt fails. */
  readonly poison?: number
  /** The topic to which a transaction publishes each message again. Without it the message is only acknowledged. */
  readonly results?: string
}

/** Members of a group, in processes that can be killed and added, and the files to which they log their actions. */
export class GroupCrew {
  readonly beganMs: number = Date.now()
  /** Processes that were killed. */
  kills = 0
  readonly #options: CrewOptions
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-crew-'))
  readonly #processes = new Set<ChildProcess>()
  /** Error texts of processes that ended unexpectedly. */
  readonly #failures: string[] = []
  #started = 0

  constructor(options: CrewOptions) {
    this.#options = options
  }

  /** Name of the group. */
  get group(): string {
    return this.#options.options.group
  }

  /** The files of all processes, including those that have ended. */
  get files(): string[] {
    return readdirSync(this.#directory).map((name) => join(this.#directory, name))
  }

  /** Starts `count` more processes. Resolves when their members work. */
  async add(count = 1): Promise<void> {
    await Promise.all(Array.from({ length: count }, () => this.#start()))
  }

  /** Kills one of the processes with SIGKILL. */
  killOne(random: SeededRandom): void {
    const child = random.pick([...this.#processes])
    this.#processes.delete(child)
    this.kills++
    child.kill('SIGKILL')
  }

  /** Lets all members finish their messages and exit. Throws if a process has ended unexpectedly. */
  async close(): Promise<void> {
    const ended = [...this.#processes].map(async (child) => {
      const exit = once(child, 'exit')
      child.stdin!.write('close')
      await exit
    })
    this.#processes.clear()
    await Promise.all(ended)
    if (this.#failures.length > 0) throw new Error(this.#failures.join('; '))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#processes) child.kill('SIGKILL')
    rmSync(this.#directory, { recursive: true })
  }

  async #start(): Promise<void> {
    const path = join(this.#directory, `${++this.#started}`)
    const { failEvery = 0, poison = null, results = null } = this.#options
    const config = JSON.stringify({ ...this.#options, failEvery, poison, results, path, beganMs: this.beganMs })
    const child = spawn(process.execPath, ['--input-type=module', '-e', PROGRAM, config], {
      cwd: import.meta.dirname,
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    this.#processes.add(child)
    const ended = once(child, 'exit').then(([code]) => {
      if (this.#processes.delete(child)) this.#failures.push(`process ${path} ended by itself, with ${code}`)
    })
    await Promise.race([once(child.stdout!, 'data'), ended])
  }
}
