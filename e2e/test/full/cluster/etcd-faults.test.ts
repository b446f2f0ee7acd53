import { generateKeyPairSync } from 'node:crypto'
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { EtcdCoordinator } from '@gomq/cluster/node'
import { freePort } from '@gomq/test-support'
import { expect, test, vi } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { EtcdProcess, skipWithoutEtcd } from '../../support/processes/etcd-process.js'

const MIB = 2 ** 20
const LEASE_MS = 4_000
const LONGER_THAN_LEASE_MS = LEASE_MS + 1_000

skipWithoutEtcd()

test('a broker ignores a web proxy in its environment when it connects and signs in to etcd', async () => {
  await using etcd = await EtcdProcess.start()
  await etcd.requireUser('secret')
  const login = { GOMQ_ETCD_USER: 'root', GOMQ_ETCD_PASSWORD: 'secret' }
  const nowhere = 'http://127.0.0.1:1'
  await using broker = await startMember(etcd, { ...login, no_proxy: '', http_proxy: nowhere, https_proxy: nowhere })
  await expect.poll(() => clusterOf(broker)).toMatchObject({ role: 'leader', trouble: null })
})

test('when the database of etcd is full, the operator learns it and what to do, and the broker joins when there is space again', async () => {
  await using etcd = await EtcdProcess.start(['--quota-backend-bytes', String(4 * MIB)])
  const value = Buffer.alloc(MIB).toString('base64')
  for (let i = 0, isFull = false; !isFull && i < 20; i++)
    isFull = !(await ask(etcd, 'kv/put', { key: Buffer.from(`ballast/${i}`).toString('base64'), value })).ok
  await using broker = await startMember(etcd)
  const said = /^etcd at \S+ refuses: .*database space exceeded; .*"etcdctl alarm disarm"/
  await expect.poll(async () => (await clusterOf(broker)).trouble).toMatch(said)
  expect(broker.stderr).toContain('etcd does not do what the broker asks for')
  await ask(etcd, 'kv/deleterange', { key: 'AA==', range_end: 'AA==' })
  const { header } = (await (await ask(etcd, 'kv/range', { key: 'AA==' })).json()) as { header: { revision: string } }
  await ask(etcd, 'kv/compaction', { revision: header.revision, physical: true })
  await ask(etcd, 'maintenance/defragment', {})
  const { alarms } = (await (await ask(etcd, 'maintenance/alarm', {})).json()) as { alarms: readonly object[] }
  for (const alarm of alarms) await ask(etcd, 'maintenance/alarm', { action: 'DEACTIVATE', ...alarm })
  await expect.poll(() => clusterOf(broker)).toMatchObject({ role: 'leader', trouble: null })
  expect(broker.stderr).toContain('etcd does again what the broker asks for')
})

test('a member of etcd that hangs or is down, and an alarm, show in the metrics and fail a strict check', async (context) => {
  const members = await EtcdProcess.startMembers(3)
  for (const member of members) context.onTestFinished(() => member[Symbol.asyncDispose]())
  const [first, second, third] = members as [EtcdProcess, EtcdProcess, EtcdProcess]
  await using broker = await startMember(first)
  const expectNotified = async (metric: string, code: number, text: string) => {
    await expect.poll(async () => (await fetch(`${broker.httpUrl}/metrics`)).text()).toContain(`\n${metric}\n`)
    await expect
      .poll(() => gomqctlProcess(broker, ['cluster', '--strict']))
      .toMatchObject({ code, stderr: expect.stringContaining(text) })
  }
  second.signal('SIGSTOP')
  await expectNotified('gomq_etcd_members_down 1', 75, '1 of 3 members of etcd (e2)')
  second.signal('SIGCONT')
  await expectNotified('gomq_etcd_members_down 0', 0, '')
  await third.kill()
  await expectNotified('gomq_etcd_members_down 1', 75, '1 of 3 members of etcd (e3)')
  await expect.poll(() => gomqctlProcess(broker, ['cluster'])).toMatchObject({ code: 0 })
  await ask(first, 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: '1' })
  await expectNotified('gomq_etcd_alarms 1', 75, 'alarm of etcd (NOSPACE)')
})

test('a broker that has just started does not report an etcd with an alarm as sound', async () => {
  await using etcd = await EtcdProcess.start()
  await ask(etcd, 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: '1' })
  await using broker = await startMember(etcd)
  expect(await (await fetch(`${broker.httpUrl}/v1/troubles`)).text()).toMatch(/"isEtcdUnknown":true|"etcdAlarm"/)
})

test('when etcd requires a user, the operator learns it', async () => {
  await using etcd = await EtcdProcess.start()
  await etcd.requireUser('secret')
  await using broker = await startMember(etcd)
  await expect
    .poll(async () => (await clusterOf(broker)).trouble)
    .toMatch(/^etcd at \S+ refuses: .*; its authentication is on: .* --etcd-user/)
})

test('a broker uses a renewed certificate for etcd without a restart', async (context) => {
  using authority = new CertificateAuthority()
  const server = authority.issue('etcd', { hosts: ['127.0.0.1'] })
  const [own, renewed] = [authority.issue('expired', { fromDays: -2, untilDays: -1 }), authority.issue('renewed')]
  const url = `https://127.0.0.1:${await freePort()}`
  const tls = ['--cert-file', server.cert, '--key-file', server.key, '--trusted-ca-file', authority.ca]
  await using _etcd = await EtcdProcess.start([...tls, '--client-cert-auth'], [url])
  await using broker = await startMember(
    { url },
    { GOMQ_ETCD_CA: authority.ca, GOMQ_ETCD_CERT: own.cert, GOMQ_ETCD_KEY: own.key },
  )
  await context.expect.poll(() => broker.stderr).toMatch(/--etcd-cert has expired.*etcd does not do what/s)
  for (const file of ['cert', 'key'] as const) copyFileSync(renewed[file], own[file])
  await context.expect.poll(() => clusterOf(broker)).toMatchObject({ role: 'leader', trouble: null })
  await context.expect
    .poll(async () => (await fetch(`${broker.httpUrl}/metrics`)).text())
    .toContain('\ngomq_etcd_members_down 0')
})

// The next two tests mostly wait, so they run concurrently.
test.concurrent('a leader signs in to etcd again and continues to lead when authentication is turned on and when users are added, with JWTs', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'gomq-jwt-'))
  context.onTestFinished(() => rmSync(directory, { recursive: true }))
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const [secret, known] = [join(directory, 'private.pem'), join(directory, 'public.pem')]
  writeFileSync(secret, privateKey.export({ type: 'pkcs1', format: 'pem' }))
  writeFileSync(known, publicKey.export({ type: 'spki', format: 'pem' }))
  const jwt = `jwt,pub-key=${known},priv-key=${secret},sign-method=RS256,ttl=10m`
  await using etcd = await EtcdProcess.start(['--auth-token', jwt])
  await using broker = await startMember(etcd, { GOMQ_ETCD_USER: 'root', GOMQ_ETCD_PASSWORD: 'secret' })
  const leads = { role: 'leader', epoch: 1, trouble: null }
  await context.expect.poll(() => clusterOf(broker)).toMatchObject(leads)
  await etcd.requireUser('secret')
  await delay(LONGER_THAN_LEASE_MS)
  expect(await clusterOf(broker)).toMatchObject(leads)
  const { token } = (await (await ask(etcd, 'auth/authenticate', { name: 'root', password: 'secret' })).json()) as {
    token: string
  }
  expect((await ask(etcd, 'auth/user/add', { name: 'ann', password: 'x' }, token)).ok).toBe(true)
  await delay(LONGER_THAN_LEASE_MS)
  expect(await clusterOf(broker)).toMatchObject(leads)
})

test.concurrent('etcd accepts the pings on a connection that is otherwise silent', async () => {
  await using etcd = await EtcdProcess.start()
  // The gRPC library reports refused pings here.
  const complaints = vi.spyOn(console, 'error')
  const coordinator = new EtcdCoordinator({ endpoints: [etcd.url], cluster: 'silent' })
  coordinator.watch(() => undefined)
  await coordinator.read()
  await delay(12_000)
  await coordinator.close()
  expect(complaints.mock.calls).toEqual([])
  complaints.mockRestore()
})

async function startMember(
  etcd: Pick<EtcdProcess, 'url'>,
  env: Readonly<Record<string, string>> = {},
): Promise<BrokerProcess> {
  const args = [
    '--lease-ms',
    String(LEASE_MS),
    '--etcd',
    etcd.url,
    '--replicas',
    '1',
    '--replication',
    `127.0.0.1:${await freePort()}`,
  ]
  return BrokerProcess.start({ args, env })
}

async function clusterOf(broker: BrokerProcess): Promise<{ readonly role: string; readonly trouble: string | null }> {
  const answer = await fetch(`${broker.httpUrl}/v1/cluster?local=true`)
  return (await answer.json()) as { role: string; trouble: string | null }
}

/** Sends a request to etcd's HTTP interface. */
function ask(etcd: EtcdProcess, what: string, body: object, token?: string): Promise<Response> {
  const headers = token === undefined ? {} : { authorization: token }
  return fetch(`${etcd.url}/v3/${what}`, { method: 'POST', body: JSON.stringify(body), headers })
}
