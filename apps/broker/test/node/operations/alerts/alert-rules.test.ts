import { expect, test } from 'vitest'
import { BROKER_RULES, type BrokerFacts } from '../../../../src/node/operations/alerts/alert-rules.js'

const DAY_MS = 86_400_000

test.for([
  { kind: 'diskFull', stats: { isDiskLow: 1 } },
  { kind: 'diskFullSoon', stats: { diskLastsSec: 3_600 } },
  { kind: 'diskLastsDays', stats: { diskLastsSec: 100_000 } },
])('the alert $kind names an absent subscription that holds back a policy', ({ kind, stats }) => {
  const reader = { clientId: 'ledger', name: 'all', policy: 'orders', closedAtMs: DAY_MS }
  const facts = {
    nowMs: 9 * DAY_MS,
    stats,
    outage: { publishes: 'refused', reason: 'why' },
    absentReader: () => reader,
  }
  expect(BROKER_RULES.find((rule) => rule.kind === kind)!.textOf(facts as unknown as BrokerFacts)).toContain(
    '; the policy orders keeps messages for the subscription all of the client ledger, which has been away for 8d',
  )
})
