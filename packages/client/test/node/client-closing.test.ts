import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { loopbackClient } from '../harness/loopback-broker.js'

test('a client that is closing also waits for acknowledgements that a handler makes meanwhile', async () => {
  const { server, mq } = await loopbackClient()
  const messages = await mq.subscribe('t', { qos: 1, name: 'd' })
  await mq.publish('t', 'x', { qos: 1 })
  const message = (await messages.next()).value!
  let acked: Promise<void> | undefined
  server.intercept = (packet) => {
    if (packet.type === PacketType.PINGREQ) acked = message.ack()
    if (packet.type !== PacketType.ACK || packet.requestId === 0) return undefined
    const { requestId } = packet
    setTimeout(() => server.push({ type: PacketType.ACKED, requestId }), 50)
    return []
  }
  await mq.publish('u', 'y', { qos: 0 })
  await mq.close()
  await expect(acked).resolves.toBeUndefined()
})
