import { topicMatches } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ClientPermissions } from '../../src/access/client-permissions.js'

const NOTHING = { publish: [], subscribe: [], administer: [] }
const granted = (filters: string[], user = 'ann', clientId: string | null = 'c1') =>
  new ClientPermissions({ publish: filters, subscribe: filters, administer: filters }, { user, clientId })

test.each<[filters: string[], asked: string, may: boolean]>([
  [[], 'a', false],
  [['a'], 'a', true],
  [['a'], 'a/b', false],
  [['a'], '+', false],
  [['a/#'], 'a', true],
  [['a/#'], 'a/b/c', true],
  [['a/#'], 'a/#', true],
  [['a/#'], 'a/+/c', true],
  [['a/#'], '#', false],
  [['a/#'], '+/b', false],
  [['a/+'], 'a/b', true],
  [['a/+'], 'a/+', true],
  [['a/+'], 'a/#', false],
  [['a/+'], 'a', false],
  [['a/+'], 'a/b/c', false],
  [['+/b', 'a/c'], 'a/b', true],
  [['+/b', 'a/c'], 'a/c', true],
  [['+/b', 'a/c'], 'a/+', false],
  [['#'], '#', true],
  [['#'], '+', true],
  [['#'], '$own/a', false],
  [['#'], '$own/#', false],
  [['+/a'], '$SYS/a', false],
  [['$SYS/#'], '$SYS/a', true],
  [['$SYS/#'], '#', false],
  [['/a'], 'a', false],
  [['a/'], 'a', false],
  [['A'], 'a', false],
])('%j allow %s: %s', (filters, asked, may) => {
  expect(granted(filters).maySubscribe(asked)).toBe(may)
  expect(granted(filters).mayAdminister(asked)).toBe(may)
  if (!/[+#]/.test(asked)) expect(granted(filters).mayPublish(asked)).toBe(may)
})

test('information about the broker is for users who administer everything, and for those with a permission that names it', () => {
  const may = (permissions: object, filter = '$SYS/#') =>
    new ClientPermissions({ ...NOTHING, ...permissions }, { user: 'ann', clientId: null }).maySubscribe(filter)
  expect(may({ administer: ['#'] })).toBe(true)
  expect(may({ subscribe: ['$SYS/#'] })).toBe(true)
  expect(may({ subscribe: ['#'], administer: ['a/#'] })).toBe(false)
  for (const filter of ['$SYS', '$SYS/broker/uptime']) expect(may({ administer: ['#'] }, filter)).toBe(true)
  expect(may({ administer: ['#'] }, '$SYSTEM/a')).toBe(false)
})

test.each<[asked: string, may: boolean]>([
  ['shop/mails', true],
  ['$queues/shop/mails/$0/#', true],
  ['$events/shop/mails', true],
  ['shop/invoices', false],
  ['$queues/shop/invoices/$0/#', false],
  ['$events/shop/invoices', false],
  ['shop/+', false],
  ['#', false],
])('an administrator to whom shop/invoices is denied may administer %s: %s', (asked, may) => {
  const permissions = { ...NOTHING, administer: ['#'], deny: ['shop/invoices'] }
  const one = new ClientPermissions(permissions, { user: 'ann', clientId: null })
  expect([one.mayAdminister(asked), one.isAdministrator, one.maySubscribe('$SYS/#')]).toEqual([may, true, true])
})

test('each permission allows only its own action', () => {
  const holder = { user: 'ann', clientId: null }
  const publisher = new ClientPermissions({ ...NOTHING, publish: ['a'] }, holder)
  expect([publisher.mayPublish('a'), publisher.maySubscribe('a'), publisher.mayAdminister('a')]).toEqual([
    true,
    false,
    false,
  ])
})

test.each<[filter: string, topic: string, clientId: string | null, may: boolean]>([
  ['users/%u/#', 'users/ann/x', null, true],
  ['users/%u/#', 'users/bob/x', null, false],
  ['devices/%c', 'devices/c1', 'c1', true],
  ['devices/%c', 'devices/c2', 'c1', false],
  ['devices/%c', 'devices/%c', null, false],
  ['devices/%u-%c/in', 'devices/ann-c1/in', 'c1', true],
  // A wildcard as the client id gives a client no additional permissions.
  ['devices/%c', 'devices/c2', '+', false],
  ['%c', 'a', '#', false],
  ['%c', 'a/b', 'a/b', false],
])('the placeholders of %s stand for user and client: %s for %s is %s', (filter, topic, clientId, may) => {
  expect(granted([filter], 'ann', clientId).mayPublish(topic)).toBe(may)
})

test.each<[subscribe: string[], deny: string[], asked: string, filters: string[], denied: string[]]>([
  [['a/#', '+/b'], [], '#', ['a/#', '+/b'], []],
  [['a/#'], [], '+/x', ['a/x'], []],
  [['a/#'], [], 'b/#', [], []],
  [['#'], ['s/#', 'a/t'], 'a/#', ['a/#'], ['a/t']],
  [['#'], ['s/#'], 's/+', [], []],
  [['#', 'a'], ['s/%u'], '#', ['#'], ['s/ann']],
  [['$SYS/broker/uptime'], [], '$SYS/#', ['$SYS/broker/uptime'], []],
  [['a/#'], [], '$share/g/#', [], []],
  [['a/#'], ['a/s'], '$share/g/a/#', [], []],
])('of %j without %j a partial subscription to %s brings %j', (subscribe, deny, asked, filters, denied) => {
  const one = new ClientPermissions({ ...NOTHING, subscribe, deny }, { user: 'ann', clientId: null })
  const readable = one.readableOf(asked, true)
  expect(readable).toEqual(filters.length === 0 ? undefined : { filters, denied })
  // A subscription that needs its whole filter is accepted or refused as a whole. Denied topics are left out of it,
  // too.
  expect(one.readableOf(asked, false)).toEqual(filters[0] === asked ? readable : undefined)
})

const level = fc.constantFrom('a', 'b', '', '$x')
const topic = fc.array(level, { minLength: 1, maxLength: 4 }).map((levels) => levels.join('/') || 'a')
const filter = fc
  .tuple(fc.array(fc.constantFrom('a', 'b', '', '$x', '+'), { minLength: 1, maxLength: 4 }), fc.boolean())
  .map(([levels, isOpen]) => (isOpen ? [...levels.slice(0, 3), '#'] : levels).join('/') || 'a')

test('a subscription delivers a topic exactly if it matches, is allowed and is not denied', async () => {
  await fc.assert(
    fc.property(fc.array(filter, { maxLength: 4 }), fc.array(filter, { maxLength: 2 }), filter, topic, (...given) => {
      const [subscribe, deny, asked, name] = given
      const one = new ClientPermissions(
        { publish: subscribe, subscribe, administer: subscribe, deny },
        { user: 'ann', clientId: null },
      )
      const { filters, denied } = one.readableOf(asked, true) ?? { filters: [], denied: [] }
      const matches = (each: string) => topicMatches(each, name)
      const isAllowed = subscribe.some(matches) && !deny.some(matches)
      expect(filters.some(matches) && !denied.some(matches)).toBe(matches(asked) && isAllowed)
      expect([one.mayPublish(name), one.maySubscribe(name)]).toEqual([isAllowed, isAllowed])
      expect(one.mayAdminister(name)).toBe(isAllowed)
      if ((one.maySubscribe(asked) || one.mayAdminister(asked)) && matches(asked)) expect(isAllowed).toBe(true)
    }),
    { numRuns: 5_000 },
  )
})

test('an allowed filter matches no topic that is not allowed', async () => {
  await fc.assert(
    fc.property(fc.array(filter, { maxLength: 4 }), filter, topic, (allowed, asked, name) => {
      const one = granted(allowed)
      expect(one.mayPublish(name)).toBe(allowed.some((each) => topicMatches(each, name)))
      if (one.maySubscribe(asked) && topicMatches(asked, name)) expect(one.mayPublish(name)).toBe(true)
    }),
    { numRuns: 5_000 },
  )
})

test('%c in a denied filter also applies to a client id that other permissions name', () => {
  const permissions = { ...NOTHING, publish: ['#'], deny: ['%c/secret'] }
  const one = new ClientPermissions(permissions, { user: 'ann', clientId: 'hr' }, (level) => level === 'hr')
  expect([one.mayPublish('hr/secret'), one.mayPublish('hr/open')]).toEqual([false, true])
})

test('the user of a signed token gets no queue, group or events of a topic that it may use', () => {
  const role = { publish: ['a'], subscribe: ['a'], administer: [] }
  const answers = ['ann', 'page:ann'].map((user) => {
    const granted = new ClientPermissions(role, { user, clientId: null })
    const reads = ['$queues/a', '$share/g/a', '$events/a']
    return [
      granted.mayPublish('$queues/a'),
      ...reads.flatMap((each) => [granted.maySubscribe(each), !!granted.readableOf(each, true)]),
    ]
  })
  expect(answers.map((each) => new Set(each))).toEqual([new Set([true]), new Set([false])])
})
