import { setImmediate as nextTurn } from 'node:timers/promises'
import * as timers from '@gomq/protocol/node'
import { fakeOwnTimers } from '@gomq/test-support/timers'
import { beforeEach, expect, test, vi } from 'vitest'
import { TestScheduler } from '../../../src/node/testing/test-scheduler.js'

beforeEach(() => fakeOwnTimers(timers))

test('after the clock has moved, a call waits only for the rest of its delay', () => {
  const scheduler = new TestScheduler()
  const run = vi.fn()
  scheduler.schedule(10_000, run)
  scheduler.move(9000)
  vi.advanceTimersByTime(999)
  expect(run).not.toHaveBeenCalled()
  vi.advanceTimersByTime(1)
  expect(run).toHaveBeenCalledOnce()
})

test('calls that a move makes due are made in order, and can still be cancelled', async () => {
  const scheduler = new TestScheduler()
  const made: number[] = []
  const [timer] = [2000, 3000, 1000].map((delayMs) => scheduler.schedule(delayMs, () => made.push(delayMs)))
  scheduler.move(9000)
  timer!.cancel()
  await nextTurn()
  expect(made).toEqual([1000, 3000])
})
