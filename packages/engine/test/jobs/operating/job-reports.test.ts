import { isControl } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { resultsIn } from '../../../src/job-table/job-results.js'
import { storedRecord } from '../../../src/records/stored-record.js'
import { restoredFrom } from '../../support/engine-bench.js'
import { CALLER } from '../../support/job-bench.js'
import { JOB_IN, jobsInEveryState, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

test('a job shows its worker, start, error and canceller, also after a restart from a cleaned log and a snapshot', () => {
  const bench = jobsInEveryState()
  const startedMs = bench.nowMs - 10
  const all = () =>
    Object.values(JOB_IN).map((number) => {
      const { message, ...job } = bench.get(number)
      return { ...job, value: storedRecord(message!, 0).value }
    })
  const ran = { worker: 'c1', startedMs, cancelledBy: null, mayChange: true }
  const unstarted = { worker: null, startedMs: null, cancelledBy: null, name: null }
  const before = all()
  expect(before).toMatchObject([
    { ...ran, name: 'name 1', job: { error: null, code: null, atMs: startedMs } },
    { ...ran, job: { error: 'down for good', code: 'E_DOWN', atMs: startedMs } },
    { ...ran, job: { error: 'down for now', code: 'E_DOWN', atMs: startedMs + 60_000 } },
    { ...ran, startedMs: bench.nowMs, job: { error: 'down once', code: null, attempt: 2 } },
    unstarted,
    { ...unstarted, job: { atMs: bench.nowMs + 60_000 } },
    { ...unstarted, cancelledBy: expect.stringContaining('caller') },
    { ...unstarted, job: { children: 1 } },
  ])
  const rows = [...bench.state.jobs.values()]
  expect([...restoredFrom(bench.state.entries(bench.highWatermark)).jobs.values()]).toEqual(rows)
  bench.takeSnapshot()
  bench.clean()
  bench.crash()
  expect(all()).toEqual(before)
})

test('a job whose records the log has lost says so, and a dead one still has its error', () => {
  const bench = jobsInEveryState()
  bench.clean(() => true)
  const lost = { result: null, code: 'OFFSET_OUT_OF_RANGE', error: 'its result is no longer in the log' }
  expect(bench.get(JOB_IN.done)).toMatchObject({ message: null, job: lost })
  expect(bench.get(JOB_IN.dead).job).toMatchObject({ error: 'down for good', code: 'E_DOWN' })
})

test('a worker that reports no starts has started each job when it got it', () => {
  const bench = new QueueBench()
  bench.join(1, QUEUE, { settings: {} })
  for (const number of [1, 2]) {
    bench.add(queueJob(number))
    const run = { worker: 'c1', startedMs: bench.nowMs }
    bench.pass(20)
    expect(bench.get(number)).toMatchObject(run)
    bench.settle(1, bench.takeHanded(1))
    expect(bench.get(number)).toMatchObject(run)
  }
})

test('the wait of a job is measured until its first start, and each of its runs by itself', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1), queueJob(2, { delay: 60_000 }))
  bench.cancel(2)
  const run = (ms: number, outcome: 'returned' | 'retry' | 'dead' | 'done') => {
    const handed = bench.takeHanded(1)
    bench.pass(5)
    bench.sendBegin(1, handed)
    bench.pass(ms)
    bench.settle(1, handed, outcome, { delayMs: 0 })
  }
  run(10, 'returned')
  run(20, 'retry')
  run(30, 'dead')
  bench.change('retry', 1)
  run(40, 'done')
  expect(bench.measures.join(', ')).toBe(
    'added 1, added 1, cancelled 1, waited 5, ran 10, ran 20, ran 30, dead 1, waited 5, ran 40, done 1',
  )
})

test('the progress of more jobs than one record holds is stored with their ends', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(...Array.from({ length: 501 }, (_, i) => queueJob(i + 1)))
  const handed = bench.takeHanded(1)
  for (const job of handed) bench.sendProgress(1, job, 'half')
  bench.settle(1, handed)
  bench.crash()
  expect([1, 501].map((number) => bench.get(number).job.progress?.byteLength)).toEqual([4, 4])
})

test('an erasure finds the result of a delayed job by either of its offsets', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1, { delay: 100 }), queueJob(2))
  bench.pass(100)
  for (const job of bench.takeHanded(1)) bench.sendDone(1, job, job.text)
  bench.commitAll()
  const [job] = bench.state.jobs.values()
  const { offset } = bench.stored(`$results/${QUEUE}`).find(({ text }) => text === 'job 1')!
  for (const meant of [job!.rowId, job!.offset])
    expect(bench.log.filter(isControl).flatMap((batch) => resultsIn(batch, (at) => at === meant))).toEqual([offset])
})

test("a status has only the progress that the running attempt's worker has told", () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1))
  const run = (text?: string) => {
    const handed = bench.takeHanded(1)
    bench.sendBegin(1, handed)
    bench.sendProgress(text === undefined ? CALLER : 1, handed[0]!, text ?? 'of a stranger')
    return handed
  }
  bench.settle(1, run('half'), 'retry', { reason: 'no', delayMs: 0 })
  expect(bench.status(1)).toBe('retrying: no')
  bench.settle(1, run(), 'dead', { reason: 'no' })
  bench.change('retry', 1)
  run()
  expect(bench.status(1)).toBe('inWork')
})
