import { connect, type GomqClient } from '@gomq/client'

/** Number of clients that connect at the same time. */
const CLIENTS_AT_ONCE = 32
/** Long timeouts, because the machine may be slow. */
export const PATIENT = { connectTimeoutMs: 60_000, requestTimeoutMs: 600_000, publishTimeoutMs: 600_000 } as const
/** Number of topics for the messages that fill the log. */
const BULK_TOPICS = 16
/** State entries per client: session, durable subscription, producer, retained message. */
const ENTRIES_PER_CLIENT = 4
/** Number of clients that publish retained messages at the same time. */
const PRODUCERS = 16
/** Number of publishes between two checks whether the client's buffer is full. */
const PACE_EVERY = 64

/** Which kind of state a client leaves in the broker. */
export type Leaving = 'durable' | 'producer' | 'everything'

/** Connects and disconnects `clients` clients, each of which leaves entries in the broker's state. */
export async function fillClients(
  address: string,
  clients: number,
  leaving: Leaving,
  onProgress: (share: number) => void,
): Promise<void> {
  let next = 0
  const run = async () => {
    while (next < clients) {
      const i = next++
      await using mq = await connect(`gomq://${address}`, {
        ...PATIENT,
        ...(leaving !== 'producer' && { clientId: `device-${i}` }),
      })
      if (leaving !== 'producer')
        await mq.subscribe([`commands/${i % 97}/device-${i}/+`], { name: 'commands', from: 'new' })
      if (leaving !== 'durable')
        await mq.publish(`state/${i % 97}/device-${i}`, `is ${i}`, { retain: leaving === 'everything' })
      if (i % 256 === 0) onProgress(i / clients)
    }
  }
  await Promise.all(Array.from({ length: CLIENTS_AT_ONCE }, run))
}

/** Creates `entries` state entries. Each client leaves a durable subscription and a retained message. */
export async function fillState(address: string, entries: number, onProgress: (share: number) => void): Promise<void> {
  await fillClients(address, Math.ceil(entries / ENTRIES_PER_CLIENT), 'everything', onProgress)
}

/** Publishes messages of 1 KiB to several topics, `bytes` in total. */
export async function fillLog(address: string, bytes: number, onProgress: (share: number) => void): Promise<void> {
  const value = new Uint8Array(1024).map((_, i) => (i * 31) & 0xff)
  await publishAll(address, Math.ceil(bytes / value.byteLength), onProgress, (mq, i) =>
    mq.publish(`bulk/${Math.floor(i / 64) % BULK_TOPICS}`, value),
  )
}

/** Publishes a retained message of 16 bytes to each of `topics` topics, whose names have about 24 characters. */
export async function fillRetained(
  address: string,
  topics: number,
  onProgress: (share: number) => void,
): Promise<void> {
  const value = new Uint8Array(16).fill(120)
  await publishTogether(address, topics, onProgress, (mq, i) => mq.publish(retainedTopic(i), value, { retain: true }))
}

/** Publishes `count` messages of 16 bytes that are due in a day or later, each at a different time. */
export async function fillDelayed(address: string, count: number, onProgress: (share: number) => void): Promise<void> {
  const value = new Uint8Array(16).fill(120)
  const firstMs = Date.now() + 86_400_000
  await publishTogether(address, count, onProgress, (mq, i) =>
    mq.publish(`reminders/${i % 100}`, value, { deliverAt: firstMs + ((i * 7919) % count) * 10 }),
  )
}

/** The i-th topic of {@link fillRetained}, made of a site, a device and a measured value. */
export function retainedTopic(i: number): string {
  return `site/${i % 1000}/device${String(Math.floor(i / 2000)).padStart(4, '0')}/${i % 2000 < 1000 ? 'temp' : 'load'}`
}

/**
 * Publishes messages that each form their own batch. Uses several producers, because one producer can have only 64
 * unacknowledged batches.
 */
async function publishTogether(
  address: string,
  messages: number,
  onProgress: (share: number) => void,
  publish: (mq: GomqClient, i: number) => Promise<unknown>,
): Promise<void> {
  const each = Math.ceil(messages / PRODUCERS)
  const run = (producer: number) => {
    const from = producer * each
    const report = producer === 0 ? onProgress : () => undefined
    return publishAll(address, Math.min(each, messages - from), report, (mq, i) => publish(mq, from + i))
  }
  await Promise.all(Array.from({ length: PRODUCERS }, (_, producer) => run(producer)))
}

/** Publishes messages with one client as fast as possible. Settles when all are acknowledged. */
export async function publishAll(
  address: string,
  messages: number,
  onProgress: (share: number) => void,
  publish: (mq: GomqClient, i: number) => Promise<unknown>,
): Promise<void> {
  await using mq = await connect(`gomq://${address}`, { ...PATIENT, bufferBytesMax: 1024 * 1024 })
  const failed = new AbortController()
  let last: Promise<unknown> = Promise.resolve()
  for (let i = 0; i < messages; i++) {
    last = publish(mq, i)
    last.catch((error) => failed.abort(error))
    if (i % PACE_EVERY !== 0) continue
    failed.signal.throwIfAborted()
    await mq.writable()
    if (i % 4096 === 0) onProgress(i / messages)
  }
  await last
  failed.signal.throwIfAborted()
}
