import { type Offset, PacketType } from '@gomq/protocol'
import { describe, expect, test, vi } from 'vitest'
import type { Commands } from '../../../../src/commands.js'
import { restoredFrom } from '../../../support/engine-bench.js'
import { idOf, JobBench, numberOf, textOf } from '../../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../../support/queue-bench.js'

const LONG_WAIT = { waitMs: 60_000 }

/** A group `g` without members. */
function idle(init?: ConstructorParameters<typeof JobBench>[0]): JobBench {
  const bench = new JobBench(init)
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'] }, undefined, nowMs))
  return bench
}

describe('a job that leaves its group without a worker', () => {
  const causes: Record<string, (commands: Commands, nowMs: number, offset: number, end: Offset) => unknown> = {
    'its topic was deleted': ({ policies }, nowMs) => policies.deleteTopic('jobs/a', nowMs),
    'its group was deleted': ({ groups }, nowMs) => groups.remove('g', nowMs),
    'its group was purged, or moved past it': ({ groups }, nowMs, _, end) => groups.seek('g', end, nowMs),
    'it was cancelled': ({ groups }, _, offset) => groups.cancelUnstarted('g', [offset], () => {}),
    'it was erased': ({ erasing }, nowMs, offset) => erasing.erase([{ offset, topic: 'jobs/a' }], nowMs),
  }

  test.each(Object.keys(causes))('tells its waiter that %s, and never runs', (reason) => {
    const bench = idle()
    bench.add({ number: 1 })
    const waiting = bench.sendAsk(1, 'result', LONG_WAIT)
    const { offset } = bench.stored('jobs/a')[0]!
    bench.command((commands, nowMs) => causes[reason]!(commands, nowMs, offset, bench.logEnd as Offset))
    expect(textOf(bench.answerTo(waiting))).toBe(`cancelled: ${reason}`)
    bench.work(1, { from: { kind: 'new' } })
    expect(bench.takeHanded(1)).toEqual([])
  })

  test('ends under the next leader, if the first one could store only the seek', () => {
    const bench = idle()
    bench.add({ number: 1 })
    bench.engine.commands.groups.seek('g', bench.logEnd as Offset, bench.nowMs)
    bench.commit(bench.log.length)
    bench.crash()
    expect(bench.status(1)).toBe('cancelled: its group was purged, or moved past it')
  })

  test('keeps who has purged its group, if the next leader ends it, and in a snapshot', () => {
    const bench = idle()
    bench.add({ number: 1 })
    const { offset } = bench.stored('jobs/a')[0]!
    bench.engine.commands.groups.purge(
      'g',
      bench.nowMs,
      Object.assign(() => {}, { by: 'ann' }),
    )
    bench.commit(bench.log.length)
    const job = bench.state.jobs.get(offset)!
    expect([job.stage, restoredFrom(bench.state.entries(0)).droppers.of(job.attributes, 'skipped')]).toEqual([
      'queued',
      'ann',
    ])
    bench.crash()
    bench.pass(100)
    expect(restoredFrom(bench.state.entries(0)).jobs.get(offset)).toMatchObject({ endedBy: 'ann' })
    bench.add({ number: 2 })
    bench.command(({ groups }, nowMs) => groups.purge('g', nowMs))
    expect(bench.state.jobs.get(bench.stored('jobs/a')[1]!.offset)).toMatchObject({
      stage: 'cancelled',
      endedBy: undefined,
    })
  })

  test('ends with its time to live, also while no worker is there', () => {
    const bench = idle()
    bench.add({ number: 1, ttlMs: 500 })
    bench.pass(499)
    expect(bench.status(1)).toBe('queued')
    bench.pass(1)
    expect(bench.status(1)).toBe('cancelled: its time to live ended')
  })

  test('ends when a limit of a policy takes it from the group', () => {
    const bench = idle()
    bench.putPolicy('jobs/#', { maxCount: 1 })
    bench.add({ number: 1 })
    bench.raise(['jobs/#', bench.logEnd])
    expect(bench.status(1)).toBe('cancelled: a retention policy removed it')
  })

  test('ends when its delayed message is cancelled', () => {
    const bench = idle()
    bench.add({ number: 1, delay: 5_000 })
    const { offset } = bench.stored('$delayed/jobs/a')[0]!
    bench.command(({ delayed }) => delayed.settle('jobs/a', [offset], true, () => {}))
    expect(bench.status(1)).toBe('cancelled: its delayed message was cancelled or replaced')
  })
})

test('a group that is created later gets its jobs in order, also those of a topic that it reads only later', () => {
  const bench = new JobBench({ groupMessagesPerTurn: 2 })
  bench.add(...[1, 2, 3, 4, 5].map((number) => ({ number })), { number: 6, topic: 'later' })
  bench.publishFrom('jobs/a', ['no job'])
  bench.cancel(2)
  bench.work(1, { from: { kind: 'new' } })
  bench.pass(200)
  expect(bench.takeHanded(1).map(numberOf)).toEqual([1, 3, 4, 5])
  bench.work(2, { from: { kind: 'new' }, settings: { filters: ['later'] } })
  bench.pass(200)
  expect(bench.takeHanded(2).map(numberOf)).toEqual([6])
})

test('a result stays for keepMs, also under a policy that removes its job, and then leaves the log', () => {
  const bench = idle()
  bench.putPolicy('#', { isAckedRemoved: true })
  bench.work(1)
  bench.add({ number: 1, keepMs: 7_200_000 })
  bench.sendDone(1, bench.takeHanded(1)[0]!, 'seven')
  bench.leave(1)
  bench.raise(['#', bench.logEnd])
  bench.nowMs += 7_000_000
  bench.clean()
  bench.crash()
  expect([bench.stored('jobs/a'), bench.status(1)]).toEqual([[], 'done: seven'])
  bench.nowMs += 200_000
  bench.crash()
  bench.clean()
  expect([bench.status(1), bench.stored('$results/g'), bench.state.jobs.count]).toEqual(['NO_SUCH_JOB', [], 0])
})

test('a full table forgets ended jobs early, and refuses a job only when all are open', () => {
  const bench = idle({ jobsMax: 3 })
  bench.add({ number: 1 }, { number: 2 }, { number: 3, name: 'n' })
  expect(bench.add({ number: 4 })).toMatchObject({ code: 'LIMIT_EXCEEDED' })
  expect(bench.add({ number: 5, name: 'n' })).toMatchObject({ type: PacketType.TRANSACTED })
  bench.cancel(2)
  bench.add({ number: 4 })
  expect([1, 2, 4].map((number) => bench.status(number))).toEqual(['queued', 'NO_SUCH_JOB', 'queued'])
})

test('an erased job is forgotten with its name and its result', () => {
  const bench = idle()
  bench.work(1)
  bench.add({ number: 1, name: 'ann' })
  const [job] = bench.takeHanded(1)
  bench.sendDone(1, job!, 'about ann')
  bench.command(({ erasing }, nowMs) => erasing.erase([job!], nowMs))
  expect([bench.status(1), [...bench.engine.pinnedOffsets().offsets]]).toEqual(['NO_SUCH_JOB', []])
})

describe('a parent', () => {
  function family() {
    const bench = idle()
    bench.work(1, { settings: { filters: ['jobs/#'], maxAttempts: 2, retry: { delaysMs: [5_000] } } })
    bench.add(...[1, 2, 3].map((number) => ({ number, keepMs: 1_000 })), { number: 4, after: [3, 1, 2] })
    return { bench, children: bench.takeHanded(1) }
  }

  test('runs when every child has ended in any way, and reads their ends in order, whatever keepMs says', () => {
    const { bench, children } = family()
    bench.sendDone(1, children[0]!, 'one')
    bench.cancel(2)
    bench.settle(1, [children[2]!], 'retry', { reason: 'not yet' })
    bench.pass(4_000)
    expect([bench.status(3), bench.status(4)]).toEqual(['retrying: not yet', 'blocked'])
    bench.pass(1_000)
    bench.settle(1, bench.takeHanded(1), 'retry', { reason: 'never' })
    bench.pass(3_000)
    const parents = bench.takeHanded(1)
    expect(parents.map(numberOf)).toEqual([4])
    const ends = textOf(bench.answerTo(bench.sendAsk(4, 'children')))
    expect(ends).toBe('dead: never, done: one, cancelled: it was cancelled')
    bench.settle(1, parents)
    bench.pass(200)
    expect([bench.status(1), bench.status(4)]).toEqual(['NO_SUCH_JOB', 'done'])
  })

  test('is published once, also if a dead child is redriven later', () => {
    const { bench, children } = family()
    bench.settle(1, children, 'dead')
    bench.pass(100)
    expect(bench.takeHanded(1).map(numberOf)).toEqual([4])
    bench.command(({ groups }, nowMs) => groups.redrive('g', [children[0]!.offset], nowMs))
    expect(bench.status(1)).toBe('queued')
    bench.sendDone(1, bench.takeHanded(1)[0]!, 'at last')
    bench.pass(100)
    expect([bench.status(1), bench.takeHanded(1)]).toEqual(['done: at last', []])
  })

  test('gets an erased child as cancelled, beside the results of the others', () => {
    const { bench, children } = family()
    for (const child of children) bench.sendDone(1, child, 'made')
    bench.pass(100)
    bench.command(({ erasing }, nowMs) => erasing.erase([{ offset: children[0]!.offset, topic: 'jobs/a' }], nowMs))
    bench.pass(100)
    const ends = textOf(bench.answerTo(bench.sendAsk(4, 'children')))
    expect(ends).toMatch(/^done: made, cancelled: it was erased.*, done: made$/)
  })

  test('is not published by hand while a child is open', () => {
    const { bench } = family()
    const counts: unknown[] = []
    const rowId = bench.state.jobs.rowIdOf(idOf(4))!
    bench.command(({ delayed }) => delayed.settle('jobs/a', [rowId], false, (count) => counts.push(count)))
    bench.pass(200)
    expect([counts, bench.status(4), bench.takeHanded(1)]).toEqual([[0], 'blocked', []])
  })

  test('that is cancelled leaves its children alone', () => {
    const { bench, children } = family()
    bench.cancel(4)
    bench.settle(1, children)
    expect(bench.status(1)).toBe('done')
    bench.pass(1_200)
    expect([bench.status(1), bench.takeHanded(1), bench.state.delays.count]).toEqual(['NO_SUCH_JOB', [], 0])
  })

  test('of 10,000 children is handled in portions, and lists them page by page', () => {
    const bench = idle({ groupMessagesPerTurn: 500 })
    const numbers = Array.from({ length: 10_000 }, (_, i) => i + 1)
    for (let at = 0; at < numbers.length; at += 1_000)
      bench.add(...numbers.slice(at, at + 1_000).map((number) => ({ number })))
    bench.add({ number: 20_000, after: numbers, group: 'parents', topic: 'join' })
    bench.engine.commands.groups.seek('g', bench.logEnd as Offset, bench.nowMs)
    bench.pass(100)
    const portions = bench.controlRecords().flatMap((each) => (each.kind === 'jobsChanged' ? each.changes.length : []))
    expect([Math.max(...portions), bench.status(20_000)]).toEqual([500, 'queued'])
    expect(bench.answerTo(bench.sendAsk(20_000, 'children', { from: 9_400 }))).toHaveProperty('jobs.length', 500)
  })
})

test.each([1, 2])('a name stays taken while a redriven job or its successor is open (%i ends first)', (first) => {
  const bench = idle()
  bench.work(1)
  bench.add({ number: 1, name: 'n' })
  const dead = bench.takeHanded(1)
  bench.settle(1, dead, 'dead')
  bench.pass(100)
  bench.add({ number: 2, name: 'n' })
  bench.command(({ groups }, nowMs) => groups.redrive('g', [dead[0]!.offset], nowMs))
  bench.pass(100)
  const successor = bench.takeHanded(1)
  expect(successor.map(numberOf)).toEqual([2])
  if (first === 2) bench.settle(1, successor)
  else bench.cancel(1)
  bench.pass(100)
  expect(bench.add({ number: 3, name: 'n' })).toMatchObject({ knownJobs: [idOf(3), idOf(3 - first)] })
  bench.settle(1, first === 2 ? bench.takeHanded(1) : successor)
  bench.pass(100)
  expect(bench.add({ number: 4, name: 'n' })).toMatchObject({ knownJobs: null })
})

test('pausing and resuming a queue looks at none of its jobs', () => {
  const bench = new JobBench()
  bench.add(...[1, 2, 3].map((number) => queueJob(number)))
  const lookUp = vi.spyOn(bench.state.jobs.rows, 'rowOf')
  for (const isPaused of [true, false]) bench.command(({ groups }, nowMs) => groups.pause(QUEUE, isPaused, nowMs))
  bench.pass(100)
  expect(lookUp).not.toHaveBeenCalled()
})

test('a new leader looks at thousands of waiting jobs in one turn', () => {
  const bench = new QueueBench()
  for (let first = 1; first <= 12_000; first += 500)
    bench.add(...Array.from({ length: 500 }, (_, i) => queueJob(first + i)))
  const turns = vi.spyOn(bench, 'wake')
  bench.crash()
  expect(turns.mock.calls.length).toBeOneOf([2, 3, 4])
})
