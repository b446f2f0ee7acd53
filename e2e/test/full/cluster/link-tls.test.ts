import { once } from 'node:events'
import { connect } from 'node:net'
import { ClientLinks, TcpTransport } from '@gomq/cluster/node'
import type { TlsCredentials } from '@gomq/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'

function newCredentials(): TlsCredentials {
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  return { ca: pem(authority.ca), cert: pem(cert), key: pem(key) }
}

function sharedWith(credentials: TlsCredentials) {
  return { cluster: 'c', secret: 's', tls: { mode: 'only' as const, credentials: () => credentials } }
}

async function listening(credentials: TlsCredentials, handshakeTimeoutMs: number) {
  const refused: string[] = []
  const transport = new TcpTransport({
    ...sharedWith(credentials),
    listen: { host: '127.0.0.1', port: 0 },
    handshakeTimeoutMs,
    onRefused: (_, reason) => void refused.push(reason),
  })
  onTestFinished(() => transport.close())
  await transport.listen(() => expect.unreachable())
  transport.takeClients((socket) => socket.end('taken'))
  return { port: transport.port, refused }
}

test('the next link uses renewed certificates, at both ends', async () => {
  const ofLeader = newCredentials()
  const ofFollower = { ...ofLeader }
  const { port } = await listening(ofLeader, 60_000)
  const links = new ClientLinks(sharedWith(ofFollower))
  const answer = async () => String(await once(await links.open(() => `127.0.0.1:${port}`), 'data'))
  await expect.poll(answer).toBe('taken')
  Object.assign(ofLeader, newCredentials())
  await expect(answer()).rejects.toThrow()
  Object.assign(ofFollower, ofLeader)
  await expect.poll(answer).toBe('taken')
})

test('a connection that stops within its TLS handshake is closed', async () => {
  const { port, refused } = await listening(newCredentials(), 500)
  const socket = connect(port, '127.0.0.1').on('error', () => undefined)
  socket.resume().write(Uint8Array.of(0x16))
  await expect.poll(() => socket.closed).toBe(true)
  await expect.poll(() => refused).toHaveLength(1)
})
