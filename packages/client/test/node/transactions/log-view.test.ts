import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { areOtherLogs, type LogView } from '../../../src/node/transactions/log-view.js'

const view = (address: string, runs: Record<string, number>, isConnected = true): LogView => ({
  runs: Object.entries(runs).map(([id, offset]) => ({ id, startOffset: offset as Offset })),
  addresses: [address],
  isConnected,
})

test.each([
  ['two new logs', view('a', { x: 0 }), view('b', { y: 0 }), true],
  ['two new logs, of which one is failing over', view('a', { x: 0 }), view('b', { y: 0 }, false), true],
  ['a log and a restored other one', view('a', { x: 0 }), view('b', { y: 90 }), true],
  ['a view from before a restart', view('a', { x: 0 }), view('b', { x: 0, y: 40 }), false],
  ['a view from before a rollback', view('a', { x: 0, y: 40 }, false), view('b', { x: 0, z: 30 }), false],
  ['a view from before a restore', view('a', { x: 0 }, false), view('b', { y: 90 }), false],
  ['a view from before the broker at one address was replaced', view('a', { x: 0 }), view('a', { y: 0 }), false],
  ['a broker that reports no runs', view('a', {}), view('b', { y: 0 }), false],
])('whether logs are known to differ: %s', (_, a, b, expected) => {
  expect([areOtherLogs(a, b), areOtherLogs(b, a)]).toEqual([expected, expected])
})

test('logs that were seen to differ still do while one is away, also after a restart of the other', () => {
  const [restored, mail] = [view('a', { x: 90 }), view('b', { y: 0 })]
  const away = { ...mail, isConnected: false }
  expect(areOtherLogs(restored, away)).toBe(false)
  expect(areOtherLogs(restored, mail)).toBe(true)
  const restarted = view('a', { x: 90, z: 95 })
  expect([areOtherLogs(restored, away), areOtherLogs(restarted, away)]).toEqual([true, true])
  expect(areOtherLogs(view('c', { w: 120 }), away)).toBe(false)
})
