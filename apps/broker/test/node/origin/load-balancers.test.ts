import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { PacketType } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { expect, onTestFinished, test } from 'vitest'
import { SignedHeaders } from '../../../src/node/http/access/signed-headers.js'
import { encodeProxyHeader } from '../../../src/node/origin/proxy-header.js'
import { startBroker } from '../../harness/broker-process.js'
import { TcpClient } from '../../harness/tcp-client.js'

const BALANCED = ['--proxy-from', '127.0.0.0/8', '--mqtt', '127.0.0.1:0']
/** CONNECT of MQTT 3.1.1 without a client id. */
const MQTT_CONNECT = Buffer.of(0x10, 12, 0, 4, 77, 81, 84, 84, 4, 2, 0, 60, 0, 0)

/** Connects like a load balancer: sends the PROXY header for a client address, then the client's bytes. */
async function through(port: number, address: string | undefined, ...said: Uint8Array[]): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1' })
  onTestFinished(() => void socket.destroy())
  socket.on('error', () => undefined)
  await once(socket, 'connect')
  const header = address === undefined ? Buffer.alloc(0) : encodeProxyHeader({ address, port: 7 })
  socket.write(Buffer.concat([header, ...said]))
  return socket
}

/** Reads until the broker closes the connection or sends nothing more for half a second. */
async function answerOf(socket: Socket): Promise<string> {
  let text = ''
  socket.on('data', (chunk) => {
    text += chunk.toString('latin1')
  })
  await Promise.race([once(socket, 'close'), sleep(500)])
  return text
}

const request = (path: string, ...headers: string[]) =>
  Buffer.from(`${[`GET ${path} HTTP/1.1`, 'host: localhost', ...headers].join('\r\n')}\r\n\r\n`)

test('a broker without users serves only its own machine, also behind a load balancer on it', async () => {
  const broker = await startBroker(BALANCED)
  const native = async (address: string) => {
    const client = await TcpClient.open(broker.tcp.port)
    client.sendBytes(encodeProxyHeader({ address, port: 7 }))
    client.send(nativeConnectPacket({ clientId: null }))
    return client.queue
  }
  await (await native('127.0.0.1')).take(PacketType.CONNACK)
  expect((await (await native('192.0.2.7')).take(PacketType.DISCONNECT)).code).toBe('AUTH_FAILED')

  const { port } = broker.mqtt!
  expect(await answerOf(await through(port, '::1', MQTT_CONNECT))).toBe('\x20\x02\0\0')
  expect(await answerOf(await through(port, '192.0.2.7', MQTT_CONNECT))).toBe('\x20\x02\0\x05')

  const http = broker.http!.port
  const twice = await answerOf(await through(http, '127.0.0.1', request('/v1/topics'), request('/v1/topics')))
  expect(twice.match(/HTTP\/1.1 200/g)).toHaveLength(2)
  const foreign = await answerOf(await through(http, '192.0.2.7', request('/v1/topics', 'gomq-from: 127.0.0.1')))
  expect(foreign).toMatch(/^HTTP\/1.1 401/)
})

test('a large body after a header arrives completely', async () => {
  const broker = await startBroker(BALANCED)
  const body = JSON.stringify({ topic: 'a', body: 'x'.repeat(3_000_000) })
  const head = `POST /pub HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\n\r\n`
  const socket = await through(broker.http!.port, '127.0.0.1', Buffer.from(head + body))
  const [answer] = (await once(socket, 'data')) as [Buffer]
  expect(answer.toString()).toMatch(/^HTTP\/1.1 20/)
})

test("the limit of connections from one address applies to the client's address", async () => {
  const broker = await startBroker([...BALANCED, '--insecure', '--connections-per-address-max', '1'])
  const open = async (address: string) => answerOf(await through(broker.mqtt!.port, address, MQTT_CONNECT))
  // The broker closes a surplus connection without an answer, so that the client tries again.
  expect([await open('192.0.2.7'), await open('192.0.2.8'), await open('192.0.2.7')]).toEqual([
    ...['\x20\x02\0\0', '\x20\x02\0\0', ''],
  ])
})

test('a load balancer without a header is refused, and a header from any other address is not accepted', async () => {
  const balanced = await startBroker(BALANCED)
  expect(await answerOf(await through(balanced.mqtt!.port, undefined, MQTT_CONNECT))).toBe('')
  const upgrade = ['connection: upgrade', 'upgrade: websocket', 'sec-websocket-protocol: mqtt']
  for (const asked of [request('/healthz'), request('/v1/topics'), request('/mqtt', ...upgrade)]) {
    const socket = await through(balanced.http!.port, undefined, asked)
    let answer = ''
    socket.on('data', (chunk) => (answer += chunk))
    await expect.poll(() => answer).toMatch(/^HTTP\/1.1 40.*PROXY protocol/s)
  }
  const direct = await startBroker(['--proxy-from', '192.0.2.1', '--mqtt', '127.0.0.1:0'])
  expect(await answerOf(await through(direct.mqtt!.port, undefined, MQTT_CONNECT))).toBe('\x20\x02\0\0')
  expect(await answerOf(await through(direct.mqtt!.port, '127.0.0.1', MQTT_CONNECT))).toBe('')
})

test('a broker that forwards a request needs no header, although its address is among those of the load balancers', async () => {
  const secret = 'the secret of the brokers in this test'
  const broker = await startBroker([...BALANCED, '--cluster-secret', secret])
  const asked = { method: 'GET', url: '/v1/topics', headers: {} }
  const answerFor = async (address: string) => {
    const signed = new SignedHeaders(secret).write(asked, 'gomq-client', JSON.stringify({ address, port: 7 }))
    const socket = await through(
      broker.http!.port,
      undefined,
      request(asked.url, `gomq-client: ${signed['gomq-client']}`),
    )
    return String((await once(socket, 'data'))[0])
  }
  expect(await answerFor('127.0.0.1')).toMatch(/^HTTP\/1.1 200/)
  expect(await answerFor('192.0.2.7')).toMatch(/^HTTP\/1.1 401/)
})

test('a health check in HTTP/1.0 needs no Host', async () => {
  const broker = await startBroker(BALANCED)
  const socket = await through(broker.http!.port, '192.0.2.7', Buffer.from('GET /readyz HTTP/1.0\r\n\r\n'))
  expect(String((await once(socket, 'data'))[0])).toMatch(/^HTTP\/1.1 200/)
})
