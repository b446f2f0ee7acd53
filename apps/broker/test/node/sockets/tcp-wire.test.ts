import { once } from 'node:events'
import type { Socket } from 'node:net'
import { PassThrough, Writable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { countAlive } from '@gomq/test-support/garbage'
import { expect, test } from 'vitest'
import { TcpWire } from '../../../src/node/sockets/tcp-wire.js'

/** A wire of a busy broker: every event waits until the test calls `catchUp`. */
function busyWire() {
  const socket = new PassThrough()
  const wire = new TcpWire(socket as unknown as Socket)
  const events: (string | number)[] = []
  const waiting: (() => void)[] = []
  wire.start(
    {
      handleBytes: (chunk) => void events.push(chunk.length < 100 ? Buffer.from(chunk).toString() : chunk.length),
      handleProgress: () => undefined,
      handleClosed: () => void events.push('closed'),
    },
    { run: (work) => void waiting.push(work), mayRunUntimed: () => false, charge: () => undefined },
  )
  const receive = async (...chunks: (string | Uint8Array)[]) => {
    for (const chunk of chunks) socket.push(chunk)
    await nextTurn()
  }
  const catchUp = async () => {
    for (const work of waiting.splice(0)) work()
    await nextTurn()
  }
  return { socket, wire, events, receive, catchUp }
}

test('chunks that wait for another turn are handled together, and before the end of the connection', async () => {
  const { socket, wire, events, receive, catchUp } = busyWire()
  await receive('a', 'b', 'c')
  socket.destroy()
  await nextTurn()
  expect([events, wire.hasUnhandled]).toEqual([[], true])
  await catchUp()
  expect([events, wire.hasUnhandled]).toEqual([['abc', 'closed'], false])
})

test('no more is read while 64 KiB wait, even if the handler resumes the wire', async () => {
  const { wire, events, receive, catchUp } = busyWire()
  await receive(new Uint8Array(40_000), new Uint8Array(40_000), 'later')
  wire.resume()
  await nextTurn()
  await catchUp()
  await catchUp()
  expect(events).toEqual([80_000, 'later'])
})

test('bytes that the socket has buffered meanwhile are handled once, even after a reset', async () => {
  const { socket, events, receive, catchUp } = busyWire()
  await receive(new Uint8Array(70_000), 'la', 'st')
  socket.destroy(new Error('ECONNRESET'))
  await nextTurn()
  await catchUp()
  expect(events).toEqual([70_004, 'closed'])
})

test('a paused wire stays paused when its waiting chunks are handled', async () => {
  const { wire, events, receive, catchUp } = busyWire()
  await receive('before')
  wire.pause()
  await receive('after')
  await catchUp()
  await catchUp()
  expect(events).toEqual(['before'])
  wire.resume()
  await nextTurn()
  await catchUp()
  expect(events).toEqual(['before', 'after'])
})

test('sent chunks leave the memory, also if the client never catches up', async () => {
  const bytes = 200_000
  let taken = 0
  const socket = new Writable({
    write(_chunk, _encoding, done) {
      if (++taken < 50) done()
    },
  })
  const wire = new TcpWire(socket as unknown as Socket)
  const refs = Array.from({ length: 51 }, () => {
    const chunk = Buffer.alloc(bytes)
    wire.write([chunk])
    return new WeakRef(chunk)
  })
  await expect.poll(() => taken).toBe(50)
  expect(await countAlive(refs)).toBeLessThan(10)
  expect(wire.pendingBytes).toBe(2 * bytes)
})

test('a wire that has nothing to say ends at once', () => {
  const { socket, wire } = busyWire()
  wire.write([])
  wire.end()
  expect(socket.writableEnded).toBe(true)
})

test('a wire ends if its client has ended before it starts', async () => {
  const socket = new PassThrough()
  socket.push(null)
  socket.read(0)
  await once(socket, 'end')
  new TcpWire(socket as unknown as Socket).start({ handleBytes() {}, handleProgress() {}, handleClosed() {} })
  expect(socket.writableEnded).toBe(true)
})
