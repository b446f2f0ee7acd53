import { createSecretKey, randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../../../harness/broker-process.js'
import { PAGE_KEY, PAGE_ROLE, sign, startWithTokens } from '../../../harness/signed-tokens.js'

const OTHER = createSecretKey(randomBytes(32))
const OTHER_KEY = { ...PAGE_KEY, ...OTHER.export({ format: 'jwk' }), kid: 'other' }
const KEPT = { clientId: 'tab', clean: false, properties: { sessionExpiryInterval: 600 } }
const WILL = { topic: 'presence/till', payload: Buffer.from('left') }
const TAKEN = expect.stringContaining('is the name of a stored user')

const TILL = { name: 'till', secret: null, roles: [], publish: [], subscribe: [], administer: [] }
const ADD_TILL = { kind: 'addUser', user: TILL }
const SIGN_IN = {
  ...{ kind: 'signIn', secret: 'oidc', roles: [] },
  token: { user: 'till', name: 'console', secret: 'hash', expiresAtMs: null },
}

const signWithOther = (claims: object) => sign(claims, { alg: 'HS256', kid: 'other' }, OTHER)

test('a token with the name of a stored user is refused until that user is removed', async () => {
  const { addApp, page, change, history } = await startWithTokens()
  await addApp(true)
  await change(ADD_TILL)
  const names = ['app', 'till', 'anonymous']
  for (const sub of names) await expect(page(sub)).rejects.toMatchObject({ code: 0x86 })
  expect(await history()).toMatchObject(names.map(() => ({ reason: 'token', message: TAKEN })))
  await change({ kind: 'removeUser', name: 'till' })
  await page('till')
})

test.for(['a command', 'single sign-on', 'the users file'])(
  'a user that is added by %s ends the connections of its name, and their wills are dropped',
  async (way) => {
    const file = join(await temporaryDirectory(), 'users.json')
    await writeFile(file, '{}')
    const { broker, addApp, app, page, change, history } = await startWithTokens({ args: ['--users-file', file] })
    await addApp()
    const [server, ann, till] = [await app(), await page('ann'), await page('till', { will: WILL })]
    await server.client.subscribeAsync('presence/#', { qos: 1 })
    if (way === 'the users file') {
      await writeFile(file, JSON.stringify({ users: [{ name: 'till', login: 'certificate' }] }))
      await broker.renew()
    } else await change(way === 'a command' ? ADD_TILL : SIGN_IN)
    expect(await till.disconnected).toMatchObject({ reasonCode: 0x87, properties: { reasonString: TAKEN } })
    expect(await history()).toMatchObject([{ user: 'page:till', reason: 'token', message: TAKEN }])
    await ann.client.publishAsync('presence/ann', 'stays', { qos: 1 })
    expect(await server.texts(1)).toEqual(['stays'])
  },
)

test('the delayed will of a token is dropped if a stored user has taken its name', async () => {
  const { addApp, app, page, change, read } = await startWithTokens()
  await addApp()
  const server = await app()
  await server.client.subscribeAsync('presence/#', { qos: 1 })
  const till = await page('till', { ...KEPT, will: { ...WILL, properties: { willDelayInterval: 3 } } })
  till.client.stream.destroy()
  await expect.poll(() => read('/v1/clients')).not.toContain('page:till')
  await change(ADD_TILL)
  await expect.poll(() => read('/v1/sessions')).not.toContain('"hasWill":true')
  await server.client.publishAsync('presence/end', 'end', { qos: 1 })
  expect(await server.texts(1)).toEqual(['end'])
})

test.for(['open', 'closed'])('a token loses its %s session to a stored user of its name', async (state) => {
  const { addApp, app, page, change, read } = await startWithTokens()
  await addApp()
  const [server, till] = [await app(), await page('till', KEPT)]
  await till.client.subscribeAsync('notices/till/#', { qos: 1 })
  if (state === 'closed') {
    await till.client.endAsync()
    await expect.poll(() => read('/v1/clients')).not.toContain('page:till')
  }
  await change(ADD_TILL)
  await server.client.publishAsync('notices/till/1', 'for the stored user', { qos: 1 })
  await change({ kind: 'removeUser', name: 'till' })
  const again = await page('till', KEPT)
  await again.client.subscribeAsync('notices/till/#', { qos: 1 })
  await server.client.publishAsync('notices/till/1', 'for the token', { qos: 1 })
  expect(await again.texts(1)).toEqual(['for the token'])
})

test('the connection of a key that gets another namespace is notified of a change', async () => {
  const { broker, addApp, page, writeKeys } = await startWithTokens()
  await addApp()
  const ann = await page('ann')
  await writeKeys([{ ...PAGE_KEY, namespace: 'shop' }])
  await broker.renew()
  expect(await ann.disconnected).toMatchObject({ properties: { reasonString: expect.stringContaining('or changed') } })
})

test('a namespace keeps a subject apart from the stored user and the subject of another key', async () => {
  const { addApp, app, page, connect, change } = await startWithTokens({
    keys: [
      { ...PAGE_KEY, namespace: 'shop' },
      { ...OTHER_KEY, namespace: 'blog' },
    ],
  })
  await addApp()
  const shop = await page('till', KEPT)
  await change(ADD_TILL)
  const blog = await connect({ ...KEPT, username: 'jwt', password: await signWithOther({ sub: 'till' }) })
  for (const { client } of [shop, blog]) await client.subscribeAsync('notices/#', { qos: 1 })
  const server = await app()
  for (const name of ['till', 'shop:till', 'blog:till', 'shop:till'])
    await server.client.publishAsync(`notices/${name}/1`, name, { qos: 1 })
  expect([await shop.texts(2), await blog.texts(1)]).toEqual([['shop:till', 'shop:till'], ['blog:till']])
  await shop.client.publishAsync('presence/shop:till', 'here', { qos: 1 })
  await expect(shop.client.publishAsync('presence/till', 'here', { qos: 1 })).rejects.toMatchObject({ code: 0x87 })
})

test('a subject cannot name a namespace', async () => {
  const { addApp, page } = await startWithTokens({ keys: [PAGE_KEY, { ...OTHER_KEY, namespace: 'shop' }] })
  await addApp()
  await expect(page('shop:ann')).rejects.toMatchObject({ code: 0x86 })
})

test('a key of another role is not taken in until both keys state that they share their subjects', async () => {
  const { broker, addApp, app, page, connect, setRole, writeKeys } = await startWithTokens()
  await addApp()
  await setRole(PAGE_ROLE, 'staff')
  const keys = [PAGE_KEY, { ...OTHER_KEY, role: 'staff' }]
  const staff = async () => connect({ username: 'jwt', password: await signWithOther({}) })
  const ann = await page('ann')
  await writeKeys(keys)
  await broker.renew()
  await expect(staff()).rejects.toMatchObject({ code: 0x86 })

  await writeKeys(keys.map((key) => ({ ...key, namespace: '' })))
  await broker.renew()
  await expect(page('app')).rejects.toMatchObject({ code: 0x86 })
  const both = [ann, await staff()]
  for (const { client } of both) await client.subscribeAsync('notices/ann/#', { qos: 1 })
  await (await app()).client.publishAsync('notices/ann/1', 'shared', { qos: 1 })
  for (const each of both) expect(await each.texts(1)).toEqual(['shared'])
})
