import { replaceTimers } from '@gomq/protocol/node'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import * as internal from '../../../src/node/member-keys.js'
import { warnedNames } from '../../../src/node/options/warned-names.js'
import { HandlerCalls } from '../../../src/node/workers/handler-calls.js'
import { Worker } from '../../../src/node/workers/worker.js'
import { dispatch, memberWith } from '../../harness/group-member.js'

beforeEach(() => {
  vi.useFakeTimers()
  replaceTimers(globalThis)
  vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
})
afterEach(() => {
  replaceTimers()
  vi.useRealTimers()
  vi.restoreAllMocks()
})

/** A call with the messages at the offsets 0 and 1, whose handler takes this long and ignores its signal. */
function callOf(handlerMs: number, timeoutMs = Number.POSITIVE_INFINITY, hasThreads = false) {
  const { subscription, membership } = memberWith(['a', 'b'])
  const messages = [subscription.takeNext()!, subscription.takeNext()!]
  const calls = new HandlerCalls(
    () => new Promise((resolve) => setTimeout(resolve, handlerMs, 'returned')),
    () => 30_000,
    hasThreads,
    () => membership.end !== undefined,
  )
  let end: unknown = 'runs'
  Promise.resolve(calls.run(messages, timeoutMs)).then(
    (result) => (end = result),
    ({ code }) => (end = code),
  )
  const after = (ms: number) => vi.advanceTimersByTimeAsync(ms).then(() => end)
  return { membership, message: messages[0]!, after }
}

test('a call beyond its time limit lasts until the handler ends, and cannot succeed any more', async () => {
  const { message, after } = callOf(3_000, 1_000)
  expect(await after(2_999)).toBe('runs')
  expect([message.signal.aborted, message[internal.transacted]().reserve(), message.isSettled]).toEqual([
    true,
    false,
    false,
  ])
  await expect(message.ack()).rejects.toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  expect(await after(1)).toBe('TIMEOUT')
})

test.each([
  [100, 1_100],
  [60_000, 65_000],
])('with a limit of %i ms a handler is given up after %i ms', async (limitMs, endMs) => {
  const { after } = callOf(1e9, limitMs)
  expect([await after(endMs - 1), await after(1)]).toEqual(['runs', 'TIMEOUT'])
})

test('a handler is given up when all its messages have been cancelled for ackTimeoutMs', async () => {
  const { membership, after } = callOf(1e9)
  membership.handleCancelled([0, 1], [])
  expect(await after(100_000)).toBe('runs')
  membership.handleCancelled([1, 2], [])
  expect([await after(30_000), await after(1_000)]).toEqual(['runs', 'JOB_CANCELLED'])
})

test.each([
  [false, 1],
  [true, 0],
])(
  'a handler that is given up causes a warning only if its worker goes on; it has left: %s',
  async (hasLeft, count) => {
    for (const names of Object.values(warnedNames)) names.clear()
    const { membership, after } = callOf(1e9)
    if (hasLeft) membership.finish(null)
    else membership.handleCancelled([0, 2], [])
    expect(await after(31_000)).not.toBe('runs')
    expect(process.emitWarning).toHaveBeenCalledTimes(count)
  },
)

test.each([false, true])('a worker goes on beside a cancelled handler that hangs; it ends later: %s', async (ends) => {
  const { subscription, membership } = memberWith(['hangs'], 'worker')
  const started: string[] = []
  const finish: ((result?: unknown) => void)[] = []
  const worker = new Worker(
    async () => subscription,
    { group: 'g' },
    ({ text }) => {
      started.push(text)
      return new Promise((resolve) => finish.push(resolve))
    },
  )
  await vi.advanceTimersByTimeAsync(1)
  membership.handleCancelled([0, 1], [])
  dispatch(membership, 2, ['next', 'third'])
  await vi.waitUntil(() => vi.advanceTimersByTimeAsync(31_000).then(() => started.length > 1), 60_000)
  expect(membership.takeSettlements()).toMatchObject([{ outcome: { kind: 'done' }, messages: [1, 0, 1] }])
  if (ends) finish[0]!()
  await vi.advanceTimersByTimeAsync(1)
  expect([started, worker.isWorking]).toEqual([['hangs', 'next'], true])
  const closing = worker.close()
  finish[1]!()
  await closing
})

test('a short time limit leaves the time to end a thread', async () => {
  const { after } = callOf(1_500, 10, true)
  expect([await after(1_499), await after(1)]).toEqual(['runs', 'TIMEOUT'])
})

test.each([
  ['ack', [], ['drained']],
  ['fail', [], ['dead', 'drained']],
  ['fail', [0, 1], ['drained']],
] as const)('after %s, with the dying messages %j, events wait for the answer', async (call, dying, expected) => {
  const { subscription, membership } = memberWith(['a'], 'worker')
  const worker = new Worker(
    async () => subscription,
    { group: 'g' },
    (message) => void message[call](),
  )
  const events: string[] = []
  for (const event of ['dead', 'failed', 'drained'] as const) worker.on(event, () => events.push(event))
  await vi.advanceTimersByTimeAsync(5_000)
  expect(events).toEqual([])
  membership.takeSettlements()[0]!.finish(() => null, dying)
  await vi.advanceTimersByTimeAsync(1_000)
  expect(events).toEqual(expected)
})
