import { groupOfQueue, jobTopicOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { JOBS_CHANGED_AT_ONCE } from '../../../src/limits.js'
import { JOB_SUSPENSIONS_KIND } from '../../../src/state/jobs/job-suspensions.js'
import { FlowBench, type FlowJob } from '../../support/flow-bench.js'
import { idOf } from '../../support/job-bench.js'
import { ALL_JOBS, OPERATOR, QUEUE, queueJob } from '../../support/queue-bench.js'

type Lock = Pick<FlowJob, 'key' | 'name'>

const ACME = { key: 'acme' }
const LOCKS: Lock[] = [ACME, { name: 'acme' }]
const inUseBy = (id: number) => new RegExp(`another job is using the key or unique name .*\\(${idOf(id)}\\)`)

/** A running job suspends for children, and dies if one does. */
function split(bench: FlowBench, id: number, ...children: FlowJob[]): void {
  const after = children.map((child) => child.id)
  expect(bench.sendSuspend([{ id, after, onChildFailure: 'fail' }], children)()).toBeUndefined()
}

/** The import `id` dies of its child `id + 10`, which is in another queue. */
function failImport(bench: FlowBench, id: number, lock: Lock = ACME): FlowBench {
  bench.enqueue({ id, ...lock })
  bench.begin()
  split(bench, id, { id: id + 10, queue: 'r' })
  bench.begin()
  bench.end(id + 10, 'dead')
  bench.begin(200)
  expect(stagesOf(bench, id, id + 10)).toEqual(['dead', 'dead'])
  return bench
}

function stagesOf({ state: { jobs } }: FlowBench, ...ids: number[]) {
  return ids.map((id) => jobs.get(jobs.rowIdOf(idOf(id)) ?? -1)?.stage)
}

/** Ends every job that starts. @returns the jobs that have run together, round by round */
function rounds(bench: FlowBench): number[][] {
  const all: number[][] = []
  for (bench.begin(200); bench.running.size > 0; bench.begin(200)) {
    all.push([...bench.running.keys()].sort((a, b) => a - b))
    for (const id of all.at(-1)!) bench.end(id)
  }
  return all
}

function retryAll(bench: FlowBench, group?: string): void {
  const change = { ...ALL_JOBS, action: 'retry', after: null } as const
  bench.ask(({ jobCommands }, reply) => jobCommands.changeAll(OPERATOR, group, change, reply))
}

const address = (id: number) => ({ group: QUEUE, id: idOf(id), name: null })

const giveTime = (bench: FlowBench, id: number) => String(bench.update(id, { delay: 0 })[0])

const WAYS = {
  'one job': (bench: FlowBench) => bench.retry(1),
  'a filter': (bench: FlowBench) => retryAll(bench, QUEUE),
  'a filter of all queues': (bench: FlowBench) => retryAll(bench),
  'a new time': (bench: FlowBench) => giveTime(bench, 1),
}

describe.for(LOCKS)('a dead flow that had kept %o', (lock) => {
  test.for(Object.entries(WAYS))('makes later jobs wait when it is retried by %s', ([, retry]) => {
    const bench = failImport(new FlowBench(), 1, lock)
    retry(bench)
    bench.enqueue({ id: 2, ...lock })
    expect(rounds(bench)).toEqual([[11], [1], [2]])
  })

  test.for([true, false])('does so across restarts; from a snapshot: %s', (hasSnapshot) => {
    const bench = failImport(new FlowBench(), 1, lock)
    bench.restart(hasSnapshot)
    bench.begin()
    bench.retry(1)
    bench.restart(hasSnapshot)
    bench.enqueue({ id: 2, ...lock })
    expect(rounds(bench)).toEqual([[11], [1], [2]])
  })

  test.for([true, false])('makes nothing wait at a new leader; from a snapshot: %s', (hasSnapshot) => {
    const bench = failImport(new FlowBench(), 1, lock)
    bench.restart(hasSnapshot)
    bench.enqueue({ id: 2, ...lock })
    expect(rounds(bench)).toEqual([[2]])
  })

  test.for([true, false])('makes later jobs wait while only its child is retried; crash: %s', (crashes) => {
    const bench = failImport(new FlowBench(), 1, lock)
    bench.retry(11)
    if (crashes) bench.restart(true)
    bench.enqueue({ id: 2, ...lock })
    expect([rounds(bench), bench.unfinished()]).toEqual([[[11], [2]], [1]])
  })

  test.for(['runs', 'is suspended'])('is not retried while another job with it %s', (what) => {
    const bench = failImport(new FlowBench(), 1, lock)
    bench.enqueue({ id: 2, ...lock })
    bench.begin()
    if (what === 'is suspended') split(bench, 2, { id: 12, queue: 'r' })
    expect(bench.retry(1)).toMatch(inUseBy(2))
    expect(bench.retry(11)).toMatch(inUseBy(2))
    expect(giveTime(bench, 1)).toMatch(inUseBy(2))
    retryAll(bench)
    expect(bench.finish()).toEqual([1, 11])
    bench.retry(1)
    expect(rounds(bench)).toEqual([[11], [1]])
  })

  test('is retried before a newer dead flow, which a filter leaves dead', () => {
    const bench = failImport(failImport(new FlowBench(), 1, lock), 2, lock)
    retryAll(bench)
    expect(rounds(bench)).toEqual([[11], [1]])
    retryAll(bench)
    expect(rounds(bench)).toEqual([[12], [2]])
  })
})

test('a new leader refuses the retry while a worker of the last one may have the key', () => {
  const bench = failImport(new FlowBench(), 1)
  bench.enqueue({ id: 2, ...ACME })
  bench.begin()
  bench.restart()
  expect(bench.retry(1)).toMatch(inUseBy(2))
})

test('a job that has not started does not keep a flow from being retried', () => {
  const bench = failImport(new FlowBench(), 1)
  bench.restart()
  bench.enqueue({ id: 2, ...ACME, delay: 100 })
  bench.retry(1)
  expect(rounds(bench)).toEqual([[11], [1], [2]])
})

test('a move out of a dead-letter queue retries only one of two flows with a key', () => {
  const bench = failImport(failImport(new FlowBench(), 1), 2)
  const group = groupOfQueue('dead')
  bench.add(...[21, 22].map((id) => queueJob(id, { group, topic: jobTopicOf(group, {}) })))
  let routed = 0
  const route = () => ({ queue: 'q', headers: {}, originalId: idOf(1 + (routed++ % 2)) })
  const request = { principal: OPERATOR, group, countMax: 2, route, labelsAfter: () => ({}) }
  expect(bench.ask<number>(({ jobMoves }, reply) => jobMoves.move(request, reply))).toEqual([1])
  expect([rounds(bench), stagesOf(bench, 2, 12, 22)]).toEqual([
    [[11], [1]],
    ['dead', 'dead', 'queued'],
  ])
})

test('a redrive by offset treats an exclusive job without children as a flow', () => {
  const bench = new FlowBench()
  bench.enqueue({ id: 1, ...ACME })
  bench.begin()
  bench.suspend(1, [])
  bench.begin(200)
  const { offset } = bench.running.get(1)!
  bench.end(1, 'dead')
  expect(bench.engine.listing.flowJobsAmong(QUEUE, [offset])).toEqual(new Map([[offset, idOf(1)]]))
})

test('two dead flows with one key may share their dead child', () => {
  const bench = failImport(new FlowBench(), 1)
  bench.enqueue({ id: 2, ...ACME })
  bench.begin()
  bench.sendSuspend([{ id: 2, after: [11], onChildFailure: 'fail' }])()
  bench.begin(200)
  expect([bench.retry(2), rounds(bench)]).toEqual([undefined, [[11], [2]]])
})

test('a large retry leaves a flow dead whose key is taken between two of its steps', () => {
  const bench = failImport(new FlowBench(), 1)
  const ids = Array.from({ length: 3 * JOBS_CHANGED_AT_ONCE }, (_, i) => 100 + i)
  bench.enqueue(...ids.map((id) => ({ id, queue: 'r' as const })))
  while (bench.begin().length > 0) {
    bench.settle(2, [...bench.running.values()], 'dead')
    bench.credit(2, bench.running.size)
    bench.running.clear()
  }
  bench.add(queueJob(5, { after: [...ids, 1], onChildFailure: 'fail' }))
  bench.begin(200)
  bench.engine.command(bench.nowMs, ({ jobCommands }) => jobCommands.retry(OPERATOR, address(5), () => {}))
  for (let left = 9; left > 0 && stagesOf(bench, 100)[0] === 'dead'; left--) {
    bench.wake()
    bench.commit(bench.log.length)
  }
  expect(stagesOf(bench, 100, ids.at(-1)!)).toEqual(['queued', 'dead'])
  bench.enqueue({ id: 2, ...ACME })
  expect([bench.begin().includes(2), stagesOf(bench, ids.at(-1)!, 11, 1)]).toEqual([true, ['queued', 'dead', 'dead']])
})

test('a dead parent frees its key when it is removed, although its retried child runs', () => {
  const bench = failImport(new FlowBench(), 1)
  bench.retry(11)
  bench.enqueue({ id: 2, ...ACME })
  expect(bench.begin()).toEqual([11])
  bench.ask(({ jobCommands }, reply) => jobCommands.remove(OPERATOR, address(1), reply))
  expect(bench.begin()).toEqual([2])
})

test('a dead parent keeps its key until the last of its retried children has ended', () => {
  const bench = new FlowBench()
  bench.enqueue({ id: 1, ...ACME })
  bench.begin()
  split(bench, 1, { id: 11, queue: 'r' }, { id: 12, queue: 'r' })
  for (const id of bench.begin()) bench.end(id, 'dead')
  bench.begin(200)
  for (const id of [11, 12]) bench.retry(id)
  bench.enqueue({ id: 2, ...ACME })
  expect(bench.begin()).toEqual([11, 12])
  bench.end(11)
  expect(bench.begin()).toEqual([])
  bench.end(12, 'dead')
  expect(bench.begin()).toEqual([2])
})

test('a dead parent keeps its key only while its flow needs no operator', () => {
  const bench = new FlowBench()
  bench.enqueue({ id: 1, ...ACME })
  bench.begin()
  const children: FlowJob[] = [{ id: 11 }, { id: 12 }, { id: 13, after: [12] }]
  expect(bench.sendSuspend([{ id: 1, after: [11, 13], onChildFailure: 'fail' }], children)()).toBeUndefined()
  for (const id of bench.begin()) bench.end(id, 'dead')
  bench.begin(200)
  bench.retry(12)
  bench.enqueue({ id: 2, ...ACME })
  expect(bench.begin()).toEqual([12])
  bench.end(12, 'dead')
  expect(rounds(bench)).toEqual([[2]])
  bench.ask(({ jobCommands }, reply) => jobCommands.remove(OPERATOR, address(12), reply))
  bench.enqueue({ id: 3, ...ACME })
  expect(rounds(bench)).toEqual([[13], [3]])
})

describe('an exclusive job below the retried one', () => {
  /** The job 1 has died of the imports with these ids. */
  function failedBatch(lock: Lock, ...ids: number[]): FlowBench {
    const bench = new FlowBench()
    bench.enqueue({ id: 1, ...lock })
    bench.begin()
    split(bench, 1, ...ids.map((id) => ({ id, ...ACME })))
    for (const id of ids) {
      bench.begin(200)
      split(bench, id, { id: id + 10, ...ACME })
      bench.begin()
      bench.end(id + 10, 'dead')
    }
    bench.begin(200)
    return bench
  }

  test.for([{}, ACME])('has its key again, and lends it to its child; the root has %o', (lock) => {
    const bench = failedBatch(lock, 2)
    bench.retry(1)
    bench.enqueue({ id: 9, ...ACME })
    expect(rounds(bench)).toEqual(lock === ACME ? [[12], [2], [1], [9]] : [[12], [2], [1, 9]])
  })

  test('keeps the key from the other children of a root that has it too', () => {
    const bench = new FlowBench()
    bench.enqueue({ id: 1, ...ACME })
    bench.begin()
    split(bench, 1, { id: 2, ...ACME }, { id: 3, ...ACME })
    bench.begin()
    split(bench, 2, { id: 12, ...ACME })
    for (const id of [12, 3]) {
      bench.begin(200)
      bench.end(id, 'dead')
    }
    bench.begin(200)
    bench.retry(1)
    expect(rounds(bench)).toEqual([[12], [2], [3], [1]])
  })

  test.for(['starts over', 'is completed'])('lets a dead root free its key when it %s without its child', (what) => {
    const bench = new FlowBench()
    bench.enqueue({ id: 1, ...ACME })
    bench.begin()
    split(bench, 1, { id: 2 })
    bench.begin()
    split(bench, 2, { id: 12, queue: 'r' })
    bench.begin()
    bench.end(12, 'dead')
    bench.begin(200)
    bench.retry(what === 'starts over' ? 12 : 2)
    bench.enqueue({ id: 9, ...ACME })
    expect(bench.begin()).toEqual([12])
    if (what === 'starts over') {
      bench.retry(2, true)
      expect(bench.begin(200)).toEqual([2])
      bench.end(2)
    } else bench.complete(2)
    expect(bench.begin(200)).toEqual([9])
  })

  test('claims no key for a retry that is refused', () => {
    const bench = failImport(failedBatch({}, 2, 3), 4)
    const change = { ...ALL_JOBS, action: 'retry', ids: [idOf(1), idOf(4)], after: null } as const
    bench.ask(({ jobCommands }, reply) => jobCommands.changeAll(OPERATOR, QUEUE, change, reply))
    expect(rounds(bench)).toEqual([[14], [4]])
  })

  test('keeps the whole flow dead while its key is in use', () => {
    const bench = failedBatch({}, 2)
    bench.enqueue({ id: 9, ...ACME })
    bench.begin()
    expect(bench.retry(1)).toMatch(inUseBy(9))
    expect(stagesOf(bench, 1, 2, 12)).toEqual(['dead', 'dead', 'dead'])
  })

  test('does not start over while the key of its dead parent is in use', () => {
    const bench = failedBatch(ACME, 2)
    bench.enqueue({ id: 9, ...ACME })
    bench.begin()
    expect(bench.retry(2, true)).toMatch(inUseBy(9))
  })

  test('is not retried together with a sibling that has its key', () => {
    const bench = failedBatch({}, 2, 3)
    expect(bench.retry(1)).toMatch('two exclusive jobs of its flow need the same key or unique name')
    retryAll(bench)
    expect(rounds(bench)).toEqual([[12], [2]])
    bench.retry(1)
    expect(rounds(bench)).toEqual([[13], [3], [1]])
  })
})

test('a retry that would close a cycle of keys is refused until the other flow has finished', () => {
  const bench = new FlowBench()
  bench.enqueue({ id: 1, key: 'ann' })
  bench.begin()
  split(bench, 1, { id: 11, key: 'bob' })
  bench.begin()
  bench.end(11, 'dead')
  bench.enqueue({ id: 2, key: 'bob' })
  bench.begin(200)
  split(bench, 2, { id: 12, key: 'ann', delay: 1_000 })
  expect(bench.retry(1)).toMatch(new RegExp(`would wait for each other.*\\(${idOf(2)}\\)`))
  expect(bench.finish()).toEqual([1, 11])
  bench.retry(1)
  expect(bench.finish()).toEqual([])
})

test('the part of a snapshot that 0.13.0 reads has no locks of a dead job', () => {
  const { state } = failImport(new FlowBench(), 1)
  const part = state.jobs.snapshot.find(({ kind }) => kind === JOB_SUSPENSIONS_KIND)!
  const [row] = (part.entries as () => Iterable<unknown>)()
  expect((row as number[]).slice(2)).toEqual([-1, -1])
})
