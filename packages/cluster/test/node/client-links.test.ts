import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ClientLinks } from '../../src/node/client-links.js'

test('a broker opens few connections to the leader at the same time, and the next one when one has failed', async () => {
  const connected: Socket[] = []
  const server = createServer((socket) => connected.push(socket.on('error', () => undefined)))
  server.listen(0, '127.0.0.1')
  onTestFinished(() => {
    for (const socket of connected) socket.destroy()
    server.close()
  })
  await once(server, 'listening')
  const links = new ClientLinks({ cluster: 'c', secrets: ['s'] })
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const asked = vi.fn(() => address)
  const failures = Array.from({ length: 6 }, () => links.open(asked).catch((error: Error) => error))
  await expect.poll(() => connected).toHaveLength(4)
  await sleep(100)
  expect([connected.length, asked.mock.calls.length]).toEqual([4, 4])
  connected[0]!.destroy()
  await expect.poll(() => connected).toHaveLength(5)
  expect(asked).toHaveBeenCalledTimes(5)
  connected[1]!.destroy()
  await expect.poll(() => connected).toHaveLength(6)
  for (const socket of connected) socket.destroy()
  for (const failure of await Promise.all(failures)) expect(failure).toBeInstanceOf(Error)
})
