import { windowFor } from '../systems/system.js'

/** Largest number of messages in the first round, and largest factor from one round to the next. */
const FIRST = 100
const GROWTH = 8
/** If less than this fraction of the time is left, another round begins only if `messagesMin` is not reached yet. */
const REST_SHARE = 0.1

/** Limits of a warm-up. The first one that is reached ends it. */
export interface WarmUp {
  readonly messages: number
  readonly sec: number
  /** Messages to publish even if the time is up, so that everything the measurement needs has been used once. */
  readonly messagesMin?: number
}

/** A finished warm-up: its number of messages, and the rate of its largest round. */
export interface Warmed {
  readonly messages: number
  readonly ratePerSec: number
}

/** A finished round of a warm-up. */
export interface Round {
  readonly messages: number
  readonly sec: number
}

/**
 * Number of messages in the next round; 0 ends the warm-up. The rate is not known in advance, so each round is sized to
 * make all rounds together take about the allowed time. There is at least one round.
 */
export function nextRound(bounds: WarmUp, messageBytes: number, rounds: readonly Round[]): number {
  const sum = (field: keyof Round) => rounds.reduce((total, round) => total + round[field], 0)
  const rest = bounds.messages - sum('messages')
  const last = rounds.at(-1)
  if (last === undefined) return Math.min(rest, windowFor(FIRST, messageBytes))
  const restSec = bounds.sec - sum('sec')
  const missing = (bounds.messagesMin ?? 0) - sum('messages')
  if (restSec <= bounds.sec * REST_SHARE) return Math.max(0, Math.min(rest, missing))
  return Math.min(rest, GROWTH * last.messages, Math.ceil((last.messages / last.sec) * restSec))
}

/**
 * Publishes rounds until the warm-up has ended.
 * @param publish  publishes `count` messages from index `from` on; settles when all are acknowledged
 */
export async function warmUp(
  bounds: WarmUp,
  messageBytes: number,
  publish: (from: number, count: number) => Promise<void>,
): Promise<Warmed> {
  const rounds: Round[] = []
  let done = 0
  for (;;) {
    const messages = nextRound(bounds, messageBytes, rounds)
    if (messages <= 0) {
      // The last round may have had only a few messages, so its rate says little.
      const largest = rounds.reduce((a, b) => (b.messages >= a.messages ? b : a))
      return { messages: done, ratePerSec: largest.messages / largest.sec }
    }
    const startMs = performance.now()
    await publish(done, messages)
    rounds.push({ messages, sec: (performance.now() - startMs) / 1000 })
    done += messages
  }
}
