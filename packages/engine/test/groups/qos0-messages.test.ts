import {
  completeGroupSettings,
  epoch,
  GomqError,
  type GroupSettingsPart,
  inboxOf,
  type Offset,
  stampLeader,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { QOS0_KEPT_MS } from '../../src/limits.js'
import { encodeControlBatch } from '../../src/state/control-record.js'
import { batchOf } from '../support/client-batch.js'
import { GroupBench, texts } from '../support/group-bench.js'

const QOS_0 = { qos: 0, id: 0 }

function set(bench: GroupBench, change: GroupSettingsPart): GroupBench {
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'], ...change }, undefined, nowMs))
  return bench
}

const missedOf = (bench: GroupBench) => bench.engine.listing.group('g')!.missedQos0

test('storeQos0 stores messages and wills while the group has no worker, also after a restart', () => {
  const bench = set(new GroupBench(), { storeQos0: true })
  bench.publishFrom('jobs/a', ['before'], QOS_0)
  bench.snapshot()
  bench.crash()
  bench.publishFrom('jobs/a', ['after'], QOS_0)
  bench.connect(2, 'device', { will: batchOf('jobs/a', ['will'], { qos: 0, id: 9 }) })
  bench.lose(2)
  bench.join(1, 'g')
  expect(texts(bench.takeHanded(1))).toEqual(['before', 'after', 'will'])
  expect(missedOf(bench)).toBeUndefined()
})

test('storeQos0 covers only the current topics of the group, and can be turned off', () => {
  const bench = set(new GroupBench(), { storeQos0: true, deadLetterTopic: 'jobs/dead' })
  const storedOf = (...topics: string[]) =>
    topics.filter((topic) => {
      const before = bench.stored(topic).length
      bench.publishFrom(topic, ['x'], QOS_0)
      return bench.stored(topic).length > before
    })
  expect(storedOf('jobs/a', 'jobs/dead', 'other')).toEqual(['jobs/a'])
  set(bench, { filters: ['other'] })
  expect(storedOf('jobs/a', 'other')).toEqual(['other'])
  set(bench, { storeQos0: false })
  expect(storedOf('jobs/a', 'other')).toEqual([])
})

test('a group remembers when it last missed a message, also after a change of its settings', () => {
  const bench = set(new GroupBench(), { storeQos0: false })
  bench.publishFrom('jobs/a', ['x'], QOS_0)
  set(bench, { maxAttempts: 2 })
  expect(bench.engine.listing.group('g')!.missedQos0AtMs).toBe(bench.nowMs)
})

test('a group counts the messages that it misses, and tells each member once', () => {
  const bench = set(new GroupBench(), { storeQos0: false })
  bench.publishFrom('jobs/a', ['1', '2'], QOS_0)
  bench.join(1, 'g', { settings: { maxAttempts: 2 } })
  bench.take(1)
  for (const topic of ['jobs/a', 'jobs/b', 'other']) bench.publishFrom(topic, ['3'], QOS_0)
  expect(bench.take(1)).toMatchObject([{ hasMissedQos0: true }])
  expect(missedOf(bench)).toBe(4)
})

test.each([true, false])('a group of all topics neither stores nor misses replies (storeQos0: %s)', (storeQos0) => {
  const bench = set(new GroupBench(), { filters: ['#'], storeQos0 })
  const inbox = inboxOf('', 'a1')
  bench.join(1, 'g', { settings: { filters: ['#'] } })
  bench.take(1)
  bench.publishFrom(inbox, ['answer'], QOS_0)
  expect(bench.stored(inbox)).toEqual([])
  expect(bench.take(1)).toEqual([])
  expect(missedOf(bench)).toBeUndefined()
})

test('on a full disk subscribers still get the messages, and the group counts them as missed', () => {
  const bench = set(new GroupBench(), { storeQos0: true })
  bench.connect(1, 'reader')
  bench.subscribe(1, 1, ['jobs/#'])
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  bench.publishFrom('jobs/a', ['live'], QOS_0)
  expect(bench.takeTexts(1)).toEqual(['live'])
  expect(missedOf(bench)).toBe(1)
})

test.each([
  ['by default expire after an hour', {}, ['young']],
  ['with storeQos0 stay', { storeQos0: true }, ['old', 'young']],
] as const)('messages that are stored %s', (_, change, expected) => {
  const bench = set(set(new GroupBench(), change), { maxAttempts: 2 })
  bench.publishFrom('jobs/a', ['old'], QOS_0)
  bench.snapshot()
  bench.crash()
  bench.pass(QOS0_KEPT_MS / 2)
  bench.publishFrom('jobs/a', ['young'], QOS_0)
  bench.pass(QOS0_KEPT_MS / 2)
  bench.join(1, 'g')
  expect(texts(bench.takeHanded(1))).toEqual(expected)
})

test('a worker ends the default with storeQos0: false', () => {
  const bench = set(new GroupBench(), {})
  bench.join(1, 'g', { settings: { storeQos0: false } })
  bench.publishFrom('jobs/a', ['x'], QOS_0)
  expect([bench.stored('jobs/a'), missedOf(bench)]).toEqual([[], 1])
})

test('a group of an earlier release does not get the default, also after a change', () => {
  const settings = completeGroupSettings('g', { filters: ['jobs/#'] })
  const batch = encodeControlBatch([{ kind: 'group', name: 'g', settings, isPaused: false }], 1_000_000, crc32)
  stampLeader(batch, 0 as Offset, epoch(0), 1_000_000)
  const bench = set(new GroupBench({ log: [batch] }), { maxAttempts: 2 })
  bench.publishFrom('jobs/a', ['x'], QOS_0)
  expect([bench.stored('jobs/a'), missedOf(bench)]).toEqual([[], 1])
})
