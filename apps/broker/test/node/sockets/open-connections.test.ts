import { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { OpenConnections } from '../../../src/node/sockets/open-connections.js'

test('clients that are being refused take no place of the reserve, and stay within their descriptors', () => {
  const connections = new OpenConnections({ connectionsMax: 64, connectionsPerAddressMax: 100, linksMax: 0 })
  const open = (count: number) =>
    Array.from({ length: count }, () => {
      const socket = new Socket()
      const isRefused = connections.add(socket, '127.0.0.1') !== undefined
      return { socket, fate: socket.destroyed ? 'cut' : isRefused ? 'told' : 'in' }
    })
  const fates = (count: number) => open(count).map(({ fate }) => fate)
  const inside = open(68)
  expect(inside.filter(({ fate }) => fate !== 'in')).toEqual([])
  expect(fates(5)).toEqual(['told', 'told', 'told', 'told', 'cut'])
  inside[0]!.socket.emit('close')
  expect(fates(2)).toEqual(['in', 'cut'])
})
