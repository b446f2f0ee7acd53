import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'
import {
  type Answer,
  AS_ROOT,
  addRootAndRole,
  ask,
  authorize,
  bearer,
  finish,
  person,
  start,
} from '../../support/clients/sign-on.js'
import { BROKER_MAIN, BrokerProcess } from '../../support/processes/broker-process.js'
import { startHttpProxy } from '../../support/processes/http-proxy.js'
import { CLIENT_SECRET, TestProvider } from '../../support/processes/test-provider.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const DISCOVERY = '/.well-known/openid-configuration'

let provider: TestProvider
let broker: BrokerProcess

beforeAll(async () => {
  provider = await TestProvider.start()
  broker = await BrokerProcess.start({ env: provider.env, args: ['--log-level', 'trace'] })
  await addRootAndRole(broker)
})
beforeEach(() => provider.register([broker.httpUrl]))
afterAll(async () => {
  provider[Symbol.dispose]()
  await broker[Symbol.asyncDispose]()
  for (const secret of [CLIENT_SECRET, 'gomq_', 'code=']) expect(broker.stderr).not.toContain(secret)
})

const signIn = async (who: TestProvider['person'], at = broker) => finish(at, await authorize(at, provider, who))
const stored = () => Promise.all(['users', 'tokens'].map((list) => ask(broker, `GET /v1/${list}`, AS_ROOT)))
const usersFor = (session: Answer, at = broker) => ask(at, 'GET /v1/users', bearer(session))
const refusal = (text: string) => ({ code: 'AUTH_FAILED', detail: expect.stringContaining(text) })
const outage = () => ({ code: 'UNAVAILABLE', detail: expect.stringContaining(provider.issuer) })

test('a sign-in gives a token for twelve hours, and the next one replaces the roles', async () => {
  const groups = [...Array.from({ length: 900 }, (_, i) => `a group with the number ${i}`), '/teams/sre']
  const session = await signIn(person('bob+ops', { groups }))
  const { items } = await ask(broker, 'GET /v1/tokens', bearer(session))
  const token = items!.find(({ name }) => name === session['name'])!
  expect(Math.round((Number(token['expiresAt']) - Date.now()) / 3_600_000)).toBe(12)
  expect((await ask(broker, 'POST /v1/tokens', bearer(session), { name: 'for ever' })).status).toBe(403)
  expect((await ask(broker, 'DELETE /v1/users?name=root', AS_ROOT))['detail']).toContain('has a password')

  await signIn(person('bob+ops', { groups: 'developers' }))
  expect((await usersFor(session)).items).toMatchObject([
    { name: 'bob_ops@example.com', login: 'oidc', roles: ['monitor'] },
  ])
  await expect.poll(() => broker.stderr).toMatch(/"audit":"connected".*bob_ops@/)
  expect(broker.stderr).not.toMatch(/"audit":"changed".*sign-in/)
})

test('a person without a mapped group loses the earlier sessions, also after a change of name', async () => {
  const [leaver, other] = [await signIn(person('leaver')), await signIn(person('other'))]
  expect(await signIn(person('leaver', { email: 'other@example.com', groups: undefined }))).toMatchObject(
    refusal('no role'),
  )
  expect([(await usersFor(leaver)).status, (await usersFor(other)).status]).toEqual([401, 200])
})

test.each(['Kim@example.com', 'married@example.com'])('a person renamed to %s stays one user', async (email) => {
  const earlier = await signIn(person('kim'))
  expect(await signIn(person('kim', { email, groups: 'developers' }))).toMatchObject({ user: 'kim@example.com' })
  expect((await usersFor(earlier)).items).toMatchObject([{ name: 'kim@example.com', roles: ['monitor'] }])
})

test.each([
  ['a group that is named like a role', person('eve', { groups: ['operator', 'monitor'] }), {}, 'no role'],
  ['a role that does not exist', person('ann', { groups: ['interns', 'developers'] }), {}, '"misspelt"'],
  ['the name of a local user', person('eve', { email: 'root' }), {}, 'name "root"'],
  ['the name of another subject', person('eve', { email: 'ann@example.com' }), {}, 'name "ann@'],
  ['a missing name', person('eve', { email: undefined }), {}, 'no name'],
  ['an unverified address', person('eve', { email_verified: false }), {}, 'not verified'],
  ['email_verified as the text False', person('eve', { email_verified: 'False' }), {}, 'not verified'],
  ['a wrong state', person('eve'), { state: 'wrong' }, '"state"'],
  ['a wrong nonce', person('eve'), { nonce: 'wrong' }, '"nonce"'],
  ['a denial', 'denied' as const, {}, 'access_denied'],
])('%s is refused, and changes nothing', async (_, who, changes, reason) => {
  await signIn(person('ann'))
  const before = await stored()
  expect(await finish(broker, { ...(await authorize(broker, provider, who)), ...changes })).toMatchObject(
    refusal(reason),
  )
  expect(await stored()).toEqual(before)
  await expect.poll(() => broker.stderr).toContain(JSON.stringify(reason).slice(1, -1))
})

test('a code works once, even with an idempotency key', async () => {
  const returned = await authorize(broker, provider, person('ann'))
  const send = () => ask(broker, 'POST /v1/sign-in/finish', { 'idempotency-key': 'k' }, returned)
  expect((await send()).status).toBe(200)
  expect(await send()).toMatchObject(refusal('invalid_grant'))
})

test('an ID token with a wrong signature is refused', async () => {
  provider.publishWrongKey()
  expect(await signIn(person('ann'))).toMatchObject(refusal('signature'))
})

test('the provider may rotate its key while a person is at its page', async () => {
  using rotating = await TestProvider.start()
  await using own = await BrokerProcess.start({ env: rotating.env })
  await addRootAndRole(own)
  rotating.register([own.httpUrl])
  const { status: _, url, ...checks } = await start(own)
  expect((await finish(own, await authorize(own, rotating, person('ann')))).status).toBe(200)
  rotating.rotateKey()
  rotating.register([own.httpUrl])
  expect((await finish(own, { ...checks, url: await rotating.visit(url!) })).status).toBe(200)
})

test('a wrong secret, clock or issuer is refused with advice', async () => {
  await using own = await BrokerProcess.start({ env: { ...provider.env, GOMQ_OIDC_CLIENT_SECRET: 'wrong' } })
  await addRootAndRole(own)
  provider.register([own.httpUrl])
  expect(await signIn(person('ann'), own)).toMatchObject(refusal('check --oidc-client-id and --oidc-client-secret'))

  const answer = (path: string, body: object) => {
    provider.faults[path] = (_, response) =>
      response.setHeader('content-type', 'application/json').end(JSON.stringify(body))
  }
  const expired = [{ alg: 'RS256' }, { exp: 1 }, {}].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  )
  answer('/token', { access_token: 'a', token_type: 'Bearer', id_token: expired.join('.') })
  expect(await signIn(person('ann'), own)).toMatchObject(refusal('check the clocks'))

  answer(DISCOVERY, { issuer: `${provider.issuer}/staff/` })
  expect((await start(own))['detail']).toContain(`set --oidc-issuer to "${provider.issuer}/staff/"`)
})

test('an address with many refusals may have only a few sign-ins waiting', async () => {
  await using own = await BrokerProcess.start({ env: provider.env })
  await addRootAndRole(own)
  const fail = () => finish(own, { url: own.httpUrl, state: 's', nonce: 'n', verifier: 'v' })
  await expect
    .poll(() => Promise.any(Array.from({ length: 25 }, fail)))
    .toMatchObject({ detail: expect.stringContaining('too many failed sign-ins') })
})

test('a large body, an empty verifier and a malformed address are refused', async () => {
  const returned = await authorize(broker, provider, person('ann'))
  expect((await finish(broker, { ...returned, verifier: '' })).status).toBe(400)
  expect((await finish(broker, { ...returned, url: 'http://' })).status).toBe(400)
  expect((await finish(broker, { ...returned, state: 'x'.repeat(16 * 1024) })).status).toBe(413)
})

test('a provider may take the secret only in a header, and have all claims in the ID token', async () => {
  provider.register([broker.httpUrl], 'client_secret_basic', true)
  provider.faults['/me'] = ({ socket }) => socket.destroy()
  expect((await signIn(person('ann'))).status).toBe(200)
})

test('a failure of the userinfo endpoint ends no session', async () => {
  const session = await signIn(person('ann'))
  provider.faults['/me'] = (_, response) => response.writeHead(502).end()
  expect(await signIn(person('ann'))).toMatchObject(outage())
  expect((await usersFor(session)).status).toBe(200)
})

test('while the provider is down or silent the broker starts, logins work, and calls are bounded', async () => {
  const session = await signIn(person('ann'))
  provider.faults[DISCOVERY] = ({ socket }) => socket.destroy()
  await broker.restart()
  expect(await start(broker)).toMatchObject(outage())

  provider.faults = {}
  const returned = await authorize(broker, provider, person('ann'))
  const calls = { discovery: 0, token: 0 }
  provider.faults = { '/token': () => calls.token++ }
  const waiting = Array.from({ length: 33 }, () => finish(broker, returned))
  await expect.poll(() => calls.token).toBe(32)
  provider.faults[DISCOVERY] = () => calls.discovery++
  waiting.push(start(broker), start(broker))
  expect((await usersFor(session)).status).toBe(200)
  expect(await stored()).toMatchObject([{ status: 200 }, { status: 200 }])
  for (const answer of await Promise.all(waiting)) expect(answer).toMatchObject(outage())
  expect(calls).toEqual({ discovery: 1, token: 32 })

  provider.faults = {}
  expect((await signIn(person('ann'))).status).toBe(200)
})

test('a broker without users warns, and a public client works once it has an administrator', async () => {
  await using own = await BrokerProcess.start({ env: { ...provider.env, GOMQ_OIDC_CLIENT_SECRET: '' } })
  provider.register([own.httpUrl], 'none')
  await expect.poll(() => own.stderr).toContain('add an administrator first')
  expect(await start(own)).toMatchObject(refusal('add an administrator first'))
  await addRootAndRole(own)
  expect((await signIn(person('ann'), own)).status).toBe(200)
})

test('the users file and a sign-in do not take over each other', async () => {
  await using own = await BrokerProcess.start({ env: provider.env })
  provider.register([own.httpUrl])
  await addRootAndRole(own)
  const session = await signIn(person('ann', { groups: 'developers' }), own)
  const file = join(temporaryDirectory(), 'users.json')
  const users = [
    { name: 'ann@example.com', administer: ['#'] },
    { name: 'device', login: 'certificate' },
  ]
  writeFileSync(file, JSON.stringify({ users }))
  await own.restart({ args: ['--users-file', file] })
  expect((await usersFor(session, own)).items).toMatchObject([{ login: 'oidc', roles: ['monitor'], administer: [] }])
  await expect.poll(() => own.stderr).toContain('these entries are skipped')

  expect((await ask(own, 'DELETE /v1/users?name=device', AS_ROOT)).status).toBe(200)
  expect(await signIn(person('eve', { email: 'device' }), own)).toMatchObject(refusal('name "device"'))
})

test('the log has the groups of a refusal in full', async () => {
  const groups = Array.from({ length: 20 }, (_, i) => `cn=team ${i},ou=groups,dc=example,dc=com`)
  await using own = await BrokerProcess.start({ env: provider.env })
  provider.register([own.httpUrl])
  await addRootAndRole(own)
  expect(await signIn(person('eve', { groups }), own)).toMatchObject(refusal(groups.at(-1)!))
  await expect.poll(() => own.stderr).toContain(groups.at(-1))
})

test('every call to the provider goes through --oidc-proxy, whose password stays secret', async () => {
  provider.faults[DISCOVERY] = ({ socket }) => socket.destroy()
  expect((await start(broker))['detail']).toContain('set --oidc-proxy')

  using proxy = await startHttpProxy()
  await using own = await BrokerProcess.start({ env: { ...provider.env, GOMQ_OIDC_PROXY: proxy.url } })
  provider.register([own.httpUrl])
  await addRootAndRole(own)
  expect((await signIn(person('ann'), own)).status).toBe(200)
  // Discovery twice, the token, the keys and userinfo.
  expect(proxy.requests).toBe(5)

  proxy.login = 'gomq:changed'
  const { detail } = await start(own)
  expect(detail).toMatch(/status 407.*check --oidc-proxy/)
  await expect.poll(() => own.stderr).toContain('status 407')
  expect(detail + own.stderr).not.toContain('sesame')
})

test.each(['directly', 'through a proxy'])('the advice on an unknown CA works %s', async (way) => {
  using authority = new CertificateAuthority()
  using proxy = await startHttpProxy()
  const certificateOf = (host: string) => {
    const { cert, key } = authority.issue('provider', { hosts: [host] })
    return { cert: pem(cert), key: pem(key) }
  }
  const server = createServer(certificateOf('127.0.0.1')).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const issuer = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  server.on('request', (_, response) =>
    response
      .writeHead(200, { 'content-type': 'application/json', connection: 'close' })
      .end(JSON.stringify({ issuer, authorization_endpoint: `${issuer}/auth` })),
  )
  const env = { ...provider.env, GOMQ_OIDC_ISSUER: issuer, GOMQ_OIDC_PROXY: way === 'directly' ? '' : proxy.url }
  await using own = await BrokerProcess.start({ env })
  await addRootAndRole(own)
  expect((await start(own))['detail']).toContain('NODE_EXTRA_CA_CERTS')

  await own.restart({ env: { ...env, NODE_EXTRA_CA_CERTS: authority.ca } })
  expect((await start(own)).url).toContain(`${issuer}/auth`)
  server.setSecureContext(certificateOf('other.example'))
  expect((await start(own))['detail']).toMatch(/does not match.*check the certificate/)
  if (way === 'directly') return
  proxy.login = 'gomq:changed'
  const { detail } = await start(own)
  expect(detail).toMatch(/status 407.*check --oidc-proxy/)
  expect(detail).not.toContain('sesame')
})

test('--check warns of roles that the users file lacks, and of a port that is given twice', () => {
  const file = join(temporaryDirectory(), 'users.json')
  writeFileSync(file, JSON.stringify({ roles: [{ name: 'operator' }], users: [] }))
  const args = ['--check', '--users-file', file, '--tcp', broker.tcp, '--http', broker.tcp]
  const { status, stderr } = spawnSync(process.execPath, [BROKER_MAIN, ...args], {
    env: { ...process.env, ...provider.env },
    encoding: 'utf8',
  })
  expect(stderr).toMatch(/"roles":\["misspelt"\].*not in --users-file/)
  expect(stderr).toContain('--tcp and --http both have port')
  expect(status).toBe(0)
})

test('the start warns of the roles that do not exist, and of a port that is given twice', async () => {
  await using own = await BrokerProcess.start({ env: provider.env })
  await expect.poll(() => own.stderr).toMatch(/"roles":\["operator","misspelt"\].*do not exist/)
  await addRootAndRole(own)
  await own.restart()
  await expect.poll(() => own.stderr).toMatch(/"roles":\["misspelt"\].*do not exist/)
  await expect(own.restart({ args: ['--mqtt', own.tcp] })).rejects.toThrow('before it was ready')
  await expect.poll(() => own.stderr).toContain('--tcp and --mqtt both have port')
})
