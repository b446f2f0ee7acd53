import { expect, test } from 'vitest'
import { LeaderWait } from '../../../src/node/http/leader-wait.js'

test('requests are held only early in an outage, which ends with a leader or a time without requests', () => {
  const wait = new LeaderWait(100)
  const holds = (nowMs: number) => wait.hold(nowMs, nowMs, () => {})
  expect([0, 99, 100, 190, 300, 400].map(holds)).toEqual([true, true, false, false, true, false])
  wait.handleReached()
  expect(holds(401)).toBe(true)
})

test('a request is not held beyond its own time', () => {
  expect(new LeaderWait(100).hold(0, 100, () => {})).toBe(false)
})
