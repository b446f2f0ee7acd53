import { expect, test } from 'vitest'
import { SteadyClock } from '../../../src/node/clock/steady-clock.js'

const HOUR_MS = 3_600_000

function clocks(): { wall: number; monotonic: number; slept: number; clock: SteadyClock } {
  const state = { wall: 1_000_000_000, monotonic: 0, slept: 0, clock: undefined as unknown as SteadyClock }
  state.clock = new SteadyClock({
    wallMs: () => state.wall,
    monotonicMs: () => state.monotonic,
    // The machine started before the process, and its uptime is known to a hundredth of a second.
    uptimeMs: () => 10 * Math.floor((777_777 + state.monotonic + state.slept) / 10),
  })
  return state
}

test('the clock follows the wall clock while that is not set', () => {
  const state = clocks()
  for (let i = 0; i < 100; i++) {
    state.wall += 7
    state.monotonic += 7
    expect(state.clock.nowMs()).toBe(state.wall)
  }
})

test('after a suspended machine, during which the monotonic clock stood still, the time is right at once', () => {
  const state = clocks()
  for (let night = 0; night < 3; night++) {
    state.slept += 8 * HOUR_MS
    state.wall += 8 * HOUR_MS
    state.monotonic += 2_000
    state.wall += 2_000
    expect(Math.abs(state.clock.nowMs() - state.wall)).toBeLessThan(20)
  }
})

test('elapsed time includes the time of a suspended machine, and no change of the wall clock', () => {
  const state = clocks()
  const startMs = state.clock.elapsedMs()
  state.wall += HOUR_MS
  for (let second = 0; second < 20; second++) {
    state.monotonic += 1_000
    state.wall += 1_000
    expect(state.clock.elapsedMs() - startMs).toBe(1_000 * (second + 1))
  }
  state.slept += 5_000
  state.wall += 5_000
  expect(Math.abs(state.clock.elapsedMs() - startMs - 25_000)).toBeLessThan(20)
})

test('elapsed time also includes it while the clock waits for a wall clock that was set back', () => {
  const state = clocks()
  state.wall -= HOUR_MS
  const startMs = state.clock.elapsedMs()
  state.slept += HOUR_MS / 2
  state.wall += HOUR_MS / 2
  expect(Math.abs(state.clock.elapsedMs() - startMs - HOUR_MS / 2)).toBeLessThan(20)
})

test('if the wall clock is set ahead, the clock runs a quarter faster, and accepts the new time after ten seconds', () => {
  const state = clocks()
  state.wall += HOUR_MS
  expect(state.clock.nowMs()).toBe(1_000_000_000)
  for (const seconds of [1, 2, 3, 4, 5, 6, 7, 8, 9]) {
    state.monotonic += 1_000
    state.wall += 1_000
    expect(state.clock.nowMs()).toBe(1_000_000_000 + 1_250 * seconds)
  }
  state.monotonic += 1_000
  state.wall += 1_000
  expect(state.clock.nowMs()).toBe(state.wall)
})

test('a wall clock that is wrong for some seconds again and again changes the time only by as much', () => {
  const state = clocks()
  for (let round = 0; round < 20; round++) {
    state.wall += round % 2 === 0 ? HOUR_MS : -HOUR_MS
    for (let second = 0; second < 5; second++) {
      state.monotonic += 1_000
      state.wall += 1_000
      state.clock.nowMs()
    }
  }
  expect(Math.abs(state.clock.nowMs() - state.wall)).toBeLessThan(2_000)
})

test('if the wall clock is set back, the clock waits for it and never goes back', () => {
  const state = clocks()
  state.wall -= 100
  let last = state.clock.nowMs()
  for (let elapsed = 0; elapsed < 1_000; elapsed += 10) {
    state.monotonic += 10
    state.wall += 10
    const now = state.clock.nowMs()
    expect(now).toBeGreaterThanOrEqual(last)
    last = now
  }
  expect(last).toBe(state.wall)
})

test('after the wall clock was set back, the time of a suspended machine only counts beyond the difference', () => {
  const state = clocks()
  state.wall -= HOUR_MS
  const before = state.clock.nowMs()
  state.slept += 2 * HOUR_MS
  state.wall += 2 * HOUR_MS
  expect(state.clock.nowMs()).toBe(before + HOUR_MS)
})

test('the clock continues from the time of a stored record if the wall clock was ahead then, and returns from there', () => {
  const state = clocks()
  const elapsedMs = state.clock.elapsedMs()
  state.clock.notBefore(state.wall - 5)
  expect(state.clock.nowMs()).toBe(state.wall)
  const aheadMs = state.wall + HOUR_MS
  state.clock.notBefore(aheadMs)
  state.monotonic += 4_000
  state.wall += 4_000
  expect(state.clock.nowMs()).toBe(aheadMs + 3_000)
  expect(state.clock.elapsedMs() - elapsedMs).toBe(4_000)
})

test('the clock tells until when it has run slow', () => {
  const state = clocks()
  const pass = (ms: number) => {
    state.monotonic += ms
    state.wall += ms
    return state.clock.nowMs()
  }
  state.wall -= 5
  pass(1000)
  expect(state.clock.slowUntilMs).toBe(0)
  state.wall -= 300
  pass(1000)
  const levelMs = pass(200)
  expect(levelMs).toBe(state.wall)
  pass(1000)
  expect(state.clock.slowUntilMs).toBe(levelMs)
})
