import { createServer, type IncomingMessage } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { BodyPace } from '../../../../src/node/http/fields/body-pace.js'

/** A request that has announced a body of 10 MiB, on a server whose clock the test controls. */
async function slowRequest() {
  const time = { nowMs: 0 }
  const pace = new BodyPace(() => time.nowMs)
  const server = createServer()
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  onTestFinished(() => {
    socket.destroy()
    server.close()
  })
  let answer = ''
  socket.on('data', (chunk) => {
    answer += chunk.toString()
  })
  socket.write('POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 10485760\r\n\r\n')
  const request = await new Promise<IncomingMessage>((resolve) => server.once('request', resolve))
  pace.begin(request.resume())
  const send = async (bytes: number) => {
    const before = request.socket.bytesRead
    socket.write(Buffer.alloc(bytes))
    await expect.poll(() => request.socket.bytesRead).toBe(before + bytes)
  }
  return { time, pace, request, send, answer: () => answer }
}

test('a body of which a byte arrives now and then is cut off after 30 s', async () => {
  const { time, pace, send, answer } = await slowRequest()
  await send(20)
  time.nowMs = 29_000
  pace.check()
  time.nowMs = 30_100
  pace.check()
  await expect.poll(answer).toMatch(/^HTTP\/1.1 408 /)
})

test('the time in which the broker checks a password does not count against a body', async () => {
  const { time, pace, request } = await slowRequest()
  const isCutOffAt = (nowMs: number) => {
    time.nowMs = nowMs
    pace.check()
    return request.socket.writableEnded
  }
  time.nowMs = 10_000
  pace.pause(request)
  expect(isCutOffAt(50_000)).toBe(false)
  pace.resume(request)
  expect([isCutOffAt(69_000), isCutOffAt(70_000)]).toEqual([false, true])
})

test('a body that takes minutes over a slow link has enough time', async () => {
  const { time, pace, send, answer } = await slowRequest()
  for (let second = 0; second < 120; second += 10) {
    await send(10 * 16 * 1024)
    time.nowMs = 1000 * (second + 10)
    pace.check()
  }
  expect(answer()).toBe('')
  time.nowMs = 151_000
  pace.check()
  await expect.poll(answer).toMatch(/^HTTP\/1.1 408 /)
})

test('a request that is injected without a socket is not cut off', () => {
  const time = { nowMs: 0 }
  const pace = new BodyPace(() => time.nowMs)
  const request = { headers: { 'content-length': '2' }, socket: {}, complete: false } as unknown as IncomingMessage
  pace.begin(request)
  time.nowMs = 60_000
  expect(() => pace.check()).not.toThrow()
  pace.end(request)
  pace.check()
})
