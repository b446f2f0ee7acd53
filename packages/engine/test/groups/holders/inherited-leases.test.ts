import type { GroupSettingsPart, Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { GROUP_ERRORS_MAX, leaseMsFor } from '../../../src/limits.js'
import type { CommittedState } from '../../../src/state/committed-state.js'
import { encodeControlBatch } from '../../../src/state/control-record.js'
import { storedWaitOf } from '../../../src/state/groups/stored-wait.js'
import { restoredFrom } from '../../support/engine-bench.js'
import { type Handed, texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'

const ACK_TIMEOUT_MS = 1_800_000

const LIMITS: Record<string, GroupSettingsPart> = {
  'the limit of the group': { inWorkMax: 1 },
  'the limit of a tenant': { tenants: { by: 'key', inWorkMax: 1 } },
  'the order of a key': { orderBy: 'key' },
}

/** A worker has started job 1, which has a lease. */
function running(settings: GroupSettingsPart = {}): { bench: JobBench; held: Handed[] } {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.work(1, { settings: { filters: ['jobs/#'], ackTimeoutMs: ACK_TIMEOUT_MS, ...settings } })
  bench.add({ number: 1, keys: ['k'] })
  const held = bench.takeHanded(1)
  bench.sendBegin(1, held)
  bench.pass(100)
  return { bench, held }
}

/** Restarts the broker. Another worker joins, and job 2 with the same key is added. */
function restartWithSecond(bench: JobBench): void {
  bench.crash()
  bench.work(2, { settings: {} })
  bench.add({ number: 2, keys: ['k'] })
  bench.pass(20_000)
}

describe.each(Object.entries(LIMITS))('%s', (_, settings) => {
  test('counts a running job after a restart, until its worker has returned and finished it', () => {
    const { bench, held } = running(settings)
    restartWithSecond(bench)
    expect(bench.takeHanded(2)).toEqual([])
    bench.work(1, { settings: {}, claims: held, messages: 0 })
    expect([bench.takeHanded(2), bench.engine.listing.group('g')!.inWork]).toEqual([[], 1])
    bench.settle(1, held)
    expect(texts(bench.takeHanded(2))).toEqual(['job 2'])
  })

  test('counts a running job no longer than its lease lasts', () => {
    const { bench } = running(settings)
    restartWithSecond(bench)
    bench.pass(leaseMsFor(ACK_TIMEOUT_MS))
    const first = bench.takeHanded(2)
    expect(first).toHaveLength(1)
    bench.settle(2, first)
    expect([...first, ...bench.takeHanded(2)].toSorted((a, b) => a.offset - b.offset)).toMatchObject([
      { text: 'job 1', attempt: 2, afterCrash: 'unknown' },
      { text: 'job 2', attempt: 1 },
    ])
  })
})

test.each(Object.entries(LIMITS).slice(0, 2))('%s does not count a postponement or a retry', (_, settings) => {
  for (const outcome of ['returned', 'retry'] as const) {
    const { bench, held } = running(settings)
    bench.settle(1, held, outcome, { delayMs: 600_000, reason: 'the connection to the consumer was lost' })
    restartWithSecond(bench)
    const second = bench.takeHanded(2)
    expect([texts(second), bench.status(1)!.split(':')[0]]).toEqual([
      ['job 2'],
      outcome === 'retry' ? 'retrying' : 'delayed',
    ])
    bench.settle(2, second)
    bench.pass(600_000)
    // The text of an error does not make a message the suspect of a crash.
    expect(bench.takeHanded(2).map(({ text, afterCrash }) => [text, afterCrash])).toEqual([['job 1', undefined]])
  }
})

test('status, history, lists and counts say that a job is in work before its worker has returned', () => {
  const { bench, held } = running()
  const offset = held[0]!.offset as Offset
  bench.crash()
  const { listing } = bench.engine
  expect(bench.status(1)).toBe('inWork')
  expect(listing.statusIn('g', 'jobs/a', offset)).toMatchObject({ state: 'inWork', attempt: 1, clientId: '' })
  expect([listing.inWorkOf('g', 0, 10), listing.waitingOf('g', 0, 10)]).toMatchObject([[{ offset, attempt: 1 }], []])
  expect(listing.group('g')).toMatchObject({ inWork: 1, waiting: 0, returned: 0 })
})

test('an operator cannot retry a running job at once, also when the list of errors is full', () => {
  const { bench, held } = running()
  for (let i = 0; i <= GROUP_ERRORS_MAX; i += 1_000) {
    bench.credit(1, 1_000)
    bench.publishFrom('jobs/b', Array<string>(1_000).fill('x'))
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 1_000_000 })
  }
  restartWithSecond(bench)
  bench.command(({ groups }, nowMs) => groups.retryNow('g', [held[0]!.offset], nowMs))
  expect([texts(bench.takeHanded(2)), bench.status(1)]).toEqual([['job 2'], 'inWork'])
  expect(bench.engine.listing.group('g')).toMatchObject({ inWork: 2, waiting: 11_000 })
})

test('a worker that returns clears its own attempt of suspicion, and no earlier one', () => {
  const { bench } = running()
  bench.lose(1)
  bench.work(2, { settings: {} })
  bench.pass(10_000)
  const second = bench.takeHanded(2)
  bench.sendBegin(2, second)
  bench.pass(100)
  bench.crash()
  bench.work(2, { settings: {}, claims: second, messages: 0 })
  bench.settle(2, second, 'returned')
  bench.leave(2)
  bench.crash()
  bench.work(3, { settings: {} })
  bench.pass(3_000)
  expect(bench.takeHanded(3)).toMatchObject([{ attempt: 2, afterCrash: 'unknown' }])
})

test('a snapshot keeps the reasons, and the record of an older broker removes the reason that it replaces', () => {
  const { bench, held } = running()
  const { offset } = held[0]!
  bench.settle(1, held, 'returned', { delayMs: 1_000 })
  const state = restoredFrom(bench.state.entries(bench.highWatermark))
  const reasonIn = (each: CommittedState) => storedWaitOf(each, each.groups.get('g')!, offset, bench.nowMs)?.reason
  expect(reasonIn(state)).toBe('postponed')
  const lists = { positions: [offset + 1], opened: [], done: [], dead: [], retries: [offset, 1, bench.nowMs + 60_000] }
  state.apply(encodeControlBatch([{ kind: 'groupProgress', name: 'g', ...lists }], bench.nowMs, crc32))
  expect(reasonIn(state)).toBe('running')
})
