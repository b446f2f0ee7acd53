import { expect, test } from 'vitest'
import { parseRate, parseTenants, rateWords, tenantsText } from '../../src/parts/tenant-text.js'

const rate = { count: 30, perMs: 60_000 }

test('rates and tenants are read as people write them', () => {
  expect(['30/1m', '30/min', ' 30 / 60s'].map(parseRate)).toEqual([rate, rate, rate])
  expect(['30', '/1m', '30/', '30/5'].map(parseRate)).toEqual(Array(4).fill(undefined))
  expect(parseRate('30/min @ 5')).toEqual({ ...rate, costPerJob: 5 })
  for (const text of [
    'none',
    'key',
    'topic-level=2,in-work-max=5,rate=30/1m',
    'key,rate=9000/1d+9000@25',
    'key,rate=9/1d+1',
    'key,rate=9/1h+9',
  ])
    expect(tenantsText(parseTenants(text))).toBe(text)
  expect(['', 'topic', 'key,5', 'key,rate=none'].map(parseTenants)).toEqual(Array(4).fill(undefined))
})

test.for([
  ['100/1m', '100 a minute'],
  ['30/5m+10', '30 every 5m, up to 10 at once'],
  ['9000/1d+9000@25', 'a cost of 9,000 a day, all at once'],
] as const)('the rate %s is in words %s', ([text, words]) => {
  expect(rateWords(parseRate(text) as typeof rate)).toBe(words)
})
