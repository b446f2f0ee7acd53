import { expect, test } from 'vitest'
import { newReader, OutputBench } from '../support/output-bench.js'

const LOSS_END = 2 ** 40

/** A worker has written `kept` before the backup, and one chunk after it. The broker is restored. */
function restored(kept: readonly string[]) {
  const bench = new OutputBench()
  const run = bench.start()
  if (kept.length > 0) bench.write(run, 0, kept)
  const backupEnd = bench.logEnd
  bench.write(run, kept.length, ['lost'])
  bench.restore(backupEnd, LOSS_END)
  return { bench, run }
}

test.for([
  ['a worker that tells nothing', ['kept'], undefined],
  ['a worker whose first chunk is lost', [], 1],
] as const)('after a restore, %s can neither save nor finish', ([, kept, written]) => {
  const { bench, run } = restored(kept)
  bench.rejoin(run, written)
  expect(bench.save(run, 'place')).toBe('MESSAGE_REASSIGNED')
  bench.settle(run.member, [run.handed])
  expect(bench.status(1)).not.toBe('done')

  const [next, reader] = [bench.start(), newReader()]
  bench.write(next, 0, ['whole'])
  bench.crash()
  bench.rejoin(next, 1)
  bench.settle(next.member, [next.handed])
  expect([bench.read(reader), bench.read(reader), reader.chunks]).toEqual([undefined, 'done', ['whole']])
})

test('a job without output runs through a restore', () => {
  const bench = new OutputBench()
  const run = bench.start()
  bench.restore(bench.logEnd, LOSS_END)
  bench.rejoin(run)
  bench.settle(run.member, [run.handed])
  expect(bench.status(1)).toBe('done')
})

test('a job with output runs through a skip of offsets that has lost nothing', () => {
  const bench = new OutputBench()
  const run = bench.start()
  bench.write(run, 0, ['a'])
  bench.restore(bench.logEnd, LOSS_END)
  Object.assign(bench.skipped[0]!, { isLossless: true })
  bench.crash()
  bench.rejoin(run, 1)
  bench.settle(run.member, [run.handed])
  expect(bench.status(1)).toBe('done')
})

test('a job whose output is empty runs through a restore', () => {
  const bench = new OutputBench()
  const first = bench.start()
  bench.write(first, 0, ['discarded'])
  bench.settle(first.member, [first.handed], 'returned')
  const run = bench.start()
  bench.restore(bench.logEnd, LOSS_END)
  bench.rejoin(run)
  bench.settle(run.member, [run.handed])
  expect(bench.status(1)).toBe('done')
})

test('an attempt that begins after a restore keeps its job over a later crash, even if it writes nothing', () => {
  const bench = new OutputBench()
  const first = bench.start()
  bench.write(first, 0, ['kept'])
  bench.save(first, 'place')
  bench.settle(first.member, [first.handed], 'returned')
  bench.leave(first.member)
  bench.restore(bench.logEnd, LOSS_END)
  const run = bench.start()
  bench.crash()
  bench.rejoin(run)
  bench.settle(run.member, [run.handed])
  expect(bench.status(1)).toBe('done')
})
