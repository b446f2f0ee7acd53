import { PacketType, START_PERMIT_MS } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { GroupChange } from '../../../src/groups/operating/group-commands.js'
import { texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'
import { TakingBench } from '../../support/taking-bench.js'

const [WORKER, OTHER] = [1, 2]
const CONFIRMATION = { type: PacketType.CREDIT, subscriptionId: 1, messages: 0, bytes: 0, recalls: 1 } as const

describe.each([
  ['the pause of a tenant', true],
  ['a postponed tenant', true],
  ['the pause of the group', true],
  ['the pause of the group', false],
  ['a postponed group', false],
  ['a new limit', true],
  ['a new limit', false],
  ['a new costPerJob', false],
] as const)('the answer to %s (tenants: %s)', (what, hasTenants) => {
  /** A worker has fetched a message of each of the tenants `a` and `b`. Another worker has one of `a`. */
  function fetched() {
    const bench = new JobBench()
    const rate = { count: 1_000, perMs: 1_000, burst: 1_000 }
    const settings = {
      filters: ['jobs/#'],
      ...(what === 'a new costPerJob' && { rate }),
      ...(hasTenants && { tenants: { by: 'key' as const } }),
    }
    bench.work(WORKER, { settings, answersRecalls: true, messages: 2 })
    bench.publishFrom('jobs/a', ['a', 'b'], { keys: ['a', 'b'] })
    bench.work(OTHER, { settings, messages: 1 })
    bench.publishFrom('jobs/a', ['a'], { keys: ['a'] })
    const [handed, others] = [bench.takeHanded(WORKER), bench.takeHanded(OTHER)]
    bench.sendBegin(OTHER, others)
    let count = 0
    const answer = () => void count++
    const change = () => {
      if (what === 'a postponed tenant' || what === 'a postponed group')
        return void bench.settle(OTHER, others, 'returned', {
          delayMs: 60_000,
          pauses: hasTenants ? 'tenant' : 'group',
        })
      bench.command(({ groups }, nowMs) => {
        if (what === 'the pause of a tenant') groups.tenants.set('g', 'a', { isPaused: true }, nowMs, answer)
        else if (what === 'the pause of the group') groups.pause('g', true, nowMs, answer)
        else if (what === 'a new costPerJob')
          groups.put('g', { rate: { ...rate, costPerJob: 10 } }, undefined, nowMs, answer)
        else groups.put('g', { inWorkMax: 1 }, undefined, nowMs, answer)
      })
    }
    return { bench, handed, change, answers: () => (count += bench.takeSettled(OTHER).length) }
  }

  test('waits until the worker confirms the recall, even of messages whose start is stored', () => {
    const { bench, handed, change, answers } = fetched()
    bench.sendBegin(WORKER, handed, 'stored')
    change()
    const { offset } = handed[0]!
    const recalled = bench.take(WORKER).flatMap((each) => (each.type === PacketType.JOINED && each.recalled) || [])
    expect([answers(), recalled]).toEqual([0, [offset, offset + (what.includes('tenant') ? 1 : 2)]])
    bench.packet(WORKER, CONFIRMATION)
    expect(answers()).toBe(1)
  })

  test.each(['hangs', 'is cut off'])('waits for the end of the permit of a worker that %s', (how) => {
    const { bench, change, answers } = fetched()
    if (how === 'is cut off') bench.engine.handleClosed(WORKER, bench.nowMs)
    change()
    bench.pass(START_PERMIT_MS - 1)
    expect(answers()).toBe(0)
    bench.pass(1)
    expect(answers()).toBe(1)
  })
})

test.each(['a pause', 'a second pause'])(
  'a new leader confirms %s only when the permits of absent workers have ended',
  (what) => {
    const bench = new JobBench({ groupReturnMs: 2000 })
    bench.work(WORKER, { answersRecalls: true })
    bench.add({ number: 1 })
    if (what === 'a second pause') bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs))
    bench.crash()
    let answers = 0
    bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs, () => void answers++))
    expect(answers).toBe(0)
    bench.pass(START_PERMIT_MS)
    expect(answers).toBe(1)
  },
)

test.each(['the same', 'a new'])('%s leader answers a resent pause only after the recall', (leader) => {
  const bench = new JobBench({ groupReturnMs: 2000 })
  bench.work(WORKER, { settings: { filters: ['jobs/#'], tenants: { by: 'key' } }, answersRecalls: true, member: 7 })
  bench.publishFrom('jobs/a', ['a'], { keys: ['a'] })
  const call = { caller: 1, number: 1, floor: 1, heldMs: 0 }
  const request = { requestId: 9, group: 'g', tenant: 'a', countMax: 1, change: { isPaused: true }, call }
  const pause = (connectionId: number) => {
    bench.connect(connectionId, `operator-${connectionId}`)
    bench.packet(connectionId, { type: PacketType.TENANTREQ, ...request })
    bench.commitAll()
  }
  pause(20)
  if (leader === 'a new') bench.crash()
  pause(21)
  const isAnswered = () => bench.take(21).some(({ type }) => type === PacketType.TENANTRESP)
  expect(isAnswered()).toBe(false)
  bench.pass(START_PERMIT_MS)
  expect(isAnswered()).toBe(true)
})

test.each<GroupChange>([
  { rate: { count: 1, perMs: 1000 } },
  { ratePerSec: 1 },
  { tenants: { by: 'key', inWorkMax: 1 } },
  { tenants: { by: 'key', rate: { count: 1, perMs: 1000 } } },
])('the new limit %j waits for a recall', (change) => {
  const bench = new JobBench()
  bench.work(WORKER, { settings: { filters: ['jobs/#'], tenants: { by: 'key' } }, answersRecalls: true })
  bench.publishFrom('jobs/a', ['a'])
  let answers = 0
  bench.command(({ groups }, nowMs) => groups.put('g', change, undefined, nowMs, () => void answers++))
  expect(answers).toBe(0)
  bench.packet(WORKER, CONFIRMATION)
  expect(answers).toBe(1)
})

test('a worker that returns need not confirm the recalls that it has missed', () => {
  const bench = new JobBench()
  bench.work(WORKER, { answersRecalls: true, member: 7 })
  bench.publishFrom('jobs/a', ['a'])
  const claims = bench.takeHanded(WORKER)
  bench.engine.handleClosed(WORKER, bench.nowMs)
  let answers = 0
  bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs, () => void answers++))
  expect(answers).toBe(0)
  bench.work(OTHER, { answersRecalls: true, member: 7, claims })
  expect(answers).toBe(1)
})

test('an HTTP worker that postpones the group gets its answer after the recall', () => {
  const bench = new TakingBench()
  bench.publishFrom('jobs/a', ['a', 'b'])
  const taken = bench.takeNow({ max: 1 })
  bench.join(WORKER, 'g', { answersRecalls: true })
  const asked = bench.sendFinish(taken, 'returned', 60_000, 'group')
  bench.commitAll()
  expect(asked.answer).toBeUndefined()
  bench.packet(WORKER, CONFIRMATION)
  expect(asked.answer).toEqual(['ok'])
})

test('an HTTP request that is still gathering gets nothing after a pause', () => {
  const bench = new TakingBench()
  bench.publishFrom('jobs/a', ['a'])
  bench.finish(bench.takeNow(), 'retry', 0)
  bench.publishFrom('jobs/a', ['b'])
  const asked = bench.sendTake({ waitMs: 10_000 })
  bench.answerRead()
  expect(bench.view.inWork).toBe(1)
  bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs))
  bench.pass(1000)
  expect([asked.answer, bench.view.inWork]).toEqual([undefined, 0])
  bench.command(({ groups }, nowMs) => groups.pause('g', false, nowMs))
  expect(asked.answer).toMatchObject([{ text: 'a' }, { text: 'b' }])
})

test('no later message passes those that were released, in whatever order they return', () => {
  const bench = new JobBench()
  bench.work(WORKER, { messages: 2 })
  for (const text of 'abc') bench.publishFrom('jobs/a', [text])
  const [a, b] = bench.takeHanded(WORKER)
  bench.sendSettle(WORKER, [b!], 'returned')
  bench.packet(WORKER, { type: PacketType.CREDIT, subscriptionId: 1, messages: 3, bytes: 0 })
  bench.settle(WORKER, [a!], 'returned')
  expect(texts(bench.takeHanded(WORKER))).toEqual(['a', 'b', 'c'])
})
