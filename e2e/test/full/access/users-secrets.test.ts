import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { connect } from '@gomq/client'
import mqtt from 'mqtt'
import { expect, test, vi } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'
import { GomqctlProcess } from '../../support/clients/gomqctl.js'
import { addUser, authorizationOf } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { EtcdProcess, etcdMissing } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

/** The command line of a process, as other users of the machine see it. */
const commandLineOf = (pid: number) => readFileSync(`/proc/${pid}/cmdline`, 'utf8')

test('no secret that was used appears in logs, errors, metrics, answers, the list of processes or reports of Node.js', async (context) => {
  if (etcdMissing !== undefined) context.skip(etcdMissing)
  const files = temporaryDirectory()
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  const [ofCluster, ofEtcd, ofAdmin, ofAnn, mistyped] = [
    's3cret-1',
    's3cret-2',
    's3cret-3',
    's3cret-4',
    's3cret-5',
  ] as const
  await using etcd = await EtcdProcess.start()
  await etcd.requireUser(ofEtcd)
  await using cluster = await ClusterProcesses.start({
    args: [
      ...['--etcd', etcd.url, '--etcd-user', 'root', '--log-level', 'trace'],
      ...['--tls-cert', cert, '--tls-key', key, '--cluster-ca', authority.ca, '--replication-tls', 'only'],
      ...['--http-plain', '127.0.0.1:0', '--mqtt', '127.0.0.1:0'],
    ],
    nodeArgs: ['--report-on-signal', '--report-directory', files],
    env: { GOMQ_CLUSTER_SECRET: ofCluster, GOMQ_ETCD_PASSWORD: ofEtcd },
  })
  const leader = await cluster.leader()
  const door = cluster.others(leader)[0]!
  const seen: string[] = []
  /** Sends a request to a member, which forwards it to the leader, and keeps the answer. */
  const ask = async (path: string, authorization?: string, body?: string) => {
    const answer = await fetch(`${door.httpPlainUrl}${path}`, {
      method: body === undefined ? 'GET' : 'POST',
      headers: { ...(authorization && { authorization }), ...(body && { 'content-type': 'application/json' }) },
      ...(body && { body }),
    })
    const text = await answer.text()
    return { status: answer.status, text }
  }
  const refused = (trying: Promise<unknown>) =>
    trying.then(
      () => expect.unreachable('it was let in'),
      (error: Error) => void seen.push(inspect(error, { depth: 10, showHidden: true })),
    )

  const admin = { name: 'admin', password: ofAdmin }
  await addUser(leader.httpPlainUrl!, { ...admin, administer: ['#'] })
  await addUser(leader.httpPlainUrl!, { name: 'ann', password: ofAnn, publish: ['a'] }, admin)
  const ofDevice = await addUser(leader.httpPlainUrl!, { name: 'd7', publish: ['a'] }, admin)
  const asAnn = authorizationOf({ name: 'ann', password: ofAnn })
  const made = await ask('/v1/tokens', asAnn, JSON.stringify({ name: 'script' }))
  const { token } = JSON.parse(made.text) as { token: string }
  expect(token).toMatch(/^[\w-]{20,}$/)

  const tls = { ca: pem(authority.ca) }
  const urlsWith = (password: string) => cluster.urls.map((url) => url.replace('//', `//ann:${password}@`))
  await using ann = await connect(urlsWith(ofAnn), { tls })
  await ann.publish('a', 'm', { qos: 1 })
  await refused(ann.publish('b', 'm', { qos: 1 }))
  await refused(connect(urlsWith(mistyped), { tls }))
  const device = { ...tls, username: 'd7', reconnectPeriod: 0 }
  await (await mqtt.connectAsync(door.mqttUrl, { ...device, password: ofDevice })).endAsync()
  await expect(mqtt.connectAsync(door.mqttUrl, { ...device, password: mistyped })).rejects.toThrow()

  expect((await ask('/v1/topics', `Bearer ${token}`)).status).toBe(200)
  const answers = [
    await ask(`/v1/topics?access_token=${token}`),
    await ask('/v1/topics', `Bearer ${mistyped}`),
    await ask('/v1/users', authorizationOf({ name: 'ann', password: mistyped })),
    await ask('/v1/users', authorizationOf(admin), `{ "name": "bob", "password": "${mistyped} }`),
    await ask('/v1/users', authorizationOf(admin), JSON.stringify({ name: 'ann', password: mistyped })),
    await ask('/v1/users', asAnn, JSON.stringify({ name: 'bob', password: mistyped })),
  ]
  expect(answers.map(({ status }) => status)).toEqual([401, 401, 401, 400, 409, 403])
  for (const path of ['/metrics', '/v1/users', '/v1/tokens', '/v1/cluster'])
    answers.push(await ask(path, authorizationOf(admin)))
  for (const { text } of answers) seen.push(text)

  for (const { pid } of cluster.brokers) process.kill(pid, 'SIGUSR2')
  const reports = await vi.waitFor(() => {
    const names = readdirSync(files).filter((name) => name.startsWith('report.'))
    const texts = names.map((name) => readFileSync(join(files, name), 'utf8'))
    expect(texts.map((text) => typeof JSON.parse(text))).toEqual(cluster.brokers.map(() => 'object'))
    return texts
  }, 60_000)
  seen.push(...reports, ...cluster.brokers.map(({ pid }) => commandLineOf(pid)))
  await Promise.all(cluster.brokers.map((broker) => broker.stop()))
  await refused(connect(urlsWith(ofAnn), { tls }))
  for (const { stderr, printed } of cluster.brokers) seen.push(stderr, printed.join('\n'))

  const keyLine = pem(key).split('\n')[1]!
  for (const secret of [ofCluster, ofEtcd, ofAdmin, ofAnn, mistyped, ofDevice, token, keyLine, 'scrypt$', 'sha256$'])
    for (const text of seen) {
      const at = text.indexOf(secret)
      expect(at < 0 ? '' : text.slice(Math.max(0, at - 200), at + 50), `where ${secret} is seen`).toBe('')
    }
})

test('a secret on a command line disappears from the list of processes when the program has started', async () => {
  await using broker = await BrokerProcess.start({ args: ['--cluster-secret', 's3cret', '--etcd-password=s3cret'] })
  expect(commandLineOf(broker.pid)).toMatch(/^gomq --data-dir .* --cluster-secret \.\.\. --etcd-password=\.\.\.\0*$/)
  using client = new GomqctlProcess(broker, ['--username', 'ann', '--password', 's3cret', '--topic', 'a', 'sub'])
  await vi.waitFor(
    () => expect(commandLineOf(client.pid)).toMatch(/^gomqctl .* --password \.\.\. --topic a sub\0*$/),
    60_000,
  )
})
