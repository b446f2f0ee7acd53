import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { KEYS_AHEAD, REREAD_OFFSETS_MAX } from '../../../src/limits.js'
import type { EngineRead } from '../../../src/outbox.js'
import { texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'

class Bench extends JobBench {
  readonly answered: EngineRead[] = []

  override answerRead(): void {
    this.answered.push(this.reads[0]!.read)
    super.answerRead()
  }
}

function holding(count: number) {
  const bench = new Bench()
  bench.work(1, { messages: 10_000 })
  for (let n = 0; n < count; n++) bench.publishFrom('jobs/a', [`${n}`])
  return { bench, held: bench.takeHanded(1) }
}

test('a read names the retries, and one that becomes due between them meanwhile is not taken for removed', () => {
  const { bench, held } = holding(3)
  bench.sendSettle(1, [held[0]!, held[2]!], 'retry', { delayMs: 0 })
  expect(bench.reads.map(({ read }) => read.offsets)).toEqual([[held[0]!.offset, held[2]!.offset]])
  bench.settle(1, [held[1]!], 'retry', { delayMs: 0 })
  expect(texts(bench.takeHanded(1)).sort()).toEqual(['0', '1', '2'])
  expect(bench.state.groups.get('g')!.waiting.size).toBe(3)
})

test('the retries of a large batch take one read', () => {
  const { bench } = holding(0)
  bench.publishFrom('jobs/a', Array(2 * REREAD_OFFSETS_MAX).fill('x'))
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 0 })
  expect(bench.takeHanded(1)).toHaveLength(2 * REREAD_OFFSETS_MAX)
  expect(bench.answered.filter(({ offsets }) => offsets)).toHaveLength(1)
})

/** Works off three keys. @returns for each read, its number of offsets that no earlier read has named */
function firstReadsOfKeys(count: number, value: string, backlogLimits = {}): number[] {
  const bench = new Bench({ backlogLimits })
  bench.work(1, { settings: { filters: ['jobs/#'], orderBy: 'key' }, bytes: 100_000_000 })
  for (let n = 0; n < count; n++) bench.publishFrom('jobs/a', [value], { keys: [`k${n % 3}`] })
  const held = bench.takeHanded(1)
  for (const message of held) {
    bench.settle(1, [message])
    held.push(...bench.takeHanded(1))
  }
  expect(held).toHaveLength(count)
  const named = new Set<number>()
  return bench.answered
    .map(({ offsets = [] }) => offsets.filter((at) => !named.has(at) && named.add(at)).length)
    .filter(Boolean)
}

test('the parked messages of keys are read ahead, and the keys share reads', () => {
  const { depthMax } = KEYS_AHEAD
  expect(firstReadsOfKeys(3 * (1 + depthMax + 20), 'x')).toEqual(
    [depthMax, depthMax + 1, depthMax + 1, 58].map((count) => expect.closeTo(count, -1)),
  )
})

test('the backlogs of keys are read ahead', () => {
  expect(firstReadsOfKeys(90, 'x', { groupCrowdedRanges: 1 }).length).toBeLessThan(10)
})

test.each([
  ['short lines', 3 * KEYS_AHEAD.depthMin, 'x'],
  ['batches that the log does not cache', 60, 'x'.repeat(KEYS_AHEAD.batchBytesMax)],
])('%s are not read ahead', (_, count, value) => {
  expect(Math.max(...firstReadsOfKeys(count, value))).toBe(1)
})

/** Three tenants with small batches, of which the buffer holds about 90. */
function withTenants(count: number): Bench {
  const bench = new Bench({ backlogLimits: { tenantsBufferBytesMax: 50_000 } })
  bench.work(1, { settings: { filters: ['jobs/#'], tenants: { by: { topicLevel: 2 } } }, messages: 0 })
  for (let n = 0; n < count; n++) bench.publishFrom(`jobs/t${n % 3}`, ['x'])
  bench.answered.length = 0
  return bench
}

function fetched(bench: Bench, count: number) {
  bench.credit(1, count)
  bench.commitAll()
  return bench.takeHanded(1)
}

test('later small batches of tenants do not push out the first, and are read without other topics', () => {
  const bench = withTenants(300)
  expect([fetched(bench, 30).length, bench.answered]).toEqual([30, []])
  expect(fetched(bench, 270)).toHaveLength(270)
  expect(new Set(bench.answered.map(({ wants }) => wants('other')))).toEqual(new Set([false]))
})

test('the retries of tenants are not lost while their topic is away from the group', () => {
  const bench = withTenants(300)
  bench.settle(1, fetched(bench, 300), 'retry', { delayMs: 0 })
  bench.packet(1, { type: PacketType.DISCONNECT, code: null, message: '' })
  bench.work(2, { settings: { filters: ['mail/#'] } })
  bench.work(3, { settings: { filters: ['jobs/#'] } })
  expect([...bench.takeHanded(2), ...bench.takeHanded(3)]).toHaveLength(300)
})
