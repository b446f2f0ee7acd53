import { expect, test } from 'vitest'
import { RoomWait } from '../../../src/session/publishing/follow-up.js'
import type { TransactionForm } from '../../../src/session/publishing/transaction-form.js'

test.each([
  { target: 'own', hasKey: false, promotedMs: [0], refusedMs: 2_000 },
  { target: 'own', hasKey: true, promotedMs: [], refusedMs: 0 },
  { target: 'other', hasKey: false, promotedMs: [2_000], refusedMs: 15_000 },
  { target: 'other', hasKey: true, promotedMs: [], refusedMs: 15_000 },
])('follow-up jobs that never find room: %j', ({ target, hasKey, ...expected }) => {
  const form = { batches: [], jobs: [{ group: target }] } as unknown as TransactionForm
  const wait = new RoomWait({ group: 'own', promoted: () => (hasKey ? undefined : form) }, 0, 30_000)
  const promotedMs: number[] = []
  let nowMs = 0
  for (let next = wait.next(form, nowMs); next !== undefined; next = wait.next(form, nowMs)) {
    if (next.form) promotedMs.push(nowMs)
    nowMs = next.atMs
  }
  expect({ promotedMs, refusedMs: nowMs }).toEqual(expected)
})
