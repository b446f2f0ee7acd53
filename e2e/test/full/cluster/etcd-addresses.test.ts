import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { createServer, type TLSSocket } from 'node:tls'
import { EtcdCoordinator } from '@gomq/cluster/node'
import { expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'

/**
 * Connects an etcd client via `host` to a TLS server that has a certificate for `hosts` and closes the connection.
 * Returns the server name (SNI) that the server saw, and the client's error.
 */
async function ask(host: string, hosts: readonly string[]): Promise<{ name?: unknown; trouble: string | undefined }> {
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('etcd', { hosts })
  const server = createServer({ cert: readFileSync(cert), key: readFileSync(key), ALPNProtocols: ['h2'] })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  let name: unknown
  server.on('secureConnection', (socket: TLSSocket) => {
    name = socket.servername
    socket.destroy()
  })
  const endpoints = [`https://${host}:${(server.address() as AddressInfo).port}`]
  const coordinator = new EtcdCoordinator({ endpoints, cluster: 'c', tls: { ca: readFileSync(authority.ca) } })
  await expect(coordinator.read()).rejects.toThrow()
  await coordinator.close()
  return { name, trouble: coordinator.error }
}

test('the broker sends etcd a server name only if the endpoint has one', async () => {
  expect(await ask('localhost', ['localhost'])).toMatchObject({ name: 'localhost' })
  expect(await ask('127.0.0.1', ['127.0.0.1'])).toMatchObject({ name: false })
})

test('the certificate of etcd must be for the address of the endpoint', async () => {
  const { trouble } = await ask('127.0.0.1', ['127.0.0.2', 'localhost'])
  expect(trouble).toMatch(/127\.0\.0\.1 is not in the cert/)
  expect((await ask('127.0.0.1', ['127.0.0.1'])).trouble).not.toMatch(/cert/)
})
