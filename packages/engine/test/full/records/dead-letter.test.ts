import { ATOMIC_UNIT_BYTES_MAX, DEFLATE_FEATURE } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GroupBench, working } from '../../support/group-bench.js'

test('as many messages as a client puts into one packet can become dead letters, however long their errors are', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { messages: 10_000 })
  const values = Array.from({ length: 8192 }, (_, i) => `${i}`)
  bench.publishFrom('jobs/a', ['first'])
  bench.publishFrom('jobs/a', values, { keys: values })
  bench.settle(1, bench.takeHanded(1), 'dead', { reason: 'ö'.repeat(1024) })
  expect(bench.stored('dead/g').map(({ text }) => text)).toEqual(['first', ...values])
  expect(bench.engine.listing.group('g')).toMatchObject({ dead: 8193, waiting: 0 })
})

test("groups that refuse each other's dead letters stop at some point, and each can deliver them again", () => {
  const bench = new GroupBench()
  const groups = ['a', 'b', 'c', 'd']
  for (const [id, group] of groups.entries()) bench.join(id + 1, group, { settings: { filters: ['#'] } })
  bench.publishFrom('jobs/a', ['m'])
  let deliveries = 0
  for (let round = 0; round < 10; round++)
    for (const id of groups.keys()) {
      const handed = bench.takeHanded(id + 1)
      deliveries += handed.length
      if (handed.length > 0) bench.sendSettle(id + 1, handed, 'dead')
      bench.commitAll()
    }
  // Each message is delivered, and so are the dead letters of the three other groups.
  expect(deliveries).toBe(4 * 4)
  expect(groups.map((group) => bench.stored(`dead/${group}`).length)).toEqual([1, 1, 1, 1])
  const { groups: commands } = bench.engine.commands
  const { listing } = bench.engine
  const dead = listing.deadOf('a', 0, 10).map(({ offset }) => offset)
  expect([dead.length, commands.redrive('a', dead, bench.nowMs)]).toEqual([4, 4])
  bench.commitAll()
  expect(bench.takeHanded(1)).toHaveLength(4)
})

test('a dead letter that is published to another topic with all its headers is a normal message there', () => {
  const bench = working(['m'], {}, { headers: { 'dead-group': 'g' } })
  bench.settle(1, bench.takeHanded(1), 'dead')
  expect(bench.stored('dead/g')).toHaveLength(1)
})

test('a message that is too large for an atomic unit can become a dead letter, also together with others', () => {
  const messageBytesMax = 2 * ATOMIC_UNIT_BYTES_MAX
  const bench = new GroupBench({ messageBytesMax })
  bench.join(1, 'g', { bytes: messageBytesMax })
  bench.connect(2, 'publisher', { features: [DEFLATE_FEATURE] })
  bench.sendPublish(2, 'jobs/a', ['small'], { keys: ['k'] })
  bench.publish(2, 'jobs/a', ['x'.repeat(ATOMIC_UNIT_BYTES_MAX)], { isCompressed: true })
  bench.settle(1, bench.takeHanded(1), 'dead')
  expect(bench.stored('dead/g').map(({ text }) => text.length)).toEqual([5, ATOMIC_UNIT_BYTES_MAX])
})
