import type { Offset, SettleOutcome } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Settlements, settlePacket } from '../../../src/session/groups/settlements.js'

test.each<[SettleOutcome, boolean, true | undefined]>([
  ['done', false, true],
  ['done', true, undefined],
  ['retry', false, undefined],
])('only an end that no program awaits can wait: %s, awaited: %s', (outcome, isAwaited, canWait) => {
  const settlement = new Settlements().add({ number: 1, attempt: 1 }, 0 as Offset, outcome)
  if (isAwaited) settlement.onFinished(() => {})
  expect(settlePacket(settlement, 1, 1, 1000).canWait).toBe(canWait)
})
