import { GomqError, type Packet, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { Authorizer } from '../../../src/access/authorizer.js'
import { texts } from '../../support/group-bench.js'
import { CALLER, idOf, JobBench, numberOf, textOf } from '../../support/job-bench.js'

/** One worker that holds job 1. */
function working() {
  const bench = new JobBench({ groupReturnMs: 2000 })
  bench.work(1, { settings: { filters: ['jobs/#'], orderBy: 'key' } })
  bench.add({ number: 1, keys: ['k'] })
  const job = bench.takeHanded(1)[0]!
  bench.sendBegin(1, [job])
  return { bench, job }
}

const cancelledIn = (packets: readonly Packet[]) =>
  packets.flatMap((packet) => (packet.type === PacketType.JOINED ? (packet.cancelled ?? []) : []))

test('a result is stored with the acknowledgement or not at all', () => {
  const { bench, job } = working()
  bench.sendDone(1, job, 'lost')
  bench.commit(bench.log.length - 1)
  bench.crash()
  bench.work(1, { claims: [], done: [job] })
  expect(bench.status(1)).toBe('inWork')
  bench.sendDone(1, job, 'kept')
  expect(bench.status(1)).toBe('inWork')
  bench.crash()
  expect(bench.status(1)).toBe('done: kept')
})

test('progress writes nothing to the log, wakes a watcher, and counts only from the member that has the job', () => {
  const { bench, job } = working()
  bench.work(2)
  const first = bench.answerTo(bench.sendAsk(1, 'status'))
  const seen = first?.type === PacketType.JOBRESP ? first.jobs[0]!.version : ''
  const watching = bench.sendAsk(1, 'status', { seen, waitMs: 60_000 })
  const { logEnd } = bench
  const notify = (connectionId: number, text: string) =>
    bench.packet(connectionId, { ...job, type: PacketType.PROGRESS, value: new TextEncoder().encode(text) })
  notify(2, 'not mine')
  expect(bench.answerTo(watching)).toBeUndefined()
  notify(1, 'half')
  expect([textOf(bench.answerTo(watching)), bench.logEnd]).toEqual(['inWork: half', logEnd])
})

test('a cancelled job in work keeps its key until its member lets go, and is neither retried nor a dead letter', () => {
  const { bench, job } = working()
  bench.add({ number: 2, keys: ['k'] })
  const asked = bench.sendAsk(1, 'cancel')
  expect(cancelledIn(bench.take(1)), 'a worker that stops before the commit would report it as done').toEqual([])
  expect(bench.answerTo(asked)).toMatchObject({ isCancelled: true })
  expect(cancelledIn(bench.sent.get(1)!)).toEqual([job.offset, job.offset + 1])
  expect(bench.takeHanded(1)).toEqual([])
  bench.settle(1, [job], 'dead')
  expect([bench.takeHanded(1).map(numberOf), bench.stored('dead/g')]).toEqual([[2], []])
  expect([bench.status(1), bench.cancel(1)]).toEqual(['cancelled: it was cancelled', false])
})

test('if cancelling and finishing meet, the first in the log counts, and both sides are told', () => {
  const first = working()
  const cancelling = first.bench.sendAsk(1, 'cancel')
  first.bench.sendDone(1, first.job, 'late')
  expect(first.bench.answerTo(cancelling)).toMatchObject({ isCancelled: true })
  expect(first.bench.take(1).map(({ type }) => type)).toEqual([PacketType.JOINED, PacketType.SETTLED])
  expect(first.bench.status(1)).toBe('cancelled: it was cancelled')

  const second = working()
  second.bench.sendDone(1, second.job, 'in time')
  expect([second.bench.cancel(1), second.bench.status(1)]).toEqual([false, 'done: in time'])
})

test('a transaction that acknowledges a cancelled job is refused, once the cancellation is safe', () => {
  const { bench, job } = working()
  bench.sendAsk(1, 'cancel')
  const acks = [{ subscriptionId: 1, messages: [job.dispatchId, job.offset, job.offset + 1] }]
  bench.packet(1, { type: PacketType.TRANSACT, requestId: 777, acks, batches: [] })
  expect(bench.sent.get(1) ?? []).toEqual([])
  expect(bench.answerTo(777, 1)).toMatchObject({ code: 'JOB_CANCELLED' })
})

test('a worker that comes back to the next leader and claims a cancelled job is told to stop', () => {
  const { bench, job } = working()
  bench.pass(50)
  bench.cancel(1)
  bench.crash()
  bench.work(1, { claims: [job] })
  expect(cancelledIn(bench.take(1))).toEqual([job.offset, job.offset + 1])
})

/** Lets time pass, while everything commits. */
function live(bench: JobBench, ms: number): void {
  for (let left = ms; left > 0; left -= 50) {
    bench.pass(50)
    bench.commitAll()
  }
}

test.each([
  { log: 'does not know of its start', workedMs: 0, awayMs: 0 },
  { log: 'lists it as dispatched', workedMs: 150, awayMs: 0 },
  { log: 'has its lease', workedMs: 5000, awayMs: 0 },
  { log: 'has its lease, and the worker is late', workedMs: 5000, awayMs: 5000 },
])('a job that is cancelled before its worker is back keeps its key, if the log $log', ({ workedMs, awayMs }) => {
  const { bench, job } = working()
  bench.add({ number: 2, keys: ['k'] })
  live(bench, workedMs)
  bench.crash()
  bench.work(2)
  live(bench, awayMs)
  expect(bench.cancel(1)).toBe(true)
  bench.work(1, { claims: [job] })
  const packets = bench.take(1)
  expect(packets.find(({ type }) => type === PacketType.JOINED)).toMatchObject({ lost: null })
  expect(cancelledIn(packets)).toEqual([job.offset, job.offset + 1])
  live(bench, 3000)
  expect([...bench.takeHanded(1), ...bench.takeHanded(2)]).toEqual([])
  bench.settle(1, [job])
  expect([...bench.takeHanded(1), ...bench.takeHanded(2)].map(numberOf)).toEqual([2])
})

test.each([150, 5000])('a cancelled job frees its key if its worker of %d ms never comes back', (workedMs) => {
  const { bench } = working()
  bench.add({ number: 2, keys: ['k'] })
  live(bench, workedMs)
  bench.crash()
  expect(bench.cancel(1)).toBe(true)
  live(bench, 60_000)
  bench.work(2)
  expect([bench.takeHanded(2).map(numberOf), bench.stored('dead/g')]).toEqual([[2], []])
})

test.each([
  { isCancelled: true, workedMs: 150, awayMs: 0 },
  { isCancelled: true, workedMs: 5000, awayMs: 5000 },
  { isCancelled: false, workedMs: 5000, awayMs: 5000 },
])('a started message does not count as one that waits while its worker is on its way back: %j', (given) => {
  const { bench, job } = working()
  live(bench, given.workedMs)
  bench.crash()
  bench.work(2)
  const { isCancelled } = given
  bench.packet(CALLER, { type: PacketType.RETRYREQ, requestId: 701, group: 'g', isCancelled, offsets: [job.offset] })
  bench.commitAll()
  live(bench, given.awayMs)
  bench.work(1, { claims: [job] })
  live(bench, 3000)
  expect([bench.answerTo(701), bench.status(1), bench.takeHanded(2)]).toMatchObject([{ count: 0 }, 'inWork', []])
})

test('a delayed job that is cancelled never runs, also while it is being published', () => {
  for (const isReleasing of [false, true]) {
    const bench = new JobBench()
    bench.work(1)
    bench.add({ number: 1, delay: 500 })
    bench.pass(499)
    bench.nowMs++
    if (isReleasing) bench.engine.handleTick(bench.nowMs)
    expect(bench.highWatermark < bench.logEnd).toBe(isReleasing)
    expect(bench.cancel(1)).toBe(true)
    bench.pass(100)
    expect([bench.takeHanded(1), bench.status(1)]).toEqual([[], 'cancelled: it was cancelled'])
  }
})

test('any message that the group has not started can be cancelled by its offset, and no other', () => {
  const bench = new JobBench()
  bench.work(1, { messages: 2 })
  bench.work(2, {}, 'other')
  bench.publishFrom('jobs/a', ['started', 'fetched', 'new', 'kept'])
  bench.publishFrom('elsewhere', ['not of the group'])
  bench.sendBegin(1, bench.takeHanded(1).slice(0, 1))
  const offsets = [...bench.stored('jobs/a').slice(0, 3), ...bench.stored('elsewhere')].map(({ offset }) => offset)
  const cancel = (requestId: number) => {
    bench.packet(CALLER, { type: PacketType.RETRYREQ, requestId, group: 'g', isCancelled: true, offsets })
    return bench.answerTo(requestId)
  }
  expect([cancel(701), cancel(702)]).toMatchObject([{ count: 2 }, { count: 0 }])
  bench.crash()
  bench.work(1)
  bench.pass(10_000)
  expect(texts(bench.takeHanded(1)).toSorted()).toEqual(['kept', 'started'])
  bench.work(2, {}, 'other')
  bench.pass(10_000)
  expect(bench.takeHanded(2)).toHaveLength(4)
})

test('a name, an id or a dedupeId gives the earlier job, and the name is free when that has ended', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.sendAdd([
    { number: 1, name: 'n' },
    { number: 2, dedupeId: 'd', delay: 10 },
  ])
  const repeating = [
    { number: 3, name: 'n' },
    { number: 4, dedupeId: 'd' },
    { number: 1 },
    { number: 5, after: [3, 4] },
  ]
  expect(bench.add(...repeating)).toMatchObject({ knownJobs: [3, 1, 4, 2, 1, 1].map(idOf) })
  bench.pass(10)
  bench.settle(1, bench.takeHanded(1))
  bench.pass(10)
  expect(bench.takeHanded(1).map(numberOf)).toEqual([5])
  expect(bench.add({ number: 6, name: 'n' })).toMatchObject({ knownJobs: null })
  const found = bench.answerTo(bench.sendAsk(0, 'status', { group: 'g', id: null, name: 'n' }))
  expect(found).toMatchObject({ jobs: [{ id: idOf(6) }] })
})

test('a transaction with an unknown child, or a topic that the group does not read, stores nothing', () => {
  const bench = new JobBench()
  bench.work(1)
  expect(bench.add({ number: 1 }, { number: 2, after: [1, 7] })).toMatchObject({ code: 'NO_SUCH_JOB' })
  expect(bench.add({ number: 1 }, { number: 2, topic: 'other' })).toMatchObject({ code: 'INVALID_ARGUMENT' })
  expect([bench.dataBatches(), bench.status(1)]).toEqual([[], 'NO_SUCH_JOB'])
})

test('the user who added a job may see and cancel it; others need the permissions to read and to administer its topic', () => {
  const only =
    (...users: string[]) =>
    ({ user }: { user: string | null }) =>
      users.includes(user ?? '') ? undefined : new GomqError('NOT_AUTHORIZED', 'no')
  const authorizer: Authorizer = {
    ...{ connect: ({ clientId, user }) => ({ clientId, user: user ?? null }), mayPublish: only('owner', 'stranger') },
    ...{ maySubscribe: only('reader'), mayAdminister: only('admin') },
  }
  const bench = new JobBench({ authorizer })
  const users = ['stranger', 'reader', 'owner', 'admin']
  for (const [i, user] of users.entries()) bench.connectAs(user, i + 1, user)
  bench.answerTo(bench.sendAdd([{ number: 1 }], 3), 3)
  const allowed = (send: (connectionId: number) => number) =>
    users.filter((_, i) => textOf(bench.answerTo(send(i + 1), i + 1)) !== 'NOT_AUTHORIZED')
  expect(allowed((from) => bench.sendAsk(1, 'status', {}, from))).toEqual(['reader', 'owner', 'admin'])
  expect(allowed((from) => bench.sendAsk(1, 'cancel', {}, from))).toEqual(['owner', 'admin'])
  expect(allowed((from) => bench.sendAdd([{ number: 10 + from, after: [1] }], from))).toEqual(['owner'])
})

test('a job is no duplicate of one on a topic for which its user has no permission', () => {
  const refused = () => new GomqError('NOT_AUTHORIZED', 'no')
  const authorizer: Authorizer = {
    connect: ({ clientId, user }) => ({ clientId, user: user ?? null }),
    mayPublish: ({ user }, topic) => (topic === `jobs/${user}` ? undefined : refused()),
    ...{ maySubscribe: refused, mayAdminister: refused },
  }
  const bench = new JobBench({ authorizer })
  for (const [i, user] of ['ann', 'bob'].entries()) bench.connectAs(user, i + 1, user)
  const add = (number: number, user: string, from: number) =>
    bench.answerTo(bench.sendAdd([{ number, name: 'n', topic: `jobs/${user}` }], from), from)
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'] }, undefined, nowMs))
  add(1, 'ann', 1)
  expect(textOf(add(2, 'bob', 2))).toBe('NOT_AUTHORIZED')
  expect(add(3, 'ann', 1)).toMatchObject({ knownJobs: [idOf(3), idOf(1)] })
})
