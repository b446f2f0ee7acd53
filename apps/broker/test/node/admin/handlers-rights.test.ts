import { encodePlainCredentials, type Packet, PacketType, REPLY_TO_HEADER } from '@gomq/protocol'
import { OPERATIONS, type OperationName, requestOf } from '@gomq/protocol/api/internal'
import { connectPacket } from '@gomq/protocol/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startBroker } from '../../harness/broker-process.js'
import { GroupConsumer } from '../../harness/group-consumer.js'
import { basic, call, publish, put } from '../../harness/http-client.js'
import { batchOf } from '../../harness/packets.js'
import { TcpClient } from '../../harness/tcp-client.js'

const USERS = {
  administrator: { publish: ['#'], subscribe: ['#'], administer: ['#'] },
  monitor: { roles: ['monitor'] },
  reader: { subscribe: ['orders/#'] },
  outsider: { publish: ['own/#'], subscribe: ['own/#'], administer: ['own/#'] },
}
type User = keyof typeof USERS

/** What a user must not find in an answer, unless the request has it. `over HTTP from` precedes an address. */
const SECRETS: Record<User, RegExp | null> = {
  administrator: null,
  monitor: /salary|parcel|nightly|reports/,
  reader: /salary|payroll|worker-7|over HTTP from|nightly|reports/,
  outsider: /salary|parcel|payroll|orders|jobs|worker-7|nightly|reports/,
}

const [OK, NO, GROUP, JOB] = ['ok', 'NOT_AUTHORIZED', 'NO_SUCH_GROUP', 'NO_SUCH_JOB'] as const
type Outcomes = readonly [monitor: string, reader: string, outsider: string]
const ALL: Outcomes = [OK, OK, OK]
const NONE: Outcomes = [NO, NO, NO]
const MONITORS: Outcomes = [OK, NO, NO]
const READERS: Outcomes = [NO, OK, NO]

interface Row {
  readonly input?: object
  readonly outcomes: Outcomes
  /** The outcome for the administrator, if the request passes the check of rights and then fails. */
  readonly allowed?: string
  /** The same request in the native protocol. There, a hidden group is NOT_AUTHORIZED, as in all releases. */
  readonly packet?: object
}

/** The rows run in this order, so those that remove something come last. */
function rowsOf({ order, delayed }: Scene): Record<OperationName, Row> {
  const jobs = { name: 'jobs' }
  const list = (state: string, group = 'jobs') => ({ type: PacketType.LISTREQ, group, state, from: 0, countMax: 10 })
  const retry = (isCancelled: boolean, group = 'jobs') => ({
    type: PacketType.RETRYREQ,
    group,
    isCancelled,
    offsets: [delayed],
  })
  const tenants = (change: object | null) => ({
    type: PacketType.TENANTREQ,
    group: 'jobs',
    tenant: 'a',
    countMax: 1,
    change,
  })
  const readsGroup = { input: jobs, outcomes: [NO, OK, GROUP] } as const
  const changesGroup = { input: jobs, outcomes: [NO, NO, GROUP] } as const
  const schedule = (action: string) => ({
    input: { name: 'nightly' },
    outcomes: NONE,
    packet: { type: PacketType.SCHEDREQ, action, name: 'nightly' },
  })
  const unknownJob = { input: { id: 'a' }, outcomes: [JOB, JOB, JOB], allowed: JOB } as const
  const later = { input: { topic: 'orders/1', offset: delayed }, outcomes: NONE }
  const session = { clientId: 'absent', user: 'administrator' }
  const token = { input: { name: 't', user: 'administrator' }, outcomes: NONE }
  return {
    getVersion: { outcomes: ALL },
    getCluster: { outcomes: MONITORS },
    getTroubles: { outcomes: ALL },
    getStats: { outcomes: MONITORS },
    resizeCluster: { input: { replicas: 1 }, outcomes: NONE },
    listClients: { outcomes: ALL },
    listSessions: { outcomes: ALL },
    listSubscriptions: { outcomes: ALL },
    listAnonymousClients: { outcomes: NONE },
    listUsers: { outcomes: ALL },
    listRoles: { outcomes: ALL },
    listTokens: { outcomes: ALL },
    listTopics: { outcomes: ALL },
    listTopicLevels: { input: { numbers: true }, outcomes: ALL },
    getDiskUsage: { outcomes: ALL },
    listPolicies: { outcomes: ALL },
    listGroups: { outcomes: ALL },
    getGroupStats: { input: jobs, outcomes: [OK, OK, GROUP] },
    searchMessages: { outcomes: ALL },
    readMessages: { input: { topic: 'orders/1' }, outcomes: READERS },
    getMessageHistory: { input: { topic: 'orders/1', offset: order }, outcomes: READERS },
    listInProgress: { ...readsGroup, packet: list('in work') },
    listWaiting: { ...readsGroup, packet: list('waiting') },
    listDeadLetters: readsGroup,
    getDeadCauses: readsGroup,
    listSchedules: { outcomes: ALL, packet: { type: PacketType.SCHEDREQ, action: 'list', name: '' } },
    listDelayed: { input: { topic: 'orders/1' }, outcomes: NONE, packet: list('waiting', '$delayed/orders/1') },
    addJob: { input: { group: 'other', topic: 'orders/1', body: 'a' }, outcomes: NONE },
    getJob: unknownJob,
    getJobChildren: unknownJob,
    cancelJob: unknownJob,
    retryJob: unknownJob,
    runJob: unknownJob,
    removeJob: unknownJob,
    listQueues: { outcomes: ALL },
    countJobs: { input: { queue: 'orders/mail' }, outcomes: [OK, OK, NO] },
    listJobs: { input: { queue: 'orders/mail' }, outcomes: READERS },
    retryJobs: { input: { queue: 'orders/mail' }, outcomes: NONE },
    runJobs: { input: { queue: 'orders/mail' }, outcomes: NONE },
    removeJobs: { input: { queue: 'orders/mail', states: ['done'] }, outcomes: NONE },
    takeMessages: readsGroup,
    extendLeases: { input: { receipts: ['a'] }, outcomes: ALL },
    settleMessages: { input: { items: [{ receipt: 'a', outcome: 'done' }] }, outcomes: ALL },
    getNextDelayed: { outcomes: ALL },
    deliverDelayed: { ...later, packet: retry(false, '$delayed/orders/1') },
    cancelDelayed: { ...later, packet: retry(true, '$delayed/orders/1') },
    retryNow: { ...changesGroup, packet: retry(false) },
    cancelRetries: { ...changesGroup, packet: retry(true) },
    redrive: changesGroup,
    discard: changesGroup,
    purgeGroup: changesGroup,
    seekGroup: { ...changesGroup, input: { ...jobs, to: 'new' } },
    setGroup: { input: { ...jobs, maxAttempts: 3, tenants: { by: 'key' } }, outcomes: NONE },
    listTenants: { ...readsGroup, packet: tenants(null) },
    setTenant: { ...changesGroup, input: { ...jobs, tenant: 'a', inWorkMax: 1 }, packet: tenants({ inWorkMax: 1 }) },
    deleteGroup: { ...changesGroup, allowed: 'SUBSCRIPTION_IN_USE' },
    pauseSchedule: schedule('pause'),
    resumeSchedule: schedule('resume'),
    runSchedule: schedule('run'),
    editSchedule: { input: { name: 'nightly', missed: 'skip' }, outcomes: NONE },
    setSchedule: {
      input: { name: 'nightly', everyMs: 3_600_000, topic: 'own/1', body: 'x' },
      outcomes: NONE,
      packet: {
        type: PacketType.SCHEDULE,
        name: 'nightly',
        settings: { everyMs: 3_600_000 },
        message: batchOf('own/1', ['x']),
      },
    },
    // The administrator has moved `nightly` to the outsider's topic.
    deleteSchedule: {
      ...schedule('remove'),
      input: { name: 'weekly' },
      packet: { ...schedule('remove').packet, name: 'monthly' },
    },
    setPolicy: { input: { filter: 'orders/#', maxCount: 9 }, outcomes: NONE },
    deletePolicy: { input: { filter: 'orders/#' }, outcomes: NONE },
    deleteTopic: { input: { topic: 'orders/1' }, outcomes: NONE },
    eraseMessages: { input: { filter: 'orders/#', key: 'k' }, outcomes: NONE },
    startScrub: { outcomes: NONE },
    getArchive: { outcomes: MONITORS },
    getScrub: { outcomes: MONITORS },
    deleteSession: { input: session, outcomes: NONE, allowed: 'NO_SUCH_SUBSCRIPTION' },
    deleteSubscription: { input: { ...session, name: 's' }, outcomes: NONE, allowed: 'NO_SUCH_SUBSCRIPTION' },
    addUser: { input: { name: 'new' }, outcomes: NONE },
    changeUser: { input: { name: 'new', publish: ['a'] }, outcomes: NONE },
    deleteUser: { input: { name: 'new' }, outcomes: NONE },
    setRole: { input: { name: 'r' }, outcomes: NONE },
    deleteRole: { input: { name: 'r' }, outcomes: NONE },
    addToken: token,
    revokeToken: token,
  }
}

type Scene = Awaited<ReturnType<typeof scene>>

/** The group `jobs` has lost the topics `payroll/#`. Of each topic, one message is dead, one waits and one is held. */
async function scene() {
  const broker = await startBroker()
  const { port } = broker.tcp
  const settings = { filters: ['payroll/#', 'orders/#'], retry: { delaysMs: [3_600_000] } }
  const worker = await GroupConsumer.join(port, 'jobs', settings, 'worker-7')
  const waiting: number[] = []
  for (const [topic, text] of [
    ['payroll/1', 'salary'],
    ['orders/1', 'parcel'],
  ] as const) {
    for (let i = 0; i < 3; i++) await publish(broker, { topic, body: text, key: text })
    const [dead, failed] = await worker.take(3)
    await worker.settle([dead!], 'dead', `bad ${text}`)
    await worker.settle([failed!], 'retry', `late ${text}`)
    waiting.push(failed!.offset)
  }
  await put(broker, '/v1/groups', { name: 'jobs', filters: ['orders/#'] })
  for (const name of ['nightly', 'weekly', 'monthly'])
    await put(broker, '/v1/schedules', { name, everyMs: 3_600_000, topic: 'reports/1', body: 'x' })
  const delayed = (await publish(broker, { topic: 'orders/1', body: 'parcel', delayMs: 3_600_000 })).json[
    'offset'
  ] as number
  const passwords = new Map<string, string>()
  const loginOf = (user: string) => (passwords.has(user) ? basic(user, passwords.get(user)!) : {})
  const http = (user: User, name: OperationName, input: object = {}, headers: object = {}) => {
    const { method, url, body } = requestOf(OPERATIONS[name], input)
    return call(broker, method, url, body ?? (method === 'PUT' ? {} : undefined), { ...loginOf(user), ...headers })
  }
  for (const [name, rights] of Object.entries(USERS)) {
    // The user `anonymous` keeps the worker connected.
    const anonymous = name === 'administrator' && { keepAnonymous: true }
    const { json } = await http('administrator', 'addUser', { name, ...rights, ...anonymous })
    passwords.set(name, json['password'] as string)
  }
  const connect = async (user: User | null) => {
    const client = await TcpClient.open(port)
    onTestFinished(() => client.close())
    const login = user && {
      authMethod: 'PLAIN',
      authData: encodePlainCredentials({ username: user, password: passwords.get(user)! }),
    }
    client.send(connectPacket({ clientId: null, ...login }))
    await client.queue.take(PacketType.CONNACK)
    return async (packet: object): Promise<Record<string, unknown>> => {
      client.send({ ...packet, requestId: 1 } as Packet)
      await vi.waitUntil(() => client.queue.packets.length > 0, { interval: 1, timeout: 60_000 })
      return { ...client.queue.packets.shift() }
    }
  }
  return { broker, http, connect, loginOf, delayed, payroll: waiting[0]!, order: waiting[1]! }
}

test('each operation gives the same outcome over HTTP and in packets, and shows nothing that the user may not see', async () => {
  const made = await scene()
  await made.http('administrator', 'setGroup', { name: '$queues/orders/mail' })
  const rows = rowsOf(made)
  expect(Object.keys(rows).sort()).toEqual(Object.keys(OPERATIONS).sort())
  const users = ['monitor', 'reader', 'outsider', 'administrator'] as const
  const natives = await Promise.all(users.map(made.connect))
  for (const [name, { input = {}, outcomes, allowed = OK, packet }] of Object.entries(rows))
    for (const [i, user] of users.entries()) {
      const check = (way: string, answer: Record<string, unknown>, expected: string) => {
        expect.soft(answer['code'] ?? OK, `${name} of the ${user}, ${way}`).toBe(expected)
        const named = JSON.stringify(input).match(/jobs|nightly|orders/g) ?? []
        const text = named.reduce((rest, word) => rest.replaceAll(word, ''), JSON.stringify(answer))
        if (SECRETS[user] !== null) expect.soft(text, `${name} of the ${user}, ${way}`).not.toMatch(SECRETS[user])
      }
      const expected = outcomes[i] ?? allowed
      check('HTTP', (await made.http(user, name as OperationName, input)).json, expected)
      if (packet !== undefined) check('packet', await natives[i]!(packet), expected === GROUP ? NO : expected)
    }
})

test("a reader sees the errors of a group's present topics, and not those of its former topics", async () => {
  const { http, connect } = await scene()
  for (const [user, errors, former] of [
    ['reader', [null, 'late parcel'], '(hidden)'],
    ['administrator', ['late salary', 'late parcel'], '["payroll/#","orders/#"]'],
  ] as const) {
    const listed = errors.map((error) => ({ error }))
    expect((await http(user, 'listWaiting', { name: 'jobs' })).json).toMatchObject({ items: listed })
    const packet = { type: PacketType.LISTREQ, group: 'jobs', state: 'waiting', from: 0, countMax: 10 }
    expect(await (await connect(user))(packet)).toMatchObject({ messages: listed })
    const change = expect.stringContaining(`filters ${former} -> ["orders/#"]`)
    expect((await http(user, 'listGroups')).json).toMatchObject({ items: [{ change }] })
  }
})

test('the history of a removed message has no errors for a reader who names another topic', async () => {
  const { broker, http, payroll } = await scene()
  vi.spyOn(broker.broker, 'read').mockResolvedValue({
    batches: [],
    nextOffset: broker.broker.highWatermark,
    isThinned: true,
  })
  const ask = async (user: User) => (await http(user, 'getMessageHistory', { topic: 'orders/1', offset: payroll })).json
  expect(JSON.stringify(await ask('administrator'))).toContain('salary')
  expect(JSON.stringify(await ask('reader'))).not.toContain('salary')
})

test('the answer to a changed policy names only a group that the user may see', async () => {
  const { broker, http, connect, loginOf } = await scene()
  const ask = await connect('administrator')
  const join = {
    type: PacketType.JOIN,
    subscriptionId: 1,
    group: 'audit',
    settings: { filters: ['own/#', 'payroll/#'] },
  }
  await ask({ ...join, from: { kind: 'new' }, creditMessages: 0, creditBytes: 0 })
  await ask({ type: PacketType.UNSUBSCRIBE, subscriptionId: 1, forget: false })
  await call(broker, 'POST', '/pub', { topic: 'own/1', body: 'x' }, loginOf('outsider'))
  const policy = { filter: 'own/#', isAckedRemoved: true }
  expect((await http('administrator', 'setPolicy', policy)).json).toMatchObject({ keptFor: 'audit' })
  for (const { status, json } of [
    await http('outsider', 'setPolicy', policy),
    await http('outsider', 'deletePolicy', { filter: 'own/#' }),
  ])
    expect([status, json['keptFor']]).toEqual([200, undefined])
})

test('an answer is repeated only while the user has the rights for it', async () => {
  const { http, connect } = await scene()
  const native = await connect('outsider')
  const schedule = { name: 'mine', everyMs: 3_600_000, topic: 'own/1', body: 'x' }
  const pause = {
    type: PacketType.SCHEDREQ,
    action: 'pause',
    name: 'mine',
    call: { caller: 1, number: 1, floor: 0, heldMs: 0 },
  }
  const both = async () => [
    (await http('outsider', 'setSchedule', schedule, { 'idempotency-key': 'k' })).json,
    await native(pause),
  ]
  const first = await both()
  expect(first).toMatchObject([{ topic: 'own/1' }, { schedules: [{ topic: 'own/1' }] }])
  expect(await both()).toEqual(first)
  await http('administrator', 'changeUser', { name: 'outsider', publish: [], subscribe: [], administer: [] })
  const later = await both()
  expect(later).toMatchObject([{ code: NO }, { code: NO }])
  expect(JSON.stringify(later)).not.toContain('own/1')
})

test('`reply-to` needs the same right both ways, also without a user name', async () => {
  const { broker, http, connect, loginOf } = await scene()
  const rights = { publish: ['own/#'], subscribe: ['read/#'], administer: ['managed/#'] }
  await http('administrator', 'changeUser', { name: 'outsider', ...rights })
  await http('administrator', 'changeUser', {
    name: 'anonymous',
    publish: rights.publish,
    subscribe: rights.subscribe,
    administer: [],
  })
  for (const user of ['outsider', null] as const) {
    const native = await connect(user)
    const outcomes = {
      'own/1': OK,
      'read/1': OK,
      'managed/1': user ? OK : NO,
      'reply/x': OK,
      'a@b.c': OK,
      'payroll/1': NO,
    }
    for (const [replyTo, expected] of Object.entries(outcomes)) {
      const headers = { [REPLY_TO_HEADER]: replyTo }
      const { json } = await call(broker, 'POST', '/pub', { topic: 'own/1', body: 'x', headers }, loginOf(user ?? ''))
      const answer = await native({ type: PacketType.PUBLISH, batch: batchOf('own/1', ['x'], { headers }) })
      expect([json['code'] ?? OK, answer['code'] ?? OK], `${replyTo} of ${user}`).toEqual([expected, expected])
    }
  }
})
