import { epoch, type Offset, PacketType, stampLeader } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { SESSION_DORMANT_SEC, SESSIONS_MAX, SESSIONS_OPENED_AT_ONCE } from '../../src/limits.js'
import { encodeControlBatch } from '../../src/state/control-record.js'
import { EngineBench } from '../support/engine-bench.js'

/** A bench whose client `c` has one durable subscription and is disconnected. */
function withSession(sessionExpirySec: number): EngineBench {
  const bench = new EngineBench()
  bench.connect(1, 'c', { sessionExpirySec })
  bench.subscribe(1, 1, ['a'], { name: 's' })
  bench.lose(1)
  return bench
}

function sessionPresent(bench: EngineBench, connectionId: number, cleanSession = false): boolean | undefined {
  bench.connect(connectionId, 'c', { cleanSession })
  return bench.takeConnack(connectionId)?.sessionPresent
}

describe('[MQTT-3.2.2-2] session present says whether the broker keeps anything for the client id', () => {
  test('nothing is kept for a new client id, nor for a client that has left nothing', () => {
    const bench = new EngineBench()
    expect(sessionPresent(bench, 1)).toBe(false)
    bench.cut(1)
    expect(sessionPresent(bench, 2)).toBe(false)
  })

  test('a durable subscription is kept', () => {
    expect(sessionPresent(withSession(3600), 2)).toBe(true)
  })

  test('a durable subscription is kept in a crash, too', () => {
    const bench = withSession(3600)
    bench.crash()
    expect(sessionPresent(bench, 2)).toBe(true)
  })
})

describe('a session is stored only if it contains something', () => {
  test('connecting, publishing, subscribing and disconnecting write no records', () => {
    const bench = new EngineBench()
    const batches = bench.log.length
    for (const [connectionId, clientId] of [
      [1, null],
      [2, 'c'],
    ] as const) {
      bench.connect(connectionId, clientId)
      expect(bench.takeConnack(connectionId), 'the answer waits for nothing').toBeDefined()
      bench.subscribe(connectionId, 1, ['a'])
      bench.cut(connectionId)
    }
    expect(bench.log.length).toBe(batches)
  })

  test('the first durable subscription stores the session, in one batch with its own record', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { sessionExpirySec: 60 })
    const batches = bench.log.length
    bench.subscribe(1, 1, ['a'], { name: 's' })
    bench.subscribe(1, 2, ['b'], { name: 't' })
    expect(bench.log.length).toBe(batches + 2)
    expect(bench.controlRecords().slice(1)).toMatchObject([
      { kind: 'session', clientId: 'c', expirySec: 60, will: null },
      { kind: 'subscription', name: 's' },
      { kind: 'subscription', name: 't' },
    ])
  })

  test('CONNACK is sent when everything that it reports has committed', () => {
    const bench = withSession(3600)
    bench.sendConnect(2, 'c')
    expect(bench.takeConnack(2)).toBeUndefined()
    bench.commitAll()
    expect(bench.takeConnack(2)?.sessionPresent).toBe(true)
  })
})

describe('a session expires', () => {
  test('when its time has passed after the connection ended, and not a millisecond earlier', () => {
    const bench = withSession(60)
    bench.pass(59_999)
    expect(bench.engine.stats).toMatchObject({ sessions: 1, durableSubscriptions: 1 })
    bench.pass(1)
    expect(bench.engine.stats).toMatchObject({ sessions: 0, durableSubscriptions: 0 })
    expect(sessionPresent(bench, 2)).toBe(false)
  })

  test('never while its client is connected', () => {
    const bench = withSession(60)
    bench.connect(2, 'c', { sessionExpirySec: 60 })
    for (let i = 0; i < 5; i++) {
      bench.pass(50_000)
      bench.packet(2, { type: PacketType.PINGREQ, requestId: bench.requestId() })
    }
    expect(bench.engine.stats).toMatchObject({ connections: 1, sessions: 1, durableSubscriptions: 1 })
  })

  test('after a restart with the full time for connected clients, and with the remaining time for others', () => {
    const bench = withSession(60)
    bench.connect(2, 'd', { sessionExpirySec: 60 })
    bench.subscribe(2, 1, ['a'], { name: 's' })
    bench.pass(30_000)
    bench.engine.shutdown(bench.nowMs)
    bench.commitAll()
    bench.crash()
    bench.pass(29_999)
    expect(bench.engine.stats['sessions']).toBe(2)
    bench.pass(1)
    expect(bench.engine.stats['sessions']).toBe(1)
    bench.pass(29_999)
    expect(bench.engine.stats['sessions']).toBe(1)
    bench.pass(1)
    expect(bench.engine.stats['sessions']).toBe(0)
  })

  test('with its connection if the expiry is 0', () => {
    const bench = withSession(0)
    expect(bench.engine.stats).toMatchObject({ sessions: 0, durableSubscriptions: 0 })
  })

  test('after the time in the last CONNECT', () => {
    const bench = withSession(60)
    bench.connect(2, 'c', { sessionExpirySec: 2 * SESSION_DORMANT_SEC })
    expect(bench.takeConnack(2)?.sessionExpirySec).toBe(2 * SESSION_DORMANT_SEC)
    bench.lose(2)
    bench.pass(2 * SESSION_DORMANT_SEC * 1000 - 1)
    expect(bench.engine.stats['sessions']).toBe(1)
    bench.pass(1)
    expect(bench.engine.stats['sessions']).toBe(0)
  })

  test('a client that reconnects many times has only one deadline', () => {
    const bench = withSession(60)
    for (let i = 2; i < 50; i++) {
      bench.connect(i, 'c', { sessionExpirySec: 600 })
      bench.lose(i)
      bench.pass(10)
    }
    let ticks = 0
    const endMs = bench.nowMs + 700_000
    while ((bench.engine.nextDeadlineMs() ?? endMs) < endMs) {
      bench.nowMs = Math.max(bench.nowMs, bench.engine.nextDeadlineMs()!)
      bench.engine.handleTick(bench.nowMs)
      bench.commitAll()
      ticks++
    }
    expect(bench.engine.stats['sessions']).toBe(0)
    // Ten of them are the checks whether the broker must note that it runs.
    expect(ticks).toBeLessThan(15)
  })
})

describe('[MQTT-3.1.2-4] a clean session', () => {
  test('discards what was kept, and the client is told that nothing is', () => {
    const bench = withSession(3600)
    bench.publishFrom('a', ['missed'])
    expect(sessionPresent(bench, 2, true)).toBe(false)
    bench.commitAll()
    bench.subscribe(2, 1, ['a'], { name: 's' })
    expect(bench.takeTexts(2)).toEqual([])
  })

  test('discards a durable subscription, even if SUBSCRIBE follows at once', () => {
    const bench = withSession(3600)
    bench.connect(2, 'c', { cleanSession: true, sessionExpirySec: 0 })
    bench.commitAll()
    bench.lose(2)
    expect(bench.engine.stats).toMatchObject({ sessions: 0, durableSubscriptions: 0 })
  })
})

describe('the number of sessions is limited', () => {
  const batches: Uint8Array[] = []
  for (let i = 0, at = 0; i < SESSIONS_MAX; i += 1000, at += 1000) {
    const records = Array.from(
      { length: 1000 },
      (_, j) => ({ kind: 'session', clientId: `c${i + j}`, expirySec: 3600, will: null, willDelaySec: 0 }) as const,
    )
    const batch = encodeControlBatch(records, 1_000_000, crc32)
    stampLeader(batch, at as Offset, epoch(0), 1_000_000)
    batches.push(batch)
  }

  test(`to ${SESSIONS_MAX}, after which a client that needs a new session is refused, but not one that has a session`, () => {
    const bench = new EngineBench({ log: batches })
    expect(bench.engine.stats['sessions']).toBe(SESSIONS_MAX)
    bench.connect(1, 'new')
    bench.subscribe(1, 1, ['a'], { name: 's' })
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    expect(bench.engine.stats).toMatchObject({ sessions: SESSIONS_MAX, durableSubscriptions: 0, subscriptions: 0 })
    bench.connect(2, 'c7')
    bench.subscribe(2, 1, ['a'], { name: 's' })
    expect(bench.takeRefusal(2)).toBeUndefined()
    expect(bench.engine.stats['durableSubscriptions']).toBe(1)
  })

  test(`when all clients return at once, a commit creates at most ${SESSIONS_OPENED_AT_ONCE} sessions`, () => {
    const bench = new EngineBench({ log: batches })
    const ids = Array.from({ length: 150 }, (_, i) => i + 1)
    for (const id of ids) bench.sendConnect(id, `c${id}`)
    // Clients that disconnect while they wait do not take the place of others.
    const [leaving, staying] = [ids.slice(75, 100), ids.filter((id) => id <= 75 || id > 100)]
    for (const id of leaving) bench.cut(id)
    const counts: number[] = []
    for (let letIn = 0; letIn < staying.length; letIn += counts.at(-1)!) {
      bench.commit(bench.log.length)
      counts.push(staying.filter((id) => bench.takeConnack(id) !== undefined).length)
    }
    expect(counts).toEqual([50, 50, 25])
  })
})
