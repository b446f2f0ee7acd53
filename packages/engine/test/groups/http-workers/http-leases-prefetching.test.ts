import {
  FEATURE_LEVEL_HTTP_PREFETCH,
  FEATURE_LEVEL_WRITTEN_MIN,
  GomqError,
  type Offset,
  START_PERMIT_MS,
} from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { GroupChange } from '../../../src/groups/operating/group-commands.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'
import { type Item, itemsOf, TakingBench } from '../../support/taking-bench.js'

const LEASE_MS = 5_000
const AHEAD = { max: 1, prefetch: 10, leaseMs: LEASE_MS }

/** Each text with its attempt, and a `?` if it is prefetched. */
const shown = (items: readonly Item[]) =>
  items.map(({ text, attempt, isPrefetched }) => `${text}${attempt}${isPrefetched ? '?' : ''}`).join(' ')

function benchOf(settings: GroupChange = {}, init?: ConstructorParameters<typeof TakingBench>[1]) {
  const bench = new TakingBench({ maxAttempts: 5, ...settings }, init)
  bench.publishFrom('jobs/a', ['a', 'b', 'c'], { keys: ['a', 'b', 'c'] })
  return bench
}

/** Pauses the group. @returns whether that has been answered */
function pause(bench: TakingBench): () => boolean {
  let isAnswered = false
  bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs, () => void (isAnswered = true)))
  return () => isAnswered
}

describe('what a request gets', () => {
  test('prefetched messages follow the first `max`, and an answer has at most 100 in all', () => {
    const bench = benchOf()
    expect(shown(bench.takeNow({ max: 2, prefetch: 5 }))).toBe('a1 b1 c1?')
    bench.publishFrom('jobs/a', Array(200).fill('d'))
    expect(shown(bench.takeNow({ max: 1, prefetch: 2 }))).toBe('d1 d1? d1?')
    expect(bench.takeNow({ max: 60, prefetch: 60 }).filter(({ isPrefetched }) => isPrefetched)).toHaveLength(40)
  })

  test('the time in which they may start counts from the arrival of the request', () => {
    const bench = new TakingBench()
    const asked = bench.sendTake({ ...AHEAD, waitMs: 10_000 })
    bench.pass(3_000)
    bench.publishFrom('jobs/a', ['a', 'b'])
    expect(asked.taken).toMatchObject({ startWithinMs: 3_000 + START_PERMIT_MS, mayPrefetch: true })
  })

  test('that time leaves two thirds of a short lease to report the start', () => {
    const bench = benchOf()
    const asked = bench.sendTake({ ...AHEAD, leaseMs: 300 })
    bench.commitAll()
    expect(asked.taken!.startWithinMs).toBe(100)
  })

  test.each<GroupChange>([
    { inWorkMax: 10 },
    { ratePerSec: 1_000_000 },
    { rate: { count: 1_000, perMs: 1_000, burst: 1_000 } },
    { tenants: { by: 'key' } },
  ])('nothing is prefetched with %o', (settings) => {
    const bench = benchOf(settings)
    bench.pass(100)
    const asked = bench.sendTake(AHEAD)
    bench.commitAll()
    expect([shown(asked.answer as Item[]), asked.taken!.mayPrefetch]).toEqual(['a1', false])
  })

  test('nor if a limit is set while the request waits', () => {
    const bench = new TakingBench()
    const asked = bench.sendTake({ ...AHEAD, waitMs: 10_000 })
    bench.putGroup('g', { inWorkMax: 10 })
    bench.publishFrom('jobs/a', ['a', 'b'])
    expect(shown(asked.answer as Item[])).toBe('a1')
  })

  test('a message that runs at most once is never prefetched', () => {
    expect(shown(benchOf({ maxAttempts: 1 }).takeNow(AHEAD))).toBe('a1')
  })

  test('nor is a retry, and no later message passes it', () => {
    const bench = benchOf()
    const [a, b] = bench.takeNow({ max: 2 })
    bench.finish([b!], 'retry', 0)
    bench.finish([a!], 'returned')
    bench.pass(100)
    expect([shown(bench.takeNow(AHEAD)), shown(bench.takeNow(AHEAD))]).toEqual(['a1', 'b2 c1?'])
  })

  test('the feature level rises when a request first asks to prefetch', () => {
    const bench = benchOf()
    bench.takeNow({ max: 1, prefetch: 0 })
    expect(bench.state.featureLevel).toBe(FEATURE_LEVEL_WRITTEN_MIN)
    bench.takeNow(AHEAD)
    expect(bench.state.featureLevel).toBe(FEATURE_LEVEL_HTTP_PREFETCH)
  })

  test('nothing is prefetched while a broker cannot read that level', () => {
    const bench = benchOf({}, { readableLevel: () => ({ level: FEATURE_LEVEL_WRITTEN_MIN, reason: 'b2 is held' }) })
    const asked = bench.sendTake(AHEAD)
    bench.commitAll()
    expect([shown(asked.answer as Item[]), asked.taken!.mayPrefetch]).toEqual(['a1', false])
    expect(bench.state.featureLevel).toBe(FEATURE_LEVEL_WRITTEN_MIN)
  })
})

describe.each(['the same leader', 'a new leader'])('under %s', (leader) => {
  /** A worker runs `a`, and has prefetched `b` and `c`. */
  function prefetched(before?: (bench: TakingBench, items: Item[]) => unknown) {
    const bench = benchOf({ ackTimeoutMs: LEASE_MS })
    const items = bench.takeNow(AHEAD)
    before?.(bench, items)
    if (leader === 'a new leader') bench.crash()
    const [a, b, c] = items as [Item, Item, Item]
    return { bench, a, b, c }
  }

  test('a lease that lapses counts an attempt only if its start was reported', () => {
    const { bench } = prefetched((bench, [, b]) => bench.extend([b!]))
    bench.pass(LEASE_MS - 100)
    expect(bench.takeNow()).toEqual([])
    bench.pass(5_000)
    expect(shown(bench.takeNow().toSorted((x, y) => x.offset - y.offset))).toBe('a2 b2 c1')
  })

  test('only a message whose start was not reported can be cancelled as unstarted', () => {
    const { bench, a, b, c } = prefetched((bench, [, b]) => bench.extend([b!]))
    const counts: number[] = []
    for (const { offset } of [a, b, c])
      bench.command(({ groups }) => groups.cancelUnstarted('g', [offset], (count) => void counts.push(count)))
    expect(counts).toEqual([0, 0, 1])
  })

  test('a start that is reported later counts too', () => {
    const { bench, a, b, c } = prefetched()
    expect([bench.extend([b]), bench.finish([a, c])]).toEqual([['ok'], ['ok', 'ok']])
    bench.pass(2 * LEASE_MS)
    expect(shown(bench.takeNow())).toBe('b2')
  })

  test('a failure counts once, and a return not at all', () => {
    const { bench, a, b, c } = prefetched()
    expect([...bench.finish([a]), ...bench.finish([b], 'returned'), ...bench.finish([c], 'retry', 0)]).toEqual([
      'ok',
      'ok',
      'ok',
    ])
    bench.pass(100)
    expect(shown(bench.takeNow())).toBe('b1 c2')
  })

  test('a message whose worker fell silent is not prefetched again, because it may have killed that worker', () => {
    const { bench } = prefetched((bench, [a]) => bench.finish([a!]))
    bench.pass(2 * LEASE_MS)
    expect([shown(bench.takeNow(AHEAD)), shown(bench.takeNow(AHEAD))]).toEqual(['b1', 'c1'])
  })

  test('a late outcome counts while no other worker has the message', () => {
    const { bench, b, c } = prefetched((bench, [a]) => bench.finish([a!]))
    bench.pass(2 * LEASE_MS)
    expect(shown(bench.takeNow({ max: 1 }))).toBe('b1')
    expect(bench.finish([b, c], 'retry', 0)).toEqual(['MESSAGE_REASSIGNED', 'ok'])
    bench.pass(100)
    expect(shown(bench.takeNow())).toBe('c2')
  })

  test('a pause waits for a silent worker until its prefetched messages may no longer start', () => {
    const { bench } = prefetched()
    const isAnswered = pause(bench)
    bench.pass(START_PERMIT_MS - 1)
    expect(isAnswered()).toBe(false)
    bench.pass(1)
    expect(isAnswered()).toBe(true)
  })
})

test('a new leader knows all prefetched messages, even more than usually fit into a record', () => {
  const bench = benchOf({}, { groupMessagesPerTurn: 1 })
  const items = bench.takeNow(AHEAD)
  bench.crash()
  bench.pass(100)
  expect([shown(items), bench.takeNow(), bench.finish(items)]).toEqual(['a1 b1? c1?', [], ['ok', 'ok', 'ok']])
})

test('prefetched messages share no blame for a crash', () => {
  const bench = benchOf({ maxInterruptions: 1 })
  for (const prefetch of [0, 2]) {
    expect(bench.takeNow({ ...AHEAD, prefetch })).toHaveLength(1 + prefetch)
    bench.pass(2 * LEASE_MS)
  }
  expect([bench.view.dead, shown(bench.takeNow())]).toEqual([1, 'b1 c1'])
})

describe('a pause', () => {
  test('makes a request that is still gathering begin again, with a message that starts at once', () => {
    const bench = benchOf()
    bench.finish(bench.takeNow(), 'returned')
    bench.publishFrom('jobs/a', ['d'])
    const asked = bench.sendTake({ ...AHEAD, waitMs: 10_000 })
    bench.answerRead()
    expect(bench.view.inWork).toBe(3)
    pause(bench)
    bench.command(({ groups }) => groups.cancelUnstarted('g', [bench.stored('jobs/a')[0]!.offset], () => {}))
    bench.command(({ groups }, nowMs) => groups.pause('g', false, nowMs))
    expect(shown(asked.answer as Item[])).toBe('b1 c1? d1?')
  })

  test('does not wait for a message that a seek has taken, once its worker has returned it', () => {
    const bench = benchOf()
    const items = bench.takeNow(AHEAD)
    bench.command(({ groups }, nowMs) => groups.seek('g', bench.highWatermark as Offset, nowMs))
    bench.finish(items, 'returned')
    expect(pause(bench)()).toBe(true)
  })

  test('is answered as soon as each prefetched message has started or is back', () => {
    const bench = benchOf()
    const [, b, c] = bench.takeNow(AHEAD)
    const isAnswered = pause(bench)
    bench.extend([b!])
    expect(isAnswered()).toBe(false)
    bench.finish([c!], 'returned')
    expect(isAnswered()).toBe(true)
  })

  test('does not wait for messages whose time to start is over', () => {
    const bench = benchOf()
    bench.takeNow(AHEAD)
    bench.pass(START_PERMIT_MS)
    expect(pause(bench)()).toBe(true)
  })

  test('does not wait at a new leader if no worker can have prefetched', () => {
    const bench = benchOf()
    bench.takeNow({ max: 1 })
    bench.crash()
    expect(pause(bench)()).toBe(true)
  })
})

describe('a prefetched job', () => {
  const worker = { principal: OPERATOR, remote: 'worker' }

  /** A worker runs job 1, and has prefetched job 2. */
  function prefetched(traits = {}) {
    const bench = new QueueBench()
    bench.add(queueJob(1), queueJob(2, {}, traits))
    const take = (prefetch: number) => {
      const request = { ...worker, messagesMax: 1, prefetch, bytesMax: 1_000, waitMs: 0, leaseMs: 30_000 }
      const [taken] = bench.ask<Parameters<typeof itemsOf>[0]>(({ taking }, reply) =>
        taking.take(QUEUE, request, bench.nowMs, reply),
      )
      return taken instanceof GomqError ? [] : itemsOf(taken!)
    }
    const settle = ({ receipt }: Item, outcome: 'done' | 'returned') =>
      bench.ask(({ taking }, reply) =>
        taking.settle(worker, [{ receipt, outcome, delayMs: null, reason: null, result: null }], bench.nowMs, reply),
      )
    const [first, second] = take(1) as [Item, Item]
    const news = { leaseMs: undefined, progress: undefined }
    const start = () =>
      bench.ask(({ taking }, reply) => taking.extend(worker, [second.receipt], news, bench.nowMs, reply))
    return { bench, first, second, take, settle, start }
  }

  test('is queued until its start is reported', () => {
    const { bench, start } = prefetched()
    expect(bench.get(2)).toMatchObject({ job: { state: 'queued', attempt: 0 }, startedMs: null })
    start()
    expect(bench.get(2)).toMatchObject({ job: { state: 'inWork', attempt: 1 }, startedMs: expect.any(Number) })
  })

  test('is removed only when its worker has returned it', () => {
    const { bench, second, settle } = prefetched()
    const answers = bench.change('remove', 2)
    expect(answers).toEqual([])
    settle(second, 'returned')
    expect(answers).toEqual([{ count: 1, next: null }])
  })

  test('keeps its place, however often it is returned', () => {
    const { bench, second, take, settle } = prefetched()
    settle(second, 'returned')
    bench.add(queueJob(3))
    for (let number = 4; number < 20; number++) {
      bench.add(queueJob(number, {}, { priority: 1 }))
      const [urgent, next] = take(1) as [Item, Item]
      expect([urgent.text, next.text]).toEqual([`job ${number}`, 'job 2'])
      settle(next, 'returned')
    }
  })

  test('has its whole time limit, even if it starts late', () => {
    const { bench, start } = prefetched({ attemptTimeoutMs: 3_000 })
    bench.pass(START_PERMIT_MS - 1)
    start()
    bench.pass(3_000)
    expect(bench.get(2).job.state).toBe('inWork')
    bench.pass(100)
    expect(bench.get(2).job.state).toBe('retrying')
  })

  test('does not count the time before its start as work', () => {
    const { bench, second, settle, start } = prefetched()
    bench.pass(500)
    start()
    bench.pass(200)
    settle(second, 'done')
    expect(bench.engine.listing.group(QUEUE)!.counts.workMs).toBe(200)
  })
})
