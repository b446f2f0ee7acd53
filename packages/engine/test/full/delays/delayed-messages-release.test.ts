import { baseOffsetOf, GomqError, type Offset, PacketType } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { Delays } from '../../../src/state/delays/delays.js'
import { batchOf } from '../../support/client-batch.js'
import { EngineBench } from '../../support/engine-bench.js'
import { GroupBench } from '../../support/group-bench.js'

function started(): EngineBench {
  const bench = new EngineBench()
  bench.nowMs = Date.UTC(2027, 0, 1)
  bench.silentMs = 0
  bench.connect(1, 'publisher', { features: ['deflate'] })
  bench.connect(2, null)
  bench.subscribe(2, 1, ['#'])
  return bench
}

test('compressed messages that are due together are all published, however large they are', () => {
  const bench = started()
  for (let i = 0; i < 400; i++) {
    const batch = batchOf(`jobs/${i % 2}`, ['x'.repeat(90_000)], { delay: 1000, isCompressed: true })
    bench.packet(1, { type: PacketType.PUBLISH, requestId: bench.requestId(), batch })
  }
  bench.commitAll()
  bench.pass(1000)
  expect(bench.takeTexts(2)).toHaveLength(400)
})

test('a delayed message may have the longest time to live', () => {
  const bench = started()
  for (const delay of [1000, 1001]) bench.sendPublish(1, 'jobs', ['x'], { delay, ttlMs: Number.MAX_SAFE_INTEGER })
  bench.commitAll()
  bench.pass(2000)
  expect(bench.takeTexts(2)).toEqual(['x', 'x'])
})

test('a damaged delayed message does not keep others from being published', () => {
  const bench = started()
  bench.sendPublish(1, 'jobs', ['damaged'], { delay: 1000 })
  bench.publish(1, 'other', ['whole'], { delay: 2000 })
  const damaged = baseOffsetOf(bench.dataBatches()[0]!)
  for (let second = 0; second < 60; second++) {
    bench.nowMs += 1000
    bench.engine.handleTick(bench.nowMs)
    while (bench.reads.length > 0) {
      if (bench.reads[0]!.read.from > damaged) bench.answerRead()
      else {
        const error = new GomqError('CORRUPT_BATCH', 'damaged')
        bench.engine.handleRead(bench.reads.shift()!.token, { error, logStartOffset: 0 as Offset }, bench.nowMs)
      }
    }
    bench.commit(bench.log.length)
  }
  expect(bench.takeTexts(2)).toEqual(['whole'])
})

test('messages that are due together are published in their order, and a turn publishes only a part of them', () => {
  const bench = started()
  const expected: string[] = []
  for (let i = 0; i < 20; i++) {
    const texts = Array.from({ length: 500 }, (_, n) => `${500 * i + n}`)
    bench.sendPublish(1, `jobs/${i % 2}`, texts, { delay: 1000 })
    expected.push(...texts)
  }
  bench.commitAll()
  bench.pass(1000)
  expect(bench.takeTexts(2)).toEqual(expected)
  const released = bench.controlRecords().filter((record) => record.kind === 'delays' && record.due[2] === 0)
  expect(released.length).toBeGreaterThanOrEqual(10)
})

test('a limited number of messages is read before they are due, also if they are far apart in the log', () => {
  const bench = started()
  for (let i = 0; i < 1500; i++) bench.sendPublish(1, 'jobs', [`${i}`], { delay: 6500 - i })
  bench.commitAll()
  bench.pass(5000)
  // The first thousand messages are in memory, so publishing them needs no read.
  bench.nowMs += 1000
  bench.engine.handleTick(bench.nowMs)
  bench.commit(bench.log.length)
  expect(bench.takeTexts(2)).toHaveLength(1000)
  expect(bench.reads.length).toBeLessThanOrEqual(1)
  bench.commitAll()
  bench.pass(5000)
  expect(bench.takeTexts(2)).toEqual(Array.from({ length: 500 }, (_, i) => `${499 - i}`))
})

test('the waiting messages are not searched while a release is being written', () => {
  const bench = started()
  for (let i = 0; i < 10; i++) bench.sendPublish(1, 'jobs', Array(500).fill('x'), { delay: 1000 })
  bench.commitAll()
  bench.nowMs += 1000
  bench.engine.handleTick(bench.nowMs)
  bench.answerRead()
  expect([bench.highWatermark < bench.logEnd, bench.reads.length], 'it writes and reads').toEqual([true, 1])
  using earliest = vi.spyOn(Delays.prototype, 'earliest')
  bench.answerRead()
  bench.engine.handleTick(bench.nowMs)
  expect(earliest).not.toHaveBeenCalled()
  bench.commitAll()
  bench.pass(1000)
  expect(bench.takeTexts(2)).toHaveLength(5000)
})

test('listing a few of many messages takes a few reads', () => {
  const bench = started()
  bench.sendPublish(1, 'other', ['x'], { delay: 1000 })
  for (let i = 0; i < 200; i++) bench.sendPublish(1, 'jobs', Array(500).fill('x'), { delay: 86_400_000 })
  bench.commitAll()
  bench.take(1)
  expect(bench.engine.stats['delayedMessages']).toBe(100_001)
  const group = '$delayed/jobs'
  bench.packet(1, { type: PacketType.LISTREQ, requestId: 7, group, state: 'waiting', from: 0, countMax: 100 })
  bench.answerRead()
  expect(bench.take(1)).toMatchObject([{ type: PacketType.LISTRESP, messages: { length: 100 } }])
})

test('a group without consumers gets a delayed message when a consumer joins', () => {
  const bench = new GroupBench()
  bench.silentMs = 0
  bench.join(1, 'workers')
  bench.leave(1)
  bench.publishFrom('jobs/a', ['x'], { delay: 1000 })
  bench.pass(5000)
  bench.join(2, 'workers')
  expect(bench.takeHanded(2).map(({ text, topic }) => [text, topic])).toEqual([['x', 'jobs/a']])
})
