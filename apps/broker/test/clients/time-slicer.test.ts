import { expect, test } from 'vitest'
import { TimeSlicer } from '../../src/clients/time-slicer.js'

/** Event-loop turns that the test starts by hand. Each delivery takes `deliveryMs`. */
function bench(deliveryMs: number) {
  let nowMs = 0
  const timers: (() => void)[] = []
  const delivered: number[] = []
  const turns = new TimeSlicer({
    nowMs: () => nowMs,
    schedule: (_, run) => {
      timers.push(run)
      return { cancel: () => void timers.splice(timers.indexOf(run), 1) }
    },
  })
  const deliver = (id: number) =>
    turns.run(() => {
      delivered.push(id)
      nowMs += deliveryMs
    })
  const nextTurn = (afterMs = 0) => {
    nowMs += afterMs
    timers.shift()?.()
  }
  return { turns, timers, delivered, deliver, nextTurn }
}

test('long deliveries are spread over several turns, in order', () => {
  const { delivered, deliver, nextTurn, timers } = bench(2)
  for (let id = 1; id <= 7; id++) deliver(id)
  expect(delivered).toEqual([1, 2, 3])
  nextTurn()
  expect(delivered).toEqual([1, 2, 3, 4, 5, 6])
  // Delivery 8 is queued after delivery 7, which still waits.
  deliver(8)
  nextTurn()
  expect(delivered).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
  nextTurn()
  expect(timers).toEqual([])
})

test('waiting work gets a fifth of the time if other work makes the turns long', () => {
  const { delivered, deliver, nextTurn } = bench(5)
  for (let id = 1; id <= 20; id++) deliver(id)
  nextTurn(200)
  expect(delivered).toHaveLength(11)
  nextTurn()
  expect(delivered).toHaveLength(12)
})

test('short deliveries happen at once, without a timer', () => {
  const { delivered, deliver, timers } = bench(0)
  for (let id = 1; id <= 100; id++) deliver(id)
  expect(delivered).toHaveLength(100)
  expect(timers).toEqual([])
})

test('nothing is delivered after the end', () => {
  const { turns, delivered, deliver, timers } = bench(5)
  deliver(1)
  deliver(2)
  turns.stop()
  expect(delivered).toEqual([1])
  expect(timers).toEqual([])
})

test('untimed work is limited in each turn, and never overtakes work that waits', () => {
  const { turns, deliver, nextTurn } = bench(5)
  const untimed = () => Array.from({ length: 100 }, () => turns.mayRunUntimed()).filter(Boolean).length
  expect(untimed()).toBe(64)
  for (const id of [1, 2]) deliver(id)
  nextTurn()
  expect(untimed()).toBe(0)
  nextTurn()
  expect(untimed()).toBe(64)
})

test('charged time counts like measured time', () => {
  const { turns, delivered, deliver } = bench(0)
  turns.run(() => turns.charge(5))
  deliver(1)
  expect(delivered).toEqual([])
})
