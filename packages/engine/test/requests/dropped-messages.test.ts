import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { READ_BYTES_MAX } from '../../src/limits.js'
import { EngineBench } from '../support/engine-bench.js'

/** The answer to a durable subscription that gives up the topic `b`, after `between` has run in its absence. */
function narrowed(between: (bench: EngineBench) => void): object {
  const bench = new EngineBench({ messageBytesMax: 2 * READ_BYTES_MAX })
  bench.connect(1, 'reader', { sessionExpirySec: 600 })
  bench.subscribe(1, 1, ['a', 'b'], { name: 'n' })
  bench.leave(1)
  between(bench)
  bench.connect(2, 'reader', { sessionExpirySec: 600 })
  bench.subscribe(2, 1, ['a'], { name: 'n' })
  const { dropped, mayDropMore } = bench.take(2).find((packet) => packet.type === PacketType.SUBACK)!
  return { dropped, mayDropMore }
}

test('an expired message does not count as dropped', () => {
  const answer = narrowed((bench) => {
    bench.publishFrom('b', ['old', 'old'], { ttlMs: 1_000 })
    bench.publishFrom('b', ['kept'])
    bench.pass(2_000)
  })
  expect(answer).toEqual({ dropped: 1 })
})

test('the count of a long backlog stops early, and says so', () => {
  const answer = narrowed((bench) => {
    for (let i = 0; i < 33; i++) bench.publishFrom('b', ['x'.repeat(READ_BYTES_MAX)])
  })
  expect(answer).toEqual({ dropped: 32, mayDropMore: true })
})
