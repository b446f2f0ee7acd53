import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type GomqClient } from '@gomq/client'
import { toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { Crowd } from './crowd.js'
import { temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import type { Row, StateContext } from './state-context.js'

/** Clients that connect at once. */
const CLIENTS = 10_000
/** Durable subscriptions that one client makes at once. */
const SUBSCRIPTIONS = 9_000
/** Messages that are published with one call. */
const PER_CALL = 10_000
/** Milliseconds for which measuring continues after an operation, because the broker may still be working on it. */
const AFTER_MS = 1_000

interface Stage {
  readonly broker: BrokerRun
  readonly mq: GomqClient
  readonly entries: number
  /** Publishes `entries` small messages. */
  fill(topic: string, delayMs?: number): Promise<void>
  request(method: string, path: string, body?: object): Promise<void>
  /** Measures the pauses while `run` runs, for a row of the table. */
  measure<T>(what: string, run: () => Promise<T>): Promise<T>
}

/**
 * Measures the longest pause of the broker's event loop during single operations on very many messages, clients or
 * subscriptions.
 */
export async function pauses(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, {
    probe: true,
    logLevel: 'info',
    args: ['--connections-max', `${2 * CLIENTS}`],
  })
  const rows: Row[] = []
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  const stage: Stage = {
    broker,
    mq,
    entries: context.entries,
    async fill(topic, delayMs) {
      const value = new Uint8Array(16).fill(120)
      for (let at = 0; at < context.entries; at += PER_CALL) {
        const values = Array<Uint8Array>(Math.min(PER_CALL, context.entries - at)).fill(value)
        await mq.publishAll(topic, values, delayMs === undefined ? {} : { delayMs })
        context.onProgress(topic, at / context.entries)
      }
    },
    async request(method, path, body) {
      const headers = body === undefined ? {} : { 'content-type': 'application/json' }
      const init = { method, headers, body: body === undefined ? null : JSON.stringify(body) }
      const answer = await fetch(`http://${broker.httpAddress}${path}`, init)
      if (!answer.ok) throw new Error(`${method} ${path}: ${await answer.text()}`)
      await answer.text()
    },
    async measure(what, run) {
      const { row, result } = await measured(broker, what, run)
      rows.push(row)
      return result
    },
  }
  for (const operation of [messagesOfGroup, deletedTopics, manyClients, manySubscriptions]) await operation(stage)
  return rows
}

/** The time of `run`, and the pauses of the broker's event loop meanwhile. */
export async function measured<T>(
  broker: BrokerRun,
  what: string,
  run: () => Promise<T>,
): Promise<{ row: Row; result: T }> {
  await broker.ask('watch')
  // Waits for the first tick of the probe's timer, because the histogram of pauses begins only then.
  await sleep(10)
  const startedMs = performance.now()
  const result = await run()
  const seconds = (performance.now() - startedMs) / 1000
  await sleep(AFTER_MS)
  const { maxMs, ownMaxMs, gcMaxMs } = await broker.ask('watched')
  const row = {
    while: what,
    s: toTenths(seconds),
    'max ms': toTenths(maxMs),
    'own max ms': toTenths(ownMaxMs),
    'gc max ms': toTenths(gcMaxMs),
  }
  return { row, result }
}

async function messagesOfGroup({ broker, mq, entries, fill, request, measure }: Stage): Promise<void> {
  await fill('jobs')
  const hold = (group: string) => Crowd.start(broker.address, { kind: 'hold', topic: 'jobs', group, messages: entries })
  const leaver = await measure(`a consumer takes ${entries} messages and settles none`, () => hold('leaving'))
  await measure('it leaves', () => leaver.leave())
  const holder = await hold('jobs')
  await measure(`a group with ${entries} messages in work is listed`, async () => {
    await request('GET', '/v1/groups')
    await request('GET', '/v1/groups/in-work?name=jobs')
  })
  const other = await mq.subscribe('jobs', { group: 'jobs' })
  await measure(`a consumer that has ${entries} messages is lost`, async () => {
    await holder.lose()
    // The group waits some seconds for the lost consumer to return, then hands its messages to the other one.
    await other.batches()[Symbol.asyncIterator]().next()
  })
  await other.close()
  const failing = await mq.subscribe('jobs', { group: 'failing', from: 'earliest', maxAttempts: 1 })
  let failed = 0
  for await (const messages of failing.batches()) {
    await Promise.all(messages.map((message) => message.fail('no')))
    if ((failed += messages.length) >= entries) break
  }
  await failing.close()
  await measure(`${entries} dead messages are dispatched again`, () =>
    request('PUT', '/v1/groups/redrive', { name: 'failing' }),
  )
}

async function deletedTopics({ entries, fill, request, measure }: Stage): Promise<void> {
  await measure(`a topic with ${entries} messages is deleted`, () => request('DELETE', '/v1/topics?topic=jobs'))
  await fill('later', 86_400_000)
  await measure(`a topic with ${entries} delayed messages is deleted`, () =>
    request('DELETE', '/v1/topics?topic=later'),
  )
}

async function manyClients({ broker, mq, measure }: Stage): Promise<void> {
  const clients = await measure(`${CLIENTS} clients connect and subscribe`, () =>
    Crowd.start(broker.address, { kind: 'connect', topic: 'news', clients: CLIENTS }),
  )
  await measure('all of them get a message', () => mq.publish('news', 'for all'))
  await measure('all of them are lost', () => clients.lose())
}

async function manySubscriptions({ broker, measure }: Stage): Promise<void> {
  const client = await measure(`a client makes ${SUBSCRIPTIONS} durable subscriptions`, () =>
    Crowd.start(broker.address, { kind: 'subscribe', subscriptions: SUBSCRIPTIONS }),
  )
  await measure('it is lost', () => client.lose())
}
