import { type GroupSettingsPart, type Offset, PacketType, topicMatches } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { GROUP_AWAY_KEYS_MS, GROUP_RETURN_MS, GROUP_TOPIC_AWAY_MS } from '../../../src/limits.js'
import { GroupBench, type Handed, texts } from '../../support/group-bench.js'

const start = (bench: GroupBench, id: number, filter: string, messages = 1000) =>
  bench.join(id, 'g', { member: id, settings: { filters: [filter] }, messages })

const finish = (bench: GroupBench, id: number): string[] => {
  const handed = bench.takeHanded(id)
  if (handed.length > 0) bench.settle(id, handed)
  return texts(handed)
}

/** A program with one worker for `a` and one for `b` has done a message of each, and has stopped. */
function stopped(bench: GroupBench = new GroupBench()): GroupBench {
  start(bench, 1, 'a')
  start(bench, 2, 'b')
  for (const topic of ['a', 'b']) bench.publishFrom(topic, [`${topic}0`])
  expect([finish(bench, 1), finish(bench, 2)]).toEqual([['a0'], ['b0']])
  for (const id of [1, 2]) bench.leave(id)
  for (const value of ['b1', 'a1', 'b2', 'a2']) bench.publishFrom(value[0]!, [value])
  return bench
}

test('a topic that leaves a group and returns continues where it was, also over a crash', () => {
  const bench = stopped()
  start(bench, 3, 'a')
  expect(bench.engine.listing.group('g')!.settings.filters).toEqual(['a'])
  expect(finish(bench, 3)).toEqual(['a1', 'a2'])
  bench.leave(3)
  bench.join(4, 'g', { settings: { filters: ['a', 'b'] }, messages: 1 })
  expect(finish(bench, 4)).toEqual(['b1'])
  const stateOf = (topic: string) =>
    bench.engine.listing.statusIn('g', topic, bench.stored(topic).at(-1)!.offset as Offset)?.state
  expect([stateOf('a'), stateOf('b')]).toEqual(['done', 'ahead'])
  bench.crash()
  bench.join(5, 'g', { settings: {} })
  expect(finish(bench, 5)).toEqual(['b2'])
  expect([stateOf('a'), stateOf('b')]).toEqual(['done', 'done'])
})

test('the unfinished messages of a topic that has left go to no consumer of another topic, until a week has passed', () => {
  const bench = stopped()
  bench.join(3, 'g', { settings: {}, filters: ['b'] })
  const [failed] = bench.takeHanded(3)
  bench.settle(3, [failed!], 'retry', { delayMs: 10 })
  bench.leave(3)
  start(bench, 4, 'a')
  bench.pass(1000)
  expect(finish(bench, 4).sort()).toEqual(['a1', 'a2'])
  start(bench, 5, 'b')
  expect(texts(bench.takeHanded(5))).toEqual(['b1', 'b2'])
  bench.leave(5)
  bench.leave(4)
  bench.nowMs += 1000
  start(bench, 6, 'a')
  expect(finish(bench, 6)).toEqual([])
  bench.leave(6)
  bench.nowMs += GROUP_TOPIC_AWAY_MS
  start(bench, 7, 'a')
  expect(finish(bench, 7)).toContain('b1')
})

test('the messages of a topic that has left hold up their keys for a minute, and get their places back when it returns', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['a', 'b'], orderBy: 'key' } })
  bench.publishFrom('b', ['b1', 'b2'], { keys: ['k', 'k'] })
  bench.leave(1)
  start(bench, 2, 'a')
  for (const value of ['a3', 'b4']) bench.publishFrom(value[0]!, [value], { keys: ['k'] })
  expect(finish(bench, 2)).toEqual([])
  bench.nowMs += GROUP_AWAY_KEYS_MS - 1000
  bench.credit(2, 1)
  bench.pass(1100)
  expect(finish(bench, 2)).toEqual(['a3'])
  start(bench, 3, 'b')
  expect([finish(bench, 3), finish(bench, 3), finish(bench, 3)]).toEqual([['b1'], ['b2'], ['b4']])
})

test('a consumer that connects again gets back the topic that another program has dropped, but not one that an operator has', () => {
  const bench = stopped()
  start(bench, 3, 'a')
  bench.join(4, 'g', { member: 2, settings: {}, filters: ['b'], claims: [] })
  expect(finish(bench, 4)).toEqual(['b1', 'b2'])
  bench.leave(4)
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['a'] }, undefined, nowMs))
  bench.join(5, 'g', { member: 2, settings: {}, filters: ['b'], claims: [] })
  expect(bench.engine.listing.group('g')!.settings.filters).toEqual(['a'])
})

/** A worker has got `a1` and `b1`, and the broker has crashed before it recorded that. */
function crashedInDispatch(settings: GroupSettingsPart = {}): { bench: GroupBench; held: Handed[] } {
  const bench = new GroupBench({ groupReturnMs: GROUP_RETURN_MS })
  bench.join(1, 'g', { member: 1, settings: { filters: ['a', 'b'], ...settings } })
  for (const value of ['a1', 'b1']) bench.publishFrom(value[0]!, [value])
  const held = bench.takeHanded(1)
  bench.crash()
  return { bench, held }
}

const setTopics = (bench: GroupBench, ...filters: string[]) =>
  bench.command(({ groups }, nowMs) => groups.put('g', { filters }, undefined, nowMs))

const lostOf = (bench: GroupBench, id: number) =>
  bench.take(id).flatMap((packet) => (packet.type === PacketType.JOINED && packet.lost) || [])

test.each([{}, { tenants: { by: 'key' } }] as const)(
  'a message whose topic has left before its dispatch was recorded does not count as done (%j)',
  (settings) => {
    const { bench, held } = crashedInDispatch(settings)
    setTopics(bench, 'b')
    bench.join(2, 'g', { member: 1, settings: {}, claims: [], done: held })
    expect(lostOf(bench, 2)).toEqual([held[0]!.offset, held[0]!.offset + 1])
    bench.settle(2, [held[1]!])
    setTopics(bench, 'a', 'b')
    bench.pass(GROUP_RETURN_MS)
    expect(finish(bench, 2)).toEqual(['a1'])
  },
)

test('a claim that is being read when its topic leaves is lost, and its message runs once when the topic returns', () => {
  const { bench, held } = crashedInDispatch()
  // After a change of its topics, a group reads the log to decide on claims.
  setTopics(bench, 'a', 'b', 'c')
  bench.connect(2, 'c2', { features: bench.features })
  bench.sendJoin(2, 'g', { member: 1, settings: {}, claims: held })
  bench.engine.commands.groups.put('g', { filters: ['b', 'c'] }, undefined, bench.nowMs)
  while (bench.reads.length > 0) bench.answerRead()
  bench.commitAll()
  expect(lostOf(bench, 2)).toEqual([held[0]!.offset, held[0]!.offset + 1])
  bench.settle(2, [held[1]!])
  setTopics(bench, 'a', 'b', 'c')
  bench.pass(GROUP_RETURN_MS)
  expect(finish(bench, 2)).toEqual(['a1'])
})

test('a worker keeps its messages if the operator lets it come back before their topic leaves', () => {
  const { bench, held } = crashedInDispatch()
  let areKnown = false
  bench.command(({ groups }) => groups.whenMembersAreKnown('g', () => (areKnown = true)))
  bench.join(2, 'g', { member: 1, settings: {}, claims: held })
  expect([areKnown, lostOf(bench, 2)]).toEqual([false, []])
  bench.pass(GROUP_RETURN_MS)
  expect(areKnown).toBe(true)
  setTopics(bench, 'b')
  bench.settle(2, held)
  setTopics(bench, 'a', 'b')
  expect(finish(bench, 2)).toEqual([])
})

test('a policy that removes what is acknowledged keeps the messages of a topic that may return', () => {
  const bench = stopped()
  bench.putPolicy('#', { isAckedRemoved: true })
  bench.join(9, 'other', { settings: { filters: ['b'] } })
  finish(bench, 9)
  start(bench, 3, 'a')
  finish(bench, 3)
  for (let i = 0; i < 3; i++) bench.raise()
  bench.clean()
  start(bench, 4, 'b')
  expect(finish(bench, 4)).toEqual(['b1', 'b2'])
})

test('a topic that a worker adds with the earliest message begins there', () => {
  const bench = new GroupBench()
  for (const value of ['b1', 'a1']) bench.publishFrom(value[0]!, [value])
  start(bench, 1, 'a')
  expect(finish(bench, 1)).toEqual(['a1'])
  bench.join(2, 'g', { settings: { filters: ['a', 'b'] } })
  expect(texts(bench.takeHanded(2))).toEqual(['b1'])
})

const TOPICS = ['a/1', 'a/2', 'b/1', 'b/2', 'c']
const FILTERS = [...TOPICS, 'a/+', '+/1', 'b/#']
const layout = fc.uniqueArray(fc.tuple(fc.constantFrom(...FILTERS), fc.constantFrom(0, 0, 5, 9)), {
  minLength: 1,
  maxLength: 4,
  selector: ([filter]) => filter,
})
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ publish: fc.constantFrom(...TOPICS) }) },
  { weight: 3, arbitrary: fc.record({ work: fc.integer({ min: 1, max: 4 }), releasesIfSurplus: fc.boolean() }) },
  { weight: 3, arbitrary: fc.record({ layout, commits: fc.boolean() }) },
  fc.constant({ crash: true }),
)

test('however the topics and priorities change, no message of a topic that the group has had is skipped or repeated', async () => {
  const run = fc.property(layout, fc.array(step, { maxLength: 40, size: 'max' }), (first, steps) => {
    const bench = new GroupBench()
    const had = new Set<string>()
    const owed: string[] = []
    const done: string[] = []
    let id = 0
    const put = (pairs: readonly (readonly [string, number])[]) => {
      const change = { filters: pairs.map(([filter]) => filter), priorities: pairs.map(([, priority]) => priority) }
      bench.engine.commands.groups.put('g', change, undefined, bench.nowMs)
      for (const topic of TOPICS) if (change.filters.some((filter) => topicMatches(filter, topic))) had.add(topic)
    }
    const work = (messages: number, releasesIfSurplus: boolean) => {
      bench.join(++id, 'g', { settings: {}, messages })
      const handed = bench.takeHanded(id).slice(releasesIfSurplus ? 1 : 0)
      if (handed.length > 0) bench.settle(id, handed)
      done.push(...texts(handed))
      bench.leave(id)
    }
    put(first)
    for (const [i, each] of steps.entries()) {
      if ('layout' in each) put(each.layout)
      if (!('commits' in each) || each.commits) bench.commitAll()
      if ('crash' in each) bench.crash()
      else if ('work' in each) work(each.work, each.releasesIfSurplus)
      else if ('publish' in each) {
        bench.publishFrom(each.publish, [`${each.publish} ${i}`])
        if (had.has(each.publish)) owed.push(`${each.publish} ${i}`)
      }
    }
    put([['#', 0]])
    bench.commitAll()
    work(1000, false)
    expect(done).toEqual([...new Set(done)])
    expect(done).toEqual(expect.arrayContaining(owed))
  })
  await fc.assert(run, { numRuns: 150 })
})
