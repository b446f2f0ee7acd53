import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import type { IPublishPacket } from 'mqtt'
import { expect, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const broker = sharedBroker({ args: ['--mqtt', '127.0.0.1:0'] })

/** An MQTT.js worker of the group. `answer` gets each message with its attempt, and a function that sends PUBACK. */
async function mqttWorker(
  group: string,
  answer: (text: string, attempt: unknown, done: (code: number) => void) => void,
) {
  const client = await connectMqtt(broker.mqttUrl, {
    protocolVersion: 5,
    customHandleAcks: (_topic, payload, packet: IPublishPacket, done) =>
      answer(payload.toString(), packet.properties?.userProperties?.['gomq-attempt'], done),
  })
  await client.subscribeAsync(`$share/${group}/${group}`, { qos: 2 })
}

test('an error in PUBACK makes a dead letter, after retries if the group asks for them', async () => {
  await using mq = await connect(broker.url)
  const { groups } = admin(mq)
  await groups.set('fails', { filters: ['fails'], maxAttempts: 3, retry: { delaysMs: [0] } })
  const dead = await mq.subscribe('dead/fails')
  const seen: string[] = []
  await mqttWorker('fails', (text, attempt, done) => {
    seen.push(`${text} ${attempt}`)
    done(text === 'mends' && attempt === '2' ? 0 : 0x80)
  })
  await mq.publish('fails', 'dropped')
  await expect.poll(() => groups.get('fails')).toMatchObject({ lag: 0, inWork: 0, dead: 1 })
  expect((await dead.next()).value!.text).toBe('dropped')
  await groups.set('fails', { mqttErrors: 'retry' })
  await mq.publish('fails', 'mends')
  await mq.publish('fails', 'broken')
  const { value: letter } = await dead.next()
  expect([letter!.text, letter!.headers]).toMatchObject([
    'broken',
    { 'dead-cause': 'the MQTT client answered with the reason code 0x80' },
  ])
  const all = ['broken 1', 'broken 2', 'broken 3', 'dropped 1', 'mends 1', 'mends 2']
  await expect.poll(() => seen.toSorted()).toEqual(all)
})

test('a worker of MQTT.js that joins later does all jobs but the one at which the first is stuck', async () => {
  await using mq = await connect(broker.url)
  await admin(mq).groups.set('fair', { filters: ['fair'], ackTimeoutMs: 600_000 })
  await mqttWorker('fair', () => {})
  await Promise.all(Array.from({ length: 12 }, (_, i) => mq.publish('fair', `${i}`)))
  const done: string[] = []
  await mqttWorker('fair', (text, _, answer) => {
    done.push(text)
    answer(0)
  })
  await expect.poll(() => done.length).toBe(11)
})

test('JSON with its content type is an object for those that ask for it, also in a thread', async () => {
  await using mq = await connect(broker.url)
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(file, 'export default ({ value }) => value')
  const [inThread, inFunction, unasked]: [unknown[], unknown[], unknown[]] = [[], [], []]
  const options = { parseJson: true, maxAttempts: 1 }
  const workers = [
    mq.worker('json', { group: 'thread', ...options }, pathToFileURL(file)),
    mq.worker('json', { group: 'function', ...options }, ({ value }) => void inFunction.push(value)),
    mq.worker('json', { group: 'unasked' }, ({ value }) => void unasked.push(value)),
  ] as const
  workers[0].on('completed', ({ result }) => inThread.push(result))
  workers[0].on('dead', ({ error }) => inThread.push(error.message))
  workers[1].on('dead', ({ error }) => inFunction.push(error.message))
  await Promise.all(workers.map(({ ready }) => ready))
  const subscription = await mq.subscribe('json', { parseJson: true })
  const device = await connectMqtt(broker.mqttUrl, { protocolVersion: 5 })
  const sent = [
    ['{"id":7', 'application/json'],
    ['{"id":9007199254740993}', 'application/json'],
    ['[1]', 'Application/CloudEvents+JSON; charset=utf-8'],
    ['{"id":8}', 'application/json-seq'],
  ] as const
  // One at a time, because a group without `orderBy` keeps no order.
  for (const [i, [text, contentType]] of sent.entries()) {
    await device.publishAsync('json', text, { qos: 1, properties: { contentType } })
    await expect.poll(() => Math.min(inThread.length, inFunction.length, unasked.length)).toBeGreaterThan(i)
  }
  const parsed = [expect.stringContaining('is not valid JSON in line 1'), { id: 9007199254740993n }, [1], '{"id":8}']
  expect([inThread, inFunction, unasked]).toEqual([parsed, parsed, sent.map(([text]) => text)])
  await subscription.next()
  expect(Object.getPrototypeOf((await subscription.next()).value!.value)).toBe(Object.prototype)
})

test('a message that is too large for its client fails the attempt, if the group asks for retries', async () => {
  await using mq = await connect(broker.url)
  await admin(mq).groups.set('small', { filters: ['small'], maxAttempts: 1, mqttErrors: 'retry' })
  const client = await connectMqtt(broker.mqttUrl, { protocolVersion: 5, properties: { maximumPacketSize: 200 } })
  await client.subscribeAsync('$share/small/small', { qos: 1 })
  const job = await mq.group('small').add('small', 'x'.repeat(500))
  await expect(job.result()).rejects.toThrow('Maximum Packet Size')
})
