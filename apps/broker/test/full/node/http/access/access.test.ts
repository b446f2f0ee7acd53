import { pino } from 'pino'
import { expect, test } from 'vitest'
import type { Broker } from '../../../../../src/broker.js'
import { httpRoutes } from '../../../../../src/node/http/http-server.js'
import { startBroker } from '../../../../harness/broker-process.js'
import { basic, call, get, type HttpTarget, itemsOf, put } from '../../../../harness/http-client.js'
import { startStillBroker } from '../../../../harness/still-broker.js'

const ROUTES = httpRoutes({
  broker: {} as Broker,
  messageBytesMax: 1024,
  httpHosts: [],
  log: pino({ level: 'silent' }),
}).flatMap(({ method, paths, permission }) =>
  paths.map((path) => ({ name: `${method} ${path}`, method, path, permission })),
)

interface Sample {
  readonly query?: string
  readonly body?: object
  /** A request that the user `root` sends first, to create what the sample needs. */
  readonly before?: () => readonly [method: string, path: string, body?: object]
}

const message = { topic: 'a', body: 'm', qos: 1 }
/** The test sets the offset. */
const copy = { topic: 'a', fromTopic: 'a', fromOffset: 0 }
const schedule = { name: 's', everyMs: '1h', topic: 'a', body: 'm' }
const published = () => ['POST', '/pub', message] as const
const scheduleMade = () => ['PUT', '/v1/schedules', schedule] as const
const jobAdded = () => ['POST', '/v1/jobs', { group: 'other', topic: 'a', body: 'm', unique: 'n' }] as const
const queueJobAdded = () => ['POST', '/v1/jobs', { queue: 'q', body: 'm', unique: 'n', delayMs: '1h' }] as const
const groupMade = () => ['PUT', '/v1/groups', { name: 'g', filters: ['a'] }] as const
const tenantsMade = () => ['PUT', '/v1/groups', { name: 't', tenants: { by: 'key' }, filters: ['a'] }] as const

/** A sample request for each route. */
const SAMPLES: { readonly [name: string]: Sample } = {
  'POST /pub': { body: message },
  'POST /v1/publish': { body: message },
  'POST /v1/publish/batch': { body: { topic: 'a', qos: 1, messages: [{ body: 'm' }] } },
  'POST /v1/publish/copy': { body: copy },
  'GET /messages': { query: '?topic=a' },
  'GET /v1/messages': { query: '?topic=a' },
  'GET /v1/messages/history': { query: '?topic=a&offset=0' },
  'GET /v1/messages/search': {},
  'GET /v1/subscribe': { query: '?topic=a' },
  'GET /v1/delayed': { query: '?topic=a' },
  'DELETE /v1/delayed': { query: '?topic=a&offset=0' },
  'PUT /v1/delayed/deliver': { query: '?topic=a&offset=0' },
  'GET /v1/delayed/next': {},
  'POST /v1/jobs': { body: { group: 'other', topic: 'a', body: 'a' } },
  'GET /v1/jobs': { query: '?group=other&name=n', before: jobAdded },
  'GET /v1/jobs/children': { query: '?group=other&name=n', before: jobAdded },
  'GET /v1/jobs/chunks': { query: '?group=other&name=n', before: jobAdded },
  'GET /v1/jobs/output': { query: '?group=other&name=n', before: jobAdded },
  'POST /v1/jobs/output': { body: { id: 'f'.repeat(24), receipt: 'a', sequence: 0, chunks: [1] } },
  'GET /v1/jobs/steps': { query: '?group=other&name=n', before: jobAdded },
  'POST /v1/jobs/steps': { body: { id: 'f'.repeat(24), receipt: 'a', sequence: 0, name: 'a' } },
  'POST /v1/jobs/steps/resume': { body: { id: 'f'.repeat(24), receipt: 'a' } },
  'DELETE /v1/jobs': { query: '?group=other&name=n', before: jobAdded },
  'GET /v1/jobs/counts': { query: '?queue=q' },
  'GET /v1/jobs/list': { query: '?queue=q' },
  'PUT /v1/jobs/update': { body: { queue: 'q', name: 'n', body: 'new' }, before: queueJobAdded },
  'PUT /v1/jobs/complete': { body: { queue: 'q', name: 'n' }, before: queueJobAdded },
  'POST /v1/jobs/suspend': { body: { receipt: 'a', after: [] } },
  'POST /v1/jobs/deaths': { body: { queue: 'q' }, before: queueJobAdded },
  'PUT /v1/jobs/run': { body: { queue: 'q', name: 'n' }, before: queueJobAdded },
  // The job is not dead, but the broker checks the right first.
  'PUT /v1/jobs/retry': { body: { queue: 'q', name: 'n' }, before: queueJobAdded },
  'PUT /v1/jobs/remove': { body: { queue: 'q', name: 'n' }, before: queueJobAdded },
  'POST /v1/jobs/add-all': { body: { queue: 'q', jobs: [{ body: 'm' }] } },
  'PUT /v1/jobs/retry-all': { body: { queue: 'q', states: ['done'] } },
  'PUT /v1/jobs/run-all': { body: { queue: 'q', states: ['done'] } },
  'PUT /v1/jobs/cancel-all': { body: { queue: 'q', states: ['done'] } },
  'PUT /v1/jobs/remove-all': { body: { queue: 'q', states: ['done'] } },
  'GET /v1/queues': {},
  'GET /v1/topics': {},
  'GET /v1/clients/topics': { query: '?clientId=c' },
  'GET /v1/topics/why': { query: '?topic=a' },
  'GET /v1/topics/tree': {},
  'GET /v1/disk': {},
  'GET /v1/clients': {},
  'GET /v1/clients/summary': {},
  'DELETE /v1/clients': { query: '?clientId=c&user=root' },
  'GET /v1/clients/history': {},
  'GET /v1/clients/subscriptions': { query: '?clientId=c' },
  'GET /v1/sessions': {},
  'GET /v1/subscriptions': {},
  'GET /v1/policies': {},
  'PUT /v1/policies': { body: { filter: 'a', maxCount: 1 } },
  'DELETE /v1/policies': { query: '?filter=b', before: () => ['PUT', '/v1/policies', { filter: 'b', maxCount: 1 }] },
  'DELETE /v1/topics': { query: '?topic=a', before: published },
  // There are no such sessions, but the broker checks the permission to remove them first.
  'DELETE /v1/sessions': { query: '?clientId=c&user=root' },
  'DELETE /v1/subscriptions': { query: '?clientId=c&name=s&user=root' },
  'GET /v1/schedules': {},
  'GET /v1/schedules/cron': { query: '?cron=@daily' },
  'PUT /v1/schedules': { body: schedule },
  'DELETE /v1/schedules': { query: '?name=s', before: scheduleMade },
  'PUT /v1/schedules/edit': { body: { name: 's' }, before: scheduleMade },
  'PUT /v1/schedules/pause': { body: { name: 's' }, before: scheduleMade },
  'PUT /v1/schedules/resume': { body: { name: 's' }, before: scheduleMade },
  'POST /v1/schedules/run': { body: { name: 's' }, before: scheduleMade },
  'GET /v1/groups': {},
  'PUT /v1/groups': { body: { name: 'g', filters: ['a'] } },
  'DELETE /v1/groups': { query: '?name=h', before: () => ['PUT', '/v1/groups', { name: 'h', filters: ['a'] }] },
  'PUT /v1/groups/seek': { body: { name: 'g', to: 'new' }, before: groupMade },
  'PUT /v1/groups/purge': { body: { name: 'g' }, before: groupMade },
  'GET /v1/groups/stats': { query: '?name=g', before: groupMade },
  'GET /v1/groups/in-work': { query: '?name=g', before: groupMade },
  'GET /v1/groups/waiting': { query: '?name=g', before: groupMade },
  'GET /v1/groups/dead': { query: '?name=g', before: groupMade },
  'GET /v1/groups/dead/causes': { query: '?name=g', before: groupMade },
  'PUT /v1/groups/redrive': { body: { name: 'g' }, before: groupMade },
  'PUT /v1/groups/discard': { body: { name: 'g' }, before: groupMade },
  'PUT /v1/groups/retry': { body: { name: 'g' }, before: groupMade },
  'PUT /v1/groups/cancel': { body: { name: 'g' }, before: groupMade },
  'GET /v1/groups/tenants': { query: '?name=t', before: tenantsMade },
  'PUT /v1/groups/tenants': { body: { name: 't', tenant: 'a' }, before: tenantsMade },
  'PUT /v1/groups/reset-used': { body: { name: 'g', tenant: null }, before: groupMade },
  'POST /v1/groups/take': { body: { name: 'g' }, before: groupMade },
  'POST /v1/groups/extend': { body: { receipts: ['a'] } },
  'POST /v1/groups/settle': { body: { items: [{ receipt: 'a', outcome: 'done' }] } },
  'GET /version': {},
  'POST /v1/messages/erase': { body: { filter: 'a', key: 'k' } },
  'PUT /v1/scrub': { body: {} },
  'GET /v1/scrub': {},
  'GET /v1/erasures': {},
  'GET /v1/archive': {},
  'GET /v1/troubles': {},
  'GET /v1/cluster': {},
  'PUT /v1/cluster': { body: { replicas: 1 } },
  'GET /': {},
  'GET /console.css': {},
  'GET /console.js': {},
  'GET /pages.js': {},
  'GET /plot.js': {},
  'GET /v1/sign-in': {},
  'POST /v1/sign-in/start': { body: { redirectUri: 'http://localhost/' } },
  'POST /v1/sign-in/finish': { body: { url: 'http://localhost/', state: 's', nonce: 'n', verifier: 'v' } },
  'GET /healthz': {},
  'GET /readyz': {},
  'GET /metrics': {},
  'GET /v1/stats': {},
  'GET /v1/openapi.json': {},
  'GET /v1/users/rights': {},
  'GET /v1/users': {},
  'GET /v1/users/anonymous': {},
  'POST /v1/users': { body: { name: 'new' } },
  'PUT /v1/users': { body: { name: 'new', publish: ['a'] } },
  'DELETE /v1/users': { query: '?name=new' },
  'GET /v1/roles': {},
  'PUT /v1/roles': { body: { name: 'r' } },
  'DELETE /v1/roles': { query: '?name=r' },
  'GET /v1/tokens': {},
  'POST /v1/tokens': { body: { name: 't', user: 'root' } },
  'DELETE /v1/tokens': { query: '?name=t&user=root' },
}
/** Routes that users may call for their own data. Here they are refused, because the samples name another user. */
const OF_ANOTHER =
  /^(DELETE \/v1\/(clients|sessions|subscriptions|tokens)|(PUT \/v1\/users)|(POST \/v1\/tokens)|(\w+ \/v1\/jobs.*))$/
/** A group, and a job that is asked for by its name, look missing to users who may not see their topics. */
const HIDDEN =
  /^(DELETE \/v1\/groups|(GET|DELETE) \/v1\/jobs|\w+ \/v1\/jobs\/(children|chunks|complete|deaths|output|steps|steps\/resume|run|update|retry|remove)|\w+ \/v1\/groups\/[\w/-]+)$/
/** These check the right for each item, and answer for each; see `http-worker-handlers.test.ts`. */
const BY_ITEM = /^POST \/v1\/groups\/(extend|settle)$/
/** Only a valid receipt names the queue whose right it needs; see `queue-handlers.test.ts`. */
const BY_RECEIPT = 'POST /v1/jobs/suspend'
const NOTHING_THERE = /^(DELETE \/v1\/(clients|sessions|subscriptions)|POST \/v1\/jobs\/(output|steps|steps\/resume))$/

const ALL = { publish: ['#'], subscribe: ['#'], administer: ['#'] }

/** Adds a user with a generated password, and returns the header with which the user logs in. */
async function addUser(broker: HttpTarget, user: object, as?: Record<string, string>): Promise<Record<string, string>> {
  const { json } = await call(broker, 'POST', '/v1/users', user, as)
  return basic(String(json['name']), String(json['password']))
}

test('every route refuses unknown users and users without its right and changes nothing, and works with the permission', async () => {
  const { broker, settled } = await startStillBroker()
  const root = await addUser(broker, { name: 'root', ...ALL })
  const weak = await addUser(
    broker,
    { name: 'weak', publish: ['other'], subscribe: ['other'], administer: ['other'] },
    root,
  )
  copy.fromOffset = Number((await call(broker, 'POST', '/pub', message, root)).json['offset'])
  const { http } = broker
  const ask = async (method: string, path: string, body: object | undefined, as: Record<string, string>) => {
    const stop = new AbortController()
    const answer = await fetch(`http://127.0.0.1:${http!.port}${path}`, {
      method,
      headers: { ...as, ...(body && { 'content-type': 'application/json' }) },
      ...(body && { body: JSON.stringify(body) }),
      signal: stop.signal,
    })
    // An event stream does not end by itself.
    if (answer.headers.get('content-type')?.startsWith('text/event-stream')) stop.abort()
    else await answer.text()
    return answer.status
  }
  // A sample may need what an earlier one has made.
  const placeOf = ({ name }: { name: string }) => Object.keys(SAMPLES).indexOf(name)
  for (const { name, method, path, permission } of ROUTES.toSorted((a, b) => placeOf(a) - placeOf(b))) {
    const sample = SAMPLES[name]
    expect(sample, `${name} needs a sample here`).toBeDefined()
    const { query = '', body, before } = sample!
    if (before !== undefined) {
      const [needed, where, what] = before()
      expect(await ask(needed, where, what, root), `before ${name}`).toBe(200)
    }
    if (name.startsWith('POST /v1/sign-in/')) {
      for (const as of [{}, root]) expect(await ask(method, path, body, as), `${name} without a provider`).toBe(401)
      continue
    }
    const end = await settled()
    expect(await ask(method, path + query, body, {}), `${name} of a stranger`).toBe(permission === 'open' ? 200 : 401)
    const isRefused = !(permission === 'open' || permission === 'user') || OF_ANOTHER.test(name) || HIDDEN.test(name)
    expect(await ask(method, path + query, body, weak), `${name} without ${permission}`).toBe(
      name === BY_RECEIPT ? 400 : !isRefused || BY_ITEM.test(name) ? 200 : HIDDEN.test(name) ? 404 : 403,
    )
    expect(await settled(), `${name} changes nothing`).toBe(end)
    const expected = NOTHING_THERE.test(name) ? 404 : name === 'PUT /v1/jobs/retry' ? 409 : 200
    expect(await ask(method, path + query, body, root), `${name} with ${permission}`).toBe(
      name === BY_RECEIPT ? 400 : expected,
    )
  }
  expect(Object.keys(SAMPLES).sort()).toEqual(ROUTES.map(({ name }) => name).sort())
})

test('any Authorization header is ignored while there are no users', async () => {
  const broker = await startBroker()
  const statusOf = async (authorization: string) => (await get(broker, '/v1/topics', { authorization })).status
  const headers = ['Negotiate abc', 'Digest username="x"', 'Basic !', 'x', 'Bearer none']
  expect(await Promise.all(headers.map(statusOf))).toEqual([200, 200, 200, 200, 200])
  await call(broker, 'POST', '/v1/users', { name: 'root', administer: ['#'] })
  expect(await Promise.all(headers.map(statusOf))).toEqual([401, 401, 401, 401, 401])
})

test('the log names what was changed, and no dry run', async () => {
  const lines: Record<string, unknown>[] = []
  const log = pino({}, { write: (line: string) => void lines.push(JSON.parse(line) as Record<string, unknown>) })
  const broker = await startBroker([], undefined, log)
  await put(broker, '/v1/groups', { name: 'g', filters: ['a'] })
  for (const [path, body] of [
    ['/v1/groups/seek', { name: 'g', to: 'new' }],
    ['/v1/groups/redrive', { name: 'g' }],
    ['/v1/groups/discard', { name: 'g' }],
    ['/v1/groups/retry', { name: 'g' }],
    ['/v1/groups/cancel', { name: 'g' }],
    ['/v1/policies', { filter: 'a', maxCount: 1 }],
  ] as const)
    for (const query of ['?dryRun=true', ''])
      expect((await put(broker, path + query, body)).status, path + query).toBe(200)
  await put(broker, '/v1/roles?dryRun=true', { name: 'r' })
  const changed = lines.filter(({ audit }) => audit === 'changed').map(({ request }) => request)
  expect(changed).toEqual([
    'PUT /v1/groups',
    'PUT /v1/groups/seek',
    'PUT /v1/groups/redrive',
    'PUT /v1/groups/discard',
    'PUT /v1/groups/retry',
    'PUT /v1/groups/cancel',
    'PUT /v1/policies',
  ])
})

test('lists show what the user may see', async () => {
  const broker = await startBroker()
  const root = await addUser(broker, { name: 'root', ...ALL })
  const ann = await addUser(broker, { name: 'ann', subscribe: ['a/#'], administer: ['b'] }, root)
  for (const topic of ['a', 'a/b', 'b', 'c']) {
    await call(broker, 'POST', '/pub', { topic, body: 'm', qos: 1, retain: true }, root)
    await call(broker, 'PUT', '/v1/policies', { filter: topic, maxCount: 1 }, root)
  }
  const listed = async (path: string, key: string) => (await itemsOf(broker, path, ann)).map((item) => item[key])
  expect(await listed('/v1/topics', 'topic')).toEqual(['a', 'a/b', 'b'])
  expect(await listed('/v1/policies', 'filter')).toEqual(['a', 'a/b', 'b'])
  for (const [name, ...filters] of [
    ['g1', 'a/#', 'b'],
    ['g2', 'a', 'c'],
    ['g3', 'b'],
  ])
    await call(broker, 'PUT', '/v1/groups', { name, filters }, root)
  expect(await listed('/v1/groups', 'name')).toEqual(['g1', 'g3'])
  for (const [group, status] of [
    ['g1', 403],
    ['g2', 404],
  ] as const)
    for (const [method, path, body] of [
      ['DELETE', `/v1/groups?name=${group}`],
      ['GET', `/v1/groups/dead?name=${group}`],
      ['PUT', '/v1/groups/seek?dryRun=true', { name: group, to: 'new' }],
      ['PUT', '/v1/groups/redrive?dryRun=true', { name: group }],
      ['PUT', '/v1/groups/discard?dryRun=true', { name: group }],
      ['GET', `/v1/groups/waiting?name=${group}`],
      ['PUT', '/v1/groups/cancel?dryRun=true', { name: group }],
    ] as const)
      expect((await call(broker, method, path, body, ann)).status, `${method} ${path}`).toBe(status)
  for (const path of ['/v1/groups?name=g2', '/v1/policies?filter=c'])
    expect((await get(broker, path, ann)).status, path).toBe(404)
  const own = { name: 'g4', filters: ['b'] }
  expect((await call(broker, 'PUT', '/v1/groups', own, ann)).status).toBe(200)
  for (const beyond of [
    { name: 'g2', isPaused: true },
    { ...own, filters: ['c'] },
    { ...own, deadLetterTopic: 'c' },
  ])
    expect((await call(broker, 'PUT', '/v1/groups', beyond, ann)).status, JSON.stringify(beyond)).toBe(403)
})
