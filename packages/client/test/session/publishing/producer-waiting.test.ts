import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { PublishAck } from '../../../src/session/publishing/publish-batch.js'
import { message, Outcome } from '../../harness/messages.js'
import { producerPair as pair } from '../../harness/producer-pair.js'
import { batchAt, connack } from '../../harness/scripted-broker.js'
import { DEAF, DURABLE, SessionPair } from '../../harness/session-pair.js'

test('while a large packet arrives, publishes with the default timeout get more time, and those with their own timeout do not', () => {
  const { producer, publish, answerAll } = pair(100)
  const patient = publish('a', 'x'.repeat(99), { timeoutMs: 30_000 })
  const strict = publish('b', 'strict', { timeoutMs: 20_000 })
  const parked = publish('c', 'waits for buffer space', { timeoutMs: 30_000 })
  producer.flush()
  for (let nowMs = 2_000; nowMs <= 90_000; nowMs += 1_000) {
    producer.handleWaiting(nowMs)
    producer.handleTick(nowMs)
  }
  expect([patient.isSettled, strict.error?.name, parked.isSettled]).toEqual([false, 'GomqError', false])
  producer.handleTick(119_000)
  expect(patient.isSettled).toBe(false)
  answerAll()
  expect([patient.value?.offset, parked.error]).toEqual([0, undefined])
})

test('a publish that was refused because the disk is full gets no more time for that', () => {
  const { producer, publish, answer } = pair()
  const refused = publish('a', 'x', { timeoutMs: 30_000 })
  producer.flush()
  answer('DISK_FULL')
  producer.handleWaiting(20_000)
  producer.handleTick(31_000)
  expect(refused.error).toMatchObject({ code: 'DISK_FULL' })
})

/**
 * Publishes a message that gets no answer, while a megabyte arrives every `intervalMs`.
 * @returns when the publish failed; undefined if it did not within an hour
 */
function abandonedMs(intervalMs: number): number | undefined {
  const { session } = new SessionPair()
  session.handleOpen(0)
  session.handlePacket(connack(), 0)
  session.subscribe({ ...DURABLE, name: null, prefetchBytes: 2 ** 30 }, DEAF, new Outcome(), 0)
  const publish = new Outcome<PublishAck>()
  session.publish(message('a', 'x', { timeoutMs: 30_000 }), publish, 0)
  session.flush(0)
  const payload = batchAt(0, 't/a', new Uint8Array(1024 * 1024))
  for (let nowMs = 1000; nowMs <= 3_600_000; nowMs += 1000) {
    session.handleProgress(nowMs)
    if (nowMs % intervalMs === 0)
      session.handlePacket({ type: PacketType.DELIVER, subscriptionId: 9, header: null, ranges: null, payload }, nowMs)
    session.handleTick(nowMs)
    if (publish.isSettled) return nowMs
  }
  return undefined
}

test('endless large packets do not delay a timeout for ever, but a few over a slow link do delay it', () => {
  expect(abandonedMs(1000)).toBeLessThan(180_000)
  expect(abandonedMs(60_000)).toBeUndefined()
})
