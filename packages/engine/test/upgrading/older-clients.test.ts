import { type Offset, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GroupBench, texts } from '../support/group-bench.js'

const CLIENTS = [
  ['0.3.0', ['deflate'], 2],
  ['0.4.0', ['deflate', 'jobs'], 4],
] as const

test.each(CLIENTS)(
  'a crowded key raises the level only for a client that was promised backlogs: %s',
  (_, features, level) => {
    const bench = new GroupBench({ backlogLimits: { groupCrowdedRanges: 1 } })
    bench.features = [...features]
    bench.join(1, 'g', { settings: { filters: ['jobs/#'], orderBy: 'key' } })
    for (const text of ['a1', 'a2', 'a3']) bench.publishFrom('jobs/a', [text], { keys: ['a'] })
    expect(bench.state.featureLevel).toBe(level)
    for (const text of ['a1', 'a2', 'a3']) {
      const handed = bench.takeHanded(1)
      expect(texts(handed)).toEqual([text])
      bench.settle(1, handed)
    }
  },
)

test.each(CLIENTS)(
  'cancelling a new message raises the level only for a client that can mean it: %s',
  (_, features, level) => {
    const bench = new GroupBench()
    bench.features = [...features]
    bench.join(1, 'g', { messages: 1 })
    for (const text of ['retried', 'held', 'new']) bench.publishFrom('jobs/a', [text])
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 60_000 })
    const offsets = bench.stored('jobs/a').flatMap(({ offset }, i) => (i === 1 ? [] : [offset]))
    bench.packet(1, { type: PacketType.RETRYREQ, requestId: 99, group: 'g', isCancelled: true, offsets })
    bench.commitAll()
    expect(bench.take(1)).toContainEqual(expect.objectContaining({ requestId: 99, count: level === 4 ? 2 : 1 }))
    expect(bench.state.featureLevel).toBe(level)
  },
)

test.each(CLIENTS)(
  'while the level is held, only a client that can mean a new message is refused: %s',
  (_, features, level) => {
    const bench = new GroupBench({ readableLevel: () => ({ level: 3, reason: 'b2 is held' }) })
    bench.features = [...features]
    bench.join(1, 'g', { messages: 1 })
    for (const text of ['retried', 'held', 'new']) bench.publishFrom('jobs/a', [text])
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 60_000 })
    const [retried, , fresh] = bench.stored('jobs/a').map(({ offset }) => offset as Offset)
    const refusal = { code: 'UNSUPPORTED_FEATURE', message: expect.stringMatching(/that is new.*needs.*b2 is held/) }
    expect(cancel(bench, fresh!, retried!)).toMatchObject([level === 4 ? refusal : { count: 1 }])
    expect(cancel(bench, retried!)).toMatchObject([{ count: level === 4 ? 1 : 0 }])
  },
)

test('while the level is held, cancelling a retry is refused if it waits in a client, and ignored once it has begun', () => {
  const bench = new GroupBench({ readableLevel: () => ({ level: 3, reason: 'b2 is held' }) })
  bench.join(1, 'g', { consumer: 'worker' })
  bench.publishFrom('jobs/a', ['retried'])
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 0 })
  const again = bench.takeHanded(1)
  expect(again).toMatchObject([{ attempt: 2 }])
  const offsets = again.map(({ offset }) => offset as Offset)
  expect(cancel(bench, ...offsets)).toMatchObject([{ code: 'UNSUPPORTED_FEATURE' }])
  bench.sendBegin(1, again)
  expect(cancel(bench, ...offsets)).toMatchObject([{ count: 0 }])
})

/** Cancels messages of the group `g`. @returns the answers */
function cancel(bench: GroupBench, ...offsets: Offset[]) {
  bench.packet(1, { type: PacketType.RETRYREQ, requestId: 99, group: 'g', isCancelled: true, offsets })
  bench.commitAll()
  return bench.take(1).filter((packet) => 'requestId' in packet && packet.requestId === 99)
}
