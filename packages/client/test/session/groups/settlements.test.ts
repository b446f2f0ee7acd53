import { type Offset, OUTCOMES, type ReportedOutcome } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Settlements, settlePacket } from '../../../src/session/groups/settlements.js'

test.each<[ReportedOutcome, boolean, true | undefined]>([
  [OUTCOMES.done, false, true],
  [OUTCOMES.done, true, undefined],
  [{ kind: 'retry', delayMs: null, reason: null }, false, undefined],
])('only an end that no program awaits can wait: %j, awaited: %s', (outcome, isAwaited, canWait) => {
  const settlement = new Settlements().add({ number: 1, attempt: 1 }, 0 as Offset, outcome)
  if (isAwaited) settlement.onFinished(() => {})
  expect(settlePacket(settlement, 1, 1, 1000).canWait).toBe(canWait)
})
