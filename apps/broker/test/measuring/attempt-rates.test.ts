import { expect, test } from 'vitest'
import { AttemptRates } from '../../src/measuring/attempt-rates.js'

test('the rates include new groups, and do not fall when a group is deleted or made again', () => {
  const attempts = new AttemptRates(-10_000)
  const many = { done: 500, failed: 50 }
  attempts.add(0, new Map(Object.entries({ kept: many, deleted: many, again: many })))
  expect(attempts.rates).toEqual({ donePerSec: 150, failedPerSec: 15 })
  const later = { kept: { done: 520, failed: 51 }, again: { done: 0, failed: 0 }, added: { done: 10, failed: 0 } }
  attempts.add(10_000, new Map(Object.entries(later)))
  expect(attempts.rates).toEqual({ donePerSec: 3, failedPerSec: 0.1 })
})
