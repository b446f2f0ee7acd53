import { jobTopicOf, topicOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { allowAll } from '../../src/access/authorizer.js'
import { Principal } from '../../src/access/principal.js'
import { idOf, type NewJob, numberOf } from '../support/job-bench.js'
import { ALL_JOBS, OPERATOR, QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'

/** Job 1 is dead, and its worker takes no other. */
function withDeadJob(): QueueBench {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 1 }, QUEUE)
  bench.add(queueJob(1))
  bench.settle(1, bench.takeHanded(1), 'dead', { reason: 'down' })
  return bench
}

const statesOf = (bench: QueueBench, ...numbers: number[]) => numbers.map((number) => bench.get(number).job.state)

function retryByFilter(bench: QueueBench, number: number): void {
  const change = { ...ALL_JOBS, action: 'retry', ids: [idOf(number)] } as const
  bench.ask(({ jobCommands }, reply) => jobCommands.changeAll(OPERATOR, QUEUE, change, reply))
}

function restart(bench: QueueBench, snaps: boolean): void {
  if (snaps) bench.takeSnapshot()
  bench.crash()
}

/** Finishes all jobs that can run. @returns their numbers */
function workOff(bench: QueueBench): number[] {
  bench.pass(100)
  const handed = bench.takeHanded(2)
  if (handed.length === 0) return []
  bench.settle(2, handed, 'done')
  return [...handed.map(numberOf), ...workOff(bench)]
}

test.each([false, true])(
  'parents die behind a backlog, and run once if retried first; with a snapshot: %s',
  (snaps) => {
    const bench = withDeadJob()
    bench.add(
      queueJob(2),
      queueJob(3, { after: [1], onChildFailure: 'fail' }),
      queueJob(4, { after: [3], onChildFailure: 'fail' }),
    )
    expect(statesOf(bench, 2, 3, 4)).toEqual(['queued', 'dead', 'dead'])
    retryByFilter(bench, 4)
    restart(bench, snaps)
    bench.pass(120_000)
    expect(statesOf(bench, 3, 4)).toEqual(['blocked', 'blocked'])
    bench.work(2, { settings: {} }, QUEUE)
    expect(workOff(bench).sort()).toEqual([1, 2, 3, 4])
  },
)

test('a parent that is mended before its queue has come to it runs once', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2, { after: [1], onChildFailure: 'fail' }))
  bench.change('remove', 1)
  bench.change('retry', 2)
  bench.work(2, { settings: {} }, QUEUE)
  expect(workOff(bench)).toEqual([2])
})

function erase(bench: QueueBench, number: number): void {
  const { offset, attributes } = bench.state.jobs.get(bench.state.jobs.rowIdOf(idOf(number))!)!
  bench.command(({ erasing }, nowMs) => erasing.erase([{ offset, topic: attributes.topic }], nowMs))
  bench.pass(200)
}

test('an erased child fails its parent for good, once the other children have ended', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2), queueJob(3), queueJob(4, { after: [2, 3], onChildFailure: 'fail' }))
  bench.add(queueJob(5, { after: [2], onChildFailure: 'wait' }))
  erase(bench, 2)
  expect([2, 4, 5].map((number) => bench.status(number))).toEqual(['NO_SUCH_JOB', 'blocked', 'queued'])
  restart(bench, true)
  bench.pass(120_000)
  bench.work(2, { settings: {} }, QUEUE)
  expect([workOff(bench), bench.status(4)]).toEqual([[3, 5], 'dead: one of its children was erased'])
  expect(bench.change('retry', 4)).toMatchObject([{ message: 'one of its children was erased; add a new job' }])
})

test.each([false, true])('a queued parent does not run without an erased result; after a restart: %s', (restarts) => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 1 }, QUEUE)
  bench.add(queueJob(1), queueJob(2, { after: [1], onChildFailure: 'fail' }))
  bench.sendDone(1, bench.takeHanded(1)[0]!, 'paid')
  bench.pass(200)
  expect(statesOf(bench, 2)).toEqual(['queued'])
  erase(bench, 1)
  if (restarts) restart(bench, true)
  bench.pass(120_000)
  bench.work(2, { settings: {} }, QUEUE)
  expect([workOff(bench), bench.status(2)]).toEqual([[], 'dead: one of its children was erased'])
})

test('a retried parent dies when its child dies again', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2, { after: [1], onChildFailure: 'fail' }))
  retryByFilter(bench, 2)
  bench.work(2, { settings: {} }, QUEUE)
  bench.settle(2, bench.takeHanded(2), 'dead', { reason: 'down' })
  expect(statesOf(bench, 1, 2)).toEqual(['dead', 'dead'])
})

describe('a parent with a dead child', () => {
  const failing = (number: number, after: number[]) =>
    queueJob(number, { after, onChildFailure: 'fail', name: `${number}` })

  test.each([false, true])('keeps its name until its last child has ended; after a restart: %s', (restarts) => {
    const bench = withDeadJob()
    bench.add(queueJob(2), failing(3, [1, 2]))
    if (restarts) restart(bench, true)
    bench.pass(120_000)
    bench.add(queueJob(4, { name: '3' }))
    expect([bench.status(3), bench.status(4)]).toEqual(['blocked', 'NO_SUCH_JOB'])
    const wait = bench.engine.listing.waits.ofJobs(QUEUE, [idOf(3)], bench.nowMs).get(idOf(3))
    expect(wait).toMatchObject({ reason: 'children', heldBy: idOf(1), willFail: true })
    bench.work(2, { settings: {} }, QUEUE)
    expect([workOff(bench), bench.status(3)]).toEqual([[2], `dead: its child ${idOf(1)} is dead: down`])
  })

  test('runs if that child is retried in time, and never without it', () => {
    const bench = withDeadJob()
    bench.add(queueJob(2), failing(3, [1, 2]))
    expect(bench.change('remove', 1)).toMatchObject([{ message: expect.stringContaining('its parent fails when') }])
    bench.change('retry', 1)
    bench.work(2, { settings: {} }, QUEUE)
    expect(workOff(bench).sort()).toEqual([1, 2, 3])
  })

  test.each([false, true])('does not wait for children that wait for an operator; after a restart: %s', (restarts) => {
    const bench = withDeadJob()
    const waiting = queueJob(3, { after: [1, 2], onChildFailure: 'wait' })
    bench.add(queueJob(2), waiting, queueJob(4, { after: [3] }), failing(5, [1, 4]))
    if (restarts) restart(bench, true)
    bench.pass(120_000)
    expect(statesOf(bench, 5)).toEqual(['blocked'])
    bench.work(2, { settings: {} }, QUEUE)
    expect([workOff(bench), statesOf(bench, 3, 4, 5)]).toEqual([[2], ['blocked', 'blocked', 'dead']])
    bench.change('retry', 5)
    expect(workOff(bench)).toEqual([1, 3, 4, 5])
  })

  test('waits for it if a release up to 0.13.0 has retried the parent alone', () => {
    const bench = withDeadJob()
    bench.add(queueJob(2), failing(3, [1, 2]))
    const { jobs } = bench.state
    const [child, parent] = [1, 3].map((number) => jobs.get(jobs.rowIdOf(idOf(number))!)!)
    jobs.apply({ kind: 'jobsChanged', changes: [{ ...parent!, detail: child!.detail }] })
    restart(bench, true)
    bench.pass(120_000)
    bench.work(2, { settings: {} }, QUEUE)
    expect([workOff(bench), statesOf(bench, 3)]).toEqual([[2], ['blocked']])
    bench.change('retry', 1)
    expect(workOff(bench)).toEqual([1, 3])
  })
})

test('a failed parent is published where its queue does not read, and keeps that copy when it is retried', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2, { after: [1], onChildFailure: 'fail' }))
  expect(bench.log.map(topicOf)).toContain(`${QUEUE}/$doomed`)
  const { jobs } = bench.state
  const { rowId, offset } = jobs.get(jobs.rowIdOf(idOf(2))!)!
  retryByFilter(bench, 2)
  expect(jobs.updates.sourceOf(rowId)).toBe(offset)
})

test('a failed flow can be retried after a purge', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2, { after: [1], onChildFailure: 'fail' }))
  bench.ask(({ groups }, reply) => groups.purge(QUEUE, bench.nowMs, reply))
  bench.changeAll('retry')
  bench.work(2, { settings: {} }, QUEUE)
  expect(workOff(bench)).toEqual([1, 2])
})

test('a new time does not save a parent that is about to die', () => {
  const bench = withDeadJob()
  bench.sendAdd([queueJob(2, { after: [1], onChildFailure: 'fail' })])
  bench.commit(bench.log.length)
  bench.commit(bench.log.length)
  const [parent, update] = [
    { group: QUEUE, id: idOf(2), name: null },
    { delay: 60_000, priority: null, value: null },
  ]
  bench.engine.command(bench.nowMs, ({ jobUpdating }) => jobUpdating.update(OPERATOR, parent, update, () => {}))
  bench.commitAll()
  bench.pass(1_000)
  expect(statesOf(bench, 2)).toEqual(['dead'])
})

test('outside a queue a failed parent frees its name at once, and dies when it is dequeued', () => {
  const bench = withDeadJob()
  bench.add({ number: 2, after: [1], onChildFailure: 'fail', name: 'import' })
  bench.add({ number: 3, name: 'import' })
  expect(bench.log.map(topicOf).join()).not.toContain('$doomed')
  bench.work(2)
  expect(workOff(bench)).toEqual([3])
  expect(bench.state.groups.get('g')!.dead.size).toBe(1)
})

test('a dead parent that gets a new time is retried with its child', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2, { after: [1], onChildFailure: 'fail' }))
  expect(bench.update(2, { delay: 0 })).toEqual([{ count: 1, next: null }])
  expect(statesOf(bench, 1, 2)).toEqual(['queued', 'blocked'])
})

test('a delayed parent dies at once, and keeps its time and its ttlMs when it is retried', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2, { after: [1], onChildFailure: 'fail', delay: 5_000, ttlMs: 1_000 }))
  expect(statesOf(bench, 2)).toEqual(['dead'])
  bench.pass(2_000)
  bench.changeAll('retry')
  bench.work(2, { settings: {} }, QUEUE)
  expect(workOff(bench)).toEqual([1])
  bench.pass(3_000)
  expect(workOff(bench)).toEqual([2])
})

test('a parent that is published before its time dies, even if its child is removed meanwhile', () => {
  const bench = withDeadJob()
  bench.sendAdd([queueJob(2, { after: [1], onChildFailure: 'fail', delay: 5_000 })])
  bench.commit(bench.log.length)
  const child = { group: QUEUE, id: idOf(1), name: null }
  bench.engine.command(bench.nowMs, ({ jobCommands }) => jobCommands.remove(OPERATOR, child, () => {}))
  bench.commitAll()
  expect(bench.get(2).job).toMatchObject({ state: 'dead', error: 'one of its children had failed' })
})

test('a failed parent frees its name before its death is stored', () => {
  const bench = withDeadJob()
  bench.sendAdd([queueJob(2, { after: [1], onChildFailure: 'fail', name: 'import' })])
  bench.add(queueJob(3, { name: 'import' }))
  expect(statesOf(bench, 2, 3)).toEqual(['dead', 'queued'])
})

test('a discarded child can be retried while a parent needs it', () => {
  const bench = withDeadJob()
  bench.add(queueJob(2, { after: [1], onChildFailure: 'wait' }))
  const { dead } = bench.state.groups.get(QUEUE)!
  bench.command(({ groups }) => groups.discard(QUEUE, [...dead.keys()], bench.nowMs))
  expect(dead.size).toBe(0)
  bench.change('retry', 1)
  bench.work(2, { settings: {} }, QUEUE)
  expect(workOff(bench)).toEqual([1, 2])
})

test('keep.dead neither discards nor counts a child until its parent is gone', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: { keep: { dead: { count: 1 } } } }, QUEUE)
  bench.add(queueJob(1), queueJob(2), queueJob(3, { after: [2], onChildFailure: 'wait' }))
  bench.settle(1, bench.takeHanded(1), 'dead', { reason: 'down' })
  restart(bench, true)
  bench.pass(2_000)
  const { dead } = bench.state.groups.get(QUEUE)!
  expect(dead.size).toBe(2)
  bench.cancel(3)
  expect(dead.size).toBe(1)
})

test.each([false, true])('a cancelled flow spares the original of a duplicate; with a snapshot: %s', (snaps) => {
  const bench = new QueueBench()
  bench.add(queueJob(1, { name: 'foreign' }))
  bench.add(
    ...['foreign', 'own', 'own'].map((name, i) => queueJob(2 + i, { name })),
    queueJob(5, { after: [2, 4] }),
    queueJob(6, { after: [3, 5] }),
  )
  restart(bench, snaps)
  bench.answerTo(bench.sendAsk(6, 'cancel', { withChildren: true }))
  expect(statesOf(bench, 1, 3, 5)).toEqual(['queued', 'cancelled', 'cancelled'])
})

test("a parent's error includes that of its child while the child is dead, for users who may see it", () => {
  const bench = withDeadJob()
  const flow = (number: number) => queueJob(number, { after: [number - 1], onChildFailure: 'fail' }, { kind: 'parent' })
  bench.add(flow(2), flow(3))
  const ofParents = `its child ${idOf(2)} is dead: its child ${idOf(1)} is dead`
  expect(bench.get(3).job.error).toBe(`${ofParents}: down`)
  const reader = new Principal(allowAll, { user: 'reader' })
  reader.maySee = (topic) => topic !== queueJob(1).topic
  expect(bench.get(3, reader).job.error).toBe(ofParents)
  bench.change('retry', 1)
  expect(bench.get(3).job.error).toBe(ofParents)
})

describe('the end of a last child that has not committed', () => {
  /** Job 1 runs, and job 2 waits for it. */
  function running(parent: Partial<NewJob> = {}) {
    const bench = new QueueBench()
    bench.work(1, { settings: {}, messages: 5 }, QUEUE)
    bench.add(queueJob(1), queueJob(2, { after: [1], ...parent }))
    const [child] = bench.takeHanded(1)
    bench.pass(5)
    return { bench, child: child!, started: () => bench.takeHanded(1).map(numberOf) }
  }

  test('is stored by the same commit that gives the parent to a worker, and no sooner', () => {
    const { bench, child, started } = running()
    bench.sendDone(1, child, 'result')
    bench.answerRead()
    expect(started()).toEqual([])
    bench.commit(bench.log.length)
    expect([started(), bench.highWatermark]).toEqual([[2], bench.logEnd])
  })

  test('is lost in a crash together with the step of its parent', () => {
    const { bench, child } = running()
    bench.sendDone(1, child, 'result')
    bench.answerRead()
    bench.crash()
    bench.pass(5_000)
    expect(statesOf(bench, 1, 2)).toEqual([expect.not.stringMatching('done'), 'blocked'])
  })

  test('publishes the parent once, also if its message is read only after that commit', () => {
    const { bench, child, started } = running()
    bench.sendDone(1, child, 'result')
    bench.commit(bench.log.length)
    bench.pass(1_000)
    expect(started()).toEqual([2])
    bench.add(queueJob(3), queueJob(4, { after: [3] }))
    bench.pass(5)
    bench.sendDone(1, bench.takeHanded(1)[0]!, 'result')
    bench.answerRead()
    bench.pass(1_000)
    expect([started(), bench.stored(jobTopicOf(QUEUE, {})).length]).toEqual([[4], 4])
  })

  test('does not start a parent before its own time', () => {
    const { bench, child, started } = running({ delay: 60_000 })
    bench.sendDone(1, child, 'result')
    bench.answerRead()
    bench.pass(1_000)
    expect([started(), statesOf(bench, 2)]).toEqual([[], ['delayed']])
  })

  test('does not save a parent from the erasure of that child', () => {
    const { bench, child, started } = running({ onChildFailure: 'fail' })
    const { offset, attributes } = bench.state.jobs.get(child.offset)!
    bench.engine.command(bench.nowMs, ({ erasing }) =>
      erasing.erase([{ offset, topic: attributes.topic }], bench.nowMs),
    )
    bench.sendDone(1, child, 'result')
    bench.pass(1_000)
    expect([started(), statesOf(bench, 2)]).toEqual([[], ['dead']])
  })

  test('does not save a parent from a purge', () => {
    const { bench, child, started } = running()
    bench.sendDone(1, child, 'result')
    bench.engine.command(bench.nowMs, ({ groups }) => groups.purge(QUEUE, bench.nowMs))
    bench.answerRead()
    bench.pass(1_000)
    expect([started(), statesOf(bench, 2)]).toEqual([[], ['cancelled']])
  })
})
