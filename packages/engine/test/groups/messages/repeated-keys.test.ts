import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GroupBench, type Handed, texts } from '../../support/group-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const SETTINGS = { filters: ['jobs/#'], orderBy: 'key' } as const

/** A member has finished a1 to a3 and b1, and the broker has crashed before it stored that. */
function afterLostAcks(): { bench: GroupBench; done: Handed[] } {
  const bench = new GroupBench({ groupReturnMs: 2_000 })
  bench.join(1, 'g', { settings: SETTINGS, member: 1 })
  bench.publishFrom('jobs/a', ['a1', 'a2', 'a3', 'b1', 'a4'], { keys: ['a', 'a', 'a', 'b', 'a'] })
  const done: Handed[] = []
  for (let round = 0; round < 3; round++) {
    while (bench.reads.length > 0) bench.answerRead()
    const handed = bench.takeHanded(1)
    bench.sendSettle(1, handed)
    done.push(...handed)
  }
  bench.crash()
  return { bench, done }
}

/** Finishes all messages that a member gets. @returns their texts */
function finishAll(bench: GroupBench, connectionId: number): string[] {
  bench.credit(connectionId, 100)
  bench.commitAll()
  const handed = bench.takeHanded(connectionId)
  if (handed.length === 0) return []
  bench.settle(connectionId, handed)
  return [...texts(handed), ...finishAll(bench, connectionId)]
}

test.each([false, true])('once a message is repeated, so are the later ones of its key; finished: %s', (isFinished) => {
  const { bench, done } = afterLostAcks()
  bench.join(2, 'g', { settings: {}, member: 2, messages: 1 })
  bench.pass(30_100)
  const first = bench.takeHanded(2)
  expect(texts(first)).toEqual(['a1'])
  if (isFinished) bench.settle(2, first)
  bench.join(1, 'g', { settings: {}, member: 1, claims: [], done, messages: 0 })
  const { offset } = first[0]!
  expect(bench.take(1).find(({ type }) => type === PacketType.JOINED)).toMatchObject({
    lost: [offset + Number(isFinished), offset + 3],
  })
  bench.settle(1, done)
  if (!isFinished) bench.settle(2, first)
  expect(finishAll(bench, 2)).toEqual(['a2', 'a3', 'a4'])
})

test('nothing is repeated if the member returns before its keys are dispatched again', () => {
  const { bench, done } = afterLostAcks()
  bench.pass(5_000)
  bench.join(1, 'g', { settings: {}, member: 1, claims: [], done, messages: 0 })
  bench.settle(1, done)
  expect(finishAll(bench, 1)).toEqual(['a4'])
})

/** Worker 1 has reported the end of the first job of a key, which is not stored. The worker `next` has capacity. */
function afterUnstoredEnd(outcome: 'done' | 'dead', next: number): QueueBench {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 1 }, QUEUE)
  bench.add(queueJob(1, { keys: ['a'] }), queueJob(2, { keys: ['a'] }))
  const first = bench.takeHanded(1)
  if (next === 1) bench.credit(1, 1)
  else bench.work(next, { settings: {} }, QUEUE)
  bench.commitAll()
  bench.sendSettle(1, first, outcome)
  while (bench.reads.length > 0) bench.answerRead()
  return bench
}

test.each(['done', 'dead'] as const)('a crash of broker and worker swaps no jobs of a key: %s', (outcome) => {
  const bench = afterUnstoredEnd(outcome, 2)
  const claims = bench.takeHanded(2)
  bench.crash()
  bench.work(2, { settings: {}, claims }, QUEUE)
  if (claims.length > 0) bench.settle(2, claims)
  for (let step = 0; step < 10; step++) {
    bench.pass(5_000)
    bench.commitAll()
  }
  expect([...texts(claims), ...finishAll(bench, 2)]).toEqual(['job 1', 'job 2'])
})

test('another worker gets the next job of a key after the sync, and an only worker before it', () => {
  const [alone, shared] = [afterUnstoredEnd('done', 1), afterUnstoredEnd('done', 2)]
  shared.commitAll()
  expect([alone.takeHanded(1), shared.takeHanded(2)].map(texts)).toEqual([['job 2'], ['job 2']])
})

test('with several members, the next message of a key starts only when the end of the last one is stored', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: SETTINGS, member: 1, messages: 1 })
  bench.publishFrom('jobs/a', ['a1', 'a2'], { keys: ['a', 'a'] })
  bench.join(2, 'g', { settings: {}, member: 2 })
  bench.sendSettle(1, bench.takeHanded(1))
  while (bench.reads.length > 0) bench.answerRead()
  expect(bench.takeHanded(2)).toEqual([])
  expect(finishAll(bench, 2)).toEqual(['a2'])
})
