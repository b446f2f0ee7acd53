import { FEATURE_LEVEL_DROPPED_CHILDREN, groupOfQueue, jobTopicOf, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { allowAll } from '../../../src/access/authorizer.js'
import { Principal } from '../../../src/access/principal.js'
import { JobEffect } from '../../../src/jobs/operating/job-effect.js'
import type { ChangedJobs } from '../../../src/jobs/operating/job-filter.js'
import { JOBS_CHANGED_AT_ONCE } from '../../../src/limits.js'
import { CALLER, idOf, type NewJob, numberOf } from '../../support/job-bench.js'
import { ALL_JOBS, OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const PAGES = groupOfQueue('pages')

const page = (number: number, more: Partial<NewJob> = {}) =>
  queueJob(number, { group: PAGES, topic: jobTopicOf(PAGES, {}), ...more })
const failing = (...after: number[]) => ({ after, onChildFailure: 'fail' }) as const
const range = (from: number, count: number) => Array.from({ length: count }, (_, i) => from + i)

function statesOf({ state: { jobs } }: QueueBench, ...numbers: number[]) {
  return numbers.map((number) => jobs.get(jobs.rowIdOf(idOf(number)) ?? -1)?.stage)
}

function countOf({ state: { jobs } }: QueueBench, stage: string): number {
  return [...jobs.values()].filter((job) => job.stage === stage).length
}

/** A worker ends all jobs of a queue that can run, and leaves. @returns their numbers */
function workOff(bench: QueueBench, group: string, dies: (number: number) => boolean = () => false): number[] {
  const ran: number[] = []
  bench.work(1, { settings: {}, messages: 0 }, group)
  for (let credit = 500; credit > 0;) {
    bench.credit(1, credit)
    bench.pass(100)
    const handed = bench.takeHanded(1)
    for (const [outcome, some] of Map.groupBy(handed, (each) => (dies(numberOf(each)) ? 'dead' : 'done')))
      bench.settle(1, some, outcome, { reason: 'down' })
    ran.push(...handed.map(numberOf))
    credit = handed.length
  }
  bench.leave(1)
  return ran
}

/** The job 5 has died of the page 4, which has died of the page 1, and of the page 2. The page 3 is done. */
function failedFlow(first: Partial<NewJob> = {}, init: ConstructorParameters<typeof QueueBench>[0] = {}): QueueBench {
  const bench = new QueueBench(init)
  bench.add(page(1, first), page(2), page(3), page(4, failing(1, 3)), queueJob(5, failing(4, 2)))
  workOff(bench, PAGES, (number) => number < 3)
  expect(statesOf(bench, 1, 2, 3, 4, 5)).toEqual(['dead', 'dead', 'done', 'dead', 'dead'])
  return bench
}

function changePage(bench: QueueBench, action: 'retry' | 'remove', number: number): void {
  const address = { group: PAGES, id: idOf(number), name: null }
  bench.ask(({ jobCommands }, reply) => jobCommands[action](OPERATOR, address, reply))
}

function retryAll(bench: QueueBench, group: string | undefined, isDry: boolean, user = OPERATOR) {
  const effect = new JobEffect(user, isDry)
  let [count, after] = [0, null as number | null]
  do {
    const change = { ...ALL_JOBS, action: 'retry', after, effect } as const
    const step = bench.ask(({ jobCommands }, reply) => jobCommands.changeAll(user, group, change, reply))
    count += (step[0] as ChangedJobs).count
    after = (step[0] as ChangedJobs).next
  } while (after !== null)
  return { count, effect: effect.consequences.map((each) => `${each.count} ${each.fate} in ${each.group}`).sort() }
}

test('a retry takes the dead children along, at any depth and in any queue, and no done one', () => {
  const bench = failedFlow()
  expect(bench.change('retry', 5)).toEqual([{ count: 1, next: null }])
  expect([workOff(bench, PAGES), workOff(bench, QUEUE)]).toEqual([[1, 2, 4], [5]])
})

test('a retry reaches a dead job through a child that waits for it', () => {
  const bench = new QueueBench()
  bench.add(page(1), page(2), page(3, { after: [1], onChildFailure: 'wait' }), queueJob(4, failing(2, 3)))
  workOff(bench, PAGES, () => true)
  bench.change('retry', 4)
  expect([workOff(bench, PAGES), workOff(bench, QUEUE)]).toEqual([[1, 2, 3], [4]])
})

test("a retry leaves the dead children of a parent with 'run' alone", () => {
  const bench = new QueueBench()
  bench.add(page(1), queueJob(2, { after: [1] }))
  for (const group of [PAGES, QUEUE]) workOff(bench, group, () => true)
  bench.change('retry', 2)
  expect(statesOf(bench, 1, 2)).toEqual(['dead', 'queued'])
})

test.each([
  [QUEUE, 1],
  [undefined, 4],
])('a retry of all jobs of %s and its dry run count each job once, also in pages', (group, count) => {
  const bench = failedFlow({}, { groupMessagesPerTurn: 1 })
  const expected = { count, effect: [`1 queued in ${QUEUE}`, `3 queued in ${PAGES}`] }
  expect([retryAll(bench, group, true), countOf(bench, 'dead')]).toEqual([expected, 4])
  expect([retryAll(bench, group, false), countOf(bench, 'dead')]).toEqual([expected, 0])
})

test('the dry run of a cancellation says whether a parent fails now, or after its other children', () => {
  const bench = new QueueBench()
  bench.add(page(1), page(2), page(3, { after: [1, 2], onChildFailure: 'wait' }), queueJob(4, failing(1, 3)))
  const fateAfter = (...numbers: number[]) => {
    const effect = new JobEffect(OPERATOR, true)
    const change = { ...ALL_JOBS, action: 'cancel', ids: numbers.map(idOf), effect } as const
    bench.ask(({ jobCommands }, reply) => jobCommands.changeAll(OPERATOR, PAGES, change, reply))
    return effect.consequences.flatMap(({ group, fate, reason }) => (group === QUEUE ? `${fate}: ${reason}` : []))
  }
  expect([fateAfter(1), fateAfter(2), fateAfter(1, 2)]).toEqual([
    ['stopped: it fails when its other children have finished'],
    [],
    ['failed: a child will not finish'],
  ])
})

describe('a retry is refused as a whole', () => {
  const refusal = (code: string, text: string) => [{ code, message: expect.stringContaining(text) }]

  test('if the ttlMs of a descendant has passed', () => {
    const bench = failedFlow({ ttlMs: 5_000 })
    bench.pass(5_000)
    const text = `the job ${idOf(1)} of its flow cannot be retried: the ttlMs`
    expect(bench.change('retry', 5)).toMatchObject(refusal('WRONG_JOB_STATE', text))
    expect([retryAll(bench, QUEUE, false), countOf(bench, 'dead')]).toEqual([
      { count: 0, effect: [`1 kept in ${QUEUE}`] },
      4,
    ])
  })

  test('if a descendant is cancelled, until that is removed', () => {
    const bench = failedFlow()
    changePage(bench, 'retry', 1)
    bench.cancel(1)
    expect(bench.change('retry', 5)).toMatchObject(refusal('WRONG_JOB_STATE', 'it is cancelled; remove it'))
    expect(countOf(bench, 'dead')).toBe(3)
    changePage(bench, 'remove', 1)
    bench.change('retry', 5)
    expect(workOff(bench, PAGES).sort()).toEqual([2, 4])
  })

  test('if the user may not change a descendant, which is not named', () => {
    const bench = failedFlow()
    const user = new Principal(allowAll, { user: 'ann' })
    user.mayManage = ([topic]) => !topic!.startsWith(PAGES)
    user.maySee = (topic) => !topic.startsWith(PAGES)
    expect(bench.change('retry', 5, user)).toMatchObject(refusal('NOT_AUTHORIZED', 'a job of its flow cannot'))
    expect([retryAll(bench, undefined, false, user).count, countOf(bench, 'dead')]).toEqual([0, 4])
  })
})

test('a new leader finishes the resent retry of a large flow, and a second resend changes nothing', () => {
  const bench = new QueueBench()
  const numbers = range(2, 2.5 * JOBS_CHANGED_AT_ONCE)
  bench.add(...numbers.map((number) => page(number)), queueJob(1, failing(...numbers)))
  workOff(bench, PAGES, () => true)
  const [requestId, sentMs] = [bench.requestId(), bench.nowMs]
  const send = () => {
    const call = { caller: 1, number: requestId, floor: requestId, heldMs: bench.nowMs - sentMs }
    const retry = { action: 'retry', group: QUEUE, id: idOf(1), selection: null, settings: null } as const
    bench.packet(CALLER, { type: PacketType.QUEUEREQ, requestId, call, ...retry })
  }
  send()
  while (countOf(bench, 'queued') === 0) bench.commit(bench.log.length)
  bench.crash()
  expect([statesOf(bench, 1), countOf(bench, 'queued')]).toEqual([['dead'], JOBS_CHANGED_AT_ONCE])
  for (const dies of [true, false]) {
    bench.pass(120_000)
    send()
    expect(bench.answerTo(requestId)).toMatchObject({ type: PacketType.QUEUERESP })
    expect(workOff(bench, PAGES, () => dies)).toHaveLength(dies ? numbers.length : 0)
  }
})

test.each(['retried', 'deleted'])('the retry of a large flow skips children that are %s meanwhile', (change) => {
  const bench = new QueueBench()
  const numbers = range(2, 3 * JOBS_CHANGED_AT_ONCE)
  bench.add(...numbers.map((number) => page(number)), queueJob(1, failing(...numbers)))
  workOff(bench, PAGES, () => true)
  const parent = { group: QUEUE, id: idOf(1), name: null }
  bench.engine.command(bench.nowMs, ({ jobCommands }) => jobCommands.retry(OPERATOR, parent, () => {}))
  if (change === 'retried') changePage(bench, 'retry', numbers.at(-1)!)
  else bench.command(({ groups }, nowMs) => groups.remove(PAGES, nowMs))
  const ran = [workOff(bench, PAGES).length, workOff(bench, QUEUE)]
  expect(ran).toEqual(change === 'retried' ? [numbers.length, [1]] : [0, []])
})

test('a move out of a dead-letter queue retries the flow of its original, or is refused', () => {
  const bench = failedFlow()
  const group = groupOfQueue('dead')
  bench.add(queueJob(6, { group, topic: jobTopicOf(group, {}) }))
  const route = () => ({ queue: 'q', headers: {}, originalId: idOf(5) })
  const move = (principal: Principal) =>
    bench.ask<number>(({ jobMoves }, reply) =>
      jobMoves.move({ principal, group, countMax: 1, route, labelsAfter: () => ({}) }, reply),
    )
  const user = new Principal(allowAll, { user: 'ann' })
  user.mayManage = ([topic]) => !topic!.startsWith(PAGES)
  expect([move(user), statesOf(bench, 6)]).toMatchObject([[{ code: 'NOT_AUTHORIZED' }], ['queued']])
  expect(move(OPERATOR)).toEqual([1])
  expect([workOff(bench, PAGES), workOff(bench, QUEUE)]).toEqual([[1, 2, 4], [5]])
})

describe('the done children of a dead parent', () => {
  /** Runs a flow of 20 pages, whose first one dies. */
  function importInto(bench: QueueBench, parent: number) {
    const numbers = range(parent + 1, 20)
    const answer = bench.add(...numbers.map((number) => page(number)), queueJob(parent, failing(...numbers)))
    workOff(bench, PAGES, (number) => number === parent + 1)
    bench.pass(2_000)
    return answer?.type === PacketType.ERROR ? answer.code : statesOf(bench, parent)[0]
  }
  const importsInto = (bench: QueueBench) => range(1, 8).map((round) => importInto(bench, 100 * round))

  test.each([false, true])('go when the table is full, the oldest first; with a snapshot: %s', (snaps) => {
    const bench = new QueueBench({ jobsMax: 100 })
    expect(new Set(importsInto(bench))).toEqual(new Set(['dead']))
    expect(bench.state.jobs.count).toBeLessThanOrEqual(100)
    if (snaps) bench.takeSnapshot()
    bench.crash()
    bench.pass(120_000)
    expect(bench.change('retry', 100)).toMatchObject([{ message: expect.stringContaining('Repeat') }])
    bench.change('retry', 800)
    expect([statesOf(bench, 101), workOff(bench, PAGES), workOff(bench, QUEUE)]).toEqual([['dead'], [801], [800]])
    expect(bench.engine.command(bench.nowMs, ({ verify }) => verify(bench.nowMs))).toEqual([])
  })

  test('are never missed by a parent, however it is opened again', () => {
    const bench = new QueueBench({ jobsMax: 100 })
    importsInto(bench)
    changePage(bench, 'retry', 101)
    expect(workOff(bench, PAGES)).toEqual([101])
    expect(bench.update(100, { delay: 0 })).toMatchObject([{ message: expect.stringContaining('Repeat') }])
    const { offset } = bench.get(100).job
    bench.command(({ groups }, nowMs) => groups.redrive(QUEUE, [offset], nowMs))
    expect([workOff(bench, QUEUE), bench.status(100)]).toEqual([[], expect.stringMatching(/^dead: .*Repeat/)])
  })

  test('stay while an open parent needs one of them, and no longer', () => {
    const bench = new QueueBench({ jobsMax: 100 })
    importInto(bench, 50)
    bench.add(queueJob(1, { after: range(52, 19), delay: 3_600_000 }))
    importsInto(bench)
    expect(new Set(statesOf(bench, ...range(52, 19)))).toEqual(new Set(['done']))
    bench.cancel(1)
    importInto(bench, 900)
    expect(statesOf(bench, 52)).toEqual([undefined])
  })

  test('go also if the table was full before their parent died', () => {
    const bench = new QueueBench({ jobsMax: 100 })
    bench.add(page(2), page(3, { delay: 3_600_000 }), queueJob(1, failing(2, 3)))
    importsInto(bench)
    expect(statesOf(bench, 1, 2)).toEqual(['blocked', 'done'])
    bench.cancel(3)
    importInto(bench, 900)
    expect(statesOf(bench, 1, 2)).toEqual(['dead', undefined])
  })

  test('leave no more room to the children of open parents than the table has', () => {
    const bench = new QueueBench({ jobsMax: 100 })
    importsInto(bench)
    for (const parent of range(10, 8).map((round) => 100 * round)) {
      const after = range(parent + 1, 20)
      bench.add(...after.map((number) => page(number)), queueJob(parent, { after, delay: 3_600_000 }))
      workOff(bench, PAGES)
      bench.pass(2_000)
    }
    // Half of the table is left to the ended jobs of other queues.
    expect(countOf(bench, 'delayed')).toBe(2)
  })

  test('stay while a broker of the cluster would run the parent without them', () => {
    let level = FEATURE_LEVEL_DROPPED_CHILDREN - 1
    const bench = new QueueBench({ jobsMax: 100, readableLevel: () => ({ level, reason: 'b is old' }) })
    expect(importsInto(bench)).toContain('LIMIT_EXCEEDED')
    expect(statesOf(bench, 102)).toEqual(['done'])
    level++
    bench.pass(60_000)
    expect([importInto(bench, 900), importInto(bench, 1_000), ...statesOf(bench, 102)]).toEqual([
      'dead',
      'dead',
      undefined,
    ])
  })
})
