import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type EmbeddedBroker, startBroker } from '@gomq/broker/node'
import { connect, type GomqClient, type SubscribeOptions } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import mqtt from 'mqtt'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { diskReadsOf } from '../../support/audits/disk-reads.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { sqsClient } from '../../support/clients/sqs.js'
import type { ClusterAnswer } from '../../support/processes/cluster-processes.js'
import { EtcdProcess } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { until } from '../../support/until.js'

/** Messages in each backlog. */
const COUNT = 1_200
/** About the size of the log. */
const LOG_BYTES = 6_500 * COUNT
const PRODUCERS = 20
const HOUR_MS = 3_600_000
const NOTE = 'x'.repeat(450)
const LATE_RETRY = { retry: { delaysMs: [HOUR_MS] } }
const QUIET = { 'log-level': 'silent' }
const SESSION = { clientId: 'device', clean: false, reconnectPeriod: 0 }

/** The settings of each queue, and the options of its nth job. */
const QUEUES: Record<string, readonly [object, (n: number) => object]> = {
  plain: [{}, () => ({})],
  keys: [{}, (n) => ({ key: `account-${(n >> 2) % 40}` })],
  tenants: [{ tenants: {}, retry: { delaysMs: [1] } }, (n) => ({ tenant: `shop-${n % 100}` })],
  failed: [LATE_RETRY, () => ({})],
  'failed-tenants': [{ tenants: {}, ...LATE_RETRY }, (n) => ({ tenant: `shop-${n % 100}` })],
}

let filled: string

beforeAll(async () => {
  filled = mkdtempSync(join(tmpdir(), 'gomq-'))
  await using broker = await brokerIn(filled)
  const device = await mqtt.connectAsync(broker.mqttUrl!, SESSION)
  await device.subscribeAsync('orders', { qos: 1 })
  await device.endAsync()
  await using mq = await connect(broker.url, { clientId: 'reader' })
  await (await mq.subscribe('orders', { name: 'away' })).close()
  await fill([broker.url], Object.keys(QUEUES))
  let seen = 0
  const acks: Promise<unknown>[] = []
  for await (const message of await mq.subscribe('orders', { name: 'gaps', from: 'earliest', ack: 'manual' })) {
    if (seen % 3 !== 0) acks.push(message.ack())
    if (++seen === COUNT) break
  }
  await Promise.all(acks)
  for (const name of ['failed', 'failed-tenants']) await work(mq, name, COUNT, { failsEvery: 3 })
  return () => rmSync(filled, { recursive: true, force: true })
})

interface Reader {
  readonly name: string
  /** Whether the broker starts when the retries and delayed messages are due. */
  readonly isLate?: boolean
  read(mq: GomqClient, broker: EmbeddedBroker): Promise<unknown>
}

const READERS: readonly Reader[] = [
  { name: 'plain jobs', read: (mq) => work(mq, 'plain') },
  { name: 'plain jobs in one slot', read: (mq) => work(mq, 'plain', COUNT, { concurrency: 1 }) },
  { name: 'jobs with keys', read: (mq) => work(mq, 'keys') },
  { name: 'jobs of tenants', read: (mq) => work(mq, 'tenants') },
  { name: 'jobs of tenants that fail once', read: (mq) => work(mq, 'tenants', 2 * COUNT, { failsEvery: 1 }) },
  { name: 'retries', isLate: true, read: (mq) => work(mq, 'failed', COUNT / 3) },
  { name: 'retries of tenants', isLate: true, read: (mq) => work(mq, 'failed-tenants', COUNT / 3) },
  { name: 'a replay', read: (mq) => receive(mq, 'orders', { from: 'earliest' }) },
  { name: 'a durable subscription', read: (mq) => receive(mq, 'orders', { name: 'away' }) },
  {
    name: 'a subscription with small credit',
    read: (mq) => receive(mq, 'orders', { name: 'away', prefetch: { messages: 4 } }),
  },
  { name: 'scattered unacknowledged messages', read: (mq) => receive(mq, 'orders', { name: 'gaps' }, COUNT / 3) },
  { name: 'retained values', read: (mq) => receive(mq, 'state/+', { retained: true }) },
  {
    name: 'retained values with small credit',
    read: (mq) => receive(mq, 'state/+', { retained: true, prefetch: { messages: 2 } }),
  },
  { name: 'delayed messages', isLate: true, read: (mq) => receive(mq, 'reminders', { from: 'earliest' }) },
  { name: 'a kept MQTT session', read: (_, broker) => resumeSession(broker) },
  { name: 'SQS', read: (_, broker) => receiveOverSqs(broker) },
  { name: 'a list of jobs', read: (mq) => take(mq.queue('plain').jobs(), COUNT) },
  { name: 'a list of jobs, newest first', read: (mq) => take(mq.queue('plain').jobs({ order: 'newest' }), COUNT) },
  { name: 'a list of failed jobs', read: (mq) => take(mq.queue('failed').jobs({ states: ['retrying'] }), COUNT / 3) },
  {
    name: 'a search of jobs',
    read: async (_, { httpUrl }) => {
      const answer = await fetch(`${httpUrl}/v1/messages/search?queue=plain&text=order-0&timeoutMs=10000`)
      expect(await answer.text()).toContain('order-0')
    },
  },
  {
    name: 'gomqctl list',
    read: async (_, { url }) => {
      const { stdout } = await gomqctl({ tcp: new URL(url).host }, ['list', 'orders'])
      expect(stdout.trimEnd().split('\n')).toHaveLength(COUNT)
    },
  },
]

test.for(READERS)('after a restart, many messages share a disk read: $name', async ({ isLate, read }) => {
  const dataDir = temporaryDirectory()
  cpSync(filled, dataDir, { recursive: true })
  if (isLate) {
    const { now } = Date
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 2 * HOUR_MS)
    onTestFinished(() => clock.mockRestore())
  }
  // Tenants and delayed messages are read without a client, so the start counts too.
  await expectFewReads(async () => {
    await using broker = await brokerIn(dataDir)
    await using mq = await connect(broker.url, { clientId: 'reader' })
    await read(mq, broker)
  })
})

test('many messages share a disk read for a follower that catches up, and for the jobs of a new leader', async () => {
  const etcd = await EtcdProcess.start()
  onTestFinished(() => etcd[Symbol.asyncDispose]())
  const address = async () => `127.0.0.1:${await freePort()}`
  const member = async (id: string) => {
    const [dataDir, tcp, http, replication] = [temporaryDirectory(), await address(), await address(), await address()]
    const options = { ...QUIET, etcd: etcd.url, 'node-id': id, replication, 'tail-cache-bytes': '1MiB' }
    const start = () => startBroker({ dataDir, tcp, http, options })
    let broker = await start()
    onTestFinished(() => broker.stop())
    return { id, url: broker.url, http, stop: () => broker.stop(), restart: async () => (broker = await start()) }
  }
  const members = await Promise.all(['b1', 'b2', 'b3'].map(member))
  const urls = members.map(({ url }) => url)
  const status = async () =>
    (await (await fetch(`http://${members[0]!.http}/v1/cluster`)).json()) as Partial<ClusterAnswer>
  const settled = () =>
    until('all are in sync', async () => (await status()).brokers?.filter((each) => each.isInSync).length === 3)
  await settled()
  // The first job raises the feature level, which needs all brokers.
  await using producer = await connect(urls)
  await producer.queue('first').add(NOTE)
  await members[2]!.stop()
  await fill(urls, ['plain'])
  await expectFewReads(() => members[2]!.restart().then(settled))
  const { leaderId } = await status()
  await expectFewReads(async () => {
    await members.find(({ id }) => id === leaderId)!.stop()
    await using mq = await connect(urls)
    await work(mq, 'plain')
  })
})

async function expectFewReads(read: () => Promise<unknown>): Promise<void> {
  const reads = await diskReadsOf(read)
  // The smallest backlog has a third of the messages. A start takes up to 150 reads, 50 of them in sequence.
  expect(reads.count).toBeGreaterThan(0)
  expect(reads.count).toBeLessThan(COUNT / 3)
  expect(reads.inSequence).toBeLessThan(COUNT / 6)
  expect(reads.bytes).toBeLessThan(5 * LOG_BYTES)
}

function brokerIn(dataDir: string): Promise<EmbeddedBroker> {
  const options = { ...QUIET, sqs: 'on' }
  return startBroker({ dataDir, http: '127.0.0.1:0', mqtt: '127.0.0.1:0', options })
}

/** Stores each message by itself, between those of the other queues and topics. */
async function fill(urls: string[], queues: readonly string[]): Promise<void> {
  const produce = async (first: number) => {
    await using mq = await connect(urls)
    const adders = queues.map((name) => {
      const [settings, traitsOf] = QUEUES[name]!
      const queue = mq.queue(name, settings)
      return (n: number) => queue.add({ n, note: `order-${n} ${NOTE}` }, traitsOf(n))
    })
    for (let n = first; n < COUNT; n += PRODUCERS)
      await Promise.all([
        ...adders.map((add) => add(n)),
        mq.publish('orders', NOTE),
        mq.publish(`state/${n}`, NOTE, { retain: true }),
        mq.publish('reminders', NOTE, { delayMs: HOUR_MS + ((n * 7919) % COUNT) * 100 }),
      ])
  }
  await Promise.all(Array.from({ length: PRODUCERS }, (_, first) => produce(first)))
}

/** Works until `count` attempts were made. Only first attempts fail. */
async function work(
  mq: GomqClient,
  name: string,
  count = COUNT,
  { failsEvery = 0, concurrency = 20 } = {},
): Promise<void> {
  let attempts = 0
  await using worker = mq.queue<{ n: number }>(name).work(
    async ({ value, attempt }) => {
      attempts++
      if (failsEvery > 0 && attempt === 1 && value.n % failsEvery === 0) throw new Error('not now')
    },
    { concurrency },
  )
  worker.on('failed', () => undefined)
  await until('the jobs have run', async () => attempts >= count)
}

async function receive(mq: GomqClient, filter: string, options: SubscribeOptions, count = COUNT): Promise<void> {
  await take(await mq.subscribe(filter, options), count)
}

async function take(items: AsyncIterable<unknown>, count: number): Promise<void> {
  let taken = 0
  for await (const _ of items) if (++taken === count) break
  expect(taken).toBe(count)
}

async function resumeSession({ mqttUrl }: EmbeddedBroker): Promise<void> {
  let received = 0
  const device = mqtt.connect(mqttUrl!, SESSION).on('message', () => received++)
  await until('the messages have arrived', async () => received === COUNT).finally(() => device.endAsync())
}

async function receiveOverSqs({ httpUrl }: EmbeddedBroker): Promise<void> {
  const sqs = sqsClient({ httpUrl: httpUrl! })
  const asked = { QueueUrl: `${httpUrl}/0/plain`, MaxNumberOfMessages: 3, WaitTimeSeconds: 20, VisibilityTimeout: 3600 }
  for (let left = COUNT; left > 0;) left -= (await sqs.receiveMessage(asked)).Messages!.length
}
