import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { message, Outcome } from '../harness/messages.js'
import { connectedPair, type SessionPair } from '../harness/session-pair.js'

/** Publishes with QoS 0. @returns the publishes that are sent at once */
function publish(pair: SessionPair): unknown[] {
  pair.session.publish(message('t', 'x', { attributes: 0 }), new Outcome(), pair.nowMs)
  pair.session.flush(pair.nowMs)
  return pair.takeAll(PacketType.PUBLISH)
}

test('the first message of QoS 0 after a freeze waits for the new connection', () => {
  const pair = connectedPair({ keepAliveSec: 10 })
  pair.nowMs += 25_000
  pair.session.handleStoodStill(25_000)
  expect(publish(pair)).toEqual([])
  for (const ms of [0, 100]) {
    pair.nowMs += ms
    pair.session.handleTick(pair.nowMs)
    pair.session.flush(pair.nowMs)
  }
  expect([pair.takeAll(PacketType.PUBLISH), pair.disconnects.length]).toEqual([[], 1])
  pair.reconnect()
  pair.session.flush(pair.nowMs)
  expect(pair.takeAll(PacketType.PUBLISH)).toHaveLength(1)
})

test('after a long sleep it waits until the broker answers', () => {
  const pair = connectedPair({ keepAliveSec: 10 })
  pair.session.handleSlept(pair.nowMs, 25_000)
  expect(publish(pair)).toEqual([])
  pair.receive({ type: PacketType.PINGRESP, requestId: 1 })
  pair.session.flush(pair.nowMs)
  expect(pair.takeAll(PacketType.PUBLISH)).toHaveLength(1)
})
