import { expect, test } from 'vitest'
import { narrowDown } from '../../../../src/node/workers/batches/batch-narrowing.js'

const MAX_ATTEMPTS = 3

/** Narrows down a failed batch of messages with these attempts. @returns the later calls, and the failed messages */
async function narrowed(attempts: readonly number[], isBad: (n: number) => boolean) {
  const calls: number[][] = []
  const failed: number[] = []
  const messages = attempts.map((attempt, n) => ({ attempt, n }))
  await narrowDown(
    { messages, wasAlone: messages.length === 1, error: 'no' },
    {
      isRetry: ({ attempt }) => attempt > 1,
      isLast: ({ attempt }) => attempt >= MAX_ATTEMPTS,
      renew: (message) => message,
      call: async (some) => {
        calls.push(some.map(({ n }) => n))
        return calls.at(-1)!.some(isBad) ? { messages: some, wasAlone: some.length === 1, error: 'no' } : undefined
      },
      fail: ({ n }) => failed.push(n),
    },
  )
  return { calls, failed }
}

const all = (attempt: number, count: number) => Array<number>(count).fill(attempt)

test('a batch of first attempts fails as a whole, and a message that failed alone is not called again', async () => {
  expect(await narrowed(all(1, 3), (n) => n === 1)).toEqual({ calls: [], failed: [0, 1, 2] })
  expect(await narrowed([3], () => true)).toEqual({ calls: [], failed: [0] })
})

test('bad messages are found by halving, also among new ones', async () => {
  expect(await narrowed([1, 1, 2, 1], (n) => n === 2)).toEqual({ calls: [[0, 1], [2, 3], [2], [3]], failed: [2] })
  expect((await narrowed(all(2, 500), (n) => n % 100 === 42)).failed).toEqual([42, 142, 242, 342, 442])
})

test('if every call fails, the search ends soon', async () => {
  const { calls, failed } = await narrowed(all(2, 512), () => true)
  expect([calls.length, new Set(failed).size, failed.length]).toEqual([10, 512, 512])
})

test('whichever messages are bad, each ends once, and only a bad one loses its last attempt', async () => {
  const attempts = [3, 3, 1, 3, 2, 3, 3, 3]
  for (let bad = 1; bad < 2 ** attempts.length; bad++) {
    const isBad = (n: number) => (bad & (1 << n)) !== 0
    const { calls, failed } = await narrowed(attempts, isBad)
    const done = calls.filter((call) => !call.some(isBad)).flat()
    expect([...done, ...failed].sort()).toEqual(attempts.map((_, n) => n))
    expect(failed.filter((n) => attempts[n] === MAX_ATTEMPTS && !isBad(n))).toEqual([])
  }
})
