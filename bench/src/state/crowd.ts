import { once } from 'node:events'
import { parentPort, Worker, workerData } from 'node:worker_threads'
import { connect, type GomqClient } from '@gomq/client'
import { PATIENT } from './fill.js'

// Clients in a thread of their own. When the thread ends, all of them are lost at the same moment, as when a network
// fails.

/** What the clients do before {@link Crowd.start} settles. */
export type Task =
  /** One client takes `messages` messages of a group, and settles none. */
  | { readonly kind: 'hold'; readonly topic: string; readonly group: string; readonly messages: number }
  /** `clients` clients connect at once, each with a subscription. */
  | { readonly kind: 'connect'; readonly topic: string; readonly clients: number }
  /** One client makes `subscriptions` durable subscriptions at once. */
  | { readonly kind: 'subscribe'; readonly subscriptions: number }

/** Number of connections that are opened at the same time. It is below the operating system's listen backlog. */
const CONNECTING_MAX = 2_000

/** The clients of a thread. */
export class Crowd {
  readonly #worker: Worker

  private constructor(worker: Worker) {
    this.#worker = worker
  }

  /** Starts the clients. Settles when their task is done; they stay connected. */
  static async start(address: string, task: Task): Promise<Crowd> {
    const worker = new Worker(new URL(import.meta.url), { workerData: { address, task } })
    await once(worker, 'message')
    return new Crowd(worker)
  }

  /** Closes the clients properly, and ends the thread. */
  async leave(): Promise<void> {
    this.#worker.postMessage('leave')
    await once(this.#worker, 'message')
    await this.lose()
  }

  /** Ends the thread. The clients send no DISCONNECT, so the broker loses their connections. */
  async lose(): Promise<void> {
    await this.#worker.terminate()
  }
}

/** @returns the clients that it has connected */
async function perform(address: string, task: Task): Promise<GomqClient[]> {
  const clients: GomqClient[] = []
  const open = async (clientId?: string): Promise<GomqClient> => {
    const mq = await connect(`gomq://${address}`, { ...PATIENT, ...(clientId !== undefined && { clientId }) })
    clients.push(mq)
    return mq
  }
  if (task.kind === 'hold') {
    const { topic, group, messages } = task
    const prefetch = { messages: 2 * messages, bytes: 2 ** 31 - 1 }
    const subscription = await (await open()).subscribe(topic, {
      group,
      from: 'earliest',
      // No message may time out before the client is lost.
      ackTimeoutMs: 3_600_000,
      prefetch,
    })
    const batches = subscription.batches()[Symbol.asyncIterator]()
    let taken = 0
    // Not `for await`, because leaving that loop would return the messages to the group.
    while (taken < messages) taken += (await batches.next()).value.length
  } else if (task.kind === 'subscribe') {
    const mq = await open('subscriber')
    const subscribe = (i: number) => mq.subscribe(`many/${i}/+`, { name: `many-${i}` })
    await Promise.all(Array.from({ length: task.subscriptions }, (_, i) => subscribe(i)))
  } else {
    let left = task.clients
    const run = async () => {
      while (left-- > 0) await (await open()).subscribe(task.topic)
    }
    await Promise.all(Array.from({ length: CONNECTING_MAX }, run))
  }
  return clients
}

if (parentPort !== null) {
  const { address, task } = workerData as { address: string; task: Task }
  const clients = await perform(address, task)
  parentPort.postMessage('done')
  await once(parentPort, 'message')
  await Promise.all(clients.map((mq) => mq.close()))
  parentPort.postMessage('left')
}
