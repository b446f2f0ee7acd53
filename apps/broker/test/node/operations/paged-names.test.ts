import { expect, test } from 'vitest'
import { PagedNames } from '../../../src/node/operations/paged-names.js'

const LIMIT = 50

function source(count: number) {
  const names = Array.from({ length: count }, (_, i) => `orders/${(i * 7919) % count}`)
  const state = { searches: 0, checks: 0, isComplete: true }
  const paged = new PagedNames(async () => {
    state.searches++
    return { names: [...names, undefined, ...names], isComplete: state.isComplete }
  })
  const list = async (ending = '') => {
    const listed: string[] = []
    for (;;) {
      const page = await paged.page(listed.at(-1), LIMIT, (name) => ++state.checks > 0 && name.endsWith(ending))
      listed.push(...page.slice(0, LIMIT))
      if (page.length <= LIMIT) return listed
    }
  }
  return { names, state, list }
}

test.for([1000, 10_000])('a listing of %i names visits each of them a few times', async (count) => {
  const { names, state, list } = source(count)
  expect(await list()).toEqual(names.toSorted())
  expect(state.searches).toBe(4)
  expect(state.checks).toBeLessThan(8 * count)
})

test('a listing has the names that were added before its first page', async () => {
  const { names, list } = source(500)
  await list()
  names.push('z')
  expect(await list()).toEqual(names.toSorted())
})

test('simultaneous listings each get only the names that they want', async () => {
  const { names, list } = source(5000)
  const endings = ['1', '2']
  const wanted = endings.map((ending) => names.filter((name) => name.endsWith(ending)).sort())
  expect(await Promise.all(endings.map((ending) => list(ending)))).toEqual(wanted)
})

test('while a search is incomplete, each page searches again', async () => {
  const { state, list } = source(500)
  state.isComplete = false
  await list()
  expect(state.searches).toBe(10)
})
