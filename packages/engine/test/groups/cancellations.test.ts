import { type Offset, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GROUP_CANCELLED_RANGES_MAX, GROUP_ERRORS_MAX } from '../../src/limits.js'
import { restoredFrom } from '../support/engine-bench.js'
import { GroupBench, texts } from '../support/group-bench.js'
import { JobBench } from '../support/job-bench.js'

describe('a cancelled job is not dispatched', () => {
  test('when its topic joins the group later', () => {
    const bench = new JobBench()
    bench.add({ number: 1, topic: 'jobs/b' })
    bench.cancel(1)
    bench.add({ number: 2 })
    bench.work(1, { settings: { filters: ['jobs/a'] } })
    bench.settle(1, bench.takeHanded(1))
    bench.sendJoin(1, 'g', { subscriptionId: 2, settings: { filters: ['jobs/b'] } })
    bench.publishFrom('jobs/b', ['later'])
    expect(texts(bench.takeHanded(1))).toEqual(['later'])
  })

  test('after a seek back, also when the job is forgotten and the state comes from a snapshot', () => {
    const bench = new JobBench()
    bench.work(1)
    bench.add({ number: 1, keepMs: 1_000 }, { number: 2 })
    const [first, second] = bench.takeHanded(1)
    bench.settle(1, [first!], 'retry', { delayMs: 60_000 })
    bench.settle(1, [second!])
    bench.cancel(1)
    bench.pass(5_000)
    expect(bench.status(1)).toBe('NO_SUCH_JOB')
    bench.command(({ groups }, nowMs) => groups.seek('g', 0 as Offset, nowMs))
    expect(texts(bench.takeHanded(1))).toEqual(['job 2'])
    expect(restoredFrom(bench.state.entries(0)).cancelled.of('g')!.has(first!.offset)).toBe(true)
  })

  test('by a new group with the name of its deleted one', () => {
    const bench = new JobBench()
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'] }, undefined, nowMs))
    bench.add({ number: 1 }, { number: 2 })
    bench.cancel(1)
    bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
    bench.add({ number: 3 })
    bench.work(1)
    expect(texts(bench.takeHanded(1))).toEqual(['job 3'])
  })
})

test.each([
  ['done', 'lose'],
  ['done', 'crash'],
  ['retry', 'lose'],
  ['retry', 'crash'],
] as const)('the answer refuses the repeated report "%s" of a cancelled job, after "%s"', (outcome, fault) => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1 })
  const held = bench.takeHanded(1)
  bench.sendBegin(1, held)
  bench.cancel(1)
  bench.settle(1, held, outcome)
  if (fault === 'lose') bench.lose(1)
  else bench.crash()
  bench.work(2, { member: 1, settings: {}, claims: [], ...(outcome === 'done' ? { done: held } : { abandoned: held }) })
  expect(bench.take(2).find(({ type }) => type === PacketType.JOINED)).toMatchObject({ lost: null })
  bench.settle(2, held, outcome)
  const range = [held[0]!.offset, held[0]!.offset + 1]
  expect(bench.take(2)).toMatchObject([{ cancelled: range }, { type: PacketType.SETTLED, late: range }])
})

test('the history of a cancelled message says so after its error is forgotten', () => {
  const bench = new JobBench()
  bench.work(1, { messages: 100_000 })
  bench.publishFrom('jobs/a', ['refund'])
  const held = bench.takeHanded(1)
  const offset = held[0]!.offset as Offset
  bench.settle(1, held, 'retry', { delayMs: 60_000 })
  bench.command(({ groups }, nowMs) => groups.cancel('g', [offset], nowMs))
  for (let i = 0; i <= GROUP_ERRORS_MAX; i += 1_000) {
    bench.publishFrom('jobs/b', Array<string>(1_000).fill('x'))
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 60_000 })
  }
  expect(bench.engine.listing.statusIn('g', 'jobs/a', offset)).toEqual({ state: 'cancelled', atMs: null })
  expect(restoredFrom(bench.state.entries(0)).groups.get('g')!.cancelled.has(offset)).toBe(true)
})

test('beyond the limit of cancellations the history is unknown, and those ahead of the group are kept', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.publishFrom('jobs/a', ['done', 'cancelled'])
  const [done, cancelled] = bench.takeHanded(1)
  bench.command(({ groups }) => groups.cancelUnstarted('g', [cancelled!.offset], () => {}))
  const ahead = Array.from({ length: GROUP_CANCELLED_RANGES_MAX + 1 }, (_, i) => 1_000 + 2 * i)
  bench.state.cancelled.add('g', ahead)
  bench.settle(1, [done!, cancelled!])
  expect(bench.engine.listing.statusIn('g', 'jobs/a', done!.offset as Offset)).toEqual({ state: 'unknown' })
  expect(bench.state.cancelled.of('g')!.has(ahead[0]!)).toBe(true)
})

test.each(['its group was deleted', 'its dead letter was discarded', 'another attempt has finished it'])(
  'a worker that returns late is not told that its job is done if %s',
  (what) => {
    const bench = new JobBench()
    bench.work(1)
    bench.add({ number: 1, keepMs: what.startsWith('another') ? 600_000 : 1_000 })
    const held = bench.takeHanded(1)
    bench.sendBegin(1, held)
    bench.lose(1)
    if (what.includes('deleted')) bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
    else {
      bench.work(2)
      bench.pass(9_000)
      bench.settle(2, bench.takeHanded(2), what.includes('dead') ? 'dead' : 'done')
      bench.command(({ groups }, nowMs) => groups.discard('g', [held[0]!.offset], nowMs))
    }
    bench.pass(2_000)
    bench.work(3, { member: 1, claims: [], done: held, from: { kind: 'new' } })
    bench.settle(3, held)
    expect(bench.takeSettled(3)).toMatchObject([{ late: [held[0]!.offset, held[0]!.offset + 1] }])
  },
)

test('a client cancels a retry and a new message with one request', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { messages: 1 })
  for (const text of ['retried', 'held', 'new']) bench.publishFrom('jobs/a', [text])
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 60_000 })
  const offsets = bench.stored('jobs/a').flatMap(({ offset }, i) => (i === 1 ? [] : [offset]))
  bench.request(1, { type: PacketType.RETRYREQ, requestId: 99, group: 'g', isCancelled: true, offsets })
  expect(bench.take(1)).toContainEqual(expect.objectContaining({ requestId: 99, count: 2 }))
})
