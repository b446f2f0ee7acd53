import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { SortedJobs } from '../../src/job-table/sorted-jobs.js'
import type { JobAttributes } from '../../src/state/jobs/job.js'

const ATTRIBUTES_LIST = ['a', 'b', 'c'].map((topic) => ({ topic }) as JobAttributes)

test.for([1, 2, 3])('sorted jobs find the same keys as a sorted array, with seed %i', (seed) => {
  const random = new SeededRandom(seed)
  const [jobs, twin] = [new SortedJobs(), new Set<number>()]
  for (let step = 0; step < 20_000; step++) {
    // It grows to several chunks, and then shrinks to a few keys.
    const rowId = random.below(4_000)
    if (twin.has(rowId) && step > 5_000) {
      jobs.delete(rowId)
      twin.delete(rowId)
    } else if (!twin.has(rowId) && step < 10_000) {
      jobs.add(rowId, ATTRIBUTES_LIST[rowId % 3]!)
      twin.add(rowId)
    }
    if (step % 100 > 0) continue
    const [after, count, direction] = [random.below(4_100) - 50, 1 + random.below(700), random.pick([1, -1] as const)]
    const passed = [...twin]
      .filter((each) => direction * (each - after) > 0)
      .sort((a, b) => direction * (a - b))
      .slice(0, count)
    expect(jobs.find(after, direction, count, (_, { topic }) => topic !== 'a')).toEqual({
      found: passed.filter((each) => each % 3 > 0),
      last: passed[count - 1],
    })
    expect(jobs.count).toBe(twin.size)
    const attributesList = [...jobs.countsByAttributes.keys()]
    const own = attributesList.map((attributes) => [...twin].filter((each) => ATTRIBUTES_LIST[each % 3] === attributes))
    expect([...jobs.countsByAttributes.values()].map((each) => each.count)).toEqual(own.map(({ length }) => length))
    expect(jobs.endsOf(attributesList, 'first')).toEqual(own.map((rowIds) => Math.min(...rowIds)))
    expect(jobs.endsOf(attributesList, 'last')).toEqual(own.map((rowIds) => Math.max(...rowIds)))
  }
})

test('the earliest job is found also if another has a lower bound', () => {
  const list = new SortedJobs((rowId) => rowId)
  for (const rowId of [1, 2, 3]) list.add(rowId, { group: 'g', topic: 't' } as JobAttributes, rowId)
  expect(list.earliest((rowIds) => rowIds.map((rowId) => [rowId, rowId === 1 ? 9 : rowId]))).toBe(2)
})
