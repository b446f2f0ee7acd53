import { expect, test } from 'vitest'
import { READ_BYTES_MAX, SHORT_READS } from '../../src/limits.js'
import { EngineBench } from '../support/engine-bench.js'
import { EARLIEST } from '../support/overtaken.js'

test.each([
  [5_000, 0, SHORT_READS.bytesMax],
  [5_000, 1_000, READ_BYTES_MAX],
  [10_000, 0, READ_BYTES_MAX],
])('a replay of batches of %i bytes, %i ms after a publish, reads %i bytes at once', (bytes, quietMs, bytesMax) => {
  const bench = new EngineBench()
  for (let i = 0; i < 120; i++) bench.publishFrom('a', ['x'.repeat(bytes)])
  bench.pass(quietMs)
  bench.connect(1, null)
  bench.sendSubscribe(1, 1, ['a'], EARLIEST)
  bench.answerRead()
  expect(bench.reads.map(({ read }) => read.bytesMax)).toEqual([bytesMax])
})
