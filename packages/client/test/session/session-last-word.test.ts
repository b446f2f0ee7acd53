import { PacketType } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { message, Outcome } from '../harness/messages.js'
import { connectedPair, type SessionPair } from '../harness/session-pair.js'

/** A connected session that has published one message with this QoS. */
function published(qos: 0 | 1): SessionPair {
  const pair = connectedPair()
  pair.session.publish(message('t', 'x', { attributes: qos }), new Outcome(), pair.nowMs)
  pair.session.flush(pair.nowMs)
  pair.take()
  return pair
}

test('a closing client waits for an answer that follows its messages of QoS 0', () => {
  const pair = published(0)
  const { session, nowMs } = pair
  const done = vi.fn()
  session.askLastWord(done, nowMs)
  const { requestId } = pair.takeOnly(PacketType.PINGREQ)
  pair.receive({ type: PacketType.PINGRESP, requestId: 0 })
  expect(done).not.toHaveBeenCalled()
  pair.receive({ type: PacketType.PINGRESP, requestId })
  expect(done).toHaveBeenCalledOnce()
})

test('a closing client asks for no answer if everything was answered', () => {
  const pair = published(1)
  const done = vi.fn()
  pair.session.askLastWord(done, pair.nowMs)
  expect([done.mock.calls.length, pair.take()]).toEqual([1, []])
})

test('a closing client does not wait if the connection ends', () => {
  const pair = published(0)
  const done = vi.fn()
  pair.session.askLastWord(done, pair.nowMs)
  pair.session.handleClosed()
  expect(done).toHaveBeenCalledOnce()
})
