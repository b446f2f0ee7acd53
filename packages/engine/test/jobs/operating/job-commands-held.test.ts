import { describe, expect, test } from 'vitest'
import { FETCHED_WAIT_MS, JOB_CHECK_MS } from '../../../src/limits.js'
import { JOB_IN, jobsInEveryState, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

describe.for([
  ['queued', 'one'],
  ['queued', 'all'],
  ['retrying', 'one'],
  ['retrying', 'all'],
] as const)('a %s job that a worker has fetched, and a removal of %s', ([state, scope]) => {
  const untouched = [scope === 'one' ? { code: 'WRONG_JOB_STATE' } : { count: 0 }]

  function fetched() {
    const bench = new QueueBench({ groupReturnMs: 2_000 })
    bench.work(1, { settings: {}, messages: state === 'queued' ? 1 : 2 }, QUEUE)
    bench.add(queueJob(1))
    if (state === 'retrying') bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 0 })
    const remove = () => (scope === 'one' ? bench.change('remove', 1) : bench.changeAll('remove', state))
    return { bench, remove, held: bench.takeHanded(1) }
  }

  test('it is removed when the worker releases it', () => {
    const { bench, remove, held } = fetched()
    const answers = remove()
    expect(answers).toEqual([])
    bench.settle(1, held, 'returned')
    bench.pass(JOB_CHECK_MS)
    expect([answers, bench.status(1)]).toMatchObject([[{ count: 1 }], 'NO_SUCH_JOB'])
  })

  test('other changes do not wait for it', () => {
    const { bench } = fetched()
    expect([...bench.changeAll('remove', 'done'), ...bench.changeAll('runNow')]).toMatchObject([
      { count: 0 },
      { count: 0 },
    ])
  })

  test('no other worker gets it meanwhile', () => {
    const { bench, remove, held } = fetched()
    bench.work(2, { settings: {}, messages: 1 }, QUEUE)
    const answers = remove()
    bench.settle(1, held, 'returned')
    bench.pass(JOB_CHECK_MS)
    expect([answers, bench.takeHanded(2)]).toMatchObject([[{ count: 1 }], []])
  })

  test('it runs again if it was started and has failed, once the removal has ended', () => {
    const { bench, remove, held } = fetched()
    bench.work(2, { settings: {}, messages: 1 }, QUEUE)
    const answers = remove()
    bench.sendBegin(1, held)
    bench.pass(JOB_CHECK_MS)
    bench.settle(1, held, 'retry', { delayMs: 0 })
    expect([answers, bench.takeHanded(2).length]).toMatchObject([untouched, 1])
  })

  test('it is cancelled in a silent worker, and the caller learns that it may have run', () => {
    const { bench, remove, held } = fetched()
    const answers = remove()
    bench.pass(FETCHED_WAIT_MS + JOB_CHECK_MS)
    expect([answers, bench.status(1)]).toMatchObject([[{ code: 'OUTCOME_UNKNOWN' }], 'NO_SUCH_JOB'])
    bench.work(2, { settings: {}, messages: 1 }, QUEUE)
    bench.settle(1, held, 'returned')
    expect(bench.takeHanded(2)).toEqual([])
  })

  test('a new leader waits for the worker, which has started it', () => {
    const { bench, remove, held } = fetched()
    bench.crash()
    const answers = remove()
    expect(answers).toEqual([])
    bench.work(1, { settings: {}, messages: 0, claims: held }, QUEUE)
    bench.sendBegin(1, held)
    bench.pass(2_000)
    expect([answers, bench.get(1).job.state]).toMatchObject([untouched, 'inWork'])
  })
})

test('a removal of all leaves a cancelled job whose handler still runs', () => {
  const bench = jobsInEveryState()
  bench.cancel(JOB_IN.inWork)
  expect(bench.changeAll('remove', 'cancelled')).toEqual([{ count: 1, next: null }])
  expect(bench.get(JOB_IN.inWork).job.state).toBe('cancelled')
})

test('a retry leaves a dead job whose letter is discarded', () => {
  const bench = jobsInEveryState()
  const { offset } = bench.get(JOB_IN.dead).job
  bench.command(({ groups }, nowMs) => groups.discard(QUEUE, [offset], nowMs))
  expect(bench.changeAll('retry')).toEqual([{ count: 0, next: null }])
  expect(String(bench.change('retry', JOB_IN.dead))).toContain('the dead job was discarded')
})

test('the deletion of a queue ends a job whose worker is away', () => {
  const bench = jobsInEveryState()
  bench.lose(1)
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  expect(bench.status(JOB_IN.inWork)).toBe('cancelled: its group was deleted')
})

test('the deletion of a topic ends its running and its delayed jobs', () => {
  const bench = new QueueBench()
  bench.work(1)
  bench.add({ number: 1 }, { number: 2, delay: 60_000 })
  bench.sendBegin(1, bench.takeHanded(1), 'stored')
  bench.commitAll()
  bench.command(({ policies }, nowMs) => policies.deleteTopic('jobs/a', nowMs))
  bench.pass(JOB_CHECK_MS)
  for (const number of [1, 2]) expect(bench.status(number)).toBe('cancelled: its topic was deleted')
})
