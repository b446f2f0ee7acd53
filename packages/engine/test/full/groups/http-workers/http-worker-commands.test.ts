import type { Offset } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { GroupChange } from '../../../../src/groups/operating/group-commands.js'
import { RECEIPT_ENDS_MAX } from '../../../../src/limits.js'
import { restoredFrom } from '../../../support/engine-bench.js'
import { texts } from '../../../support/group-bench.js'
import { type Item, TakingBench } from '../../../support/taking-bench.js'

const [OK, GONE, INVALID] = ['ok', 'MESSAGE_REASSIGNED', 'INVALID_ARGUMENT']

/** A bench in which a worker has taken the message `a` for a second. */
function withTaken(settings?: GroupChange, init?: ConstructorParameters<typeof TakingBench>[1]) {
  const bench = new TakingBench(settings, init)
  bench.publishFrom('jobs/a', ['a'])
  const taken = bench.takeNow({ leaseMs: 1000 })
  expect(taken).toMatchObject([{ text: 'a', attempt: 1 }])
  return { bench, taken }
}

const numbers = (count: number) => Array.from({ length: count }, (_, i) => String(i))

describe('a request that waits', () => {
  test('takes nothing once it is closed', () => {
    const bench = new TakingBench()
    bench.sendTake({ waitMs: 20_000 }).hangUp()
    bench.publishFrom('jobs/a', ['a'])
    expect(bench.takeNow()).toMatchObject([{ text: 'a', attempt: 1 }])
  })

  test.each(['before', 'after'])('frees its messages without an attempt if it is closed %s their commit', (when) => {
    const bench = new TakingBench({ maxAttempts: 1 })
    bench.publishFrom('jobs/a', ['a'])
    const asked = bench.sendTake()
    bench.answerRead()
    expect(bench.view.inWork).toBe(1)
    if (when === 'after') bench.commitAll()
    asked.hangUp()
    bench.commitAll()
    bench.crash()
    expect(bench.takeNow()).toMatchObject([{ text: 'a', attempt: 1 }])
  })

  test.each<[string, (bench: TakingBench, taken: Item[]) => unknown]>([
    ['is returned', (bench, taken) => bench.finish(taken, 'returned')],
    ['is due again', (bench, taken) => [bench.finish(taken, 'retry', 200), bench.pass(300)]],
    ['has lost its lease', (bench) => bench.pass(1001)],
  ])('is answered when a message %s', (_, free) => {
    const { bench, taken } = withTaken()
    const asked = bench.sendTake({ waitMs: 20_000 })
    bench.commitAll()
    expect(asked.answer).toBeUndefined()
    free(bench, taken)
    expect(asked.answer).toMatchObject([{ text: 'a' }])
  })

  test('is answered without messages when its time is over, and writes nothing', () => {
    const { bench } = withTaken()
    const [asked, end] = [bench.sendTake({ waitMs: 500 }), bench.logEnd]
    bench.pass(499)
    expect(asked.answer).toBeUndefined()
    bench.pass(1)
    expect([asked.answer, bench.logEnd]).toEqual([[], end])
  })

  test.each(['one batch', 'a batch each', 'a compressed batch'])(
    'gets at most its bytes, but one message: %s',
    (how) => {
      const bench = new TakingBench()
      bench.connect(1, 'publisher', { features: ['deflate'] })
      const values = numbers(5).map((text) => text.padEnd(1100))
      if (how === 'a batch each') for (const value of values) bench.publishFrom('jobs/a', [value])
      else bench.publish(1, 'jobs/a', values, { isCompressed: how !== 'one batch' })
      const answers = [2500, 10, 2500].map((bytesMax) => bench.takeNow({ bytesMax }))
      expect(answers.map(texts)).toEqual([['0', '1'], ['2'], ['3', '4']])
      expect(answers.flat().map(({ attempt }) => attempt)).toEqual([1, 1, 1, 1, 1])
    },
  )

  test('is served while a thousand others wait', () => {
    const bench = new TakingBench()
    for (let i = 0; i < 1000; i++) bench.sendTake({ waitMs: 20_000 })
    expect(bench.takeNow()).toEqual([])
  })

  test('gets an error when the broker no longer leads, as does one whose record is pending', () => {
    const { bench, taken } = withTaken()
    const asked = [bench.sendTake({ waitMs: 20_000 }), bench.sendFinish(taken)]
    bench.engine.handleTruncated(bench.highWatermark as Offset, bench.nowMs)
    expect(asked.map(({ answer }) => answer)).toEqual(['NOT_LEADER', 'NOT_LEADER'])
  })

  test('keeps a program from dropping a topic, as does a lease, and for a minute the end of either', () => {
    const bench = new TakingBench({ filters: ['jobs/#', 'other/#'] })
    const filtersAfterJoin = (connectionId: number) => {
      bench.join(connectionId, 'g')
      return bench.view.settings.filters
    }
    const asked = bench.sendTake({ waitMs: 2_000, leaseMs: 600_000 })
    expect(filtersAfterJoin(1)).toHaveLength(2)
    bench.publishFrom('other/a', ['other'])
    bench.pass(100_000)
    expect(filtersAfterJoin(2)).toHaveLength(2)
    expect(bench.finish(asked.answer as Item[])).toEqual([OK])
    bench.pass(59_000)
    expect(filtersAfterJoin(3)).toHaveLength(2)
    bench.pass(1_000)
    expect(filtersAfterJoin(4)).toEqual(['jobs/#'])
  })

  test('gets no message that is cancelled or erased before its lease has committed', () => {
    const bench = new TakingBench({ filters: ['jobs/#', 'low/#'], priorities: [1, 0] })
    bench.publishFrom('jobs/a', ['secret', 'b'])
    const asked = bench.sendTake()
    bench.answerRead()
    const { offset } = bench.stored('jobs/a')[0]!
    expect(bench.view.inWork).toBe(2)
    bench.command(({ erasing }, nowMs) => erasing.erase([{ offset, topic: 'jobs/a' }], nowMs))
    expect(asked.answer).toMatchObject([{ text: 'b' }])
    expect(bench.view.inWork).toBe(1)
  })
})

describe('a lease', () => {
  test('has committed before the answer, and holds under the next leader', () => {
    const bench = new TakingBench()
    bench.publishFrom('jobs/a', ['a'])
    const asked = bench.sendTake({ leaseMs: 3_600_000 })
    bench.answerRead()
    bench.wake()
    expect([asked.answer, bench.logEnd > bench.highWatermark]).toEqual([undefined, true])
    bench.commitAll()
    bench.crash()
    bench.join(1, 'g')
    bench.pass(3_599_000)
    expect([bench.takeNow(), bench.takeHanded(1)]).toEqual([[], []])
    expect(bench.finish(asked.answer as Item[])).toEqual([OK])
    bench.pass(10_000)
    expect(bench.takeHanded(1)).toEqual([])
  })

  test("lasts as long as the request says, or else for the group's ackTimeoutMs", () => {
    const { bench } = withTaken({ ackTimeoutMs: 5_000 })
    bench.pass(1000)
    expect(bench.takeNow()).toEqual([])
    bench.pass(1)
    expect(bench.takeNow()).toMatchObject([{ attempt: 2 }])
    bench.pass(5_000)
    expect(bench.takeNow()).toEqual([])
    bench.pass(1)
    expect(bench.takeNow()).toMatchObject([{ attempt: 3 }])
  })

  test('counts from now each time it is extended, also downwards and over a restart', () => {
    const { bench, taken } = withTaken()
    for (let i = 0; i < 30; i++) {
      expect(bench.extend(taken, 86_400_000)).toEqual([OK])
      if (i % 10 === 0) bench.crash()
      bench.pass(80_000_000)
      expect(bench.takeNow()).toEqual([])
    }
    bench.extend(taken, 100)
    bench.pass(101)
    expect(bench.takeNow()).toMatchObject([{ attempt: 2 }])
  })

  test.each([false, true])('makes a dead letter when the last one ends; new leader: %s', (isNew) => {
    const { bench, taken } = withTaken({ maxAttempts: 1, deadLetterTopic: 'dead' })
    if (isNew) bench.crash()
    bench.pass(1001)
    expect(bench.stored('dead')).toMatchObject([{ text: 'a' }])
    expect(JSON.stringify(bench.stored('dead')[0]!.headers)).toContain('its lease ended')
    expect(bench.finish(taken)).toEqual([GONE])
  })

  test('that has ended while no broker ran can still be extended, also at the last attempt', () => {
    const { bench, taken } = withTaken({ maxAttempts: 1 }, { groupReturnMs: 2_000 })
    bench.nowMs += 60_000
    bench.crash()
    bench.pass(1_900)
    expect(bench.extend(taken, 5_000)).toEqual([OK])
    bench.pass(4_000)
    expect(bench.finish(taken)).toEqual([OK])
    expect(bench.view.dead).toBe(0)
  })

  test.each([false, true])('gets no shorter if it is extended without a time; new leader: %s', (isNew) => {
    const { bench, taken } = withTaken({ ackTimeoutMs: 500 })
    bench.sendExtend(taken, 600_000)
    bench.extend(taken)
    if (isNew) bench.crash()
    bench.extend(taken)
    bench.pass(599_000)
    expect(bench.takeNow()).toEqual([])
    bench.pass(2_000)
    expect(bench.takeNow()).toMatchObject([{ attempt: 2 }])
  })

  test.each([false, true])('keeps its group from being removed; new leader: %s', (isNew) => {
    const { bench, taken } = withTaken()
    const remove = () => bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
    if (isNew) bench.crash()
    expect(remove).toThrow('over HTTP')
    bench.finish(taken)
    remove()
    expect(bench.view).toBeUndefined()
  })

  test('keeps its group from expiring', () => {
    const { bench, taken } = withTaken({ idleExpirySec: 60 })
    bench.extend(taken, 600_000)
    bench.crash()
    bench.pass(500_000)
    expect(bench.finish(taken)).toEqual([OK])
    bench.pass(59_000)
    expect(bench.view).toBeDefined()
    bench.pass(2_000)
    expect(bench.view).toBeUndefined()
  })

  test('shows its message as in progress, also under the next leader, and an operator cannot retry it', () => {
    const { bench, taken } = withTaken()
    const [{ offset }, sinceMs] = [taken[0]!, bench.nowMs]
    for (const _ of ['this leader', 'the next']) {
      bench.pass(100)
      bench.command(({ groups }, nowMs) => expect(groups.retryNow('g', [offset], nowMs)).toBe(0))
      const members = [{ clientId: 'http', remote: 'worker', inWork: 1 }]
      expect(bench.view).toMatchObject({ inWork: 1, waiting: 0, returned: 0, inWorkSinceMs: sinceMs, members })
      const status = bench.engine.listing.statusIn('g', 'jobs/a', offset as Offset)
      expect(status).toMatchObject({ state: 'inWork', attempt: 1, sinceMs, clientId: 'http' })
      bench.crash()
    }
  })

  test('is in a snapshot, as is the end of one', () => {
    const bench = new TakingBench()
    bench.publishFrom('jobs/a', numbers(600))
    for (let i = 0; i < 6; i++) bench.finish(bench.takeNow().slice(10), 'retry', 60_000)
    expect(bench.state.taken.of('g')!.leases.size).toBe(60)
    expect(restoredFrom(bench.state.entries(bench.highWatermark)).taken.of('g')).toEqual(bench.state.taken.of('g'))
  })

  test('ends with thousands of others in records of a limited size', () => {
    const bench = new TakingBench({}, { groupMessagesPerTurn: 100 })
    bench.publishFrom('jobs/a', numbers(1000))
    const asked = numbers(10).map(() => bench.sendTake({ waitMs: 1000, leaseMs: 5000 }))
    bench.pass(1000)
    expect(asked.flatMap(({ answer }) => answer as Item[])).toHaveLength(1000)
    bench.pass(6000)
    expect(bench.view).toMatchObject({ inWork: 0, counts: { failed: 1000 } })
    const sizes = bench.controlRecords().map((record) => (record.kind === 'groupProgress' ? record.retries.length : 0))
    expect(Math.max(...sizes) / 3).toBeLessThan(200)
  })
})

describe('a receipt', () => {
  describe.each<GroupChange>([{ inWorkMax: 1 }, { orderBy: 'key' }, { tenants: { by: 'key', inWorkMax: 1 } }])(
    'that is late in a group with %j',
    (settings) => {
      test('extends its lease only while no other message has its place, and settles all the same', () => {
        const bench = new TakingBench(settings)
        bench.publishFrom('jobs/a', ['1', '2'], { keys: ['k', 'k'] })
        const [first] = bench.takeNow() as [Item]
        bench.finish([first], 'dead')
        const late = bench.takeNow({ leaseMs: 1000 })
        bench.pass(2_000)
        expect(bench.extend(late, 1000)).toEqual([OK])
        bench.pass(2_000)
        bench.command(({ groups }, nowMs) => groups.redrive('g', [first.offset], nowMs))
        expect(texts(bench.takeNow())).toEqual(['1'])
        expect([...bench.extend(late), bench.view.inWork]).toEqual([GONE, 1])
        expect(bench.finish(late)).toEqual([OK])
      })
    },
  )

  test.each<GroupChange>([{ inWorkMax: 3 }, { orderBy: 'key' }, { tenants: { by: 'key', inWorkMax: 1 } }])(
    'that is late extends its lease beside other keys in a group with %j',
    (settings) => {
      const bench = new TakingBench(settings)
      bench.publishFrom('jobs/a', [...'abc'], { keys: [...'abc'] })
      bench.takeNow({ max: 1 })
      const late = bench.takeNow({ leaseMs: 1000 })
      bench.pass(2_000)
      expect(bench.extend(late)).toEqual([OK, OK])
    },
  )

  test.each([false, true])('counts after its time if no consumer has had the message; new leader: %s', (isNew) => {
    const { bench, taken } = withTaken()
    bench.pass(5_000)
    if (isNew) bench.crash()
    expect(bench.extend(taken, 1000)).toEqual([OK])
    expect(bench.takeNow()).toEqual([])
    bench.pass(5_000)
    expect(bench.finish(taken, 'retry', 0)).toEqual([OK])
    expect(bench.takeNow()).toMatchObject([{ attempt: 2 }])
  })

  test.each(['holds', 'done', 'retry', 'dead', 'returned'] as const)(
    'changes nothing once another worker has taken the message: %s',
    (outcome) => {
      const { bench, taken } = withTaken()
      bench.pass(1001)
      const other = bench.takeNow()
      if (outcome !== 'holds') bench.finish(other, outcome)
      for (const _ of ['this leader', 'the next']) {
        const { inWork, waiting, returned, dead } = bench.view
        const answers = [bench.extend(taken), bench.finish(taken), bench.finish(taken, 'dead')]
        expect(answers.flat()).toEqual([GONE, GONE, GONE])
        expect(bench.view).toMatchObject({ inWork, waiting, returned, dead })
        bench.crash()
        bench.command(({ groups }, nowMs) => groups.retryNow('g', [], nowMs))
      }
    },
  )

  test('changes nothing once a consumer with a connection has the message', () => {
    const { bench, taken } = withTaken()
    bench.join(1, 'g')
    bench.pass(1001)
    const handed = bench.takeHanded(1)
    expect(handed).toMatchObject([{ attempt: 2 }])
    expect(bench.finish(taken)).toEqual([GONE])
    bench.settle(1, handed)
    expect(bench.takeSettled(1)).toMatchObject([{ late: null }])
    expect(bench.finish(taken)).toEqual([GONE])
  })

  test('changes nothing after its group was moved', () => {
    const { bench, taken } = withTaken()
    bench.command(({ groups }, nowMs) => groups.seek('g', 0 as Offset, nowMs))
    expect([bench.view.inWork, ...bench.finish(taken)]).toEqual([1, GONE])
    expect(bench.takeNow()).toMatchObject([{ attempt: 1 }])
  })

  test('is refused if any character is changed, or if it is of another or an earlier group', () => {
    const bench = new TakingBench()
    bench.putGroup('h')
    bench.publishFrom('jobs/a', ['a', 'b'])
    const [{ receipt }] = bench.takeNow() as [Item]
    bench.takeNow({ name: 'h' })
    const changed = [...receipt].map(
      (char, i) => receipt.slice(0, i) + (char === '1' ? '2' : '1') + receipt.slice(i + 1),
    )
    const madeUp = [...changed, receipt.replace(/g$/, 'h'), `0${receipt}`, `${receipt}%`, ''].map((receipt) => ({
      receipt,
    }))
    expect(new Set(bench.finish(madeUp))).toEqual(new Set([INVALID]))
    bench.pass(31_000)
    bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
    expect(bench.finish([{ receipt }])).toEqual([INVALID])
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'] }, 0 as Offset, nowMs))
    expect(texts(bench.takeNow())).toEqual(['a', 'b'])
    expect([...bench.finish([{ receipt }]), bench.view.inWork]).toEqual([INVALID, 2])
  })

  test.each(['done', 'retry', 'dead', 'returned'] as const)('settles once, however often %s is sent', (outcome) => {
    const { bench, taken } = withTaken()
    const first = bench.sendFinish(taken, outcome, 0)
    const second = bench.sendFinish(taken, outcome, 0)
    expect([first.answer, second.answer]).toEqual([undefined, undefined])
    const next = bench.takeNow()
    expect(next.map(({ attempt }) => attempt)).toEqual({ done: [], retry: [2], dead: [], returned: [1] }[outcome])
    bench.crash()
    expect([first.answer, second.answer, bench.finish(taken, outcome, 0)]).toEqual([[OK], [OK], [OK]])
    expect(bench.finish(taken, outcome === 'done' ? 'retry' : 'done')).toEqual([GONE])
    expect(bench.view).toMatchObject({ inWork: next.length, dead: Number(outcome === 'dead') })
  })

  test('of a failure is forgotten after many later ones, and then changes nothing', () => {
    const { bench, taken } = withTaken()
    bench.finish(taken, 'retry', 3_600_000)
    bench.publishFrom('jobs/a', numbers(100))
    for (let i = 0; i < RECEIPT_ENDS_MAX / 100; i++) bench.finish(bench.takeNow(), 'returned')
    expect(bench.state.taken.of('g')!.ends.size).toBe(RECEIPT_ENDS_MAX)
    expect([...bench.finish(taken), bench.view.waiting > 0]).toEqual([GONE, true])
  })
})

describe("the group's settings", () => {
  test('an answer has one message of each key, and the next waits for a lease that was extended', () => {
    const bench = new TakingBench({ orderBy: 'key' })
    for (const text of ['a1', 'b1', 'a2']) bench.publishFrom('jobs/a', [text], { keys: [text[0]!] })
    const taken = bench.takeNow({ leaseMs: 1000 })
    expect(texts(taken)).toEqual(['a1', 'b1'])
    bench.extend(taken, 3_600_000)
    bench.publishFrom('jobs/a', ['a3'], { keys: ['a'] })
    bench.crash()
    bench.pass(600_000)
    expect(bench.takeNow()).toEqual([])
    bench.finish(taken)
    expect(texts(bench.takeNow())).toEqual(['a2'])
  })

  test('a higher priority comes first, and one answer has both', () => {
    const bench = new TakingBench({ filters: ['low', 'high'], priorities: [0, 1] })
    bench.publishFrom('low', ['l'])
    bench.publishFrom('high', ['h'])
    expect(texts(bench.takeNow())).toEqual(['h', 'l'])
  })

  test('inWorkMax counts what was taken, also under the next leader', () => {
    const bench = new TakingBench({ inWorkMax: 2 })
    bench.publishFrom('jobs/a', numbers(5))
    const taken = bench.takeNow()
    bench.crash()
    bench.join(1, 'g')
    expect([taken.length, bench.takeHanded(1), bench.takeNow()]).toEqual([2, [], []])
    bench.finish(taken.slice(1))
    expect(texts(bench.takeHanded(1))).toEqual(['2'])
  })

  test("a tenant's limit counts what was taken, also under the next leader, until the lease ends", () => {
    const bench = new TakingBench({ tenants: { by: 'key', inWorkMax: 2 } })
    bench.publishFrom('jobs/a', ['a1', 'a2', 'a3', 'a4', 'b1'], { keys: [...'aaaab'] })
    const taken = bench.takeNow({ leaseMs: 600_000 })
    expect(texts(taken).sort()).toEqual(['a1', 'a2', 'b1'])
    bench.crash()
    expect(bench.takeNow()).toEqual([])
    bench.finish(taken.filter(({ text }) => text !== 'a2'))
    expect(texts(bench.takeNow({ leaseMs: 3_600_000 }))).toEqual(['a3'])
    bench.pass(601_000)
    expect(bench.takeNow()).toMatchObject([{ text: 'a2', attempt: 2 }])
  })

  test('a request waits for the rate, and for the end of a pause', () => {
    const bench = new TakingBench({ ratePerSec: 1, isPaused: true })
    bench.publishFrom('jobs/a', numbers(5))
    const first = bench.sendTake({ waitMs: 20_000 })
    bench.pass(3_000)
    expect(first.answer).toBeUndefined()
    bench.command(({ groups }, nowMs) => groups.pause('g', false, nowMs))
    const second = bench.sendTake({ waitMs: 20_000 })
    bench.pass(900)
    expect([first.answer, second.answer]).toMatchObject([[{ text: '0' }], undefined])
    bench.pass(200)
    expect(second.answer).toMatchObject([{ text: '1' }])
  })

  test('a message that is returned with a delay waits, and its attempt does not count', () => {
    const { bench, taken } = withTaken({ maxAttempts: 1 })
    bench.finish(taken, 'returned', 60_000)
    bench.pass(59_000)
    expect(bench.takeNow()).toEqual([])
    bench.pass(1_100)
    expect(bench.takeNow()).toMatchObject([{ attempt: 1 }])
  })

  test("a request does not end a member's last lease while that member may still return", () => {
    const bench = new TakingBench({ maxAttempts: 1, ackTimeoutMs: 1000 }, { groupReturnMs: 2_000 })
    bench.join(1, 'g', { member: 1 })
    bench.publishFrom('jobs/a', ['a'])
    const claims = bench.takeHanded(1)
    bench.pass(100)
    bench.nowMs += 60_000
    bench.crash()
    bench.sendTake().hangUp()
    bench.commitAll()
    bench.join(2, 'g', { member: 1, claims })
    expect(bench.view.inWork).toBe(1)
  })
})

test('a member gets a message only when the end of its lease is stored', () => {
  const { bench } = withTaken()
  bench.join(1, 'g', { settings: {}, member: 1 })
  bench.engine.handleTick((bench.nowMs += 1_100))
  while (bench.reads.length > 0) bench.answerRead()
  expect(bench.takeHanded(1)).toEqual([])
  bench.commitAll()
  expect(bench.takeHanded(1)).toMatchObject([{ text: 'a', attempt: 2 }])
})

describe('a done that may be late', () => {
  /** The lease of `first` has ended, and `second` is that of the next attempt. */
  function takenTwice(keys?: string[]) {
    const bench = new TakingBench({ orderBy: 'key' }, { groupReturnMs: 2_000 })
    bench.publishFrom('jobs/a', ['a'], keys && { keys })
    const first = bench.takeNow({ leaseMs: 1000 })
    bench.pass(1500)
    const second = bench.takeNow({ leaseMs: 60_000 })
    expect(bench.finish(first)).toEqual([GONE])
    bench.mayBeLate = true
    return { bench, first, second }
  }

  test.each(['runs', 'has failed'])('ends a message whose next attempt %s, and can be sent again', (state) => {
    const { bench, first, second } = takenTwice()
    if (state === 'has failed') bench.finish(second, 'retry', 5000)
    expect([bench.finish(first, 'dead'), bench.finish(first)]).toEqual([[GONE], [OK]])
    bench.crash()
    expect([bench.finish(first), bench.extend(second), bench.finish(second)]).toEqual([[OK], [GONE], [OK]])
    expect(bench.view).toMatchObject({ inWork: 0, waiting: 0, dead: 0 })
  })

  test.each([false, true])('leaves a key to the worker that has it; with a new leader: %s', (crashes) => {
    const { bench, first, second } = takenTwice(['k'])
    if (crashes) bench.crash()
    expect([bench.finish(first), bench.finish(second, 'retry', 5000), bench.finish(first)]).toEqual([
      [GONE],
      [OK],
      [OK],
    ])
  })

  test.each([false, true])('leaves a message to a consumer with a connection; with a new leader: %s', (crashes) => {
    const { bench, first, second } = takenTwice()
    bench.finish(second, 'returned')
    bench.join(1, 'g', { member: 1 })
    bench.pass(3000)
    expect(texts(bench.takeHanded(1))).toEqual(['a'])
    if (crashes) bench.crash()
    expect(bench.finish(first)).toEqual([GONE])
  })

  test('does not count for a dead or purged message', () => {
    const [dead, purged] = [takenTwice(), takenTwice()]
    dead.bench.finish(dead.second, 'dead')
    purged.bench.command(({ groups }, nowMs) => groups.purge('g', nowMs))
    expect([dead.bench.finish(dead.first), purged.bench.finish(purged.second)]).toEqual([[GONE], [GONE]])
  })
})
