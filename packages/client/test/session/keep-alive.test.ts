import { expect, test } from 'vitest'
import { KeepAlive } from '../../src/session/keep-alive.js'

test('with a keep-alive of 0 seconds the client sends no pings and does not give up a silent connection', () => {
  const keepAlive = new KeepAlive(60_000)
  keepAlive.start(0, 0)
  expect([keepAlive.nextDeadlineMs(), keepAlive.handleTick(1e12, true)]).toEqual([undefined, 'nothing'])
})

test('a ping is due when one side has been silent for half an interval, and once for each further half', () => {
  const keepAlive = new KeepAlive(60_000)
  keepAlive.start(10, 0)
  keepAlive.sent(4000)
  expect(keepAlive.nextDeadlineMs()).toBe(5000)
  expect([4999, 5000, 5001].map((at) => keepAlive.handleTick(at, true))).toEqual(['nothing', 'ping', 'nothing'])
  expect(keepAlive.handleTick(10_000, true)).toBe('ping')
})

test('a connection counts as dead if nothing has arrived for 1.5 intervals, whatever the client has sent', () => {
  const keepAlive = new KeepAlive(60_000)
  keepAlive.start(10, 0)
  keepAlive.heard(1000)
  keepAlive.sent(15_000)
  expect([15_999, 16_000].map((at) => keepAlive.handleTick(at, true))).toEqual(['ping', 'dead'])
})

test('while an answer is expected, a ping is due after half of the patience, and the connection counts as dead after all of it', () => {
  const keepAlive = new KeepAlive(4000)
  keepAlive.start(60, 0)
  // The client expected no answer for 20 s, so that silence does not count.
  expect(keepAlive.handleTick(20_000, true)).toBe('nothing')
  keepAlive.sent(20_000)
  expect(keepAlive.nextDeadlineMs()).toBe(22_000)
  expect([21_999, 22_000].map((at) => keepAlive.handleTick(at, false))).toEqual(['nothing', 'ping'])
  keepAlive.heard(23_000)
  expect([26_999, 27_000].map((at) => keepAlive.handleTick(at, false))).toEqual(['ping', 'dead'])
})

test('after the answer nothing is expected', () => {
  const keepAlive = new KeepAlive(4000)
  keepAlive.start(60, 0)
  keepAlive.sent(1000)
  keepAlive.heard(1500)
  expect(keepAlive.handleTick(3500, true)).toBe('nothing')
  expect(keepAlive.nextDeadlineMs()).toBe(31_000)
})

test('a doubtful connection gets a ping at once, and counts as dead if no answer arrives within the patience', () => {
  const keepAlive = new KeepAlive(4000)
  keepAlive.start(60, 0)
  keepAlive.doubt(1000)
  expect(keepAlive.nextDeadlineMs()).toBe(1000)
  expect([1000, 1001, 4999, 5000].map((at) => keepAlive.handleTick(at, true))).toEqual([
    'ping',
    'nothing',
    'nothing',
    'dead',
  ])
  keepAlive.heard(5000)
  expect([keepAlive.handleTick(5000, true), keepAlive.nextDeadlineMs()]).toEqual(['nothing', 31_000])
})

test.each([
  [15_000, 'nothing'],
  [15_001, 'stale'],
])('after %i ms without a packet of the client, the next tick does %s, whatever is still read', (nowMs, due) => {
  const keepAlive = new KeepAlive(15_000)
  keepAlive.start(10, 0)
  keepAlive.sent(nowMs)
  keepAlive.handleStoodStill(nowMs - 100)
  keepAlive.heard(nowMs)
  expect([nowMs, nowMs + 100].map((at) => keepAlive.handleTick(at, false))).toEqual(['nothing', due])
  keepAlive.start(10, nowMs + 200)
  expect(keepAlive.handleTick(nowMs + 300, false)).toBe('nothing')
})

test('a pause of the process does not use up the second in which the broker may answer after a sleep', () => {
  const keepAlive = new KeepAlive(15_000)
  keepAlive.start(10, 0)
  keepAlive.doubt(100, 30_000)
  expect(keepAlive.handleTick(100, true)).toBe('ping')
  keepAlive.handleStoodStill(2_000)
  expect([3_000, 3_100].map((nowMs) => keepAlive.handleTick(nowMs, true))).toEqual(['ping', 'stale'])
})

test.each([
  [2_000, false, 'nothing'],
  [30_000, false, 'stale'],
  [30_000, true, 'nothing'],
])('a second after a sleep of %i ms, with an answer to the ping: %s, the tick does %s', (sleptMs, isAnswered, due) => {
  const keepAlive = new KeepAlive(15_000)
  keepAlive.start(10, 0)
  keepAlive.doubt(100, sleptMs)
  expect(keepAlive.handleTick(100, true)).toBe('ping')
  if (isAnswered) keepAlive.heard(200)
  expect(keepAlive.handleTick(1100, true)).toBe(due)
})
