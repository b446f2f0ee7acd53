import { OffsetRanges } from '@gomq/protocol'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { KeyOrder } from '../../../src/groups/messages/key-order.js'
import { GroupBench, texts, working } from '../../support/group-bench.js'

const settings = { filters: ['jobs/#'], orderBy: 'key', retry: { delaysMs: [1000] }, maxAttempts: 3 } as const
/**
 * A bench with a member that has received as many of these messages as possible. The first letter of each is its key.
 */
function ordered(...values: string[]): GroupBench {
  const bench = working(values, { settings }, { keys: values.map((value) => value[0]!) })
  return bench
}

describe('a group ordered by key', () => {
  test('delivers one message of a key at a time, and the next one when that is done', () => {
    const bench = ordered('a1', 'a2', 'b1', 'a3', 'b2')
    bench.join(2, 'g', { settings })
    const first = bench.takeHanded(1)
    expect(texts(first)).toEqual(['a1', 'b1'])
    bench.settle(1, [first[0]!])
    const next = [...bench.takeHanded(1), ...bench.takeHanded(2)]
    expect(texts(next)).toEqual(['a2'])
  })

  test("dispatches the next message of a key in the commit's own step, with two members", () => {
    const bench = ordered('a1', 'a2')
    bench.join(2, 'g', { settings })
    const handed = () => texts([...bench.takeHanded(1), ...bench.takeHanded(2)])
    bench.sendSettle(1, bench.takeHanded(1))
    expect(handed()).toEqual([])
    bench.commit(bench.log.length)
    while (bench.reads.length > 0) bench.answerRead()
    expect([handed(), bench.wakes]).toEqual([['a2'], 0])
  })

  test('waits for the retry of a message, and continues after a dead one', () => {
    const bench = ordered('a1', 'a2', 'b1')
    for (let attempt = 1; attempt <= 3; attempt++) {
      const a1 = bench.takeHanded(1).find(({ text }) => text === 'a1')
      expect(a1).toMatchObject({ attempt })
      bench.settle(1, [a1!], 'retry')
      if (attempt < 3) bench.pass(1100)
    }
    expect(bench.stored('dead/g')).toMatchObject([{ text: 'a1' }])
    expect(texts(bench.takeHanded(1))).toEqual(['a2'])
  })

  test('keeps the order after a crash of the broker, also after a message that waits for its retry', () => {
    const bench = ordered('a1', 'a2', 'b1', 'b2')
    const [a1] = bench.takeHanded(1)
    bench.settle(1, [a1!], 'retry')
    bench.crash()
    bench.join(2, 'g', { settings })
    expect(texts(bench.takeHanded(2))).toEqual(['b1'])
    bench.pass(1100)
    const again = bench.takeHanded(2)
    expect(texts(again)).toEqual(['a1'])
    bench.settle(2, again)
    expect(texts(bench.takeHanded(2))).toEqual(['a2'])
  })

  test.each([
    [5000, 1000],
    [1000, 5000],
  ])(
    'dispatches each once where two of a key waited for a retry, %i ms and %i ms, before it was ordered',
    (...delays) => {
      const bench = working(['a1', 'a2'], {}, { keys: ['a', 'a'] })
      for (const [i, message] of bench.takeHanded(1).entries())
        bench.sendSettle(1, [message], 'retry', { delayMs: delays[i]! })
      bench.engine.commands.groups.put('g', { orderBy: 'key' }, undefined, bench.nowMs)
      bench.pass(6000)
      const first = bench.takeHanded(1)
      expect(texts(first)).toEqual(['a1'])
      bench.settle(1, first)
      const second = bench.takeHanded(1)
      expect(texts(second)).toEqual(['a2'])
      bench.sendSettle(1, second)
      bench.pass(6000)
      expect(bench.takeHanded(1)).toEqual([])
    },
  )

  test('does not deliver a message that was given up while it waited for its turn', () => {
    const bench = working(['a1', 'a2'], { messages: 2 }, { keys: ['a', 'a'] })
    const [a1, a2] = bench.takeHanded(1)
    bench.sendSettle(1, [a1!], 'returned')
    bench.sendSettle(1, [a2!], 'dead')
    bench.engine.commands.groups.put('g', { orderBy: 'key' }, undefined, bench.nowMs)
    bench.credit(1, 5)
    bench.commitAll()
    expect(bench.stored('dead/g')).toMatchObject([{ text: 'a2' }])
    const first = bench.takeHanded(1)
    expect(texts(first)).toEqual(['a1'])
    bench.settle(1, first)
    expect(bench.takeHanded(1)).toEqual([])
  })

  test('delivers a dead message that is sent back before later ones with its key', () => {
    const bench = ordered('a1', 'a2', 'a3')
    bench.settle(1, bench.takeHanded(1), 'dead')
    const [dead] = bench.engine.listing.deadOf('g', 0, 10)
    bench.command(({ groups }, nowMs) => groups.redrive('g', [dead!.offset], nowMs))
    for (const text of ['a2', 'a1', 'a3']) {
      const handed = bench.takeHanded(1)
      expect(texts(handed)).toEqual([text])
      bench.settle(1, handed)
    }
  })

  test('accepts keys of bytes, however long they are', () => {
    const bench = new GroupBench()
    bench.join(1, 'g', { settings })
    const keys = [0, 0, 1].map((last) => new Uint8Array(150_000).fill(last, 149_999))
    bench.publishFrom('jobs/a', ['a1', 'a2', 'b1'], { keys })
    expect(texts(bench.takeHanded(1))).toEqual(['a1', 'b1'])
  })
})

describe('parked messages', () => {
  /** Offsets from 0 on, which take turns among the keys. */
  function admitted(count: number, keys: number): KeyOrder {
    const ignored = {
      holderOf: () => undefined,
      handleNewHolder() {},
      handleAdmitted() {},
      handleUnparked() {},
      handleFree() {},
    }
    const order = new KeyOrder({ nameAt: (_, index) => `k${index % keys}`, ...ignored })
    order.admit(new Uint8Array(128), [0, count])
    return order
  }

  test('are found without a look at all keys', () => {
    const order = admitted(40_000, 20_000)
    const has = vi.spyOn(OffsetRanges.prototype, 'has')
    onTestFinished(() => has.mockRestore())
    expect([...order.keyQueues([39_998])]).toEqual([[19_998, [19_998, 19_999, 39_998, 39_999]]])
    expect([order.unpark(39_999), order.unpark(39_999), order.unpark(40_000)]).toEqual([true, false, false])
    expect(has.mock.calls.length).toBeLessThan(1000)
  })

  test('are found if they were unfinished before the order began', () => {
    const order = admitted(0, 1)
    for (const index of [0, 1]) order.learn(new Uint8Array(128), index, () => true)
    expect([order.unpark(0), order.unpark(1)]).toEqual([false, true])
  })

  test('are found whichever of their neighbours have ended', () => {
    const order = admitted(1009, 3)
    for (let i = 0; i < 1009; i++) {
      const offset = (i * 389) % 1009
      expect(order.keyOf(offset)).toBe(`k${offset % 3}`)
      order.unpark(offset)
      order.finish(offset)
      expect(order.keyOf(offset)).toBeUndefined()
    }
    expect(order.isEmpty).toBe(true)
  })
})
