import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../harness/run.js'

useCleanEnvironment()

test('a client has one line, whose drops leave out normal disconnects, and whose id stays text', async () => {
  const client = { clientId: 'a\tb', protocol: 'mqtt', remote: 'h:1' }
  const history = [
    { ...client, kind: 'disconnected', reason: 'lost', count: 30, lastAt: 0 },
    { ...client, kind: 'disconnected', reason: 'closed', count: 1 },
    { ...client, kind: 'request-refused', reason: 'permission', count: 2 },
  ]
  const { stdout } = await against('clients ls', [{ items: [client] }, { items: history }])
  expect(stdout).toBe('a\\tb\tyes\tmqtt\th:1\t30\t2\t1970-01-01T00:00:00.000Z\tlost\n')
})

test('a pipe gets no new columns for a stuck subscription', async () => {
  const items = [{ filters: ['a'], qos: 1, name: 'n', group: 'g', lag: 5, unacked: 3, isStuck: true }]
  expect((await against('clients subscriptions c', [{ items }])).stdout).toBe('a\t1\tn\tg\n')
})
