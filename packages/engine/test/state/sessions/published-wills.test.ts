import { expect, test } from 'vitest'
import { PublishedWills } from '../../../src/state/sessions/published-wills.js'

test('the last 100,000 wills are remembered, with limited memory', () => {
  const wills = new PublishedWills()
  for (let i = 1; i <= 100_005; i++) wills.add(i, i * 2)
  wills.add(100_005, 7)
  expect([5, 6, 100_005].map((id) => wills.offsetOf(id))).toEqual([undefined, 12, 200_010])
})

test('a will that a truncation removes does not count as published, and an uncommitted one is in no snapshot', () => {
  const wills = new PublishedWills()
  for (let i = 1; i <= 9; i++) wills.add(i, i)
  expect([...wills.entries(3)]).toEqual([
    [1, 1],
    [2, 2],
  ])
  wills.truncate(5)
  expect([4, 5].map((id) => wills.offsetOf(id))).toEqual([4, undefined])
})
