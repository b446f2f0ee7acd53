import { type Packet, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { CLIENTS_LOST_GRACE_MS } from '../../src/limits.js'
import { batchOf } from '../support/client-batch.js'
import { connected, EngineBench } from '../support/engine-bench.js'

const LISTENER = 50

/** A bench with a client that subscribes to all wills. */
function withListener(): EngineBench {
  const bench = new EngineBench()
  listen(bench)
  return bench
}

function listen(bench: EngineBench): void {
  bench.connect(LISTENER, null)
  bench.subscribe(LISTENER, 1, ['wills/#'], { from: { kind: 'earliest' } })
  bench.take(LISTENER)
}

let nextProducer = 100
function will(text: string, shape: Parameters<typeof batchOf>[2] = {}): Uint8Array {
  return batchOf('wills/c', [text], { id: nextProducer++, ...shape })
}

function wills(bench: EngineBench): string[] {
  bench.commitAll()
  return bench.takeTexts(LISTENER)
}

/** Checks that the will `text` is published after `ms`, and not a millisecond earlier. */
function expectAfter(bench: EngineBench, ms: number, text: string): void {
  bench.pass(ms - 1)
  expect(wills(bench)).toEqual([])
  bench.pass(1)
  expect(wills(bench)).toEqual([text])
}

function logged(bench: EngineBench): number {
  return bench.dataBatches().length
}

describe('[MQTT-3.1.2-8] the will of a connection that ends without DISCONNECT is published', () => {
  test('at once, and once', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('lost') })
    bench.lose(1)
    expect(wills(bench)).toEqual(['lost'])
    bench.cut(1)
    bench.pass(4_000_000)
    expect(wills(bench)).toEqual([])
  })

  test('without counting as a producer, whose number is limited', () => {
    const bench = withListener()
    for (let i = 2; i < 12; i++) {
      bench.connect(i, `c${i}`, { will: will('lost') })
      bench.cut(i)
    }
    expect(wills(bench)).toHaveLength(10)
    expect(bench.engine.stats['producers']).toBe(0)
  })

  test('also for a client without a client id, which leaves nothing else', () => {
    const bench = withListener()
    bench.connect(1, null, { will: will('lost') })
    bench.lose(1)
    expect(wills(bench)).toEqual(['lost'])
    expect(bench.engine.stats['sessions']).toBe(0)
  })

  test('if its client is silent for too long', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('silent'), keepAliveSec: 10 })
    expectAfter(bench, 15_000, 'silent')
  })

  test.each<[string, Packet]>([
    ['breaks the protocol', { type: PacketType.PINGRESP, requestId: 1 }],
    [
      'disconnects with a reason that asks for it',
      { type: PacketType.DISCONNECT, code: 'INTERNAL', message: 'crashing' },
    ],
  ])('if its client %s', (_, packet) => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('lost') })
    bench.packet(1, packet)
    expect(wills(bench)).toEqual(['lost'])
  })

  test.each([0, 1])('after all that its client has published with QoS %i', (qos) => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('lost', { qos }) })
    bench.sendPublish(1, 'wills/c', ['stored'])
    bench.sendPublish(1, 'wills/c', ['there'], { qos: 0 })
    bench.lose(1)
    expect(wills(bench)).toEqual(['stored', 'there', 'lost'])
  })

  test('without being stored if it has QoS 0, and as a retained message if it asks for that', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('now', { qos: 0 }) })
    bench.lose(1)
    expect(wills(bench)).toEqual(['now'])
    expect(logged(bench)).toBe(0)
    bench.connect(2, 'c', { will: will('kept', { qos: 0, retain: true }) })
    bench.lose(2)
    expect(wills(bench)).toEqual(['kept'])
    bench.sendSubscribe(LISTENER, 2, ['wills/+'], { retained: true })
    expect(wills(bench)).toEqual(['kept'])
  })
})

test('[MQTT-3.14.4-3] a client that leaves with DISCONNECT leaves no will', () => {
  const bench = withListener()
  bench.connect(1, 'c', { will: will('never'), willDelaySec: 1 })
  bench.leave(1)
  bench.pass(4_000_000)
  bench.crash()
  listen(bench)
  bench.pass(4_000_000)
  expect(wills(bench)).toEqual([])
  expect(bench.engine.stats['sessions']).toBe(0)
})

describe('[MQTT-3.1.4-3] a client id has one connection', () => {
  test('the older connection gets SESSION_TAKEN_OVER and is closed, and its will is published once', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('older') })
    bench.connect(2, 'c', { will: will('newer') })
    expect(bench.takeRefusal(1)).toBe('SESSION_TAKEN_OVER')
    expect(bench.closed.has(1)).toBe(true)
    expect(bench.takeConnack(2)).toMatchObject({ sessionPresent: true })
    expect(wills(bench)).toEqual(['older'])
    bench.lose(1)
    expect(wills(bench)).toEqual([])
    bench.lose(2)
    expect(wills(bench)).toEqual(['newer'])
  })

  test('the newer connection gets the durable subscriptions with all unacknowledged messages', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { name: 's' })
    bench.publishFrom('a', ['m1', 'm2'])
    expect(bench.takeTexts(1)).toEqual(['m1', 'm2'])
    bench.connect(2, 'c')
    bench.subscribe(2, 1, ['a'], { name: 's' })
    expect(bench.takeTexts(2)).toEqual(['m1', 'm2'])
    bench.publishFrom('a', ['m3'])
    expect(bench.takeTexts(2)).toEqual(['m3'])
    expect(bench.takeTexts(1)).toEqual([])
  })

  test('if several clients connect at the same time, the last one keeps the connection', () => {
    const bench = withListener()
    for (const id of [1, 2, 3]) bench.sendConnect(id, 'c', { will: will(`will ${id}`) })
    bench.commitAll()
    expect([1, 2].map((id) => bench.takeRefusal(id))).toEqual(['SESSION_TAKEN_OVER', 'SESSION_TAKEN_OVER'])
    expect(bench.takeConnack(3)).toBeDefined()
    expect(wills(bench), 'connections that were never let in leave no will').toEqual([])
    bench.lose(3)
    expect(wills(bench)).toEqual(['will 3'])
  })

  test('if a clean session takes over, the will is published at once, because the old session ends', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('older'), willDelaySec: 60 })
    bench.connect(2, 'c', { cleanSession: true, sessionExpirySec: 0 })
    expect(wills(bench)).toEqual(['older'])
    bench.pass(100_000)
    expect(wills(bench)).toEqual([])
  })
})

describe('[MQTT-3.1.3-9] the delay of a will', () => {
  test('must pass before the will is published', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('late'), willDelaySec: 30 })
    bench.cut(1)
    expectAfter(bench, 30_000, 'late')
    bench.pass(4_000_000)
    expect(wills(bench)).toEqual([])
  })

  test('ends with the session, if that expires first', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('late'), willDelaySec: 30, sessionExpirySec: 10 })
    bench.cut(1)
    expectAfter(bench, 10_000, 'late')
    expect(bench.engine.stats['sessions']).toBe(0)
  })

  test('cancels the will if the client reconnects in time', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('late'), willDelaySec: 30 })
    bench.cut(1)
    bench.pass(29_999)
    bench.connect(2, 'c')
    bench.pass(4_000_000)
    expect(wills(bench)).toEqual([])
  })

  test('cancels the will if another client takes over in time', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('late'), willDelaySec: 30 })
    bench.connect(2, 'c')
    bench.pass(100_000)
    expect(wills(bench)).toEqual([])
  })

  test("does not cancel the will if the client's new connection breaks before it was accepted", () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('first'), willDelaySec: 30 })
    bench.lose(1)
    bench.sendConnect(2, 'c', { will: will('second'), willDelaySec: 30 })
    bench.lose(2)
    bench.pass(100_000)
    expect(wills(bench)).toHaveLength(1)
  })
})

describe('after a broker crash', () => {
  test('all clients count as lost, and a will is published 5 s after the start unless its client reconnects', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('c lost') })
    bench.connect(2, 'd', { will: will('d lost') })
    bench.crash()
    listen(bench)
    bench.pass(CLIENTS_LOST_GRACE_MS - 1)
    expect(wills(bench)).toEqual([])
    bench.connect(3, 'd')
    bench.pass(1)
    expect(wills(bench)).toEqual(['c lost'])
    bench.pass(100_000)
    expect(wills(bench)).toEqual([])
  })

  test('a will with a longer delay is published after this delay', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('lost'), willDelaySec: 8 })
    bench.crash()
    listen(bench)
    expectAfter(bench, 8_000, 'lost')
  })

  test('a delay that had started continues, but the will is not published before 5 s', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('short'), willDelaySec: 10 })
    bench.connect(2, 'd', { will: will('long'), willDelaySec: 30 })
    bench.cut(1)
    bench.cut(2)
    bench.pass(9_000)
    bench.crash()
    listen(bench)
    expectAfter(bench, 5_000, 'short')
    expectAfter(bench, 16_000, 'long')
  })

  test('a will that was published is not published again, even if the record of that was lost', () => {
    for (const fields of [{ willDelaySec: 30 }, { willDelaySec: 0 }, { willDelaySec: 0, sessionExpirySec: 0 }]) {
      const bench = withListener()
      bench.connect(1, 'c', { will: will('once'), ...fields })
      bench.cut(1)
      if (fields.willDelaySec > 0) {
        bench.commitAll()
        bench.nowMs += 30_000
        bench.engine.handleTick(bench.nowMs)
      }
      // The will has committed, but the records after it have not.
      bench.commit(bench.log.findLastIndex((batch) => bench.dataBatches().includes(batch)) + 1)
      expect(logged(bench)).toBe(1)
      bench.crash()
      expect(logged(bench)).toBe(1)
      bench.pass(4_000_000)
      expect(logged(bench)).toBe(1)
      expect(bench.engine.stats['sessions'], 'and the session ends in its time').toBe(0)
    }
  })

  test('a published will is not published again, even if the broker was down for so long that idle producers were forgotten', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('once') })
    bench.cut(1)
    bench.commit(bench.log.length - 1)
    bench.nowMs += 8 * 24 * 3_600_000
    bench.crash()
    bench.pass(4_000_000)
    expect(logged(bench)).toBe(1)
  })

  test('a will that had not committed before the crash is published after it', () => {
    const bench = withListener()
    bench.connect(1, 'c', { will: will('again') })
    bench.commitAll()
    bench.cut(1)
    bench.crash()
    listen(bench)
    bench.pass(5_000)
    expect(wills(bench)).toEqual(['again'])
  })
})

test('a broker that stops normally keeps its wills waiting, as after a crash', () => {
  const bench = withListener()
  bench.connect(1, 'c', { will: will('pending') })
  bench.connect(2, 'd', { will: will('back in time') })
  bench.engine.shutdown(bench.nowMs)
  expect(bench.takeRefusal(1)).toBe('SHUTTING_DOWN')
  bench.commitAll()
  expect(logged(bench)).toBe(0)
  bench.crash()
  listen(bench)
  bench.connect(2, 'd')
  bench.pass(5_000)
  expect(wills(bench)).toEqual(['pending'])
})

describe('a will that cannot be published is refused with the connection, and nothing is stored', () => {
  const bad = batchOf('wills/c', ['x'])
  bad[bad.length - 1]! ^= 1
  test.each([
    ['a topic of the broker', batchOf('$sys/x', ['x']), 'NOT_AUTHORIZED'],
    ['two records', batchOf('wills/c', ['x', 'y']), 'MALFORMED_BATCH'],
    ['a wildcard', batchOf('wills/+', ['x']), 'INVALID_TOPIC'],
    ['a wrong checksum', bad, 'MALFORMED_BATCH'],
    ['no batch at all', new Uint8Array(10), 'MALFORMED_BATCH'],
  ])('%s', (_, batch, code) => {
    const bench = withListener()
    bench.connect(1, 'c')
    const batches = bench.log.length
    bench.connect(2, 'c', { will: batch })
    expect(bench.takeRefusal(2)).toBe(code)
    expect(bench.closed.has(2)).toBe(true)
    expect(bench.log.length).toBe(batches)
    expect(bench.closed.has(1), 'the older connection stays').toBe(false)
    expect(bench.engine.stats).toMatchObject({ connections: 2, sessions: 0 })
  })
})

test('a client that reconnects and is lost again before it was accepted leaves its earlier will', () => {
  const bench = withListener()
  bench.pass(CLIENTS_LOST_GRACE_MS)
  bench.connect(1, 'c', { will: will('lost'), willDelaySec: 1 })
  bench.cut(1)
  bench.sendConnect(2, 'c')
  bench.nowMs += 1500
  bench.engine.handleTick(bench.nowMs)
  bench.lose(2)
  expect(wills(bench)).toEqual([])
  bench.pass(1000)
  expect(wills(bench)).toEqual(['lost'])
  bench.pass(3_601_000)
  expect(bench.engine.stats['sessions']).toBe(0)
})

describe('a will that a new leader has inherited', () => {
  const retained = (text: string) => will(text, { retain: true })

  /** A restarted broker that holds these wills, and an old retained value of their topic. Client 9 is connected. */
  function restarted(...inherited: Uint8Array[]): EngineBench {
    const bench = new EngineBench()
    for (const [at, one] of inherited.entries()) bench.connect(at + 1, `c${at}`, { will: one })
    bench.sendPublish(1, 'wills/c', ['old'], { retain: true })
    bench.commitAll()
    bench.crash()
    bench.connect(LISTENER, null)
    bench.subscribe(LISTENER, 1, ['wills/#'])
    bench.connect(9, null)
    return bench
  }

  test.each([true, false])('does not replace a value that was retained since (committed: %s)', (isCommitted) => {
    const bench = restarted(retained('offline'))
    bench.sendPublish(9, 'wills/c', ['online'], { retain: true })
    if (isCommitted) bench.commitAll()
    else bench.sendConnect(3, 'c0', { cleanSession: true })
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench)).toEqual(['online'])
  })

  test('replaces an older value, and another inherited will', () => {
    const bench = restarted(retained('one'), retained('two'))
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench).sort()).toEqual(['one', 'two'])
  })

  test('does not replace a value that was cleared since, even if two old connections had it', () => {
    const bench = restarted(retained('offline'), retained('offline'))
    bench.sendPublish(9, 'wills/c', [''], { retain: true })
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench)).toEqual([''])
  })

  test('is published without being retained if devices share its topic', () => {
    const bench = restarted(retained('1 is offline'), retained('2 is offline'))
    bench.sendPublish(9, 'wills/c', ['3 is online'], { retain: true })
    bench.commitAll()
    const offset = bench.engine.listing.retainedOffsetOf('wills/c')
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench).sort()).toEqual(['1 is offline', '2 is offline', '3 is online'])
    expect(bench.engine.listing.retainedOffsetOf('wills/c')).toBe(offset)
  })

  test.each([false, true])('is dropped if a connected client has left it again (retained: %s)', (retain) => {
    const bench = restarted(will('offline', { retain }), will('other', { retain }))
    bench.connect(3, 'new id', { will: will('offline', { retain, packedMs: 2_000_000 }) })
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench)).toEqual(['other'])
    bench.lose(3)
    expect(wills(bench)).toEqual(['offline'])
  })

  test('is not mistaken for a will whose payload has the same checksum', () => {
    const bench = restarted(will('plumless'), will('buckeroo'))
    bench.connect(3, 'new id', { will: will('buckeroo') })
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench)).toEqual(['plumless'])
  })

  test('is published if the client that has left it again has gone, or has named another topic', () => {
    const bench = restarted(will('offline'))
    bench.connect(3, 'new id', { will: will('offline') })
    bench.connect(4, 'neighbour', { will: batchOf('wills/d', ['offline']) })
    bench.leave(3)
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench)).toEqual(['offline'])
  })

  test('is published after a newer retained value if it is not retained', () => {
    const bench = restarted(will('lost'))
    bench.sendPublish(9, 'wills/c', ['online'], { retain: true })
    bench.pass(CLIENTS_LOST_GRACE_MS)
    expect(wills(bench)).toEqual(['online', 'lost'])
  })

  test('is an ordinary will again when its client returns with it', () => {
    const offline = retained('offline')
    const bench = restarted(offline)
    bench.connect(3, 'c0', { will: offline })
    bench.sendPublish(3, 'wills/c', ['online'], { retain: true })
    bench.lose(3)
    expect(wills(bench)).toEqual(['online', 'offline'])
  })
})
