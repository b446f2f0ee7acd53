import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { DueRows } from '../../../src/jobs/maintenance/due-rows.js'
import { eachSeed } from '../../support/each-seed.js'

test('the first row is an earliest one, whether rows come and leave in order or not', () => {
  eachSeed(20, (seed) => {
    const random = new SeededRandom(seed)
    const rows = new DueRows()
    const twin = new Map<number, number>()
    for (let nowMs = 0; nowMs < 1000; nowMs++) {
      const action = random.below(10)
      const row = action < 2 ? (rows.first ?? 0) : random.below(50)
      if (action < 4) {
        rows.delete(row)
        twin.delete(row)
      } else {
        twin.set(row, action < 8 ? nowMs : random.below(nowMs + 20))
        rows.set(row, twin.get(row)!)
      }
      const firstMs = twin.size === 0 ? undefined : Math.min(...twin.values())
      expect([rows.count, rows.firstMs, twin.get(rows.first!)]).toEqual([twin.size, firstMs, firstMs])
    }
  })
})
