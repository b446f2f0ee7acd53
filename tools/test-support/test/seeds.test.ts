import { afterEach, expect, test, vi } from 'vitest'
import { seedsOf } from '../src/seeds.js'

afterEach(() => void vi.unstubAllEnvs())

function seedsWith(first?: string, list?: string): number[] {
  vi.stubEnv('GOMQ_FIRST_SEED', first).stubEnv('GOMQ_SEED', list)
  return seedsOf(1, 3, [2, 90])
}

test('a test runs its range and its found seeds, each once', () => expect(seedsWith()).toEqual([1, 2, 3, 90]))

test('GOMQ_FIRST_SEED moves the range, and keeps its length', () =>
  expect(seedsWith('50')).toEqual([50, 51, 52, 2, 90]))

test('GOMQ_SEED lists the only seeds, and may repeat one', () => expect(seedsWith('50', '8,8,0')).toEqual([8, 8, 0]))

test('a seed must be a whole number', () => {
  expect(() => seedsWith('1,2')).toThrow("'1,2' is not a seed")
  expect(() => seedsWith('1', '7,x')).toThrow("'x' is not a seed")
})
