import type { Offset } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import {
  floorFor,
  isSameFloor,
  keeping,
  lowestOf,
  NO_FLOOR,
  type PolicyFloor,
  raise,
} from '../../../../src/state/retention/policy-floor.js'

const TOPICS = ['a', 'b', 'b/c', 'd/e', 'd/f']
const FILTERS = ['#', 'b/#', 'd/+', 'd/e', 'a']

test('a floor does not decrease for any topic, and stays the same when it is raised to itself', () => {
  for (let seed = 1; seed <= 500; seed++) {
    const random = new SeededRandom(seed)
    const anyFloor = (): PolicyFloor => ({
      before: random.below(100) as Offset,
      kept: FILTERS.filter(() => random.chance(0.3)).map((filter) => ({ filter, before: random.below(100) as Offset })),
    })
    let floor = NO_FLOOR
    for (let i = 0; i < 10; i++) {
      const lowest = random.below(60) as Offset
      const next = random.chance(0.7) ? anyFloor() : undefined
      const raised = raise(floor, lowest, next)
      for (const topic of TOPICS) {
        expect(floorFor(raised, topic), `seed ${seed}`).toBeGreaterThanOrEqual(Math.max(lowest, floorFor(floor, topic)))
        if (next !== undefined) {
          expect(floorFor(raised, topic)).toBeGreaterThanOrEqual(floorFor(next, topic))
          const kept = floorFor(keeping(floor, next), topic)
          expect(kept, `seed ${seed}`).toBeGreaterThanOrEqual(floorFor(floor, topic))
          expect(kept, `seed ${seed}`).toBeLessThanOrEqual(Math.max(floorFor(floor, topic), floorFor(next, topic)))
        }
        expect(lowestOf(raised)).toBeLessThanOrEqual(floorFor(raised, topic))
      }
      expect(isSameFloor(raise(raised, lowestOf(raised), raised), raised)).toBe(true)
      floor = raised
    }
  }
})
