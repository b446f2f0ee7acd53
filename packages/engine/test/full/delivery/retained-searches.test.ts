import { encodeMsgpack, OffsetRanges, PacketType } from '@gomq/protocol'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { RETAINED_FOUND_AT_ONCE, RETAINED_SEARCH_STEPS } from '../../../src/limits.js'
import { RetainedMessages } from '../../../src/state/retained/retained-messages.js'
import { EngineBench } from '../../support/engine-bench.js'

/** More topics than one search returns. The messages are at every second offset, so that no two form one range. */
const TOPICS = RETAINED_FOUND_AT_ONCE + 20_000
const BATCH_RECORDS = 1_000

/** A log in which every second record is the retained message of a topic. Client 1 is connected. */
function withMany(): EngineBench {
  const bench = new EngineBench()
  while (bench.logEnd < 2 * TOPICS) bench.publishFrom('a', Array<string>(BATCH_RECORDS).fill('x'))
  for (let i = 0; i < TOPICS; i++)
    // The order of the topics differs from the order of the offsets.
    bench.engine.restoreEntry(encodeMsgpack([4, `t/${i % 300}/${i}`, offsetOf((i * 7919) % TOPICS)]))
  bench.connect(1, 'c')
  return bench
}

/** Offset 0 is the record that starts the epoch. */
const offsetOf = (i: number) => 2 * i + 1

/** Counts the work of a search until the test ends: visited nodes and added ranges. */
function countWork(): { units: number } {
  const work = { units: 0 }
  const { visit } = RetainedMessages.prototype
  vi.spyOn(RetainedMessages.prototype, 'visit').mockImplementation(function* (this: RetainedMessages, filter) {
    for (const offset of visit.call(this, filter)) {
      work.units++
      yield offset
    }
  })
  const { add } = OffsetRanges.prototype
  vi.spyOn(OffsetRanges.prototype, 'add').mockImplementation(function (this: OffsetRanges, from, to) {
    work.units++
    add.call(this, from, to)
  })
  return work
}

/** Runs turn after turn until no work is left. @returns the most work in one turn */
function runTurns(bench: EngineBench, work: { units: number }, begin: () => void): number {
  let unitsMax = 0
  const turn = (run: () => void) => {
    work.units = 0
    run()
    unitsMax = Math.max(unitsMax, work.units)
  }
  turn(begin)
  while (bench.wakes > 0 || bench.reads.length > 0) {
    if (bench.wakes > 0) turn(() => bench.wake())
    if (bench.reads.length > 0) turn(() => bench.answerRead())
  }
  return unitsMax
}

afterEach(() => vi.restoreAllMocks())

describe('a subscription to more retained messages than one search returns', () => {
  test('gets each of them once, oldest first, and every turn has a limited amount of work', () => {
    const bench = withMany()
    const work = countWork()
    const unitsMax = runTurns(bench, work, () => bench.sendSubscribe(1, 1, ['#'], { retained: true }))
    expect(unitsMax).toBeGreaterThan(RETAINED_SEARCH_STEPS / 2)
    expect(unitsMax).toBeLessThanOrEqual(RETAINED_SEARCH_STEPS)
    const offsets = bench.takeDelivered(1).map(({ offset }) => offset)
    expect(offsets.length).toBe(TOPICS)
    expect(offsets.every((offset, i) => offset === offsetOf(i))).toBe(true)
    bench.publishFrom('live', ['later'])
    expect(bench.takeTexts(1)).toEqual(['later'])
  })

  test('starts the next search when it has received the first messages, and gets later ones in their current state', () => {
    const bench = withMany()
    const first = RETAINED_FOUND_AT_ONCE
    bench.subscribe(1, 1, ['#'], { retained: true, messages: first - 1 })
    expect(bench.takeDelivered(1).at(-1)?.offset).toBe(offsetOf(first - 2))
    // Of the topics that the next search returns, one gets a new retained message and one is cleared.
    const topicAt = (i: number) => {
      for (let at = 0; at < TOPICS; at++) if ((at * 7919) % TOPICS === i) return `t/${at % 300}/${at}`
      throw new Error('no topic')
    }
    bench.publishFrom(topicAt(first), ['newer'], { retain: true })
    bench.publishFrom(topicAt(first + 1), [''], { retain: true })
    bench.request(1, { type: PacketType.CREDIT, subscriptionId: 1, messages: TOPICS, bytes: 1e9 })
    const delivered = bench.takeDelivered(1)
    expect(delivered.slice(0, 2).map(({ offset }) => offset)).toEqual([offsetOf(first - 1), offsetOf(first + 2)])
    expect(delivered.slice(-2).map(({ text }) => text)).toEqual(['newer', ''])
    expect(delivered.length).toBe(TOPICS - first + 1)
  })

  test('can end during a search, and then the next subscription has its turn', () => {
    const bench = withMany()
    bench.connect(2, null)
    bench.take(2)
    bench.sendSubscribe(1, 1, ['#'], { retained: true })
    while (!(bench.sent.get(1) ?? []).some(({ type }) => type === PacketType.SUBACK)) bench.wake()
    while (bench.wakes === 0) bench.answerRead()
    bench.sendSubscribe(2, 1, ['t/#'], { retained: true })
    bench.lose(1)
    // The test registered records of topic `a` as retained messages of other topics. The filter does not match `a`, so
    // nothing is delivered.
    expect(bench.take(2).map(({ type }) => type)).toEqual([PacketType.SUBACK, PacketType.TAIL])
    expect([bench.wakes, bench.reads.length]).toEqual([0, 0])
  })
})
