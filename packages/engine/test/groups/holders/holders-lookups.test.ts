import { baseOffsetOf } from '@gomq/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { HttpLeases } from '../../../src/groups/http-workers/http-leases.js'
import { idOf } from '../../support/job-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

test('a take, and a request about one job, do not visit the takers of the other jobs', () => {
  const bench = new QueueBench()
  const request = { principal: OPERATOR, remote: '', messagesMax: 1, bytesMax: 1000, waitMs: 0, leaseMs: 60_000 }
  const take = () => bench.ask(({ taking }, reply) => taking.take(QUEUE, request, bench.nowMs, reply))
  bench.add(...[1, 2, 3].map((number) => queueJob(number)))
  take()
  const visits = vi.spyOn(HttpLeases.prototype, 'httpWorkers', 'get')
  onTestFinished(() => visits.mockRestore())
  take()
  const waits = bench.engine.listing.waits.ofJobs(QUEUE, [idOf(2), idOf(3)], bench.nowMs)
  expect([...waits.values()].map(({ reason }) => reason)).toEqual(['running', 'busy'])
  expect(bench.change('remove', 3)).toMatchObject([{ count: 1 }])
  const taken = bench.dataBatches().slice(0, 2).map(baseOffsetOf)
  expect(bench.engine.listing.waitingAmong(QUEUE, taken), 'a lease is no retry').toEqual([])
  expect(visits).not.toHaveBeenCalled()
})
