import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { clientErrorHandler } from '../../../../src/node/http/access/malformed-requests.js'
import { startBroker } from '../../../harness/broker-process.js'
import { publish } from '../../../harness/http-client.js'

/** Sends bytes unchanged and reads until the broker closes the connection. */
async function exchange(port: number, text: string): Promise<{ status: number; head: string; problem: object }> {
  const socket = connect(port, '127.0.0.1')
  let answer = ''
  socket.on('data', (chunk: Buffer) => (answer += chunk.toString()))
  socket.write(text)
  await once(socket, 'close')
  const [head = '', body = ''] = answer.split('\r\n\r\n')
  return { status: Number(head.split(' ')[1]), head, problem: JSON.parse(body) as object }
}

test.each([
  [
    'a raw character beyond ASCII',
    'GET /messages?topic=ü HTTP/1.1\r\nHost: localhost\r\n\r\n',
    400,
    'percent-encoded, as in %C3%BC',
  ],
  ['a raw space in the address', 'GET /messages?topic=a b HTTP/1.1\r\nHost: localhost\r\n\r\n', 400, 'is a space'],
  ['what is no HTTP', 'hello\r\n\r\n', 400, 'not a valid HTTP request'],
  [
    'too many headers',
    `GET /version HTTP/1.1\r\nHost: localhost\r\nx: ${'x'.repeat(20_000)}\r\n\r\n`,
    431,
    'more than 16384 bytes',
  ],
  ['an origin and no Host', 'GET /version HTTP/1.0\r\nOrigin: http://a\r\n\r\n', 400, 'Host is missing'],
  ['no Host', 'GET /version HTTP/1.1\r\nConnection: close\r\n\r\n', 400, 'Host is missing'],
  ['CONNECT', 'CONNECT a:1 HTTP/1.1\r\nHost: localhost\r\n\r\n', 405, 'CONNECT is for proxies'],
  [
    'an unknown expectation',
    'GET /version HTTP/1.1\r\nHost: localhost\r\nExpect: x\r\nConnection: close\r\n\r\n',
    417,
    'leave it out',
  ],
])('%s is answered with a problem document', async (_, text, status, detail) => {
  const broker = await startBroker()
  const answer = await exchange(broker.http!.port, text)
  expect(answer).toMatchObject({
    status,
    problem: { status, code: 'INVALID_ARGUMENT', detail: expect.stringContaining(detail) },
  })
  expect(answer.head.toLowerCase()).toContain('content-type: application/problem+json')
})

test.each([
  ['close', ['200']],
  ['keep-alive', ['200', '400']],
])('a request that is carried out gets its own answer, also if other bytes follow it: %s', async (how, statuses) => {
  const broker = await startBroker()
  await publish(broker, { topic: 'mails', body: 'hello' })
  const socket = connect(broker.http!.port, '127.0.0.1')
  let answers = ''
  socket.on('data', (chunk: Buffer) => (answers += chunk.toString()))
  socket.write(`DELETE /v1/topics?topic=mails HTTP/1.1\r\nHost: localhost\r\nConnection: ${how}\r\n\r\n{}`)
  await once(socket, 'close')
  expect([...answers.matchAll(/HTTP\/1.1 (\d+)/g)].map(([, status]) => status)).toEqual(statuses)
})

test.each([
  ['a request that is answered at once', 'GET /now HTTP/1.1\r\nhost: a\r\n\r\n', ['200', '200']],
  ['a request that is answered later', 'GET /later HTTP/1.1\r\nhost: a\r\n\r\n', ['200', '200']],
  ['half a request', 'GET /now HTTP/1.1\r\n', ['408']],
])('%s, sent while the broker is blocked beyond the time for headers', async (_, text, statuses) => {
  const server = createServer({ headersTimeout: 1000, connectionsCheckingInterval: 5 }, ({ url }, response) =>
    url === '/now' ? response.end() : setTimeout(() => response.end(), 20),
  )
  server.on('clientError', clientErrorHandler(1000))
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  await Promise.all([once(server, 'connection'), once(socket, 'connect')])
  socket.write(text)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100)
  let answers = ''
  socket.on('error', () => undefined).on('data', (chunk) => (answers += chunk))
  // A second request shows whether the connection has stayed open.
  socket.once('data', () => socket.write('GET /now HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n'))
  await new Promise((resolve) => socket.once('close', resolve))
  expect(answers.match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(statuses)
})
