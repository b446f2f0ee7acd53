import { expect, it } from 'vitest'
import { idOf, JobBench } from '../support/job-bench.js'

const verify = ({ engine, nowMs }: JobBench) => engine.commands.verify(nowMs)

/** Each damages the state of an engine in which a worker holds the job with this key. */
const DAMAGES: Record<string, (bench: JobBench, rowId: number) => unknown> = {
  'jobs of g: the table counts 2, and its rows have 1': ({ state }) => state.jobs.ofGroup('g')!.count++,
  'the index of open jobs says otherwise': ({ state }, rowId) => state.jobs.ofGroup('g')!.open.delete(rowId),
  'its name does not find it': ({ state }) => state.jobs.ofGroup('g')!.byName.clear(),
  'is pinned, and no group needs it': ({ state }, rowId) => state.pins.add(rowId + 1),
  'is more than one of open, waiting and dead': ({ state }, rowId) => state.groups.get('g')!.dead.set(rowId, rowId),
  'are [], and their list has': ({ state }, rowId) => state.jobs.apply({ kind: 'jobsForgotten', rowIds: [rowId] }),
}

it.each(Object.entries(DAMAGES))('verify finds nothing in a sound engine, and after a damage: %s', (text, damage) => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1, name: 'report' })
  bench.pass(1_000)
  expect(verify(bench)).toEqual([])
  damage(bench, bench.state.jobs.rowIdOf(idOf(1))!)
  expect(verify(bench)).toContainEqual(expect.stringContaining(text))
})

it('verify has no answer while a change has not committed', () => {
  const bench = new JobBench()
  bench.sendAdd([{ number: 1 }])
  expect(verify(bench)).toBeUndefined()
})
