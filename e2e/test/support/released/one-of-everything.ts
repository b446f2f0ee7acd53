import { setTimeout as sleep } from 'node:timers/promises'
import type { GomqClient } from '@gomq/client'
import { BatchBuilder, PacketType, type ProducerId, type PubackPacket } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, vi } from 'vitest'
import { cleaningReport, putPolicy } from '../audits/cleaning-report.js'
import { RawPeer } from '../clients/raw-peer.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { RunningBroker } from './hosted-broker.js'

/** The `connect` of any release. */
type Connect = typeof import('@gomq/client').connect

/** Flags with which even a small log has several segments, cleaned segments, and snapshots. */
export const EVERYTHING_ARGS: readonly string[] = [
  ...['--segment-bytes', '64KiB', '--snapshot-interval-bytes', '64KiB', '--clean-interval-ms', '100'],
]

/** Topics from which nothing is removed, so their content must be unchanged. */
const STEADY = ['orders/eu', 'mixed', 'zipped', 'lamp/on', 'lamp/text', 'keyed/http', 'keyed/native']
const ROOMS = 5
const READINGS = 1_500
const JOBS = 20
const PADDING = '.'.repeat(200)
/** Which of the ten orders the consumer has acknowledged. */
const ACKED = [0, 1, 2, 5]
const SENSOR_WILL = { topic: 'wills/sensor', value: 'the sensor is gone', qos: 1 } as const
const NATIVE_PRODUCER = 5_550_123 as ProducerId

/** What a data directory must contain, as JSON. */
export interface Everything {
  /** Wall-clock time of the broker that wrote the directory. */
  readonly writtenAtMs: number
  /** Answers of that broker, by path. */
  readonly answers: Readonly<Record<string, unknown>>
  /** Offsets of messages that producers may send again. */
  readonly resent: { readonly http: number; readonly native: readonly number[] }
}

/**
 * Creates every kind of state that outlives a broker: retained messages, kept and cleared; policies, kept and removed;
 * compacted and compressed segments; snapshots; a durable subscription with some acknowledged messages; sessions; a
 * will; messages that producers may send again. Then calls `end` while a client with a will is connected.
 * @param connect  from the release that writes the data
 * @returns what the directory must contain
 */
export async function leaveEverything(
  broker: BrokerProcess,
  connect: Connect,
  end: () => Promise<unknown>,
): Promise<Everything> {
  const mq = await connect(broker.url, { clientId: 'writer' })
  await putPolicy(broker, { filter: 'rooms/#', isCompacted: true, tombstoneMs: 0 })
  await putPolicy(broker, { filter: 'newest', maxCount: 10 })
  await putPolicy(broker, { filter: 'jobs', isAckedRemoved: true, maxAgeMs: '7d' })
  await putPolicy(broker, { filter: 'nothing/#', maxBytes: '1GiB' })
  await fetch(`${broker.httpUrl}/v1/policies?filter=nothing/%23`, { method: 'DELETE' })
  await retain(mq)
  await publishMixed(mq)
  await publishZipped(broker, connect)
  const sensor = await connect(broker.url, { clientId: 'sensor', will: SENSOR_WILL, sessionExpirySec: 86_400 })
  await acknowledgeSome(broker, connect, mq)
  const resent = { http: await publishWithKey(broker), native: await publishNatively(broker) }
  for (let i = 0; i < READINGS; i++)
    await Promise.all([
      mq.publish('rooms/readings', { i, PADDING }, { qos: 1, key: `room-${i % ROOMS}` }),
      i % 50 === 0 && mq.publish('newest', i, { qos: 1 }),
    ])
  await vi.waitFor(() => expect(cleaningReport(broker).cleanedSegments).toBeGreaterThan(0), { timeout: 30_000 })
  const answers = await answersOf(broker)
  const writtenAtMs = Date.now()
  await end()
  for (const client of [mq, sensor]) await Promise.race([client.close(), sleep(200)])
  return { writtenAtMs, answers, resent }
}

/**
 * Checks that a broker on a copy of the directory has the state that {@link leaveEverything} created.
 * @param connect  from any release
 */
export async function expectEverything(broker: RunningBroker, connect: Connect, left: Everything): Promise<void> {
  const { answers, resent } = left
  const now = await answersOf(broker)
  for (const path of Object.keys(answers)) expect(withoutMoment(now[path]), path).toEqual(withoutMoment(answers[path]))

  expect(await publishWithKey(broker), 'a request with a known key is not stored again').toBe(resent.http)
  expect(await publishNatively(broker), 'a known batch is not stored again').toEqual(resent.native)

  const mq = await connect(broker.url, { clientId: 'reader' })
  const retained = await mq.subscribe(['lamp/#'], { retained: true })
  const lamps = [await retained.next(), await retained.next()].map(({ value }) => [value!.topic, value!.value])
  expect(Object.fromEntries(lamps), 'what was cleared does not come').toEqual({
    'lamp/on': { on: true, level: 0.5 },
    'lamp/text': 'steady',
  })
  const rooms = new Map<unknown, unknown>()
  let readings = 0
  for await (const { key, value } of await mq.subscribe(['rooms/#'], { qos: 0, from: 'earliest', untilEnd: true })) {
    rooms.set(key, (value as { i: number }).i)
    readings++
  }
  expect([...rooms].sort(), 'the newest of each key').toEqual(
    Array.from({ length: ROOMS }, (_, room) => [`room-${room}`, READINGS - ROOMS + room]),
  )
  expect(readings, 'older ones were removed').toBeLessThan(READINGS)

  const billing = await connect(broker.url, { clientId: 'billing' })
  const orders = await billing.subscribe(['orders/#'], { qos: 1, name: 'orders' })
  const rest = Array.from({ length: 10 }, (_, i) => i).filter((i) => !ACKED.includes(i))
  const got: unknown[] = []
  await mq.publish('orders/eu', { order: 10 }, { qos: 1 })
  for await (const message of orders) {
    got.push((message.value as { order: number }).order)
    await message.ack()
    if (got.length > rest.length) break
  }
  expect(got, 'the durable subscription goes on with what it had not acknowledged').toEqual([...rest, 10])

  const wills = async () => ((await getJson(broker, '/v1/messages?topic=wills/sensor')) as Page).message_list
  const published = async () => expect(await wills()).toMatchObject([{ value: SENSOR_WILL.value }])
  await vi.waitFor(published, { timeout: 20_000 })
  await Promise.all([mq.close(), billing.close()])
}

interface Page {
  readonly message_list: readonly unknown[]
}

async function retain(mq: GomqClient): Promise<void> {
  const kept = { qos: 1, retain: true } as const
  await mq.publish('lamp/on', { on: false }, kept)
  await mq.publish('lamp/on', { on: true, level: 0.5 }, kept)
  await mq.publish('lamp/text', 'steady', kept)
  await mq.publish('lamp/cleared', 'gone', kept)
  await mq.publish('lamp/cleared', '', kept)
}

/** Publishes each kind of value, with every option that a message can have. */
async function publishMixed(mq: GomqClient): Promise<void> {
  const headers = { trace: 'ü🙂', raw: new Uint8Array([0, 255]) }
  const values = ['text', '', new Uint8Array([0, 1, 255]), { deep: [1, null, 'x', { a: true }] }, 12.5, true, null]
  for (const [i, value] of values.entries())
    await mq.publish('mixed', value, {
      ...{ qos: i % 2 === 0 ? 1 : 2, headers, timestamp: 1_760_000_000_000 + i },
      ...(i % 3 === 0 && { key: `k${i}` }),
      ...(i % 3 === 1 && { key: new Uint8Array([i, 255]) }),
      ...(i === 4 && { ttlMs: 30 * 86_400_000 }),
    })
}

async function publishZipped(broker: RunningBroker, connect: Connect): Promise<void> {
  const mq = await connect(broker.url, { compression: 'deflate' })
  await Promise.all(
    Array.from({ length: 100 }, (_, i) => mq.publish('zipped', `${i}: ${'many words '.repeat(20)}`, { qos: 1 })),
  )
  await mq.close()
}

async function acknowledgeSome(broker: RunningBroker, connect: Connect, mq: GomqClient): Promise<void> {
  const billing = await connect(broker.url, { clientId: 'billing' })
  const orders = await billing.subscribe(['orders/#'], { qos: 1, name: 'orders', from: 'new' })
  const jobs = await billing.subscribe(['jobs'], { qos: 1, name: 'jobs', from: 'new' })
  for (let order = 0; order < 10; order++) await mq.publish('orders/eu', { order }, { qos: 1 })
  for (let job = 0; job < JOBS; job++) await mq.publish('jobs', { job }, { qos: 1 })
  for (let order = 0; order < 10; order++) {
    const { value: message } = await orders.next()
    if (ACKED.includes(order)) await message!.ack()
  }
  for (let job = 0; job < JOBS; job++) await (await jobs.next()).value!.ack()
  await billing.close()
}

/** Publishes with an idempotency key. Returns the message's offset, which is the same each time. */
async function publishWithKey(broker: RunningBroker): Promise<number> {
  const answer = await fetch(`${broker.httpUrl}/v1/publish`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': 'order-4711' },
    body: JSON.stringify({ topic: 'keyed/http', body: { order: 4711 } }),
  })
  return ((await answer.json()) as { offset: number }).offset
}

/** Publishes three batches of one producer. Returns their offsets, which are the same each time. */
async function publishNatively(broker: RunningBroker): Promise<number[]> {
  const peer = await RawPeer.connect(broker.tcp, 'native')
  const acks = () => peer.of<PubackPacket>(PacketType.PUBACK)
  for (let sequence = 0; sequence < 3; sequence++) {
    const builder = new BatchBuilder('keyed/native', 1)
    builder.append({ timestampDeltaMs: 0, key: null, value: `n${sequence}`, headers: null })
    const stamp = { baseTimestampMs: 1_760_000_000_000, producerId: NATIVE_PRODUCER, producerEpoch: 0 }
    const batch = builder.finish({ ...stamp, firstSequence: sequence }, crc32)
    peer.send({ type: PacketType.PUBLISH, requestId: 10 + sequence, batch })
    await peer.until(() => acks().length > sequence)
  }
  await peer.destroy()
  return acks().map(({ baseOffset }) => baseOffset)
}

/** The broker's stored state, as far as the HTTP API shows it. */
async function answersOf(broker: RunningBroker): Promise<Record<string, unknown>> {
  const topics = STEADY.map((topic) => `/v1/messages?topic=${topic}&limit=1000`)
  const paths = ['/v1/policies', '/v1/sessions', '/v1/subscriptions', ...topics]
  return Object.fromEntries(await Promise.all(paths.map(async (path) => [path, await getJson(broker, path)])))
}

async function getJson(broker: RunningBroker, path: string): Promise<unknown> {
  const answer = await fetch(broker.httpUrl + path)
  if (!answer.ok) throw new Error(`GET ${path} was answered with ${answer.status}: ${await answer.text()}`)
  return answer.json()
}

/**
 * Fields that change over time, and fields that earlier releases do not have. A will is published some seconds after
 * the start, which {@link expectEverything} waits for.
 */
const LEFT_OUT = [
  'connected',
  'closedAt',
  'attached',
  'hasWill',
  'lag',
  'isLagExact',
  'lagSec',
  'unackedSec',
  'position',
  'before',
  'mayChange',
]

function withoutMoment(answer: unknown): unknown {
  return JSON.parse(JSON.stringify(answer), (name, value) => (LEFT_OUT.includes(name) ? undefined : value))
}
