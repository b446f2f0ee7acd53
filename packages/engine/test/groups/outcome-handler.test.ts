import { type GroupSettingsPart, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GROUP_AWAY_MS, LEASE_AFTER_MS_MAX } from '../../src/limits.js'
import { batchOf } from '../support/client-batch.js'
import { GroupBench, type Handed, texts } from '../support/group-bench.js'
import { QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'

const worker = (member: number, settings: GroupSettingsPart = {}) =>
  ({ member, consumer: 'worker', settings: { filters: ['jobs/#'], ...settings } }) as const

/** A worker on connection 1 holds the messages a to e. */
function usage(settings: GroupSettingsPart = {}): { bench: GroupBench; held: Handed[] } {
  const bench = new GroupBench({ groupReturnMs: 2000 })
  bench.join(1, 'g', worker(1, settings))
  bench.publishFrom('jobs/a', ['a', 'b', 'c', 'd', 'e'])
  return { bench, held: bench.takeHanded(1) }
}

/** The worker on connection 1 dies, and one on connection 2 takes over. */
function takeOver(bench: GroupBench, consumer: 'loop' | 'worker' = 'worker'): void {
  bench.lose(1)
  bench.join(2, 'g', { ...worker(2), consumer })
  bench.pass(GROUP_AWAY_MS + 100)
}

const attempts = (handed: readonly Handed[]) => handed.map(({ text, attempt }) => `${text}${attempt}`).sort()

describe('when a consumer is lost', () => {
  test('exactly the messages that it had started count as attempts', () => {
    const { bench, held } = usage()
    bench.sendBegin(1, [held[1]!, held[3]!])
    bench.sendBegin(1, [held[0]!], 'answered')
    takeOver(bench, 'loop')
    const handed = bench.takeHanded(2)
    expect(attempts(handed)).toEqual(['a1', 'b2', 'c1', 'd2', 'e1'])
    expect(handed.map(({ afterCrash }) => afterCrash)).toEqual(Array(5).fill('unknown'))
  })

  test('two workers of one client share one suspect on its last attempt, because they end together', () => {
    const { bench, held } = usage({ maxAttempts: 2 })
    bench.sendBegin(1, held)
    takeOver(bench)
    bench.sendJoin(2, 'g', { ...worker(3), subscriptionId: 2 })
    bench.commitAll()
    expect(attempts(bench.takeHanded(2))).toEqual(['a2'])
  })

  test.each(['worker', 'loop'] as const)('a %s gets nothing beside a suspect on its last attempt', (consumer) => {
    const { bench, held } = usage({ maxAttempts: 2 })
    bench.sendBegin(1, held.slice(0, 2))
    takeOver(bench, consumer)
    const first = bench.takeHanded(2)
    expect(attempts(first)).toEqual(['a2'])
    bench.settle(2, first)
    expect(attempts(bench.takeHanded(2))).toEqual(['b2'])
  })

  test('a message on its last attempt becomes a dead letter, though nothing else happens in the group', () => {
    const { bench, held } = usage({ maxAttempts: 1 })
    bench.sendBegin(1, held, 'stored')
    takeOver(bench)
    expect(bench.stored('dead/g')).toHaveLength(5)
  })

  test('together with the broker, the messages that it had started are suspects, and the others cost no attempt', () => {
    const { bench, held } = usage()
    bench.sendBegin(1, held.slice(0, 2))
    bench.pass(LEASE_AFTER_MS_MAX)
    bench.crash()
    bench.join(2, 'g', worker(2))
    bench.pass(29_000)
    expect(bench.takeHanded(2), 'the report of a start may have been lost').toEqual([])
    bench.pass(1_200)
    const unstarted = bench.takeHanded(2)
    expect(attempts(unstarted)).toEqual(['c1', 'd1', 'e1'])
    bench.settle(2, unstarted)
    for (let i = 0; i < 4; i++) {
      bench.credit(2, 1)
      bench.pass(10_000)
    }
    expect(attempts(bench.takeHanded(2))).toEqual(['a2', 'b2'])
  })
})

describe('with one attempt', () => {
  test('the answer to BEGIN waits for the log, and a crash does not repeat the message', () => {
    const { bench, held } = usage({ maxAttempts: 1, ackTimeoutMs: 200 })
    bench.sendBegin(1, held.slice(0, 1), 'stored')
    expect(bench.takeSettled(1)).toEqual([])
    bench.commitAll()
    expect(bench.takeSettled(1)).toMatchObject([{ late: null }])
    bench.crash()
    bench.join(2, 'g', worker(2))
    bench.pass(2100)
    expect(attempts(bench.takeHanded(2))).toEqual(['b1', 'c1', 'd1', 'e1'])
    expect(bench.stored('dead/g')).toMatchObject([
      { text: 'a', headers: { 'dead-cause': expect.stringMatching(/lost/) } },
    ])
  })

  test('a consumer that leaves releases only what it has not started', () => {
    const { bench, held } = usage({ maxAttempts: 1 })
    bench.sendBegin(1, held.slice(0, 2), 'stored')
    bench.settle(1, [held[1]!], 'returned')
    bench.leave(1)
    bench.join(2, 'g', worker(2))
    expect(attempts(bench.takeHanded(2))).toEqual(['b1', 'c1', 'd1', 'e1'])
    expect(texts(bench.stored('dead/g'))).toEqual(['a'])
  })
})

test('the answer to BEGIN names the messages that the consumer has lost', () => {
  const { bench, held } = usage()
  bench.command(({ groups }, nowMs) => groups.seek('g', bench.engine.highWatermark, nowMs))
  bench.sendBegin(1, held.slice(0, 1), 'answered')
  expect(bench.takeSettled(1)).toMatchObject([{ late: [held[0]!.offset, held[0]!.offset + 1] }])
})

test.each([
  ['retry', 20_000],
  ['returned', 3_600_000],
] as const)(
  'a delay (%s, %i ms) holds when an earlier consumer releases the message again after a crash',
  (outcome, delayMs) => {
    const { bench, held } = usage()
    bench.join(2, 'g', worker(2))
    bench.settle(1, held.slice(0, 1), 'returned')
    bench.settle(2, bench.takeHanded(2), outcome, { delayMs })
    bench.settle(1, held.slice(1))
    bench.crash()
    bench.join(3, 'g', { ...worker(1), claims: [], abandoned: held.slice(0, 1) })
    bench.settle(3, held.slice(0, 1), 'returned')
    bench.pass(10_000)
    expect(bench.takeHanded(3)).toEqual([])
  },
)

test.each([
  ['retry', 'returned', true, 'a2'],
  ['returned', 'retry', false, 'a1'],
] as const)(
  'if a crash has lost two reports of one attempt, a failure is confirmed only if it counts: %s before %s',
  (first, second, isConfirmed, next) => {
    const { bench, held } = usage()
    bench.settle(1, held.slice(1))
    bench.crash()
    const abandoned = held.slice(0, 1)
    for (const member of [1, 2]) bench.join(2 + member, 'g', { ...worker(member), messages: 0, claims: [], abandoned })
    const report = (connectionId: number, outcome: 'retry' | 'returned') => {
      bench.settle(connectionId, abandoned, outcome)
      return bench.takeSettled(connectionId).at(-1)!.late === null
    }
    const confirmed = { [first]: report(3, first), [second]: report(4, second) }
    expect(confirmed['retry']).toBe(isConfirmed)
    bench.join(5, 'g', worker(3))
    bench.pass(10_000)
    expect(attempts(bench.takeHanded(5))).toEqual([next])
  },
)

test('a postponement is refused if the consumer has lost the message, and confirmed again if its answer was lost', () => {
  const { bench, held } = usage()
  const postpone = (connectionId: number, message: Handed) => {
    bench.settle(connectionId, [message], 'returned', { delayMs: 3_600_000 })
    return bench.takeSettled(connectionId).at(-1)!.late
  }
  postpone(1, held[0]!)
  bench.crash()
  bench.join(2, 'g', { ...worker(1), claims: held.slice(1), abandoned: held.slice(0, 1) })
  expect(postpone(2, held[0]!)).toBeNull()
  bench.command(({ groups }, nowMs) => groups.seek('g', bench.engine.highWatermark, nowMs))
  expect(postpone(2, held[1]!)).toEqual([held[1]!.offset, held[1]!.offset + 1])
})

describe('a repeated transaction', () => {
  const repeat = (bench: GroupBench, connectionId: number, { dispatchId, offset }: Handed) => {
    const acks = [{ subscriptionId: 1, messages: [dispatchId, offset, offset + 1] }]
    const batches = [batchOf('results', ['r'])]
    bench.request(connectionId, { type: PacketType.TRANSACT, requestId: 99, acks, batches, isRepeated: true })
    return bench.take(connectionId).find((packet) => 'requestId' in packet && packet.requestId === 99)
  }

  test('is not confirmed by what the consumer said about an earlier dispatch of the message', () => {
    const { bench, held } = usage()
    bench.settle(1, [held[0]!], 'returned')
    const again = bench.takeHanded(1)
    bench.lose(1)
    bench.join(2, 'g', { ...worker(1), claims: [], abandoned: [held[0]!], done: again })
    expect(repeat(bench, 2, again[0]!)).toMatchObject({ type: PacketType.TRANSACTED })
    expect(texts(bench.stored('results'))).toEqual(['r'])
  })

  test('is not confirmed if the news that the message is lost was lost too', () => {
    const { bench, held } = usage()
    bench.command(({ groups }, nowMs) => groups.seek('g', bench.engine.highWatermark, nowMs))
    bench.publishFrom('jobs/a', ['f'])
    const claims = bench.takeHanded(1)
    for (const id of [2, 3]) {
      bench.lose(id - 1)
      bench.join(id, 'g', { ...worker(1), claims, done: [held[0]!] })
    }
    expect(repeat(bench, 3, held[0]!)).toMatchObject({ type: PacketType.ERROR, code: 'MESSAGE_REASSIGNED' })
  })
})

describe('the cause of a dead letter', () => {
  const details = { code: 'E421', causes: 'Error: refused', stack: 'Error: SMTP\n    at send' }
  const headers = { 'dead-cause': 'Error: SMTP', 'dead-code': 'E421', 'dead-causes': 'Error: refused' }

  test('has the details of the error in headers of their own', () => {
    const { bench, held } = usage()
    bench.settle(1, [held[0]!], 'dead', { reason: 'Error: SMTP', details })
    expect(bench.stored('dead/g')).toMatchObject([{ headers: { ...headers, 'dead-stack': details.stack } }])
  })

  test('is the last error if maxAttempts was lowered, also after a crash', () => {
    const { bench, held } = usage()
    bench.settle(1, [held[0]!], 'retry', { reason: 'Error: SMTP', details, delayMs: 5000 })
    bench.crash()
    bench.join(2, 'g', { ...worker(2, { maxAttempts: 1 }), messages: 0 })
    bench.pass(5100)
    expect(bench.stored('dead/g')).toMatchObject([{ headers }])
  })
})

describe('after a restart of the broker', () => {
  test('a failure from before a redrive is not taken for the current attempt', () => {
    const { bench, held } = usage({ maxAttempts: 1 })
    bench.settle(1, held.slice(1))
    bench.settle(1, [held[0]!], 'retry', { reason: 'the old error' })
    bench.pass(100)
    bench.lose(1)
    bench.join(2, 'g', worker(2))
    bench.command(({ groups }, nowMs) => groups.redrive('g', [held[0]!.offset], nowMs))
    const again = bench.takeHanded(2)
    bench.sendBegin(2, again, 'stored')
    bench.commitAll()
    bench.crash()
    bench.join(3, 'g', { ...worker(2), claims: [], abandoned: again })
    bench.settle(3, again, 'returned', { delayMs: 500 })
    bench.pass(3_000)
    expect(attempts(bench.takeHanded(3))).toEqual(['a1'])
  })

  test("an operator's retry does not give a message an attempt beyond maxAttempts", () => {
    const { bench, held } = usage({ maxAttempts: 1 })
    bench.settle(1, held.slice(1))
    bench.sendBegin(1, [held[0]!], 'stored')
    bench.commitAll()
    bench.crash()
    bench.join(2, 'g', worker(2))
    bench.command(({ groups }, nowMs) => groups.retryNow('g', [held[0]!.offset], nowMs))
    bench.pass(3_000)
    expect(bench.stored('dead/g'), 'its worker may come back until the lease ends').toEqual([])
    bench.pass(60_000)
    expect(bench.takeHanded(2)).toEqual([])
    expect(bench.stored('dead/g').map(({ text }) => text)).toEqual(['a'])
  })

  test.each([false, true])('a suspect stays one when another member claims it (start stored: %s)', (isStored) => {
    const { bench, held } = usage({ maxAttempts: 2 })
    bench.settle(1, held.slice(1))
    bench.sendBegin(1, [held[0]!])
    takeOver(bench)
    const again = bench.takeHanded(2)
    if (isStored) bench.sendBegin(2, again, 'stored')
    bench.commitAll()
    bench.crash()
    bench.join(3, 'g', { ...worker(2), claims: again })
    bench.join(4, 'g', worker(3))
    bench.settle(3, again, 'returned')
    bench.pass(3_000)
    expect([...bench.takeHanded(3), ...bench.takeHanded(4)]).toMatchObject([{ attempt: 2, afterCrash: 'started' }])
  })

  test('a member that claims a suspect on its last attempt gets nothing beside it', () => {
    const { bench, held } = usage({ maxAttempts: 2 })
    bench.sendBegin(1, [held[0]!])
    takeOver(bench)
    const again = bench.takeHanded(2)
    bench.commitAll()
    bench.crash()
    bench.join(3, 'g', { ...worker(2), claims: again })
    bench.pass(3_000)
    expect([attempts(again), bench.takeHanded(3)]).toEqual([['a2'], []])
    bench.settle(3, again)
    expect(attempts(bench.takeHanded(3))).toEqual(['b1', 'c1', 'd1', 'e1'])
  })
})

describe.each(['group', 'tenant'] as const)('a message that pauses its %s goes first afterwards', (pauses) => {
  test.each(['at a tick', 'between ticks', 'after a restart', 'during a restart'])('if the pause ends %s', (when) => {
    const bench = new GroupBench()
    const join = { ...worker(1, pauses === 'tenant' ? { tenants: { by: 'key' } } : {}), messages: 0 }
    bench.join(1, 'g', join)
    bench.publishFrom('jobs/a', ['a', 'b'])
    bench.credit(1, 1)
    bench.commitAll()
    const { dispatchId, offset } = bench.takeHanded(1)[0]!
    const endMs = bench.nowMs + 1_030
    bench.packet(1, {
      ...{ type: PacketType.SETTLE, requestId: 0, subscriptionId: 1, messages: [dispatchId, offset, offset + 1] },
      ...{ outcome: 'returned', delayMs: 1_030, reason: null, pauses },
    })
    bench.pass(500)
    if (when === 'during a restart') bench.nowMs = endMs
    if (when.endsWith('restart')) {
      bench.crash()
      bench.join(1, 'g', join)
    }
    if (when === 'between ticks') bench.nowMs = endMs
    bench.credit(1, 1)
    bench.pass(endMs + 1 - bench.nowMs)
    expect(attempts(bench.takeHanded(1))).toEqual(['a1'])
  })
})

test('the processing time of a message counts from its start, not from its dispatch', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 3 }, QUEUE)
  bench.add(queueJob(1), queueJob(2), queueJob(3))
  const [first, second, quick] = bench.takeHanded(1)
  for (const handed of [first!, second!]) {
    bench.sendBegin(1, [handed], 'reported')
    bench.pass(100)
    bench.settle(1, [handed])
  }
  bench.settle(1, [quick!])
  expect(bench.engine.listing.countsOfGroup(QUEUE)).toMatchObject({ done: 3, workMs: 200 })
})

test.for([
  [null, false],
  [0, false],
  [5, true],
] as const)('a member that returns a lost message with a delay of %s is told so: %s', ([delayMs, isLate]) => {
  const { bench, held } = usage()
  const [first] = held
  bench.settle(1, [first!])
  bench.takeSettled(1)
  bench.sendSettle(1, [first!], 'returned', { delayMs })
  bench.commitAll()
  expect(bench.takeSettled(1)).toMatchObject([{ late: isLate ? [first!.offset, first!.offset + 1] : null }])
})
