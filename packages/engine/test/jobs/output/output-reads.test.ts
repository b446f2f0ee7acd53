import { expect, test } from 'vitest'
import { newReader, OutputBench } from '../../support/output-bench.js'

test.for([
  ['retry', { delayMs: 60_000 }],
  ['returned', { delayMs: 60_000 }],
  ['returned', {}],
] as const)('complete resets a waiting reader to the checkpoint, after the outcome %s %o', ([outcome, how]) => {
  const [bench, reader] = [new OutputBench(), newReader()]
  const run = bench.start()
  bench.write(run, 0, ['saved'])
  bench.save(run, 'place')
  bench.write(run, 1, ['discarded'])
  bench.read(reader)
  bench.settle(run.member, [run.handed], outcome, how)
  bench.sendRead(reader)
  bench.complete(1)
  expect([bench.read(reader), bench.read(reader)]).toEqual([undefined, 'done'])
  expect(reader).toMatchObject({ chunks: ['saved'], resets: 1 })
})

test('complete causes no record of output for a job that has written nothing', () => {
  const bench = new OutputBench()
  bench.complete(1)
  expect(bench.status(1)).toBe('done')
  expect(bench.controlRecords().map(({ kind }) => kind)).not.toContain('jobsOutput')
})

test('an erasure learns which chunks are valid, so that it takes no other for a stray result', () => {
  const [bench, reader] = [new OutputBench(), newReader()]
  const run = bench.start()
  bench.write(run, 0, ['a'])
  bench.read(reader)
  const isKept = () => bench.engine.listing.keepsResult(Number(reader.cursor))
  expect(isKept()).toBe(true)
  bench.write(run, 1, [])
  expect(isKept()).toBe(false)
})
