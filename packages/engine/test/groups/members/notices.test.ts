import { PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { JobBench } from '../../support/job-bench.js'

const WORKER = 1
const tenants = { by: 'key' } as const

function running() {
  const bench = new JobBench()
  bench.work(WORKER, { settings: { filters: ['jobs/#'], tenants } })
  bench.add({ number: 1 })
  return { bench, handed: bench.takeHanded(WORKER) }
}

describe('workers of a group with tenants', () => {
  const reported = (bench: JobBench, connectionId: number) =>
    bench.take(connectionId).flatMap((each) => (each.type === PacketType.JOINED ? each.mayFetchAhead === true : []))

  test.each([
    ['no limit', { tenants }, true],
    ['a limit for each tenant', { tenants: { ...tenants, inWorkMax: 5 } }, false],
    ['a rate for each tenant', { tenants: { ...tenants, rate: { count: 5, perMs: 1000 } } }, false],
    ['a limit for the group', { tenants, inWorkMax: 5 }, false],
    ['a rate for the group', { tenants, rate: { count: 5, perMs: 1000 } }, false],
    ['ratePerSec', { tenants, ratePerSec: 5 }, false],
  ])('with %s are told whether they may fetch ahead', (_, settings, expected) => {
    const bench = new JobBench()
    bench.work(WORKER, { settings: { filters: ['jobs/#'], ...settings } })
    expect(reported(bench, WORKER).at(-1)).toBe(expected)
  })

  test('stop fetching ahead while a tenant has limits of its own', () => {
    const { bench } = running()
    bench.setTenant('acme', { isPaused: true })
    bench.setTenant('globex', { inWorkMax: 1 })
    bench.setTenant('acme', { isPaused: false })
    expect(reported(bench, WORKER)).toEqual([false])
    bench.setTenant('globex', { inWorkMax: null })
    expect(reported(bench, WORKER)).toEqual([true])
  })

  test('stop fetching ahead while an operator has paused the group', () => {
    const { bench } = running()
    for (const isPaused of [true, false]) {
      bench.command(({ groups }, nowMs) => groups.put('g', { isPaused }, undefined, nowMs))
      expect(reported(bench, WORKER).at(-1)).toBe(!isPaused)
    }
  })

  test.each(['tenant', 'group'] as const)('stop fetching ahead while a handler has paused the %s', (pauses) => {
    const { bench, handed } = running()
    bench.settle(WORKER, [handed[0]!], 'returned', { delayMs: 5000, pauses })
    expect(reported(bench, WORKER)).toEqual([false])
    bench.crash()
    bench.work(2, { settings: { filters: ['jobs/#'], tenants } })
    expect(reported(bench, 2)).toEqual([false])
    bench.pass(6000)
    expect(reported(bench, 2)).toEqual([true])
  })
})
