import { expect, test } from 'vitest'
import { DeliveryQueue } from '../../../src/session/subscribing/delivery-queue.js'
import { recordsAt } from '../../harness/scripted-broker.js'

function offsets(queue: DeliveryQueue): number[] {
  const out: number[] = []
  while (queue.advance()) out.push(queue.records.offsetAt(queue.index))
  return out
}

test('records come out in the order of their deliveries, also if more are added meanwhile', () => {
  const queue = new DeliveryQueue()
  for (let i = 0; i < 200; i++) queue.push(recordsAt(i * 2, 'a', 'b'), 0)
  expect([queue.advance(), queue.advance(), queue.advance()]).toEqual([true, true, true])
  queue.push(recordsAt(400, 'c'), 0)
  expect(offsets(queue)).toEqual(Array.from({ length: 398 }, (_, i) => i + 3))
  expect(queue.advance()).toBe(false)
})

test('every record counts as waiting or as consumed, in number and bytes, and a dropped record as consumed', () => {
  const queue = new DeliveryQueue()
  const three = recordsAt(0, 'a', 'bb', 'ccc')
  queue.push(three, 1)
  queue.push(recordsAt(9, 'd'), 1)
  expect([queue.messages, queue.consumedMessages]).toEqual([2, 2])
  const total = queue.bytes + queue.consumedBytes
  expect(offsets(queue)).toEqual([1, 2])
  expect([queue.messages, queue.bytes, queue.consumedMessages, queue.consumedBytes]).toEqual([0, 0, 4, total])
  queue.resetConsumed()
  expect([queue.consumedMessages, queue.consumedBytes]).toEqual([0, 0])
})

test('a cleared queue is empty, and accepts later deliveries', () => {
  const queue = new DeliveryQueue()
  queue.push(recordsAt(0, 'a', 'b'), 0)
  queue.advance()
  queue.clear()
  expect([queue.advance(), queue.messages, queue.bytes]).toEqual([false, 0, 0])
  queue.push(recordsAt(5, 'c'), 0)
  expect(offsets(queue)).toEqual([5])
})
