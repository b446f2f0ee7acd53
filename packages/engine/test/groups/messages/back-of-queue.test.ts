import type { GroupSettingsPart } from '@gomq/protocol'
import { type JobTraits, tenantLevelOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { numberOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const tenants = { by: { topicLevel: tenantLevelOf(QUEUE) } }

type Report = [outcome: 'retry' | 'returned' | 'done', details?: Parameters<QueueBench['settle']>[3]]

const FAIL: Report = ['retry', { delayMs: 0 }]
const POSTPONE: Report = ['returned', { delayMs: 100 }]
const PAUSE: Report = ['returned', { delayMs: 100, pauses: 'group' }]
const HAND_OVER: Report = ['returned', { reason: 'the worker is closing' }]
const DONE: Report = ['done']

/** Only these jobs pause. */
const pausing =
  (...bad: number[]) =>
  (job: number) =>
    bad.includes(job) ? PAUSE : DONE
/** Writes a run of one job as `1x11`. */
const short = (starts: string) =>
  starts.replace(/(.)\1*/g, (run, job) => `${job}${run.length > 1 ? `x${run.length}` : ''} `).trim()

/** A queue with the jobs 1, 2, ... Each start has a new worker with one slot. */
function queueWith(settings: GroupSettingsPart, ...jobs: JobTraits[]) {
  const bench = new QueueBench()
  let id = 100
  bench.add(...jobs.map((traits, i) => queueJob(i + 1, {}, traits)))
  const start = (report: Report | ((job: number) => Report), kinds?: string[], begins = true) => {
    const join = { settings: { maxAttempts: 99, ...settings }, consumer: 'worker', messages: 1 } as const
    bench.work(++id, { ...join, ...(kinds && { kinds }) }, QUEUE)
    bench.pass(10)
    const handed = bench.takeHanded(id)
    if (handed.length > 0 && begins) bench.sendBegin(id, handed, 'stored')
    if (handed.length > 0) bench.settle(id, handed, ...(Array.isArray(report) ? report : report(numberOf(handed[0]!))))
    bench.leave(id)
    bench.pass(300)
    return handed.map(numberOf).join() || '-'
  }
  const run = (count: number, ...how: Parameters<typeof start>) =>
    Array.from({ length: count }, () => start(...how)).join('')
  return { bench, run }
}

describe.each([{}, { tenants }, { inWorkMax: 1, tenants: { ...tenants, inWorkMax: 1 } }])('with %j', (settings) => {
  test.for<Report>([FAIL, POSTPONE, ['returned']])('a job goes to the back at its third %s', (report) => {
    expect(queueWith(settings, {}, {}, {}).run(15, report)).toBe('111222333123123')
  })

  test('a release counts without a reported start', () => {
    const { run } = queueWith(settings, {}, {})
    expect(run(4, ['returned'], undefined, false)).toBe('1112')
  })

  test('a job that workers only fetch keeps its place', () => {
    expect(queueWith(settings, {}, {}).run(5, ['returned', { isUnstarted: true }], undefined, false)).toBe('11111')
  })

  test.for([FAIL, POSTPONE])('a new leader keeps a job between older and newer ones: %s', (report) => {
    const { bench, run } = queueWith(settings, {}, {})
    run(3, report)
    bench.add(queueJob(3))
    bench.crash()
    bench.pass(10_000)
    expect(run(3, DONE)).toBe('213')
  })

  test('a job at the back keeps its priority, and can get another', () => {
    const { bench, run } = queueWith(settings, { priority: 3 }, { priority: 3 }, {})
    expect(run(9, FAIL)).toBe('111222121')
    bench.update(1, { priority: 9 })
    expect(run(2, FAIL)).toBe('11')
  })

  test('a job keeps its place for ten pauses in a row, also across a hand-over and a restart', () => {
    const { bench, run } = queueWith(settings, {}, {})
    expect(run(6, PAUSE) + run(1, HAND_OVER)).toBe('1111111')
    bench.takeSnapshot()
    bench.crash()
    bench.pass(10_000)
    expect(run(6, PAUSE)).toBe('111112')
  })

  test('a job that keeps pausing stays at the back when half of its ttlMs has passed', () => {
    const { bench, run } = queueWith(settings, {})
    run(1, DONE)
    bench.add(queueJob(2, { ttlMs: 6_000 }), queueJob(3))
    expect(run(12, PAUSE)).toBe(`${'2'.repeat(11)}3`)
  })

  test('in an outage each later job gets a try in turn, and the order stays', () => {
    const { run } = queueWith(settings, {}, {}, {})
    expect(short(run(38, PAUSE))).toBe('1x11 2 1x10 3 1x10 2 1x4')
    expect(run(3, DONE)).toBe('123')
  })

  test('an outage moves only the job whose try has met its end', () => {
    const { run } = queueWith(settings, {}, {}, {}, {})
    run(22, PAUSE)
    expect(run(4, DONE)).toBe('3124')
  })

  test('so does an outage that has only one gap', () => {
    const { run } = queueWith(settings, {}, {}, {}, {})
    expect(short(run(11, PAUSE) + run(1, DONE) + run(6, PAUSE))).toBe('1x11 2 1x2 3 1x3')
    expect(run(3, DONE)).toBe('134')
  })

  test('a job that alone keeps pausing goes to the back', () => {
    expect(short(queueWith(settings, {}, {}, {}, {}).run(18, pausing(1)))).toBe('1x11 2 1x2 3 4 1x2')
  })

  test('several bad jobs do not stop the queue', () => {
    const { run } = queueWith(settings, {}, {}, {}, {}, {}, {})
    expect(run(50, pausing(1, 2, 5)).replace(/[125]/g, '')).toBe('346')
  })

  test('a job that has paused in an outage gets another try behind a bad job', () => {
    const { run } = queueWith(settings, {}, {})
    expect(short(run(12, PAUSE) + run(12, pausing(1)))).toBe('1x11 2 1x10 2 1')
  })

  test('a job that has had one pause since the last try keeps its place', () => {
    const { run } = queueWith(settings, {}, {}, {}, {}, {})
    run(15, pausing(1, 3))
    expect(short(run(1, PAUSE) + run(12, pausing(1)))).toBe('1x8 4 1x2 3 5')
  })

  test('an outage costs no place because of an earlier one', () => {
    const { bench, run } = queueWith(settings, {}, {}, {}, {})
    run(22, PAUSE)
    expect(run(2, DONE) + run(4, PAUSE)).toBe('312222')
    bench.add(queueJob(5))
    expect(run(3, DONE)).toBe('245')
  })

  test('a worker that fetches ahead gets one try alone, and after its start the jobs in their order', () => {
    const { bench, run } = queueWith(settings, {})
    bench.addMixed(2, [{}, {}, {}])
    run(11, PAUSE)
    bench.work(999, { settings: { maxAttempts: 99, ...settings }, consumer: 'worker', messages: 4 }, QUEUE)
    bench.pass(10)
    const tried = bench.takeHanded(999)
    expect(tried.map(numberOf)).toEqual([2])
    bench.sendBegin(999, tried)
    bench.pass(10)
    expect(bench.takeHanded(999).map(numberOf)).toEqual('inWorkMax' in settings ? [] : [1, 3, 4])
  })

  test('the try goes to a job with another key', () => {
    const { bench, run } = queueWith(settings)
    bench.add(queueJob(1, { keys: ['a'] }), queueJob(2, { keys: ['a'] }), queueJob(3))
    expect(short(run(13, PAUSE))).toBe('1x11 3 1')
  })

  test('a job that a worker only fetches has not had its try', () => {
    const { run } = queueWith(settings, {}, {})
    run(11, PAUSE)
    expect(run(2, ['returned'], undefined, false) + run(2, PAUSE)).toBe('2221')
  })

  test('a job that has paused in its try gets no second one by being fetched', () => {
    const { bench, run } = queueWith(settings, {}, {})
    expect(short(run(12, PAUSE))).toBe('1x11 2')
    bench.work(999, { settings: { maxAttempts: 99, ...settings }, consumer: 'worker', messages: 2 }, QUEUE)
    bench.pass(10)
    const fetched = bench.takeHanded(999)
    expect(fetched.map(numberOf)).toEqual('inWorkMax' in settings ? [1] : [1, 2])
    bench.sendLeave(999)
    bench.pass(300)
    expect(run(3, PAUSE)).toBe('111')
  })

  test('a failure ends a row of pauses', () => {
    const { run } = queueWith(settings, {}, {})
    expect(run(1, PAUSE) + run(1, FAIL) + run(12, PAUSE)).toBe(`${'1'.repeat(13)}2`)
  })

  test('a hand-over does not count as a release', () => {
    const { run } = queueWith(settings, {}, {})
    expect(run(4, HAND_OVER) + run(4, ['returned'])).toBe('11111112')
  })

  test.for([true, false])('only a job that was handed over outlives its ttlMs; start reported: %s', (begins) => {
    const { bench, run } = queueWith(settings, {})
    run(1, DONE)
    bench.add(queueJob(2, { ttlMs: 2_000 }), queueJob(3, { ttlMs: 2_000 }))
    expect(run(1, HAND_OVER, undefined, begins)).toBe('2')
    bench.crash()
    bench.pass(10_000)
    expect(run(2, ['returned'], undefined, begins)).toBe('2-')
    expect([2, 3].map((number) => bench.get(number).job.state)).toEqual(['cancelled', 'cancelled'])
  })

  test('an operator can run a job at the back at once', () => {
    const { bench, run } = queueWith(settings, {}, {})
    run(3, FAIL)
    bench.change('runNow', 1)
    expect(run(2, FAIL)).toBe('12')
  })

  test('a job waits for older ones only at workers that have their kind', () => {
    const { run } = queueWith(settings, { kind: 'a' }, { kind: 'b' }, { kind: 'a' })
    expect([run(3, FAIL), run(1, DONE, ['c']), run(1, DONE, ['a']), run(2, FAIL, ['a'])].join()).toBe('111,-,3,11')
    expect(run(2, DONE, ['a', 'b'])).toBe('21')
  })
})

test('a job that may run only once costs the other jobs of a leaving worker nothing', () => {
  const { bench } = queueWith({}, { maxAttempts: 1 }, {})
  bench.work(7, { settings: { maxAttempts: 3 }, consumer: 'worker', messages: 2 }, QUEUE)
  bench.pass(10)
  bench.sendBegin(7, bench.takeHanded(7), 'stored')
  bench.leave(7)
  bench.pass(300)
  expect([1, 2].map((number) => bench.get(number).job.state)).toEqual(['dead', 'queued'])
})

test('a tenant with only a job at the back keeps its share', () => {
  const { run } = queueWith({ tenants }, { tenant: 'a' }, ...Array(3).fill({ tenant: 'b' }))
  run(6, FAIL)
  expect(run(6, FAIL)).toMatch(/1.+1/)
})

test('the pause of one tenant keeps no job of another from the back', () => {
  const { run } = queueWith({ tenants }, { tenant: 'a' }, { tenant: 'b' }, { tenant: 'b' })
  expect(run(1, ['returned', { delayMs: 3_600_000, pauses: 'tenant' }]) + run(4, POSTPONE)).toBe('12223')
})

test('a job at the back starts after the last other job of its tenant, also if fair shares begin meanwhile', () => {
  const { bench, run } = queueWith({}, ...Array(3).fill({ tenant: 'a' }))
  run(3, FAIL)
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { tenants }, undefined, nowMs))
  expect(run(3, DONE)).toBe('231')
})

test("another tenant's turn does not let a job pass one of its own tenant that was set aside", () => {
  const jobs = ['ax', 'ay', 'by'].map(([tenant, kind]) => ({ tenant, kind }))
  const { run } = queueWith({ tenants }, ...jobs)
  expect(run(4, FAIL, ['x']) + run(3, DONE)).toBe('1111321')
})

test.each([
  ['its own leaves the back at half of it', {}, '22'],
  ['a retention period stays at the back', { 'sqs:MessageRetentionPeriod': '60', 'sqs:RetentionAsTtl': '1' }, '33'],
])('a job whose time to live is %s', (_, labels, starts) => {
  const { bench, run } = queueWith({}, {})
  run(1, DONE)
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { labels }, undefined, nowMs))
  bench.add(queueJob(2, { ttlMs: 60_000 }), queueJob(3))
  expect(run(4, FAIL)).toBe('2223')
  bench.pass(30_000)
  expect(run(2, FAIL)).toBe(starts)
})
