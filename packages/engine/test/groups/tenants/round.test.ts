import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { allowAll } from '../../../src/access/authorizer.js'
import { ROUND_MESSAGES_MAX } from '../../../src/limits.js'
import { type JoinOptions, texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'

const settings = { filters: ['jobs/#'], tenants: { by: 'key' } } as const

/** A worker without credit, in a group whose tenants are the keys. */
class RoundBench extends JobBench {
  constructor(options: JoinOptions = {}, authorizer = allowAll) {
    super({ authorizer })
    this.work(1, { settings, messages: 0, ...options })
  }

  /** A batch with two messages of a tenant. */
  publishOf(key: string, ttlMs = 0, topic = 'jobs/all'): void {
    this.publishFrom(topic, [`${key}1`, `${key}2`], { keys: [key, key], ttlMs })
  }

  fetch(count: number, bytes?: number) {
    this.credit(1, count, bytes)
    this.commitAll()
    const packets = (this.sent.get(1) ?? []).filter(({ type }) => type === PacketType.DISPATCH).length
    return { packets, handed: this.takeHanded(1) }
  }
}

test('a round is one dispatch with a packet for each batch, also if it was released', () => {
  const bench = new RoundBench()
  for (const key of 'abc') bench.publishOf(key)
  for (const number of [1, 2]) {
    const { packets, handed } = bench.fetch(6)
    expect([packets, texts(handed)]).toEqual([3, ['a1', 'b1', 'c1', 'a2', 'b2', 'c2']])
    expect(handed).toMatchObject(Array(6).fill({ dispatchId: number, attempt: 1 }))
    bench.settle(1, handed, 'returned')
  }
})

test('a retry keeps its attempt among messages that were released', () => {
  const bench = new RoundBench()
  for (const key of 'abc') bench.publishOf(key)
  for (const [i, each] of bench.fetch(3).handed.entries())
    bench.settle(1, [each], i === 1 ? 'retry' : 'returned', i === 1 ? { delayMs: 0 } : {})
  expect(bench.fetch(4).handed.map(({ text, attempt }) => `${text}:${attempt}`)).toEqual([
    'a1:1',
    'b1:2',
    'c1:1',
    'a2:1',
  ])
})

test.for(['new', 'given back'])('a round leaves out a batch of %s messages that has expired', (state) => {
  const bench = new RoundBench()
  for (const key of 'abc') bench.publishOf(key, key === 'b' ? 100 : 0)
  if (state !== 'new') bench.settle(1, bench.fetch(6).handed, 'returned')
  bench.nowMs += 200
  expect(texts(bench.fetch(6).handed)).toEqual(['a1', 'c1', 'a2', 'c2'])
})

test('a round stays within the credit for messages and for bytes', () => {
  const bench = new RoundBench({ bytes: 0 })
  for (const key of 'abc') bench.publishOf(key)
  expect([bench.fetch(4, 1), bench.fetch(0, 1_000)].map(({ handed }) => handed.length)).toEqual([1, 3])
})

test('a round has no topic that its worker has not asked for', () => {
  const bench = new RoundBench({ settings: { ...settings, filters: ['jobs/all'] } })
  bench.work(2, { settings: { ...settings, filters: ['jobs/all', 'jobs/new'] }, messages: 0 })
  for (const key of 'abc') bench.publishOf(key, 0, key === 'b' ? 'jobs/new' : 'jobs/all')
  expect(texts(bench.fetch(6).handed)).toEqual(['a1', 'c1', 'a2', 'c2'])
})

test('messages that were released do not come again once they are done', () => {
  const bench = new RoundBench()
  bench.publishOf('a')
  bench.settle(1, bench.fetch(2).handed, 'returned')
  bench.credit(1, 2)
  bench.settle(1, bench.takeHanded(1))
  bench.crash()
  bench.work(1, { settings, messages: 0 })
  bench.pass(3_000)
  expect(bench.fetch(2).handed).toEqual([])
})

test('messages that a lost worker had not started keep their warning', () => {
  const bench = new RoundBench()
  bench.work(2, { settings, messages: 2 })
  bench.publishOf('a')
  bench.lose(2)
  bench.pass(60_000)
  expect(bench.fetch(2).handed).toMatchObject(Array(2).fill({ attempt: 1, afterCrash: 'unknown' }))
})

test('a round has no dead letter of a topic that is denied to its worker', () => {
  const isDenied = (_: unknown, topic: string) => topic === 'secret' && isReader
  let isReader = false
  const bench = new RoundBench({}, { ...allowAll, hasDenials: () => isReader, isDenied })
  // Only a batch with a producer is known to have no dead letters.
  bench.publishFrom('jobs/all', ['a1', 'a2'], { id: 7 })
  bench.work(2, { settings: { filters: ['secret'], deadLetterTopic: 'jobs/all' } }, 'other')
  bench.publishOf('b', 0, 'secret')
  bench.settle(2, bench.takeHanded(2), 'dead')
  isReader = true
  expect([bench.stored('jobs/all').length, texts(bench.fetch(4).handed)]).toEqual([4, ['a1', 'a2']])
})

test('a full round is followed by the next', () => {
  const bench = new RoundBench()
  for (let i = 0; i < 9; i++) bench.publishFrom('jobs/all', Array(1_000).fill('x'))
  bench.work(2, { settings, messages: 9_000 })
  const numbers = bench.takeHanded(2).map(({ dispatchId }) => dispatchId)
  expect([numbers.length, numbers.indexOf(2)]).toEqual([9_000, ROUND_MESSAGES_MAX])
})

test('a paused tenant stays paused when one of its messages ends', () => {
  const bench = new RoundBench()
  bench.publishOf('a')
  const { handed } = bench.fetch(1)
  bench.setTenant('a', { isPaused: true })
  bench.settle(1, handed)
  expect(bench.fetch(1).handed).toEqual([])
})

test('a round leaves out a redriven message until the log has that', () => {
  const bench = new RoundBench()
  for (const key of 'ab') bench.publishFrom('jobs/all', [key], { keys: [key] })
  const [first, second] = bench.fetch(2).handed
  bench.settle(1, [first!], 'returned')
  bench.settle(1, [second!], 'dead')
  bench.engine.commands.groups.redrive('g', [second!.offset], bench.nowMs)
  while (bench.reads.length > 0) bench.answerRead()
  bench.credit(1, 2)
  expect([texts(bench.takeHanded(1)), texts(bench.fetch(0).handed)]).toEqual([['a'], ['b']])
})

test('a message that was set aside keeps its turn', () => {
  const bench = new RoundBench({ settings: { ...settings, filters: ['jobs/all'] }, messages: 1 })
  bench.work(2, { settings: { ...settings, filters: ['jobs/all', 'jobs/new'] }, messages: 0 })
  bench.publishOf('a', 0, 'jobs/new')
  bench.leave(1)
  bench.publishOf('b')
  // The first place waits for a read. Further places would go to the other tenant meanwhile.
  for (const count of [1, 3]) {
    bench.credit(2, count)
    bench.commitAll()
  }
  expect(texts(bench.takeHanded(2))).toEqual(['a1', 'b1', 'a2', 'b2'])
})

test('a new limit of the group holds for a tenant that already waits', () => {
  const bench = new RoundBench()
  bench.publishOf('a')
  bench.work(2, { settings: { ...settings, tenants: { by: 'key', inWorkMax: 1 } }, messages: 0 })
  expect(texts(bench.fetch(2).handed)).toEqual(['a1'])
})
