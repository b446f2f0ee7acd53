import { decodeUtf8, encodeUtf8, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { Broker } from '../../src/broker.js'
import type { Wire } from '../../src/clients/wire.js'
import { openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { batchOf, publishPacket, subscribePacket } from '../harness/packets.js'
import { lineProtocol } from './line-protocol.js'

/** A client of text lines on a wire in memory. */
function lineClient(broker: Broker) {
  const lines: string[] = []
  const wire = {
    remote: 'memory',
    pendingBytes: 0,
    write: (chunks: readonly Uint8Array[]) => void lines.push(...chunks.map((chunk) => decodeUtf8(chunk).trimEnd())),
    end: () => void lines.push('(closed)'),
    destroy: () => undefined,
    pause: () => undefined,
    resume: () => undefined,
  } satisfies Wire
  const handler = broker.accept(wire, lineProtocol)
  return { lines, say: (text: string) => handler.handleBytes(encodeUtf8(text)) }
}

test('clients of two protocols can exchange messages', async () => {
  const broker = await openBroker()
  const native = await MemoryClient.connect(broker)
  const { lines, say } = lineClient(broker)
  say('hello\nsub orders/#\npub orders/eu fi')
  say('rst\n')
  await expect.poll(() => lines.toSorted()).toEqual(['orders/eu first', 'stored 2', 'subscribed', 'welcome'])
  native.send(subscribePacket({ filters: ['orders/#'] }))
  expect((await native.queue.messages(1))[0]).toMatchObject({ topic: 'orders/eu', value: 'first' })
  // The translator grants credit for one message after each delivery. That request must reach the engine, although the
  // client sends nothing.
  for (const value of ['second', 'third']) native.send(publishPacket(7, batchOf('orders/us', [value])))
  await expect.poll(() => lines.slice(4)).toEqual(['orders/us second', 'orders/us third'])
})

test('a client is refused in its own protocol, by its connection and by a broker that stops', async () => {
  const broker = await openBroker()
  const { lines, say } = lineClient(broker)
  say('hello\nnonsense\nhello\n')
  expect(lines).toEqual(['welcome', 'refused MALFORMED_FRAME: no verb nonsense', '(closed)'])
  const native = new MemoryClient(broker)
  native.sendBytes(encodeUtf8('hello\n'))
  expect((await native.queue.take(PacketType.DISCONNECT)).code).toBe('FRAME_TOO_LARGE')
  native.disconnect()
  await broker.crash()
  expect(lineClient(broker).lines).toEqual([expect.stringMatching(/^refused SHUTTING_DOWN: /), '(closed)'])
})
