import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GROUP_AWAY_MS, SETTLE_DOUBT_MS } from '../../../src/limits.js'
import { idOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const HOLD_MS = 2 * SETTLE_DOUBT_MS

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
    send(member: number, action: 'hold' | 'unhold', dispatchId = handed[0]!.dispatchId, connectionId = member) {
      const holder = { member, dispatchId }
      bench.packet(connectionId, { ...request, requestId: bench.requestId(), action, holder, holdMs: HOLD_MS })
    },
    sendList(action: 'hold' | 'unhold') {
      const jobs = { id: idOf(9), otherJobs: [{ id: idOf(1), dispatchId: handed[0]!.dispatchId }] }
      const holder = { member: 1, dispatchId: 99 }
      bench.packet(1, { ...request, ...jobs, requestId: bench.requestId(), action, holder, holdMs: HOLD_MS })
    },
    release: () => bench.settle(1, handed, 'returned'),
    startsWithin(ms: number) {
      bench.pass(ms)
      return bench.takeHanded(2).length > 0
    },
  }
}

test('only its own attempt replaces or ends a hold', () => {
  const { send, release, startsWithin } = running()
  send(1, 'hold')
  release()
  for (const action of ['hold', 'unhold'] as const) send(2, action)
  for (const action of ['hold', 'unhold'] as const) send(1, action, 99)
  send(1, 'unhold', undefined, 2)
  expect(startsWithin(2_000)).toBe(false)
  send(1, 'unhold')
  expect(startsWithin(100)).toBe(true)
})

test('a hold ends at its time, which begins again when it is repeated', () => {
  const { send, release, startsWithin } = running()
  send(1, 'hold')
  release()
  expect(startsWithin(2_000)).toBe(false)
  send(1, 'hold')
  expect([startsWithin(HOLD_MS - 500), startsWithin(1_000)]).toEqual([false, true])
})

test('a hold lasts while its worker may reconnect', () => {
  const { bench, send, release, startsWithin } = running()
  send(1, 'hold')
  release()
  bench.pass(SETTLE_DOUBT_MS)
  send(1, 'hold')
  expect(bench.engine.listing.waits.ofQueue(QUEUE, bench.nowMs)).toMatchObject([{ reason: 'busy' }])
  bench.lose(1)
  expect([startsWithin(GROUP_AWAY_MS - 500), startsWithin(1_000) || startsWithin(100)]).toEqual([false, true])
})

test('no worker holds the job that another one runs', () => {
  const { send, release, startsWithin } = running()
  send(2, 'hold')
  release()
  expect(startsWithin(100)).toBe(true)
})

test('one request holds or frees several jobs, even if one of them is gone', () => {
  const { sendList, release, startsWithin } = running()
  sendList('hold')
  release()
  expect(startsWithin(2_000)).toBe(false)
  sendList('unhold')
  expect(startsWithin(100)).toBe(true)
})

test('a list of holds gets no answer, and the single hold of an older client gets one', () => {
  const { bench, send, sendList } = running()
  bench.take(1)
  sendList('hold')
  send(1, 'unhold')
  expect(bench.take(1).map(({ type }) => type)).toEqual([PacketType.QUEUERESP])
})
