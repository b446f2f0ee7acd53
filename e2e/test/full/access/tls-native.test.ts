import { once } from 'node:events'
import { copyFileSync, readFileSync } from 'node:fs'
import { connect as connectTcp } from 'node:net'
import { connect as connectTls, type SecureVersion } from 'node:tls'
import { type ConnectOptions, connect, type GomqClient } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, onTestFinished, test, vi } from 'vitest'
import { CertificateAuthority, type CertificateRequest, pem } from '../../support/clients/certificates.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { embeddedBroker, portOf } from '../../support/processes/embedded-broker.js'

function authority(name?: string): CertificateAuthority {
  const made = new CertificateAuthority(name)
  onTestFinished(() => made[Symbol.dispose]())
  return made
}

/** Connects a client that is closed when the test ends. */
async function join(url: string, options: ConnectOptions = {}): Promise<GomqClient> {
  const client = await connect(url, options)
  onTestFinished(() => client.close())
  return client
}

test.each(['127.0.0.1', '[::1]', 'localhost'])('clients speak TLS with a broker at %s', async (host) => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const endpoint = host === '[::1]' ? '[::1]:0' : '127.0.0.1:0'
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, tcp: endpoint })
  const client = await join(`gomqs://${host}:${portOf(broker.url)}`, { tls: { ca: pem(trusted.ca) } })
  const messages = await client.subscribe('large')
  await client.publish('large', 'x'.repeat(1_000_000), { qos: 1 })
  for await (const message of messages) {
    expect(message.value).toHaveLength(1_000_000)
    break
  }
})

test.each<[string, CertificateRequest, RegExp]>([
  [
    'has expired',
    { fromDays: -3, untilDays: -2 },
    /certificate that has expired: that of "broker" was valid until \d{4}-.*Z, and it is \d{4}-.*Z here/,
  ],
  ['is not valid yet', { fromDays: 2, untilDays: 3 }, /is not valid yet: that of "broker" is from \d{4}-.*Z on/],
  ['is for another host', { hosts: ['mq.example'] }, /a certificate for mq\.example, and not for 127\.0\.0\.1/],
  ['is for clients', { purpose: 'clientAuth' }, /"broker" that is not made for servers/],
])('a client names a certificate that %s', async (_, request, message) => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker', request)
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key })
  await expect(connect(broker.url, { tls: { ca: pem(trusted.ca) } })).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringMatching(message),
  })
})

test('a client that does not trust a certificate names the authority that signed it and the authorities that it trusts', async () => {
  const { cert, key } = authority('Their CA').issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key })
  await expect(connect(broker.url, { tls: { ca: pem(authority('My CA').ca) } })).rejects.toThrow(
    /"broker" that "Their CA" has signed \(valid until .*\); trusted here: "My CA"/,
  )
})

test('with --tls-ca the broker accepts only clients with a certificate of that authority, and tells others the reason', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, 'tls-ca': trusted.ca })
  const url = broker.url
  const ca = pem(trusted.ca)
  const withCertificate = (files: { cert: string; key: string }): ConnectOptions => ({
    tls: { ca, cert: pem(files.cert), key: pem(files.key) },
  })
  const client = await join(url, withCertificate(trusted.issue('client')))
  await client.publish('a', 'b', { qos: 1 })

  const refused = async (options: ConnectOptions, message: RegExp) =>
    expect(connect(url, options)).rejects.toMatchObject({
      code: 'AUTH_FAILED',
      message: expect.stringMatching(message),
    })
  await refused({ tls: { ca } }, /this client shows no certificate/)
  await refused(withCertificate(authority('Other CA').issue('client')), /that "Other CA" has signed/)
  await refused(withCertificate(trusted.issue('old', { fromDays: -3, untilDays: -2 })), /has expired/)
  await client.publish('a', 'c', { qos: 1 })
})

test('a client without TLS learns that the port needs TLS, and a client with TLS that the port has none', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const plainPort = await freePort()
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, 'tcp-plain': `127.0.0.1:${plainPort}` })
  await expect(connect(`gomq://127.0.0.1:${portOf(broker.url)}`)).rejects.toThrow('use gomqs:// instead of gomq://')
  await expect(connect(`gomqs://127.0.0.1:${plainPort}`)).rejects.toThrow('use gomq:// instead of gomqs://')
  const client = await join(`gomq://127.0.0.1:${plainPort}`)
  await client.publish('a', 'b', { qos: 1 })
})

test('a client beyond --connections-max learns the reason over TLS, and can connect when another client has left', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, 'connections-max': '2' })
  const url = broker.url
  const options = { tls: { ca: pem(trusted.ca) } }
  const [first] = [await join(url, options), await join(url, options)]
  await expect(connect(url, options)).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
  await first.close()
  await vi.waitFor(() => join(url, options), { timeout: 60_000, interval: 100 })
})

test('every port refuses versions before TLS 1.2', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key, mqtt: '127.0.0.1:0' })
  const speak = async (url: string, maxVersion: SecureVersion) => {
    // OpenSSL offers old versions only with these options.
    const old = { minVersion: 'TLSv1', ciphers: 'DEFAULT:@SECLEVEL=0' } as const
    const socket = connectTls({ ...old, maxVersion, host: '127.0.0.1', port: portOf(url), ca: pem(trusted.ca) })
    onTestFinished(() => void socket.destroy())
    await once(socket, 'secureConnect')
    return socket.getProtocol()
  }
  for (const url of [broker.url, broker.httpUrl!, broker.mqttUrl!]) {
    await expect(speak(url, 'TLSv1.1')).rejects.toThrow(/protocol version/)
    expect(await speak(url, 'TLSv1.2')).toBe('TLSv1.2')
    expect(await speak(url, 'TLSv1.3')).toBe('TLSv1.3')
  }
})

test('the broker closes an unfinished TLS handshake after 10 seconds, and goes on serving other clients', async () => {
  const trusted = authority()
  const { cert, key } = trusted.issue('broker')
  const broker = await embeddedBroker({ 'tls-cert': cert, 'tls-key': key })
  const beginnings = [Buffer.alloc(0), Buffer.of(0x16), Buffer.of(0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3)]
  const startMs = performance.now()
  const ends = beginnings.map(async (bytes) => {
    const socket = connectTcp(portOf(broker.url), '127.0.0.1')
    socket.on('error', () => undefined)
    if (bytes.length > 0) socket.write(bytes)
    socket.resume()
    await once(socket, 'close')
    return performance.now() - startMs
  })
  const client = await join(broker.url, { tls: { ca: pem(trusted.ca) } })
  await client.publish('a', 'b', { qos: 1 })
  for (const end of ends) expect(await end).toBeGreaterThan(9_000)
})

test('the broker loads a new certificate without dropping a connection, and refuses one that does not fit its key', async () => {
  const [first, second] = [authority('First CA'), authority('Second CA')]
  const { cert, key } = first.issue('broker')
  const next = second.issue('broker')
  await using broker = await BrokerProcess.start({ args: ['--tls-cert', cert, '--tls-key', key] })
  const { url } = broker
  const renew = async (said: string) => {
    process.kill(broker.pid, 'SIGHUP')
    await expect.poll(() => broker.stderr).toContain(said)
  }
  const [trustsFirst, trustsSecond] = [first, second].map(({ ca }) => ({ tls: { ca: pem(ca) } }))
  const client = await join(url, trustsFirst)
  const disconnects: unknown[] = []
  client.on('disconnected', (error) => disconnects.push(error))

  copyFileSync(next.cert, cert)
  await renew('those from before stay in use')
  await join(url, trustsFirst)
  copyFileSync(next.key, key)
  await renew('new certificates are in use')
  await join(url, trustsSecond)
  await expect(connect(url, trustsFirst)).rejects.toThrow('"Second CA" has signed')

  await client.publish('a', 'b', { qos: 1 })
  expect(disconnects).toEqual([])
  expect(readFileSync(cert)).toEqual(readFileSync(next.cert))
})

test('a client refuses certificates for an address without TLS before it connects', async () => {
  await expect(connect('gomq://127.0.0.1:1', { tls: { ca: pem(authority().ca) } })).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining('begin it with gomqs://'),
  })
})
