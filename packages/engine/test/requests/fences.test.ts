import { offset, type Packet, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { FENCES_PER_CONNECTION_MAX, LEADER_CLOCK_AHEAD_MS_MAX, LOOKUPS_PER_CONNECTION_MAX } from '../../src/limits.js'
import { CALLER, JobBench } from '../support/job-bench.js'
import { QUEUE, queueJob } from '../support/queue-bench.js'

const OTHER = 2

/** A bench on which each TRANSACT has the token that was set last. */
class FencedBench extends JobBench {
  token: number | undefined

  override packet(connectionId: number, packet: Packet): void {
    super.packet(connectionId, packet.type === PacketType.TRANSACT ? { ...packet, fence: this.token } : packet)
  }

  fence(connectionId: number, token: number | null, name = 'outbox'): Packet | undefined {
    const requestId = this.requestId()
    this.packet(connectionId, { type: PacketType.FENCEREQ, requestId, name, token, topics: [] })
    return this.answerTo(requestId, connectionId)
  }

  /** @returns the id of the request */
  lookBack(agoMs: number): number {
    const requestId = this.requestId()
    this.packet(CALLER, { type: PacketType.FENCEREQ, requestId, name: '', token: null, topics: [], agoMs })
    return requestId
  }

  answerSearch(found: number): void {
    this.engine.handleOffset(this.searches.shift()!.token, { offset: offset(found) }, this.nowMs)
  }
}

function fenced(init: ConstructorParameters<typeof JobBench>[0] = {}): FencedBench {
  const bench = new FencedBench(init)
  bench.connect(OTHER, 'other')
  bench.fence(CALLER, (bench.token = 7))
  expect(bench.add({ number: 1 })).toMatchObject({ type: PacketType.TRANSACTED })
  return bench
}

test.each([
  ['another connection takes the name', (bench: FencedBench) => bench.fence(OTHER, 8)],
  ['its own connection takes the name again', (bench: FencedBench) => bench.fence(CALLER, 8)],
  ['the broker starts again', (bench: FencedBench) => bench.crash()],
])('messages and cancellations of a sender do nothing after %s', (_, replace) => {
  const bench = fenced()
  replace(bench)
  expect(bench.add({ number: 2 })).toMatchObject({ code: 'PRODUCER_FENCED' })
  expect(bench.answerTo(bench.sendAsk(1, 'cancel', { fence: 7 }))).toMatchObject({ code: 'PRODUCER_FENCED' })
  expect(bench.status(1)).toMatch(/^queued/)
})

test('a row that a relay sends again does not bring back the job of a deleted queue', () => {
  const bench = fenced()
  bench.add(queueJob(2))
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  bench.add(queueJob(2))
  expect(bench.status(2)).toMatch(/^cancelled/)
})

test('another name, a request and the end of a replaced sender fence nothing', () => {
  const bench = fenced()
  bench.fence(OTHER, 8)
  bench.fence(CALLER, (bench.token = 9))
  bench.fence(OTHER, 10, 'another outbox')
  bench.fence(OTHER, null)
  bench.leave(OTHER)
  expect(bench.add({ number: 2 })).toMatchObject({ type: PacketType.TRANSACTED })
  bench.connect(3, 'third')
  bench.fence(3, 11)
  expect(bench.add({ number: 3 })).toMatchObject({ code: 'PRODUCER_FENCED' })
})

test('only a sender with a token is told TABLE_FULL, and only if waiting can help', () => {
  const bench = fenced({ jobsMax: 1 })
  expect(bench.add({ number: 2 })).toMatchObject({ code: 'TABLE_FULL' })
  expect(bench.add({ number: 2 }, { number: 3 })).toMatchObject({ code: 'LIMIT_EXCEEDED' })
  bench.token = undefined
  expect(bench.add({ number: 2 })).toMatchObject({ code: 'LIMIT_EXCEEDED' })
})

test('a connection holds a limited number of names', () => {
  const bench = fenced()
  for (let i = 0; i < FENCES_PER_CONNECTION_MAX; i++) bench.fence(OTHER, i, `outbox ${i}`)
  expect(bench.fence(OTHER, 5000, 'one more')).toMatchObject({ code: 'LIMIT_EXCEEDED' })
  expect(bench.fence(OTHER, 5000, 'outbox 0')).toMatchObject({ type: PacketType.FENCERESP })
})

test('a connection looks back in the log for one request at a time, each from the moment at which it came', () => {
  const bench = fenced()
  const askedMs = bench.nowMs
  const ids = Array.from({ length: LOOKUPS_PER_CONNECTION_MAX + 1 }, () => bench.lookBack(100))
  expect(bench.answerTo(ids.at(-1)!)).toMatchObject({ code: 'TABLE_FULL' })
  bench.pass(1000)
  bench.answerSearch(3)
  expect(bench.answerTo(ids[0]!)).toMatchObject({ logEndOffset: 3 })
  expect(bench.searches).toMatchObject([{ timeMs: askedMs - 99 }])
  bench.leave(CALLER)
  bench.answerSearch(3)
  expect(bench.searches).toEqual([])
})

test('while the clock is behind the log, all that is stored counts as earlier', () => {
  const bench = fenced()
  const { logEndOffset } = bench.fence(CALLER, null) as { logEndOffset: number }
  bench.nowMs -= 5000
  expect(bench.answerTo(bench.lookBack(100))).toMatchObject({ logEndOffset })
})

test('the clock of an earlier leader may have been ahead, by a limited time', () => {
  const bench = fenced()
  const storedMs = bench.nowMs
  bench.crash()
  bench.pass(60_000)
  bench.leave(CALLER)
  bench.connect(CALLER, 'caller')
  const timeOf = (commitMs: number) => {
    bench.lookBack(bench.nowMs - commitMs)
    const { timeMs } = bench.searches[0]!
    bench.answerSearch(0)
    return timeMs - 1
  }
  expect(timeOf(storedMs + 500)).toBe(storedMs + 500)
  expect(timeOf(storedMs - LEADER_CLOCK_AHEAD_MS_MAX)).toBe(storedMs)
  expect(timeOf(storedMs - LEADER_CLOCK_AHEAD_MS_MAX - 1)).toBe(storedMs - 1)
})
