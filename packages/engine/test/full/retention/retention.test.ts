import { baseOffsetOf, type Offset, PacketType, RETENTION_DEFAULTS } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { ACKED_CURSOR_OFFSETS, POLICIES_MAX } from '../../../src/limits.js'
import { EngineBench } from '../../support/engine-bench.js'

const floorsOf = (bench: EngineBench) =>
  Object.fromEntries(bench.engine.listing.policies().map(({ policy, before }) => [policy.filter, before]))
const ticks = (bench: EngineBench) => bench.controlRecords().filter(({ kind }) => kind === 'retentionTick')
const policyOf = (filter: string) => ({ ...RETENTION_DEFAULTS, filter })

describe('a policy', () => {
  test('applies when its record has committed, and after a restart', () => {
    const bench = new EngineBench()
    let held = 0
    bench.engine.commands.policies.put({ ...policyOf('a'), maxAgeMs: 1000 }, bench.nowMs, () => held++)
    expect([held, bench.engine.listing.policy('a')]).toEqual([0, undefined])
    bench.commitAll()
    expect(held).toBe(1)
    bench.crash()
    expect(bench.engine.listing.policy('a')).toEqual({ policy: { ...policyOf('a'), maxAgeMs: 1000 }, before: 0 })
  })

  test('is refused if it is not valid', () => {
    const bench = new EngineBench()
    const put = (fields: object) => () =>
      bench.engine.commands.policies.put({ ...policyOf('a'), ...fields }, bench.nowMs)
    expect(put({ filter: 'a/#/b' })).toThrow(expect.objectContaining({ code: 'INVALID_FILTER' }))
    expect(put({ maxCount: 0 })).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
  })

  test(`is one of at most ${POLICIES_MAX}, including those that have not committed`, () => {
    const bench = new EngineBench()
    for (let i = 0; i < POLICIES_MAX; i++) bench.engine.commands.policies.put(policyOf(`t/${i}`), bench.nowMs)
    const put = (filter: string) => () => bench.engine.commands.policies.put(policyOf(filter), bench.nowMs)
    expect(put('more')).toThrow(expect.objectContaining({ code: 'LIMIT_EXCEEDED' }))
    expect(put('t/1')).not.toThrow()
    bench.engine.commands.policies.remove('t/2', bench.nowMs)
    expect(put('more')).not.toThrow()
    bench.commitAll()
    expect(bench.engine.stats['policies']).toBe(POLICIES_MAX)
    expect(put('yet another')).toThrow(expect.objectContaining({ code: 'LIMIT_EXCEEDED' }))
  })

  test('cannot be removed if it does not exist, nor twice', () => {
    const bench = new EngineBench()
    const remove = () => bench.engine.commands.policies.remove('a', bench.nowMs)
    expect(remove).toThrow(expect.objectContaining({ code: 'NO_SUCH_POLICY' }))
    bench.putPolicy('a')
    remove()
    expect(remove).toThrow(expect.objectContaining({ code: 'NO_SUCH_POLICY' }))
    bench.commitAll()
    expect(bench.engine.listing.policies()).toEqual([])
  })

  test('can only be set at the leader, like all commands', () => {
    const bench = new EngineBench()
    bench.engine.handleTruncated(bench.logEnd as Offset, bench.nowMs)
    expect(() => bench.engine.commands).toThrow(expect.objectContaining({ code: 'NOT_LEADER' }))
  })
})

test('the cleaner gets the policies with their floors, and the offset of every retained message', () => {
  const bench = new EngineBench()
  bench.publishFrom('b', ['x'], { retain: true })
  bench.publishFrom('a', ['x'], { retain: true })
  bench.putPolicy('c')
  expect(bench.engine.retentionRules().rules).toMatchObject([{ policy: policyOf('c'), before: 0, deletedBefore: 0 }])
  const { listing } = bench.engine
  const { count, offsets } = bench.engine.pinnedOffsets()
  expect([count, new Set(offsets)]).toEqual([
    2,
    new Set([listing.retainedOffsetOf('b'), listing.retainedOffsetOf('a')]),
  ])
})

describe('a topic that is deleted', () => {
  test('has no message for any reader, not even the retained one, also after a restart, while later messages are delivered', () => {
    const bench = new EngineBench()
    bench.publishFrom('a', ['old'])
    bench.publishFrom('a', ['kept'], { retain: true })
    bench.publishFrom('b', ['other'])
    let gone = 0
    bench.command(({ policies }, nowMs) => policies.deleteTopic('a', nowMs, () => gone++))
    expect(gone).toBe(1)
    bench.crash()
    bench.publishFrom('a', ['new'])
    expect(bench.engine.listing.retainedOffsetOf('a')).toBe(undefined)
    bench.connect(1, 'c')
    bench.subscribe(1, 1, ['#'], { from: { kind: 'earliest' } })
    expect(bench.takeTexts(1)).toEqual(['other', 'new'])
  })

  test('also loses a retained message that has not committed yet', () => {
    const bench = new EngineBench()
    bench.connect(1, null)
    bench.sendPublish(1, 'a', ['on its way'], { retain: true })
    bench.command(({ policies }, nowMs) => policies.deleteTopic('a', nowMs))
    expect(bench.engine.listing.retainedOffsetOf('a')).toBe(undefined)
    bench.engine.commands.policies.deleteTopic('a', bench.nowMs)
    expect(bench.dataBatches(), 'nothing is cleared twice').toHaveLength(2)
  })
})

describe('a survey', () => {
  test('raises floors with one record, and writes none if no floor rises', () => {
    const bench = new EngineBench()
    bench.putPolicy('a')
    bench.putPolicy('b')
    bench.publishFrom('a', ['1', '2', '3'])
    expect(bench.survey(['a', 3], ['b', 2])).toBe(true)
    expect(floorsOf(bench)).toEqual({ a: 0, b: 0 })
    expect(bench.survey(['a', 3]), 'the tick is on its way').toBe(false)
    bench.commitAll()
    expect(floorsOf(bench)).toEqual({ a: 3, b: 2 })
    expect(bench.survey(['a', 3], ['b', 1])).toBe(false)
    expect(bench.survey(['a', 4], ['b', 1])).toBe(true)
    bench.commitAll()
    expect(floorsOf(bench)).toEqual({ a: 4, b: 2 })
    expect(ticks(bench).at(-1)).toEqual({ kind: 'retentionTick', floors: [['a', 4]] })
  })

  test('returns the offset that must commit first', () => {
    const bench = new EngineBench()
    bench.putPolicy('a')
    const { version } = bench.engine.retentionRules()
    const end = bench.engine.commands.policies.handleSurvey(
      [{ filter: 'a', before: 1 as Offset }],
      version,
      bench.nowMs,
    )
    expect(end).toBe(bench.logEnd)
  })

  test('does not raise a floor above committed records', () => {
    const bench = new EngineBench()
    bench.putPolicy('a')
    const { highWatermark } = bench
    bench.raise(['a', 1_000_000])
    expect(floorsOf(bench)).toEqual({ a: highWatermark })
  })

  test('raises nothing for policies that have changed meanwhile, or that are being changed', () => {
    const bench = new EngineBench()
    bench.putPolicy('a')
    const { version } = bench.engine.retentionRules()
    const survey = () =>
      bench.engine.commands.policies.handleSurvey([{ filter: 'a', before: 2 as Offset }], version, bench.nowMs)
    bench.engine.commands.policies.put({ ...policyOf('a'), maxAgeMs: 1 }, bench.nowMs)
    expect(survey()).toBe(undefined)
    bench.commitAll()
    expect(survey()).toBe(undefined)
    expect(bench.survey(['a', 2])).toBe(true)
  })
})

describe('a policy that removes acknowledged messages', () => {
  /** Connects a client with a durable subscription on connection `id`. */
  function subscriber(bench: EngineBench, id: number, filters: string[]): void {
    bench.connect(id, `c${id}`)
    bench.subscribe(id, 1, filters, { name: 's' })
    bench.take(id)
  }

  function ack(bench: EngineBench, id: number, from: number, to: number): void {
    const requestId = bench.requestId()
    bench.request(id, { type: PacketType.ACK, requestId, subscriptionId: 1, ranges: [from, to] })
  }

  function publish(bench: EngineBench, topic: string, ...values: string[]): number[] {
    const offsets: number[] = []
    for (const value of values) {
      bench.publishFrom(topic, [value])
      offsets.push(baseOffsetOf(bench.dataBatches().at(-1)!))
    }
    return offsets
  }

  test('removes nothing if no durable subscription overlaps', () => {
    const bench = new EngineBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    subscriber(bench, 1, ['other'])
    publish(bench, 'jobs/a', '1')
    expect(bench.survey()).toBe(false)
  })

  test('removes what every durable subscription has acknowledged, and no more', () => {
    const bench = new EngineBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    subscriber(bench, 1, ['jobs/#'])
    subscriber(bench, 2, ['jobs/a'])
    const [first, second] = publish(bench, 'jobs/a', '1', '2') as [number, number]
    ack(bench, 1, first, second + 1)
    bench.raise()
    expect(floorsOf(bench)['jobs/#']).toBeLessThanOrEqual(first)
    ack(bench, 2, first, first + 1)
    bench.raise()
    expect(floorsOf(bench)['jobs/#']).toBe(second)
    ack(bench, 2, second, second + 1)
    bench.raise()
    expect(floorsOf(bench)['jobs/#']).toBeGreaterThan(second)
  })

  test('waits for a subscription that has not committed yet', () => {
    const bench = new EngineBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    subscriber(bench, 1, ['jobs/#'])
    const [first] = publish(bench, 'jobs/a', '1') as [number]
    ack(bench, 1, first, first + 1)
    bench.connect(2, 'c2')
    bench.sendSubscribe(2, 1, ['jobs/+'], { name: 's', from: { kind: 'offset', offset: first as Offset } })
    bench.raise()
    expect(floorsOf(bench)['jobs/#']).toBeLessThanOrEqual(first)
    expect(bench.takeTexts(2)).toEqual(['1'])
  })

  test('only counts committed acknowledgements', () => {
    const bench = new EngineBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    subscriber(bench, 1, ['jobs/#'])
    const [first] = publish(bench, 'jobs/a', '1') as [number]
    const requestId = bench.requestId()
    bench.packet(1, { type: PacketType.ACK, requestId, subscriptionId: 1, ranges: [first, first + 1] })
    bench.survey()
    bench.crash()
    expect(floorsOf(bench)['jobs/#']).toBeLessThanOrEqual(first)
  })

  test('stores the position of an idle subscription once if the stored one is far behind', () => {
    const bench = new EngineBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    subscriber(bench, 1, ['jobs/rare'])
    const batch = Array.from({ length: 10_000 }, () => 'x')
    for (let at = 0; at <= ACKED_CURSOR_OFFSETS + 10_000; at += batch.length) bench.publishFrom('jobs/often', batch)
    const end = bench.logEnd
    bench.raise()
    bench.raise()
    expect(floorsOf(bench)['jobs/#']).toBeGreaterThanOrEqual(end)
    const cursors = () => bench.controlRecords().filter(({ kind }) => kind === 'cursor').length
    const before = cursors()
    for (let i = 0; i < 5; i++) bench.raise()
    expect(cursors()).toBe(before)
  })
})
