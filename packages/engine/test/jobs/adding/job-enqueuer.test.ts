import type { JobrespPacket } from '@gomq/protocol'
import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { hashOfMessageKey, KEYLESS_HASH } from '../../../src/state/jobs/message-keys.js'
import { batchOf } from '../../support/client-batch.js'
import { texts } from '../../support/group-bench.js'
import { CALLER, idOf, JobBench, type NewJob, textOf } from '../../support/job-bench.js'
import { queueJob } from '../../support/queue-bench.js'

test('a transaction stores its plain messages and its new jobs, and names what each other job repeats', () => {
  const bench = new JobBench()
  bench.add({ number: 1 }, { number: 2, dedupeId: 'known' })
  const numbers = [1, 3, 4, 5, 6]
  bench.packet(CALLER, {
    ...{ type: PacketType.TRANSACT, requestId: 99, acks: [] },
    batches: [
      batchOf('jobs/a', ['plain']),
      batchOf(
        'jobs/a',
        numbers.map((number) => `job ${number}`),
      ),
    ],
    ids: [['plain'], ['unused', 'new', 'known', 'plain', 'new']].map((ids) => ({
      ids,
      dedupeMs: 1_000,
      isReplacing: false,
      callId: 9,
    })),
    jobs: [null, { group: 'g', keepMs: 1_000, ids: numbers.map(idOf), names: null, after: null }],
  })
  const knownJobs = [idOf(1), idOf(1), idOf(4), idOf(2), idOf(5), '', idOf(6), idOf(3)]
  expect(bench.answerTo(99)).toMatchObject({ knownJobs })
  expect([texts(bench.stored('jobs/a')), bench.status(3)]).toEqual([['job 1', 'job 2', 'plain', 'job 3'], 'queued'])
})

test('a name finds its newest open job', () => {
  const bench = new JobBench()
  const found = () => {
    const answer = bench.answerTo(bench.sendAsk(0, 'status', { group: 'g', id: null, name: 'n' })) as JobrespPacket
    return Number(answer.jobs[0]!.id)
  }
  bench.work(1)
  bench.add({ number: 1, name: 'n' })
  const first = bench.takeHanded(1)
  bench.settle(1, first, 'dead')
  bench.add({ number: 2, name: 'n' })
  bench.command(({ groups }, nowMs) => groups.redrive('g', [first[0]!.offset], nowMs))
  expect(found()).toBe(2)
  bench.settle(1, bench.takeHanded(1))
  expect(found()).toBe(1)
})

test('names, children, topics and groups take memory once, and release it', () => {
  const bench = new JobBench()
  let number = 0
  const bytesOf = (job: Partial<NewJob>) => {
    const before = bench.state.jobs.kept.extraBytes
    bench.add({ number: ++number, ...job })
    return bench.state.jobs.kept.extraBytes - before
  }
  const ofGroup = bytesOf({})
  const jobs = [{}, { name: 'n' }, { name: 'n'.repeat(100) }, { after: [1] }, { after: [1, 2] }, { topic: 'jobs/b' }]
  const sizes = [...jobs.map(bytesOf), ofGroup]
  expect(sizes).toEqual([...new Set([0, ...sizes])].sort((a, b) => a - b))
  expect(bytesOf({ group: 'h' })).toBe(ofGroup)
  while (number > 0) bench.cancel(number--)
  bench.pass(61_000)
  expect([bench.state.jobs.kept.extraBytes, bench.state.jobs.lasting.extraBytes]).toEqual([0, 0])
})

test('a call is refused if the children of its job do not fit into the memory', () => {
  const bench = new JobBench({ budgetBytes: 1024 * 1024 })
  bench.add({ number: 1 })
  expect(textOf(bench.add({ number: 2, after: Array(10_000).fill(1) }))).toBe('LIMIT_EXCEEDED')
  expect(bench.add({ number: 2, after: [1] })?.type).toBe(PacketType.TRANSACTED)
})

test('a parent waits for the job that its child repeats, wherever that child is in the call', () => {
  const bench = new JobBench()
  bench.add({ number: 1, name: 'n' })
  bench.add({ number: 2 }, { number: 3, name: 'n' }, { number: 4, after: [3] })
  expect(bench.answerTo(bench.sendAsk(4, 'children'))).toMatchObject({ jobs: [{ id: idOf(1) }] })
})

test('a job of a group keeps the hash of its key for erasures, and a job of a queue needs none', () => {
  const bench = new JobBench()
  bench.add({ number: 1, keys: ['ann'] }, { number: 2 }, queueJob(3, { keys: ['ann'] }))
  const hashes = Array.from(bench.state.jobs.messageKeys.entries(), ([, hash]) => hash)
  expect(hashes).toEqual([hashOfMessageKey('ann'), KEYLESS_HASH])
})
