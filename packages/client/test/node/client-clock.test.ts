import { expect, test } from 'vitest'
import { ClientClock } from '../../src/node/client-clock.js'

function clocks(aheadMs = 1_000_000) {
  const state = { wall: 1_000_000, monotonic: 0, clock: undefined as unknown as ClientClock }
  state.clock = new ClientClock(
    () => Math.floor(state.wall),
    () => state.monotonic,
    aheadMs,
  )
  return state
}

test('timestamps are those of the wall clock, exact to the millisecond, however late it was read', () => {
  const state = clocks()
  for (let i = 0; i < 1000; i++) {
    state.wall += 0.3
    state.monotonic += 0.3
    if (i % 70 === 0) expect(state.clock.check()).toBe(false)
    expect(state.clock.wallMs(state.clock.nowMs())).toBe(Math.floor(state.wall))
  }
})

test('when the wall clock is set, timestamps follow at the next reading, and durations do not change', () => {
  const state = clocks()
  state.wall -= 3_600_000
  expect(state.clock.check()).toBe(false)
  expect([state.clock.nowMs(), state.clock.wallMs(0)]).toEqual([0, state.wall])
  state.wall += 7_200_000
  expect(state.clock.check(), 'the machine may have slept').toBe(true)
  expect([state.clock.check(), state.clock.nowMs(), state.clock.wallMs(0)]).toEqual([false, 0, state.wall])
})

test('a pause of the process between the readings of the two clocks shifts no timestamp', () => {
  let nowMs = 0
  const readAndPause = () => 1_000_000 + (nowMs += 8) - 8
  expect(new ClientClock(readAndPause, () => nowMs, 1_000_000).wallMs(nowMs)).toBe(1_000_008)
})

test('timestamps are right if the wall clock was set after the process had started', () => {
  const { clock } = clocks(5_000)
  expect(clock.wallMs(0)).toBe(1_000_000)
})
