import { expect, test } from 'vitest'
import type { EngineContext } from '../../../src/context/engine-context.js'
import { ClockEcho } from '../../../src/groups/members/clock-echo.js'

test.each([
  ['jumps ahead', 9000, 300],
  ['runs slow', 150, 150],
])('a dispatch does not look newer if the time of the engine %s', (_, passedMs, sinceClockMs) => {
  const delivery = { nowMs: 5000 }
  let monotonicMs = 20
  const echo = new ClockEcho({ delivery, options: { outbox: { monotonicMs: () => monotonicMs } } } as EngineContext, 7)
  delivery.nowMs += passedMs
  monotonicMs += 300.5
  expect(echo.fields).toEqual({ clockMs: 7, sinceClockMs })
})
