import { ATOMIC_UNIT_BYTES_MAX, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { batchOf } from '../support/client-batch.js'
import { CALLER, JobBench, textOf } from '../support/job-bench.js'
import { QUEUE, queueJob } from '../support/queue-bench.js'
import { storedEvents } from '../support/stored-events.js'

const WORKER = 1

/** A worker that has been given the jobs 1 and 2. */
function running(init?: ConstructorParameters<typeof JobBench>[0]) {
  const bench = new JobBench(init)
  bench.work(WORKER)
  bench.add({ number: 1 }, { number: 2 })
  const handed = bench.takeHanded(WORKER)
  const end = (number: number, canWait: true | undefined) => {
    bench.sendDone(WORKER, handed[number - 1]!, `result ${number}`, canWait)
    bench.commitAll()
  }
  return { bench, handed, end, answers: () => bench.takeSettled(WORKER).length }
}

describe('the end of a job that nobody waits for', () => {
  test('is neither stored nor answered by itself, and commits with the next add', () => {
    const { bench, end, answers } = running()
    const logEnd = bench.logEnd
    end(1, true)
    expect([bench.logEnd, answers()]).toEqual([logEnd, 0])
    bench.sendAdd([{ number: 3 }])
    bench.commit(bench.log.length)
    expect(answers()).toBe(1)
    bench.crash()
    expect(bench.status(1)).toBe('done: result 1')
  })

  test('is stored after a moment if nothing else is', () => {
    const { bench, end, answers } = running()
    end(1, true)
    bench.wakeLater()
    expect(answers()).toBe(0)
    bench.commitAll()
    expect([answers(), bench.isLaterAsked]).toEqual([1, false])
  })

  test('waits for one more moment at most while jobs are added', () => {
    const { bench, end, answers } = running()
    end(1, true)
    bench.add({ number: 3 })
    end(2, true)
    expect(answers()).toBe(1)
    for (const expected of [0, 1]) {
      bench.wakeLater()
      bench.commitAll()
      expect(answers()).toBe(expected)
    }
  })

  test('commits with a publish', () => {
    const { bench, end, answers } = running()
    end(1, true)
    bench.publishFrom('other', ['a'])
    expect(answers()).toBe(1)
  })

  test('commits with a list of batches, and does not come between them', () => {
    const { bench, end, answers } = running()
    end(1, true)
    const from = bench.logEnd
    const publishes = ['a', 'b'].map((topic) => ({ requestId: bench.requestId(), batch: batchOf(topic, ['m']) }))
    bench.packet(CALLER, { type: PacketType.PUBLIST, publishes })
    expect(bench.answerTo(publishes[1]!.requestId)).toMatchObject({ baseOffset: from + 1 })
    expect(answers()).toBe(1)
  })

  test('is stored before a transaction that leaves no capacity for its result', () => {
    const { bench, handed, answers } = running({ messageBytesMax: ATOMIC_UNIT_BYTES_MAX })
    bench.sendDone(WORKER, handed[0]!, 'r'.repeat(2000), true)
    const requestId = bench.requestId()
    const batches = [batchOf('other', ['x'.repeat(ATOMIC_UNIT_BYTES_MAX - 1000)])]
    bench.packet(CALLER, { type: PacketType.TRANSACT, requestId, acks: [], batches })
    expect([bench.answerTo(requestId)?.type, answers()]).toEqual([PacketType.TRANSACTED, 1])
  })

  test('is stored at once when a caller asks for the result', () => {
    const { bench, end } = running()
    end(1, true)
    expect(textOf(bench.answerTo(bench.sendAsk(1, 'result', { waitMs: 1000 })))).toBe('done: result 1')
  })

  test('is not undone by a cancellation that comes meanwhile', () => {
    const { bench, end } = running()
    end(1, true)
    expect([bench.cancel(1), bench.status(1)]).toEqual([false, 'done: result 1'])
  })

  test('is stored with an end that cannot wait', () => {
    const { end, answers } = running()
    end(1, true)
    end(2, undefined)
    expect(answers()).toBe(2)
  })

  test('is stored when its worker disconnects, and the job does not run again', () => {
    const { bench, end } = running()
    end(1, true)
    end(2, true)
    bench.engine.handleClosed(WORKER, bench.nowMs)
    bench.work(2)
    bench.wakeLater()
    bench.pass(40_000)
    expect([bench.takeHanded(2), bench.status(2)]).toEqual([[], 'done: result 2'])
  })
})

describe('an end is not put off', () => {
  test('while a caller waits for a result', () => {
    const { bench, end } = running()
    const asked = bench.sendAsk(1, 'result', { waitMs: 1000 })
    end(1, true)
    expect(textOf(bench.answerTo(asked))).toBe('done: result 1')
  })

  test('if a parent waits for that job, but that of the next job is', () => {
    const { bench, end, answers } = running()
    bench.add({ number: 3, after: [1], group: 'parents', topic: 'join' })
    end(1, true)
    expect(answers()).toBe(1)
    end(2, true)
    expect(answers()).toBe(0)
  })

  test('if its queue has events', () => {
    const bench = new JobBench()
    bench.work(WORKER, { settings: { events: true } }, QUEUE)
    bench.add(queueJob(1))
    bench.sendDone(WORKER, bench.takeHanded(WORKER)[0]!, 'result', true)
    bench.commitAll()
    expect(storedEvents(bench).map(({ type }) => type)).toEqual(['completed'])
  })

  test('beside a failure that is not stored yet', () => {
    const { bench, handed, answers } = running()
    bench.sendAdd([{ number: 3 }])
    bench.sendSettle(WORKER, [handed[0]!], 'retry')
    bench.sendDone(WORKER, handed[1]!, 'result 2', true)
    bench.commitAll()
    expect(answers()).toBe(2)
  })
})
