import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GROUP_OPEN_RANGES_MAX } from '../../src/limits.js'
import { GroupBench } from '../support/group-bench.js'

const PER_BATCH = 5000

/** What a member learned about the window since the last call. Other packets are discarded. */
const reported = (bench: GroupBench, connectionId: number) =>
  bench.take(connectionId).flatMap((packet) => (packet.type === PacketType.WINDOW ? [packet.isFull] : []))

test('if too many separate messages are not done, members get no new ones and learn it, until a quarter of them is done', () => {
  const bench = new GroupBench()
  bench.silentMs = 0
  bench.join(1, 'g', { messages: 0xffff_ffff, bytes: 0xffff_ffff })
  const left = []
  for (let at = 0; at < 2 * GROUP_OPEN_RANGES_MAX; at += PER_BATCH) {
    bench.publishFrom(
      'jobs/a',
      Array.from({ length: PER_BATCH }, () => 'm'),
    )
    const handed = bench.takeHanded(1)
    left.push(...handed.filter(({ offset }) => offset % 2 === 0))
    bench.settle(
      1,
      handed.filter(({ offset }) => offset % 2 === 1),
    )
  }
  const isFull = () => bench.engine.listing.group('g')!.isWindowFull
  bench.publishFrom('jobs/a', ['new'])
  expect([reported(bench, 1), isFull()]).toEqual([[true], true])
  // A member that joins now learns it, too.
  bench.join(2, 'g', { settings: {}, messages: 0 })
  expect(reported(bench, 2)).toEqual([true])

  // An end that frees a place is stored at once, also if its worker does not wait for that.
  const { dispatchId, offset } = left.pop()!
  const end = { outcome: 'done' as const, messages: [dispatchId, offset, offset + 1], delayMs: null, reason: null }
  bench.packet(1, { type: PacketType.SETTLE, requestId: bench.requestId(), subscriptionId: 1, ...end, canWait: true })
  bench.commitAll()
  expect(bench.takeSettled(1)).toHaveLength(1)

  const some = Math.floor(GROUP_OPEN_RANGES_MAX / 5)
  bench.settle(1, left.slice(0, some))
  expect([reported(bench, 1), isFull()]).toEqual([[], true])
  bench.settle(1, left.slice(some, 2 * some))
  const packets = bench.take(1)
  expect(packets).toContainEqual(expect.objectContaining({ type: PacketType.WINDOW, isFull: false }))
  expect(packets.filter(({ type }) => type === PacketType.DISPATCH)).toHaveLength(1)
  expect([reported(bench, 2), isFull()]).toEqual([[false], false])
})
