import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { Broker } from '../../../src/broker.js'
import { LagCounter } from '../../../src/node/operations/lag-counter.js'

const NOW_MS = 1_700_000_100_000

/** Retention has removed the messages below this offset in every topic. */
const FLOOR = 3

type Request = Parameters<Broker['countFrom']>[0]
/** The result of a count in the log. */
type Counted = ReturnType<Broker['countFrom']> extends Generator<void, infer Result> ? Result : never

const EXACT: Counted = { count: 0, isExact: true, oldestMs: undefined, steps: 1 }

function counterOf(counted: (request: Request) => Counted): LagCounter {
  const broker = {
    *countFrom(request: Request) {
      yield
      expect(request.floorOf('a')).toBe(FLOOR)
      return counted(request)
    },
    timeBefore: (offset: Offset) => NOW_MS - 90_000 + offset,
    nowMs: () => NOW_MS,
  }
  return new LagCounter({ ...broker, listing: { floorOf: () => FLOOR } } as unknown as Broker)
}

const place = (position: number) => ({ position: position as Offset, filters: ['a'], wants: () => true })

test('the lags of several positions are added up, and the age is that of the oldest message', async () => {
  const counter = counterOf(({ from }) => ({ ...EXACT, count: 2, oldestMs: NOW_MS - 1000 * from }))
  const backlog = await counter.backlogOf([place(7), place(12)], 50)
  expect(backlog).toEqual({ lag: 4, lagMin: 4, lagSec: 12, isLagExact: true })
})

test('without waiting messages there is no age', async () => {
  const nothing = { lag: 0, lagMin: 0, lagSec: 0, isLagExact: true }
  expect(await counterOf(() => EXACT).backlogOf([place(7)], 50)).toEqual(nothing)
  expect(await counterOf(() => ({ ...EXACT, isExact: false })).backlogOf([place(7)], 0)).toEqual(nothing)
})

test('if counting would take too long, the lag is an upper bound, and the counted messages are a lower one', async () => {
  const counter = counterOf(({ from }) => ({ ...EXACT, count: 1, oldestMs: NOW_MS, isExact: from <= 7 }))
  const backlog = await counter.backlogOf([place(7), place(12)], 50)
  expect(backlog).toEqual({ lag: 50, lagMin: 2, lagSec: 0, isLagExact: false })
  const bound = await counterOf(() => ({ ...EXACT, isExact: false })).backlogOf([place(7)], 50)
  expect(bound, 'the first message is not known').toEqual({ lag: 50, lagMin: 0, lagSec: 89, isLagExact: false })
})

test('each reader may use some steps, also after others have used up all', async () => {
  const allowed: number[] = []
  const counter = counterOf(({ stepsMax }) => {
    allowed.push(stepsMax)
    return { ...EXACT, steps: stepsMax }
  })
  for (let i = 0; i < 3; i++) await counter.backlogOf([place(7)], 50)
  expect(allowed[0]).toBeGreaterThan(100_000)
  expect(allowed.slice(1)).toEqual([1000, 1000])
})

test('the first queues of an answer get large samples, and one long queue does not use them up', async () => {
  const wanted: number[] = []
  const ofQueue = (group: string, _: number, jobs: number) => {
    wanted.push(jobs)
    return [{ reason: 'busy', since: NOW_MS, count: Number(group.split('/')[1]) }]
  }
  const counter = new LagCounter({ nowMs: () => NOW_MS, listing: { waits: { ofQueue } } } as unknown as Broker)
  for (const jobs of [9000, 100, 400, 1]) await counter.waitsOf(`$queues/${jobs}`)
  expect(wanted).toEqual([1000, 500, 400, 0])
})
