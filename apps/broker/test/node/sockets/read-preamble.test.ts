import type { Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { ADMIN_PREAMBLE } from '@gomq/protocol/internal'
import { expect, test } from 'vitest'
import { readPreamble } from '../../../src/node/sockets/read-preamble.js'

test('a preamble is found if its parts arrive before the first is read', async () => {
  const socket = new PassThrough()
  for (const byte of ADMIN_PREAMBLE) socket.write(Uint8Array.of(byte))
  expect(await new Promise((resolve) => readPreamble(socket as unknown as Socket, resolve))).toBe(true)
})
