import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { NewJob } from '../../../src/testing/calls.js'
import { EngineQueue, type Limits } from '../../queue-model/engine-queue.js'
import { programOf } from '../../queue-model/steps.js'
import type { Handed } from '../../support/group-bench.js'
import { idOf } from '../../support/job-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

function queueWith(job: NewJob, limits: Limits = {}): EngineQueue {
  const keep = { done: { count: 1, ms: 1_000 }, dead: { count: 1, ms: 1_000 } }
  const queue = new EngineQueue(programOf({ keep }, []).settings, limits)
  queue.add([job])
  return queue
}

/** Starts the next job, and lets it wait for new children. */
function suspendNext(
  queue: EngineQueue,
  ids: readonly number[],
  child: Partial<NewJob> = {},
  exclusive?: boolean,
): void {
  queue.startWorker()
  queue.rest()
  const children = ids.map((id) => ({ id, ...child }))
  queue.suspend(queue.begin()!.id, { children, after: ids, onChildFailure: undefined, checkpoint: 'c', exclusive })
}

/** Runs jobs one by one, until none may start. @returns their ids */
function runAll(queue: EngineQueue): number[] {
  const ids: number[] = []
  for (;;) {
    queue.rest()
    queue.startWorker()
    queue.rest()
    const job = queue.begin()
    if (job === undefined) break
    ids.push(job.id)
    queue.settle(job.id, { is: 'done', result: null })
  }
  queue.stopIdleWorker()
  return ids
}

const LATER = { delayMs: 3_600_000 }

test('a job that suspends again and again takes no more memory, and pins no more', () => {
  const queue = queueWith({ id: 1 })
  let child = 1
  const sizeAfter = (rounds: number) => {
    for (let round = 0; round < rounds; round++) {
      suspendNext(queue, [++child])
      queue.complete(child, 'answer')
    }
    queue.passTo(child * 10_000)
    const { count, pinnedCount, kept } = queue.bench.state.jobs
    return [count, pinnedCount, kept.extraBytes]
  }
  // The first ten runs are its history.
  const early = sizeAfter(10)
  expect(sizeAfter(120)).toEqual(early)
})

test('a removal in pages takes a suspended job before its children, and its dry run counts each once', () => {
  const queue = queueWith({ id: 1 }, { groupMessagesPerTurn: 2 })
  suspendNext(queue, [2, 3, 4])
  queue.complete(4, null)
  expect(queue.changeAll('remove', { states: ['blocked', 'queued', 'done'] })).toBe(4)
  expect(queue.list({ states: [] }, false)).toEqual([])
})

test('a job with the dedupeId of a suspended job does not replace it', () => {
  const queue = queueWith({ id: 1, dedupeId: 'a', dedupeMs: 60_000 })
  suspendNext(queue, [2])
  queue.add([{ id: 3, dedupeId: 'a', replace: true, delayMs: 10 }])
  expect(queue.status(1).state).toBe('blocked')
})

test.for([true, false])(
  'jobs that have waited take their old places, whichever is freed first; crash: %s',
  (crashes) => {
    const queue = queueWith({ id: 1 })
    queue.add([{ id: 2 }, { id: 3 }])
    suspendNext(queue, [4], LATER)
    suspendNext(queue, [5], LATER)
    for (const child of [5, 4]) queue.complete(child, null)
    queue.rest()
    if (crashes) queue.crash()
    expect(runAll(queue)).toEqual([1, 2, 3])
  },
)

test('a job goes to the back if its children have finished before it suspends', () => {
  const queue = queueWith({ id: 1 })
  queue.add([{ id: 2 }, { id: 3, ...LATER }])
  queue.startWorker()
  queue.rest()
  queue.begin()
  queue.complete(3, null)
  queue.suspend(1, { children: [], after: [3], onChildFailure: undefined, checkpoint: 'c' })
  expect(runAll(queue)).toEqual([2, 1])
})

test.for([[[]], [[2]]])('a job that has suspended for %j outlives its ttlMs, and can be retried', ([children]) => {
  const queue = queueWith({ id: 1, ttlMs: 1_000 })
  suspendNext(queue, children!, LATER)
  for (const child of children!) queue.complete(child, null)
  queue.passTo(10_000)
  queue.bench.snapshot()
  queue.bench.clean()
  queue.crash()
  queue.startWorker()
  queue.rest()
  queue.settle(queue.begin()!.id, { is: 'dead', error: 'no' })
  queue.change('retry', 1)
  expect(runAll(queue)).toEqual([1])
})

test.for([true, false])('a child with the kept key leaves the backlog of that key; crash: %s', (crashes) => {
  const queue = queueWith({ id: 1, key: 'a' }, { backlogLimits: { groupQueueRangesMax: 1, groupCrowdedRanges: 1 } })
  for (const id of [2, 3, 4, 5]) queue.add([{ id, key: 'a' }])
  queue.startWorker()
  queue.rest()
  queue.begin()
  expect(runAll(queue)).toEqual([])
  expect(queue.bench.state.backlogs.of(QUEUE)?.table.size).toBe(1)
  queue.suspend(1, { children: [], after: [5], onChildFailure: undefined, checkpoint: 'c', exclusive: true })
  if (crashes) queue.crash()
  expect(runAll(queue)).toEqual([5, 1, 2, 3, 4])
})

test('a job that has died in its handler has its key again after a retry', () => {
  const queue = queueWith({ id: 1, key: 'a' })
  queue.add([{ id: 2, key: 'a' }])
  suspendNext(queue, [], {}, true)
  queue.startWorker()
  queue.rest()
  queue.settle(queue.begin()!.id, { is: 'dead', error: 'no' })
  queue.change('retry', 1)
  queue.crash()
  expect(runAll(queue)).toEqual([1, 2])
})

test('a worker of the run before a suspension cannot claim the job', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1), queueJob(2, { delay: 3_600_000 }))
  bench.work(11, { settings: {}, messages: 1 }, QUEUE)
  bench.pass(10)
  const [handed] = bench.takeHanded(11) as [Handed]
  const terms = { after: [idOf(2)], borrowed: [], onChildFailure: null, checkpoint: null }
  const suspensions = [{ ...terms, subscriptionId: 1, dispatchId: handed.dispatchId, offset: handed.offset }]
  bench.packet(11, { type: PacketType.TRANSACT, requestId: bench.requestId(), acks: [], batches: [], suspensions })
  bench.commitAll()
  bench.complete(2)
  bench.pass(100)
  bench.crash()
  bench.work(12, { settings: {}, member: 11, claims: [handed], messages: 0 }, QUEUE)
  bench.pass(5_000)
  bench.work(13, { settings: {}, messages: 1 }, QUEUE)
  bench.pass(100)
  expect(bench.takeHanded(13)).toMatchObject([{ offset: handed.offset, attempt: 1 }])
})

/** Starts the next job, which stays running. */
function beginNext(queue: EngineQueue): ReturnType<EngineQueue['begin']> {
  queue.rest()
  queue.startWorker()
  queue.rest()
  return queue.begin()
}

test('a job that was delayed before its first run goes on with its checkpoint', () => {
  const queue = queueWith({ id: 1, delayMs: 100 })
  queue.passTo(1_000)
  suspendNext(queue, [2], LATER)
  queue.complete(2, null)
  expect(beginNext(queue)).toMatchObject({ id: 1, checkpoint: 'c' })
})

test('a suspended job that gets a new time waits for it, and then goes to the back', () => {
  const queue = queueWith({ id: 1 })
  suspendNext(queue, [2], LATER)
  queue.update(1, { delayMs: 5_000 })
  queue.complete(2, null)
  expect(runAll(queue)).toEqual([])
  queue.add([{ id: 3 }])
  queue.passTo(10_000)
  expect(runAll(queue)).toEqual([3, 1])
})

test.for([undefined, true, false])(
  'a later suspension with exclusive: %s keeps the key unless it is false',
  (again) => {
    const queue = queueWith({ id: 1, key: 'a' })
    queue.add([{ id: 2, key: 'a' }])
    suspendNext(queue, [], {}, true)
    queue.rest()
    suspendNext(queue, [3], LATER, again)
    const meanwhile = runAll(queue)
    queue.complete(3, null)
    expect([meanwhile, runAll(queue)]).toEqual(again === false ? [[2], [1]] : [[], [1, 2]])
  },
)

test('a child that keeps the key of its parent holds up its sibling, also after a crash', () => {
  const queue = queueWith({ id: 1, key: 'a' })
  suspendNext(queue, [2, 3], { key: 'a' }, true)
  suspendNext(queue, [4], LATER, true)
  queue.bench.snapshot()
  queue.crash()
  expect(runAll(queue)).toEqual([])
  queue.complete(4, null)
  expect(runAll(queue)).toEqual([2, 3, 1])
})

test.for(['a', undefined])('only a child with the kept key empties its backlog; key of the child: %s', (key) => {
  const queue = queueWith({ id: 1, key: 'a' }, { backlogLimits: { groupQueueRangesMax: 1, groupCrowdedRanges: 1 } })
  const add = (...ids: number[]) => {
    for (const id of ids) queue.add([{ id, key: 'a' }])
  }
  add(2, 3, 4)
  beginNext(queue)
  expect(runAll(queue)).toEqual([])
  const children = [{ id: 5, ...(key && { key }) }]
  queue.suspend(1, { children, after: [5], onChildFailure: undefined, checkpoint: 'c', exclusive: true })
  add(6)
  expect(beginNext(queue)?.id).toBe(5)
  expect(runAll(queue)).toEqual([])
  queue.crash()
  queue.rest()
  const left = [...(queue.bench.state.backlogs.of(QUEUE)?.table.values() ?? [])].map(({ count }) => count)
  expect(left).toEqual(key ? [1] : [3])
})

test('a job that release 0.10.0 has suspended outlives its ttlMs too', () => {
  const queue = queueWith({ id: 1, ttlMs: 1_000 })
  suspendNext(queue, [2], LATER)
  const { jobs } = queue.bench.state
  jobs.suspensions.forget(jobs.rowIdOf(idOf(1))!)
  queue.complete(2, null)
  queue.passTo(10_000)
  expect(runAll(queue)).toEqual([1])
})

test('an HTTP worker keeps the key of its job, even if it asks before a new leader has read that key', () => {
  const queue = queueWith({ id: 1, key: 'a' })
  queue.add([{ id: 2, ...LATER }])
  queue.receive()
  const { bench } = queue
  const terms = { after: [idOf(2)], borrowed: [], onChildFailure: null, checkpoint: null, exclusive: true }
  const worker = { principal: OPERATOR, remote: 'taker' }
  bench.crash({ commits: false })
  bench.commit(bench.log.length)
  const { receipt } = queue.receipts.get(1)![0]!
  bench.command(({ taking }) => taking.suspend(worker, receipt, { ...terms, added: [] }, bench.nowMs, () => {}))
  queue.crash()
  queue.add([{ id: 3, key: 'a' }])
  expect([queue.status(1).state, runAll(queue)]).toEqual(['blocked', []])
})

test.for([true, false])(
  'a job that waits for a kept name lets only the children pass in its key; crash: %s',
  (crashes) => {
    const named = { unique: 'n', uniqueWhile: 'waiting' } as const
    const queue = queueWith({ id: 1, ...named })
    beginNext(queue)
    queue.add([{ id: 2, key: 'a', ...named }])
    queue.add([3, 4].map((id) => ({ id, key: 'a' })))
    expect(runAll(queue)).toEqual([])
    const children = [{ id: 5, key: 'a' }]
    queue.suspend(1, { children, after: [4, 5], onChildFailure: undefined, checkpoint: 'c', exclusive: true })
    if (crashes) queue.crash()
    expect(runAll(queue)).toEqual([4, 5, 1, 2, 3])
  },
)
