import { expect, test } from 'vitest'
import { MemoryLoan } from '../../../src/jobs/capacity/memory-loan.js'

function loanOf(count: number, debtorOf: (i: number) => [kind: string, tenant: string], bytes: number): MemoryLoan {
  const loan = new MemoryLoan(100)
  for (let i = 0; i < count; i++) loan.add(...debtorOf(i), bytes)
  return loan
}

test('a kind and tenant waits from its limit on, and no other', () => {
  const loan = loanOf(1, () => ['k', 'a'], 99)
  expect([loan.holdOf('k', 'a'), loan.hasDebts]).toEqual([undefined, true])
  loan.add('k', 'a', 1)
  expect(loan.holdOf('k', 'a')).toBe('memory/a')
  loan.add('k', 'a', 1_000_000)
  expect([loan.holdOf('k'), loan.holdOf('k', 'b'), loan.holdOf('l', 'a')]).toEqual([undefined, undefined, undefined])
})

test.for([
  { count: 16, bytes: 5_000, hold: undefined },
  { count: 17, bytes: 100, hold: 'memory' },
  { count: 160, bytes: 10, hold: undefined },
  { count: 161, bytes: 10, hold: 'memory' },
])('$count debts of $bytes bytes give an unknown tenant or kind the hold $hold', ({ count, bytes, hold }) => {
  const [ofTenants, ofKinds] = [loanOf(count, (i) => ['k', `${i}`], bytes), loanOf(count, (i) => [`${i}`, ''], bytes)]
  expect([ofTenants.holdOf('k', 'new'), ofKinds.holdOf('new', '')]).toEqual([hold, hold])
  expect(ofTenants.holdOf('other', '0')).toBeUndefined()
})

test("one tenant's credit does not pay for the debts of others, and a repaid debt leaves nothing", () => {
  const loan = loanOf(17, (i) => ['k', `${i}`], 100)
  loan.add('k', 'old', -5_000)
  expect([loan.holdOf('k'), loan.bytes]).toEqual(['memory', -3_300])
  for (const debtor of [...loan.debtors()]) loan.add(...debtor, -loan.debtOf(...debtor))
  expect([loan.holdOf('k'), loan.bytes, loan.hasDebts, [...loan.debtors()]]).toEqual([undefined, 0, false, []])
})
