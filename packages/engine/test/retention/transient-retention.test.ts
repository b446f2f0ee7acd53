import { type GroupSettingsPart, nextOffsetOf, type Offset, PacketType, topicOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { QOS0_KEPT_MS } from '../../src/limits.js'
import { GroupBench, texts } from '../support/group-bench.js'

const QOS_0 = { qos: 0, id: 0 }

/** The group `g` reads `jobs/#`. */
class TransientBench extends GroupBench {
  constructor(settings: GroupSettingsPart = {}) {
    super()
    this.put('g', { filters: ['jobs/#'], ...settings })
  }

  put(name: string, settings: GroupSettingsPart): void {
    this.command(({ groups }, nowMs) => groups.put(name, settings, undefined, nowMs))
  }

  /** Raises the floor as a cleaning does. @param before  all transient batches below it must go */
  surveyTransient(before = 0): this {
    const { transient } = this.engine.commands.policies
    const doomed = transient.doomedBy(before as Offset)
    const read = doomed.nextRead
    const isRead = (batch: Uint8Array) => nextOffsetOf(batch) > read!.from && read!.wants(topicOf(batch))
    if (read !== undefined) doomed.handleRead(this.dataBatches().filter(isRead), this.logEnd, this.nowMs)
    this.command((_, nowMs) => transient.handleSurvey(before as Offset, nowMs, doomed))
    this.clean()
    return this
  }

  finishAll(): string[] {
    const handed = this.takeHanded(1)
    if (handed.length > 0) this.settle(1, handed)
    return texts(handed)
  }

  left(topic = 'jobs/a'): string[] {
    return this.stored(topic).map(({ text }) => text)
  }

  missedOf(name = 'g'): number | undefined {
    return this.state.missed.get(name)?.count
  }
}

test('QoS 0 messages go when their group has finished them, and others stay', () => {
  const bench = new TransientBench()
  bench.join(1, 'g')
  bench.publishFrom('jobs/a', ['transient'], QOS_0)
  bench.publishFrom('jobs/a', ['QoS 1'])
  bench.publishFrom('jobs/a', ['own TTL'], { ...QOS_0, ttlMs: QOS0_KEPT_MS })
  bench.finishAll()
  bench.publishFrom('jobs/a', ['in work'], QOS_0)
  expect(bench.surveyTransient().left()).toEqual(['QoS 1', 'own TTL', 'in work'])
  bench.finishAll()
  expect([bench.surveyTransient().left(), bench.missedOf()]).toEqual([['QoS 1', 'own TTL'], undefined])
})

test('those that a group stores with storeQos0 stay, also when the disk is short', () => {
  const bench = new TransientBench({ storeQos0: true })
  bench.isDiskShort = true
  bench.publishFrom('jobs/a', ['wanted'], QOS_0)
  expect(bench.surveyTransient(bench.logEnd).left()).toEqual(['wanted'])
})

test('an absent group keeps the messages of its own topics', () => {
  const bench = new TransientBench()
  bench.put('absent', { filters: ['jobs/b'] })
  bench.join(1, 'g')
  for (const topic of ['jobs/b', 'jobs/a']) bench.publishFrom(topic, ['x'], QOS_0)
  bench.finishAll()
  bench.surveyTransient()
  expect([bench.left('jobs/a'), bench.left('jobs/b')]).toEqual([[], ['x']])
})

test.for([
  { reader: 'an absent durable subscription', name: 's' },
  { reader: 'a connected subscriber that is behind', name: undefined },
])('$reader keeps them', ({ name }) => {
  const bench = new TransientBench()
  bench.join(1, 'g')
  bench.connect(2, 'reader', { sessionExpirySec: 86_400 })
  bench.subscribe(2, 1, ['jobs/a'], { ...(name && { name }), messages: 0 })
  if (name) bench.leave(2)
  bench.publishFrom('jobs/a', ['x'], QOS_0)
  bench.finishAll()
  expect(bench.surveyTransient().left()).toEqual(['x'])
})

test('a backlog that must go counts as missed once, except for messages in work and those with QoS 1', () => {
  const bench = new TransientBench()
  bench.put('live', { filters: ['jobs/#'], storeQos0: false })
  bench.join(1, 'g', { messages: 1 })
  bench.publishFrom('jobs/a', ['in work'], QOS_0)
  bench.publishFrom('jobs/a', ['1', '2'], QOS_0)
  bench.publishFrom('jobs/a', ['QoS 1'])
  bench.surveyTransient(bench.logEnd).surveyTransient(bench.logEnd)
  expect([bench.left(), bench.missedOf(), bench.missedOf('live')]).toEqual([['in work', 'QoS 1'], 2, undefined])
  expect(bench.finishAll()).toEqual(['in work'])
  bench.credit(1, 10)
  expect(bench.finishAll()).toEqual(['QoS 1'])
})

test.for(['the cleaning', 'the worker'])('an expired backlog counts as missed once if %s comes first', (first) => {
  const bench = new TransientBench()
  bench.publishFrom('jobs/a', ['1', '2'], QOS_0)
  bench.publishFrom('jobs/b', ['3'], QOS_0)
  bench.publishFrom('jobs/b', ['own TTL'], { ...QOS_0, ttlMs: 1_000 })
  const end = bench.logEnd
  bench.crash()
  bench.nowMs += QOS0_KEPT_MS
  if (first === 'the cleaning') {
    // The survey itself must not depend on a group that has passed them.
    bench.surveyTransient(end)
    expect(bench.missedOf()).toBe(3)
  }
  bench.join(1, 'g')
  bench.pass(1_000)
  expect([bench.missedOf(), bench.takeMissed(1).length]).toEqual([3, 1])
  expect(bench.surveyTransient(end).missedOf()).toBe(3)
})

test('the floor survives a restart from a snapshot, and does not fall for a new group', () => {
  const bench = new TransientBench()
  bench.join(1, 'g')
  bench.publishFrom('jobs/a', ['x'], QOS_0)
  const batch = bench.dataBatches().at(-1)!
  bench.finishAll()
  bench.leave(1)
  bench.surveyTransient().takeSnapshot()
  bench.crash()
  bench.pass(60_000)
  bench.join(2, 'late', { messages: 0 })
  expect(bench.surveyTransient().state.isDead('jobs/a', batch)).toBe(true)
  expect(bench.state.transient.storedTo).toBe(nextOffsetOf(batch))
})

test('while the disk is short, new ones reach only subscribers', () => {
  const bench = new TransientBench()
  bench.connect(1, 'reader')
  bench.subscribe(1, 1, ['jobs/#'])
  bench.isDiskShort = true
  bench.publishFrom('jobs/a', ['live'], QOS_0)
  expect([bench.takeTexts(1), bench.left(), bench.engine.listing.group('g')!.missedQos0]).toEqual([['live'], [], 1])
})

test('a later subscriber does not hear of removed ones as missed', () => {
  const bench = new TransientBench()
  bench.join(1, 'g')
  bench.publishFrom('jobs/a', ['x'], QOS_0)
  bench.publishFrom('jobs/a', ['QoS 1'])
  bench.finishAll()
  // The cleaner has yet to run.
  bench.clean = () => undefined
  bench.surveyTransient().connect(2, 'reader')
  bench.subscribe(2, 1, ['jobs/a'], { from: { kind: 'earliest' } })
  expect(bench.sent.get(2)!.filter(({ type }) => type === PacketType.MISSED)).toEqual([])
  expect(bench.takeTexts(2)).toEqual(['QoS 1'])
})

test('a worker hears that a short disk keeps them out', () => {
  const bench = new TransientBench()
  bench.join(1, 'g')
  bench.take(1)
  bench.isDiskShort = true
  bench.publishFrom('jobs/a', ['live'], QOS_0)
  expect(bench.take(1)).toMatchObject([{ hasMissedQos0: true }])
})
