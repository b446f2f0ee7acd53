import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { CALLER } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

test.for([false, true])(
  'the deletion of a queue is answered when all its jobs are cancelled (resent: %s)',
  (isResent) => {
    const bench = new QueueBench({ groupMessagesPerTurn: 2 })
    bench.add(...Array.from({ length: 10 }, (_, i) => queueJob(i + 1)))
    const request = { group: QUEUE, action: 'delete', id: null, selection: null, settings: null } as const
    const call = { caller: 7, number: 1, floor: 1, heldMs: 0 }
    const send = () =>
      bench.packet(CALLER, { type: PacketType.QUEUEREQ, requestId: bench.requestId(), ...request, call })
    send()
    if (isResent) {
      bench.commit(bench.log.length)
      send()
    }
    const isAnswered = () => bench.take(CALLER).some(({ type }) => type === PacketType.QUEUERESP)
    let turns = 0
    for (; !isAnswered() && turns < 100; turns++) {
      bench.wake()
      bench.commit(bench.log.length)
    }
    expect([turns < 100, bench.state.jobs.ofGroup(QUEUE)?.open.size ?? 0]).toEqual([true, 0])
  },
)
