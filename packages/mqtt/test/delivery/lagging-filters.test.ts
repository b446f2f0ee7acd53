import type { Offset } from '@gomq/protocol'
import { TopicCaches } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { ClientSubscription, unpackOptions } from '../../src/delivery/client-subscription.js'
import { ClientSubscriptions } from '../../src/delivery/client-subscriptions.js'
import { LaggingFilters } from '../../src/delivery/lagging-filters.js'
import { LAGGING_WAITS_MAX } from '../../src/limits.js'

/** Resumed subscriptions that match `a/b`. Their messages below `startOffset` are redeliveries. */
function resumed(startOffset: number) {
  const subscriptions = new ClientSubscriptions(new TopicCaches(100, 100_000))
  const all = ['a/b', 'a/+', '+/b', '#'].map((filter, id) => {
    const subscription = new ClientSubscription(id, { filter, qos: 2, options: unpackOptions(0) }, filter, 1)
    subscription.handleStarted(startOffset as Offset, true)
    subscriptions.add(subscription)
    return subscription
  })
  return { all, lagging: new LaggingFilters(subscriptions) }
}

test('a redelivered message waits until each other filter has redelivered it, or has caught up', () => {
  const { all, lagging } = resumed(100)
  let passed = 0
  all[0]!.handleDelivered(7 as Offset)
  expect(lagging.waitFor('a/b', 7, () => passed++)).toBe(true)
  all[1]!.handleDelivered(7 as Offset)
  all[2]!.onTail = undefined
  all[3]!.handleDelivered(6 as Offset)
  lagging.check()
  expect(passed).toBe(0)
  all[3]!.handleDelivered(7 as Offset)
  lagging.check()
  expect(passed).toBe(1)
})

test('the limit counts messages, however many filters are behind', () => {
  const { lagging } = resumed(0)
  const waits = Array.from({ length: LAGGING_WAITS_MAX + 1 }, (_, offset) => lagging.waitFor('a/b', offset, () => {}))
  expect(waits.indexOf(false)).toBe(LAGGING_WAITS_MAX)
})
