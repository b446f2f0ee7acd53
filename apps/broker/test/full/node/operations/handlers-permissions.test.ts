import { OPERATIONS, type OperationName, requestOf } from '@gomq/api'
import { PACKET_PERMISSIONS } from '@gomq/engine'
import type { JobreqPacket, QueuereqPacket } from '@gomq/protocol'
import {
  type EngineRequest,
  encodePlainCredentials,
  type Packet,
  PacketType,
  REPLY_TO_HEADER,
  type SchedreqPacket,
} from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { isAudited } from '../../../../src/audited-change.js'
import { type NativeOperation, operationOf } from '../../../../src/clients/packet-operations.js'
import { startBroker } from '../../../harness/broker-process.js'
import { GroupConsumer } from '../../../harness/group-consumer.js'
import { basic, call, publish, put } from '../../../harness/http-client.js'
import { batchOf } from '../../../harness/packets.js'
import { TcpClient } from '../../../harness/tcp-client.js'

const USERS = {
  administrator: { publish: ['#'], subscribe: ['#'], administer: ['#'] },
  monitor: { roles: ['monitor'] },
  reader: { subscribe: ['orders/#'] },
  outsider: { publish: ['own/#'], subscribe: ['own/#'], administer: ['own/#'] },
  team: { publish: ['orders/#', 'reports/#'], subscribe: ['orders/#'], administer: ['orders/#'] },
  publisher: { publish: ['orders/#', 'reports/#'] },
  denied: { publish: ['#'], subscribe: ['#'], deny: ['payroll/#'] },
  barred: { publish: ['#'], subscribe: ['#'], administer: ['#'], deny: ['orders/#', 'reports/#'] },
}
type User = keyof typeof USERS

/** What a user must not find in an answer, unless the request has it. `over HTTP from` precedes an address. */
const SECRETS = {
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
  /** The outcome for the administrator, if the request passes the check of permissions and then fails. */
  readonly allowed?: string
  /** The same request in the native protocol. */
  readonly packet?: object
}

/**
 * The compiler asks for a row for each operation, and for its packet if the native protocol has it. A packet for
 * `setGroup` can only pause and resume a queue: see {@link twinsOf}.
 */
type Rows = Record<OperationName, Row> & Record<Exclude<NativeOperation, 'setGroup'>, Pick<Required<Row>, 'packet'>>

const QUEUE = '$queues/orders/mail'
const jobId = (number: number) => String(number).padStart(24, '0')
const byId = (number: number) => ({ id: jobId(number) })
const ofJob = (action: string, address: object) => ({
  ...{ type: PacketType.JOBREQ, action, group: '', id: null, name: null, waitMs: 0, seen: null, from: 0 },
  ...address,
})
const ofQueue = (action: string, more: object = {}) => ({
  ...{ type: PacketType.QUEUEREQ, action, group: QUEUE, id: null, selection: null, settings: null },
  ...more,
})
const inStates = (...states: string[]) => ({
  selection: { states, kind: null, tenant: null, isNewestFirst: false, after: null, limit: 10 },
})

/** The rows run in this order, so those that remove something come last. */
function rowsOf({ order, payroll, delayed }: Scene): Rows {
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
  const absent = { group: QUEUE, ...byId(99) }
  const unknownJob = (packetOf: (action: string, address: object) => object, action: string) =>
    ({ input: absent, outcomes: [JOB, JOB, JOB], allowed: JOB, packet: packetOf(action, absent) }) as const
  const later = { input: { topic: 'orders/1', offset: delayed }, outcomes: NONE }
  const session = { clientId: 'absent', user: 'administrator' }
  const token = { input: { name: 't', user: 'administrator' }, outcomes: NONE }
  return {
    getVersion: { outcomes: ALL },
    getCluster: { outcomes: MONITORS },
    getTroubles: { outcomes: ALL },
    getStats: { outcomes: MONITORS },
    resizeCluster: { input: { replicas: 1 }, outcomes: NONE },
    getClientSummary: { outcomes: ALL },
    listClients: { outcomes: ALL },
    listClientHistory: { outcomes: ALL },
    listClientSubscriptions: { input: { clientId: 'c' }, outcomes: ALL },
    listSessions: { outcomes: ALL },
    listSubscriptions: { outcomes: ALL },
    listAnonymousClients: { outcomes: NONE },
    getOwnRights: { outcomes: ALL },
    listUsers: { outcomes: ALL },
    listRoles: { outcomes: ALL },
    listTokens: { outcomes: ALL },
    listTopics: { outcomes: ALL },
    listTopicLevels: { input: { numbers: true }, outcomes: ALL },
    listClientTopics: { input: { clientId: 'c' }, outcomes: ALL },
    explainTopic: { input: { topic: 'orders/1' }, outcomes: ALL },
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
    checkCron: { input: { cron: '@daily' }, outcomes: ALL },
    listDelayed: { input: { topic: 'orders/1' }, outcomes: NONE, packet: list('waiting', '$delayed/orders/1') },
    addJobs: { input: { queue: 'orders/mail', jobs: [{ body: 'a' }] }, outcomes: NONE },
    addJob: { input: { group: 'other', topic: 'orders/1', body: 'a' }, outcomes: NONE },
    getJob: unknownJob(ofJob, 'result'),
    getJobChildren: unknownJob(ofJob, 'children'),
    getJobChunks: unknownJob(ofJob, 'output'),
    getJobSteps: unknownJob(ofJob, 'steps'),
    writeJobOutput: {
      input: { ...byId(99), receipt: 'a', sequence: 0, chunks: [1] },
      outcomes: [JOB, JOB, JOB],
      allowed: JOB,
    },
    resumeJobSteps: { input: { ...byId(99), receipt: 'a' }, outcomes: [JOB, JOB, JOB], allowed: JOB },
    storeJobStep: {
      input: { ...byId(99), receipt: 'a', sequence: 0, name: 'a' },
      outcomes: [JOB, JOB, JOB],
      allowed: JOB,
    },
    cancelJob: unknownJob(ofJob, 'cancel'),
    retryJob: unknownJob(ofQueue, 'retry'),
    runJob: unknownJob(ofQueue, 'runNow'),
    updateJob: unknownJob(ofQueue, 'update'),
    completeJob: unknownJob(ofQueue, 'complete'),
    suspendJob: {
      input: { receipt: 'a', after: [] },
      outcomes: ['INVALID_ARGUMENT', 'INVALID_ARGUMENT', 'INVALID_ARGUMENT'],
      allowed: 'INVALID_ARGUMENT',
    },
    removeJob: unknownJob(ofQueue, 'remove'),
    listQueues: { outcomes: ALL },
    countJobs: { input: { group: QUEUE }, outcomes: [OK, OK, NO], packet: ofQueue('counts', inStates()) },
    listJobs: { input: { group: QUEUE }, outcomes: READERS, packet: ofQueue('list', inStates()) },
    retryJobs: { input: { group: QUEUE }, outcomes: NONE, packet: ofQueue('retry', inStates()) },
    cancelJobs: {
      input: { group: QUEUE, states: ['retrying'] },
      outcomes: NONE,
      packet: ofQueue('cancel', inStates('retrying')),
    },
    runJobs: {
      input: { group: QUEUE, states: ['retrying'] },
      outcomes: NONE,
      packet: ofQueue('runNow', inStates('retrying')),
    },
    removeJobs: {
      input: { group: QUEUE, states: ['done'] },
      outcomes: NONE,
      packet: ofQueue('remove', inStates('done')),
    },
    takeMessages: readsGroup,
    takeDeaths: { input: { queue: 'orders/mail' }, outcomes: [NO, NO, GROUP] },
    extendLeases: { input: { receipts: ['a'] }, outcomes: ALL },
    settleMessages: { input: { items: [{ receipt: 'a', outcome: 'done' }] }, outcomes: ALL },
    getNextDelayed: { outcomes: ALL },
    deliverDelayed: { ...later, packet: retry(false, '$delayed/orders/1') },
    cancelDelayed: { ...later, packet: retry(true, '$delayed/orders/1') },
    retryNow: { ...changesGroup, input: { ...jobs, offsets: [order] }, packet: { ...retry(false), offsets: [order] } },
    cancelRetries: {
      ...changesGroup,
      input: { ...jobs, offsets: [payroll] },
      packet: { ...retry(true), offsets: [payroll] },
    },
    redrive: changesGroup,
    discard: changesGroup,
    purgeGroup: changesGroup,
    seekGroup: { ...changesGroup, input: { ...jobs, to: 'new' } },
    setGroup: { input: { ...jobs, maxAttempts: 3, tenants: { by: 'key' } }, outcomes: NONE },
    listTenants: { ...readsGroup, input: { ...jobs, tenant: 'a' }, packet: tenants(null) },
    setTenant: { ...changesGroup, input: { ...jobs, tenant: 'a', inWorkMax: 1 }, packet: tenants({ inWorkMax: 1 }) },
    resetUsed: { ...changesGroup, input: { ...jobs, tenant: 'a' }, packet: { ...tenants(null), isReset: true } },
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
    listErasures: { outcomes: MONITORS },
    getScrub: { outcomes: MONITORS },
    disconnectClient: { input: session, outcomes: NONE, allowed: 'NO_SUCH_SUBSCRIPTION' },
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

/** The tests compare more refusals than the log takes in ten seconds. So these pass at once when it is full. */
function skipPauseOfLog(): void {
  const { now } = performance
  performance.now = () => now.call(performance) + 10_000
  onTestFinished(() => void (performance.now = now))
}

type Scene = Awaited<ReturnType<typeof scene>>

/** The group `jobs` has lost the topics `payroll/#`. Of each topic, one message is dead, one waits and one is held. */
async function scene() {
  const lines: Record<string, unknown>[] = []
  const write = (line: string) => {
    lines.push(JSON.parse(line))
    if ('next' in lines.at(-1)!) skipPauseOfLog()
  }
  const broker = await startBroker([], undefined, pino({}, { write }))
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
  for (const [name, permissions] of Object.entries(USERS)) {
    // The user `anonymous` keeps the worker connected.
    const anonymous = name === 'administrator' && { keepAnonymous: true }
    const { json } = await http('administrator', 'addUser', { name, ...permissions, ...anonymous })
    passwords.set(name, json['password'] as string)
  }
  const connect = async (user: User | null) => {
    const client = await TcpClient.open(port)
    onTestFinished(() => client.close())
    const login = user && {
      authMethod: 'PLAIN',
      authData: encodePlainCredentials({ username: user, password: passwords.get(user)! }),
    }
    client.send(nativeConnectPacket({ clientId: null, ...login }))
    await client.queue.take(PacketType.CONNACK)
    return async (packet: object): Promise<Record<string, unknown>> => {
      client.send({ ...packet, requestId: 1 } as Packet)
      await vi.waitUntil(() => client.queue.packets.length > 0, { interval: 1, timeout: 60_000 })
      return { ...client.queue.packets.shift() }
    }
  }
  /** The audit lines since the last call, without what differs between two clients. */
  const takeAudit = () =>
    lines
      .splice(0)
      .filter(({ audit }) => audit === 'changed' || audit === 'refused')
      .map(({ audit, user, request, name, code, reason, msg }) => ({ audit, user, request, name, code, reason, msg }))
  return { broker, takeAudit, http, connect, loginOf, delayed, payroll: waiting[0]!, order: waiting[1]! }
}

test('each operation gives the same outcome over HTTP and in packets, and shows nothing that the user may not see', async () => {
  const made = await scene()
  await made.http('administrator', 'setGroup', { name: '$queues/orders/mail' })
  const rows = rowsOf(made)
  expect(Object.keys(rows).sort()).toEqual(Object.keys(OPERATIONS).sort())
  const users = ['monitor', 'reader', 'outsider', 'administrator'] as const
  const natives = await Promise.all(users.map(made.connect))
  for (const [name, { input = {}, outcomes, allowed = OK, packet }] of Object.entries<Row>(rows))
    for (const [i, user] of users.entries()) {
      const check = (way: string, answer: Record<string, unknown>, expected: string) => {
        expect.soft(answer['code'] ?? OK, `${name} of the ${user}, ${way}`).toBe(expected)
        const named = JSON.stringify(input).match(/jobs|nightly|orders/g) ?? []
        const text = named.reduce((rest, word) => rest.replaceAll(word, ''), JSON.stringify(answer))
        if (SECRETS[user] !== null) expect.soft(text, `${name} of the ${user}, ${way}`).not.toMatch(SECRETS[user])
      }
      const expected = outcomes[i] ?? allowed
      made.takeAudit()
      check('HTTP', (await made.http(user, name as OperationName, input)).json, expected)
      const isChange = expected === OK && isAudited(OPERATIONS[name as OperationName])
      const lines = expected === NO ? [{ audit: 'refused', user }] : isChange ? [{ audit: 'changed', user }] : []
      expect.soft(made.takeAudit(), `the audit of ${name} of the ${user}`).toMatchObject(lines)
      if (packet !== undefined) check('packet', await natives[i]!(packet), expected)
    }
})

/** Packets without an admin operation: they publish, consume, or belong to their connection. */
const WITHOUT_TWIN = [
  ...['CONNECT', 'DISCONNECT', 'PINGREQ', 'PINGRESP', 'FENCEREQ', 'PUBLISH', 'PUBLIST', 'PUBID', 'PUBIDS', 'TRANSACT'],
  ...['SUBSCRIBE', 'UNSUBSCRIBE', 'ACK', 'CREDIT', 'LAGREQ', 'BEGIN', 'SETTLE', 'PROGRESS', 'DEATHREQ', 'INTERESTREQ'],
  ...['WRITES', 'WITHDRAW'],
]

type Twin = readonly [name: OperationName, input: object, packet: object]

/** Each native request with its operation. The compiler asks for an entry when a packet gets a new action. */
function twinsOf(made: Scene): Twin[] {
  const named = { group: QUEUE, name: 'daily' }
  const jobs: Record<JobreqPacket['action'], Twin[]> = {
    status: [['getJob', named, ofJob('status', named)]],
    result: [['getJob', byId(1), ofJob('result', byId(1))]],
    output: [['getJobChunks', byId(1), ofJob('output', byId(1))]],
    steps: [['getJobSteps', byId(1), ofJob('steps', byId(1))]],
    children: [['getJobChildren', byId(1), ofJob('children', byId(1))]],
    cancel: [
      ['cancelJob', named, ofJob('cancel', named)],
      ['cancelJob', byId(2), ofJob('cancel', byId(2))],
    ],
  }
  const queues: Record<
    Exclude<
      QueuereqPacket['action'],
      'create' | 'logs' | 'queues' | 'total' | 'hold' | 'unhold' | 'write' | 'workers' | 'delete'
    >,
    Twin[]
  > = {
    counts: [['countJobs', { group: QUEUE }, ofQueue('counts', inStates())]],
    list: [['listJobs', { group: QUEUE }, ofQueue('list', inStates())]],
    get: [['getJob', byId(3), ofQueue('get', byId(3))]],
    retry: [['retryJob', byId(3), ofQueue('retry', byId(3))]],
    runNow: [['runJob', byId(3), ofQueue('runNow', byId(3))]],
    cancel: [['cancelJobs', { group: QUEUE, states: ['delayed'] }, ofQueue('cancel', inStates('delayed'))]],
    complete: [['completeJob', byId(3), ofQueue('complete', byId(3))]],
    update: [
      [
        'updateJob',
        { ...byId(3), priority: 1 },
        ofQueue('update', { ...byId(3), update: { value: null, delay: null, priority: 1 } }),
      ],
    ],
    remove: [
      ['removeJob', byId(3), ofQueue('remove', byId(3))],
      ['removeJobs', { group: QUEUE, states: ['delayed'] }, ofQueue('remove', inStates('delayed'))],
    ],
    set: [{ maxAttempts: 4 }, { deadLetterTopic: 'own/dead' }].map((settings) => [
      'setGroup',
      { name: QUEUE, ...settings },
      ofQueue('set', { settings }),
    ]),
    pause: [['setGroup', { name: QUEUE, isPaused: true }, ofQueue('pause')]],
    resume: [['setGroup', { name: QUEUE, isPaused: false }, ofQueue('resume')]],
  }
  const ofSchedule = (name: OperationName, action: string): Twin => [
    name,
    { name: 'weekly' },
    { type: PacketType.SCHEDREQ, action, name: 'weekly' },
  ]
  const schedules: Record<Exclude<SchedreqPacket['action'], 'list'>, Twin> = {
    get: ofSchedule('listSchedules', 'get'),
    pause: ofSchedule('pauseSchedule', 'pause'),
    resume: ofSchedule('resumeSchedule', 'resume'),
    run: ofSchedule('runSchedule', 'run'),
    remove: ofSchedule('deleteSchedule', 'remove'),
  }
  const ofRows = Object.entries<Row>(rowsOf(made)).flatMap(([name, { input = {}, packet }]): Twin[] =>
    packet === undefined || /(pause|resume|run|delete)Schedule/.test(name)
      ? []
      : [[name as OperationName, input, packet]],
  )
  return [...ofRows, ...[jobs, queues].flatMap((each) => Object.values(each).flat()), ...Object.values(schedules)]
}

/** A {@link scene} whose group has tenants, and with four delayed jobs in a queue. */
async function sceneWithJobs() {
  const made = await scene()
  await made.http('administrator', 'setGroup', { name: 'jobs', tenants: { by: 'key' } })
  const ids = [1, 2, 3, 4].map(jobId)
  const added = await (await made.connect('administrator'))({
    ...{ type: PacketType.TRANSACT, acks: [] },
    batches: [batchOf(`$delayed/${QUEUE}/$0`, ['a', 'b', 'c', 'd'], { delay: 3_600_000 })],
    jobs: [{ group: QUEUE, keepMs: 60_000, ids, names: ['daily', null, null, null], after: null }],
  })
  expect(added).toMatchObject({ type: PacketType.TRANSACTED })
  return made
}

/** What an answer says, in a form that both ways have: its code, its count, or the entries of its list. */
function gistOf(answer: Record<string, unknown>, name: OperationName): unknown {
  const { code, detail, message, counts, items, children, messages, tenants, schedules, jobs } = answer
  if (typeof code === 'string') return { code, text: detail ?? message }
  if (name === 'countJobs') return counts ?? Object.values(answer)
  if (name === 'cancelJob') return answer['isCancelled']
  if (name === 'getJob') return ((jobs as { job?: object }[] | undefined) ?? [answer]).map(entryOf)
  if (name === 'getJobSteps') return Object(answer['steps'] ?? Object(answer['output']).chunks).length
  if (name === 'getJobChunks') return Object(answer['job'] ?? Object(jobs)[0]).state
  if (OPERATIONS[name].method === 'GET')
    return ((items ?? children ?? messages ?? tenants ?? schedules ?? jobs) as object[]).map(entryOf)
  if (name.endsWith('Jobs'))
    return answer['removed'] ?? answer['cancelled'] ?? answer['retried'] ?? answer['hurried'] ?? (counts as number[])[0]
  return answer['count'] ?? answer['retried'] ?? answer['cancelled'] ?? OK
}

function entryOf(entry: { job?: object }): unknown[] {
  const { id, name, offset, state, error, clientId } = (entry.job ?? entry) as Record<string, unknown>
  return [id ?? name ?? offset, state, error ?? null, clientId || null]
}

test('every native request either has a twin in the table of operations, or is known to have none', async () => {
  const twins = twinsOf(await scene())
  for (const [name, , packet] of twins) expect(operationOf(packet as EngineRequest)?.[0]).toBe(name)
  const tested = new Set(twins.map(([, , packet]) => (packet as Packet).type))
  const others = Object.keys(PACKET_PERMISSIONS).filter(
    (type) => !tested.has(PacketType[type as keyof typeof PacketType]),
  )
  // A JOIN has other permissions than `setGroup`, and a test of its own.
  expect(others.sort()).toEqual([...WITHOUT_TWIN, 'JOIN'].sort())
  for (const type of WITHOUT_TWIN)
    expect(operationOf({ type: PacketType[type as keyof typeof PacketType] } as EngineRequest)).toBeUndefined()
})

test.each(Object.keys(USERS) as User[])('the %s gets the same answers and audit lines both ways', async (user) => {
  const [first, second] = [await sceneWithJobs(), await sceneWithJobs()]
  const native = await second.connect(user)
  const packets = twinsOf(second)
  for (const each of [first, second]) each.takeAudit()
  for (const [i, [name, input]] of twinsOf(first).entries()) {
    const overHttp = [gistOf((await first.http(user, name, input)).json, name), first.takeAudit()]
    expect.soft([gistOf(await native(packets[i]![2]), name), second.takeAudit()], name).toEqual(overHttp)
  }
})

test('the audit log names the user who completes a job, both ways', async () => {
  const { http, connect, takeAudit } = await sceneWithJobs()
  takeAudit()
  await http('team', 'completeJob', { ...byId(1), result: 'secret' })
  await (await connect('administrator'))(ofQueue('complete', byId(2)))
  const line = { audit: 'changed', request: 'PUT /v1/jobs/complete' }
  expect(takeAudit()).toMatchObject(['team', 'administrator'].map((user) => ({ ...line, user })))
})

test('a consumer that changes its group gets the audit line of that change, and another one gets none', async () => {
  const { http, connect, takeAudit } = await scene()
  const join = async (settings: object) => {
    const packet = { type: PacketType.JOIN, subscriptionId: 1, group: 'jobs', settings, from: { kind: 'new' } }
    const answer = await (await connect('team'))({ ...packet, creditMessages: 0, creditBytes: 0 })
    expect(answer['type']).toBe(PacketType.JOINED)
    return takeAudit()
  }
  takeAudit()
  await http('team', 'setGroup', { name: 'jobs', maxAttempts: 3 })
  const lines = takeAudit()
  expect(lines).toMatchObject([{ audit: 'changed', user: 'team', name: 'jobs' }])
  expect([await join({ maxAttempts: 3 }), await join({ maxAttempts: 4 })]).toEqual([[], lines])
})

test('a queue shows who has paused it, both ways', async () => {
  const { http, connect } = await scene()
  const last = async () => (await http('team', 'listGroups', { name: QUEUE })).json
  await http('team', 'setGroup', { name: QUEUE })
  await (await connect('team'))(ofQueue('pause'))
  expect(await last()).toMatchObject({ items: [{ change: 'paused', changedBy: expect.stringContaining('team') }] })
  await http('team', 'setGroup', { name: QUEUE, isPaused: false })
  expect(await last()).toMatchObject({ items: [{ change: 'resumed', changedBy: expect.stringContaining('team') }] })
})

test.each([
  ['a former topic', 'jobs', 'reader'],
  ['a denied dead letter', 'watch', 'denied'],
] as const)('the list of tenants has no key of %s', async (_, name, user) => {
  const { http, connect } = await scene()
  const made = name === 'watch' && { filters: ['dead/jobs'], from: 'earliest' }
  await http('administrator', 'setGroup', { name, ...made, tenants: { by: 'key' } })
  const listed = async (asker: User, more: object = {}) => (await http(asker, 'listTenants', { name, ...more })).json
  if (made) await http('administrator', 'takeMessages', { name, max: 1, waitMs: 20_000 })
  await expect.poll(() => listed('administrator')).toMatchObject({ items: [{ name: 'parcel' }, { name: 'salary' }] })

  expect(await listed(user)).toMatchObject({ items: [{ name: 'parcel' }], total: 1 })
  expect(await listed(user, { contains: 'sal' })).toEqual({ items: [], total: 0 })
  expect(await listed(user, { tenant: 'salary' })).toMatchObject({ items: [{ inWork: 0, queued: 0, oldestAt: null }] })
  const packet = { type: PacketType.TENANTREQ, group: name, tenant: null, countMax: 10, change: null }
  expect(await (await connect(user))(packet)).toMatchObject({ tenants: [{ name: 'parcel' }] })
})

test('no way of reading over HTTP shows the dead letter of a denied message', async () => {
  const { http, broker, loginOf } = await scene()
  await http('administrator', 'setGroup', { name: 'watch', filters: ['dead/jobs'], from: 'earliest' })
  const letters = (await http('administrator', 'readMessages', { topic: 'dead/jobs' })).json['message_list']
  const [{ offset }] = letters as [{ offset: number }]
  const shown = async (name: OperationName, input: object) =>
    JSON.stringify((await http('denied', name, input)).json).match(/salary|parcel|NOT_AUTHORIZED/)?.[0]
  const hidden = async (name: OperationName, input: object) =>
    expect(JSON.stringify((await http('denied', name, input)).json), name).not.toContain('salary')
  expect(await shown('readMessages', { topic: 'dead/jobs' })).toBe('parcel')
  await hidden('searchMessages', { topic: 'dead/#' })
  expect(await shown('getMessageHistory', { topic: 'dead/jobs', offset })).toBe(NO)
  const copy = { topic: 'own/1', fromTopic: 'dead/jobs', fromOffset: offset }
  expect((await call(broker, 'POST', '/v1/publish/copy', copy, loginOf('denied'))).status).toBe(416)
  expect(await shown('takeMessages', { name: 'watch', max: 10, waitMs: 20_000 })).toBe('parcel')
  const dead = async () => (await http('administrator', 'listDeadLetters', { name: 'watch' })).json
  await expect.poll(dead).toMatchObject({ items: [{ offset, key: 'salary' }] })
  await hidden('listDeadLetters', { name: 'watch' })
  await http('administrator', 'redrive', { name: 'watch' })
  await http('administrator', 'takeMessages', { name: 'watch', waitMs: 20_000 })
  await hidden('listInProgress', { name: 'watch' })
})

test('over HTTP a reader takes no job of a queue, and its wait for a group ends when that gets another owner', async () => {
  const { broker, http } = await scene()
  expect((await http('reader', 'takeMessages', { queue: 'orders/mail' })).json).toMatchObject({ code: NO })
  expect(broker.broker.listing.group(QUEUE)).toBeUndefined()
  for (const change of [
    () => http('team', 'setGroup', { name: 'empty', owner: 'team' }),
    () => http('administrator', 'changeUser', { name: 'reader', subscribe: [] }),
  ]) {
    await http('team', 'setGroup', { name: 'empty', filters: ['orders/none'], owner: 'reader' })
    const taking = http('reader', 'takeMessages', { name: 'empty', waitMs: 20_000 })
    await expect.poll(() => broker.broker.listing.group('empty')!.members.length).toBe(1)
    await change()
    expect((await taking).json).toMatchObject({ code: NO })
  }
})

test('in a group without an owner a reader may take and settle, until the group gets one', async () => {
  const { http } = await scene()
  await http('team', 'setGroup', { name: 'open', filters: ['orders/#'], from: 'earliest' })
  const take = async (user: User) => (await http(user, 'takeMessages', { name: 'open', max: 2, waitMs: 20_000 })).json
  const settle = async (user: User, { receipt }: { receipt: string }) =>
    (await http(user, 'settleMessages', { items: [{ receipt, outcome: 'done' }] })).json['items']
  const [first, second] = (await take('reader'))['items'] as { receipt: string }[]
  for (const user of ['publisher', 'outsider', 'monitor'] as const) {
    expect(await take(user), user).toHaveProperty('code')
    expect(await settle(user, first!), user).toMatchObject([{ code: NO }])
  }
  expect(await settle('reader', first!)).toMatchObject([{ ok: true }])
  expect((await http('reader', 'setGroup', { name: 'open', owner: 'reader' })).json).toMatchObject({ code: NO })

  await http('team', 'setGroup', { name: 'open', owner: 'team' })
  expect(await settle('reader', second ?? first!)).toMatchObject([{ code: NO }])
  expect(await take('reader')).toMatchObject({ code: NO })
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

test('a merge moves the payload of a schedule only for a user who may read it', async () => {
  const { http } = await scene()
  await http('administrator', 'changeUser', { name: 'outsider', publish: ['own/#', 'hidden'] })
  await http('administrator', 'setSchedule', { name: 'moved', everyMs: 3_600_000, topic: 'hidden', body: 'secret' })
  const merge = async (user: 'outsider' | 'administrator', topic: string) =>
    (await http(user, 'setSchedule', { name: 'moved', topic, key: 'k', ifExists: 'merge' })).json
  expect([await merge('outsider', 'hidden'), await merge('outsider', 'own/1')]).toMatchObject([
    { topic: 'hidden' },
    { code: NO },
  ])
  expect(await merge('administrator', 'own/1')).toMatchObject({ topic: 'own/1' })
})

test('an answer is repeated only while the user has the permissions for it', async () => {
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
  const permissions = { publish: ['own/#'], subscribe: ['read/#'], administer: ['managed/#'] }
  await http('administrator', 'changeUser', { name: 'outsider', ...permissions })
  await http('administrator', 'changeUser', {
    name: 'anonymous',
    publish: permissions.publish,
    subscribe: permissions.subscribe,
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
