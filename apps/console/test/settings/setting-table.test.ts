import type { GroupInfo } from '@gomq/api'
import { expect, test } from 'vitest'
import { Fields } from '../../src/settings/setting.js'
import { settingsOf } from '../../src/settings/setting-table.js'

const rate = { count: 30, perMs: 60_000, burst: 5 }
const STORED = {
  rate,
  inWorkMax: 4,
  retry: { firstMs: 1500, maxMs: 600_000 },
  keep: { done: { count: 100_000, ms: 0 } },
  tenants: { by: { topicLevel: 2 }, rate },
}

test.each<[string, string, Record<string, string>, unknown]>([
  ['$queues/q', 'rate', { 'Rate limit': '1,000' }, { ...rate, count: 1000 }],
  ['$queues/q', 'rate', { 'Rate limit': '' }, false],
  ['$queues/q', 'rate', { 'Rate limit': 'many' }, 'invalid'],
  ['$queues/q', 'rate', { 'Rate period': '5m s' }, 'invalid'],
  ['$queues/q', 'inWorkMax', { 'Global concurrency': '' }, false],
  ['$queues/q', 'inWorkMax', { 'Global concurrency': '0' }, 'invalid'],
  ['$queues/q', 'rate', { 'Rate limit': '0' }, 'invalid'],
  ['g', 'ratePerSec', { 'Max per second': '0' }, 'invalid'],
  ['g', 'tenants', { 'Tenant concurrency': '0' }, 'invalid'],
  ['$queues/q', 'retry', { 'Longest wait': '1.5h' }, { firstMs: 1500, maxMs: 5_400_000 }],
  ['$queues/q', 'retry', { Backoff: 'a list' }, 'invalid'],
  ['$queues/q', 'keep', { 'Keep dead jobs for': '7d' }, { ...STORED.keep, dead: { ms: 604_800_000 } }],
  ['$queues/q', 'keep', { 'Max done jobs': '' }, 'invalid'],
  ['$queues/q', 'keep', { Keep: 'the defaults' }, false],
  ['g', 'keep', { 'Max done jobs': '' }, { done: { ms: 0 }, dead: {} }],
  ['g', 'tenants', { 'Tenant concurrency': '2' }, { ...STORED.tenants, inWorkMax: 2 }],
  ['g', 'idleExpirySec', { 'Delete when idle for': '1h' }, 3600],
])('%s reads %s from %j', (name, setting, typed, expected) => {
  const [group, fields] = [{ name, ...STORED } as GroupInfo, new Fields(typed)]
  const value = settingsOf(group)[setting]!.read(fields, group)
  expect(fields.parts.some(({ error }) => error) ? 'invalid' : value).toEqual(expected)
})

test.for([
  [{ 'Rate limit': '2000' }, 2000],
  [{ 'Rate limit': '2000', 'Rate burst': '500' }, 500],
] as const)("a budget's burst follows its count unless it is typed: %j", ([typed, burst]) => {
  const budget = { count: 1000, perMs: 86_400_000, burst: 1000, costPerJob: 250 }
  const group = { name: '$queues/q', rate: budget } as GroupInfo
  expect(settingsOf(group)['rate']!.read(new Fields(typed), group)).toEqual({ ...budget, count: 2000, burst })
})
