import { hash } from 'node:crypto'
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { encodePlainCredentials, PacketType, PLAIN_METHOD } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { describe, expect, onTestFinished, test } from 'vitest'
import { producerOfKey } from '../../../../src/node/http/messages/idempotency-key.js'
import { startBroker } from '../../../harness/broker-process.js'
import { type Answer, basic, call, get } from '../../../harness/http-client.js'
import { batchOf } from '../../../harness/packets.js'
import { TcpClient } from '../../../harness/tcp-client.js'

type Broker = Awaited<ReturnType<typeof startBroker>>

const ROOT = basic('root', 'correct horse')

async function brokerWithUsers(): Promise<Broker> {
  const broker = await startBroker()
  const root = { name: 'root', password: 'correct horse', publish: ['#'], subscribe: ['#'], administer: ['#'] }
  expect(await call(broker, 'POST', '/v1/users', root)).toMatchObject({ status: 200 })
  return broker
}

/** Adds a user. The broker generates the password. */
async function add(broker: Broker, user: object): Promise<Record<string, string>> {
  const { json, status } = await call(broker, 'POST', '/v1/users', user, ROOT)
  expect([status, json]).toEqual([200, expect.objectContaining({ password: expect.stringMatching(/^[\w-]{22}$/) })])
  return basic(json['name'] as string, json['password'] as string)
}

const names = ({ json }: Answer) => (json['items'] as { name: string }[]).map(({ name }) => name)

test('a merge of a role keeps the lists that it leaves out, also those that another request is just storing', async () => {
  const broker = await startBroker()
  const put = (fields: object) => call(broker, 'PUT', '/v1/roles', { name: 'staff', ...fields })
  const parts = [{ publish: ['a'] }, { subscribe: ['b'] }, { administer: ['c'] }, { deny: ['d'] }]
  await Promise.all(parts.map((part) => put({ ...part, ifExists: 'merge' })))
  expect((await put({ ifExists: 'merge' })).json).toMatchObject(Object.assign({}, ...parts))
  expect((await put({})).json).toMatchObject({ publish: [], subscribe: [], administer: [], deny: ['d'] })
})

test('a save of a role that names an old version is refused, unless it is stored already', async () => {
  const broker = await startBroker()
  const put = (publish: string, ifUnchanged: unknown) =>
    call(broker, 'PUT', '/v1/roles', { name: 'staff', publish: [publish], ifUnchanged })
  const { json: read } = await put('a', null)
  expect(await put('b', null)).toMatchObject({ status: 409, json: { code: 'USER_EXISTS', field: 'name' } })
  const rivals = await Promise.all([put('b', read), put('c', read)])
  expect(rivals.map(({ status }) => status).sort()).toEqual([200, 409])
  const { json: stored } = rivals.find(({ status }) => status === 200)!
  expect((await put(String(stored['publish']), read)).status).toBe(200)
  await call(broker, 'DELETE', '/v1/roles?name=staff')
  expect(await put('d', stored)).toMatchObject({
    status: 404,
    json: { detail: 'the role "staff" was removed meanwhile' },
  })
  expect(await put('d', 'staff')).toMatchObject({ status: 400, json: { field: 'ifUnchanged' } })
})

test('a change of a user that names an old version does not give back what was taken away', async () => {
  const broker = await brokerWithUsers()
  const put = (fields: object, query = '') => call(broker, 'PUT', `/v1/users${query}`, { name: 'ann', ...fields }, ROOT)
  await add(broker, { name: 'ann', roles: ['monitor'] })
  const { json: read } = await put({ publish: ['a'] })
  const { json: newer } = await put({ roles: [], ifUnchanged: read })
  const stale = { roles: ['monitor'], publish: ['b'], ifUnchanged: read }
  for (const query of ['?dryRun=true', '']) expect((await put(stale, query)).status).toBe(409)
  expect((await put({ roles: [], ifUnchanged: read })).status).toBe(200)
  const rivals = await Promise.all(['b', 'c', 'd'].map((topic) => put({ publish: [topic], ifUnchanged: newer })))
  expect(rivals.map(({ status }) => status).sort()).toEqual([200, 409, 409])
})

describe('after the first user was added', () => {
  test('every request needs a user, and the error says how to log in', async () => {
    const broker = await brokerWithUsers()
    const refused = await get(broker, '/v1/topics')
    expect(refused).toMatchObject({ status: 401, json: { code: 'AUTH_FAILED' } })
    expect((await get(broker, '/v1/topics', ROOT)).status).toBe(200)
    const wrong = await get(broker, '/v1/topics', basic('root', 'wrong'))
    const unknown = await get(broker, '/v1/topics', basic('nobody', 'wrong'))
    expect([wrong.status, wrong.json]).toEqual([401, unknown.json])
    for (const authorization of ['Basic', 'Basic !', 'Bearer x', 'Digest x=1', `Basic ${btoa('root')}`])
      expect((await get(broker, '/v1/topics', { authorization })).status, authorization).toBe(401)
  })

  test('everyone may ask whether the broker is healthy, and learns nothing else', async () => {
    const broker = await brokerWithUsers()
    expect((await get(broker, '/healthz')).json).toEqual({ status: 'ok' })
    expect((await get(broker, '/readyz')).json).toEqual({ status: 'ready', publishes: 'taken' })
  })

  test('lists show users only themselves, and administrators everyone', async () => {
    const broker = await brokerWithUsers()
    const ann = await add(broker, { name: 'ann' })
    expect(names(await get(broker, '/v1/users', ROOT))).toEqual(['ann', 'root'])
    expect(names(await get(broker, '/v1/users', ann))).toEqual(['ann'])
  })
})

test('a role that is set again keeps its deny rules, unless the call has some or none', async () => {
  const broker = await brokerWithUsers()
  const set = async (permissions: object) =>
    (await call(broker, 'PUT', '/v1/roles', { name: 'staff', ...permissions }, ROOT)).json
  await set({ publish: ['#'], deny: ['safe/#'] })
  expect(await set({ subscribe: ['#'] })).toMatchObject({ publish: [], subscribe: ['#'], deny: ['safe/#'] })
  expect((await set({ subscribe: ['#'], deny: [] }))['deny'] ?? []).toEqual([])
})

test('users can change their own password, and nothing else about themselves', async () => {
  const broker = await brokerWithUsers()
  const ann = await add(broker, { name: 'ann' })
  const put = (user: object, as: Record<string, string>) => call(broker, 'PUT', '/v1/users', user, as)
  expect(await put({ name: 'ann', administer: ['#'] }, ann)).toMatchObject({ status: 403 })
  expect(await put({ name: 'root', password: 'stolen from root' }, ann)).toMatchObject({ status: 403 })
  expect(await put({ name: 'ann', password: 'battery staple' }, ann)).toMatchObject({
    status: 200,
    json: { login: 'password' },
  })
  expect((await get(broker, '/v1/users', ann)).status).toBe(401)
  expect((await get(broker, '/v1/users', basic('ann', 'battery staple'))).status).toBe(200)
})

test('users see their own roles, and cannot replace their password by a certificate', async () => {
  const broker = await brokerWithUsers()
  for (const name of ['a', 'b']) await call(broker, 'PUT', '/v1/roles', { name, publish: [`of ${name}`] }, ROOT)
  const ann = await add(broker, { name: 'ann', roles: ['a'] })
  expect(names(await get(broker, '/v1/roles', ann))).toEqual(['a'])
  expect(names(await get(broker, '/v1/roles', ROOT))).toEqual(['a', 'b'])
  const certificate = { name: 'ann', login: 'certificate' }
  expect((await call(broker, 'PUT', '/v1/users', certificate, ann)).status).toBe(403)
  expect((await call(broker, 'PUT', '/v1/users', certificate, ROOT)).status).toBe(200)
})

test('clients without a user continue while users are added, are listed, and cannot change users', async () => {
  const broker = await startBroker()
  const client = await TcpClient.open(broker.tcp.port)
  client.send(nativeConnectPacket({ clientId: 'old' }))
  await client.queue.take(PacketType.CONNACK)
  const root = { name: 'root', password: 'correct horse', administer: ['#'], keepAnonymous: true }
  expect(await call(broker, 'POST', '/v1/users', root)).toMatchObject({ status: 200 })
  const publish = () => call(broker, 'POST', '/pub', '{"topic":"a","body":"m"}')
  expect((await publish()).status).toBe(200)
  // Credentials were ignored while there were no users. A client with an unknown name must still be served.
  expect((await get(broker, '/v1/topics', basic('device', 'any'))).status).toBe(200)
  expect((await get(broker, '/v1/topics', basic('root', 'wrong'))).status).toBe(401)
  expect((await call(broker, 'POST', '/v1/users', '{"name":"eve"}')).status).toBe(401)
  const { json } = await get(broker, '/v1/users/anonymous', ROOT)
  expect(json['items']).toEqual([{ clientId: 'old', remote: expect.stringContaining('127.0.0.1:') }])
  expect((await call(broker, 'DELETE', '/v1/users?name=anonymous', undefined, ROOT)).status).toBe(200)
  expect(await client.queue.take(PacketType.DISCONNECT)).toMatchObject({ code: 'AUTH_FAILED' })
  expect((await publish()).status).toBe(401)
})

test('an old password is accepted for as long as its change allows', async () => {
  const broker = await brokerWithUsers()
  const old = await add(broker, { name: 'ann' })
  const change = { name: 'ann', password: 'battery staple', keepOldFor: '24h' }
  const nearlyTomorrowMs = Date.now() + 86_000_000
  const { json } = await call(broker, 'PUT', '/v1/users', change, ROOT)
  expect(json['oldPasswordUntil']).toBeGreaterThan(nearlyTomorrowMs)
  const statusAs = async (as: Record<string, string>) => (await get(broker, '/v1/topics', as)).status
  expect([await statusAs(old), await statusAs(basic('ann', 'battery staple'))]).toEqual([200, 200])
  await call(broker, 'PUT', '/v1/users', { ...change, password: 'tr0ub4dor & 3', keepOldFor: 1 }, ROOT)
  expect([await statusAs(old), await statusAs(basic('ann', 'battery staple'))]).toEqual([401, 401])
})

test('a request over HTTP can ask for replies only in topics where its user has permissions', async () => {
  const broker = await brokerWithUsers()
  const ann = await add(broker, { name: 'ann', publish: ['q'], subscribe: ['mine'] })
  const ask = async (replyTo: string) => {
    const body = { topic: 'q', body: 'x', headers: { 'reply-to': replyTo } }
    return (await call(broker, 'POST', '/pub', body, ann)).status
  }
  expect([await ask('mine'), await ask('reply/1'), await ask('secret')]).toEqual([200, 200, 403])
  expect(await ask('help@example.com')).toBe(200)
})

test('tokens log in their user until they are revoked or expire', async () => {
  const broker = await brokerWithUsers()
  await add(broker, { name: 'ann', publish: ['a'] })
  const make = async (token: object) => {
    const { json, status } = await call(broker, 'POST', '/v1/tokens', { user: 'ann', ...token }, ROOT)
    expect(status).toBe(200)
    return { authorization: `Bearer ${json['token']}` }
  }
  const publish = (topic: string, as: Record<string, string>) => call(broker, 'POST', '/pub', { topic, body: 'm' }, as)
  const token = await make({ name: 'ci', lifetimeMs: '90d' })
  expect((await publish('a', token)).status).toBe(200)
  expect((await publish('b', token)).status).toBe(403)
  expect(await publish('a', await make({ name: 'short', lifetimeMs: 1 }))).toMatchObject({
    status: 401,
    json: { detail: expect.stringContaining('expired at') },
  })
  const tokens = await get(broker, '/v1/tokens', ROOT)
  expect(names(tokens)).toEqual(['ci', 'short'])
  expect(JSON.stringify(tokens.json)).not.toContain('gomq_')
  expect((await call(broker, 'DELETE', '/v1/tokens?user=ann&name=ci', undefined, ROOT)).status).toBe(200)
  expect((await publish('a', token)).status).toBe(401)
})

test.each<[string, object, number]>([
  ['no administrator as the first user', { name: 'ann', password: 'correct horse' }, 400],
  ['a short password', { name: 'ann', password: 'short', administer: ['#'] }, 400],
  ['a password of a user with a certificate', { name: 'ann', login: 'certificate', password: 'correct horse' }, 400],
  ['a name that stands for several', { name: 'a/b', administer: ['#'] }, 400],
])('%s is refused, and the broker stays open', async (_, user, status) => {
  const broker = await startBroker()
  expect((await call(broker, 'POST', '/v1/users', user)).status).toBe(status)
  expect((await get(broker, '/v1/topics')).status).toBe(200)
})

test('users do not share idempotency keys', async () => {
  const broker = await brokerWithUsers()
  const bob = await add(broker, { name: 'bob', publish: ['a'] })
  const publish = (body: string, as: Record<string, string>) =>
    call(broker, 'POST', '/pub', { topic: 'a', body, qos: 1 }, { ...as, 'idempotency-key': 'order-1' })
  const [first, taken, again] = [await publish('m', bob), await publish('other', ROOT), await publish('m', bob)]
  expect([first.status, taken.status, again.json]).toEqual([200, 200, first.json])
})

test.each([
  ['/v1/jobs', (id?: string) => ({ queue: 'q', body: 1, id })],
  ['/v1/jobs/add-all', (id?: string) => ({ queue: 'q', jobs: [{ body: 1, id }] })],
])('users who may publish share the key of a request to %s only if it has its own ids', async (path, bodyWith) => {
  const broker = await brokerWithUsers()
  const bob = await add(broker, { name: 'bob', publish: ['q'] })
  const eve = await add(broker, { name: 'eve', publish: ['a'] })
  const send = (as: Record<string, string>, id?: string) =>
    call(broker, 'POST', path, bodyWith(id), { ...as, 'idempotency-key': 'row' })
  const id = 'a'.repeat(24)
  const first = await send(bob, id)
  expect(first.json['jobs'] ?? [first.json]).toEqual([{ id, isDuplicate: false }])
  expect((await send(ROOT, id)).json).toEqual(first.json)
  expect((await send(eve, id)).status).toBe(403)
  expect((await send(ROOT)).json).not.toEqual((await send(bob)).json)
})

test.each(['name', 'token'])('a worker adds jobs for the user with a %s, and a mere producer does not', async (by) => {
  const broker = await brokerWithUsers()
  const web = await add(broker, { name: 'web', publish: ['q', 'other'] })
  const worker = await add(broker, { name: 'worker', publish: ['q', 'other'], subscribe: ['q'] })
  const eve = await add(broker, { name: 'eve', publish: ['q'] })
  const { token } = (await call(broker, 'POST', '/v1/tokens', { name: 't' }, web)).json
  const owner = by === 'name' ? 'web' : `token:${hash('sha256', token as string, 'base64url')}`
  const send = (as: Record<string, string>, job: object = {}) =>
    call(broker, 'POST', '/v1/jobs', { queue: 'q', body: 1, owner, ...job }, as)
  const read = async (id: unknown) =>
    Promise.all([web, eve].map(async (as) => (await call(broker, 'GET', `/v1/jobs?id=${id}`, undefined, as)).status))

  const newest = { unique: 'u', replace: true }
  const { id } = (await send(web, newest)).json
  expect((await send(worker, newest)).json).toEqual({ id, isDuplicate: true })
  expect(await read((await send(worker)).json['id'])).toEqual([200, 403])
  const all = await call(broker, 'POST', '/v1/jobs/add-all', { queue: 'q', jobs: [{ body: 1 }], owner }, worker)
  expect(await read((all.json['jobs'] as { id: string }[])[0]!.id)).toEqual([200, 403])
  expect(await read((await send(eve, { owner: 'token:revoked' })).json['id'])).toEqual([403, 200])

  const hidden = (await send(web, { queue: 'other' })).json['id']
  for (const refused of [send(eve), send(worker, { queue: 'other' }), send(worker, { after: [hidden] })])
    expect((await refused).json).toMatchObject({
      code: 'NOT_AUTHORIZED',
      detail: expect.stringMatching(/another user/),
    })
})

test('the job of another queue does not make a job with its id a duplicate', async () => {
  const broker = await startBroker()
  const id = 'a'.repeat(24)
  const send = async (queue: string) => (await call(broker, 'POST', '/v1/jobs', { queue, body: 1, id })).json
  expect([await send('first'), await send('first'), await send('second')]).toMatchObject([
    { id, isDuplicate: false },
    { id, isDuplicate: true },
    { code: 'INVALID_ARGUMENT', detail: expect.stringContaining('another queue') },
  ])
})

test('a group belongs to the first user who takes from it', async () => {
  const broker = await brokerWithUsers()
  await call(broker, 'PUT', '/v1/groups', { name: 'g', filters: ['a'] }, ROOT)
  for (const name of ['bob', 'eve'])
    await call(broker, 'POST', '/v1/users', { name, password: 'correct horse', subscribe: ['a'] }, ROOT)
  const statuses: number[] = []
  for (const name of ['bob', 'eve', 'bob']) {
    const login = { authorization: `Basic ${btoa(`${name}:correct horse`)}` }
    statuses.push((await call(broker, 'POST', '/v1/groups/take', { name: 'g', waitMs: 0 }, login)).status)
  }
  expect(statuses).toEqual([200, 403, 200])
})

test('an idempotency key that another user guesses still belongs to its owner, before and after its first use', async () => {
  const broker = await brokerWithUsers()
  await call(broker, 'POST', '/v1/users', { name: 'bob', password: 'correct horse', publish: ['a'] }, ROOT)
  const publish = (key: string) =>
    call(broker, 'POST', '/pub', { topic: 'a', body: key, qos: 1 }, { ...ROOT, 'idempotency-key': key })
  const first = await publish('order-1')
  const bob = await TcpClient.open(broker.tcp.port)
  onTestFinished(() => bob.close())
  const authData = encodePlainCredentials({ username: 'bob', password: 'correct horse' })
  bob.send(nativeConnectPacket({ clientId: null, authMethod: PLAIN_METHOD, authData }))
  await bob.queue.take(PacketType.CONNACK)
  for (const [requestId, key] of ['order-1', 'order-2'].entries())
    for (const producerEpoch of [0, 1]) {
      const { producerId } = producerOfKey(key, 'root')
      await bob.publish(requestId + 1, batchOf('a', ['guessed'], { producerId, producerEpoch }))
    }
  expect((await publish('order-1')).json).toEqual(first.json)
  const second = await publish('order-2')
  expect([second.status, (await publish('order-2')).json]).toEqual([200, second.json])
})

test('a token with the role monitor can see the state of everything but no message, and the role cannot be redefined', async () => {
  const broker = await brokerWithUsers()
  await add(broker, { name: 'prometheus', roles: ['monitor'] })
  const fields = { name: 'scraper', user: 'prometheus' }
  const { json } = await call(broker, 'POST', '/v1/tokens', fields, ROOT)
  const scraper = { authorization: `Bearer ${json['token']}` }
  const metrics = await fetch(`http://127.0.0.1:${broker.http!.port}/metrics`, { headers: scraper })
  expect(await metrics.text()).toContain('gomq_users 2')
  expect((await get(broker, '/healthz', scraper)).json).toMatchObject({ status: 'ok', users: 2 })
  expect((await get(broker, '/healthz', basic('root', 'wrong'))).json).toEqual({ status: 'ok' })
  const group = { name: 'jobs', filters: ['a'] }
  expect((await call(broker, 'PUT', '/v1/groups', group, ROOT)).status).toBe(200)
  expect(names(await get(broker, '/v1/groups', scraper))).toEqual(['jobs'])
  expect((await get(broker, '/v1/groups?name=jobs', scraper)).status).toBe(200)
  expect((await get(broker, '/v1/groups/dead?name=jobs', scraper)).status).toBe(403)
  expect((await call(broker, 'DELETE', '/v1/groups?name=jobs', undefined, scraper)).status).toBe(403)
  const root = await TcpClient.open(broker.tcp.port)
  onTestFinished(() => root.close())
  const authData = encodePlainCredentials({ username: 'root', password: 'correct horse' })
  root.send(nativeConnectPacket({ clientId: 'c1', authMethod: PLAIN_METHOD, authData }))
  await root.queue.take(PacketType.CONNACK)
  await root.subscribe({ name: 'n' })
  expect((await get(broker, '/v1/subscriptions', scraper)).json).toMatchObject({
    items: [{ clientId: 'c1', user: 'root' }],
  })
  expect((await get(broker, '/v1/cluster', scraper)).status).toBe(200)
  expect((await get(broker, '/messages?topic=a', scraper)).status).toBe(403)
  expect((await call(broker, 'POST', '/pub', '{"topic":"a","body":"m"}', scraper)).status).toBe(403)
  const wider = { name: 'monitor', publish: ['#'] }
  expect(await call(broker, 'PUT', '/v1/roles', wider, ROOT)).toMatchObject({
    status: 400,
    json: { detail: expect.stringContaining('built in') },
  })
})

test('the event stream of a token ends when the token is revoked', async () => {
  const broker = await brokerWithUsers()
  const { json } = await call(broker, 'POST', '/v1/tokens', { name: 'ci' }, ROOT)
  const stream = await fetch(`http://127.0.0.1:${broker.http!.port}/v1/subscribe?topic=a`, {
    headers: { authorization: `Bearer ${json['token']}` },
  })
  expect((await call(broker, 'DELETE', '/v1/tokens?name=ci', undefined, ROOT)).status).toBe(200)
  expect(await stream.text()).toContain('AUTH_FAILED')
})

describe('a credential has limits:', () => {
  const tokenOf = async (broker: Broker, name: string, as: Record<string, string>) => {
    const { json, status } = await call(broker, 'POST', '/v1/tokens', { name, lifetimeMs: '1h' }, as)
    expect(status).toBe(200)
    return { authorization: `Bearer ${json['token']}` }
  }

  test('a token cannot change users, roles and passwords or create tokens, and can revoke itself', async () => {
    const broker = await brokerWithUsers()
    const ann = await add(broker, { name: 'ann' })
    for (const [user, as] of [
      ['root', ROOT],
      ['ann', ann],
    ] as const) {
      const token = await tokenOf(broker, 'ci', as)
      const end = broker.broker.highWatermark
      for (const [method, path, body] of [
        ['POST', '/v1/tokens', { name: 'for ever' }],
        ['PUT', '/v1/users', { name: user, password: 'stolen password' }],
        ['PUT', '/v1/users', { name: user, administer: ['#'] }],
        ['POST', '/v1/users', { name: 'other', administer: ['#'] }],
        ['DELETE', '/v1/users?name=ann'],
        ['PUT', '/v1/roles', { name: 'r', administer: ['#'] }],
        ['DELETE', '/v1/roles?name=r'],
      ] as const)
        expect(await call(broker, method, path, body, token), `${method} ${path} of ${user}`).toMatchObject({
          status: 403,
          json: { detail: expect.stringContaining('a token is not enough to change users') },
        })
      expect(broker.broker.highWatermark).toBe(end)
      expect(names(await get(broker, '/v1/tokens', token))).toContain('ci')
      expect((await call(broker, 'DELETE', '/v1/tokens?name=ci', undefined, token)).status).toBe(200)
      expect((await get(broker, '/v1/tokens', token)).status).toBe(401)
    }
  })

  test('a new password ends the tokens of the user, and other changes do not', async () => {
    const broker = await brokerWithUsers()
    const ann = await add(broker, { name: 'ann' })
    const token = await tokenOf(broker, 'ci', ann)
    expect((await call(broker, 'PUT', '/v1/users', { name: 'ann', publish: ['a'] }, ROOT)).status).toBe(200)
    expect((await get(broker, '/v1/topics', token)).status).toBe(200)
    expect((await call(broker, 'PUT', '/v1/users', { name: 'ann', login: 'generated' }, ROOT)).status).toBe(200)
    expect((await get(broker, '/v1/topics', token)).status).toBe(401)
    expect(names(await get(broker, '/v1/tokens', ROOT))).toEqual([])
  })

  /** Starts a request that the broker authorizes. The test sends its body later. */
  const halfRequest = async (broker: Broker, method: string, path: string, as: Record<string, string>) => {
    const outgoing = request({
      ...{ host: '127.0.0.1', port: broker.http!.port, method, path, agent: false },
      headers: { 'content-type': 'application/json', expect: '100-continue', ...as },
    })
    const answered = once(outgoing, 'response')
    await once(outgoing, 'continue')
    return async (body: object): Promise<number | undefined> => {
      outgoing.end(JSON.stringify(body))
      const [answer] = (await answered) as [IncomingMessage]
      answer.resume()
      return answer.statusCode
    }
  }

  test('a request with an old password changes nothing if its body arrives after the new password was set', async () => {
    const broker = await brokerWithUsers()
    const ann = await add(broker, { name: 'ann', administer: ['#'] })
    const late = await Promise.all([
      halfRequest(broker, 'PUT', '/v1/users', ann),
      halfRequest(broker, 'POST', '/v1/tokens', ann),
      halfRequest(broker, 'POST', '/v1/users', ann),
      halfRequest(broker, 'PUT', '/v1/roles', ann),
    ])
    expect((await call(broker, 'PUT', '/v1/users', { name: 'ann', login: 'generated' }, ROOT)).status).toBe(200)
    const end = broker.broker.highWatermark
    for (const finish of late) expect([401, 403]).toContain(await finish({ name: 'ann' }))
    expect(broker.broker.highWatermark).toBe(end)
  })

  test('a request from before the first user cannot add a second one', async () => {
    const broker = await startBroker()
    const finish = await halfRequest(broker, 'POST', '/v1/users', {})
    const root = { name: 'root', password: 'correct horse', administer: ['#'] }
    expect((await call(broker, 'POST', '/v1/users', root)).status).toBe(200)
    expect(await finish({ name: 'other', administer: ['#'] })).toBe(401)
  })
})
