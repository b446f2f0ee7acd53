import { expect, test } from 'vitest'
import { ClientHistory } from '../../src/clients/client-history.js'
import { memoryPlan } from '../../src/memory-plan.js'

const LOST = {
  clientId: 'till',
  protocol: 'mqtt',
  remote: 'a:1',
  kind: 'disconnected',
  reason: 'lost',
  code: null,
  message: '',
} as const

const eventsOf = (history: ClientHistory) => history.ranked().map(({ event }) => event)

test('repetitions share an entry: by user and client id, or by host without an id', () => {
  const history = new ClientHistory()
  history.add(LOST, true, 1)
  history.add({ ...LOST, user: 'ann' }, true, 2)
  for (const remote of ['a:1', 'a:2', 'b:1']) history.add({ ...LOST, clientId: '', remote }, true, 3)
  history.add({ ...LOST, remote: 'c:1' }, true, 4)
  expect(eventsOf(history)).toMatchObject([
    { remote: 'c:1', count: 2, firstAt: 1, lastAt: 4 },
    { remote: 'b:1', count: 1 },
    { remote: 'a:2', count: 2 },
    { user: 'ann', count: 1 },
  ])
})

test('a full history forgets the stalest entry; strangers and normal disconnects push out no drops', () => {
  const history = new ClientHistory()
  for (let i = 0; i < 10_000; i++) {
    if (i < 2) history.add(LOST, true, i)
    history.add({ ...LOST, clientId: `device-${i}` }, true, i)
    history.add({ ...LOST, clientId: `stranger-${i}` }, false, i)
    history.add({ ...LOST, clientId: `script-${i}`, reason: 'closed' }, true, i)
  }
  const ids = eventsOf(history).map(({ clientId }) => clientId)
  expect([ids.length, ...ids.slice(11_998, 12_001)]).toEqual([14_000, 'device-1', 'till', 'script-9999'])
})

test.each([
  ['drops of a user', true, { user: 'ann' }, { user: 'bob' }, 10_000],
  ['failed logins of a user', false, { user: 'ann' }, { user: 'bob' }, 2000],
  ['failed logins from a host', false, { remote: 'a:1' }, { remote: 'b:1' }, 2000],
])('the %s push out only their own', (_, isAuthenticated, quiet, noisy, entriesMax) => {
  const history = new ClientHistory()
  for (let i = 0; i < 200; i++) history.add({ ...LOST, ...quiet, clientId: `quiet-${i}` }, isAuthenticated, 0)
  for (let i = 0; i < entriesMax; i++) history.add({ ...LOST, ...noisy, clientId: `noisy-${i}` }, isAuthenticated, 1)
  const ids = eventsOf(history).map(({ clientId }) => clientId)
  expect([ids.length, ids.at(-201), ids.at(-1)]).toEqual([entriesMax, 'noisy-200', 'quiet-0'])
})

test('among users with few entries, the stalest entry goes', () => {
  const history = new ClientHistory()
  for (let i = 0; i < 2000; i++) history.add({ ...LOST, user: `u${i}` }, false, 0)
  history.add({ ...LOST, user: 'u9', clientId: 'second' }, false, 1)
  expect(eventsOf(history).at(-1)).toMatchObject({ user: 'u1' })
})

test('long texts are cut between characters', () => {
  const history = new ClientHistory()
  const [long, short] = [`a${'😀'.repeat(9000)}`, `a${'😀'.repeat(127)}…`]
  history.add({ ...LOST, clientId: long, message: long }, false, 0)
  expect(eventsOf(history)).toMatchObject([{ clientId: short, message: short }])
})

test('a broker with 256 MiB keeps a sixth of the entries', () => {
  const history = new ClientHistory(memoryPlan(256 * 2 ** 20).clientHistoryBytes)
  for (let id = 0; id < 2_000; id++) history.add({ ...LOST, clientId: `till ${id}` }, true, id)
  expect(eventsOf(history)).toHaveLength(1_765)
})
