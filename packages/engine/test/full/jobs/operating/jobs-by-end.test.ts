import { expect, test, vi } from 'vitest'
import type { JobFilter } from '../../../../src/jobs/operating/job-filter.js'
import type { JobPage } from '../../../../src/jobs/operating/job-queries.js'
import { idOf } from '../../../support/job-bench.js'
import { ALL_JOBS, OPERATOR, QUEUE, QueueBench, queueJob } from '../../../support/queue-bench.js'

test('pages by end are in order over many chunks and after a long skip, and read few rows', () => {
  const bench = new QueueBench({ groupMessagesPerTurn: 200 })
  bench.add(...Array.from({ length: 2_000 }, (_, i) => queueJob(i + 1)))
  // Late ends split the first chunks, and the oldest job ends last.
  const isLate = (number: number) => number < 1_000 && number % 4 > 0
  const all = Array.from({ length: 1_999 }, (_, i) => i + 2)
  const ended = [...all.filter((number) => !isLate(number)), ...all.filter(isLate), 1]
  for (const [i, number] of ended.entries()) {
    if (i % 50 === 0 || number < ended[i - 1]!) bench.nowMs++
    bench.sendAsk(number, 'cancel')
  }
  bench.commitAll()
  const list = (more: Partial<JobFilter>) => {
    const filter: JobFilter = { ...ALL_JOBS, states: ['cancelled'], isByEnd: true, limit: 7, ...more }
    return bench.ask(({ jobQueries }, reply) => jobQueries.list(OPERATOR, QUEUE, filter, reply))[0] as JobPage
  }
  for (const isNewestFirst of [true, false])
    for (const skip of [0, 300, 745, 1_900]) {
      const first = list({ isNewestFirst, skip })
      const second = list({ isNewestFirst, after: first.next, afterMs: first.nextMs })
      const wanted = (isNewestFirst ? ended.toReversed() : ended).slice(skip, skip + 14)
      expect([...first.jobs, ...second.jobs].map(({ job }) => job.id)).toEqual(wanted.map(idOf))
    }
  const reads = vi.spyOn(bench.state.jobs.rows, 'stepAt')
  list({ isNewestFirst: true })
  expect(reads.mock.calls.length).toBeLessThan(1_600)
})
