import { GomqError } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { allowAll } from '../../../src/access/authorizer.js'
import { GroupBench, texts, working } from '../../support/group-bench.js'

/** A group `g` with consumer 1, which has failed once on `a`. The next attempt is in one minute. */
function failedOnce(shape: { ttlMs?: number } = {}): GroupBench {
  const bench = working(['a'], { settings: { filters: ['jobs/#', 'mails'], retry: { delaysMs: [60_000] } } }, shape)
  bench.settle(1, bench.takeHanded(1), 'retry')
  return bench
}

describe('a message that retention would remove while a consumer works on it', () => {
  /** Consumer 1 works on `a`, and retention and the cleaner have removed the other messages of the topic. */
  const overtaken = () => {
    const bench = new GroupBench()
    bench.putPolicy('jobs/#', { maxCount: 1 })
    bench.join(1, 'g')
    bench.publishFrom('jobs/a', ['a', 'b'])
    const handed = bench.takeHanded(1)
    bench.sendSettle(1, [handed[1]!])
    bench.raise(['jobs/#', bench.logEnd])
    bench.clean()
    return { bench, a: handed[0]! }
  }

  test('is retried if it fails, and no other subscriber sees it', () => {
    const { bench, a } = overtaken()
    expect(texts(bench.stored('jobs/a') as never)).toEqual(['a'])
    bench.connect(5, 'reader')
    bench.subscribe(5, 1, ['jobs/#'], { from: { kind: 'earliest' } })
    expect(bench.takeTexts(5)).toEqual([])
    bench.settle(1, [a], 'retry', { delayMs: 0 })
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'a', attempt: 2 }])
  })

  test('becomes a dead letter if it is given up, also after a crash of the broker', () => {
    const { bench } = overtaken()
    bench.crash()
    bench.join(2, 'g')
    bench.settle(2, bench.takeHanded(2), 'dead')
    expect(bench.stored('dead/g')).toMatchObject([{ text: 'a' }])
  })

  test('is removed when it is done', () => {
    const { bench, a } = overtaken()
    bench.settle(1, [a])
    bench.clean()
    expect(bench.stored('jobs/a')).toEqual([])
  })

  test('is not delivered once its removal is being written to the log', () => {
    const bench = new GroupBench()
    bench.putPolicy('jobs/#', { maxCount: 1 })
    bench.publishFrom('jobs/a', ['a'])
    bench.join(1, 'g', { messages: 0 })
    bench.survey(['jobs/#', bench.logEnd])
    bench.credit(1, 10)
    while (bench.reads.length > 0) bench.answerRead()
    expect(bench.takeHanded(1)).toEqual([])
    bench.commitAll()
    expect(bench.takeHanded(1)).toEqual([])
  })
})

describe('a message whose time to live ends', () => {
  test('while it waits for a retry becomes a dead letter with that reason', () => {
    const bench = failedOnce({ ttlMs: 5_000 })
    bench.pass(61_000)
    bench.clean()
    expect(bench.takeHanded(1)).toEqual([])
    expect(bench.stored('dead/g')).toMatchObject([
      { text: 'a', headers: { 'dead-cause': expect.stringContaining('time to live'), 'dead-attempts': '1' } },
    ])
    expect(bench.engine.listing.group('g')).toMatchObject({ waiting: 0, dead: 1 })
  })

  test('while a consumer works on it is kept for its dead letter, even if the cleaner runs first', () => {
    const bench = working(['a'], {}, { ttlMs: 1_000 })
    const handed = bench.takeHanded(1)
    bench.nowMs += 120_000
    bench.raise()
    bench.clean()
    bench.settle(1, handed, 'dead', { reason: 'too slow' })
    expect(bench.stored('dead/g')).toMatchObject([{ text: 'a', headers: { 'dead-cause': 'too slow' } }])
  })

  test('before any consumer has failed on it is skipped', () => {
    const bench = working(['a'], {}, { ttlMs: 1_000 })
    bench.sendLeave(1)
    bench.pass(2_000)
    bench.join(2, 'g')
    expect([bench.takeHanded(2), bench.stored('dead/g')]).toEqual([[], []])
    expect(bench.engine.listing.group('g')).toMatchObject({ waiting: 0, dead: 0 })
  })

  test('after it was delivered again is dead again, and still in the list, also after a crash of the broker', () => {
    const bench = working(['a'], {}, { ttlMs: 1_000 })
    const [a] = bench.takeHanded(1)
    bench.sendSettle(1, [a!], 'dead')
    bench.sendLeave(1)
    bench.command(({ groups }, nowMs) => groups.redrive('g', [a!.offset], nowMs))
    bench.crash()
    bench.pass(2_000)
    bench.join(2, 'g')
    bench.pass(100)
    expect(bench.takeHanded(2)).toEqual([])
    expect(bench.engine.listing.deadOf('g', 0, 10)).toMatchObject([{ offset: a!.offset }])
  })
})

describe('a group whose next messages, a megabyte of them, were removed', () => {
  const prices = Array.from({ length: 20 }, () => 'price'.padEnd(80_000, '.'))

  test('continues with the messages after them', () => {
    const bench = new GroupBench()
    for (const price of prices) bench.publishFrom('jobs/a', [price], { ttlMs: 1_000 })
    bench.publishFrom('jobs/a', ['order'])
    bench.nowMs += 2_000
    bench.join(1, 'g')
    expect(texts(bench.takeHanded(1))).toEqual(['order'])
  })

  test('continues with the retries after them', () => {
    const bench = new GroupBench()
    bench.join(1, 'g', { messages: 100, bytes: 10_000_000 })
    for (const price of prices) bench.publishFrom('jobs/a', [price], { ttlMs: 1_000 })
    bench.publishFrom('jobs/a', ['order'])
    bench.sendSettle(1, bench.takeHanded(1), 'retry', { delayMs: 5_000 })
    bench.pass(6_000)
    expect(texts(bench.takeHanded(1))).toEqual(['order'])
    expect(bench.stored('dead/g')).toHaveLength(prices.length)
  })
})

describe('a message that a consumer has had, and whose topic is removed from the group', () => {
  const setTopics = (bench: GroupBench, ...filters: string[]) => {
    bench.command(({ groups }, nowMs) => groups.put('g', { filters }, undefined, nowMs))
  }

  test('is retried', () => {
    const bench = failedOnce()
    setTopics(bench, 'mails')
    bench.publishFrom('jobs/a', ['new'])
    bench.pass(61_000)
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'a', attempt: 2 }])
  })

  test('is retried after a crash, and becomes a dead letter after the last attempt', () => {
    const bench = failedOnce()
    setTopics(bench, 'mails')
    bench.crash()
    bench.join(2, 'g', { settings: {} })
    bench.pass(61_000)
    bench.settle(2, bench.takeHanded(2), 'dead')
    expect(bench.stored('dead/g')).toMatchObject([{ text: 'a' }])
  })

  test('is delivered again, but no others of that topic, after members have returned to a new leader', () => {
    const bench = new GroupBench({ groupReturnMs: 2000 })
    bench.join(1, 'g', { member: 7 })
    bench.publishFrom('jobs/a', ['a'])
    bench.publishFrom('other', ['x', 'y'])
    bench.publishFrom('jobs/a', ['b'])
    const [, b] = bench.takeHanded(1)
    for (const id of [2, 3]) {
      bench.crash()
      bench.join(id, 'g', { member: 7, claims: id === 2 ? [b!] : [] })
      bench.pass(40_000)
    }
    expect(texts(bench.takeHanded(3)).sort()).toEqual(['a', 'b'])
  })

  test('is not removed before members had time to return to a new leader with it', () => {
    const bench = new GroupBench({ groupReturnMs: 2000 })
    bench.putPolicy('jobs/#', { maxCount: 1 })
    bench.join(1, 'g', { member: 7 })
    bench.publishFrom('jobs/a', ['a'])
    const handed = bench.takeHanded(1)
    bench.publishFrom('jobs/a', ['b'])
    bench.crash()
    bench.pass(500)
    bench.survey(['jobs/#', bench.highWatermark])
    bench.commitAll()
    expect(bench.engine.listing.floorOf('jobs/a')).toBe(0)
    bench.join(2, 'g', { member: 7, claims: handed })
    bench.sendSettle(2, handed, 'dead')
    bench.pass(2000)
    expect(bench.stored('dead/g')).toMatchObject([{ text: 'a' }])
    bench.survey(['jobs/#', bench.highWatermark])
    bench.commitAll()
    expect(bench.engine.listing.floorOf('jobs/a')).toBeGreaterThan(0)
  })

  test('becomes a dead letter if a consumer may not read the topic', () => {
    let isAllowed = true
    const refusal = (topic: string) =>
      isAllowed || topic === 'mails' ? undefined : new GomqError('NOT_AUTHORIZED', 'no')
    const bench = new GroupBench({ authorizer: { ...allowAll, maySubscribe: (_, topic) => refusal(topic) } })
    bench.join(1, 'g', { settings: { filters: ['jobs/#', 'mails'], retry: { delaysMs: [60_000] } } })
    bench.publishFrom('jobs/a', ['a'])
    bench.sendSettle(1, bench.takeHanded(1), 'retry')
    setTopics(bench, 'mails')
    isAllowed = false
    bench.pass(61_000)
    expect(bench.takeHanded(1)).toEqual([])
    expect(bench.stored('dead/g')).toMatchObject([{ text: 'a' }])
  })
})
