import { baseTimestampMsOf, DeliveredRecords, PacketType, type PublishPacket } from '@gomq/protocol'
import * as timers from '@gomq/protocol/node'
import { crc32 } from '@gomq/protocol/node'
import { fakeOwnTimers } from '@gomq/test-support/timers'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { connect } from '../../src/node/connect.js'
import { TcpBroker } from '../harness/tcp-broker.js'

const HOUR_MS = 3_600_000

let server: TcpBroker
beforeEach(async () => {
  server = await TcpBroker.start()
})
afterEach(async () => {
  vi.restoreAllMocks()
  vi.useRealTimers()
  await server.stop()
})

/** Sets the wall clock that the process sees. */
function setClock(byMs: number): void {
  const now = Date.now
  vi.spyOn(Date, 'now').mockImplementation(() => now() + byMs)
}

test.each([
  ['back', -HOUR_MS],
  ['ahead', HOUR_MS],
])('a publish has its whole time, and no more, while the clock is set an hour %s', async (_, byMs) => {
  fakeOwnTimers(timers)
  const mq = await connect(server.url)
  server.intercept = () => []
  const failed = vi.fn()
  mq.publish('t', 'x', { timeoutMs: 400 }).catch(failed)
  setClock(byMs)
  await vi.advanceTimersByTimeAsync(399)
  expect(failed).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(301)
  expect(failed).toHaveBeenCalledWith(expect.objectContaining({ code: 'TIMEOUT' }))
  const closing = mq.close({ timeoutMs: 1 })
  await vi.advanceTimersByTimeAsync(60_000)
  await closing
})

test('when the clock jumps ahead, as after a suspended machine, the client checks whether its connection is alive, even if it waits for nothing', async () => {
  const mq = await connect(server.url)
  expect(server.count(PacketType.PINGREQ)).toBe(0)
  setClock(8 * HOUR_MS)
  await expect.poll(() => server.count(PacketType.PINGREQ)).toBe(1)
  expect(mq.isConnected).toBe(true)
  await mq.close()
})

test.each(['its monotonic clock', 'only the wall clock'])(
  'a client that was frozen, as %s shows, connects again without waiting for the broker',
  async (which) => {
    const mq = await connect(server.url)
    const { intercept } = server
    const reasons: string[] = []
    mq.on('disconnected', ({ message }) => reasons.push(message))
    server.intercept = () => []
    mq.on('disconnected', () => (server.intercept = intercept))
    setClock(HOUR_MS)
    const now = performance.now.bind(performance)
    if (which === 'its monotonic clock') vi.spyOn(performance, 'now').mockImplementation(() => now() + HOUR_MS)
    await mq.publish('t', 'x')
    expect(reasons).toEqual([expect.stringContaining('this process was paused')])
    await mq.close()
  },
)

test('a message and its batch have the time of day as a whole number of milliseconds', async () => {
  const mq = await connect(server.url)
  const beforeMs = Date.now()
  await mq.publish('t', 'x')
  const publish = server.received.find((packet) => packet.type === PacketType.PUBLISH) as PublishPacket
  const records = DeliveredRecords.ofBatch(publish.batch, crc32)
  for (const timeMs of [
    baseTimestampMsOf(publish.batch),
    baseTimestampMsOf(publish.batch) + records.record(0).timestampDeltaMs,
  ]) {
    expect(timeMs).toBeGreaterThanOrEqual(beforeMs)
    expect(timeMs).toBeLessThanOrEqual(Date.now())
  }
  await mq.close()
})
