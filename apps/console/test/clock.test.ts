import { expect, onTestFinished, test, vi } from 'vitest'
import { brokerNowMs, handleBrokerDate } from '../src/clock.js'

test("the clock follows the broker's in both directions, and ignores slow answers and missing dates", () => {
  vi.setSystemTime(600_000)
  onTestFinished(() => void vi.useRealTimers())
  const after = (dateMs: number, sentMs = 600_000) => {
    handleBrokerDate(new Date(dateMs).toUTCString(), sentMs, 600_000)
    return brokerNowMs()
  }
  expect([after(900_000), after(100_000), after(600_000)]).toEqual([900_000, 102_000, 600_000])
  expect([after(500_000, 490_000), after(Number.NaN)]).toEqual([600_000, 600_000])
})
