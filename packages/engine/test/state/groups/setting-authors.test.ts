import {
  completeGroupSettings,
  type GroupSettingsPart,
  jobTraitsOf,
  type KeepSettings,
  REDRIVE_LABEL,
} from '@gomq/protocol'
import { expect, test } from 'vitest'
import { PRODUCER_SETTING_PAUSE_MS } from '../../../src/limits.js'
import { storedGroupFields, storedHistoryOf } from '../../../src/state/groups/group-history.js'
import { isStated, unappliedIn, withoutAuthor } from '../../../src/state/groups/setting-authors.js'
import { batchOf } from '../../support/client-batch.js'
import { idOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const ownSettings = { maxAttempts: 1, inWorkMax: 2, ackTimeoutMs: 3_000 }

function settingsAfterReturn(bench: QueueBench) {
  bench.work(1, { settings: {}, claims: [], ownSettings }, QUEUE)
  return bench.state.groups.get(QUEUE)!.settings
}

test.each([false, true])('a queue that is made again gets the settings of its worker; a job is first: %s', (hasJob) => {
  const bench = new QueueBench()
  if (hasJob) bench.add(queueJob(1))
  bench.snapshot()
  bench.crash()
  expect(settingsAfterReturn(bench)).toMatchObject(ownSettings)
})

test('a worker that returns changes nothing that another worker or an operator has set', () => {
  const bench = new QueueBench()
  bench.work(2, { settings: { maxAttempts: 10 } }, QUEUE)
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { inWorkMax: 0 }, undefined, nowMs))
  bench.crash()
  const settings = settingsAfterReturn(bench)
  expect(settings).toMatchObject({ maxAttempts: 10, inWorkMax: 0, ackTimeoutMs: 3_000 })
  expect(withoutAuthor({ settings, isPaused: false }, ownSettings), 'a queue of an older broker').toEqual({})
})

test('a setting of a wrong shape is not in force', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1))
  const named = { group: QUEUE, settings: { tenants: 5 as never } }
  expect(unappliedIn(bench.state.groups, [named, null, named])).toEqual([{ group: QUEUE, names: ['tenants'] }])
})

test('producers of two releases that run side by side change a setting once a minute, and the one that stays wins', () => {
  const bench = new QueueBench()
  let number = 0
  const after = (inWorkMax: number) => {
    bench.add(queueJob(++number, { settings: { inWorkMax } }))
    return bench.state.groups.get(QUEUE)!.settings.inWorkMax
  }
  expect([1, 2, 1, 2, 1, 2].map(after)).toEqual([1, 2, 1, 1, 1, 1])
  bench.pass(PRODUCER_SETTING_PAUSE_MS)
  expect(after(2)).toBe(2)
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  expect([1, 2].map(after), 'a queue that is made again').toEqual([1, 2])
})

test("a producer's rate does not replace an operator's rate in its short form", () => {
  const bench = new QueueBench()
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { ratePerSec: 5 }, undefined, nowMs))
  const answer = bench.add(queueJob(1, { settings: { rate: { count: 1, perMs: 1_000 }, maxAttempts: 2 } }))
  expect(answer).toMatchObject({ unapplied: [{ names: ['rate'] }] })
  expect(bench.state.groups.get(QUEUE)!.settings.ratePerSec).toBe(5)
})

test("a job keeps its producer's defaults and its place when it is updated, and a repeated flow is a duplicate", () => {
  const bench = new QueueBench()
  const settings = { maxAttempts: 2 }
  const flow = (first: number) => [queueJob(first, { settings }), queueJob(first + 1, { after: [first], name: 'flow' })]
  bench.add(...flow(1))
  expect(bench.add(...flow(3))).toMatchObject({ knownJobs: [3, 1, 4, 2].map(idOf) })
  const { offset } = bench.get(1).job
  bench.update(1, { value: 'new' })
  expect(bench.get(1).job.offset).toBe(offset)
  bench.update(1, { priority: 3 })
  expect([1, 2].map((number) => bench.get(number).maxAttempts)).toEqual([2, 2])
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { maxAttempts: 7 }, undefined, nowMs))
  expect([1, 2].map((number) => bench.get(number).maxAttempts)).toEqual([7, 7])
})

test("a redrive policy limits a producer's attempts, and a wrong default stores no job", () => {
  const bench = new QueueBench()
  const policy = JSON.stringify({ deadLetterTargetArn: 'arn:aws:sqs:::dead', maxReceiveCount: 3 })
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { labels: { [REDRIVE_LABEL]: policy } }, undefined, nowMs))
  bench.add(queueJob(1, { settings: { maxAttempts: 2 } }), queueJob(2, { settings: { maxAttempts: 5 } }))
  expect([1, 2].map((number) => bench.get(number).maxAttempts)).toEqual([2, 3])
  expect(bench.add(queueJob(3), queueJob(4, { settings: { maxAttempts: 0 } }))).toMatchObject({
    code: 'INVALID_ARGUMENT',
  })
  expect(bench.status(3)).toBe('NO_SUCH_JOB')
})

test('a quota that an earlier release has stored for a tenant or under a pin stays spread evenly', () => {
  const bench = new QueueBench()
  const rate = { count: 5, perMs: 86_400_000 }
  const pins = [{ setting: 'rate', by: 'ann', atMs: 1, covered: { rate } }] as const
  const history = {
    changedAtMs: 1,
    changedBy: '',
    change: '',
    passedOver: null,
    addedFilters: [],
    setBy: { workers: [], operators: [] },
    pins,
  }
  expect(storedHistoryOf(storedGroupFields({}, history))!.pins![0]!.covered.rate).toEqual({ ...rate, burst: 1 })
  const stored = bench.state.tenantLimits.records.tenantLimits.fromBody([
    QUEUE,
    'acme',
    null,
    [5, rate.perMs],
    false,
  ] as never)
  expect(stored).toMatchObject({ rate: { ...rate, burst: 1 } })
})

test("a schedule keeps its producer's defaults across crashes, and an operator's change, until a producer gives others", () => {
  const bench = new QueueBench()
  const schedule = { name: 'q#s', settings: { everyMs: 3_600_000 }, message: batchOf(queueJob(0).topic!, ['run']) }
  const set = (queueSettings?: GroupSettingsPart) =>
    bench.command(({ schedules }, nowMs) => schedules.put({ ...schedule, queueSettings }, undefined, () => {}, nowMs))
  const topicOfRun = () => {
    bench.command(({ schedules }, nowMs) => schedules.run('q#s', () => {}, nowMs))
    return bench.state.jobs.get(bench.state.schedules.get('q#s')!.offset!)!.attributes.topic
  }
  set({ maxAttempts: 1 })
  bench.crash()
  const topics = [topicOfRun()]
  bench.takeSnapshot()
  bench.crash()
  set()
  topics.push(topicOfRun())
  set({})
  expect([...topics, topicOfRun()].map((topic) => jobTraitsOf(topic).maxAttempts)).toEqual([1, 1, undefined])
})

test("the preview of a new keep counts a job by its producer's time, unless it gives another time", () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1, { settings: { keep: { done: { ms: 3 * 86_400_000 } } } }))
  bench.settle(1, bench.takeHanded(1), 'done')
  bench.pass(2 * 86_400_000)
  const endedUnder = (ms: number) => {
    const steps = bench.engine.listing.surplusOf(QUEUE, { done: { ms }, dead: { count: 5 } }, 0)
    for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value.ended
  }
  expect([86_400_000, 3_600_000].map(endedUnder)).toEqual([0, 1])
})

test('a producer does not replace what CreateQueue of SQS has given', () => {
  const bench = new QueueBench()
  const created = { ackTimeoutMs: 5_000, labels: { 'sqs:CreatedTimestamp': '1' } }
  bench.command(({ groups }, nowMs) => groups.makeQueue(QUEUE, created, nowMs))
  bench.add(queueJob(1, { settings: { ackTimeoutMs: 9_000, inWorkMax: 2 } }))
  expect(bench.state.groups.get(QUEUE)!.settings).toMatchObject({ ackTimeoutMs: 5_000, inWorkMax: 2 })
})

test('a time to keep that an operator has given under an earlier release overrules a producer', () => {
  const history = { changedAtMs: 1, changedBy: '', change: '', passedOver: null, addedFilters: [] }
  const queueWith = (keep: KeepSettings) => ({
    settings: completeGroupSettings(QUEUE, { keep }),
    isPaused: false,
    history: { ...history, setBy: { workers: [], operators: ['keep' as const] } },
  })
  const queues = [queueWith({ done: { ms: 5 } }), queueWith({ dead: { count: 5 } })]
  expect(queues.map((queue) => isStated(queue, 'keep.done.ms'))).toEqual([true, false])
})

test("a done job goes at once by its producer's time of 0, or when an operator states the queue's shorter default", () => {
  const [bench, dayMs] = [new QueueBench(), 86_400_000]
  bench.work(1, { settings: {} }, QUEUE)
  for (const [i, ms] of [0, 3 * dayMs].entries()) bench.add(queueJob(i, { settings: { keep: { done: { ms } } } }))
  bench.settle(1, bench.takeHanded(1), 'done')
  const states = () => {
    bench.pass(5_000)
    return [0, 1].map((number) => bench.get(number).job?.state ?? 'gone')
  }
  expect(states()).toEqual(['gone', 'done'])
  bench.pass(2 * dayMs)
  expect(states()).toEqual(['gone', 'done'])
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { keep: { done: { ms: dayMs } } }, undefined, nowMs))
  expect(states()).toEqual(['gone', 'gone'])
})
