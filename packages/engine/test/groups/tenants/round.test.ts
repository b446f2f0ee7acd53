import { PacketType } from '@gomq/protocol'
import { JOB_ROWS_FEATURE } from '@gomq/protocol/internal'
import { expect, test } from 'vitest'
import { type JoinOptions, texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'

const settings = { filters: ['jobs/#'], tenants: { by: 'key' } } as const

/** A worker without credit, in a group whose tenants are the keys. */
class RoundBench extends JobBench {
  constructor(options: JoinOptions = {}) {
    super()
    this.features = [...this.features, JOB_ROWS_FEATURE]
    this.work(1, { settings, messages: 0, ...options })
  }

  /** A batch with two messages of a tenant. */
  publishOf(key: string, ttlMs = 0, topic = 'jobs/all'): void {
    this.publishFrom(topic, [`${key}1`, `${key}2`], { keys: [key, key], ttlMs })
  }

  fetch(count: number, bytes?: number) {
    this.credit(1, count, bytes)
    this.commitAll()
    const packets = (this.sent.get(1) ?? []).filter(({ type }) => type === PacketType.HANDOUT).length
    return { packets, handed: this.takeHanded(1) }
  }
}

test('a round is one handout with a packet for each batch, also if it was given back', () => {
  const bench = new RoundBench()
  for (const key of 'abc') bench.publishOf(key)
  for (const number of [1, 2]) {
    const { packets, handed } = bench.fetch(6)
    expect([packets, texts(handed)]).toEqual([3, ['a1', 'b1', 'c1', 'a2', 'b2', 'c2']])
    expect(handed).toMatchObject(Array(6).fill({ handout: number, attempt: 1 }))
    bench.settle(1, handed, 'returned')
  }
})

test('a retry keeps its attempt among messages that were given back', () => {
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
