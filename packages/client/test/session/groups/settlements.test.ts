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

test('neighbours share a settlement only if their outcomes are equal in every field', () => {
  const settlements = new Settlements()
  for (const [offset, delayMs] of [5, 5, 7].entries())
    settlements.add({ number: 1, attempt: 1 }, offset as Offset, { kind: 'postponed', delayMs })
  expect(settlements.take()).toMatchObject([
    { outcome: { delayMs: 5 }, messages: [1, 0, 2] },
    { outcome: { delayMs: 7 }, messages: [1, 2, 3] },
  ])
})
