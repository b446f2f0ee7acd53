import { expect, test } from 'vitest'
import { texts } from '../../support/group-bench.js'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'
import { TakingBench } from '../../support/taking-bench.js'

class Bench extends TakingBench {
  constructor(isLocalMember?: (memberId: number) => boolean) {
    super({}, { groupReturnMs: 2_000, options: { isLocalMember } })
    this.silentMs = 0
    this.publishFrom('jobs/a', ['job'])
  }

  work(id: number): void {
    this.join(id, 'g', { member: id, consumer: 'worker' })
    this.commitAll()
  }

  /** Two outages, so that the second leader needs what the first has stored. */
  stopForHours(): void {
    for (let i = 0; i < 2; i++) {
      this.engine.shutdown(this.nowMs)
      this.commitAll()
      this.nowMs += 3_600_000
      this.crash()
    }
  }

  /** What a new member gets in each of these spans of time. */
  handedWithin(...spans: number[]): string[][] {
    this.work(9)
    return spans.map((ms) => {
      this.pass(ms)
      return texts(this.takeHanded(9))
    })
  }
}

test("a broker's downtime does not count against the time in which a member may return", () => {
  const bench = new Bench()
  bench.work(1)
  bench.stopForHours()
  expect(bench.handedWithin(29_000, 2_000)).toEqual([[], ['job']])
})

test("an HTTP worker keeps the rest of its lease over a broker's downtime, and no more", () => {
  const bench = new Bench()
  bench.takeNow({ leaseMs: 20_000 })
  bench.pass(10_000)
  bench.stopForHours()
  expect(bench.handedWithin(9_000, 3_000)).toEqual([[], ['job']])
})

test('an HTTP worker can finish its message after an outage', () => {
  const bench = new Bench()
  const items = bench.takeNow({ leaseMs: 20_000 })
  bench.stopForHours()
  expect([bench.handedWithin(15_000), bench.finish(items)]).toEqual([[[]], ['ok']])
})

test.for([
  [20_000, 30_000],
  [60_000, 20_000],
] as const)('with a time limit of %i and an ackTimeoutMs of %i, an HTTP worker has 20 s to report', (limits) => {
  const [attemptTimeoutMs, ackTimeoutMs] = limits
  const bench = new QueueBench()
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { ackTimeoutMs, maxAttempts: 1 }, undefined, nowMs))
  bench.add(queueJob(1, {}, { attemptTimeoutMs }))
  const request = { principal: OPERATOR, remote: 'worker', messagesMax: 1, bytesMax: 1000, waitMs: 0, leaseMs: 90_000 }
  bench.ask(({ taking }, reply) => taking.take(QUEUE, request, bench.nowMs, reply))
  bench.nowMs += 3_600_000
  bench.crash()
  bench.pass(19_000)
  expect(bench.get(1).job.state).toBe('inWork')
  bench.pass(2_000)
  expect(bench.get(1).job.state).toBe('dead')
})

test.for([
  [2, ['job']],
  [1, []],
] as const)('if %i of 2 workers have died with their embedded broker, it soon dispatches %j', ([count, handed]) => {
  let joins = 0
  const bench = new Bench(() => ++joins > 2 - count)
  bench.work(1)
  bench.work(2)
  bench.pass(5_000)
  bench.crash()
  expect(bench.handedWithin(1_900, 300)).toEqual([[], handed])
})

test('a member that was connected at a crash has its whole time to return after a long outage', () => {
  const bench = new Bench()
  bench.nowMs += 3_600_000
  bench.work(1)
  bench.nowMs += 3_600_000
  bench.crash()
  expect(bench.handedWithin(29_000, 2_000)).toEqual([[], ['job']])
})

test('a retry keeps its delay when its worker dies with the embedded broker', () => {
  const bench = new Bench(() => true)
  bench.work(1)
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 20_000 })
  bench.crash()
  expect(bench.handedWithin(19_000, 2_000)).toEqual([[], ['job']])
})
