import { expect, test } from 'vitest'
import { steadyFromMs } from '../../src/state/recovery.js'

const tenPerSecond = (fromMs: number, toMs: number) =>
  Array.from({ length: (toMs - fromMs) / 100 }, (_, i) => fromMs + 100 * i)

test('work has recovered after its last slow second, not after its first fast one', () => {
  expect(steadyFromMs(tenPerSecond(500, 9_000), 9_000, 9)).toBe(500)
  expect(steadyFromMs([...tenPerSecond(500, 4_000), ...tenPerSecond(6_000, 9_000)], 9_000, 9)).toBe(6_000)
  expect(steadyFromMs(tenPerSecond(500, 4_000), 9_000, 9)).toBe(Number.POSITIVE_INFINITY)
})
