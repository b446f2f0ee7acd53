import { encodeFrame, foreignProtocol, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'

test('the first bytes show that a peer uses another protocol', () => {
  const known = (start: string) => foreignProtocol(Buffer.from(start, 'latin1'))
  expect(['HTTP/1.1 400 Bad', 'GET / HTTP/1.1', 'PRI * HTTP/2.0', 'DELETE /'].map(known)).toEqual(Array(4).fill('HTTP'))
  expect([known('\x16\x03\x01\x02'), known('\x15\x03\x03\0'), known('\x10\x10\0\x04MQTT\x05')]).toEqual([
    'TLS',
    'TLS',
    'MQTT',
  ])
  expect([known(''), known('SSH-2.0'), known('\x07\0\0\0')]).toEqual([undefined, undefined, undefined])
  expect(foreignProtocol(encodeFrame({ type: PacketType.PINGREQ, requestId: 7 }))).toBeUndefined()
})
