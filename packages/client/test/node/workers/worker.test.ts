import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Worker } from '../../../src/node/workers/worker.js'
import { memberWith } from '../../harness/group-member.js'

test('after a handler that computes, the client can send and receive before the next handler begins', async () => {
  const { subscription } = memberWith(['a', 'b', 'c'], 'worker')
  const happened: string[] = []
  // The client uses such a timer to tell the broker that it is alive.
  const timer = setInterval(() => happened.push('timer'), 10)
  const worker = new Worker(
    async () => subscription,
    { group: 'g', concurrency: 3 },
    ({ text }) => {
      happened.push(text)
      for (const endMs = performance.now() + 110; performance.now() < endMs;);
      if (text === 'c') void worker.close()
    },
  )
  await worker.done
  clearInterval(timer)
  expect(happened.join(' ')).toMatch(/a( timer)+ b( timer)+ c/)
})

test("a worker that is closed while a handler computes releases the messages that arrived with the handler's message", async () => {
  const { subscription, membership } = memberWith(['a', 'b'], 'worker')
  const started: string[] = []
  const worker = new Worker(
    async () => subscription,
    { group: 'g', concurrency: 2 },
    ({ text }) => {
      started.push(text)
      for (const endMs = performance.now() + 110; performance.now() < endMs;);
      void worker.close()
    },
  )
  await worker.done
  expect(started).toEqual(['a'])
  const said = membership.takeSettlements().map(({ outcome, messages }) => [outcome.kind, ...messages])
  expect(said).toEqual([
    ['unstarted', 1, 1, 2],
    ['done', 1, 0, 1],
  ])
})

test('a finished message is reported before the next handler begins, which may end the process', async () => {
  const happened: string[] = []
  const { subscription } = memberWith(['a', 'b', 'c'], 'worker', () => happened.push('sent'))
  const worker = new Worker(
    async () => subscription,
    { group: 'g' },
    ({ text }) => {
      happened.push(text)
      if (text === 'c') void worker.close()
    },
  )
  await worker.done
  expect(happened.join(' ')).toMatch(/^sent a sent sent b sent sent c/)
})

test('a cancelled message that was fetched ahead is done without a call of the handler', async () => {
  const { subscription, membership } = memberWith(['a', 'b'], 'worker')
  const started: string[] = []
  const worker = new Worker(
    async () => subscription,
    { group: 'g' },
    async ({ text }) => {
      started.push(text)
      membership.handleCancelled([1, 2], [])
      setImmediate(() => void worker.close())
    },
  )
  await worker.done
  expect(started).toEqual(['a'])
  expect(membership.takeSettlements()).toMatchObject([{ outcome: { kind: 'done' }, messages: [1, 1, 2, 1, 0, 1] }])
})

test.each([
  ['failed', null],
  ['lost', new GomqError('MESSAGE_REASSIGNED', 'too late')],
  ['cancelled', new GomqError('JOB_CANCELLED', 'just before')],
])('after a handler has thrown, the answer of the broker causes the event %s', async (event, answer) => {
  const { subscription, membership } = memberWith(['a'], 'worker')
  await using worker = new Worker(
    async () => subscription,
    { group: 'g' },
    () => Promise.reject(new Error('no')),
  )
  const events: string[] = []
  for (const name of ['failed', 'lost', 'cancelled'] as const) worker.on(name, () => events.push(name))
  await expect.poll(() => membership.hasSettlements).toBe(true)
  expect(events).toEqual([])
  membership.takeSettlements()[0]!.finish(() => answer)
  await expect.poll(() => events).toEqual([event])
})
