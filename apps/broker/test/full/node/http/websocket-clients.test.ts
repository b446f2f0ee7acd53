import { once } from 'node:events'
import { request } from 'node:http'
import { connect as connectTcp } from 'node:net'
import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { type ClientOptions, WebSocket } from 'ws'
import type { BrokerProcess } from '../../../../src/node/broker-process.js'
import { startBroker } from '../../../harness/broker-process.js'
import { get } from '../../../harness/http-client.js'
import { MqttTestClient } from '../../../harness/mqtt-client.js'

const MQTT = ['--mqtt', '127.0.0.1:0']
/** CONNECT of MQTT 3.1.1 without a client id. */
const CONNECT = Buffer.of(0x10, 12, 0, 4, 77, 81, 84, 84, 4, 2, 0, 60, 0, 0)
const CONNACK = Buffer.of(0x20, 2, 0, 0)

const connect = (broker: BrokerProcess, options = {}) =>
  MqttTestClient.connect({ mqtt: broker.http }, { protocol: 'ws', path: '/mqtt', ...options })

/** Opens a WebSocket. If the broker refuses it, returns the HTTP status. */
async function open(
  broker: Pick<BrokerProcess, 'http'>,
  options: ClientOptions = {},
  subprotocol = 'mqtt',
): Promise<WebSocket | number> {
  const socket = new WebSocket(`ws://127.0.0.1:${broker.http!.port}/mqtt`, subprotocol, options)
  onTestFinished(() => socket.terminate())
  return new Promise((resolve) => {
    socket.on('error', () => undefined)
    socket.once('open', () => resolve(socket))
    socket.once('unexpected-response', (_, answer) => resolve(answer.statusCode!))
  })
}

test('MQTT.js exchanges messages over WebSocket and over TCP, also large ones', async () => {
  const broker = await startBroker(MQTT)
  const [web, device] = [await connect(broker, { path: '/' }), await MqttTestClient.connect(broker)]
  await web.client.subscribeAsync('a', { qos: 2 })
  await device.client.subscribeAsync('b', { qos: 1 })
  const sent = ['', 'x', 'y'.repeat(3_000_000), 'z']
  for (const text of sent) await device.client.publishAsync('a', text, { qos: 2 })
  for (const text of sent) await web.client.publishAsync('b', text, { qos: 1 })
  expect([await web.texts(4), await device.texts(4)]).toEqual([sent, sent])
  await broker.stop()
  expect(web.client.connected).toBe(false)
})

test("web pages of the broker's own origin and of configured origins may connect", async () => {
  const lines: string[] = []
  const log = pino({}, { write: (line) => void lines.push(line) })
  const broker = await startBroker([...MQTT, '--websocket-origins', 'https://app.example'], undefined, log)
  const own = `127.0.0.1:${broker.http!.port}`
  // Paho for Python always sends an https origin, even over plain HTTP.
  for (const origin of [`http://${own}`, `https://${own}`, 'https://app.example'])
    expect(await open(broker, { origin })).toBeInstanceOf(WebSocket)
  for (const origin of ['https://evil.example', 'null']) expect(await open(broker, { origin })).toBe(403)
  expect(lines.join('')).toMatch(/https:\/\/evil.example .*--websocket-origins/)
  expect(await open(broker, { headers: { host: 'rebound.example' } })).toBe(403)
})

test('[MQTT-6.0.0-2, MQTT-6.0.0-4] the broker selects the subprotocol mqtt, and a packet may be split over several frames', async () => {
  const broker = await startBroker(MQTT)
  const socket = (await open(broker)) as WebSocket
  expect(socket.protocol).toBe('mqtt')
  socket.send(CONNECT.subarray(0, 5))
  socket.send(CONNECT.subarray(5))
  expect(await once(socket, 'message')).toEqual([CONNACK, true])
})

test('a frame may contain the packets of several messages, however large it is', async () => {
  const broker = await startBroker([...MQTT, '--message-bytes-max', '1MiB'])
  const socket = (await open(broker)) as WebSocket
  socket.send(CONNECT)
  await once(socket, 'message')
  const topic = Buffer.of(0, 1, 97)
  const payload = Buffer.alloc(1_000_000)
  const length = topic.length + payload.length
  const packet = Buffer.concat([
    Buffer.of(0x30, (length & 0x7f) | 0x80, ((length >> 7) & 0x7f) | 0x80, length >> 14),
    topic,
    payload,
  ])
  socket.send(Buffer.concat([...Array.from({ length: 8 }, () => packet), Buffer.of(0xc0, 0)]))
  expect(await once(socket, 'message')).toEqual([Buffer.of(0xd0, 0), true])
})

test('[MQTT-6.0.0-1] anything but MQTT is refused: another subprotocol, text, a first message without end', async () => {
  const broker = await startBroker(MQTT)
  expect(await open(broker, {}, 'chat')).toBe(400)
  const speaking = (await open(broker)) as WebSocket
  speaking.send(CONNECT)
  expect(await once(speaking, 'message')).toEqual([CONNACK, true])
  const writing = (await open(broker)) as WebSocket
  let answers = 0
  writing.on('message', () => answers++)
  writing.send(CONNECT.toString('latin1'))
  await once(writing, 'close')
  expect(answers).toBe(0)
  const endless = (await open(broker)) as WebSocket
  endless.send(Buffer.alloc(1_000_000), { fin: false })
  await once(endless, 'close')
})

test('a client whose incomplete message takes too much memory, together with those of others, is closed', async () => {
  const broker = await startBroker([...MQTT, '--memory-bytes', '192MiB'])
  const connected = async () => {
    const socket = (await open(broker)) as WebSocket
    socket.send(CONNECT)
    await once(socket, 'message')
    return socket
  }
  // The limit is 3 MiB. The answer to the ping shows that the broker has read the bytes before it.
  const isKept = (socket: WebSocket) => {
    socket.send(Buffer.alloc(2_000_000), { fin: false })
    socket.ping()
    return new Promise((resolve) => socket.once('pong', () => resolve(true)).once('close', () => resolve(false)))
  }
  const [first, second, small] = [await connected(), await connected(), await connected()]
  expect([await isKept(first), await isKept(second)]).toEqual([true, false])
  small.send(Buffer.of(0xc0, 0))
  expect(await once(small, 'message')).toEqual([Buffer.of(0xd0, 0), true])
  first.terminate()
  await expect.poll(async () => isKept(await connected())).toBe(true)
})

test('a request for another protocol is answered in HTTP/1.1, with its body', async () => {
  const broker = await startBroker(MQTT)
  const headers = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABk' }
  const { port } = broker.http!
  const body = JSON.stringify({ topic: 'a', body: 'x'.repeat(200_000) })
  const options = { port, path: '/pub', method: 'POST', headers: { ...headers, 'content-type': 'application/json' } }
  const [answer] = (await once(request(options).end(body), 'response')) as [{ statusCode: number; resume(): void }]
  answer.resume()
  expect(answer.statusCode).toBeLessThan(300)
  const off = await startBroker()
  expect(await open(off)).toBe(404)
})

test('a connection that breaks during the request does not keep the place of a client', async () => {
  const broker = await startBroker([...MQTT, '--connections-max', '1'])
  const upgrade = 'GET /mqtt HTTP/1.1\r\nhost: localhost\r\nconnection: upgrade\r\nupgrade: websocket\r\n'
  const handshake = `sec-websocket-version: 13\r\nsec-websocket-key: ${'A'.repeat(22)}==\r\nsec-websocket-protocol: mqtt\r\n`
  for (const headers of [upgrade, upgrade + handshake]) {
    const socket = connectTcp(broker.http!.port, '127.0.0.1')
    await new Promise((resolve) => socket.write(`${headers}\r\n`, resolve))
    await once(socket.resetAndDestroy(), 'close')
  }
  await expect.poll(() => connect(broker).catch(() => undefined)).toBeDefined()
  await expect(connect(broker)).rejects.toThrow()
})

test('clients count towards --connections-max, and leave all HTTP connections to requests', async () => {
  const broker = await startBroker([...MQTT, '--connections-max', '70', '--http-connections-max', '64'])
  const clients: MqttTestClient[] = []
  while (clients.length < 70) clients.push(await connect(broker))
  await expect(connect(broker)).rejects.toThrow()
  expect((await get(broker, '/healthz')).status).toBe(200)

  for (const { client } of clients) client.end(true)
  const isFullAtItsOwnLimit = async () => {
    const silent = Array.from({ length: 64 }, () => connectTcp(broker.http!.port, '127.0.0.1'))
    await Promise.allSettled(
      silent.map((socket) =>
        once(
          socket.on('error', () => undefined),
          'connect',
        ),
      ),
    )
    const answer = await get(broker, '/healthz').catch(() => undefined)
    for (const socket of silent) socket.destroy()
    return answer === undefined
  }
  await expect.poll(isFullAtItsOwnLimit).toBe(true)
})
