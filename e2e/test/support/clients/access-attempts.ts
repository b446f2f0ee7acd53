import type { SQS } from '@aws-sdk/client-sqs'
import { OPERATIONS, type OperationName, requestOf } from '@gomq/api'
import { connect, type GomqClient } from '@gomq/client'
import { REDRIVE_LABEL } from '@gomq/protocol'
import mqtt, { type MqttClient } from 'mqtt'
import type { BrokerProcess } from '../processes/broker-process.js'
import { gomqctl } from './gomqctl.js'
import { sqsClient } from './sqs.js'
import { authorizationOf, connectOptionsOf } from './users.js'

const INVOICES_ARN = 'arn:aws:sqs:us-east-1:000000000000:invoices'

/** The credentials of a user for each protocol. */
export interface Login {
  readonly name: string
  readonly password: string
  readonly token: string
  readonly accessKeyId: string
}

/** What a user has tried, and what came of it. */
export interface Attempt {
  readonly name: string
  /** `ok`, or the code of the refusal. */
  readonly outcome: string
  /** The answer. */
  readonly text: string
}

/** Addresses of the things that the attempts aim at: the topics `payroll/#`, their group `pay`, and a queue. */
export interface Targets {
  readonly offset: number
  readonly delayedOffset: number
  /** Of a job in the queue `invoices` that a worker holds. */
  readonly heldId: string
  readonly receipt: string
  /** Of another job, which a client of SQS holds. */
  readonly receiptHandle: string
}

/** Sends an operation over HTTP. @param authorization  undefined: no login */
export async function ask(
  { httpUrl }: BrokerProcess,
  authorization: string | undefined,
  name: OperationName,
  input: object = {},
): Promise<Attempt> {
  const { method, url, body } = requestOf(OPERATIONS[name], input)
  return send(httpUrl + url, authorization, name, method, body ?? (method === 'PUT' ? {} : undefined))
}

async function send(url: string, authorization: string | undefined, name: string, method: string, body?: unknown) {
  const headers = { 'content-type': 'application/json', ...(authorization && { authorization }) }
  const answer = await fetch(url, { method, headers, ...(body !== undefined && { body: JSON.stringify(body) }) })
  if (answer.headers.get('content-type')?.startsWith('text/event-stream')) {
    await answer.body!.cancel()
    return { name, outcome: 'ok', text: '' }
  }
  const text = await answer.text()
  // A request with several items has a code in each that is refused.
  const hasCode = !answer.ok || /^(extendLeases|settleMessages)$/.test(name)
  return { name, outcome: (hasCode && /"code":"(\w+)"/.exec(text)?.[1]) || 'ok', text }
}

/** An input that aims at a target; or one of these for an operation that takes no topic, group or job. */
type Aim = object | 'list' | 'broker' | 'users'

/** The compiler asks for a row for each operation. The rows run in this order, so those that remove come last. */
function aimsAt({ offset, delayedOffset, heldId, receipt }: Targets): Record<OperationName, Aim> {
  const [topic, queue, group, schedule] = [
    { topic: 'payroll/1' },
    { queue: 'invoices' },
    { name: 'pay' },
    { name: 'wages' },
  ]
  const job = (name: string) => ({ ...queue, name })
  const delayed = { ...topic, offset: delayedOffset }
  return {
    ...each('list', 'getDiskUsage', 'listTopicLevels', 'listTopics', 'listPolicies', 'listSchedules', 'listGroups'),
    ...each('list', 'listQueues', 'searchMessages', 'getNextDelayed', 'getTroubles', 'explainTopic', 'getOwnRights'),
    ...each(
      'broker',
      'getVersion',
      'getCluster',
      'getStats',
      'checkCron',
      'resizeCluster',
      'getArchive',
      'listErasures',
    ),
    ...each('broker', 'getScrub', 'startScrub', 'getClientSummary', 'listClients', 'listClientHistory', 'listSessions'),
    ...each('broker', 'listClientSubscriptions', 'listClientTopics', 'listSubscriptions', 'deleteSubscription'),
    ...each('broker', 'deleteSession', 'disconnectClient', 'listAnonymousClients', 'listUsers', 'listRoles'),
    ...each('broker', 'listTokens', 'getGroupStats', 'countJobs'),
    ...each('users', 'addUser', 'changeUser', 'deleteUser', 'setRole', 'deleteRole', 'addToken', 'revokeToken'),
    readMessages: topic,
    getMessageHistory: { ...topic, offset },
    listDelayed: topic,
    deliverDelayed: delayed,
    cancelDelayed: delayed,
    setSchedule: { ...schedule, ...topic, everyMs: 3_600_000, body: 'x' },
    editSchedule: { ...schedule, missed: 'skip' },
    pauseSchedule: schedule,
    resumeSchedule: schedule,
    runSchedule: schedule,
    deleteSchedule: schedule,
    addJob: { ...queue, body: 'x' },
    addJobs: { ...queue, jobs: [{ body: 'x' }] },
    listJobs: queue,
    getJob: { id: heldId },
    getJobChildren: { id: heldId },
    getJobChunks: { id: heldId },
    getJobSteps: { id: heldId },
    writeJobOutput: { id: heldId, receipt, sequence: 0, chunks: [1] },
    resumeJobSteps: { id: heldId, receipt },
    storeJobStep: { id: heldId, receipt, sequence: 1, name: 'a' },
    extendLeases: { receipts: [receipt] },
    suspendJob: { receipt, children: [{ ...queue, body: 'x' }] },
    settleMessages: { items: [{ receipt, outcome: 'done' }] },
    updateJob: { ...job('first'), priority: 1 },
    runJob: job('first'),
    cancelJob: job('first'),
    retryJob: job('first'),
    completeJob: job('second'),
    removeJob: job('third'),
    runJobs: { ...queue, states: ['delayed'] },
    retryJobs: queue,
    cancelJobs: { ...queue, states: ['retrying'] },
    removeJobs: { ...queue, states: ['done'] },
    listInProgress: group,
    listWaiting: group,
    listDeadLetters: group,
    getDeadCauses: group,
    listTenants: group,
    setGroup: { ...group, tenants: { by: 'key' } },
    setTenant: { ...group, tenant: 'a', inWorkMax: 1 },
    resetUsed: { ...group, tenant: 'a' },
    retryNow: group,
    cancelRetries: group,
    redrive: group,
    discard: group,
    seekGroup: { ...group, to: 'new' },
    purgeGroup: group,
    deleteGroup: group,
    takeMessages: queue,
    takeDeaths: queue,
    setPolicy: { filter: '+/1', maxCount: 1 },
    deletePolicy: { filter: 'payroll/#' },
    deleteTopic: topic,
    eraseMessages: { filter: '#', key: 'k' },
  }
}

function each<const Name extends OperationName>(aim: Aim, ...names: Name[]): Record<Name, Aim> {
  return Object.fromEntries(names.map((name) => [name, aim])) as Record<Name, Aim>
}

/** Inputs for the operations without a target that need one, or that show more with one. */
const INPUTS: Partial<Record<OperationName, object>> = {
  listTopicLevels: { numbers: true, live: true },
  explainTopic: { topic: 'payroll/1' },
  getOwnRights: { topic: 'payroll/1' },
  checkCron: { cron: '@daily' },
  addUser: { name: 'new' },
  changeUser: { name: 'new', publish: ['#'] },
  addToken: { name: 'new', user: 'root' },
  revokeToken: { name: 'api', user: 'root' },
  deleteUser: { name: 'new' },
  setRole: { name: 'new' },
  deleteRole: { name: 'new' },
}

/** Tries the HTTP operations of one kind. `aimed` includes the routes that are not operations. */
export async function overHttp(
  broker: BrokerProcess,
  authorization: string | undefined,
  targets: Targets,
  kind: 'aimed' | 'list' | 'broker' | 'users',
): Promise<Attempt[]> {
  const attempts: Attempt[] = []
  const message = { topic: 'payroll/1', body: 'x' }
  const redrivePolicy = JSON.stringify({ deadLetterTargetArn: INVOICES_ARN, maxReceiveCount: 1 })
  const routes: [method: string, path: string, body?: object][] = [
    ['POST', '/pub', message],
    ['POST', '/v1/publish', { ...message, delayMs: 3_600_000 }],
    ['POST', '/v1/publish/batch', { topic: message.topic, messages: [{ body: 'x' }] }],
    ['POST', '/v1/publish/copy', { topic: 'payroll/2', fromTopic: 'payroll/1', fromOffset: targets.offset }],
    ['PUT', '/v1/groups', { name: '$queues/mails', labels: { [REDRIVE_LABEL]: redrivePolicy } }],
    ['GET', '/v1/subscribe?topic=payroll/1'],
    ['GET', `/v1/jobs/output?id=${targets.heldId}`],
  ]
  if (kind === 'aimed')
    for (const [method, path, body] of routes)
      attempts.push(await send(broker.httpUrl + path, authorization, path, method, body))
  for (const [name, aim] of Object.entries(aimsAt(targets)) as [OperationName, Aim][])
    if ((typeof aim === 'string' ? aim : 'aimed') === kind)
      attempts.push(await ask(broker, authorization, name, typeof aim === 'string' ? INPUTS[name] : aim))
  return attempts
}

type Steps<Client> = Record<string, (client: Client) => Promise<unknown>>

const NATIVE: Steps<GomqClient> = {
  publish: (mq) => mq.publish('payroll/1', 'x'),
  publishAll: (mq) => mq.publishAll('payroll/1', ['x', 'y']),
  dedupe: (mq) => mq.publish('payroll/1', 'x', { dedupeId: 'once' }),
  delay: (mq) => mq.publish('payroll/1', 'x', { delayMs: 3_600_000 }),
  subscribe: async (mq) => (await mq.subscribe('payroll/#')).close(),
  join: async (mq) => (await mq.subscribe('payroll/#', { group: 'mine', from: 'new' })).close(),
  schedule: (mq) => mq.schedule('mine', { everyMs: 3_600_000 }, 'payroll/1', 'x'),
  add: (mq) => mq.queue('invoices').add('x'),
  events: async (mq) => (await mq.queue('invoices').events()).close(),
  page: (mq) => mq.queue('invoices').page(),
  retry: (mq) => mq.queue('invoices').retry(),
  remove: (mq) => mq.queue('invoices').remove({ states: ['dead'] }),
  pause: (mq) => mq.queue('invoices').pause(),
  resume: (mq) => mq.queue('invoices').resume(),
  set: (mq) => mq.queue('invoices').set({ maxAttempts: 7 }),
  tenants: (mq) => mq.queue('invoices').tenants(),
}

/** Tries the client's calls. @param login  undefined: no login */
export function overNative({ url }: BrokerProcess, login: Login | undefined): Promise<Attempt[]> {
  return attemptAll('native', NATIVE, async (step) => {
    await using mq = await connect(url, login && connectOptionsOf(login))
    return await step(mq)
  })
}

const MQTT: Steps<MqttClient> = {
  publish: (client) => client.publishAsync('payroll/1', 'x', { qos: 1 }),
  retain: (client) => client.publishAsync('payroll/3', 'x', { qos: 1, retain: true }),
  delay: (client) => client.publishAsync('$delayed/3600/payroll/1', 'x', { qos: 1 }),
  subscribe: (client) => client.subscribeAsync('payroll/#'),
  share: (client) => client.subscribeAsync('$share/devices/payroll/#', { qos: 1 }),
}

/** Connects with MQTT 5, once. */
export function connectOnce({ mqttUrl }: BrokerProcess, login: Login | undefined): Promise<MqttClient> {
  const credentials = login && { username: login.name, password: login.password }
  return mqtt.connectAsync(mqttUrl, { protocolVersion: 5, reconnectPeriod: 0, ...credentials }, false)
}

/** Tries MQTT's requests. */
export function overMqtt(broker: BrokerProcess, login: Login | undefined): Promise<Attempt[]> {
  return attemptAll('MQTT', MQTT, async (step) => {
    const client = await connectOnce(broker, login)
    return step(client).finally(() => client.endAsync())
  })
}

/** Tries each action of SQS that names a queue. They end with the deletion of the queue. */
export function overSqs(
  broker: BrokerProcess,
  login: Login | undefined,
  { receiptHandle }: Targets,
): Promise<Attempt[]> {
  const [QueueName, SourceArn] = ['invoices', INVOICES_ARN]
  const queue = { QueueUrl: `${broker.httpUrl}/000000000000/${QueueName}` }
  const held = { ReceiptHandle: receiptHandle, VisibilityTimeout: 1 }
  const steps: Steps<SQS> = {
    create: (sqs) => sqs.createQueue({ QueueName }),
    url: (sqs) => sqs.getQueueUrl({ QueueName }),
    attributes: (sqs) => sqs.getQueueAttributes({ ...queue, AttributeNames: ['All'] }),
    set: (sqs) => sqs.setQueueAttributes({ ...queue, Attributes: { DelaySeconds: '0' } }),
    tag: (sqs) => sqs.tagQueue({ ...queue, Tags: { a: 'b' } }),
    tags: (sqs) => sqs.listQueueTags(queue),
    untag: (sqs) => sqs.untagQueue({ ...queue, TagKeys: ['a'] }),
    send: (sqs) => sqs.sendMessage({ ...queue, MessageBody: 'x' }),
    sendBatch: (sqs) => sqs.sendMessageBatch({ ...queue, Entries: [{ Id: 'a', MessageBody: 'x' }] }),
    receive: (sqs) => sqs.receiveMessage(queue),
    visibility: (sqs) => sqs.changeMessageVisibility({ ...queue, ...held }),
    visibilityBatch: (sqs) => sqs.changeMessageVisibilityBatch({ ...queue, Entries: [{ Id: 'a', ...held }] }),
    delete: (sqs) => sqs.deleteMessage({ ...queue, ...held }),
    deleteBatch: (sqs) => sqs.deleteMessageBatch({ ...queue, Entries: [{ Id: 'a', ...held }] }),
    sources: (sqs) => sqs.listDeadLetterSourceQueues(queue),
    move: (sqs) => sqs.startMessageMoveTask({ SourceArn }),
    moves: (sqs) => sqs.listMessageMoveTasks({ SourceArn }),
    purge: (sqs) => sqs.purgeQueue(queue),
    deleteQueue: (sqs) => sqs.deleteQueue(queue),
  }
  const sqs = sqsClient(broker, login)
  return attemptAll('SQS', steps, (step) => step(sqs)).finally(() => sqs.destroy())
}

/** Tries a command of gomqctl that uses the native protocol, and one that uses HTTP. The outcome is the exit code. */
export async function overGomqctl(broker: BrokerProcess, login: Login | undefined): Promise<Attempt[]> {
  const env = login ? { GOMQ_USERNAME: login.name, GOMQ_PASSWORD: login.password } : {}
  const attempts: Attempt[] = []
  for (const line of ['--topic payroll/1 --qos 1 pub x', 'queues pause invoices', 'queues resume invoices']) {
    const { code, stdout, stderr } = await gomqctl(broker, line.split(' '), { env })
    attempts.push({ name: `gomqctl ${line}`, outcome: code === 0 ? 'ok' : String(code), text: stdout + stderr })
  }
  return attempts
}

/** The header of a password, which is missing without a login. */
export function basicOf(login: Login | undefined): string | undefined {
  return login && authorizationOf(login)
}

async function attemptAll<Client>(
  protocol: string,
  steps: Steps<Client>,
  run: (step: Steps<Client>[string]) => Promise<unknown>,
): Promise<Attempt[]> {
  const attempts: Attempt[] = []
  for (const [name, step] of Object.entries(steps)) {
    const ended = await run(step).then(
      // A batch of SQS lists the entries that are refused.
      (answer) => ({ outcome: String(Object(answer).Failed?.[0]?.Code ?? 'ok'), text: '' }),
      // MQTT.js has the reason of a refused subscription only in the packet.
      (error) => ({ outcome: String(error.code ?? error.packet?.granted ?? error.name), text: String(error.message) }),
    )
    attempts.push({ name: `${protocol} ${name}`, ...ended })
  }
  return attempts
}
