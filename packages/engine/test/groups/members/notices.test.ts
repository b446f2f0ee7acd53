import { PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GROUP_STUCK_MS } from '../../../src/limits.js'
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
  const told = (bench: JobBench, connectionId: number) =>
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
    expect(told(bench, WORKER).at(-1)).toBe(expected)
  })

  test('stop fetching ahead while a tenant has limits of its own', () => {
    const { bench } = running()
    bench.setTenant('acme', { isPaused: true })
    bench.setTenant('globex', { inWorkMax: 1 })
    bench.setTenant('acme', { isPaused: false })
    expect(told(bench, WORKER)).toEqual([false])
    bench.setTenant('globex', { inWorkMax: null })
    expect(told(bench, WORKER)).toEqual([true])
  })

  test('stop fetching ahead while an operator has paused the group', () => {
    const { bench } = running()
    for (const isPaused of [true, false]) {
      bench.command(({ groups }, nowMs) => groups.put('g', { isPaused }, undefined, nowMs))
      expect(told(bench, WORKER).at(-1)).toBe(!isPaused)
    }
  })

  test.each(['tenant', 'group'] as const)('stop fetching ahead while a handler has paused the %s', (pauses) => {
    const { bench, handed } = running()
    bench.settle(WORKER, [handed[0]!], 'returned', { delayMs: 5000, pauses })
    expect(told(bench, WORKER)).toEqual([false])
    bench.crash()
    bench.work(2, { settings: { filters: ['jobs/#'], tenants } })
    expect(told(bench, 2)).toEqual([false])
    bench.pass(6000)
    expect(told(bench, 2)).toEqual([true])
  })
})

describe.each(['the pause of a tenant', 'the pause of the group', 'a new limit'] as const)(
  'the answer to %s',
  (what) => {
    function changed({ bench, handed } = running()) {
      let answers = 0
      const answer = () => void answers++
      bench.command(({ groups }, nowMs) => {
        if (what === 'the pause of a tenant') groups.tenants.set('g', '', { isPaused: true }, nowMs, answer)
        else if (what === 'the pause of the group') groups.pause('g', true, nowMs, answer)
        else groups.put('g', { inWorkMax: 5 }, undefined, nowMs, answer)
      })
      return { bench, handed, answers: () => answers }
    }

    test.each(['given back', 'begun', 'left'] as const)('waits until a worker that has fetched ahead has %s', (how) => {
      const { bench, handed, answers } = changed()
      expect(answers()).toBe(0)
      if (how === 'given back') bench.settle(WORKER, handed, 'returned')
      else if (how === 'begun') bench.sendBegin(WORKER, handed)
      else bench.leave(WORKER)
      expect(answers()).toBe(1)
    })

    test('waits only a moment for a worker that hangs', () => {
      const { bench, answers } = changed()
      bench.pass(GROUP_STUCK_MS - 1)
      expect(answers()).toBe(0)
      bench.pass(1)
      expect(answers()).toBe(1)
    })

    test('does not wait for running jobs', () => {
      const started = running()
      started.bench.sendBegin(WORKER, started.handed)
      expect(changed(started).answers()).toBe(1)
    })
  },
)
