import { gzipSync } from 'node:zlib'
import { connect } from '@gomq/client'
import { MSGPACK_CONTENT_TYPE, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import {
  mqttDoor,
  mqttPacket,
  mqttText,
  nativeDoor,
  RawDoor,
  webSocketDoor,
  webSocketFrame,
  withMqttLength,
} from '../../support/clients/raw-doors.js'
import { SQS_ARGS, sqsClient } from '../../support/clients/sqs.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { WAIT_MS } from '../../support/until.js'

/** How many clients send each input at once. */
const CLIENTS = 6

/** Just below the limits on the bytes of an HTTP body, and of a message. */
const [BODY_BYTES, MESSAGE_BYTES] = [6_000_000, 4_000_000]

/** Sends an input. @returns what the client has heard */
type Input = (broker: BrokerProcess, client: number) => Promise<unknown>

const times = <T>(count: number, make: (i: number) => T) => Array.from({ length: count }, (_, i) => make(i))
const repeated = (part: Buffer, count: number) => Buffer.alloc(part.length * count, part)
const listOf = (item: string, bytes = BODY_BYTES) => `[${`${item},`.repeat(bytes / (item.length + 1))}${item}]`
const deep = () => '['.repeat(BODY_BYTES / 2) + ']'.repeat(BODY_BYTES / 2)
const message = (body: string) => `{"topic":"a","body":${body}}`

async function post(
  { httpUrl }: BrokerProcess,
  path: string,
  body: string | Buffer,
  headers = {},
  method = 'POST',
): Promise<string> {
  const init = { method, body, headers: { 'content-type': 'application/json', ...headers } }
  const answer = await fetch(httpUrl + path, init)
  return `${answer.status} ${(await answer.text()).slice(0, 400)}`
}

const publishing =
  (body: () => string): Input =>
  (broker) =>
    post(broker, '/v1/publish', message(body()))

const toSqs =
  (body: () => string): Input =>
  (broker) =>
    post(broker, '/', `{"Entries":${body()}}`, {
      'content-type': 'application/x-amz-json-1.0',
      authorization: 'any',
      'x-amz-target': 'AmazonSQS.SendMessageBatch',
    })

const toSqsAsForm =
  (form: () => string): Input =>
  (broker) =>
    post(broker, '/', form(), { 'content-type': 'application/x-www-form-urlencoded', authorization: 'any' })

const withPolicy = (name: string) =>
  toSqsAsForm(() => `Action=CreateQueue&QueueName=q&Attribute.Name=${name}&Attribute.Value=${listOf('{}')}`)

const overMqtt =
  (bytes: (client: number) => Buffer): Input =>
  async (broker, client) =>
    (await mqttDoor(broker)).ask(bytes(client))

const subscribe = (filters: readonly string[]) =>
  mqttPacket(0x82, [Buffer.of(0, 1, 0), ...filters.flatMap((filter) => [mqttText(filter), Buffer.of(1)])])

const userProperties = () => withMqttLength([repeated(Buffer.of(38, 0, 0, 0, 0), MESSAGE_BYTES / 5)])

/** A msgpack array of values of one byte each, which can be empty arrays or maps. */
function packedList(tag: number, count: number): Buffer {
  const list = Buffer.alloc(5 + count, tag)
  list.writeUInt32BE(count, list.writeUInt8(0xdd))
  return list
}

const overNative =
  (type: number, field: () => Buffer): Input =>
  async (broker) => {
    const frame = Buffer.concat([Buffer.of(0, 0, 0, 0, 0x92, type), field()])
    frame.writeUInt32LE(frame.length - 4)
    return (await (await nativeDoor(broker)).ask(frame, 'closed')).replaceAll('\0', '')
  }

/** With the answers that are right. Each client may also hear that the others have taken the memory. */
const INPUTS: Record<string, readonly [Input, RegExp]> = {
  'HTTP: deep arrays': [publishing(deep), /^400 .*deeper than/],
  'HTTP: empty objects': [publishing(() => listOf('{}')), /^413 .*elements/],
  'HTTP: zeros': [publishing(() => listOf('0')), /^413 .*elements/],
  'HTTP: empty objects in gzip': [
    (broker) => post(broker, '/v1/publish', gzipSync(message(listOf('{}'))), { 'content-encoding': 'gzip' }),
    /^413 .*elements/,
  ],
  'HTTP: as many arrays as fit, and a long integer': [
    publishing(() => `[12345678901234567890,${listOf('[0]', 4 * 160_000)}]`),
    /^200/,
  ],
  'HTTP: as many objects with other names as fit': [
    publishing(() => `[12345678901234567890,${times(135_000, (i) => `{"k${i}":0}`)}]`),
    /^200/,
  ],
  'HTTP: the largest batch': [
    (broker) => post(broker, '/v1/publish/batch', `{"topic":"a","messages":[${times(65_536, () => '{"body":[]}')}]}`),
    /^200/,
  ],
  'HTTP: half a million headers': [
    (broker) =>
      post(broker, '/v1/publish', message(`1,"headers":{${times(550_000, (i) => `"${i.toString(36)}k":0`)}}`)),
    /^413 .*elements/,
  ],
  'HTTP: a list in place of a position': [
    (broker) => post(broker, '/v1/groups/seek', `{"name":"g","to":${listOf('0', 3_000_000)}}`, {}, 'PUT'),
    /^400 .*is not one of/,
  ],
  'HTTP: chunks of one byte': [
    ({ httpUrl }) => {
      const head = 'POST /v1/publish HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: application/json'
      const chunks = '1\r\n \r\n'.repeat(400_000)
      return new RawDoor(httpUrl).ask(`${head}\r\ntransfer-encoding: chunked\r\n\r\n${chunks}1\r\n1\r\n0\r\n\r\n`)
    },
    /^HTTP\S+ 400/,
  ],
  'HTTP: pipelined requests behind one that waits': [
    ({ httpUrl }) => {
      const take = '{"queue":"q","waitMs":3000}'
      const head = `host: 127.0.0.1\r\ncontent-type: application/json\r\ncontent-length: ${take.length}`
      return new RawDoor(httpUrl).ask(`POST /v1/groups/take HTTP/1.1\r\n${head}\r\n\r\n${take}`.repeat(30_000))
    },
    /^HTTP\S+ 200|closed/,
  ],
  'SQS: deep arrays': [toSqs(deep), /^400 .*deeper than/],
  'SQS: empty objects': [toSqs(() => listOf('{}')), /^4\d\d .*elements/],
  'SQS: empty fields of a form': [toSqsAsForm(() => '&'.repeat(BODY_BYTES)), /^400 .*parameters/],
  'SQS: spaces in a form': [toSqsAsForm(() => `Action=${'+'.repeat(BODY_BYTES)}`), /^400 .*InvalidAction/],
  'SQS: empty objects in a RedrivePolicy': [withPolicy('RedrivePolicy'), /^400 .*Must be JSON/],
  'SQS: empty objects in a RedriveAllowPolicy': [withPolicy('RedriveAllowPolicy'), /^400 .*Must be JSON/],
  'MQTT: 100,000 filters': [overMqtt(() => subscribe(times(100_000, (i) => `devices/${i}/state`))), /filters/],
  'MQTT: as many filters as a client may have': [
    overMqtt((client) => subscribe(times(10_000, (i) => `${client}/${i}/state`))),
    /^\x90/,
  ],
  'MQTT: deep filters': [
    overMqtt((client) => subscribe(times(9_000, (i) => `${client}/${i}${'/a'.repeat(198)}`))),
    /^\x90/,
  ],
  'MQTT: one filter again and again': [overMqtt(() => subscribe(times(10_000, () => 'a'))), /^\x90/],
  'MQTT: many small SUBSCRIBEs': [
    async (broker, client) => {
      // Each client passes the limit of 10,000 filters. Refusals are slow, so only one goes far beyond it.
      const packets = times(client === 0 ? 60_000 : 12_000, (i) => subscribe([`${client}/${i}`]))
      return (await mqttDoor(broker)).ask(Buffer.concat([...packets, Buffer.of(0xe0, 0)]), 'closed')
    },
    /^\x90/,
  ],
  'MQTT: a million filters to leave': [
    overMqtt(() => mqttPacket(0xa2, [Buffer.of(0, 1, 0), repeated(mqttText('a'), 1_300_000)])),
    /filters/,
  ],
  'MQTT: empty user properties': [
    overMqtt(() => mqttPacket(0x32, [mqttText('a'), Buffer.of(0, 1), userProperties()])),
    /user properties/,
  ],
  'WebSocket: 100,000 filters': [
    async (broker) => (await webSocketDoor(broker)).ask(webSocketFrame(subscribe(times(100_000, (i) => `a/${i}`)))),
    /filters|closed/,
  ],
  'WebSocket: fragments of one byte': [
    async (broker) => {
      const fragments = repeated(webSocketFrame(Buffer.of(0), 0), 500_000)
      return (await webSocketDoor(broker)).ask(Buffer.concat([webSocketFrame(Buffer.of(0), 2), fragments]))
    },
    /^\x88|closed/,
  ],
  'native: empty maps in a request': [
    overNative(PacketType.SUBSCRIBE, () => packedList(0x80, MESSAGE_BYTES)),
    /more than \d+ elements/,
  ],
  'native: empty maps in a transaction': [
    overNative(PacketType.TRANSACT, () => packedList(0x80, 999_998)),
    /more than \d+ maps/,
  ],
  'native: empty bytes in a transaction': [
    overNative(PacketType.TRANSACT, () =>
      Buffer.concat([packedList(0, 999_998).subarray(0, 5), repeated(Buffer.of(0xc4, 0), 999_998)]),
    ),
    /more than \d+ maps and binary parts/,
  ],
  'native: the largest bulk, of jobs with their own options': [
    async ({ url }, client) => {
      // The other clients build their bulks in this process, while this one connects.
      await using mq = await connect(url, { connectTimeoutMs: WAIT_MS, publishTimeoutMs: WAIT_MS })
      const jobs = times(20_000, (i) => ({ value: i, tenant: `t${i}`, unique: `u${i}` }))
      return (await mq.queue(`q${client}`).addAll(jobs)).length
    },
    /^20000|memory|limit/,
  ],
  'an import: deep arrays': [
    async (broker) =>
      (await gomqctlProcess(broker, ['log', 'import'], { input: `{"topic":"a","value":${deep()}}\n` })).stderr,
    /line 1/,
  ],
}

function startSmallBroker(): Promise<BrokerProcess> {
  // The heap that Node.js takes in a container of 256 MiB.
  const nodeArgs = ['--max-old-space-size=128']
  return BrokerProcess.start({ nodeArgs, args: ['--memory-bytes', '256MiB', '--mqtt', '127.0.0.1:0', ...SQS_ARGS] })
}

test.for(Object.entries(INPUTS))('%s is answered, and other clients go on', async ([, [input, right]]) => {
  await using broker = await startSmallBroker()
  await using mq = await connect(broker.url)
  const heard = await Promise.all(times(CLIENTS, (client) => input(broker, client).then(String, String)))
  expect(broker.stderr).not.toContain('out of memory')
  const own = heard.map((text) => text.slice(0, 600)).filter((text) => !/all HTTP requests|of all clients/.test(text))
  expect(own).toEqual(times(Math.max(own.length, 1), () => expect.stringMatching(right)))
  await mq.queue('mails').add('hello')
})

test.for([
  ['arrays', 0x90, '[]', MESSAGE_BYTES],
  ['objects', 0x80, '{}', 1_000_000],
] as const)('a stored value of empty %s is read at every door', async ([, tag, text, count]) => {
  await using broker = await startSmallBroker()
  await using mq = await connect(broker.url)
  const [value, json] = [packedList(tag, count), `[${times(count, () => text)}]`]
  const options = { headers: { 'content-type': MSGPACK_CONTENT_TYPE } }
  const device = await connectMqtt(broker.mqttUrl)
  await device.subscribeAsync('trees', { qos: 1 })
  const delivered = new Promise<string>((resolve) => device.once('message', (_, payload) => resolve(String(payload))))
  await mq.publish('trees', value, { qos: 1, ...options })
  const { id } = await mq.queue('trees').add(value, options)
  await mq.queue('forest').add(value, options)
  await mq.publish('zeros', '\0'.repeat(MESSAGE_BYTES), { qos: 1 })
  const get = async (path: string) => (await fetch(broker.httpUrl + path)).text()
  const take = { method: 'POST', body: '{"queue":"trees"}', headers: { 'content-type': 'application/json' } }
  const read = {
    mqtt: await delivered,
    page: await get('/v1/messages?topic=trees'),
    job: await get(`/v1/jobs?id=${id}&exactIntegers=true`),
    take: await (await fetch(`${broker.httpUrl}/v1/groups/take`, take)).text(),
    sqs: (await sqsClient(broker).receiveMessage({ QueueUrl: `${broker.httpUrl}/000000000000/forest` })).Messages![0]!
      .Body!,
  }
  for (const [door, answer] of Object.entries(read))
    expect(answer.includes(json), `${door}: ${answer.slice(0, 200)}`).toBe(true)
  for (const topic of ['trees', 'zeros']) {
    const statuses = await Promise.all(
      times(2 * CLIENTS, async () => {
        const answer = await fetch(`${broker.httpUrl}/v1/messages?topic=${topic}`)
        await answer.arrayBuffer()
        return answer.status
      }),
    )
    expect(
      statuses
        .filter((status) => status !== 429)
        .sort()
        .at(-1),
    ).toBe(200)
  }
  expect(await get('/v1/messages?topic=trees&valueLength=5')).toContain(`"${json.slice(0, 5)}"`)
})

test.for([
  ['a text', `漢${'\0'.repeat(MESSAGE_BYTES)}`],
  ['an object', { text: `漢${'\0'.repeat(MESSAGE_BYTES)}` }],
] as const)('%s that is six times as long in JSON is read by several clients at once', async ([, value]) => {
  await using broker = await startSmallBroker()
  await using mq = await connect(broker.url)
  const json = Buffer.from(JSON.stringify(value))
  const { id } = await mq.queue('q').add(value)
  for (const queue of ['q', 'q', 'sqs', 'sqs']) await mq.queue(queue).add(value)
  await mq.publish('t', value, { qos: 1 })
  await using _ = await mq.queue('writers').work((job) => job.write(value))
  const writer = await mq.queue('writers').add(1)
  await writer.result()
  /** Whether the answer has the value; undefined: other requests have taken the memory. */
  const hasValue = async (path: string, init?: RequestInit) => {
    const answer = await fetch(broker.httpUrl + path, init)
    const chunks: Uint8Array[] = []
    for await (const chunk of answer.body!) {
      chunks.push(chunk)
      if (path.includes('subscribe') && Buffer.from(chunk).includes('"encoding"')) break
    }
    const bytes = Buffer.concat(chunks)
    return bytes.includes('LIMIT_EXCEEDED') ? undefined : bytes.includes(json)
  }
  expect(await (await fetch(`${broker.httpUrl}/v1/jobs/list?queue=q&valueLength=5`)).json()).toMatchObject({
    items: times(3, () => ({ value: expect.stringContaining(typeof value === 'string' ? '漢' : '{"tex') })),
  })
  for (const more of ['', '&exactIntegers=true']) expect(await hasValue(`/v1/jobs/list?queue=q${more}`)).toBe(true)
  for (const path of [`/v1/jobs?id=${id}`, '/v1/subscribe?topic=t&from=earliest', `/v1/jobs/output?id=${writer.id}`]) {
    const heard = await Promise.all(times(CLIENTS, () => hasValue(path)))
    expect(new Set(heard.filter((has) => has !== undefined)), path).toEqual(new Set([true]))
  }
  const take = { method: 'POST', body: '{"queue":"q","max":10}', headers: { 'content-type': 'application/json' } }
  expect(await hasValue('/v1/groups/take', take)).toBe(true)
  // The SDK checks the MD5 of each body.
  const receive = { QueueUrl: `${broker.httpUrl}/000000000000/sqs`, MaxNumberOfMessages: 10 }
  // As in Amazon SQS, an answer may have fewer messages than there are.
  const receiveSome = async () => (await sqsClient(broker).receiveMessage(receive)).Messages?.length ?? 0
  let received = 0
  await expect.poll(async () => (received += await receiveSome())).toBe(2)
})
