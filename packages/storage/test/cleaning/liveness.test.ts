import {
  BatchBuilder,
  delayedTopicOf,
  epoch,
  type Offset,
  offset,
  producerId,
  RETENTION_DEFAULTS,
  stampLeader,
  TRANSIENT_TTL_MS,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { type BatchFacts, factsOf, isDeadBatch, livesForPins } from '../../src/cleaning/liveness.js'
import { NO_RULE, RuleBook } from '../../src/cleaning/rules.js'

const book = new RuleBook({
  rules: [
    { policy: { ...RETENTION_DEFAULTS, filter: 'a/#' }, before: offset(50) },
    { policy: { ...RETENTION_DEFAULTS, filter: 'a/b' }, before: offset(80), deletedBefore: offset(30) },
  ],
  pinned: Float64Array.of(45, 10, 20),
  cleanableTo: offset(100),
  nowMs: 1_000_000,
})

const batch = (baseOffset: number, endOffset: number, facts: Partial<BatchFacts> = {}): BatchFacts => ({
  baseOffset: baseOffset as Offset,
  endOffset: endOffset as Offset,
  isControl: false,
  isCompressed: false,
  kept: 0,
  rule: 0,
  expiresAtMs: 0,
  ...facts,
})

test('rules without the pinned messages cannot say that a batch may be removed', () => {
  const { pinned: _, ...rules } = { rules: book.rules, pinned: 0, cleanableTo: book.cleanableTo, nowMs: book.nowMs }
  expect(() => isDeadBatch(batch(40, 50), new RuleBook(rules))).toThrow('not gathered')
})

describe('a batch', () => {
  test.each<[string, boolean, BatchFacts]>([
    ['that ends at its floor is dead', true, batch(46, 50)],
    ['that reaches beyond its floor lives', false, batch(49, 51)],
    ['that ends at the floor of a more specific rule is dead', true, batch(70, 80, { rule: 1 })],
    ['that no rule governs lives', false, batch(0, 5, { rule: NO_RULE })],
    ['that is pinned lives below its floor', false, batch(20, 21)],
    ['beside a pinned one is dead', true, batch(21, 22)],
    ['lives if a message in its middle is pinned', false, batch(15, 30)],
    ['that was deleted is dead, though it is pinned', true, batch(15, 30, { rule: 1 })],
    ['that reaches beyond what was deleted lives if it is pinned', false, batch(15, 31, { rule: 1 })],
    ['of control records is dead', true, batch(60, 61, { isControl: true, rule: NO_RULE })],
    ['of control records that ends above what may be cleaned lives', false, batch(99, 101, { isControl: true })],
    ['below its floor that ends above what may be cleaned lives', false, batch(99, 101, { rule: 1 })],
    ['that expired a minute ago is dead', true, batch(60, 61, { expiresAtMs: 940_000 })],
    ['that expired less than a minute ago lives', false, batch(60, 61, { expiresAtMs: 940_001 })],
    ['that expired and is pinned lives', false, batch(45, 46, { expiresAtMs: 1 })],
  ])('%s', (_, isDead, facts) => {
    expect(isDeadBatch(facts, book)).toBe(isDead)
  })

  test('below its floor, or expired, stays only for its pinned messages, and stays whole if it is compressed', () => {
    const forPins = (facts: BatchFacts) => livesForPins(facts, book)
    expect([batch(15, 30), batch(60, 70, { expiresAtMs: 1 })].map(forPins)).toEqual([true, true])
    expect([batch(15, 30, { isCompressed: true }), batch(40, 60), batch(0, 5, { rule: NO_RULE })].map(forPins)).toEqual(
      [false, false, false],
    )
  })

  test('follows the most specific rule for its topic', () => {
    expect([book.ruleFor('a/b'), book.ruleFor('a/c'), book.ruleFor('b')]).toEqual([1, 0, NO_RULE])
  })
})

test('a delayed message stays as long as it is pinned', () => {
  const factsAt = (baseOffset: number) => {
    const builder = new BatchBuilder(delayedTopicOf('jobs'), 1, 0, 5000)
    builder.append({ timestampDeltaMs: 0, key: null, value: 'x', headers: null })
    const producer = { producerId: producerId(0), producerEpoch: 0, firstSequence: 0 }
    const delayed = builder.finish({ baseTimestampMs: 1, ...producer }, crc32)
    stampLeader(delayed, offset(baseOffset), epoch(1), 1)
    return factsOf(delayed, book)
  }
  expect([45, 46].map((at) => isDeadBatch(factsAt(at), book))).toEqual([false, true])
})

test('the messages of a deleted topic count for no policy, and its later ones do', () => {
  const former = [{ filter: 'a/c', rivals: [], kept: [], before: offset(60), deletedBefore: 60 }]
  const withDeletion = new RuleBook({ rules: book.rules, former, cleanableTo: offset(100), nowMs: 1 })
  const ruleAt = (baseOffset: number) => {
    const builder = new BatchBuilder('a/c', 1)
    builder.append({ timestampDeltaMs: 0, key: null, value: 'x', headers: null })
    const producer = { producerId: producerId(0), producerEpoch: 0, firstSequence: 0 }
    const stored = builder.finish({ baseTimestampMs: 1, ...producer }, crc32)
    stampLeader(stored, offset(baseOffset), epoch(1), 1)
    return factsOf(stored, withDeletion).rule
  }
  expect([59, 60].map(ruleAt)).toEqual([NO_RULE, 0])
})

describe('a transient batch', () => {
  const transient = { before: offset(50), kept: [{ filter: 'slow/#', before: offset(20) }] }
  const isDead = (topic: string, at: number, { ageMs = 0, qos = 0, ttlMs = TRANSIENT_TTL_MS } = {}) => {
    const builder = new BatchBuilder(topic, qos, ttlMs)
    builder.append({ timestampDeltaMs: 0, key: null, value: 'x', headers: null })
    const stored = builder.finish(
      { baseTimestampMs: 1, producerId: producerId(0), producerEpoch: 0, firstSequence: 0 },
      crc32,
    )
    stampLeader(stored, offset(at), epoch(1), 1)
    const own = new RuleBook({
      rules: [],
      transient,
      pinned: Float64Array.of(10),
      cleanableTo: offset(100),
      nowMs: 1 + ageMs,
    })
    return isDeadBatch(factsOf(stored, own), own)
  }

  test('is dead below the floor of its topic, unless it is pinned', () => {
    expect([isDead('a', 49), isDead('a', 50), isDead('a', 10)]).toEqual([true, false, false])
    expect([isDead('slow/a', 19), isDead('slow/a', 20)]).toEqual([true, false])
  })

  test('outlives its time to live by a day, so that the leader can count it as missed', () => {
    expect([2, 26].map((hours) => isDead('a', 50, { ageMs: hours * 3_600_000 }))).toEqual([false, true])
  })

  test('is none with another QoS or time to live', () => {
    expect([isDead('a', 49, { qos: 1 }), isDead('a', 49, { ttlMs: 3_600_000 })]).toEqual([false, false])
  })
})
