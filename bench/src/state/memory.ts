import { connect, type GomqClient } from '@gomq/client'
import { toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { fillClients, fillDelayed, fillRetained, PATIENT } from './fill.js'
import type { Row, StateContext } from './state-context.js'

/** Number of clients for the measurements of sessions and producers. */
const CLIENTS = 5_000
/** Number of open connections whose memory is measured. */
const CONNECTIONS = 1_000

type Fill = (address: string, count: number, onProgress: (share: number) => void) => Promise<void>

/** Measures the broker's memory per entry of each kind, after a restart and a full garbage collection. */
export async function memory(context: StateContext): Promise<Row[]> {
  return [
    await measure('retained topic', context.entries, fillRetained, context),
    await measure('delayed message', context.entries, fillDelayed, context),
    await measure(
      'session with a durable subscription',
      CLIENTS,
      (a, n, on) => fillClients(a, n, 'durable', on),
      context,
    ),
    await measure('producer', CLIENTS, (a, n, on) => fillClients(a, n, 'producer', on), context),
    await measureConnections(context),
  ]
}

async function measure(what: string, count: number, fill: Fill, context: StateContext): Promise<Row> {
  using directory = temporaryDirectory(context)
  const empty = await withBroker(directory.path, (broker) => bytesOf(broker))
  await withBroker(directory.path, (broker) => fill(broker.address, count, (share) => context.onProgress(what, share)))
  const full = await withBroker(directory.path, (broker) => bytesOf(broker))
  return {
    of: what,
    count,
    'bytes each': Math.round((full - empty) / count),
    'MiB together': toTenths((full - empty) / 2 ** 20),
  }
}

async function measureConnections(context: StateContext): Promise<Row> {
  using directory = temporaryDirectory(context)
  return await withBroker(directory.path, async (broker) => {
    const empty = await bytesOf(broker)
    const emptyRss = (await broker.ask('memory')).rssBytes
    const clients: GomqClient[] = []
    for (let i = 0; i < CONNECTIONS; i++) clients.push(await connect(`gomq://${broker.address}`, PATIENT))
    const bytes = (await bytesOf(broker)) - empty
    const rss = (await broker.ask('memory')).rssBytes - emptyRss
    for (const client of clients) await client.close()
    return {
      of: 'idle connection',
      count: CONNECTIONS,
      'bytes each': Math.round(bytes / CONNECTIONS),
      'MiB together': toTenths(bytes / 2 ** 20),
      'resident bytes each': Math.round(rss / CONNECTIONS),
    }
  })
}

async function withBroker<T>(directory: string, work: (broker: BrokerRun) => Promise<T>): Promise<T> {
  await using broker = await BrokerRun.start(directory, { probe: true })
  return await work(broker)
}

async function bytesOf(broker: BrokerRun): Promise<number> {
  const { heapBytes, externalBytes } = await broker.ask('memory')
  return heapBytes + externalBytes
}
