import {
  DEDUPE_MS_MAX,
  DeliveredRecords,
  NO_CALL_ID,
  PacketType,
  type PubidackPacket,
  type PubidPacket,
  topicOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'

const MINUTE_MS = 60_000

class DedupeBench extends EngineBench {
  #calls = NO_CALL_ID

  /** Publishes a message with a deduplication id. Nothing commits. */
  send(id: string, fields: Partial<PubidPacket> = {}): void {
    const { batch = batchOf('orders', [id]) } = fields
    const { requestId, callId = ++this.#calls } = { requestId: this.requestId(), ...fields }
    const call = { dedupeId: id, dedupeMs: 2 * MINUTE_MS, isReplacing: false, heldMs: 0, ...fields, callId }
    this.packet(1, { type: PacketType.PUBID, requestId, ...call, batch })
  }

  /** Like `send`, but everything commits. @returns the offset, and whether the message is a duplicate */
  publishId(id: string, fields: Partial<PubidPacket> = {}): [offset: number, isDuplicate: boolean] {
    this.send(id, fields)
    this.commitAll()
    return this.acks()[0]!
  }

  /** Values of a topic in the log. */
  stored(topic: string): string[] {
    return this.dataBatches()
      .filter((batch) => topicOf(batch) === topic)
      .flatMap((batch) => {
        const records = DeliveredRecords.ofBatch(batch, crc32)
        return Array.from({ length: records.count }, (_, i) => new TextDecoder().decode(records.record(i).value))
      })
  }

  acks(): [offset: number, isDuplicate: boolean][] {
    return this.take(1)
      .filter((packet): packet is PubidackPacket => packet.type === PacketType.PUBIDACK)
      .map(({ offset, isDuplicate }) => [offset, isDuplicate])
  }
}

function bench(): DedupeBench {
  const b = new DedupeBench()
  // Connections outlive long delays.
  b.silentMs = 0
  b.connect(1, 'c')
  b.take(1)
  return b
}

test('a message whose id was published within the window gets the offset of the first one, also after a crash', () => {
  const b = bench()
  const [first, isDuplicate] = b.publishId('a')
  expect(isDuplicate).toBe(false)
  expect(b.publishId('a')).toEqual([first, true])
  b.crash()
  b.connect(1, 'c')
  b.take(1)
  expect(b.publishId('a')).toEqual([first, true])
  expect(b.publishId('b')[1]).toBe(false)
  expect(b.dataBatches()).toHaveLength(2)
})

test('of many messages with one id at the same time one is stored, and no answer is sent before it is safe', () => {
  const b = bench()
  for (let i = 0; i < 20; i++) b.send('a')
  expect(b.acks()).toEqual([])
  b.commitAll()
  const acks = b.acks()
  expect(acks.map(([, isDuplicate]) => isDuplicate)).toEqual([false, ...Array(19).fill(true)])
  expect(new Set(acks.map(([offset]) => offset)).size).toBe(1)
  expect(b.dataBatches()).toHaveLength(1)
})

test('the window begins with the first message, and duplicates do not extend it', () => {
  const b = bench()
  const stored: boolean[] = []
  for (let i = 0; i < 6; i++) {
    stored.push(!b.publishId('a')[1])
    b.pass(MINUTE_MS)
  }
  expect(stored).toEqual([true, false, true, false, true, false])
})

test('a message that is sent again after a short window is stored once, and does not count as its own duplicate', () => {
  const b = bench()
  b.send('a', { dedupeMs: 1000, callId: 7 })
  b.commitAll()
  const [ack] = b.acks()
  b.crash()
  b.connect(1, 'c')
  b.take(1)
  b.pass(3000)
  expect(b.publishId('a', { dedupeMs: 1000, callId: 7, heldMs: 3001 })).toEqual(ack)
  // A duplicate that was first sent within the window is recognized, even if it arrives after the window.
  expect(b.publishId('a', { dedupeMs: 1000, heldMs: 2500 })).toEqual([ack![0], true])
  expect(b.publishId('a', { dedupeMs: 1000 })[1]).toBe(false)
})

test('a message that was lost in a crash leaves no id', () => {
  const b = bench()
  b.send('a')
  b.commit(b.log.length - 1)
  b.crash()
  b.connect(1, 'c')
  b.take(1)
  expect(b.publishId('a')[1]).toBe(false)
  expect(b.dataBatches()).toHaveLength(1)
})

test('deleting a topic removes its ids', () => {
  const b = bench()
  b.publishId('a')
  b.command(({ policies }, nowMs) => policies.deleteTopic('orders', nowMs))
  b.crash()
  b.connect(1, 'c')
  b.take(1)
  const [first, isDuplicate] = b.publishId('a')
  expect(isDuplicate).toBe(false)
  // Many further deletions, after which the first one is forgotten.
  for (let i = 0; i < 100; i++) b.engine.commands.policies.deleteTopic(`other/${i}`, b.nowMs)
  b.commitAll()
  expect(b.publishId('a')).toEqual([first, true])
})

test('expired ids free capacity for others', () => {
  const b = bench()
  for (let i = 0; i < 100; i++) b.publishId(`${i}`, { dedupeMs: 1 })
  b.pass(10 * MINUTE_MS)
  for (let i = 0; i < 40; i++) b.publishId(`new ${i}`)
  expect(b.engine.stats['dedupeIds']).toBe(40)
})

test('of messages that replace each other the last one is published, and then a new delay begins', () => {
  const b = bench()
  const wait = { isReplacing: true, dedupeMs: 60 * MINUTE_MS }
  const send = (value: string) => b.publishId('a', { ...wait, batch: batchOf('orders', [value], { delay: MINUTE_MS }) })
  for (const value of ['1', '2', '3']) {
    expect(send(value)[1]).toBe(false)
    b.pass(MINUTE_MS / 2)
  }
  const texts = () => b.stored('orders')
  expect(texts()).toEqual([])
  b.crash()
  b.connect(1, 'c')
  b.take(1)
  b.pass(MINUTE_MS / 2)
  expect(texts()).toEqual(['3'])
  send('4')
  b.pass(MINUTE_MS)
  expect(texts()).toEqual(['3', '4'])
})

test('messages that keep replacing each other are published after the longest delay', () => {
  const b = bench()
  for (let i = 0; i < 12; i++) {
    const batch = batchOf('orders', [`${i}`], { delay: MINUTE_MS })
    b.publishId('a', { isReplacing: true, dedupeMs: 3 * MINUTE_MS, batch })
    b.pass(MINUTE_MS / 2)
  }
  expect(b.stored('orders')).toEqual(['5', '11'])
})

test('cancelling a message frees its id', () => {
  const b = bench()
  const delayed = () => ({ dedupeMs: MINUTE_MS, batch: batchOf('orders', ['x'], { delay: 60 * MINUTE_MS }) })
  const cancel = (offset: number) => {
    const group = { type: PacketType.RETRYREQ, group: '$delayed/orders', isCancelled: true } as const
    b.request(1, { ...group, requestId: b.requestId(), offsets: [offset] })
    b.take(1)
  }
  const [first] = b.publishId('a', delayed())
  cancel(first)
  const [second, isDuplicate] = b.publishId('a', delayed())
  expect(isDuplicate).toBe(false)
  cancel(first)
  expect(b.publishId('a', delayed())).toEqual([second, true])
})

test('an id holds while its message waits, also beyond its window and after a crash', () => {
  const b = bench()
  const delayed = () => ({ dedupeMs: 1, batch: batchOf('orders', ['x'], { delay: 60 * MINUTE_MS }) })
  b.send('a', delayed())
  b.nowMs += 10
  b.send('a', delayed())
  b.commitAll()
  const [[first], second] = b.acks() as [[number, boolean], unknown]
  expect(second).toEqual([first, true])
  b.pass(59 * MINUTE_MS)
  b.crash()
  b.connect(1, 'c')
  b.take(1)
  expect(b.publishId('a')).toEqual([first, true])
  b.pass(MINUTE_MS)
  expect(b.stored('orders')).toEqual(['x'])
  expect(b.publishId('a')[1]).toBe(false)
})

test.each(['is due', 'is delivered early'])('a debounce ends when its message %s, and its id is removed', (how) => {
  const b = bench()
  const debounce = () => ({
    isReplacing: true,
    dedupeMs: DEDUPE_MS_MAX,
    batch: batchOf('orders', ['x'], { delay: MINUTE_MS }),
  })
  const offsets = ['a', 'b'].map((id) => b.publishId(id, debounce())[0])
  expect(b.publishId('a')).toEqual([offsets[0], true])
  if (how === 'is due') b.pass(MINUTE_MS)
  else b.request(1, { type: PacketType.RETRYREQ, requestId: 99, group: '$delayed/orders', isCancelled: false, offsets })
  b.pass(1)
  expect(b.publishId('a')[1]).toBe(false)
  b.pass(MINUTE_MS)
  expect(b.engine.stats['dedupeIds']).toBe(1)
})

test('a debounce without a longest wait is never early, also if it replaces one that has a limit', () => {
  const b = bench()
  const delay = 2 * DEDUPE_MS_MAX
  for (const dedupeMs of [MINUTE_MS, DEDUPE_MS_MAX]) {
    const [offset] = b.publishId('a', { isReplacing: true, dedupeMs, batch: batchOf('orders', ['x'], { delay }) })
    expect(b.state.delays.dueMsOf(offset)).toBe(b.nowMs + (dedupeMs === MINUTE_MS ? MINUTE_MS : delay))
  }
  expect(b.state.delays.count).toBe(1)
})

test('a replacing message that is sent again does not replace a later one', () => {
  const b = bench()
  const send = (value: string, callId: number, heldMs = 0) =>
    b.publishId('a', { isReplacing: true, callId, heldMs, batch: batchOf('orders', [value], { delay: MINUTE_MS }) })
  const first = send('1', 71)
  send('2', 72)
  b.crash()
  b.connect(1, 'c')
  b.take(1)
  expect(send('1', 71, 500)).toEqual(first)
  b.pass(MINUTE_MS)
  expect(b.stored('orders')).toEqual(['2'])
})

test('a message that replaces one published without `replace` is not published early', () => {
  const b = bench()
  const delayed = (value: string) => ({ batch: batchOf('orders', [value], { delay: 120 * MINUTE_MS }) })
  b.publishId('a', { ...delayed('1'), dedupeMs: 60 * MINUTE_MS })
  b.pass(90 * MINUTE_MS)
  b.publishId('a', { ...delayed('2'), dedupeMs: 1440 * MINUTE_MS, isReplacing: true })
  b.pass(120 * MINUTE_MS - 1)
  expect(b.stored('orders')).toEqual([])
  b.pass(1)
  expect(b.stored('orders')).toEqual(['2'])
})

test('a message that is due is not replaced and holds no id, however late it is published', () => {
  const b = new DedupeBench()
  b.silentMs = 0
  b.connect(1, 'c')
  const debounce = (text: string) =>
    b.publishId('x', { batch: batchOf('orders', [text], { delay: 1000 }), isReplacing: true })
  for (const day of ['monday', 'tuesday']) {
    debounce('replaced')
    debounce(day)
    b.nowMs += 1000
  }
  expect(b.publishId('x')[1]).toBe(false)
  b.pass(1000)
  expect(b.stored('orders')).toEqual(['x', 'monday', 'tuesday'])
})
