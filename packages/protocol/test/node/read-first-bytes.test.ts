import { PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { readFirstBytes } from '../../src/node/read-first-bytes.js'

const NEVER_MS = 600_000

function line(bytes: Buffer): Buffer | undefined {
  return bytes.includes('\n') ? bytes.subarray(0, bytes.indexOf('\n') + 1) : undefined
}

/** All that a new owner gets, who only listens. */
function restOf(socket: PassThrough): Promise<string> {
  let text = ''
  socket.on('data', (chunk) => (text += chunk))
  return new Promise((resolve) => socket.end().on('end', () => resolve(text)))
}

test.each([
  ['at once', ['one\ntwo\nrest'], false],
  ['in parts before the first is read', [...'one\ntwo\nrest'], false],
  ['in parts, one by one', [...'one\ntwo\nrest'], true],
])('bytes that come %s pass two readers, and the rest waits for a late owner', async (_, parts, isSlow) => {
  const socket = new PassThrough()
  const writing = (async () => {
    for (const part of parts) {
      socket.write(part)
      if (isSlow) await nextTurn()
    }
  })()
  for (const expected of ['one\n', 'two\n']) {
    expect(String(await readFirstBytes(socket, NEVER_MS, line))).toBe(expected)
    expect(socket.readableFlowing).toBeNull()
  }
  await writing
  await nextTurn()
  expect(await restOf(socket)).toBe('rest')
})

test('when the time is over, the bytes so far stay in the socket', async () => {
  const socket = new PassThrough()
  socket.write('half')
  expect(await readFirstBytes(socket, 1, line)).toBe('late')
  expect(await restOf(socket)).toBe('half')
})

test('bytes that arrive in the turn of the timeout still count', async () => {
  const socket = new PassThrough()
  setTimeout(() => setImmediate(() => socket.write('one\n')), 1)
  expect(String(await readFirstBytes(socket, 1, line))).toBe('one\n')
})

test.each([
  ['ends', (socket: PassThrough) => socket.end('half')],
  ['is reset', (socket: PassThrough) => socket.destroy(new Error('ECONNRESET'))],
])('a reader learns that the socket %s, and so does the next one', async (_, end) => {
  const socket = new PassThrough({ autoDestroy: false })
  const reading = readFirstBytes(socket, NEVER_MS, line)
  end(socket)
  expect([await reading, await readFirstBytes(socket, NEVER_MS, line)]).toEqual(['ended', 'ended'])
  expect(socket.listenerCount('error')).toBe(1)
})

test('what the parser throws is the rejection', async () => {
  const socket = new PassThrough()
  socket.write('wrong')
  const refuse = () => {
    throw new Error('no header')
  }
  await expect(readFirstBytes(socket, NEVER_MS, refuse)).rejects.toThrow('no header')
  expect(await restOf(socket)).toBe('wrong')
})
