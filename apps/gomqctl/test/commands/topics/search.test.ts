import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../../harness/run.js'

useCleanEnvironment()

test('a terminal is told that a found message is delayed; a pipe keeps its five fields', async () => {
  const answers = [
    { items: [{ topic: 'a', offset: 3, storedAt: 0, deliverAt: 1000, key: null, preview: 'x', bytes: 1 }] },
  ]
  expect((await against('search x', answers, true)).stdout).toMatch(
    / DELAYED UNTIL .*\n3 .* 1970-01-01T00:00:01.000Z +a +- +x\n$/,
  )
  expect((await against('search x', answers)).stdout).toBe('3\t1970-01-01T00:00:00.000Z\ta\t\tx\n')
})

test.each([
  ['orders/*', "as in 'orders/#'"],
  ['*/eu', 'as in +/eu'],
  ['orders/>', "as in 'orders/#'"],
])('the filter %s gets a note about wildcards', async (filter, advice) => {
  const { stderr } = await against(`search -t ${filter}`, [{ items: [] }])
  expect(stderr.replace("'+/eu'", '+/eu')).toContain(advice)
})

test("a pipe gets id and state for a queue's jobs and dead letters, and five fields for the lines beside them", async () => {
  const items = [
    { topic: '$queues/q/$0', job: { id: 'a', state: 'dead' } },
    { topic: 'dead', copyOf: 'a' },
    { topic: '$queues/q/$dead', copyOf: 'b' },
    { topic: 'dead', copyOf: 'c'.repeat(24) },
    { topic: 'orders', job: { id: 'd', state: 'dead' } },
    { topic: 'dead', copyOf: 'd' },
    { topic: 'dead', copyOf: 'e'.repeat(24) },
    { topic: 'orders' },
  ].map((item, offset) => ({ ...item, offset, storedAt: 0, preview: 'x' }))
  const { stdout } = await against('search x', [{ items }, { topic: '$queues/q/$0' }])
  expect(stdout.match(/x.*/g)).toEqual([
    ...['x\ta\tdead', 'x\ta\tdead letter', 'x\tb\tdead letter', `x\t${'c'.repeat(24)}\tdead letter`],
    ...['x', 'x', 'x', 'x'],
  ])
})
