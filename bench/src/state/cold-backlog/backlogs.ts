import { CLIENT_URL } from '../../systems/gomq-build.js'
import { PATIENT } from '../fill.js'

const { connect } = (await import(CLIENT_URL)) as typeof import('@gomq/client')

/** The value of each job and order. */
export const PAYLOAD: { readonly note: string } = { note: 'x'.repeat(450) }
export const CONCURRENCY = 20
const PRODUCERS = 20

/** The options of the nth job, by the name of its queue. */
const TRAITS = {
  plain: () => ({}),
  keys: (n: number) => ({ key: `account-${(n >> 2) % 40}` }),
  tenants: (n: number) => ({ tenant: `shop-${n % 100}` }),
}

/** Stores `count` jobs in each queue, and as many messages in `orders` and `logs`. Each is a batch of its own. */
export async function fillBacklogs(address: string, count: number, onProgress: (share: number) => void): Promise<void> {
  const line = PAYLOAD.note.repeat(10)
  const produce = async (first: number) => {
    await using mq = await connect(`gomq://${address}`, PATIENT)
    const adders = Object.entries(TRAITS).map(([name, traitsOf]) => {
      const queue = mq.queue(name, name === 'tenants' ? { tenants: {} } : {})
      return (n: number) => queue.add(PAYLOAD, traitsOf(n))
    })
    for (let n = first; n < count; n += PRODUCERS) {
      await Promise.all([...adders.map((add) => add(n)), mq.publish('orders', PAYLOAD), mq.publish('logs', line)])
      if (n % 1_000 === 0) onProgress(n / count)
    }
  }
  await Promise.all(Array.from({ length: PRODUCERS }, (_, first) => produce(first)))
}

/** Messages a second of a replay of these topics. */
export async function replayRate(address: string, topics: string[], count: number): Promise<number> {
  await using mq = await connect(`gomq://${address}`, PATIENT)
  return await rateOf(count, async (handle) => {
    for await (const _ of await mq.subscribe(topics, { from: 'earliest' })) handle()
  })
}

/** Jobs a second of a worker whose handler does nothing. */
export async function workRate(address: string, queue: string, count: number): Promise<number> {
  await using mq = await connect(`gomq://${address}`, PATIENT)
  return await rateOf(count, (handle) => mq.queue(queue).work(async () => handle(), { concurrency: CONCURRENCY }).ready)
}

/** The rate of the first `count` calls of `handle`, from the call of `begin` on. */
export async function rateOf(count: number, begin: (handle: () => void) => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  let left = count
  await new Promise<void>((resolve, reject) => {
    begin(() => {
      if (--left === 0) resolve()
    }).catch(reject)
  })
  return (1000 * count) / (performance.now() - startMs)
}
