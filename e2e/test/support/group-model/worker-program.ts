import type { GomqClient, GroupMessage, WorkerOptions } from '@gomq/client'
import type { Act, Fact, Job } from './history.js'

/** What the test tells a worker's process at its start. */
export interface Plan {
  readonly name: string
  readonly url: string
  readonly historyPath: string
  /** Has a file for each job, with one byte for each run, and a file for each held job that may go on. */
  readonly directory: string
  readonly workers: readonly { readonly topics: string[]; readonly options: WorkerOptions & { concurrency: number } }[]
}

/** A message of the topic `results`. */
export interface Result {
  readonly job: number
  readonly run: string
  readonly by: 'transaction' | 'publish'
}

// The functions below run in the worker's process. They can use each other, and these names from WORKER_PROGRAM.
declare const plan: Plan
declare const fs: typeof import('node:fs')
declare const gomq: typeof import('@gomq/client')
declare const sleep: (ms: number) => Promise<void>

/** The source of a worker's process, for `node -e`. Its argument is a {@link Plan}. */
export const WORKER_PROGRAM: string = `
import * as fs from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
const plan = JSON.parse(process.argv[1])
const gomq = await import('@gomq/client')
${[main, work, perform, oddValue, watchStalls, note, clockMs].join('\n')}
await main()
`

async function main(): Promise<void> {
  const name = plan.name
  const broke = (error: unknown) => note({ type: 'broke', process: name, error: String(error) })
  process.on('unhandledRejection', broke)
  const freeze = watchStalls()
  process.stdin.on('end', () => process.exit())
  const patience = { waitForBrokerMs: 120_000, requestTimeoutMs: 120_000, publishTimeoutMs: 120_000 }
  const mq = await gomq.connect(plan.url, { ...patience, reconnect: { minMs: 20, maxMs: 100 } })
  mq.on('disconnected', () => note({ type: 'disconnected', process: name }))
  mq.on('connected', () => note({ type: 'connected', process: name }))
  // A topic that joins the group begins there, and the model allows for that. The warning would count as a fault.
  mq.on('passedOver', () => {})

  const runs = new WeakMap<object, { job: number; run: string }>()
  const workers: { close(): Promise<void> }[] = []
  let count = 0
  for (const [index, { topics, options }] of plan.workers.entries()) {
    const worker = mq.worker<Job>(topics, options, (message) => {
      const { value: job, attempt, topic } = message
      const ids = { job: job.id, run: `${name}-${++count}` }
      const counter = `${plan.directory}/${job.id}`
      fs.appendFileSync(counter, '.')
      const act = job.acts[fs.statSync(counter).size - 1] ?? job.acts.at(-1)!
      const where = { process: name, worker: `${name}.${index}`, concurrency: options.concurrency }
      note({ type: 'begin', ...ids, attempt, act, ...where, isNamed: topics.includes(topic) })
      runs.set(message, ids)
      return work(mq, message, ids.run, act)
    })
    worker.on('completed', ({ message }) => note({ type: 'completed', ...runs.get(message)! }))
    worker.on('lost', ({ message }) => runs.has(message) && note({ type: 'lost', ...runs.get(message)! }))
    // Standard error is for faults of the client.
    worker.on('failed', () => {})
    worker.on('error', (error) => {
      broke(error)
      process.exit(1)
    })
    workers.push(worker)
    await worker.ready
  }
  note({ type: 'changed', by: name })

  process.stdin.on('data', async (commands) => {
    if (commands.includes('freeze')) freeze()
    if (!commands.includes('close')) return
    const closed = Promise.all(workers.map((worker) => worker.close()))
    note({ type: 'closing', process: name })
    await closed
    await mq.close()
    process.exit()
  })
}

async function work(mq: GomqClient, message: GroupMessage<Job>, run: string, act: Act): Promise<void> {
  const { id: job, workMs, isHeld } = message.value
  let fromMs = clockMs()
  const moments = setInterval(() => {
    note({ type: 'lasted', job, run, fromMs })
    fromMs = clockMs()
  }, 400)
  if (workMs > 0) await sleep(workMs)
  while (isHeld && !fs.existsSync(`${plan.directory}/${job}.go`)) await sleep(20)
  clearInterval(moments)
  if (act === 'crash') process.kill(process.pid, 'SIGKILL')
  note({ type: 'end', job, run })
  const noteStored = () => note({ type: 'answer', job, run, code: 'ok' })
  const noteRefused = (error: { code?: string }) =>
    note({ type: 'answer', job, run, code: error.code ?? String(error) })
  // The worker sends a decision after the handler, and no call of the program gets the broker's answer to it.
  const watchDecision = () => Object(message)[Symbol.for('gomq.member.attempt')].stored.then(noteStored, noteRefused)
  await perform(mq, message, run, act)?.then(
    () => (act === 'ack' || act === 'commit' ? noteStored() : void setImmediate(watchDecision)),
    (error) => {
      noteRefused(error)
      throw error
    },
  )
}

/** @returns the call that the handler waits for, if any */
function perform(mq: GomqClient, message: GroupMessage<Job>, run: string, act: Act): Promise<unknown> | undefined {
  const { id: job, delayMs } = message.value
  if (act === 'throw') throw oddValue(job)
  if (act === 'ack') return message.ack()
  if (act === 'nack') return message.nack({ delayMs })
  if (act === 'postpone') return message.postpone(delayMs)
  if (act === 'release') return message.release()
  if (act === 'fail') return message.fail('hopeless')
  if (act === 'refusedNack') void message.nack({ delayMs: -1 })
  if (act === 'refusedPostpone') void message.postpone(Number.NaN)
  if (act !== 'commit') return undefined
  const result = (by: Result['by']): Result => ({ job, run, by })
  const committed = mq.transaction().publish('results', result('transaction')).ack(message).commit()
  mq.publish('results', result('publish')).catch(() => {})
  return committed
}

function oddValue(job: number): unknown {
  const circle = new Error('its own cause')
  circle.cause = circle
  const { proxy: unreadable, revoke } = Proxy.revocable({}, {})
  revoke()
  const bare = Object.assign(Object.create(null), { message: 'no prototype' })
  const values = [new Error('plain'), 'text', undefined, null, Symbol('odd'), 7n, { code: 7 }, bare, circle, unreadable]
  return values[job % values.length]
}

/**
 * Notes when this process has not run for a while.
 * @returns a function that stops the process. A SIGSTOP from outside could come between the client's last check and the
 *   handler's first line, where no client can notice it.
 */
function watchStalls(): () => void {
  let lastMs = clockMs()
  const check = () => {
    if (clockMs() - lastMs > 200) note({ type: 'stalled', process: plan.name, fromMs: lastMs })
    lastMs = clockMs()
  }
  setInterval(check, 40)
  return () => {
    check()
    process.kill(process.pid, 'SIGSTOP')
    note({ type: 'frozen', process: plan.name, fromMs: lastMs })
    lastMs = clockMs()
  }
}

function note(fact: Fact): void {
  fs.appendFileSync(plan.historyPath, `${JSON.stringify({ atMs: clockMs(), ...fact })}\n`)
}

function clockMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}
