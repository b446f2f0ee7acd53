import { isControl } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { resultsIn } from '../../src/job-table/job-results.js'
import { ATTEMPTS_MAX, type FailedAttempt } from '../../src/state/groups/failed-attempts.js'
import { jobsInSnapshot } from '../../src/state/retention/snapshot-jobs.js'
import { QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'

function failing(attempts: number) {
  const bench = new QueueBench()
  bench.work(1, { settings: { maxAttempts: 100 }, messages: attempts }, QUEUE)
  bench.add(queueJob(1))
  bench.state.groups.get(QUEUE)!.failed.messagesMax = 0
  for (let attempt = 1; attempt <= attempts; attempt++) {
    const details = { code: `E${attempt}`, causes: null, stack: `stack ${attempt}` }
    bench.settle(1, bench.takeHanded(1), 'retry', { reason: `down ${attempt}`, details, delayMs: 0 })
  }
  return { bench, offset: bench.get(1).job.offset }
}

test('a job keeps its last attempts with their stacks, although its group has forgotten them', () => {
  const { bench, offset } = failing(ATTEMPTS_MAX + 2)
  const [failed] = bench.ask<FailedAttempt[]>(({ jobQueries }, reply) => jobQueries.failuresOf(QUEUE, offset, reply))
  expect(failed).toMatchObject(
    Array.from({ length: ATTEMPTS_MAX }, (_, i) => ({ attempt: i + 3, details: { stack: `stack ${i + 3}` } })),
  )
  expect(bench.get(1).job).toMatchObject({ state: 'retrying', error: 'down 22', code: 'E22' })
  expect([...bench.state.jobs.pinnedOffsets()]).toHaveLength(1 + ATTEMPTS_MAX)
  bench.change('remove', 1)
  expect([[...bench.state.jobs.pinnedOffsets()], bench.state.jobs.kept.extraBytes]).toEqual([[], 0])
})

test('an erasure finds the failed attempts in the table, in the log and in a snapshot', () => {
  const { bench, offset } = failing(2)
  const offsets = bench.engine.listing.outcomesOf(offset).filter(Boolean)
  const inLog = (meant: number) =>
    bench.log.filter(isControl).flatMap((batch) => resultsIn(batch, (at) => at === meant))
  const [job] = [...jobsInSnapshot([...bench.state.entries(bench.highWatermark)], [])].flat()
  expect(offsets).toHaveLength(2)
  expect([inLog(offset), job!.extraOffsets, inLog(0)]).toEqual([offsets, offsets, []])
})

test('many long failures at once are stored in several units', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 600 }, QUEUE)
  bench.add(...Array.from({ length: 600 }, (_, i) => queueJob(i + 1)))
  const details = { code: null, causes: null, stack: 'x'.repeat(4_000) }
  bench.settle(1, bench.takeHanded(1), 'retry', { reason: 'down', details, delayMs: 60_000 })
  bench.pass(10)
  expect(Math.max(...bench.log.map(({ byteLength }) => byteLength))).toBeLessThan(1_100_000)
  expect(bench.state.jobs.resultsIn(0, bench.highWatermark)).toBe(600)
})

test('an attempt whose worker does not return to the next leader is kept, with that worker', () => {
  const { bench, offset } = failing(0)
  bench.credit(1, 1)
  bench.commitAll()
  bench.sendBegin(1, bench.takeHanded(1), 'stored')
  bench.commitAll()
  const clientId = bench.get(1).worker
  bench.crash()
  for (let step = 0; step < 10; step++) {
    bench.pass(5_000)
    bench.commitAll()
  }
  const [failed] = bench.ask<FailedAttempt[]>(({ jobQueries }, reply) => jobQueries.failuresOf(QUEUE, offset, reply))
  expect(failed).toMatchObject([{ attempt: 1, clientId, error: expect.stringContaining('worker was lost') }])
})
