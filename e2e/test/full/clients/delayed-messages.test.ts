import { connect, type GomqClient } from '@gomq/client'
import mqtt from 'mqtt'
import { expect, onTestFinished, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { until } from '../../support/until.js'

const HOUR_MS = 3_600_000

async function clientOf(broker: BrokerProcess): Promise<GomqClient> {
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  return mq
}

/** Collects the messages of `jobs`, with the time at which each arrived. */
async function collect(mq: GomqClient): Promise<{ value: unknown; atMs: number }[]> {
  const messages: { value: unknown; atMs: number }[] = []
  const subscription = await mq.subscribe('jobs')
  void (async () => {
    for await (const message of subscription) {
      messages.push({ value: message.value, atMs: Date.now() })
      await message.ack()
    }
  })().catch(() => {})
  return messages
}

async function http(broker: BrokerProcess, method: string, path: string, body?: object) {
  const headers = { 'content-type': 'application/json' }
  const answer = await fetch(broker.httpUrl + path, { method, ...(body && { headers, body: JSON.stringify(body) }) })
  return { status: answer.status, json: (await answer.json()) as Record<string, unknown> }
}

test('messages with a delay arrive once and never early, from every interface, also over a crash of the broker', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const mq = await clientOf(broker)
  const messages = await collect(mq)
  const startMs = Date.now()
  await mq.publish('jobs', 'client', { delayMs: 2500 })
  await mq.publishAll('jobs', ['all 1', 'all 2'], { deliverAt: new Date(startMs + 2600) })
  await mq.transaction().publish('jobs', 'transaction', { delayMs: 2500 }).publish('other', 1).commit()
  expect((await http(broker, 'POST', '/v1/publish', { topic: 'jobs', body: 'http', delayMs: 2500 })).status).toBe(200)
  const device = await mqtt.connectAsync(broker.mqttUrl)
  await device.publishAsync('$delayed/3/jobs', 'mqtt', { qos: 1 })
  await device.endAsync()
  expect((await gomqctl(broker, ['--topic', 'jobs', '--qos', '1', 'pub', '--delay', '2500ms', 'gomqctl'])).code).toBe(0)
  await broker.kill()
  await broker.restart()
  await until('all have come', async () => messages.length >= 7)
  expect(messages.map(({ value }) => value).sort()).toEqual(
    ['all 1', 'all 2', 'client', 'gomqctl', 'http', 'mqtt', 'transaction'].sort(),
  )
  // The client and the broker use the same clock here.
  for (const { value, atMs } of messages) expect(atMs - startMs, String(value)).toBeGreaterThanOrEqual(2500)
})

test('programs and gomqctl can list delayed messages, cancel them and deliver them now', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const mq = await clientOf(broker)
  const messages = await collect(mq)
  const offsets: number[] = []
  for (const value of ['a', 'b', 'c', 'd', 'e', 'f'])
    offsets.push((await mq.publish('jobs', value, { delayMs: HOUR_MS })).offset)
  const [a, b, c, d, e, f] = offsets as [number, number, number, number, number, number]
  const list = await mq.delayed('jobs').list()
  expect(list.map(({ offset }) => offset)).toEqual(offsets)
  expect(Math.abs(list[0]!.deliverAt.getTime() - Date.now() - HOUR_MS)).toBeLessThan(60_000)
  expect(await mq.delayed('jobs').cancel(a)).toBe(1)
  expect(await mq.delayed('jobs').cancel([a, b])).toBe(1)
  expect(await mq.delayed('jobs').deliverNow(c)).toBe(1)
  await until('c has come', async () => messages.length === 1)

  const page = await http(broker, 'GET', '/v1/delayed?topic=jobs&limit=2')
  expect(page.json).toMatchObject({ items: [{ offset: d }, { offset: e }], next: String(e) })
  expect((await http(broker, 'DELETE', `/v1/delayed?topic=jobs&offset=${d}`)).json).toEqual({ count: 1 })
  expect((await http(broker, 'PUT', `/v1/delayed/deliver?topic=jobs&offset=${d}`)).json).toEqual({ count: 0 })

  expect(await gomqctl(broker, ['delayed', 'deliver', 'jobs', String(e)])).toMatchObject({ code: 0 })
  await until('e has come', async () => messages.length === 2)
  expect((await gomqctl(broker, ['delayed', 'list', 'jobs'])).stdout).toMatch(new RegExp(`^${f}\t`))
  expect(messages.map(({ value }) => value)).toEqual(['c', 'e'])

  const topics = (await http(broker, 'GET', '/v1/topics')).json['items'] as { topic: string }[]
  expect(topics.map(({ topic }) => topic)).toEqual(['jobs'])
  expect((await http(broker, 'GET', '/v1/messages?topic=%24delayed%2Fjobs')).status).toBe(400)
})

test('the broker refuses a wrong delay and says what to write', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const mq = await clientOf(broker)
  await expect(mq.publish('jobs', 1, { delayMs: Number.NaN })).rejects.toThrow(/delayMs is NaN/)
  await expect(mq.publish('jobs', 1, { deliverAt: '2027-03-01T09:00:00' })).rejects.toThrow(/time zone/)
  await expect(mq.publish('jobs', 1, { deliverAt: '2127-03-01T09:00:00Z' })).rejects.toThrow(/ten years/)
  const answer = await http(broker, 'POST', '/v1/publish', { topic: 'jobs', body: 1, deliverAt: 1_800_000_000 })
  expect(answer).toMatchObject({ status: 400, json: { detail: expect.stringMatching(/in seconds/) } })
  const device = await mqtt.connectAsync(broker.mqttUrl, { reconnectPeriod: 0 })
  const closed = new Promise<void>((resolve) => device.once('close', () => resolve()))
  device.publish('$delayed/soon/jobs', 'x', { qos: 1 }, () => {})
  await closed
  const result = await gomqctl(broker, ['--topic', 'jobs', 'pub', '--at', 'tomorrow', 'x'])
  expect(result).toMatchObject({ code: 64, stderr: expect.stringMatching(/write a time such as/) })
})
