import { PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { BACKPRESSURE_MS_MAX, BACKPRESSURE_SHARE_MAX, SLOW_SUBSCRIBER_MS } from '../../../src/limits.js'
import { EngineBench } from '../../support/engine-bench.js'

const PUBLISHER = 1
const LISTENER = 2
const OTHER = 3

/** Connects a publisher, and a subscriber with credit for eight messages. */
function listening(): EngineBench {
  const bench = new EngineBench()
  bench.connect(PUBLISHER, 'p')
  bench.connect(LISTENER, 'l')
  bench.subscribe(LISTENER, 1, ['a'], { messages: 8 })
  return bench
}

function publish(bench: EngineBench, count: number, from = PUBLISHER): void {
  for (let i = 0; i < count; i++) bench.sendPublish(from, 'a', ['m'], { qos: 0 })
}

function credit(bench: EngineBench, messages: number): void {
  bench.packet(LISTENER, { type: PacketType.CREDIT, subscriptionId: 1, messages, bytes: 1000 })
}

function isHeld(bench: EngineBench, connectionId = PUBLISHER): boolean {
  return bench.held.has(connectionId)
}

/** Simulates that the driver has held the publisher for the longest allowed time. */
function over(bench: EngineBench, connectionId = PUBLISHER, ms = BACKPRESSURE_MS_MAX): void {
  bench.nowMs += ms
  bench.held.delete(connectionId)
  bench.engine.handleHoldOver(connectionId, bench.nowMs)
}

describe('a publisher of QoS 0', () => {
  test('is held when a subscriber has used five eighths of its credit, and released when credit arrives', () => {
    const bench = listening()
    publish(bench, 5)
    expect(isHeld(bench)).toBe(false)
    publish(bench, 1)
    expect([isHeld(bench), bench.takeTexts(LISTENER)]).toEqual([true, Array(6).fill('m')])
    publish(bench, 2)
    expect(bench.takeTexts(LISTENER), 'what had arrived is delivered all the same').toEqual(['m', 'm'])
    credit(bench, 2)
    expect(isHeld(bench), 'still short').toBe(true)
    credit(bench, 4)
    expect(isHeld(bench)).toBe(false)
  })

  test('is held while the connection of a subscriber is full', () => {
    const bench = listening()
    bench.engine.handleBlocked(LISTENER)
    publish(bench, 1)
    expect(isHeld(bench)).toBe(true)
    bench.engine.handleWritable(LISTENER, bench.nowMs)
    expect(isHeld(bench)).toBe(false)
  })

  test('waits for all subscribers, but not for those that have left', () => {
    const bench = listening()
    bench.connect(OTHER, 'o')
    bench.subscribe(OTHER, 1, ['a'], { messages: 8 })
    publish(bench, 6)
    credit(bench, 6)
    expect(isHeld(bench), 'the other one is short').toBe(true)
    bench.cut(OTHER)
    expect(isHeld(bench)).toBe(false)
  })

  test('is not held because of other publishers, nor by stored messages', () => {
    const bench = listening()
    bench.connect(OTHER, 'o')
    publish(bench, 6, OTHER)
    expect([isHeld(bench), isHeld(bench, OTHER)]).toEqual([false, true])
    bench.publish(PUBLISHER, 'a', ['m'])
    expect(isHeld(bench)).toBe(false)
  })

  test('is not held because of itself, since it must send the credit, nor because of a subscriber without any credit', () => {
    const bench = listening()
    publish(bench, 8, LISTENER)
    bench.connect(OTHER, 'o')
    bench.subscribe(OTHER, 1, ['b'], { messages: 0 })
    bench.sendPublish(PUBLISHER, 'b', ['m'], { qos: 0 })
    expect([...bench.held]).toEqual([])
  })
})

describe('a subscriber that has stopped reading', () => {
  test('holds a publisher once, until it grants credit', () => {
    const bench = listening()
    publish(bench, 6)
    over(bench)
    publish(bench, 3)
    expect(isHeld(bench)).toBe(false)
    bench.nowMs += 10 * SLOW_SUBSCRIBER_MS
    publish(bench, 3)
    expect(isHeld(bench)).toBe(false)
  })

  test('does not hold publishers for a while after it has granted credit, and then can again', () => {
    const bench = listening()
    publish(bench, 6)
    over(bench)
    credit(bench, 6)
    publish(bench, 6)
    expect(isHeld(bench)).toBe(false)
    credit(bench, 6)
    bench.nowMs += SLOW_SUBSCRIBER_MS
    publish(bench, 6)
    expect(isHeld(bench)).toBe(true)
  })

  test('does not make another subscriber count as slow for which the publisher waited only at the end', () => {
    const bench = listening()
    bench.connect(OTHER, 'o')
    bench.subscribe(OTHER, 1, ['a', 'b'], { messages: 8 })
    publish(bench, 5)
    credit(bench, 5)
    publish(bench, 1)
    expect(isHeld(bench), 'for the other one').toBe(true)
    bench.nowMs += BACKPRESSURE_MS_MAX - 10
    publish(bench, 5)
    over(bench, PUBLISHER, 10)
    credit(bench, 6)
    publish(bench, 6)
    expect(isHeld(bench)).toBe(true)
  })

  test('does not matter if the hold ends after its publisher has left or was released', () => {
    const bench = listening()
    publish(bench, 6)
    credit(bench, 6)
    over(bench)
    publish(bench, 6)
    expect(isHeld(bench)).toBe(true)
    bench.cut(PUBLISHER)
    over(bench)
    expect(bench.takeTexts(LISTENER)).toHaveLength(12)
  })
})

describe('a subscriber that is slower than the publisher', () => {
  /**
   * Publishes one message in each millisecond in which the publisher is not held. The subscriber processes `donePerSec`
   * messages per second.
   */
  function flow(donePerSec: number): { readonly heldShare: number; readonly lost: number } {
    const bench = listening()
    const ms = 20_000
    let [published, delivered, waiting, done, heldForMs] = [0, 0, 0, 0, 0]
    for (let i = 0; i < ms; i++) {
      bench.nowMs++
      heldForMs = isHeld(bench) ? heldForMs + 1 : 0
      if (heldForMs === BACKPRESSURE_MS_MAX) over(bench, PUBLISHER, 0)
      if (!isHeld(bench)) {
        publish(bench, 1)
        published++
      }
      const came = bench.takeTexts(LISTENER).length
      delivered += came
      waiting += came
      for (done += donePerSec / 1000; done >= 1 && waiting > 0; done--, waiting--) credit(bench, 1)
      done = Math.min(done, 1)
    }
    return { heldShare: 1 - published / ms, lost: published - delivered }
  }

  test('gets everything if it is a quarter as fast, and never holds the publisher for more than three quarters of the time', () => {
    const quarter = flow(250)
    expect(quarter.lost).toBe(0)
    expect(quarter.heldShare).toBeLessThan(BACKPRESSURE_SHARE_MAX + 0.01)
    for (const perSec of [200, 150, 100, 20, 5]) {
      const { heldShare, lost } = flow(perSec)
      expect([perSec, heldShare > 0, heldShare < BACKPRESSURE_SHARE_MAX, lost > 0]).toEqual([perSec, true, true, true])
    }
    expect(flow(100).heldShare, 'much slower: it costs less').toBeLessThan(0.3)
    expect(flow(2).heldShare).toBeLessThan(0.06)
  })
})
