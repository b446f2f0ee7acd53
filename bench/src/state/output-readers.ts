import { fork } from 'node:child_process'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { usageOf } from '../servers/process-usage.js'
import { toThreeDigits } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import type { Row, StateContext } from './state-context.js'

const READERS = 5_000
/** Long enough for heartbeats, and for each reader to ask the broker again. */
const IDLE_MS = 45_000

/** Memory and CPU time of one web server while 5,000 pages wait for the output of a job each. */
export async function outputReaders(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
  const url = `gomq://${broker.address}`
  await using mq = await connect(url, PATIENT)
  const queue = mq.queue('answers')
  const jobs = await queue.addAll(Array.from({ length: READERS }, (_, value) => ({ value })))
  const server = fork(new URL('./output-server.js', import.meta.url), [url], { execArgv: ['--expose-gc'] })
  using _ = { [Symbol.dispose]: () => server.kill() }
  const [{ port }] = await once(server, 'message')
  const idle = async (readers: number, ms: number): Promise<Row> => {
    const cpuSec = () => usageOf([server.pid!]).cpuSec
    const beforeSec = cpuSec()
    await sleep(ms)
    const share = (cpuSec() - beforeSec) / (ms / 1000)
    server.send('memory')
    const [{ rss, heapUsed }] = await once(server, 'message')
    const mib = (bytes: number) => toThreeDigits(bytes / 2 ** 20)
    return { readers, 'resident MiB': mib(rss), 'heap MiB': mib(heapUsed), '% of a core': toThreeDigits(100 * share) }
  }

  const rows = [await idle(0, 1_000)]
  const bodies: Promise<string>[] = []
  for (const { id } of jobs) {
    const [answer] = await once(get(`http://127.0.0.1:${port}/${id}`), 'response')
    bodies.push(text(answer as IncomingMessage))
    context.onProgress('readers', bodies.length / READERS)
  }
  rows.push(await idle(READERS, IDLE_MS))
  queue.work((job) => job.write(job.value), { concurrency: 100 })
  const served = (await Promise.all(bodies)).filter((body, value) => body.includes(`data: ${value}\n`)).length
  if (served !== READERS) throw new Error(`${served} of ${READERS} readers have got their chunk`)
  return [...rows, await idle(0, 1_000)]
}
