import { BatchBuilder, DeliveredRecords, type Headers, NO_PRODUCER, PacketType } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { FAIL_FAST_CHECK_MS } from '../../src/limits.js'
import type { BatchShape } from '../support/client-batch.js'
import { GroupBench, type JoinOptions } from '../support/group-bench.js'

const [SERVICE, AUDIT, SPARE, CALLER] = [1, 2, 3, 9]
const INBOX = 'reply/inbox::caller'
const ASKED = { 'reply-to': INBOX, 'correlation-id': '1' }
const TTL_MS = 60_000

/** A service and a caller, which has not sent its request yet. */
class RequestBench extends GroupBench {
  constructor(options?: JoinOptions) {
    super()
    this.join(SERVICE, 'service', options)
    this.connect(CALLER, null, { features: this.features })
    this.subscribe(CALLER, 1, [INBOX])
  }

  ask(shape?: BatchShape): void {
    this.packet(CALLER, { type: PacketType.INTERESTREQ, requestId: this.requestId(), topic: 'jobs/a' })
    this.publish(CALLER, 'jobs/a', ['charge'], { ttlMs: TTL_MS, headers: { ...ASKED, 'fail-fast': 'true' }, ...shape })
  }

  finish(member: number): void {
    this.settle(member, this.takeHanded(member))
  }

  /** Fails as a Node.js worker does. */
  fail(member: number, error: string): void {
    this.publish(member, INBOX, [error], { qos: 0, headers: { 'failed-request': '1' } })
    this.settle(member, this.takeHanded(member), 'dead')
  }

  /** What the caller gets within a few checks. */
  heard(): string[] {
    this.pass(3 * FAIL_FAST_CHECK_MS)
    return this.take(CALLER).flatMap((packet) => {
      if (packet.type !== PacketType.DELIVER) return []
      const records = DeliveredRecords.ofPacket(packet, crc32, inflate)
      return Array.from({ length: records.count }, (_, i) => {
        const { value, headers } = records.record(i)
        return `${headers?.['failed-request'] ? 'error' : 'reply'}: ${new TextDecoder().decode(value)}`
      })
    })
  }
}

function audited(shape?: BatchShape, options?: JoinOptions): RequestBench {
  const bench = new RequestBench()
  bench.join(AUDIT, 'audit', options)
  bench.ask(shape)
  return bench
}

test('the error of the only group reaches the caller at once, and once', () => {
  const bench = new RequestBench()
  bench.ask()
  bench.fail(SERVICE, 'no funds')
  expect(bench.takeTexts(CALLER)).toEqual(['no funds'])
  expect(bench.heard()).toEqual([])
})

test.for<BatchShape>([{}, { isCompressed: true }, { keys: ['ann'] }])(
  'the first error waits until all groups have ended: %o',
  (shape) => {
    const bench = audited(shape)
    bench.join(SPARE, 'late')
    bench.fail(SERVICE, 'no funds')
    bench.fail(SPARE, 'a later error')
    expect(bench.heard()).toEqual([])
    bench.finish(AUDIT)
    expect(bench.heard()).toEqual(['error: no funds'])
  },
)

test.for([0, 1])('a bystander cannot fail a request whose reply has QoS %i, and follows the outcome', (qos) => {
  const bench = audited()
  bench.fail(AUDIT, 'no disk')
  expect(bench.heard()).toEqual([])
  bench.finish(SERVICE)
  bench.pass(FAIL_FAST_CHECK_MS)
  bench.publish(SERVICE, INBOX, ['charged'], { qos, headers: { 'correlation-id': '1' } })
  expect(bench.heard()).toEqual(['reply: charged'])
})

test('the other records in the batch of a report pass', () => {
  const bench = audited()
  const builder = new BatchBuilder(INBOX, 0)
  const add = (value: string, headers: Headers) => builder.append({ timestampDeltaMs: 0, key: null, value, headers })
  add('other', { 'correlation-id': '2' })
  add('held', { 'failed-request': '1' })
  add('plain', { 'failed-request': '3' })
  const batch = builder.finish({ baseTimestampMs: bench.nowMs, ...NO_PRODUCER }, crc32)
  bench.packet(AUDIT, { type: PacketType.PUBLISH, requestId: 0, batch })
  expect(bench.heard()).toEqual(['reply: other', 'error: plain'])
})

test('a request that no group has failed keeps waiting for a reply', () => {
  const bench = audited()
  for (const member of [SERVICE, AUDIT]) bench.finish(member)
  expect(bench.heard()).toEqual([])
})

test('a group that had no member does not hold up the error', () => {
  const bench = new RequestBench()
  bench.join(AUDIT, 'audit')
  bench.leave(AUDIT)
  bench.ask()
  bench.fail(SERVICE, 'no funds')
  expect(bench.takeTexts(CALLER)).toEqual(['no funds'])
})

test('a group whose member has left without the request may still reply, until it is deleted', () => {
  const bench = audited({}, { messages: 0 })
  bench.leave(AUDIT)
  bench.fail(SERVICE, 'no funds')
  expect(bench.heard()).toEqual([])
  bench.command(({ groups }, nowMs) => groups.remove('audit', nowMs))
  expect(bench.heard()).toEqual(['error: no funds'])
})

const ENDS: Readonly<Record<string, (bench: RequestBench) => void>> = {
  'asks for a retry': (bench) => bench.settle(SERVICE, bench.takeHanded(SERVICE), 'retry', { delayMs: 0 }),
  'is lost before it reports its start': (bench) => bench.lose(SERVICE),
  'is lost': (bench) => {
    bench.sendBegin(SERVICE, bench.takeHanded(SERVICE))
    bench.lose(SERVICE)
  },
  'leaves while it works': (bench) => {
    bench.sendBegin(SERVICE, bench.takeHanded(SERVICE))
    bench.leave(SERVICE)
  },
}

test.for(Object.keys(ENDS))('if a consumer %s, the broker reports the failure and does not retry', (end) => {
  const bench = new RequestBench({ consumer: 'worker' })
  bench.ask()
  bench.join(SPARE, 'service')
  ENDS[end]!(bench)
  expect(bench.heard()).toEqual(['error: its consumer was lost, or has failed without reporting the error'])
  expect(bench.takeHanded(SPARE)).toEqual([])
  expect(bench.stored('dead/service')).toHaveLength(1)
})

test.for(Object.keys(ENDS))('without failFast, a request whose consumer %s runs again', (end) => {
  const bench = new RequestBench({ consumer: 'worker', messages: 1 })
  bench.ask({ headers: ASKED })
  bench.join(SPARE, 'service')
  ENDS[end]!(bench)
  expect(bench.heard()).toEqual([])
  expect(bench.takeHanded(SPARE)).toHaveLength(1)
})

test('a request that a leaving worker has not started goes to another', () => {
  const bench = new RequestBench({ consumer: 'worker' })
  bench.ask()
  bench.join(SPARE, 'service')
  bench.leave(SERVICE)
  expect(bench.heard()).toEqual([])
  expect(bench.takeHanded(SPARE)).toHaveLength(1)
})

test('beside a subscriber, which may still reply, the broker makes no report of its own', () => {
  const bench = new RequestBench()
  bench.connect(SPARE, null)
  bench.subscribe(SPARE, 1, ['jobs/a'])
  bench.ask()
  bench.lose(SERVICE)
  expect(bench.heard()).toEqual([])
})

test('an expired request is forgotten', () => {
  const bench = audited({ ttlMs: 1000 })
  bench.fail(SERVICE, 'no funds')
  bench.pass(1000)
  bench.finish(AUDIT)
  expect(bench.heard()).toEqual([])
})
