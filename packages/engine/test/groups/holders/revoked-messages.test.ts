import { type Offset, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { GroupChange } from '../../../src/groups/operating/group-commands.js'
import { type GroupBench, type JoinOptions, texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'
import { TakingBench } from '../../support/taking-bench.js'

const WORKER: JoinOptions = { settings: {}, returnsRevoked: true }

const LIMITS: [string, GroupChange][] = [
  ['key', { orderBy: 'key' }],
  ['place in the group', { inWorkMax: 1 }],
  ['place in its tenant', { tenants: { by: 'key', inWorkMax: 1 } }],
]

const purge = (bench: GroupBench) => bench.command(({ groups }, nowMs) => groups.purge('g', nowMs))
const seekBack = (bench: GroupBench) => bench.command(({ groups }, nowMs) => groups.seek('g', 0 as Offset, nowMs))
const publish = (bench: GroupBench, ...values: string[]) =>
  bench.publishFrom('jobs/a', values, { keys: values.map(() => 'k') })

/** Worker 1 has credit for this many messages. */
function withWorker(settings: GroupChange = {}, messages = 1) {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'], ...settings }, undefined, nowMs))
  bench.work(1, { ...WORKER, messages })
  return bench
}

/** Worker 1 has started the message `a`, and has a lease. Worker 2 is free. */
function withRunning(settings?: GroupChange) {
  const bench = withWorker(settings)
  publish(bench, 'a')
  const running = bench.takeHanded(1)
  bench.sendBegin(1, running)
  bench.pass(3_000)
  bench.work(2, WORKER)
  return { bench, running, range: [running[0]!.offset, running[0]!.offset + 1] }
}

const revokedFor = (bench: GroupBench, connectionId: number) =>
  bench.take(connectionId).flatMap((packet) => (packet.type === PacketType.JOINED && packet.revoked) || [])

describe('after a seek back', () => {
  test.each(['done', 'returned', 'retry', 'dead'] as const)(
    'a running message comes again when its handler has ended, and the outcome %s does not count',
    (outcome) => {
      const { bench, running, range } = withRunning()
      seekBack(bench)
      expect(revokedFor(bench, 1)).toEqual(range)
      bench.pass(3_000)
      expect(bench.takeHanded(2)).toEqual([])
      bench.settle(1, running, outcome)
      expect(bench.takeSettled(1)).toMatchObject([{ late: outcome === 'returned' ? null : range }])
      expect(bench.takeHanded(2)).toMatchObject([{ text: 'a', attempt: 1 }])
    },
  )

  test('a job waits too, even if its start is not reported yet, and has the result of its new run', () => {
    const bench = withWorker()
    bench.add({ number: 1 })
    const [old] = bench.takeHanded(1)
    bench.work(2, WORKER)
    seekBack(bench)
    expect(bench.takeHanded(2)).toEqual([])
    bench.sendDone(1, old!, 'old')
    bench.commitAll()
    bench.sendDone(2, bench.takeHanded(2)[0]!, 'new')
    bench.commitAll()
    expect(bench.status(1)).toBe('done: new')
  })

  test('a transaction cannot acknowledge the message', () => {
    const { bench, running, range } = withRunning()
    seekBack(bench)
    const [requestId, acks] = [bench.requestId(), [{ subscriptionId: 1, messages: [running[0]!.dispatchId, ...range] }]]
    bench.packet(1, { type: PacketType.TRANSACT, requestId, acks, batches: [] })
    expect(bench.answerTo(requestId, 1)).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  })

  test('the message of a silent worker comes again after the ack timeout, even if it had its last attempt', () => {
    const { bench } = withRunning({ maxAttempts: 1, ackTimeoutMs: 10_000 })
    seekBack(bench)
    expect(bench.takeHanded(2)).toEqual([])
    bench.pass(13_000)
    expect(bench.takeHanded(2)).toMatchObject([{ text: 'a', attempt: 1 }])
  })

  test('a worker that was away is told when it returns, and keeps the place', () => {
    const { bench, running, range } = withRunning()
    bench.lose(1)
    seekBack(bench)
    bench.work(3, { ...WORKER, member: 1, claims: running, messages: 0 })
    expect([revokedFor(bench, 3), bench.takeHanded(2)]).toEqual([range, []])
    bench.settle(3, running, 'returned')
    expect(texts(bench.takeHanded(2))).toEqual(['a'])
  })

  test('a worker that claims the message from the next leader keeps the place', () => {
    const { bench, running } = withRunning()
    seekBack(bench)
    bench.crash()
    bench.work(1, { ...WORKER, claims: running, messages: 0 })
    bench.work(2, WORKER)
    bench.pass(3_000)
    expect(bench.takeHanded(2)).toEqual([])
    bench.settle(1, running, 'returned')
    expect(texts(bench.takeHanded(2))).toEqual(['a'])
  })

  describe.each(LIMITS)('a running message keeps its %s', (_, settings) => {
    test.each([true, false])('and all come again in order (a worker is free meanwhile: %s)', (isFree) => {
      const bench = withWorker(settings, 2)
      publish(bench, 'a', 'b', 'c')
      bench.settle(1, bench.takeHanded(1))
      const running = bench.takeHanded(1)
      seekBack(bench)
      bench.work(2, { ...WORKER, messages: isFree ? 10 : 0 })
      expect([texts(running), bench.takeHanded(2)]).toEqual([['b'], []])
      bench.settle(1, running, 'returned')
      bench.credit(2, 10)
      bench.commitAll()
      const again: string[][] = []
      for (let next = bench.takeHanded(2); next.length > 0; next = bench.takeHanded(2)) {
        again.push(texts(next))
        bench.settle(2, next)
      }
      expect(again).toEqual([['a'], ['b'], ['c']])
    })
  })

  test('a worker of an earlier release, which never reports the end, loses its message at once', () => {
    const bench = withWorker({}, 0)
    bench.work(2, { settings: {} })
    publish(bench, 'a')
    bench.sendBegin(2, bench.takeHanded(2))
    seekBack(bench)
    expect(texts(bench.takeHanded(2))).toEqual(['a'])
  })
})

describe.each(LIMITS)('a message that runs during a purge keeps its %s', (_, settings) => {
  test.each(['its handler ends', 'its worker is lost'])('until %s, and does not come again', (end) => {
    const { bench, running, range } = withRunning(settings)
    purge(bench)
    purge(bench)
    publish(bench, 'b')
    bench.pass(3_000)
    expect([revokedFor(bench, 1), bench.takeHanded(2)]).toEqual([[...range, ...range], []])
    if (end === 'its handler ends') bench.settle(1, running, 'retry')
    else bench.lose(1)
    bench.pass(31_000)
    const next = bench.takeHanded(2)
    bench.settle(2, next)
    bench.crash()
    bench.work(2, WORKER)
    bench.pass(120_000)
    expect([texts(next), bench.takeHanded(2)]).toEqual([['b'], []])
  })

  test.each(['its worker answers', 'its lease ends'])('over HTTP until %s', (end) => {
    const bench = new TakingBench(settings)
    publish(bench, 'a')
    const taken = bench.takeNow({ leaseMs: 5_000 })
    purge(bench)
    publish(bench, 'b')
    bench.pass(4_000)
    expect([bench.extend(taken, 60_000), bench.takeNow()]).toEqual([['MESSAGE_REASSIGNED'], []])
    if (end === 'its lease ends') bench.pass(1_100)
    else expect(bench.finish(taken)).toEqual(['MESSAGE_REASSIGNED'])
    expect(texts(bench.takeNow())).toEqual(['b'])
  })
})

test('a message with a lease over HTTP comes again after a seek back when that lease ends', () => {
  const bench = new TakingBench({ maxAttempts: 1 })
  publish(bench, 'a')
  bench.takeNow({ leaseMs: 5_000 })
  seekBack(bench)
  expect(bench.takeNow()).toEqual([])
  bench.pass(5_100)
  expect(bench.takeNow()).toMatchObject([{ text: 'a', attempt: 1 }])
})

test('a purge lets an operator remove a group whose workers had leases over HTTP', () => {
  const bench = new TakingBench()
  publish(bench, 'a')
  bench.takeNow()
  purge(bench)
  bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
  expect(bench.state.groups.get('g')).toBeUndefined()
})
