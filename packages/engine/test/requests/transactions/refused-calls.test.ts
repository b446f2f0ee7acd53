import { GomqError, PacketType } from '@gomq/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { JobEnqueuer } from '../../../src/jobs/adding/job-enqueuer.js'
import { JobBench, type NewJob, textOf } from '../../support/job-bench.js'

/** The first is refused until the second is stored. */
const JOBS: NewJob[] = [{ number: 0, after: [1] }, { number: 1 }]

function pipeline() {
  const bench = new JobBench()
  const connect = (id: number) => bench.connect(id, null, { features: bench.features })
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

test('each of several refusals in a row keeps its place', () => {
  const { bench, connect } = pipeline()
  const sendAll = (id: number) =>
    [JOBS[0]!, { number: 2, after: [1] }, JOBS[1]!].map((job, number) =>
      bench.sendAdd([job], id, { call: { caller: 9, number, floor: 0, heldMs: 0 } }),
    )
  sendAll(1)
  bench.commitAll()
  connect(2)
  const answers = sendAll(2).map((requestId) => bench.answerTo(requestId, 2)?.type)
  expect(answers).toEqual([PacketType.ERROR, PacketType.ERROR, PacketType.TRANSACTED])
})

test('a refusal that the client has confirmed is not logged', () => {
  const [after, alone] = [true, false].map((isRefused) => {
    const { bench, send } = pipeline()
    if (isRefused) send(1, 0)
    return bench.answerTo(send(1, 1, 1), 1)
  })
  expect(after).toEqual({ ...alone, type: PacketType.TRANSACTED, requestId: expect.any(Number) })
})

test.for([true, false])(
  'only a follow-up job that found no capacity is stored behind a later call: %s',
  (isFollowUp) => {
    const { bench, send } = pipeline()
    const check = vi.spyOn(JobEnqueuer.prototype, 'check').mockImplementationOnce(() => {
      throw new GomqError('LIMIT_EXCEEDED', 'full', { subcode: 'JOBS_FULL' })
    })
    onTestFinished(() => check.mockRestore())
    const call = { caller: 9, number: 0, floor: 0, heldMs: 0 }
    const add = () => bench.answerTo(bench.sendAdd([{ number: 0 }], 1, { isFollowUp, call }), 1)?.type
    expect(add()).toBe(PacketType.ERROR)
    send(1, 1)
    expect(add()).toBe(isFollowUp ? PacketType.TRANSACTED : PacketType.ERROR)
  },
)
