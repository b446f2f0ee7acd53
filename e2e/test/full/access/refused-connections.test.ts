import { once } from 'node:events'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { freePort } from '@gomq/test-support'
import { expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { embeddedBroker, portOf } from '../../support/processes/embedded-broker.js'

/** Opens a connection, which ends with the test, and sends the text. */
function send(port: number, text: string): void {
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  onTestFinished(() => void socket.destroy())
  socket.write(text)
}

async function textAt(port: number, path: string): Promise<string> {
  return (await fetch(`http://127.0.0.1:${port}${path}`)).text()
}

test('the history and the metrics show connections that TLS, an origin or a limit has refused', async () => {
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  const [http, mqtt] = [await freePort(), await freePort()]
  const broker = await embeddedBroker({
    ...{ 'tls-cert': cert, 'tls-key': key, 'connections-max': '8' },
    ...{ 'http-plain': `127.0.0.1:${http}`, mqtt: `127.0.0.1:${mqtt}` },
  })
  const historyNames = (option: string) => expect.poll(() => textAt(http, '/v1/clients/history')).toContain(option)

  send(mqtt, '\x10\x00')
  await historyNames('--mqtt-plain')
  await once(connectTls(portOf(broker.url), '127.0.0.1'), 'error')
  await historyNames('--tls-cert')
  const headers = ['Host: 127.0.0.1', 'Connection: Upgrade', 'Upgrade: websocket', 'Origin: https://other.example']
  send(http, ['GET /mqtt HTTP/1.1', ...headers, '', ''].join('\r\n'))
  await historyNames('--websocket-origins')
  for (let device = 0; device < 12; device++) send(mqtt, '')
  await historyNames('--connections-max')
  expect(await textAt(http, '/metrics')).toMatch(/gomq_refusals_total\{code="LIMIT_EXCEEDED"\} [1-9]/)
})
