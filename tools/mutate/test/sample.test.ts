import { expect, test } from 'vitest'
import { sampleOf } from '../src/sample.js'

test('a sample has its size, and depends on its seed but not on the order of the mutants', () => {
  const mutants = Array.from({ length: 100 }, (_, i) => ({ id: String(i) }))
  expect(sampleOf(mutants, 10, '1').size).toBe(10)
  expect(sampleOf(mutants.toReversed(), 10, '1')).toEqual(sampleOf(mutants, 10, '1'))
  expect(sampleOf(mutants, 10, '2')).not.toEqual(sampleOf(mutants, 10, '1'))
})
