import { connect } from '@gomq/client'
import { usageOf } from '../servers/process-usage.js'
import { toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import { JsonCalls } from './json-calls.js'
import type { Row, StateContext } from './state-context.js'

const VALUE = 'x'.repeat(100)
const PUBLISHED_AT_ONCE = 10_000

/** Messages in a request, and workers. */
const RUNS = [
  [100, 8],
  [100, 1],
  [1, 8],
] as const

interface Items<T> {
  readonly items: readonly T[]
}

/**
 * Workers take a backlog of messages of 100 bytes over HTTP and settle them, each with one request at a time. With 100
 * messages in a request the backlog has `--entries` messages; with fewer it is smaller in proportion.
 */
export async function httpWorkers(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  using calls = new JsonCalls(broker.httpAddress)
  const call = <T>(method: string, path: string, body: object) => calls.send<T>(method, `/v1/groups${path}`, body)
  const rows: Row[] = []
  for (const [max, workers] of RUNS) {
    const name = `bench-${max}-${workers}`
    const messages = Math.ceil((context.entries * max) / 100)
    await call('PUT', '', { name, filters: [name] })
    for (let left = messages; left > 0; left -= PUBLISHED_AT_ONCE)
      await Promise.all(Array.from({ length: Math.min(left, PUBLISHED_AT_ONCE) }, () => mq.publish(name, VALUE)))
    let done = 0
    const work = async () => {
      for (;;) {
        const taken = await call<Items<{ receipt: string }>>('POST', '/take', { name, max })
        if (taken.items.length === 0) return
        const items = taken.items.map(({ receipt }) => ({ receipt, outcome: 'done' }))
        const settled = await call<Items<{ ok: boolean }>>('POST', '/settle', { items })
        done += settled.items.filter(({ ok }) => ok).length
        context.onProgress(name, done / messages)
      }
    }
    const [startedMs, before] = [performance.now(), usageOf([broker.pid])]
    await Promise.all(Array.from({ length: workers }, work))
    const seconds = (performance.now() - startedMs) / 1000
    if (done !== messages) throw new Error(`${done} of ${messages} messages were settled`)
    rows.push({
      'messages in a request': max,
      workers,
      messages,
      'messages/s': Math.round(messages / seconds),
      'broker CPU us each': toTenths((1e6 * (usageOf([broker.pid]).cpuSec - before.cpuSec)) / messages),
    })
  }
  return rows
}
