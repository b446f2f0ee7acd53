import { once } from 'node:events'
import { connect } from 'node:net'
import { performance } from 'node:perf_hooks'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { HTTP_FIRST_REQUEST_MS_MAX } from '../../../src/limits.js'
import { startTestBroker } from '../../../src/node/testing/test-broker.js'

const REQUEST = 'GET /healthz HTTP/1.1\r\nhost: localhost\r\n\r\n'

test('a stopping broker answers the first request of a connection, and waits for it only briefly', async () => {
  await using broker = await startTestBroker({ http: true, options: { 'shutdown-timeout-ms': '600000' } })
  const open = async () => {
    const socket = connect(Number(new URL(broker.httpUrl!).port), '127.0.0.1')
    await once(socket, 'connect')
    return socket
  }
  const [late, silent, answered] = [await open(), await open(), await open()]
  answered.write(REQUEST)
  await once(answered, 'data')
  const nowMs = performance.now()
  const clock = vi.spyOn(performance, 'now').mockReturnValue(nowMs)
  onTestFinished(() => clock.mockRestore())
  const stopping = broker.stop()
  await once(answered, 'close')
  late.write(REQUEST)
  const answer = await text(late).catch(String)
  clock.mockReturnValue(nowMs + HTTP_FIRST_REQUEST_MS_MAX)
  expect([answer.slice(0, 12), await text(silent)]).toEqual(['HTTP/1.1 503', ''])
  await stopping
})
