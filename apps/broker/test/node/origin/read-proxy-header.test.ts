import type { Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { readProxyHeader } from '../../../src/node/origin/read-proxy-header.js'

test('a header is found if its parts arrive before the first is read', async () => {
  const socket = new PassThrough()
  for (const character of 'PROXY TCP4 192.0.2.1 192.0.2.2 5000 9000\r\n') socket.write(character)
  expect(JSON.stringify(await readProxyHeader(socket as unknown as Socket))).toContain('192.0.2.1')
})
