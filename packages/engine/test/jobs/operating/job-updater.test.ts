import { DELAY_MS_MAX, GomqError, JOB_LOG_LINES_MAX, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { FETCHED_WAIT_MS, JOB_COPIES_MAX } from '../../../src/limits.js'
import { idOf } from '../../support/job-bench.js'
import { JOB_IN, jobsInEveryState, OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const UPDATED = [{ count: 1, next: null }]
const refused = (code: string) => [expect.objectContaining({ code })]

/** A worker has fetched job 1, and has not reported its start. */
function fetched() {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 5 }, QUEUE)
  bench.add(queueJob(1))
  return { bench, handed: bench.takeHanded(1) }
}

test('a job that its worker releases is updated before any worker gets it again', () => {
  const { bench, handed } = fetched()
  const answers = bench.update(1, { value: 'new' })
  expect(answers).toEqual([])
  bench.settle(1, handed, 'returned')
  bench.pass(100)
  expect([answers, bench.takeHanded(1).map(({ text }) => text)]).toEqual([UPDATED, ['new']])
})

test.for(['starts', 'is silent'])('a fetched job stays as it is if its worker %s', (does) => {
  const { bench, handed } = fetched()
  const answers = bench.update(1, { value: 'new', priority: 9 })
  if (does === 'starts') bench.sendBegin(1, handed)
  bench.pass(FETCHED_WAIT_MS + 100)
  expect([answers, bench.state.jobs.updates.places.size]).toEqual([refused('WRONG_JOB_STATE'), 0])
})

test.for([
  ['gives it back', UPDATED, 'done'],
  ['starts', refused('WRONG_JOB_STATE'), 'queued'],
  ['is silent', refused('UNAVAILABLE'), 'queued'],
] as const)('completing a fetched job waits for its worker, which %s', ([does, expected, stage]) => {
  const { bench, handed } = fetched()
  const answers = bench.complete(1)
  expect(answers).toEqual([])
  if (does === 'gives it back') bench.settle(1, handed, 'returned')
  if (does === 'starts') bench.sendBegin(1, handed)
  bench.pass(FETCHED_WAIT_MS + 100)
  expect([answers, bench.takeHanded(1)]).toEqual([expected, []])
  expect([...bench.state.jobs.values()]).toMatchObject([{ stage }])
})

test('a full disk refuses the updates that need a copy, and drops lines', () => {
  const bench = jobsInEveryState()
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'no room'))
  expect(bench.update(JOB_IN.delayed, { value: 'new' })).toEqual(refused('DISK_FULL'))
  expect(bench.update(JOB_IN.dead, { delay: 0 })).toEqual(refused('DISK_FULL'))
  expect(bench.update(JOB_IN.delayed, { delay: 5_000, priority: 1 })).toEqual(UPDATED)
  expect(logged(bench, ['lost'])).toEqual([])
})

test('a job keeps its newest lines, over a snapshot and a crash', () => {
  const bench = jobsInEveryState()
  const lines = Array.from({ length: JOB_LOG_LINES_MAX }, (_, i) => `line ${i}`)
  logged(bench, ['first'])
  logged(bench, lines)
  bench.snapshot()
  bench.clean()
  bench.crash()
  expect(logged(bench, [])).toEqual(lines)
})

/** Lets the running job write lines. @returns all that it has */
function logged(bench: QueueBench, lines: string[]): string[] {
  const { offset } = bench.get(JOB_IN.inWork).job
  if (lines.length > 0)
    bench.packet(1, { type: PacketType.PROGRESS, subscriptionId: 1, offset, value: new Uint8Array(), lines })
  bench.commitAll()
  const [all] = bench.ask<{ text: string }[]>(({ jobQueries }, then) => jobQueries.linesOf(idOf(JOB_IN.inWork), then))
  return (all as { text: string }[]).map(({ text }) => text)
}

test('a job takes a limited number of values, and they go with it', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, { delay: 60_000 }))
  for (let i = 0; i < JOB_COPIES_MAX; i++) expect(bench.update(1, { value: `${i}` })).toEqual(UPDATED)
  expect(bench.update(1, { value: 'more' })).toEqual(refused('LIMIT_EXCEEDED'))
  expect(bench.update(1, { delay: 90_000 })).toEqual(UPDATED)
  bench.change('remove', 1)
  expect([...bench.state.jobs.pinnedOffsets()]).toEqual([])
})

test('a dead job that gets a time runs, even if its queue was purged meanwhile', () => {
  const bench = jobsInEveryState()
  bench.ask(({ groups }, reply) => groups.purge(QUEUE, bench.nowMs, reply))
  expect(bench.update(JOB_IN.dead, { delay: 1_000 })).toEqual(UPDATED)
  bench.pass(2_000)
  expect(bench.status(JOB_IN.dead)).toBe('queued')
})

test('a job that is updated just before its time runs with the new value', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  bench.add(queueJob(1, { delay: 1_000 }))
  bench.pass(950)
  bench.update(1, { value: 'new' })
  bench.pass(500)
  expect(bench.takeHanded(1).map(({ text }) => text)).toEqual(['new'])
})

test.for(['retried', 'redriven'])('a dead job that gets a priority stays dead, and has it when it is %s', (how) => {
  const { bench, handed } = fetched()
  bench.settle(1, handed, 'dead')
  bench.leave(1)
  bench.add(queueJob(2, {}, { priority: 5 }))
  bench.update(1, { priority: 9 })
  expect(bench.status(1)).toBe('dead: the worker gave no reason')
  if (how === 'retried') bench.change('retry', 1)
  else bench.ask(({ groups }, reply) => groups.redrive(QUEUE, [handed[0]!.offset], bench.nowMs, reply))
  bench.work(2, { settings: {}, messages: 1 }, QUEUE)
  expect(bench.takeHanded(2).map(({ text }) => text)).toEqual(['job 1'])
})

test.for([{}, { tenants: { by: 'key' } }] as const)(
  'a retrying job keeps its attempts with a new priority: %j',
  (settings) => {
    const bench = new QueueBench()
    bench.work(1, { settings }, QUEUE)
    bench.add(queueJob(1))
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 1_000 })
    bench.leave(1)
    bench.add(queueJob(2, {}, { priority: 5 }))
    bench.pass(2_000)
    expect(bench.update(1, { priority: 9 })).toEqual(UPDATED)
    bench.work(2, { settings, messages: 1 }, QUEUE)
    expect(bench.takeHanded(2)).toMatchObject([{ text: 'job 1', attempt: 2 }])
  },
)

test('a retrying job keeps its attempts with a new time, over a crash', () => {
  const { bench, handed } = fetched()
  bench.settle(1, handed, 'retry', { delayMs: 1_000 })
  bench.leave(1)
  bench.pass(2_000)
  const atMs = bench.nowMs + DELAY_MS_MAX
  bench.update(1, { delay: DELAY_MS_MAX })
  bench.crash()
  bench.work(2, { settings: {} }, QUEUE)
  bench.pass(10_000)
  expect(bench.get(1).job).toMatchObject({ state: 'retrying', attempt: 1, atMs })
  bench.update(1, { delay: 1_000 })
  expect(bench.takeHanded(2)).toEqual([])
  bench.pass(1_100)
  expect(bench.takeHanded(2)).toMatchObject([{ attempt: 2 }])
})

/** Sends a value for job 1. @returns the answers so far */
function save(bench: QueueBench, value: string, member: number, dispatchId: number, worker = '') {
  const update = {
    value: { bytes: new TextEncoder().encode(value), format: 'text' },
    delay: null,
    priority: null,
  } as const
  const address = { group: QUEUE, id: idOf(1), name: null }
  return bench.ask(({ jobUpdating }, reply) =>
    jobUpdating.save(OPERATOR, address, update, { member, dispatchId, worker }, reply),
  )
}

test('any number of saves keeps one value in memory and in the log', () => {
  const { bench, handed } = fetched()
  for (let i = 0; i <= 2 * JOB_COPIES_MAX; i++)
    expect(save(bench, `place ${i}`, 1, handed[0]!.dispatchId)).toEqual(UPDATED)
  bench.clean()
  expect(bench.state.jobs.pinnedCount).toBeLessThan(4)
  expect(bench.log.filter((batch) => new TextDecoder().decode(batch).includes('place '))).toHaveLength(1)
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'no room'))
  expect(save(bench, 'more', 1, handed[0]!.dispatchId)).toEqual(refused('DISK_FULL'))
})

test('the cleaner keeps only the last checkpoint, which has no copy of the payload', () => {
  const { bench, handed } = fetched()
  const address = { group: QUEUE, id: idOf(1), name: null }
  const holder = { member: 1, dispatchId: handed[0]!.dispatchId, worker: '' }
  for (let row = 0; row < 5; row++) {
    const update = { value: null, delay: null, priority: null, checkpoint: new TextEncoder().encode(`row ${row}`) }
    expect(bench.ask(({ jobUpdating }, reply) => jobUpdating.save(OPERATOR, address, update, holder, reply))).toEqual(
      UPDATED,
    )
  }
  bench.clean()
  expect(bench.log.flatMap((batch) => new TextDecoder().decode(batch).match(/row \d/) ?? [])).toEqual(['row 4'])
  expect(bench.state.jobs.updates.places.size).toBe(0)
})

test('the checkpoint of an old job outlasts cleaning, a snapshot and a crash', () => {
  const { bench, handed } = fetched()
  const address = { group: QUEUE, id: idOf(1), name: null }
  const holder = { member: 1, dispatchId: handed[0]!.dispatchId, worker: '' }
  const update = { value: null, delay: null, priority: null, checkpoint: new TextEncoder().encode('row 7') }
  bench.ask(({ jobUpdating }, reply) => jobUpdating.save(OPERATOR, address, update, holder, reply))
  bench.snapshot()
  bench.clean()
  bench.crash()
  bench.nowMs += 90 * 86_400_000
  bench.pass(100)
  bench.clean()
  expect(new TextDecoder().decode(bench.get(1).message!)).toContain('row 7')
})

test('no worker gets a job before the clearing of its checkpoint has committed', () => {
  const { bench, handed } = fetched()
  const address = { group: QUEUE, id: idOf(1), name: null }
  const holder = { member: 1, dispatchId: handed[0]!.dispatchId, worker: '' }
  const update = { value: null, delay: null, priority: null, checkpoint: Uint8Array.of(7) }
  bench.ask(({ jobUpdating }, reply) => jobUpdating.save(OPERATOR, address, update, holder, reply))
  bench.settle(1, handed, 'dead')
  bench.pass(100)
  const { checkpoints } = bench.state.jobs
  bench.command(({ jobCommands }) => {
    jobCommands.retry(OPERATOR, address, () => {}, { clearsCheckpoint: true })
    while (bench.wakes + bench.reads.length > 0) bench.wakes > 0 ? bench.wake() : bench.answerRead()
    expect(bench.highWatermark).toBeLessThan(bench.logEnd)
    expect([checkpoints.byRowId.size, bench.takeHanded(1).length]).toEqual([1, 0])
  })
  bench.pass(100)
  expect([checkpoints.byRowId.size, bench.takeHanded(1).length]).toEqual([0, 1])
})

test('neither another worker nor an earlier delivery to the same one can save', () => {
  const { bench, handed } = fetched()
  bench.settle(1, handed, 'returned')
  bench.pass(100)
  const { dispatchId } = bench.takeHanded(1)[0]!
  expect(save(bench, 'old', 1, handed[0]!.dispatchId)).toEqual(refused('MESSAGE_REASSIGNED'))
  expect(save(bench, 'other', 2, dispatchId)).toEqual(refused('MESSAGE_REASSIGNED'))
  expect(save(bench, 'own', 1, dispatchId)).toEqual(UPDATED)
})

test.for(['gives it back', 'starts it'])('a late save waits until the worker that has fetched the job %s', (does) => {
  const { bench, handed } = fetched()
  bench.sendBegin(1, handed, 'stored')
  bench.settle(1, handed, 'returned')
  bench.pass(100)
  const again = bench.takeHanded(1)
  const { worker } = bench.state.jobs.runs.of(handed[0]!.offset)!
  expect(save(bench, 'other', 2, 1, 'another')).toEqual(refused('MESSAGE_REASSIGNED'))
  const answers = save(bench, 'late', 1, handed[0]!.dispatchId, worker)
  expect(answers).toEqual([])
  if (does === 'starts it') bench.sendBegin(1, again)
  else bench.settle(1, again, 'returned')
  bench.pass(1_000)
  expect([answers, bench.takeHanded(1).map(({ text }) => text)]).toEqual(
    does === 'starts it' ? [refused('MESSAGE_REASSIGNED'), []] : [UPDATED, ['late']],
  )
})

test('a save that reaches a new leader before the claim of its worker waits for it', () => {
  const { bench, handed } = fetched()
  bench.sendBegin(1, handed, 'stored')
  bench.commitAll()
  bench.crash()
  const answers = save(bench, 'new', 1, handed[0]!.dispatchId)
  bench.work(1, { settings: {}, claims: handed }, QUEUE)
  bench.pass(100)
  expect(answers).toEqual(UPDATED)
})
