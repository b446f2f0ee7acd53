import type { SeededRandom } from '@gomq/protocol/testing'
import { COST_UNIT } from './ledger.js'

/** How a handler reports the end of its call to the provider. */
export interface OutcomeReport {
  readonly outcome: 'done' | 'retry' | 'returned'
  readonly delayMs: number | null
  readonly reason: string | null
  readonly pauses?: 'tenant' | 'group'
}

/** Whether the handler postpones its job without a pause. */
export function isPlainPostponement({ outcome, pauses }: OutcomeReport): boolean {
  return outcome === 'returned' && pauses === undefined
}

/** One call to the provider: the costs that it streams, and its end. */
export interface ProviderCall {
  readonly costs: number[]
  readonly report: OutcomeReport
}

/** A third of the calls get a 429, mostly before they have cost anything. Others fail, or postpone their job. */
export function callProvider(random: SeededRandom): ProviderCall {
  const isRefused = random.chance(0.35)
  const length = random.pick(isRefused ? [0, 0, 0, 0, 1] : [0, 1, 3, 10, 40])
  const costs = Array.from({ length }, () => COST_UNIT * (1 + random.below(3)))
  const postponed = { outcome: 'returned', delayMs: 1 + random.below(60), reason: null } as const
  if (isRefused) return { costs, report: { ...postponed, pauses: random.pick(['tenant', 'group']) } }
  const done = { outcome: 'done', delayMs: null, reason: null } as const
  const failed = { outcome: 'retry', delayMs: null, reason: 'the provider' } as const
  return { costs, report: random.pick<OutcomeReport>([done, done, done, failed, postponed]) }
}
