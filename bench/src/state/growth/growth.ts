import { connect, type GomqClient } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { BrokerRun } from '../broker-run.js'
import { temporaryDirectory } from '../data-directory.js'
import { PATIENT } from '../fill.js'
import { JsonCalls } from '../json-calls.js'
import type { Row, StateContext } from '../state-context.js'
import { ranMs } from '../waited.js'
import { DIMENSIONS, type Dimension, type Target } from './dimensions.js'

const CREATED_AT_ONCE = 100
/** Number of measured calls. As many warm the broker up. */
const CALLS = 100
const CALLERS = 10
const ADMIN = { name: 'admin', administer: ['#'], keepAnonymous: true }

/**
 * Grows each dimension tenfold. Measures the CPU time of the broker's event loop to create one entry, for one ordinary
 * call, and for a start after `kill -9`.
 */
export async function growth(context: StateContext): Promise<Row[]> {
  const rows: Row[] = []
  for (const dimension of DIMENSIONS)
    for (const count of [dimension.count / 10, dimension.count]) rows.push(await measure(context, dimension, count))
  return rows
}

async function measure(context: StateContext, { name, create }: Dimension, count: number): Promise<Row> {
  using directory = temporaryDirectory(context)
  const options = { logLevel: 'info', args: ['--tcp', `127.0.0.1:${await freePort()}`, '--mqtt', 'off'] }
  await using broker = await BrokerRun.start(directory.path, options)
  using http = new JsonCalls(broker.httpAddress)
  const clients: GomqClient[] = []
  const target = await targetOf(broker, http, clients)
  const usEach = async (times: number, work: () => Promise<void>) => {
    const beforeMs = ranMs(broker.pid)
    await work()
    return Math.round((1000 * (ranMs(broker.pid) - beforeMs)) / times)
  }
  const calls: (() => Promise<unknown>)[] = []
  const createUs = await usEach(count, async () => {
    for (let i = 0; i < count; i += CREATED_AT_ONCE) {
      context.onProgress(`${count} ${name}`, i / count)
      calls.push(...(await Promise.all(Array.from({ length: CREATED_AT_ONCE }, (_, k) => create(target, i + k)))))
    }
  })
  const callSome = async () => {
    const some = calls.filter((_, i) => i % (count / CALLS) === 0)
    while (some.length > 0) await Promise.all(some.splice(0, CALLERS).map((call) => call()))
  }
  await callSome()
  const callUs = await usEach(CALLS, callSome)

  await broker.kill()
  await using restarted = await BrokerRun.start(directory.path, options)
  await Promise.all(clients.map((mq) => mq.publish('back', true)))
  await calls.at(-1)!()
  const startMs = Math.round(ranMs(restarted.pid))
  await Promise.all(clients.map((mq) => mq.close()))
  return { what: name, count, 'create µs': createUs, 'call µs': callUs, 'start ms': startMs }
}

/** @param clients  collects the clients that stay */
async function targetOf({ address }: BrokerRun, http: JsonCalls, clients: GomqClient[]): Promise<Target> {
  const visit = (options = {}) => connect(`gomq://${address}`, { ...PATIENT, ...options })
  const stay = async () => {
    const mq = await visit()
    clients.push(mq)
    return mq
  }
  const post = async (user: object, headers = {}) =>
    (await http.send<{ password: string }>('POST', '/v1/users', user, headers)).password
  let adminPassword: Promise<string> | undefined
  const addUser = async (name: string) => {
    adminPassword ??= post(ADMIN)
    return post({ name, publish: ['orders'] }, { authorization: `Basic ${btoa(`admin:${await adminPassword}`)}` })
  }
  return { mq: await stay(), visit, stay, addUser }
}
