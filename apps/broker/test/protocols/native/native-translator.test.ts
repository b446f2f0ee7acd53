import { concatBytes, encodeFrame, type Packet, PacketType, PREVIOUS_FEATURES } from '@gomq/protocol'
import { connectPacket } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { NativeTranslator } from '../../../src/protocols/native/native-translator.js'

function read(packet: Packet, bulkBytesMax?: number) {
  const translator = new NativeTranslator(concatBytes)
  translator.add({ type: PacketType.CONNACK, features: [], messageBytesMax: 1, bulkBytesMax } as unknown as Packet)
  translator.push(encodeFrame(packet))
  return translator.next()?.type
}

test('only a transaction may have the size of a bulk', () => {
  const batch = new Uint8Array(300_000)
  const transaction: Packet = { type: PacketType.TRANSACT, requestId: 1, acks: [], batches: [batch] }
  expect(read(transaction, 400_000)).toBe(PacketType.TRANSACT)
  expect(() => read(transaction)).toThrow('the limit is 262145')
  expect(() => read({ type: PacketType.PUBLISH, requestId: 1, batch }, 400_000)).toThrow('the limit is 262145')
})

test('a client that lacks a feature is told to upgrade', () => {
  const connect = (features: readonly string[]) => read(connectPacket({ features: [...features] }))
  const withoutSubcodes = PREVIOUS_FEATURES.filter((name) => name !== 'subcodes')
  expect(connect([...PREVIOUS_FEATURES, 'of-a-later-release'])).toBe(PacketType.CONNECT)
  for (const features of [[], withoutSubcodes, PREVIOUS_FEATURES.slice(1)])
    expect(() => connect(features)).toThrow(
      expect.objectContaining({ code: 'UNSUPPORTED_VERSION', message: expect.stringContaining('upgrade the client') }),
    )
})
