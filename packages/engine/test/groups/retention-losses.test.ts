import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { CommittedState } from '../../src/state/committed-state.js'
import { GroupBench } from '../support/group-bench.js'

/** A group whose consumer has done the job `done`, and has left. */
function deserted(settings: object = { filters: ['jobs/#'] }): GroupBench {
  const bench = new GroupBench()
  bench.putPolicy('jobs/#', { maxCount: 1 })
  bench.join(1, 'g', { settings })
  bench.publishFrom('jobs/a', ['done'])
  bench.settle(1, bench.takeHanded(1))
  bench.leave(1)
  return bench
}

const removeAll = (bench: GroupBench) => bench.raise(['jobs/#', bench.logEnd])
const missedOf = (bench: GroupBench) => bench.engine.listing.group('g')!.missed?.count
const statesOf = (bench: GroupBench, topic: string) =>
  bench.stored(topic).map(({ offset }) => bench.engine.listing.statusIn('g', topic, offset as Offset)?.state)

test('jobs that a limit removes are counted once, and the next consumer is notified, also after a restart', () => {
  const bench = deserted()
  bench.publishFrom('jobs/a', ['a', 'b'])
  bench.publishFrom('other', ['x'])
  bench.publishFrom('jobs/a', ['c'])
  removeAll(bench)
  removeAll(bench)
  bench.crash()
  bench.pass(3000)
  removeAll(bench)
  expect(missedOf(bench)).toBe(3)
  const restored = new CommittedState()
  for (const entry of bench.engine.snapshotEntries()) restored.restore(entry)
  expect(restored.missed.get('g')).toEqual(bench.state.missed.get('g'))
  const [, a, , c] = bench.stored('jobs/a')
  bench.join(2, 'g')
  expect(bench.takeMissed(2)).toEqual([[a!.offset, c!.offset + 1]])
  expect(statesOf(bench, 'jobs/a')).toEqual(['done', 'missed', 'missed', 'missed'])
  bench.join(3, 'g')
  expect(bench.takeMissed(3)).toEqual([])
})

test('a connected consumer is told at once, and the job that it holds is not missed', () => {
  const bench = deserted()
  bench.join(2, 'g', { messages: 1 })
  for (const text of ['held', 'lost']) bench.publishFrom('jobs/a', [text])
  removeAll(bench)
  expect(bench.takeMissed(2)).toHaveLength(1)
  expect(statesOf(bench, 'jobs/a')).toEqual(['done', 'inWork', 'missed'])
  expect(missedOf(bench)).toBe(1)
})

test('each priority counts from its own position', () => {
  const settings = { filters: ['jobs/#', 'jobs/fast'], priorities: [0, 9] }
  const bench = deserted(settings)
  for (const topic of ['jobs/a', 'jobs/fast', 'jobs/a']) bench.publishFrom(topic, ['x'])
  bench.join(2, 'g', { settings, messages: 1 })
  bench.settle(2, bench.takeHanded(2))
  removeAll(bench)
  expect([statesOf(bench, 'jobs/a'), statesOf(bench, 'jobs/fast')]).toEqual([['done', 'missed', 'missed'], ['done']])
  expect(missedOf(bench)).toBe(2)
})

test('with order by key, each job is either delivered or counted', () => {
  const settings = { filters: ['jobs/#'], orderBy: 'key' as const }
  const bench = deserted(settings)
  bench.join(2, 'g', { settings })
  for (const text of ['a', 'b', 'c']) bench.publishFrom('jobs/a', [text], { keys: ['k'] })
  removeAll(bench)
  bench.clean()
  let done = 0
  for (let handed = bench.takeHanded(2); handed.length > 0; handed = bench.takeHanded(2)) {
    done += handed.length
    bench.settle(2, handed)
  }
  expect(done + (missedOf(bench) ?? 0)).toBe(3)
})

test('a job that is done between the search and the new floor is not counted', () => {
  const bench = deserted()
  bench.publishFrom('jobs/a', ['a'])
  const wanted = [{ filter: 'jobs/#', before: bench.logEnd as Offset }]
  const doomed = bench.searchDoomed(wanted)
  bench.join(2, 'g')
  bench.settle(2, bench.takeHanded(2))
  const { version } = bench.engine.retentionRules()
  bench.command(({ policies }, nowMs) => policies.handleSurvey(wanted, version, nowMs, doomed))
  expect([bench.engine.listing.floorOf('jobs/a'), missedOf(bench)]).toEqual([wanted[0]!.before, undefined])
})

test('no floor rises if a group has gone back since the search', () => {
  const bench = deserted()
  const wanted = [{ filter: 'jobs/#', before: (bench.stored('jobs/a')[0]!.offset + 1) as Offset }]
  const doomed = bench.searchDoomed(wanted)
  bench.join(2, 'h', { from: { kind: 'earliest' }, messages: 0 })
  const { version } = bench.engine.retentionRules()
  bench.command(({ policies }, nowMs) => policies.handleSurvey(wanted, version, nowMs, doomed))
  expect(bench.engine.listing.floorOf('jobs/a')).toBe(0)
})

test('a long loss stays one range, and the jobs that were done between two losses stay done', () => {
  const bench = deserted()
  const lose = () => {
    bench.publishFrom('jobs/a', ['lost'])
    removeAll(bench)
  }
  for (let i = 0; i < 100; i++) lose()
  bench.join(2, 'g')
  bench.publishFrom('jobs/a', ['done'])
  bench.settle(2, bench.takeHanded(2))
  bench.leave(2)
  lose()
  expect(statesOf(bench, 'jobs/a')).toEqual(['done', ...Array(100).fill('missed'), 'done', 'missed'])
})
