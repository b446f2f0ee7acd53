import { expect, test } from 'vitest'
import { DueTimes } from '../../../src/groups/failures/due-times.js'

test.each([30, 6000])('each of %i messages that are due together is deleted or taken once', (count) => {
  const times = new DueTimes()
  const offsets = Array.from({ length: count }, (_, i) => 2 * i)
  for (const offset of offsets.toReversed()) times.add(offset, 950)
  times.add(1, 2000)
  for (const offset of offsets.filter((each) => each % 3 === 0))
    expect([times.delete(offset, 950), times.delete(offset, 950)]).toEqual([true, false])
  expect(times.takeDue(999, count)).toEqual([])
  const first = times.takeDue(1000, 7)
  expect(first).toHaveLength(7)
  const taken = [...first, ...times.takeDue(1000, count)].sort((a, b) => a - b)
  expect(taken).toEqual(offsets.filter((each) => each % 3 !== 0))
  expect([times.nextMs, times.delete(1, 2000), times.nextMs]).toEqual([2000, true, undefined])
})

test.each([30, 6000])('the limit of a take holds over several due times with %i messages each', (count) => {
  const times = new DueTimes()
  for (let offset = 0; offset < 2 * count; offset++) times.add(offset, offset < count ? 100 : 200)
  expect([times.takeDue(200, count + 7).length, times.takeDue(200, count).length]).toEqual([count + 7, count - 7])
})
