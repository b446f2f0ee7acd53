import { expect, expectTypeOf, test, vi } from 'vitest'
import { z } from 'zod'
import { startJobWorld } from '../support/clients/job-world.js'

const GROUP = { group: 'b', from: 'earliest' } as const
const LONG_MS = 600_000
const until = (check: () => void) => vi.waitFor(check, { timeout: 20_000, interval: 10 })

test('a batch larger than the default prefetch fills', async () => {
  const { mq } = await startJobWorld()
  await Promise.all(Array.from({ length: 9_000 }, (_, i) => mq.publish('b', i)))
  const values = await new Promise((resolve) =>
    mq.worker<number>('b', { ...GROUP, batch: { size: 9_000, waitMs: LONG_MS } }, (messages) =>
      resolve(messages.map(({ value }) => value)),
    ),
  )
  expect(values).toEqual(Array.from({ length: 9_000 }, (_, i) => i))
})

test('a throw fails only the unsettled messages, which come again in a batch that is not full', async () => {
  const { mq } = await startJobWorld()
  await Promise.all(['a', 'b', 'c'].map((text) => mq.publish('b', text)))
  const events: string[] = []
  const options = { ...GROUP, retry: { delaysMs: [1] }, batch: { size: 3, waitMs: 300 } }
  const worker = mq.worker('b', options, async (messages) => {
    if (messages[0]!.attempt > 1) return
    for (const message of messages)
      if (message.text === 'a') await message.ack()
      else if (message.text === 'b') await message.fail('bad')
    throw new Error('down')
  })
  for (const event of ['completed', 'failed', 'dead'] as const)
    worker.on(event, ({ message }: { message: { text: string } }) => events.push(`${message.text} ${event}`))
  await until(() => expect(events.toSorted()).toEqual(['a completed', 'b dead', 'c completed', 'c failed']))
})

test('a batch that is still filling is given back without an attempt', async () => {
  const { mq } = await startJobWorld()
  const handler = vi.fn()
  const worker = mq.worker('b', { ...GROUP, maxAttempts: 1, batch: { size: 5, waitMs: LONG_MS } }, handler)
  await worker.ready
  await mq.publish('b', 'a')
  await vi.waitFor(async () => expect(await mq.group('b').inWork()).toHaveLength(1), 20_000)
  await worker.close()
  expect(await new Promise((resolve) => mq.worker('b', GROUP, ({ attempt }) => resolve(attempt)))).toBe(1)
  expect(handler).not.toHaveBeenCalled()
})

test('a typed batch has only valid messages, and one of each key', async () => {
  const { mq } = await startJobWorld()
  await Promise.all([1, 'x', 2, 3].map((value) => mq.publish('b', value, { key: 'k' })))
  const batches: number[][] = []
  mq.topic('b', z.number()).worker({ ...GROUP, orderBy: 'key', batch: { size: 9, waitMs: 5 } }, (messages) => {
    expectTypeOf(messages[0]!.value).toEqualTypeOf<number>()
    batches.push(messages.map(({ value }) => value))
  })
  await until(() => expect(batches).toEqual([[1], [2], [3]]))
})

test('the time limit aborts all messages of a batch, and impossible options are refused', async () => {
  const { mq } = await startJobWorld()
  await Promise.all(['a', 'b'].map((text) => mq.publish('b', text)))
  const aborted: boolean[] = []
  const options = { ...GROUP, maxAttempts: 1, timeoutMs: 5, batch: { size: 2, waitMs: LONG_MS } }
  mq.worker('b', options, () => new Promise(() => {})).on('dead', ({ message }) => aborted.push(message.signal.aborted))
  await until(() => expect(aborted).toEqual([true, true]))
  expect(() => mq.worker('b', { ...options, prefetch: { messages: 1 } }, () => {})).toThrow('no batch can fill')
  expect(() => mq.worker('b', options, new URL(import.meta.url))).toThrow('cannot get a batch')
})
