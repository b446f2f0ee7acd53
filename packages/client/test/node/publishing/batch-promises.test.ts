import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { loopbackClient } from '../../harness/loopback-broker.js'

test('messages of one batch get offsets in the order of their calls, however the program awaits them', async () => {
  const { server, mq } = await loopbackClient()
  const { signal } = new AbortController()
  const acks = await Promise.all([
    mq.publish('t', 'a', { signal }),
    mq.publish('t', 'b'),
    mq.publish('t', 'c', { signal }),
    mq.publish('t', 'd'),
  ])
  expect(server.batches('t')).toHaveLength(1)
  expect(acks.map(({ offset }) => offset)).toEqual([100, 101, 102, 103])
  expect(await mq.publish('t', 'x', { qos: 0 })).toMatchObject({ offset: -1 })
})

test('a refused batch rejects each of its publishes with the reason', async () => {
  const { server, mq } = await loopbackClient()
  server.intercept = (packet) =>
    packet.type === PacketType.PUBLISH
      ? [{ type: PacketType.ERROR, requestId: packet.requestId, code: 'NOT_AUTHORIZED', message: 'not yours' }]
      : undefined
  const outcomes = await Promise.allSettled([mq.publish('t', 'a'), mq.publish('t', 'b')])
  expect(outcomes).toMatchObject([{ reason: { message: 'not yours' } }, { reason: { code: 'NOT_AUTHORIZED' } }])
})
