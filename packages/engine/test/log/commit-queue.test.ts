import {
  ATOMIC_UNIT_BYTES_MAX,
  appendTimeMsOf,
  baseOffsetOf,
  continuesUnit,
  type Epoch,
  epochOf,
  isBatchIntact,
  isControl,
  type Offset,
  sealHeader,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { countAlive } from '@gomq/test-support/garbage'
import { describe, expect, test } from 'vitest'
import { CommitQueue } from '../../src/log/commit-queue.js'
import { RetainedMessages } from '../../src/state/retained/retained-messages.js'
import { batchOf } from '../support/client-batch.js'

function setup(): { queue: CommitQueue; log: Uint8Array[]; append: (count?: number, nowMs?: number) => number } {
  const log: Uint8Array[] = []
  const outbox = {
    send() {},
    close() {},
    append: (batch: Uint8Array) => log.push(batch),
    read() {},
    findOffset() {},
    hold() {},
    release() {},
    wake() {},
  }
  const queue = new CommitQueue({
    outbox,
    crc32,
    epoch: 3 as Epoch,
    logEndOffset: 10 as Offset,
    lastAppendTimeMs: 500,
    state: { featureLevel: 11, retained: new RetainedMessages() },
  })
  const append = (count = 1, nowMs = 1000) =>
    queue.append(
      batchOf(
        'a',
        Array.from({ length: count }, () => 'x'),
      ),
      'a',
      nowMs,
      1,
      1,
    )
  return { queue, log, append }
}

/** Takes the batches below the high watermark and returns their base offsets. */
function taken(queue: CommitQueue, highWatermark: number): number[] {
  const offsets: number[] = []
  for (;;) {
    const pending = queue.takeCommitted(highWatermark as Offset)
    if (pending === undefined) return offsets
    offsets.push(baseOffsetOf(pending.batch))
  }
}

describe('the commit queue', () => {
  test('stamps each batch with offset, epoch and time, and the time never goes back', () => {
    const { log, append } = setup()
    append(3, 400)
    append(1, 900)
    append(1, 800)
    expect(log.map((batch) => [baseOffsetOf(batch), epochOf(batch), appendTimeMsOf(batch)])).toEqual([
      [10, 3, 500],
      [13, 3, 900],
      [14, 3, 900],
    ])
  })

  test('returns batches that end at or below the high watermark, oldest first, once', () => {
    const { queue, append } = setup()
    for (let i = 0; i < 3; i++) append(2)
    expect(taken(queue, 13)).toEqual([10])
    expect(queue.isEmpty).toBe(false)
    expect(taken(queue, 16)).toEqual([12, 14])
    expect(queue.isEmpty).toBe(true)
    expect(taken(queue, 100)).toEqual([])
  })

  test('can contain many thousands of batches', () => {
    const { queue, append } = setup()
    for (let i = 0; i < 5000; i++) append()
    expect(taken(queue, 3000)).toHaveLength(2990)
    for (let i = 0; i < 100; i++) append()
    expect(taken(queue, 10_000)).toHaveLength(2110)
    expect(queue.isEmpty).toBe(true)
  })

  test('calls waiting functions in the order of their offsets, once', () => {
    const { queue, append } = setup()
    for (let i = 0; i < 3; i++) append()
    const ran: number[] = []
    for (const end of [13, 11, 12]) queue.waitFor(end, () => ran.push(end))
    queue.runWaiters(12 as Offset)
    expect(ran).toEqual([11, 12])
    queue.runWaiters(13 as Offset)
    queue.runWaiters(14 as Offset)
    expect(ran).toEqual([11, 12, 13])
  })

  test('reports a client as settled when its last control record has committed, without waiting for others', () => {
    const { queue } = setup()
    const ran: string[] = []
    queue.appendControl([{ kind: 'willSettled', clientId: 'c' }], 1)
    queue.appendControl([{ kind: 'forgetSession', clientId: 'c' }], 1)
    queue.whenSettled('c', () => ran.push('c'))
    queue.whenSettled('d', () => ran.push('d'))
    expect(ran).toEqual(['d'])
    taken(queue, 11)
    queue.runWaiters(11 as Offset)
    expect([queue.isUnsettled('c'), ran]).toEqual([true, ['d']])
    taken(queue, 12)
    queue.runWaiters(12 as Offset)
    expect([queue.isUnsettled('c'), ran]).toEqual([false, ['d', 'c']])
  })

  test('after a truncation forgets the removed batches and all waiting functions, and keeps earlier batches', () => {
    const { queue, append } = setup()
    const ran: string[] = []
    append(2)
    queue.appendControl([{ kind: 'forgetSession', clientId: 'c' }], 1, () => ran.push('committed'))
    append(2)
    queue.waitFor(12, () => ran.push('waited'))
    queue.truncate(13 as Offset)
    expect(queue.logEndOffset).toBe(13)
    expect(queue.isUnsettled('c')).toBe(false)
    expect(queue.takeCommitted(13 as Offset)).toMatchObject({ requestId: 0, connectionId: 0 })
    queue.takeCommitted(13 as Offset)?.onCommitted?.()
    queue.runWaiters(20 as Offset)
    expect(ran).toEqual([])
    expect(queue.takeCommitted(20 as Offset)).toBeUndefined()
  })

  test('refuses control records above the feature level of the log', () => {
    const { queue, log } = setup()
    expect(() => queue.appendControl([{ kind: 'featureLevel', level: 12, release: 'later' }], 1)).toThrow(
      /needs feature level 12, and the log has 11/,
    )
    expect(log).toEqual([])
    queue.appendControl([queue.raiseFeatureLevel(12)], 1)
    expect([queue.featureLevel, log.length]).toEqual([12, 1])
  })
})

describe('an atomic unit', () => {
  const batches = () => ['a', 'b', 'a'].map((topic) => ({ topic, batch: batchOf(topic, ['x', 'y']) }))
  const forget = { kind: 'forgetSession', clientId: 'c' } as const

  test('is appended as batches of which all but the last are marked as continued, and commits once', () => {
    const { queue, log, append } = setup()
    queue.appendControl([queue.raiseFeatureLevel(12)], 1)
    const ran: string[] = []
    expect(queue.appendAtomic(batches(), [forget], 1, () => ran.push('all'))).toEqual([11, 13, 15])
    expect(queue.appendAtomic(batches(), [], 1, () => ran.push('data'))).toEqual([18, 20, 22])
    append()
    expect(log.map(continuesUnit)).toEqual([false, true, true, true, false, true, true, false, false])
    expect(log.map(isControl)).toEqual([true, false, false, false, true, false, false, false, false])
    for (const batch of log) sealHeader(batch, 0 as Offset, crc32)
    expect(log.every((batch) => isBatchIntact(batch, crc32))).toBe(true)
    expect(queue.isUnsettled('c')).toBe(true)
    for (let pending = queue.takeCommitted(18 as Offset); pending; pending = queue.takeCommitted(18 as Offset))
      pending.onCommitted?.()
    expect([queue.isUnsettled('c'), ran]).toEqual([false, ['all']])
  })

  test('of one batch is a normal batch', () => {
    const { queue, log } = setup()
    expect(queue.appendAtomic(batches().slice(0, 1), [], 1)).toEqual([10])
    expect(queue.appendAtomic([], [forget], 1)).toEqual([])
    expect(log.map(continuesUnit)).toEqual([false, false])
  })

  test('that is too large is refused without any change', () => {
    const { queue, log } = setup()
    queue.appendControl([queue.raiseFeatureLevel(12)], 1)
    const half = () => ({ topic: 'a', batch: batchOf('a', ['x'.repeat(ATOMIC_UNIT_BYTES_MAX / 2 - 100)]) })
    const unit = [half(), half()]
    const before = unit.map(({ batch }) => batch.slice())
    expect(() => queue.appendAtomic(unit, [], 1)).toThrow(
      /has 167\d{5} bytes, and 16777216 is the limit; put fewer or smaller messages into one transaction/,
    )
    expect([log.length, queue.logEndOffset]).toEqual([1, 11])
    // `toEqual` would take minutes for this many bytes.
    expect(unit.every(({ batch }, i) => Buffer.compare(batch, before[i]!) === 0)).toBe(true)
  })

  test('of one message and its control records may be as large as a message', () => {
    const { queue } = setup()
    queue.appendControl([queue.raiseFeatureLevel(12)], 1)
    const large = { topic: 'a', batch: batchOf('a', ['x'.repeat(ATOMIC_UNIT_BYTES_MAX)]) }
    expect(queue.appendAtomic([large], [forget], 1)).toEqual([11])
  })
})

test('committed batches leave the memory, also if the queue is never empty', async () => {
  const { queue, log, append } = setup()
  for (let i = 0; i < 50; i++) append()
  const refs = log.splice(0).map((batch) => new WeakRef(batch))
  while (queue.takeCommitted(59 as Offset) !== undefined);
  expect(await countAlive(refs)).toBeLessThan(5)
  expect(queue.isEmpty).toBe(false)
})

describe('pending control records', () => {
  const group = (name: string) => ({ kind: 'forgetGroup', name }) as const
  const user = (name: string) => ({ kind: 'removeUser', name }) as const

  test.each([true, false])('are found in order until they commit or are truncated; asked before: %s', (asks) => {
    const { queue } = setup()
    queue.appendControl([queue.raiseFeatureLevel(12)], 1000)
    for (const records of [[group('a')], [user('a'), group('b')], [group('a')], [user('b')]]) {
      queue.appendControl(records, 1000)
      if (asks) expect(queue.records.has('featureLevel')).toBe(true)
    }
    taken(queue, 12)
    queue.truncate(15 as Offset)
    expect(queue.records.has('featureLevel')).toBe(false)
    expect(queue.records.named('a')).toEqual([user('a'), group('a')])
    expect(queue.records.ofKind('forgetGroup', 'removeUser')).toEqual([user('a'), group('b'), group('a')])
    expect(queue.records.withOffsets(['forgetGroup']).map(({ offset }) => offset)).toEqual([13, 14])
  })

  test.each([20, 200])('are decoded once, also with a request after each of %i batches', (count) => {
    const { queue } = setup()
    queue.appendControl([queue.raiseFeatureLevel(12)], 1000)
    const decoded = new Set<object>()
    for (let i = 0; i < count; i++) {
      queue.appendControl([group(`g${i}`)], 1000)
      expect(queue.records.named(`g${i}`)).toHaveLength(1)
      for (const record of queue.records.ofKind('forgetGroup')) decoded.add(record)
    }
    expect(decoded.size).toBe(count)
  })
})
