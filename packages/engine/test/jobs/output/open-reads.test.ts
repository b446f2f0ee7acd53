import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { OUTPUT_PAGE_BYTES } from '../../../src/limits.js'
import { CALLER, textOf } from '../../support/job-bench.js'
import { newReader, OutputBench } from '../../support/output-bench.js'
import { queueJob } from '../../support/queue-bench.js'

/** A running job, and a request for its output that is open. */
function reading(creditBytes?: number | null, init?: ConstructorParameters<typeof OutputBench>[0]) {
  const [bench, reader] = [new OutputBench(init), newReader(creditBytes)]
  const run = bench.start()
  const id = bench.sendRead(reader)
  const pushed = () => bench.takePushed(id).map(({ chunks }) => chunks.length)
  return { bench, reader, run, id, pushed }
}

test('an open request gets the chunks of each commit, none before it, and then the end of the job', () => {
  const { bench, run, id, pushed } = reading()
  bench.write(run, 0, ['a'])
  bench.sendWrite(run, 1, ['b', 'c'])
  expect(pushed()).toEqual([1])
  expect([bench.answerTo(id), pushed()]).toEqual([undefined, [2]])
  bench.settle(run.member, [run.handed])
  expect(textOf(bench.answerTo(id))).toBe('done')
})

test('a request without credit ends with its first page, as in release 0.10.0', () => {
  const { bench, run, id, pushed } = reading(null)
  bench.write(run, 0, ['a'])
  expect([bench.answerTo(id), pushed()]).toMatchObject([{ output: { offsets: [expect.any(Number)] } }, []])
})

test.for([
  [1_000, 100],
  [2 ** 32 - 1, OUTPUT_PAGE_BYTES / 10],
] as const)('a reader that takes nothing gets its credit and one page; credit %d', ([creditBytes, chunkBytes]) => {
  const { bench, run, id, pushed } = reading(creditBytes)
  for (let sequence = 0; sequence < 20; sequence++) bench.write(run, sequence, ['x'.repeat(chunkBytes)])
  expect(pushed()).toHaveLength(Math.floor(Math.min(creditBytes, OUTPUT_PAGE_BYTES) / (Math.floor(chunkBytes) + 64)))
  expect(bench.answerTo(id)).toMatchObject({ output: { isReset: false, offsets: [expect.any(Number)] } })
})

test('a reader that is more than a page behind gets no pushed page, so the end of the job hides no chunk', () => {
  const [bench, reader] = [new OutputBench(), newReader(OUTPUT_PAGE_BYTES)]
  const run = bench.start()
  for (const sequence of [0, 600]) bench.write(run, sequence, Array(600).fill('a'))
  bench.settle(run.member, [run.handed])
  expect([bench.read(reader), bench.read(reader), reader.chunks.length]).toEqual([undefined, 'done', 1200])
})

test('a user who loses the right gets no further chunk', () => {
  const bench = new OutputBench()
  const run = bench.start()
  const user = { secret: 's', roles: [], publish: ['#'], subscribe: ['#'], administer: ['#'] }
  bench.changeUsers(
    { kind: 'addUser', user: { ...user, name: 'root' }, keepsAnonymous: true },
    { kind: 'addUser', user: { ...user, name: 'ann' } },
  )
  bench.connectAs('ann', 2, 'ann')
  const id = bench.sendAsk(1, 'output', { waitMs: 60_000, creditBytes: 1_000 }, 2)
  bench.write(run, 0, ['a'])
  expect(bench.takePushed(id, 2)).toHaveLength(1)
  bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: [], subscribe: [], administer: [] } })
  expect(bench.write(run, 1, ['b'])).toBe('stored')
  expect([bench.takePushed(id, 2), textOf(bench.answerTo(id, 2))]).toEqual([[], 'NOT_AUTHORIZED'])
})

test.for(['withdraws', 'disconnects'])('a reader that %s frees its wait at once, and gets nothing more', (how) => {
  const { bench, reader, run, id, pushed } = reading(1_000, { jobWaitsMax: 1 })
  bench.connect(2, 'other')
  const otherWait = () => textOf(bench.answerTo(bench.sendAsk(1, 'result', { waitMs: 1_000 }, 2), 2))
  // Request ids belong to their connection.
  bench.packet(2, { type: PacketType.WITHDRAW, requestId: id })
  expect(otherWait()).toBe('LIMIT_EXCEEDED')
  if (how === 'withdraws') bench.withdraw(reader)
  else bench.cut(CALLER)
  expect(otherWait()).toBeUndefined()
  bench.write(run, 0, ['a'])
  bench.pass(60_000)
  expect([pushed(), bench.answerTo(id)]).toEqual([[], undefined])
})

test('a request that is withdrawn while its job is being added never begins to wait', () => {
  const bench = new OutputBench({ jobWaitsMax: 1 })
  bench.sendAdd([queueJob(2)])
  const requestId = bench.sendAsk(2, 'output', { waitMs: 60_000, creditBytes: 1_000 })
  bench.packet(CALLER, { type: PacketType.WITHDRAW, requestId })
  bench.commitAll()
  expect(bench.answerTo(bench.sendAsk(1, 'result', { waitMs: 1_000 }))).toBeUndefined()
})
