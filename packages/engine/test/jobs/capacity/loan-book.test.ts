import { expect, test } from 'vitest'
import type { EngineContext } from '../../../src/context/engine-context.js'
import { LoanBook } from '../../../src/jobs/capacity/loan-book.js'
import { Loans, type LoansRecord } from '../../../src/state/jobs/loans.js'

function open() {
  const [loans, records] = [new Loans(), [] as LoansRecord[]]
  const appendControl = ([record]: LoansRecord[]) => records.push(record!) && loans.apply(record!)
  return { records, book: new LoanBook({ state: { loans }, queue: { appendControl } } as unknown as EngineContext) }
}

test('the first change is stored at once, and later ones share a record', () => {
  const { book, records } = open()
  book.handleTick(900)
  for (const nowMs of [1_000, 1_100, 1_249, 1_250]) {
    book.set(['memory', 'q', 'k', 't'], nowMs)
    book.handleTick(nowMs)
  }
  expect(records.map(({ amounts }) => amounts)).toEqual([[1_000], [1_250]])
})

test('thousands of changes take several records, and each name keeps its amount', () => {
  const { book, records } = open()
  for (let i = 1; i <= 2_000; i++) book.set(['memory', 'q', 'k', `${i}`], i)
  book.handleTick(0)
  const stored = [...book.stored('memory')]
  expect([records.length, stored.length, [...book.stored('disk')]]).toEqual([2, 2_000, []])
  expect(stored.filter(([name, amount]) => name[3] !== `${amount}`)).toEqual([])
})
