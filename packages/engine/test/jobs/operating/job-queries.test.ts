import { JOB_STATES, type JobState, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { JobFilter } from '../../../src/jobs/operating/job-filter.js'
import type { JobPage } from '../../../src/jobs/operating/job-queries.js'
import { idOf } from '../../support/job-bench.js'
import { ALL_JOBS, JOB_IN, jobsInEveryState, OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'
import { teamBench } from '../../support/team-bench.js'

/** The states on each page of the queue's jobs, or of the children of a job. */
function pagesOf(bench: QueueBench, given: Partial<JobFilter>, parent?: number): JobState[][] {
  const filter = { ...ALL_JOBS, ...given }
  const [page] = bench.ask(({ jobQueries }, reply) =>
    parent === undefined
      ? jobQueries.list(OPERATOR, QUEUE, filter, reply)
      : jobQueries.listChildren(OPERATOR, idOf(parent), filter, reply),
  ) as [JobPage]
  const rest = page.next === null ? [] : pagesOf(bench, { ...given, after: page.next }, parent)
  return [page.jobs.map(({ job }) => job.state), ...rest]
}

const isDown = (error: string) => error.startsWith('down')

test('the children of a job are counted and listed once each, first those for which it waits', () => {
  const bench = jobsInEveryState()
  bench.add(queueJob(9, { after: [...Object.values(JOB_IN), 1] }), queueJob(10, { after: [1, 2] }))
  expect(pagesOf(bench, { limit: 3 }, 9)).toEqual([
    ['inWork', 'retrying', 'queued'],
    ['blocked', 'delayed', 'dead'],
    ['cancelled', 'done'],
  ])
  expect(pagesOf(bench, { states: ['done', 'delayed'], limit: 1 }, 9)).toEqual([['delayed'], ['done']])
  expect(pagesOf(bench, { kind: 'k' }, 9)).toEqual([['queued']])
  expect(pagesOf(bench, { hasError: isDown, limit: 2 }, 9)).toEqual([['inWork', 'retrying'], ['dead']])
  expect(pagesOf(bench, {}, 1)).toEqual([[]])
  expect(bench.ask(({ jobQueries }, reply) => jobQueries.countChildren(OPERATOR, idOf(10), reply))).toEqual([
    JOB_STATES.map((state) => Number(state === 'done' || state === 'dead')),
  ])
})

test('a list is chosen by errors, ids, kind and tenant, and has no job of another queue', () => {
  const bench = jobsInEveryState()
  bench.add({ number: 9 })
  expect(pagesOf(bench, { hasError: () => true }).flat()).toEqual(['dead', 'retrying', 'inWork', 'cancelled'])
  expect(pagesOf(bench, { hasError: isDown, limit: 2 })).toEqual([['dead', 'retrying'], ['inWork']])
  expect(pagesOf(bench, { hasError: isDown, states: ['done'] })).toEqual([[]])
  const ids = [5, 1, 9, 3, 1, 99].map(idOf)
  expect(pagesOf(bench, { ids, limit: 2 })).toEqual([['done', 'retrying'], ['queued']])
  expect(pagesOf(bench, { ids, limit: 2, isNewestFirst: true })).toEqual([['queued', 'retrying'], ['done']])
  for (const filter of [{ kind: 'k' }, { tenant: 't' }, { states: ['queued' as const] }])
    expect(pagesOf(bench, { ids, ...filter })).toEqual([['queued']])
})

test('a search finds a job by its id, and all open jobs of a name', () => {
  const bench = jobsInEveryState()
  const found = (text: string) => bench.engine.commands.jobQueries.idsNamed(OPERATOR, text).map(Number).sort()
  expect([idOf(5), 'name 2', 'name'].map(found)).toEqual([[5], [2], []])
  bench.add(queueJob(9, { name: 'name 2' }))
  bench.change('retry', 2)
  expect(found('name 2')).toEqual([2, 9])
})

test('the view of a group has its counts without a commit, and names a topic that it does not read', () => {
  const bench = jobsInEveryState()
  const viewOf = (group: string) => bench.engine.listing.jobsOf(group)
  const each = (count: number) => Object.fromEntries(JOB_STATES.map((state) => [state, count]))
  expect(viewOf(QUEUE)).toEqual({ counts: each(1), isComplete: true })
  expect([viewOf('$queues/empty'), viewOf('g')]).toEqual([{ counts: each(0), isComplete: true }, undefined])
  bench.add({ number: 9, topic: 'jobs/old' }, { number: 10, topic: 'jobs/new' })
  expect(viewOf('g')).toMatchObject({ counts: { queued: 2 }, unreadTopic: 'jobs/old' })
  bench.work(2, { settings: { filters: ['jobs/new'] } })
  expect(viewOf('g')!.unreadTopic).toBe('jobs/old')
})

test('a new leader files its jobs in portions, and says so until it has all', () => {
  const bench = new QueueBench({ groupMessagesPerTurn: 2 })
  bench.add(...[1, 2, 3, 4, 5].map((number) => queueJob(number)))
  bench.crash({ commits: false })
  bench.commit(bench.log.length)
  expect(bench.engine.listing.jobsOf(QUEUE)).toMatchObject({ counts: { queued: 2 }, isComplete: false })
  bench.commitAll()
  expect(bench.engine.listing.jobsOf(QUEUE)).toMatchObject({ counts: { queued: 5 }, isComplete: true })
})

test('a user who may add to all topics of a group without jobs may count them, and one who may add to some may not', () => {
  const bench = teamBench({ all: { publish: ['a', 'b'] }, some: { publish: ['a'] } })
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['a', 'b'] }, undefined, nowMs))
  const answers = [1, 2].map((user) => {
    const fields = { action: 'counts', group: 'g', id: null, selection: null, settings: null } as const
    bench.request(user, { type: PacketType.QUEUEREQ, requestId: 1, ...fields })
    return bench.take(user)[0]!.type
  })
  expect(answers).toEqual([PacketType.QUEUERESP, PacketType.ERROR])
})
