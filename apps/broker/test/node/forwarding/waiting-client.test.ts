import { encodeFrame } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { expect, test, vi } from 'vitest'
import type { Wire } from '../../../src/clients/wire.js'
import { WaitingClient } from '../../../src/node/forwarding/waiting-client.js'
import { nativeProtocol } from '../../../src/protocols/native/native-protocol.js'

test.each([
  [10, true],
  [300, false],
])('a first request with a text of %i single bytes is read: %s; no byte is lost', async (length, isRead) => {
  const client = new WaitingClient({ pause() {}, resume() {} } as unknown as Wire)
  const request = client.firstRequest(nativeProtocol().open(), 60_000)
  const frame = encodeFrame({ ...nativeConnectPacket({ agent: 'test' }), unreachable: 'a'.repeat(length) })
  client.handleBytes(frame.subarray(0, -length))
  for (const byte of frame.subarray(-length)) client.handleBytes(Uint8Array.of(byte))
  expect((await request) !== undefined).toBe(isRead)
  const bytes: number[] = []
  client.become({ handleBytes: (chunk) => void bytes.push(...chunk), handleProgress() {}, handleClosed() {} })
  expect(bytes).toEqual([...frame])
})

test.each([
  [1, 256],
  [1024, 16],
])('a client that is watched for its end is paused again after chunks of %i bytes: %i', (bytes, chunks) => {
  const wire = { pause: vi.fn(), resume() {} }
  const client = new WaitingClient(wire as unknown as Wire)
  client.watchForEnd()
  wire.pause.mockClear()
  for (let i = 1; i < chunks; i++) client.handleBytes(new Uint8Array(bytes))
  expect(wire.pause).not.toHaveBeenCalled()
  client.handleBytes(new Uint8Array(bytes))
  expect(wire.pause).toHaveBeenCalled()
})
