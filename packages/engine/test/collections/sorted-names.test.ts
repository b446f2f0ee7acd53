import { expect, test } from 'vitest'
import { SortedNames } from '../../src/collections/sorted-names.js'

test('it has the names of a sorted set, while it grows to many blocks and shrinks to none', () => {
  const [names, twin] = [new SortedNames(), new Set<string>()]
  for (const change of ['add', 'delete', 'add'] as const)
    for (let i = 1; i <= 4_000; i++) {
      // Each of 3,001 names comes at least once, in a scattered order.
      const name = String((i * (change === 'add' ? 7_919 : 1)) % 3_001)
      names[change](name)
      twin[change](name)
      if (i % 500 > 0) continue
      expect(names.count).toBe(twin.size)
      for (const first of ['', name, '25x', 'z'])
        expect([...names.from(first)]).toEqual([...twin].filter((each) => each >= first).sort())
    }
})

test('an iterator sees the changes that are made between its steps', () => {
  const names = new SortedNames()
  for (const name of ['b', 'd', 'e']) names.add(name)
  const rest = names.from('')
  expect(rest.next().value).toBe('b')
  for (const name of ['b', 'd']) names.delete(name)
  for (const name of ['a', 'c']) names.add(name)
  expect([...rest]).toEqual(['c', 'e'])
})
