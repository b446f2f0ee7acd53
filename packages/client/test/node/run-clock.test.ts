import { expect, test } from 'vitest'
import { RunClock } from '../../src/node/run-clock.js'

/**
 * Simulates `count` messages, each of which takes `stepMs`.
 * @returns the largest error of their times, and how often the clock was read
 */
function run(count: number, stepMs: (i: number) => number, isWaited = (_: number) => false) {
  const state = { nowMs: 0, looks: 0, lateMs: 0 }
  const clock = new RunClock(() => {
    state.looks++
    return state.nowMs
  })
  for (let i = 0; i < count; i++) {
    if (isWaited(i)) clock.handleWait()
    state.lateMs = Math.max(state.lateMs, state.nowMs - clock.next())
    state.nowMs += stepMs(i)
  }
  return state
}

test('messages that follow one another at once share a reading of the clock', () => {
  const { looks, lateMs } = run(16_000, () => 0.001)
  expect(looks).toBeLessThan(1_010)
  expect(lateMs).toBeLessThan(0.02)
})

test('messages that take longer have a reading each', () => {
  expect(run(1000, () => 5)).toMatchObject({ looks: 1000, lateMs: 0 })
})

test('the clock is read again after a wait', () => {
  const isBeforeWait = (i: number) => i % 100 === 99
  const { lateMs } = run(
    10_000,
    (i) => (isBeforeWait(i) ? 60_000 : 0.001),
    (i) => isBeforeWait(i - 1),
  )
  expect(lateMs).toBeLessThan(0.02)
})
