import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { limitPipelining } from '../../../../src/node/http/access/pipelined-requests.js'

/** A server that lets two requests wait behind others, and answers only when the test says so. */
async function limitedServer() {
  const seen = { responses: [] as ServerResponse[], closed: 0 }
  const server = createServer((_, response) => void seen.responses.push(response)).listen(0, '127.0.0.1')
  limitPipelining(server, 2, () => seen.closed++)
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server, 'listening')
  const send = async (count: number) => {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {})
    const expected = seen.responses.length + count
    socket.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n'.repeat(count))
    await expect.poll(() => seen.responses.length, { timeout: 10_000 }).toBe(expected)
  }
  return { seen, send }
}

test('the limit counts the waiting requests of all connections, and not the first request of each', async () => {
  const { seen, send } = await limitedServer()
  for (const count of [2, 2, 1]) await send(count)
  expect(seen.closed).toBe(0)
  await send(2)
  expect(seen.closed).toBe(1)
})

test.each(['is answered', 'loses its connection'])('a request that %s frees capacity', async (end) => {
  const { seen, send } = await limitedServer()
  await send(3)
  const socket = seen.responses[0]!.socket!
  if (end === 'is answered') for (const response of seen.responses) await once(response.end(), 'close')
  else await once(socket.destroy(), 'close')
  await send(3)
  expect(seen.closed).toBe(0)
  await send(2)
  expect(seen.closed).toBe(1)
})
