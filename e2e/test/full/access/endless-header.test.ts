import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { embeddedBroker, portOf } from '../../support/processes/embedded-broker.js'

test('an HTTP header without an end is cut off', async () => {
  const broker = await embeddedBroker()
  const socket = connect(portOf(broker.httpUrl!), '127.0.0.1')
  socket.write('GET /version HTTP/1.1\r\n')
  const drip = setInterval(() => socket.write('x'), 500)
  onTestFinished(() => clearInterval(drip))
  const startedMs = performance.now()
  let answer = ''
  socket.on('error', () => undefined).on('data', (chunk: Buffer) => (answer += chunk.toString()))
  await new Promise((resolve) => socket.once('close', resolve))
  expect(answer).toContain('408 Request Timeout')
  if (isLong) expect(performance.now() - startedMs).toBeLessThan(25_000)
})
