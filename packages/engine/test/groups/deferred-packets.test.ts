import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { DeferredPackets } from '../../src/groups/deferred-packets.js'
import { AwaitedRecord } from '../../src/log/awaited-record.js'

test("the packets of a connection's groups keep their order behind a dispatch that waits for its record", () => {
  const sent: unknown[] = []
  const held = new DeferredPackets((_, packet) => sent.push('requestId' in packet && packet.requestId))
  let requestId = 0
  const send = (to: number, type: keyof typeof PacketType, record?: AwaitedRecord) =>
    held.send(to, { type: PacketType[type], requestId: ++requestId } as never, record)
  const [first, second] = [new AwaitedRecord(), new AwaitedRecord()]
  send(1, 'DISPATCH', first)
  for (const type of ['JOINED', 'SETTLED', 'DISPATCH', 'UNSUBACK', 'PINGRESP'] as const) send(1, type)
  send(1, 'DISPATCH', second)
  send(2, 'DISPATCH')
  expect(sent.splice(0)).toEqual([6, 8])
  first.handleStored(0)
  expect(sent.splice(0)).toEqual([1, 2, 3, 4, 5])
  second.handleStored(0)
  send(1, 'DISPATCH')
  expect(sent).toEqual([7, 9])
})
