import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { JobBench, type NewJob, textOf } from '../support/job-bench.js'

/** The first is refused until the second is stored. */
const JOBS: NewJob[] = [{ number: 0, after: [1] }, { number: 1 }]

function pipeline(features = ['jobs', 'pipelining']) {
  const bench = new JobBench()
  const connect = (id: number) => bench.connect(id, null, { features })
  const send = (id: number, number: number, floor = 0) =>
    bench.sendAdd([JOBS[number]!], id, { call: { caller: 9, number, floor, heldMs: 0 } })
  connect(1)
  return { bench, connect, send }
}

test.for(['before the commit', 'after the commit', 'to a new leader'])(
  'a refused add that is resent %s does not pass a later one',
  (when) => {
    const { bench, connect, send } = pipeline()
    connect(2)
    send(1, 0)
    send(1, 1)
    if (when !== 'before the commit') bench.commitAll()
    if (when === 'to a new leader') {
      bench.crash()
      connect(2)
    }
    const [first, second] = [send(2, 0), send(2, 1)].map((requestId) => bench.answerTo(requestId, 2))
    expect([textOf(first), second?.type, bench.state.jobs.openCount]).toEqual(['NO_SUCH_JOB', PacketType.TRANSACTED, 1])
  },
)

test('a refusal does not replace the answer of a resend that was stored', () => {
  const { bench, connect, send } = pipeline()
  send(1, 0)
  bench.add(JOBS[1]!)
  connect(2)
  const stored = bench.answerTo(send(2, 0), 2)
  bench.answerTo(send(1, 1), 1)
  expect(bench.answerTo(send(2, 0), 2)).toEqual({
    ...stored,
    type: PacketType.TRANSACTED,
    requestId: expect.any(Number),
  })
})

test('a client without the feature may repeat a refused call', () => {
  const { bench, send } = pipeline(['jobs'])
  send(1, 0)
  send(1, 1)
  expect(bench.answerTo(send(1, 0), 1)?.type).toBe(PacketType.TRANSACTED)
})
