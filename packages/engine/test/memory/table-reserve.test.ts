import { expect, test } from 'vitest'
import { TableReserve } from '../../src/memory/table-reserve.js'
import { UsageByUser } from '../../src/state/usage-by-user.js'

test('a small user finds capacity at once when another user has become the largest', () => {
  const held = new UsageByUser()
  const reserve = new TableReserve(held, ({ count }) => count)
  const admits = (user: string) => reserve.admits(user, { count: 1, extraBytes: 0 }, 0.5)
  for (const user of ['a', 'b', 'c', 'd']) held.add(user, 1)
  held.add('shop', 100)
  expect([admits('shop'), admits('a')]).toEqual([false, true])
  held.add('shop', -100)
  held.add('hr', 100)
  expect([admits('a'), admits('hr')]).toEqual([true, false])
})
