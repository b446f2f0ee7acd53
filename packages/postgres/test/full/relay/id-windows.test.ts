import type { PublishOptions } from '@gomq/client'
import { expect, test } from 'vitest'
import { type Setting, usePostgres } from '../harness/setting.js'

const setUp = usePostgres()
const MINUTE = { dedupeId: 'click', dedupeMs: 60_000 }

/** Commits one message, and lets time pass after it. */
async function click(
  { outbox, commit, pass }: Setting,
  value: string,
  seconds: number,
  options: PublishOptions = MINUTE,
) {
  await commit((client) => outbox.publish(client, 't/a', value, options))
  await pass(seconds)
}

test.each([
  ['in one round', false],
  ['in a round each', true],
])('a late relay compares the times of the commits, %s', async (_, isEach) => {
  const setting = await setUp()
  for (const [value, seconds] of Object.entries({ a: 40, 'a again': 40, b: 50, 'b again': 50, c: 3600 })) {
    await click(setting, value, seconds)
    // A round ends before a cancellation that may free the id.
    if (isEach) await setting.commit((client) => setting.outbox.cancel(client, { group: 'g', id: '0'.repeat(24) }))
  }
  setting.relay()
  expect(await setting.values()).toEqual(['a', 'b', 'c'])
})

test('a window begins at the commit, not at the call', async () => {
  const setting = await setUp()
  const slow = await setting.begin()
  await setting.outbox.publish(slow, 't/a', 'first', MINUTE)
  await slow.query(`update ${setting.table('outbox')} set created_at = created_at - interval '1 hour'`)
  await slow.query('commit')
  await click(setting, 'again', 3600)
  setting.relay()
  expect(await setting.values()).toEqual(['first'])
})

test('the broker gets only what is left of a window', async () => {
  const setting = await setUp()
  await click(setting, 'first', 1800, { ...MINUTE, dedupeMs: 3_600_000 })
  setting.relay()
  await setting.drained()
  await setting.mq.publish('t/a', 'inside', MINUTE)
  setting.broker.moveClock(1_900_000)
  await setting.mq.publish('t/a', 'outside', MINUTE)
  expect(await setting.values()).toEqual(['first', 'outside'])
})

test('the repetition of a flow that was sent before an outage is dropped as a whole, and stands for the first', async () => {
  const { outbox, pool, mq, commit, relayAll, pass, values } = await setUp()
  const flow = (name: string) =>
    commit(async (client) => {
      const child = await outbox.add(client, 'g', 't/child', name)
      return outbox.add(client, 'g', 'parents', name, { ...MINUTE, after: [child.id] })
    })
  const first = await flow('first')
  await relayAll()
  const second = await flow('second')
  await pass(3600)
  await relayAll()
  expect(await values()).toEqual(['first'])
  expect(await outbox.job(pool, mq, second).status()).toMatchObject({ id: first.id, state: 'blocked' })
})

test('a revision replaces only one that was not yet due at its commit', async () => {
  const setting = await setUp()
  const debounced = { dedupeId: 'shop', delayMs: 60_000, replace: true }
  for (const [value, seconds] of Object.entries({ a: 30, b: 100, c: 30, d: 100 }))
    await click(setting, value, seconds, debounced)
  setting.relay()
  await setting.drained()
  await expect.poll(() => setting.mq.delayed('t/a').list()).toEqual([])
  expect(await setting.values()).toEqual(['b', 'd'])
})

test('a refused message makes no later one a duplicate', async () => {
  const setting = await setUp({}, { 'message-bytes-max': '1KiB' })
  await click(setting, 'x'.repeat(2000), 10)
  await click(setting, 'small', 3600)
  setting.relay({ onRefused() {} })
  expect(await setting.values()).toEqual(['small'])
})

test('a delayed message that was cancelled at the broker makes no later one a duplicate', async () => {
  const setting = await setUp()
  await click(setting, 'cancelled', 0, { ...MINUTE, delayMs: 3_600_000 })
  await setting.relayAll()
  const delayed = setting.mq.delayed('t/a')
  await delayed.cancel((await delayed.list())[0]!.offset)
  await click(setting, 'next', 120)
  await setting.relayAll()
  expect(await setting.values()).toEqual(['next'])
})
