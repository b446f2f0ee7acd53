import { expect, test } from 'vitest'
import { mistakesOf } from '../../src/topics/filter-mistakes.js'

test.each([
  ['Orders/+', 'orders/eu', ['case']],
  ['orders/#', 'ORDERS/eu', ['case']],
  ['/orders/#', 'orders/eu', ['slash']],
  ['orders/eu', '/orders/eu', ['slash']],
  ['orders/+', 'orders/eu/', ['slash']],
  ['orders/eu/', 'orders/eu', ['slash']],
  ['orders/*/paid', 'orders/eu/paid', ['wildcard']],
  ['orders/>', 'orders/eu/paid', ['wildcard']],
  ['orders.*', 'orders.eu', ['wildcard']],
  ['orders.>', 'orders/eu', ['wildcard']],
  ['ord*s/eu', 'orders/eu', ['wildcard']],
  ['/Orders/*', 'orders/eu', ['case', 'slash', 'wildcard']],
  ['bills*', 'orders/eu', undefined],
  ['*x/eu', 'orders/eu', undefined],
  ['bills.>', 'orders.eu', undefined],
  ['orders/*/paid', 'orders/eu/sent', undefined],
  ['orders/us', 'orders/eu', undefined],
])('the filter %s misses %s by %j', (filter, topic, mistakes) => {
  expect(mistakesOf(filter, topic)).toEqual(mistakes)
})
