import { expect, test } from 'vitest'
import { countWaits } from '../../../src/jobs/waiting/wait-counts.js'

const countsOf = (reason: 'children' | 'busy' | 'key' | 'name') =>
  countWaits(
    ['a', undefined, 'b', undefined, undefined].map((heldBy, rowId) => ({
      reason,
      heldBy,
      rowId,
      since: rowId,
      count: 1,
    })),
  ).map(({ heldBy, count }) => [heldBy, count])

test.for(['children', 'busy'] as const)('jobs behind a dead or cancelled job are counted apart: %s', (reason) => {
  expect(countsOf(reason)).toEqual([
    ['a', 2],
    [undefined, 3],
  ])
})

test.for(['key', 'name'] as const)(
  'jobs behind a %s are counted together, whether they know its holder or not',
  (reason) => {
    expect(countsOf(reason)).toEqual([['a', 5]])
  },
)
