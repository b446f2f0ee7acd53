import { GomqError, groupOfQueue } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { allowAll } from '../../../src/access/authorizer.js'
import { Principal } from '../../../src/access/principal.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

test('a worker that changes the settings while a move commits keeps the count of that move', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1))
  bench.work(1, { settings: {}, messages: 0 }, groupOfQueue('target'))
  bench.connect(2, 'c2')
  const route = () => ({ queue: 'target', headers: {}, originalId: '' })
  const labelsAfter = vi.fn((count: number) => ({ moved: `${count}` }))
  bench.engine.commands.jobMoves.move({ principal: OPERATOR, group: QUEUE, countMax: 1, route, labelsAfter }, () => {})
  while (bench.reads.length > 0) bench.answerRead()
  expect(labelsAfter).toHaveBeenCalled()
  bench.sendJoin(2, QUEUE, { member: 2, settings: { maxAttempts: 7 } })
  bench.commitAll()
  expect(bench.controlRecords().findLast(({ kind }) => kind === 'group')).toMatchObject({
    settings: { maxAttempts: 7, labels: { moved: '1' } },
  })
})

/** A queue with the jobs 1 to 3, and an empty queue `target`. */
function queueWithJobs() {
  const bench = new QueueBench()
  for (const number of [1, 2, 3]) bench.add(queueJob(number))
  bench.work(1, { settings: {}, messages: 0 }, groupOfQueue('target'))
  return {
    bench,
    move(countMax: number, principal = OPERATOR, queue = 'target') {
      const route = () => ({ queue, headers: {}, originalId: '' })
      const request = { principal, group: QUEUE, countMax, route, labelsAfter: () => ({}) }
      const answers = bench.ask<number>(({ jobMoves }, reply) => jobMoves.move(request, reply))
      while (bench.reads.length > 0) bench.answerRead()
      bench.commitAll()
      return answers[0]
    },
    left: () => [1, 2, 3].filter((number) => !bench.status(number)?.startsWith('cancelled')),
  }
}

test('a move takes the oldest jobs, each once', () => {
  const { move, left } = queueWithJobs()
  expect(move(2)).toBe(2)
  expect(left()).toEqual([3])
  expect(move(2)).toBe(1)
  expect(move(2)).toBe(0)
})

test('a move leaves a job that a worker holds', () => {
  const { bench, move, left } = queueWithJobs()
  bench.work(2, { settings: {}, messages: 1 }, QUEUE)
  expect(move(3)).toBe(2)
  expect(left()).toEqual([1])
})

test('a move to a missing queue changes nothing', () => {
  const { move, left } = queueWithJobs()
  expect(move(3, OPERATOR, 'missing')).toMatchObject({ code: 'NO_SUCH_GROUP' })
  expect(left()).toEqual([1, 2, 3])
})

test.each(['manages', 'publishes'] as const)('a move needs a user who %s', (permission) => {
  const { move, left } = queueWithJobs()
  const user = new Principal(allowAll, { user: null })
  user[permission] = () => {
    throw new GomqError('NOT_AUTHORIZED', 'refused')
  }
  expect(move(3, user)).toMatchObject({ code: 'NOT_AUTHORIZED' })
  expect(left()).toEqual([1, 2, 3])
})
