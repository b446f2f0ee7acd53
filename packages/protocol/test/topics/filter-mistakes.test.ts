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
  ['home/+/celcius', 'home/kitchen/celsius', ['typo']],
  ['ordres/#', 'orders/eu/paid', ['typo']],
  ['Home/+/celcius', 'home/kitchen/celsius', ['case', 'typo']],
  ['/home/+/celcius', 'home/kitchen/celsius', ['slash', 'typo']],
  ['hone/+/celcius', 'home/kitchen/celsius', undefined],
  ['home/celcius/max', 'home/celsius', undefined],
  ['home', 'home/celsius', ['short']],
  ['home/+', 'home/kitchen/celsius', ['short']],
  ['home', 'home/kitchen/celsius', undefined],
  ['orders/eu ', 'orders/eu', ['space']],
  ['+/eu', 'orders/ eu', ['space']],
  ['orders.eu', 'orders/eu', ['dots']],
  ['orders/#', 'Orders.eu', ['case', 'dots']],
  ['orders.us', 'orders/eu', undefined],
  ['home/cam1', 'home/cam2', undefined],
  ['bills*', 'orders/eu', undefined],
  ['*x/eu', 'orders/eu', undefined],
  ['bills.>', 'orders.eu', undefined],
  ['orders/*/paid', 'orders/eu/sent', undefined],
  ['orders/us', 'orders/eu', undefined],
])('the filter %s misses %s by %j', (filter, topic, mistakes) => {
  expect(mistakesOf(filter, topic)).toEqual(mistakes)
})
