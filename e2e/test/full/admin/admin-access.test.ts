import { once } from 'node:events'
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { startBroker } from '@gomq/broker/node'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { freePort } from '@gomq/test-support'
import { expect, onTestFinished, test } from 'vitest'
import { allOf } from '../../support/clients/all-of.js'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'
import { ROOT } from '../../support/clients/users.js'
import { embeddedBroker, portOf } from '../../support/processes/embedded-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const AS_ROOT = { username: ROOT.name, password: ROOT.password }
const ROOT_SETTINGS = { password: ROOT.password, administer: ['#'] }
const BEHIND_BALANCER = { 'proxy-from': '127.0.0.1', insecure: 'true' }

const refusal = (code: string, words: string) => ({ code, message: expect.stringContaining(words) })

/** Starts a load balancer on loopback that tells the broker that each client has this address. Returns its URL. */
async function balancer(url: string, client: string): Promise<string> {
  const server = createServer((socket) => {
    const broker = connectTcp(portOf(url), '127.0.0.1')
    broker.write(`PROXY TCP4 ${client} 127.0.0.1 40000 9000\r\n`)
    for (const each of [socket, broker]) each.on('error', () => undefined)
    socket.pipe(broker).pipe(socket)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `gomq://127.0.0.1:${(server.address() as AddressInfo).port}`
}

test('a client lends its login, and has only its own permissions', async () => {
  const { url, httpUrl } = await embeddedBroker()
  await admin(url).users.add(ROOT.name, ROOT_SETTINGS)
  await expect(admin(url).cluster.get()).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  const root = admin(url.replace('//', `//root:${encodeURIComponent(ROOT.password)}@`))
  await root.roles.set('readers', { subscribe: ['orders'] })
  const { password } = await root.users.add('ann')
  await root.users.change('ann', { roles: ['readers'] })
  await using mq = await connect(url, { username: 'ann', password: password! })
  expect(await allOf(admin(mq).users.list())).toMatchObject([{ name: 'ann' }])
  expect(await allOf(admin(mq).roles.list())).toMatchObject([{ name: 'readers' }])
  await expect(admin(mq).policies.set('orders', {})).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
  const { token } = await root.tokens.add('ci')
  expect(await allOf(admin(httpUrl!, { token }).tokens.list())).toMatchObject([{ name: 'ci' }])
  await root.tokens.revoke('ci')
  await expect(admin(url, { token }).cluster.get()).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  await root.roles.delete('readers')
  expect(await root.users.delete('ann')).toMatchObject({ name: 'ann' })
})

test('a certificate logs in, and the address without TLS does not open what needs TLS', async () => {
  using authority = new CertificateAuthority()
  const [own, ops] = [authority.issue('broker'), authority.issue('ops')]
  const plain = `127.0.0.1:${await freePort()}`
  const { url, httpUrl } = await embeddedBroker({
    ...{ 'tls-cert': own.cert, 'tls-key': own.key, 'tls-ca': authority.ca, 'tcp-plain': plain },
  })
  const tls = { ca: pem(authority.ca), cert: pem(ops.cert), key: pem(ops.key) }
  await admin(url, { tls }).users.add(ROOT.name, ROOT_SETTINGS)
  await admin(httpUrl!, { tls, ...AS_ROOT }).users.add('ops', { login: 'certificate', administer: ['#'] })
  await using mq = await connect(url, { tls })
  expect(await admin(mq).groups.set('billing', { filters: ['orders'] })).toMatchObject({
    changedBy: expect.stringMatching(/^ops /),
  })
  const ask = (...args: Parameters<typeof admin>) => admin(...args).cluster.get()
  await expect(ask(url, { tls: { ca: tls.ca } })).rejects.toMatchObject(refusal('AUTH_FAILED', '--tls-ca'))
  await expect(ask(url)).rejects.toMatchObject(refusal('UNAVAILABLE', 'certificate'))
  await expect(ask(url.replace('gomqs', 'gomq'))).rejects.toMatchObject(refusal('PROTOCOL_ERROR', 'gomqs://'))
  await expect(ask(plain)).rejects.toMatchObject(refusal('NOT_AUTHORIZED', '--http-plain'))
})

test('with HTTP turned off there is no admin API', async () => {
  await using broker = await startBroker({ dataDir: temporaryDirectory(), http: 'off' })
  await expect(admin(broker.url).cluster.get()).rejects.toMatchObject(refusal('NOT_AUTHORIZED', '--http off'))
})

test('an embedded broker without an HTTP address is administered only from its machine', async () => {
  const options = { ...BEHIND_BALANCER, 'log-level': 'silent' }
  await using broker = await startBroker({ dataDir: temporaryDirectory(), options })
  await admin(await balancer(broker.url, '127.0.0.1')).users.add(ROOT.name, ROOT_SETTINGS)
  const remote = admin(await balancer(broker.url, '192.0.2.7'), AS_ROOT)
  await expect(remote.cluster.get()).rejects.toMatchObject(refusal('NOT_AUTHORIZED', 'no HTTP address'))
})

test('while HTTP is on loopback, another machine is served only if every client must log in', async () => {
  const { url } = await embeddedBroker(BEHIND_BALANCER)
  const [local, remote] = [await balancer(url, '127.0.0.1'), await balancer(url, '192.0.2.7')]
  await using mq = await connect(remote)
  await expect(admin(mq).topics.delete('orders')).rejects.toMatchObject(refusal('NOT_AUTHORIZED', 'has no users'))
  await admin(local).users.add(ROOT.name, { ...ROOT_SETTINGS, keepAnonymous: true })
  await expect(admin(remote).cluster.get()).rejects.toMatchObject(refusal('NOT_AUTHORIZED', 'user anonymous'))
  await admin(local, AS_ROOT).users.delete('anonymous')
  expect(await admin(remote, AS_ROOT).cluster.get()).toMatchObject({ role: 'leader' })
})

test('with --insecure and HTTP on every address, another machine is served without users', async () => {
  const options = { ...BEHIND_BALANCER, 'log-level': 'silent' }
  await using broker = await startBroker({ dataDir: temporaryDirectory(), http: '0.0.0.0:0', options })
  expect(await admin(await balancer(broker.url, '192.0.2.7')).cluster.get()).toMatchObject({ role: 'leader' })
})

test('the native port does not lead to MQTT over WebSocket', async () => {
  const { url } = await embeddedBroker({ mqtt: '127.0.0.1:0' })
  const socket = connectTcp(portOf(url), '127.0.0.1')
  socket.write('\0GOMQ HTTP\n')
  await once(socket, 'data')
  const lines = ['GET /mqtt HTTP/1.1', 'host: localhost', 'connection: upgrade', 'upgrade: websocket']
  const offer = ['version: 13', 'protocol: mqtt', `key: ${'A'.repeat(22)}==`].map((each) => `sec-websocket-${each}`)
  socket.write([...lines, ...offer, '\r\n'].join('\r\n'))
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 404 /)
  socket.destroy()
})

test('the preamble may arrive in pieces, and then any host name is served; HTTP without it is refused', async () => {
  const { url } = await embeddedBroker()
  const request = 'GET /version HTTP/1.1\r\nhost: broker.example\r\nconnection: close\r\n\r\n'
  const socket = connectTcp({ port: portOf(url), host: '127.0.0.1', noDelay: true })
  for (const piece of ['\0', 'GOMQ', ' HTTP\n']) await delay(20).then(() => socket.write(piece))
  expect(String(await once(socket, 'data'))).toBe('\0GOMQ HTTP\n')
  socket.write(request)
  expect(await text(socket)).toMatch(/^HTTP\/1.1 200 /)
  const bare = connectTcp(portOf(url), '127.0.0.1')
  bare.write(request)
  expect(await text(bare)).toContain('HTTP has a port of its own')
})

test('an address without a broker fails at once, and the next address is tried', async () => {
  const { url, httpUrl } = await embeddedBroker()
  const nobody = `gomq://127.0.0.1:${await freePort()}`
  await expect(admin(nobody).topics.delete('a')).rejects.toMatchObject(refusal('UNAVAILABLE', 'npx gomq'))
  expect(await admin([nobody, url]).cluster.get()).toMatchObject({ role: 'leader' })
  const swapped = admin(httpUrl!.replace('http', 'gomq'))
  await expect(swapped.cluster.get()).rejects.toMatchObject(refusal('PROTOCOL_ERROR', 'it speaks HTTP'))
})
