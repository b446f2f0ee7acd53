import { groupOfQueue } from '@gomq/protocol/internal'
import { expect, test, vi } from 'vitest'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

test('a worker that changes the settings while a move commits keeps the count of that move', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1))
  bench.work(1, { settings: {}, messages: 0 }, groupOfQueue('target'))
  bench.connect(2, 'c2')
  const route = () => ({ queue: 'target', headers: {}, originalId: '' })
  const labelsAfter = vi.fn((count: number) => ({ moved: `${count}` }))
  bench.engine.commands.jobMoves!.move({ principal: OPERATOR, group: QUEUE, countMax: 1, route, labelsAfter }, () => {})
  while (bench.reads.length > 0) bench.answerRead()
  expect(labelsAfter).toHaveBeenCalled()
  bench.sendJoin(2, QUEUE, { member: 2, settings: { maxAttempts: 7 } })
  bench.commitAll()
  expect(bench.controlRecords().findLast(({ kind }) => kind === 'group')).toMatchObject({
    settings: { maxAttempts: 7, labels: { moved: '1' } },
  })
})
