import { readFileSync } from 'node:fs'
import { defaultCountMax, TABLES } from '@gomq/engine/internal'
import { expect, test } from 'vitest'
import { memoryPlan } from '../src/memory-plan.js'

const MIB = 1024 * 1024

test.each([
  ['jobs', 'jobs, open or kept'],
  ['delays', 'delayed messages'],
  ['ids', 'ids of messages'],
  ['connections', 'connections'],
  ['groups', 'groups and queues'],
] as const)('the page on sizing says how many %s fit', (table, label) => {
  const page = readFileSync(new URL('../../../docs/operating/sizing.md', import.meta.url), 'utf8')
  const row = page.split('\n').find((line) => line.startsWith(`| ${label} |`))!
  const counts = [256, 512, 2048].map((mib) => defaultCountMax(TABLES[table], memoryPlan(mib * MIB).budgetBytes))
  expect(row).toContain(`| ${counts.map((count) => count.toLocaleString('en-US')).join(' | ')} |`)
})

test('with 4 GiB, every table and buffer has its highest limit', () => {
  const plan = memoryPlan(4096 * MIB)
  for (const table of Object.values(TABLES)) expect(defaultCountMax(table, plan.budgetBytes)).toBe(table.countMax)
  expect(plan).toMatchObject({ tailCacheBytes: 32 * MIB, unsyncedBytesMax: 64 * MIB })
})
