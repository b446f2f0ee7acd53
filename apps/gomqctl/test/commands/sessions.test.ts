import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../harness/run.js'

useCleanEnvironment()

const session = { clientId: 'a\tb', connected: false, expirySec: 60, closedAt: 0, subscriptions: 2, hasWill: true }

test('a pipe gets fields separated by tabs, no tab inside a field, and the user only if there is one', async () => {
  const line = 'a\\tb\tno\t1970-01-01T00:00:00.000Z\t60s\t2\tyes'
  expect((await against('sessions', [{ items: [session] }])).stdout).toBe(`${line}\n`)
  expect((await against('sessions ls', [{ items: [{ ...session, user: 'ann' }] }])).stdout).toBe(`${line}\tann\n`)
})

test('JSON is the answer of the broker, with one entry on each line', async () => {
  const { stdout } = await against('sessions --json', [{ items: [session, session] }], true)
  expect(stdout).toBe(`${JSON.stringify(session)}\n`.repeat(2))
})

test('a terminal gets a table without characters that move the cursor', async () => {
  const counts = { qos: 1, position: 5, lag: 2, isLagExact: true, unacked: 1, attached: true }
  const items = [{ clientId: 'c', name: 'n\u001b[2J', filters: ['a/#', 'b'], ...counts }]
  expect((await against('subscriptions', [{ items }], true)).stdout).toBe(
    'CLIENT  NAME        FILTERS  QOS  POSITION  LAG  UNACKED  ATTACHED\n' +
      'c       n\\u001b[2J  a/# b    1    5         2    1        yes\n',
  )
})

test('fields that another broker omits do no harm', async () => {
  expect((await against('sessions', [{ items: [{ closedAt: 1e300 }] }])).stdout).toBe(
    '\tno\t1e+300\tundefineds\t\tno\n',
  )
})

test('a name may have any characters', async () => {
  expect((await against(['sessions', 'delete', 'a b'], [{}])).requests).toEqual([
    ['DELETE /v1/sessions?clientId=a%20b'],
  ])
  expect((await against('subscriptions rm a #', [{}])).requests).toEqual([
    ['DELETE /v1/subscriptions?clientId=a&name=%23'],
  ])
})

test('--owner chooses among users with the same client id', async () => {
  for (const line of ['sessions delete a', 'subscriptions delete a b'])
    expect((await against(`${line} --owner page:ann`, [{}])).requests).toEqual([
      [expect.stringContaining('user=page%3Aann')],
    ])
})

test.each(['sessions delete', 'subscriptions delete bill'])('%s is refused', async (line) => {
  expect(await against(line, [])).toMatchObject({ requests: [], exitCode: 64 })
})

test('a terminal gets the age of an old unacknowledged message, and a pipe keeps its columns', async () => {
  const counts = { qos: 1, position: 5, lag: 0, lagSec: 0, isLagExact: true, unacked: 1, unackedSec: 7200 }
  const items = [{ clientId: 'c', name: 'n', filters: ['a'], attached: true, ...counts }]
  expect((await against('subscriptions', [{ items }], true)).stdout).toMatch(/OLDEST.*\n.* 2h /)
  expect((await against('subscriptions', [{ items }])).stdout).toBe('c\tn\ta\t1\t5\t0\t1\tyes\n')
})
