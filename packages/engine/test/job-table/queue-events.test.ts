import { GomqError, jobTopicOf, PacketType, recordCountOf, topicOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { EVENTS_KEPT_BYTES, EVENTS_KEPT_MS, EVENTS_PER_BATCH } from '../../src/limits.js'
import { CALLER } from '../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'
import { storedEvents } from '../support/stored-events.js'

const eventsOf = (bench: QueueBench) =>
  storedEvents(bench).map(({ type, id, attempt }) => `${Number.parseInt(id, 16)} ${type} ${attempt}`)

/** Nothing commits. */
function sendSet(bench: QueueBench, events: boolean): void {
  bench.engine.command(bench.nowMs, ({ groups }) => groups.put(QUEUE, { events }, undefined, bench.nowMs))
}

function queueWith(events = true): QueueBench {
  const bench = new QueueBench()
  sendSet(bench, events)
  bench.commitAll()
  return bench
}

test('a queue without events stores none, and gets no policy', () => {
  const bench = queueWith(false)
  bench.add(queueJob(1))
  bench.cancel(1)
  expect(eventsOf(bench)).toEqual([])
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  expect(bench.state.policies.version).toBe(0)
})

test("events get a default policy, which never replaces an operator's", () => {
  const bench = queueWith()
  const policy = () => bench.state.policies.for('$events/q')?.policy
  expect(policy()).toMatchObject({ maxAgeMs: EVENTS_KEPT_MS, maxBytes: EVENTS_KEPT_BYTES })
  bench.putPolicy('$events/#', { maxCount: 5 })
  for (const events of [false, true]) sendSet(bench, events)
  bench.commitAll()
  expect(policy()).toMatchObject({ maxAgeMs: null, maxCount: 5 })
})

test('the setting holds from its place in the log on, before it has committed', () => {
  const bench = queueWith(false)
  bench.add(queueJob(1, { delay: 60_000 }))
  const { offset, topic } = bench.get(1).job
  sendSet(bench, true)
  bench.engine.command(bench.nowMs, ({ delayed }) => delayed.settle(topic, [offset], true, () => {}))
  while (bench.reads.length > 0) bench.answerRead()
  bench.commitAll()
  expect(eventsOf(bench)).toEqual(['1 cancelled 0'])
})

test('the events of one unit share their batches', () => {
  const bench = queueWith()
  for (let i = 0; i < 3; i++) bench.add(...Array.from({ length: 400 }, (_, n) => queueJob(400 * i + n + 1)))
  bench.work(1, { settings: {}, messages: 1200 }, QUEUE)
  bench.settle(1, bench.takeHanded(1), 'done')
  const batches = bench.log.filter((batch) => topicOf(batch) === '$events/q')
  expect(batches.map(recordCountOf)).toEqual([EVENTS_PER_BATCH, 200])
})

test('a job that fails and ends within one unit has its events in that order', () => {
  const bench = queueWith()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1))
  bench.sendAdd([queueJob(2)])
  bench.sendSettle(1, bench.takeHanded(1), 'retry', { delayMs: 60_000 })
  bench.cancel(1)
  expect(eventsOf(bench)).toEqual(['1 failed 1', '1 cancelled 1'])
})

test.for([
  [2, '1 failed 1'],
  [1, '1 dead 1'],
] as const)('with maxAttempts %i, a worker that is lost with its leader causes one event', ([maxAttempts, event]) => {
  const bench = queueWith()
  bench.work(1, { settings: { maxAttempts, ackTimeoutMs: 1000 } }, QUEUE)
  bench.add(queueJob(1))
  bench.sendBegin(1, bench.takeHanded(1), 'stored')
  bench.commitAll()
  for (let i = 0; i < 2; i++) {
    bench.crash()
    bench.pass(120_000)
    expect(eventsOf(bench)).toEqual([event])
  }
})

test.for([
  ['claims', 0],
  ['claims', 120_000],
  ['abandoned', 120_000],
] as const)('an attempt fails once if its worker brings it to the next leader in %s after %i ms', ([list, awayMs]) => {
  const bench = queueWith()
  bench.work(1, { settings: { ackTimeoutMs: 1000 } }, QUEUE)
  bench.add(queueJob(1))
  const handed = bench.takeHanded(1)
  bench.sendBegin(1, handed, 'stored')
  bench.commitAll()
  bench.crash()
  bench.pass(awayMs)
  bench.work(2, { settings: {}, member: 1, [list]: handed }, QUEUE)
  bench.settle(2, handed, 'retry', { delayMs: 0 })
  bench.settle(2, bench.takeHanded(2), 'retry', { delayMs: 60_000 })
  expect(eventsOf(bench)).toEqual(['1 failed 1', '1 failed 2'])
})

test('a resumed attempt fails once, also if its worker is lost with the second leader', () => {
  const bench = queueWith()
  bench.work(1, { settings: { ackTimeoutMs: 10_000 } }, QUEUE)
  bench.add(queueJob(1))
  const handed = bench.takeHanded(1)
  bench.sendBegin(1, handed, 'stored')
  bench.commitAll()
  bench.crash()
  bench.pass(120_000)
  bench.work(2, { settings: {}, member: 1, claims: handed }, QUEUE)
  bench.sendBegin(2, handed, 'stored')
  bench.pass(3_000)
  bench.crash()
  bench.pass(120_000)
  bench.work(3, { settings: {} }, QUEUE)
  bench.settle(3, bench.takeHanded(3), 'retry', { delayMs: 60_000 })
  expect(eventsOf(bench)).toEqual(['1 failed 1', '1 failed 2'])
})

test('a job whose delayed message is cancelled has its event in that unit, without the ends that wait', () => {
  const bench = queueWith()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1), queueJob(2, { delay: 60_000 }))
  const { offset } = bench.get(2).job
  bench.sendDone(1, bench.takeHanded(1)[0]!, 'fine', true)
  bench.command(({ delayed }) => delayed.settle(jobTopicOf(QUEUE, {}), [offset], true, () => {}))
  bench.status(1)
  expect(eventsOf(bench).sort()).toEqual(['1 completed 1', '2 cancelled 0'])
})

test.for([true, false])(
  'events go with their queue, whose setting is %s by then, and a new queue has only its own',
  (events) => {
    const bench = queueWith()
    bench.add(queueJob(1), queueJob(2), queueJob(3, { delay: 60_000 }))
    bench.cancel(1)
    sendSet(bench, events)
    bench.commitAll()
    bench.engine.command(bench.nowMs, ({ groups }) => groups.remove(QUEUE, bench.nowMs))
    sendSet(bench, true)
    bench.pass(2000)
    bench.add(queueJob(4))
    bench.cancel(4)
    bench.snapshot()
    bench.crash()
    expect(eventsOf(bench)).toEqual(['4 cancelled 0'])
  },
)

test('progress is not stored, and readers get none that they cannot decode', () => {
  const bench = queueWith()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1))
  bench.subscribe(CALLER, 1, ['$events/q'])
  const [handed] = bench.takeHanded(1)
  // One character is a number in msgpack.
  for (const text of ['no msgpack', '7']) bench.sendProgress(1, handed!, text)
  bench.commitAll()
  expect(bench.take(CALLER).filter(({ type }) => type === PacketType.DELIVER)).toHaveLength(1)
  expect(eventsOf(bench)).toEqual([])
})

test('a failure has its event also on a nearly full disk', () => {
  const bench = queueWith()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1))
  const handed = bench.takeHanded(1)
  bench.sendBegin(1, handed, 'stored')
  bench.commitAll()
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'the disk is nearly full'))
  bench.settle(1, handed, 'retry', { delayMs: 60_000 })
  expect(eventsOf(bench)).toEqual(['1 failed 1'])
})

test('a group forgets its retry of an event when the queue is deleted', () => {
  const bench = queueWith()
  bench.work(1, { settings: { filters: ['$events/q'] } })
  bench.add(queueJob(1))
  bench.cancel(1)
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 60_000 })
  expect(bench.state.groups.get('g')!.waiting.size).toBe(1)
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  bench.pass(100)
  expect(bench.state.groups.get('g')!.waiting.size).toBe(0)
})
