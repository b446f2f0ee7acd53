import { once } from 'node:events'
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { OperationName } from '@gomq/api'
import { connect } from '@gomq/client'
import { describe, expect, onTestFinished, test } from 'vitest'
import {
  type Attempt,
  ask,
  basicOf,
  connectOnce,
  type Login,
  overGomqctl,
  overHttp,
  overMqtt,
  overNative,
  overSqs,
  type Targets,
} from '../../support/clients/access-attempts.js'
import { SQS_ARGS, sqsClient } from '../../support/clients/sqs.js'
import { authorizationOf, connectOptionsOf, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

skipWithoutEtcd()

const everything = (...filters: string[]) => ({ publish: filters, subscribe: filters, administer: filters })
const deny = ['payroll/#', 'invoices']

const USERS = {
  root: everything('#'),
  leaver: everything('#'),
  // An administrator, and on-call staff.
  chief: { ...everything('#'), deny },
  olga: { ...everything('payroll/#', '+/1', 'invoices', 'mails', 'dead/#'), deny, roles: ['monitor'] },
}
type Name = keyof typeof USERS

/** Codes of the HTTP API and the client, reason codes of MQTT, errors of SQS, and exit codes of gomqctl. */
const DENIED = /^(NOT_AUTHORIZED|NO_SUCH_(GROUP|JOB)|135|AccessDenied|QueueDoesNotExist|ResourceNotFoundException|77)$/
const LOCKED_OUT = /^(AUTH_FAILED|134|InvalidClientTokenId|77)$/

const APPLIED = 'users and roles are as --users-file says'

/** Starts a broker or a cluster with {@link USERS} in a file. In a cluster, the clients use a follower. */
async function start(count: number) {
  const folder = temporaryDirectory()
  const file = join(folder, 'users.json')
  writeFileSync(join(folder, 'pw'), ROOT.password)
  // The users come later, because the start of a cluster asks for its state without a login.
  writeFileSync(file, '{}')
  const args = ['--users-file', file, '--mqtt', '127.0.0.1:0', ...SQS_ARGS]
  const cluster = count > 1 ? await ClusterProcesses.start({ args }) : undefined
  const leader = cluster ? await cluster.leader() : await BrokerProcess.start({ args })
  onTestFinished(() => (cluster ?? leader)[Symbol.asyncDispose]())
  const broker = cluster?.others(leader)[0] ?? leader
  const root = async (name: OperationName, input: object = {}) => {
    const { outcome, text } = await ask(broker, authorizationOf(ROOT), name, input)
    expect(outcome, text).toBe('ok')
    return JSON.parse(text)
  }
  const loginOf = async (name: Name): Promise<Login> => ({
    ...(await root('addToken', { user: name, name: 'api', sqs: true })),
    name,
    password: ROOT.password,
  })
  const reload = (...without: Name[]) => {
    const names = (Object.keys(USERS) as Name[]).filter((name) => !without.includes(name))
    writeFileSync(file, JSON.stringify({ users: names.map((name) => ({ name, ...USERS[name], passwordFile: 'pw' })) }))
    process.kill(leader.pid, 'SIGHUP')
  }
  reload()
  await expect.poll(() => leader.stderr).toContain(APPLIED)
  return { file, broker, leader, cluster, root, loginOf, reload }
}
type Scene = Awaited<ReturnType<typeof start>>

/** Stores messages, jobs, a dead letter, a schedule and a policy. Each payload, key and error says `salary`. */
async function fill({ broker, root, loginOf }: Scene): Promise<Targets> {
  await using mq = await connect(broker.url, connectOptionsOf(ROOT))
  await root('setGroup', { name: 'pay', filters: ['payroll/#'] })
  await root('setGroup', { name: 'watch', filters: ['dead/#'], tenants: { by: 'key' }, maxAttempts: 1 })
  const { offset } = await mq.publish('payroll/1', 'salary', { key: 'salary', retain: true })
  const delayed = await mq.publish('payroll/1', 'salary', { delayMs: 3_600_000 })
  for (const name of ['pay', 'watch']) {
    const [{ receipt }] = (await root('takeMessages', { name, waitMs: 20_000 })).items
    await root('settleMessages', { items: [{ receipt, outcome: 'dead', reason: 'salary' }] })
  }
  await root('setSchedule', { name: 'wages', everyMs: 3_600_000, topic: 'payroll/1', body: 'salary' })
  await root('setPolicy', { filter: 'payroll/#', maxCount: 1000 })
  const queue = mq.queue('invoices')
  await queue.set({ events: true })
  const held = await queue.add('salary')
  const [{ receipt }] = (await root('takeMessages', { queue: 'invoices', waitMs: 20_000, leaseMs: 600_000 })).items
  await queue.add('salary')
  const sqs = sqsClient(broker, await loginOf('root'))
  const QueueUrl = `${broker.httpUrl}/000000000000/invoices`
  const { Messages } = await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20, VisibilityTimeout: 600 })
  sqs.destroy()
  for (const unique of ['first', 'second', 'third']) await queue.add('salary', { unique, delayMs: 3_600_000 })
  return {
    offset: offset!,
    delayedOffset: delayed.offset!,
    heldId: held.id,
    receipt,
    receiptHandle: Messages![0]!.ReceiptHandle!,
  }
}

/** Everything that aims at the targets, in each protocol. */
async function attemptAll({ broker }: Scene, login: Login | undefined, targets: Targets): Promise<Attempt[]> {
  return [
    ...(await overHttp(broker, basicOf(login), targets, 'aimed')),
    ...(await overNative(broker, login)),
    ...(await overMqtt(broker, login)),
    ...(await overGomqctl(broker, login)),
    ...(await overSqs(broker, login, targets)),
  ]
}

/** Lists, and what the readers of dead letters get. */
async function lookAround({ broker }: Scene, login: Login | undefined, targets: Targets): Promise<Attempt[]> {
  const attempts = await overHttp(broker, basicOf(login), targets, 'list')
  attempts.push(await ask(broker, basicOf(login), 'readMessages', { topic: 'dead/pay' }))
  for (const name of ['listDeadLetters', 'getDeadCauses', 'listTenants'] as const)
    attempts.push(await ask(broker, basicOf(login), name, { name: 'watch' }))
  return attempts
}

const exceptions = (attempts: readonly Attempt[], outcome: RegExp) =>
  attempts.filter((attempt) => !outcome.test(attempt.outcome))
const showing = (attempts: readonly Attempt[], words: RegExp) =>
  attempts.filter(({ text }) => words.test(text)).map(({ name }) => name)

test.for([
  ['olga', 1],
  ['olga', 3],
  ['chief', 1],
  ['anonymous', 1],
] as const)('deny rules bind %s in every operation and protocol, with %i brokers', async ([name, count]) => {
  const scene = await start(count)
  const targets = await fill(scene)
  if (name === 'anonymous') {
    await scene.root('addUser', { name: 'other', keepAnonymous: true })
    await scene.root('changeUser', { name, deny })
  }
  const login = name === 'anonymous' ? undefined : await scene.loginOf(name)
  const attempts = await attemptAll(scene, login, targets)
  expect(exceptions(attempts, DENIED)).toEqual([])
  const lists = await lookAround(scene, login, targets)
  expect(showing([...attempts, ...lists], /salary|wages.*payroll/)).toEqual([])
  const ofTopics = lists.filter(({ name }) => /^(listTopic|getDisk|listPolicies|getNextDelayed)/.test(name))
  expect(showing(ofTopics, /payroll|invoices/)).toEqual([])
})

test('without deny rules the same attempts reach their targets, although some then fail for another reason', async () => {
  const scene = await start(1)
  const targets = await fill(scene)
  const login = await scene.loginOf('leaver')
  const lists = await lookAround(scene, login, targets)
  expect(showing(lists, /salary/)).toEqual([
    'searchMessages',
    'explainTopic',
    'readMessages',
    'listDeadLetters',
    'getDeadCauses',
  ])
  expect(showing(lists, /payroll/)).toEqual(expect.arrayContaining(['getDiskUsage', 'listTopicLevels', 'listTopics']))
  expect((await attemptAll(scene, login, targets)).filter(({ outcome }) => DENIED.test(outcome))).toEqual([])
})

describe.each([1, 3])('with %i brokers', (count) => {
  test('a user who is deleted from the file can use nothing, until the file has it again', async () => {
    const scene = await start(count)
    const { broker, root, loginOf, reload } = scene
    const targets = await fill(scene)
    const leaver = await loginOf('leaver')
    const bearer = `Bearer ${leaver.token}`
    expect(await ask(broker, basicOf(leaver), 'listUsers')).toMatchObject({ outcome: 'ok' })
    // A locked user must not become `anonymous`.
    await root('addUser', { name: 'by-command', keepAnonymous: true })
    await using mq = await connect(broker.url, connectOptionsOf(leaver))
    const subscription = await mq.subscribe('news')
    const device = await connectOnce(broker, leaver)
    onTestFinished(() => void device.end(true))
    const streams = [bearer, basicOf(leaver)!].map((authorization) =>
      fetch(`${broker.httpUrl}/v1/subscribe?topic=news`, { headers: { authorization } }),
    )
    const ends = [
      ...(await Promise.all(streams)).map(async (stream) => expect(await stream.text()).toContain('AUTH_FAILED')),
      once(device as never, 'close'),
      expect(Array.fromAsync(subscription)).rejects.toMatchObject({ code: 'AUTH_FAILED', message: /is locked/ }),
    ]

    reload('leaver')
    await Promise.all(ends)
    const attempts = await attemptAll(scene, leaver, targets)
    for (const kind of ['aimed', 'list', 'broker', 'users'] as const)
      for (const authorization of [bearer, basicOf(leaver)])
        attempts.push(...(await overHttp(broker, authorization, targets, kind)))
    expect(exceptions(attempts, LOCKED_OUT)).toEqual([])
    const { items } = await root('listUsers')
    expect(items.filter(({ isLocked }: { isLocked?: boolean }) => isLocked)).toMatchObject([{ name: 'leaver' }])

    reload()
    await expect.poll(() => ask(broker, bearer, 'listUsers')).toMatchObject({ outcome: 'ok' })
  })

  test('`anonymous` changes no user, role or token, even with a token of its own', async () => {
    const scene = await start(count)
    const { broker, root, loginOf } = scene
    const targets = await fill(scene)
    await root('addUser', { name: 'other', keepAnonymous: true })
    const { token } = await root('addToken', { user: 'anonymous', name: 'api' })
    for (const authorization of [undefined, `Basic ${btoa('unknown:password')}`, `Bearer ${token}`])
      expect(
        exceptions(await overHttp(broker, authorization, targets, 'users'), /^(AUTH_FAILED|NOT_AUTHORIZED)$/),
      ).toEqual([])

    // A deny rule does not take this away from an administrator.
    expect(exceptions(await overHttp(broker, basicOf(await loginOf('chief')), targets, 'users'), /^ok$/)).toEqual([])
  })
})

test('a new leader keeps the users and locks of a file that only the leader before it has reloaded', async () => {
  const { broker, leader, cluster, root, loginOf, reload } = await start(3)
  const leaver = basicOf(await loginOf('leaver'))
  const outcome = async () => (await ask(broker, leaver, 'listUsers')).outcome
  reload('leaver')
  await expect.poll(outcome).toBe('AUTH_FAILED')
  // The new leader undoes this change, and logs that it has applied the file.
  await root('changeUser', { name: 'chief', deny: [] })
  await leader.stop()
  await expect
    .poll(() =>
      cluster!
        .others(leader)
        .map(({ stderr }) => stderr)
        .join(),
    )
    .toContain('--users-file is applied')
  await expect.poll(outcome).toBe('AUTH_FAILED')
  await expect.poll(() => root('listUsers')).toHaveProperty('items.length', 4)
})

test('a new leader with an older copy of the file unlocks no user', async () => {
  const { file, broker, leader, cluster, loginOf, reload } = await start(3)
  const leaver = basicOf(await loginOf('leaver'))
  const outcome = async () => (await ask(broker, leaver, 'listUsers')).outcome
  const others = cluster!.others(leader)
  const logged = () => others.map(({ stderr }) => stderr).join()
  const folder = dirname(file)
  cpSync(folder, `${folder}.old`, { recursive: true })
  await delay(15)
  reload('leaver')
  await expect.poll(outcome).toBe('AUTH_FAILED')
  // The brokers share a path, which from now on shows the older copy.
  rmSync(folder, { recursive: true })
  renameSync(`${folder}.old`, folder)
  await leader.stop()
  await expect.poll(logged).toContain('--users-file is not applied')
  await expect.poll(outcome).toBe('AUTH_FAILED')

  writeFileSync(file, readFileSync(file))
  for (const { pid } of others) process.kill(pid, 'SIGHUP')
  await expect.poll(outcome).toBe('ok')
  await expect.poll(logged).toContain('are unlocked')
})
