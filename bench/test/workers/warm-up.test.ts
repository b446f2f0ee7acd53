import { expect, onTestFinished, test, vi } from 'vitest'
import { nextRound, type Round, type WarmUp, warmUp } from '../../src/workers/warm-up.js'

/** The rounds of a warm-up for a system with this rate. */
function roundsOf(ratePerSec: number, bounds: WarmUp, messageBytes = 100): Round[] {
  const rounds: Round[] = []
  for (;;) {
    const messages = nextRound(bounds, messageBytes, rounds)
    if (messages <= 0) return rounds
    rounds.push({ messages, sec: messages / ratePerSec })
  }
}

function sum(rounds: readonly Round[], field: keyof Round): number {
  return rounds.reduce((total, round) => total + round[field], 0)
}

test.each([500, 20_000, 1_000_000])('a warm-up at %d messages a second takes about the allowed time', (ratePerSec) => {
  const seconds = sum(roundsOf(ratePerSec, { messages: 1e9, sec: 1 }), 'sec')
  expect(seconds).toBeGreaterThan(0.9)
  expect(seconds).toBeLessThan(1.1)
})

test('a warm-up stays within the allowed number of messages', () => {
  expect(sum(roundsOf(1_000_000, { messages: 5000, sec: 1 }), 'messages')).toBe(5000)
})

test('a slow system has one round, with fewer messages if they are large', () => {
  expect(roundsOf(10, { messages: 1e6, sec: 1 })).toEqual([{ messages: 100, sec: 10 }])
  expect(roundsOf(10, { messages: 1e6, sec: 1 }, 1024 * 1024)[0]!.messages).toBe(64)
})

test('a warm-up publishes at least messagesMin messages, even if that takes longer', () => {
  expect(sum(roundsOf(1000, { messages: 1e6, sec: 1, messagesMin: 20_000 }), 'messages')).toBe(20_000)
})

test('a warm-up has no last round in a short rest of the time, which would say little about the rate', () => {
  const rounds = roundsOf(1000, { messages: 1e6, sec: 1 })
  expect(rounds.at(-1)!.sec).toBeGreaterThan(0.05)
})

test('the rate is that of the largest round, not that of a small last round', async () => {
  const counts: number[] = []
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const publish = async (_from: number, count: number): Promise<void> => {
    counts.push(count)
    nowMs += count >= 800 ? 1 : 50
  }
  const { messages, ratePerSec } = await warmUp({ messages: 1000, sec: 60 }, 100, publish)
  expect([messages, counts]).toEqual([1000, [100, 800, 100]])
  expect(ratePerSec).toBe(800_000)
})
