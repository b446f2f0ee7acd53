import { filtersOverlap, topicMatches } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { type AckedCursor, ackedFloor, lowestCursors } from '../../src/retention/acked-floors.js'
import { floorFor } from '../../src/state/retention/policy-floor.js'

const place = (filters: string[], position: number, unacked: number[] = []): AckedCursor => ({
  filters,
  position,
  unacked,
})

test('the floor is the lowest position, or the first unacknowledged message, of all overlapping subscriptions', () => {
  const places = lowestCursors([place(['jobs/#'], 90), place(['jobs/a'], 70, [40, 42]), place(['other'], 5)])
  const floorOf = (filter: string) => ackedFloor(filter, places, () => false)
  expect(floorOf('jobs/+')).toEqual({ before: 40, kept: [] })
  expect(floorOf('jobs/b')).toEqual({ before: 90, kept: [] })
  expect(floorOf('none')).toBeUndefined()
})

test('subscriptions that make no progress keep only their own topics', () => {
  const places = lowestCursors([place(['jobs/old'], 10), place(['jobs/rare'], 20), place(['jobs/new'], 900)])
  const floorOf = (resting: string[]) => ackedFloor('jobs/#', places, (filter) => resting.includes(filter))
  const old = { filter: 'jobs/old', before: 10 }
  expect(floorOf(['jobs/old'])).toEqual({ before: 20, kept: [old] })
  const all = { before: 900, kept: [old, { filter: 'jobs/rare', before: 20 }] }
  expect(floorOf(['jobs/old', 'jobs/rare'])).toEqual(all)
  expect(floorOf(['jobs/old', 'jobs/rare', 'jobs/new'])).toEqual(all)
  expect(
    ackedFloor('jobs/old', places, () => true),
    'it wants every topic',
  ).toEqual({ before: 10, kept: [] })
})

test('no topic loses a message that a subscription has not acknowledged', () => {
  const filters = ['#', 'a/#', 'a/+', 'a/b', 'b', '+', 'a/b/c', '+/b']
  const topics = ['a', 'b', 'a/b', 'a/c', 'a/b/c', 'c/b']
  for (let seed = 1; seed <= 500; seed++) {
    const random = new SeededRandom(seed)
    const places = Array.from({ length: random.below(6) }, () => {
      const position = 10 + random.below(90)
      const unacked = random.chance(0.5) ? [random.below(10), 10] : []
      return place([random.pick(filters), random.pick(filters)], position, unacked)
    })
    const resting = filters.filter(() => random.chance(0.5))
    for (const filter of filters) {
      const floor = ackedFloor(filter, lowestCursors(places), (subscribed) => resting.includes(subscribed))
      const overlapping = places.filter((each) => each.filters.some((other) => filtersOverlap(other, filter)))
      expect(floor === undefined, `seed ${seed}`).toBe(overlapping.length === 0)
      if (floor === undefined) continue
      const lowest = (of: readonly AckedCursor[]) =>
        Math.min(...of.map(({ position, unacked }) => unacked[0] ?? position))
      if (resting.length === 0) expect(floor).toEqual({ before: lowest(overlapping), kept: [] })
      for (const topic of topics.filter((each) => topicMatches(filter, each))) {
        const wanting = places.filter((each) => each.filters.some((other) => topicMatches(other, topic)))
        expect(floorFor(floor, topic), `seed ${seed}, ${topic} of ${filter}`).toBeLessThanOrEqual(lowest(wanting))
      }
    }
  }
})
