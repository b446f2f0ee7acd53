import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ClientLinks } from '../../src/node/client-links.js'

test.each([
  [undefined, 4],
  [0, 48],
  [2, 24],
  [5, 9],
  [20, 4],
])('one of %s followers opens %i connections at a time, and the next when one has failed', async (count, share) => {
  const connected: Socket[] = []
  const server = createServer((socket) => connected.push(socket.on('error', () => undefined)))
  server.listen(0, '127.0.0.1')
  onTestFinished(() => {
    for (const socket of connected) socket.destroy()
    server.close()
  })
  await once(server, 'listening')
  const links = new ClientLinks({
    cluster: 'c',
    secret: 's',
    ...(count !== undefined && { followers: () => count }),
  })
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const asked = vi.fn(() => address)
  const failures = Array.from({ length: share + 2 }, () => links.open(asked).catch((error: Error) => error))
  expect(asked).toHaveBeenCalledTimes(share)
  await expect.poll(() => connected).toHaveLength(share)
  connected[0]!.destroy()
  await expect.poll(() => connected).toHaveLength(share + 1)
  expect(asked).toHaveBeenCalledTimes(share + 1)
  connected[1]!.destroy()
  await expect.poll(() => connected).toHaveLength(share + 2)
  for (const socket of connected) socket.destroy()
  for (const failure of await Promise.all(failures)) expect(failure).toBeInstanceOf(Error)
})
