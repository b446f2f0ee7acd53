import { PacketType } from '@gomq/protocol'
import { seedsOf } from '@gomq/test-support/seeds'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Handed } from '../../support/group-bench.js'
import { CALLER, type NewJob, numberOf, textOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

/** As clients send it: the name is also the key. */
const newest = (number: number, more: Partial<NewJob> = {}, traits = {}) =>
  queueJob(number, { name: 'n', keys: [more.name ?? 'n'], isReplacing: true, ...more }, traits)

/** Runs all jobs one by one. @returns the numbers of their payloads */
function runAll(bench: QueueBench, connectionId = 1): number[] {
  const ran: number[] = []
  bench.work(connectionId, { settings: {}, messages: 100 }, QUEUE)
  for (let round = 0; round < 10; round++) {
    bench.pass(1_000)
    const handed = bench.takeHanded(connectionId)
    ran.push(...handed.map(numberOf))
    if (handed.length > 0) bench.settle(connectionId, handed, 'done')
  }
  return ran
}

/** Lets time pass, and commits everything but the last atomic unit. */
function lag(bench: QueueBench, ms: number): void {
  bench.nowMs += ms
  bench.engine.handleTick(bench.nowMs)
  bench.commit(bench.log.length - 1)
  for (let turn = 0; turn < 5; turn++) {
    bench.wake()
    while (bench.reads.length > 0) bench.answerRead()
  }
}

test.for([0, 100])('a job starts although a newer payload is always being stored; delay: %i', (delay) => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 1 }, QUEUE)
  for (let number = 1; number < 30; number++) {
    bench.sendAdd([newest(number, { delay })])
    lag(bench, 20)
  }
  expect(bench.takeHanded(1)).toHaveLength(1)
})

test('a delayed job that was read ahead runs the new payload', () => {
  const bench = new QueueBench()
  bench.add(newest(1, { delay: 500 }))
  bench.pass(490)
  bench.add(newest(2))
  expect(runAll(bench)).toEqual([2])
})

test('a waiting job gets the new payload and keeps its place, also after a crash', () => {
  const bench = new QueueBench()
  bench.add(newest(1), queueJob(2))
  for (let number = 3; number < 300; number++) bench.add(newest(number))
  expect(bench.status(299)).toBe('NO_SUCH_JOB')
  bench.crash()
  expect(runAll(bench)).toEqual([299, 2])
})

test.for([{}, { delay: 500 }])('jobs that have not committed are replaced too: %o', (more) => {
  const bench = new QueueBench()
  bench.sendAdd([newest(1, more), newest(2, more)])
  bench.sendAdd([newest(3, more)])
  bench.add(newest(4, more), newest(5, more))
  expect(runAll(bench)).toEqual([5])
})

test.for<[string, NewJob, NewJob]>([
  ['kind', newest(1, {}, { kind: 'a' }), newest(2, {}, { kind: 'b' })],
  ['tenant', newest(1, {}, { tenant: 'a' }), newest(2, {}, { tenant: 'b' })],
  ['key', newest(1), newest(2, { keys: ['other'] })],
  ['time to live', newest(1, { isReplacing: false, ttlMs: 60_000 }), newest(2)],
])('a job with another %s keeps its payload', ([, first, second]) => {
  for (const transactions of [[[first, second]], [[first], [second]]]) {
    const bench = new QueueBench()
    for (const jobs of transactions) bench.add(...jobs)
    expect(runAll(bench)).toEqual([1, 2])
  }
})

test('a job that waits for its retry keeps its payload, and runs first', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 1 }, QUEUE)
  bench.add(newest(1))
  bench.settle(1, bench.takeHanded(1), 'retry', { reason: 'down', delayMs: 500 })
  bench.add(newest(2))
  bench.add(newest(3))
  expect(runAll(bench, 2)).toEqual([1, 3])
})

test('replace is refused outside a queue, and for a job that may never run', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1))
  for (const job of [{ number: 2, name: 'n', isReplacing: true }, newest(2, { after: [1] }), newest(2, { ttlMs: 5 })])
    expect(textOf(bench.add(job))).toBe('INVALID_ARGUMENT')
})

const NAMES = ['a', 'b']
const steps = fc.array(
  fc.oneof(
    { weight: 5, arbitrary: fc.array(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 3 }) },
    {
      weight: 6,
      arbitrary: fc.constantFrom('commit', 'lag', 'lag', 'pass', 'begin', 'done', 'done', 'retry', 'returned'),
    },
    { weight: 1, arbitrary: fc.constantFrom('crash', 'resend') },
  ),
  { minLength: 20, maxLength: 60 },
)

test.for(seedsOf(1, 4))(
  'the last payload of a name runs last, and two jobs of one name never run at once: GOMQ_SEED=%i',
  async (seed) => {
    const check = (program: (string | string[])[], delay: number) => {
      const bench = new QueueBench()
      const [nameOf, added, started] = [new Map<number, string>(), new Map<string, number>(), new Map<string, number>()]
      const sent: NewJob[][] = []
      let [worker, held] = [100, [] as Handed[]]
      const join = () => bench.work(++worker, { settings: { maxAttempts: 1_000 }, messages: 10_000 }, QUEUE)
      const send = (at: number) =>
        bench.sendAdd(sent[at]!, CALLER, { call: { caller: 7, number: at + 1, floor: 0, heldMs: 0 } })
      const receive = () => {
        for (const handed of bench.takeHanded(worker)) {
          const [number, name] = [numberOf(handed), nameOf.get(numberOf(handed))!]
          expect(held.map((each) => nameOf.get(numberOf(each)))).not.toContain(name)
          expect(number).toBeGreaterThanOrEqual(started.get(name) ?? 0)
          started.set(name, number)
          held.push(handed)
        }
      }
      join()
      for (const step of program) {
        if (typeof step !== 'string') {
          const jobs = step.map((name) => {
            added.set(name, nameOf.set(nameOf.size + 1, name).size)
            return newest(nameOf.size, { name, delay })
          })
          send(sent.push(jobs) - 1)
        } else if (step === 'commit') bench.commitAll()
        else if (step === 'lag') lag(bench, 130)
        else if (step === 'pass') bench.pass(300)
        else if (step === 'crash' || step === 'resend') {
          if (step === 'crash') {
            bench.crash()
            held = []
            join()
          }
          for (const at of sent.keys()) send(at)
        } else if (step === 'begin') for (const each of held.slice(0, 1)) bench.sendBegin(worker, [each])
        else if (held.length > 0)
          bench.settle(worker, [held.shift()!], step as 'done', step === 'retry' ? { reason: 'x', delayMs: 200 } : {})
        receive()
      }
      for (let round = 0; round < 100; round++) {
        if (held.length > 0) bench.settle(worker, held.splice(0), 'done')
        bench.pass(1_000)
        receive()
      }
      expect(bench.sent.get(CALLER)?.filter(({ type }) => type === PacketType.ERROR) ?? []).toEqual([])
      expect(started).toEqual(added)
    }
    await fc.assert(fc.property(steps, fc.constantFrom(0, 0, 250), check), { seed, numRuns: 25 })
  },
)
