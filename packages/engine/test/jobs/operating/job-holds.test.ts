import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { FETCHED_WAIT_MS } from '../../../src/limits.js'
import { idOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

/** Worker 1 runs a job, and worker 2 is idle. */
function running() {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 1 }, QUEUE)
  bench.add(queueJob(1))
  const handed = bench.takeHanded(1)
  bench.sendBegin(1, handed, 'stored')
  bench.work(2, { settings: {}, messages: 1 }, QUEUE)
  const request = { type: PacketType.QUEUEREQ, group: QUEUE, id: idOf(1), selection: null, settings: null } as const
  return {
    bench,
    send(member: number, action: 'hold' | 'unhold') {
      const holder = { member, handout: handed[0]!.handout }
      bench.packet(member, { ...request, requestId: bench.requestId(), action, holder })
    },
    giveBack: () => bench.settle(1, handed, 'returned'),
    startsWithin(ms: number) {
      bench.pass(ms)
      return bench.takeHanded(2).length > 0
    },
  }
}

test.for(['unhold', 'connection', 'time'])('a held job starts again only after its %s has ended the hold', (end) => {
  const { bench, send, giveBack, startsWithin } = running()
  send(1, 'hold')
  send(1, 'hold')
  giveBack()
  send(2, 'unhold')
  expect(startsWithin(2_000)).toBe(false)
  if (end === 'unhold') send(1, 'unhold')
  if (end === 'connection') bench.lose(1)
  expect(startsWithin(end === 'time' ? FETCHED_WAIT_MS : 100)).toBe(true)
})

test('only the worker that has a job can hold it', () => {
  const { send, giveBack, startsWithin } = running()
  send(2, 'hold')
  giveBack()
  expect(startsWithin(100)).toBe(true)
})
