import { expect, it } from 'vitest'
import { Deliveries } from '../../src/cluster/deliveries.js'
import { letterValue, resultValue } from '../../src/groups/group-plan.js'

/** Deliveries where offset 10 has committed at 100 ms, and 20 at 200 ms. */
function reported() {
  const broken: string[] = []
  let nowMs = 0
  const deliveries = new Deliveries(
    (invariant) => void broken.push(invariant),
    () => nowMs,
  )
  for (const [atMs, toOffset] of [
    [100, 10],
    [200, 20],
  ] as const) {
    nowMs = atMs
    deliveries.handleCommitted(toOffset)
  }
  return { broken, deliveries }
}

it('a client may only get messages that had committed when the broker sent them', () => {
  const { broken, deliveries } = reported()
  deliveries.handleSent('s', [8, 9], 100)
  deliveries.handleSent('s', [19], 200)
  expect(broken).toEqual([])
  deliveries.handleSent('s', [10], 199)
  deliveries.handleSent('s', [20], 300)
  expect(broken).toEqual(['delivered only what is committed', 'delivered only what is committed'])
})

it('a publisher may only get acknowledgements for committed messages', () => {
  const { broken, deliveries } = reported()
  deliveries.handleAcknowledged('p', 19)
  expect(broken).toEqual([])
  deliveries.handleAcknowledged('p', 20)
  expect(broken).toEqual(['acknowledged only what is committed'])
})

it('all readers find the same message at an offset, and each message at one offset', () => {
  const { broken, deliveries } = reported()
  deliveries.handleRead('s', 3, 'p#1')
  deliveries.handleRead('t', 3, 'p#1')
  deliveries.handleRead('s', -1, 'p#1')
  expect(broken).toEqual([])
  deliveries.handleRead('t', 4, 'p#1')
  deliveries.handleRead('t', 3, 'p#2')
  expect(broken).toEqual(['no duplicates', 'one value per offset'])
})

it('a will may arrive once for each connection', () => {
  const { broken, deliveries } = reported()
  deliveries.handleRead('s', 3, 'will:p')
  deliveries.handleRead('s', 9, 'will:p')
  expect(broken).toEqual([])
})

it('a message has one dead letter, and one more if it was dispatched again after its death', () => {
  const { broken, deliveries } = reported()
  const letter = letterValue('hurried', '3', '0')
  deliveries.handleRead('s', 9, letter)
  deliveries.handleRedriven()
  deliveries.handleRead('s', 20, letter)
  deliveries.handleRead('t', 9, letter)
  deliveries.handleRead('t', 20, letter)
  expect(broken).toEqual([])
  deliveries.handleRead('s', 19, letter)
  deliveries.handleRead('s', 21, letter)
  expect(broken).toEqual(['no duplicates', 'no duplicates'])
})

it('results and published messages have one offset, also if dead messages are dispatched again', () => {
  const { broken, deliveries } = reported()
  const values = ['p#1', resultValue('mixed-0.1', 3, 1)]
  for (const [index, value] of values.entries()) deliveries.handleRead('s', 8 + index, value)
  deliveries.handleRedriven()
  for (const [index, value] of values.entries()) deliveries.handleRead('s', 20 + index, value)
  expect(broken).toEqual(['no duplicates', 'no duplicates'])
})
