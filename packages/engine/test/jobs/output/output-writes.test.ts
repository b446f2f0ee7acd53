import { GomqError, JOBS_FULL_TEXT, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { newReader, OutputBench } from '../../support/output-bench.js'
import { queueJob } from '../../support/queue-bench.js'

test('a job that has output leaves the broker only when its rewind has committed', () => {
  const bench = new OutputBench()
  const run = bench.start()
  bench.write(run, 0, ['a'])
  bench.settle(run.member, [run.handed], 'returned')
  bench.credit(run.member, 1)
  while (bench.reads.length > 0) bench.answerRead()
  expect(bench.takeHanded(run.member)).toEqual([])
  bench.commitAll()
  expect(bench.takeHanded(run.member)).toHaveLength(1)
})

test('a worker whose output was discarded cannot finish the job under the next leader', () => {
  const bench = new OutputBench()
  const first = bench.start()
  bench.write(first, 0, ['a'])
  bench.crash()
  bench.leave(bench.start().member)
  bench.crash()
  bench.rejoin(first)
  bench.settle(first.member, [first.handed])
  expect(bench.status(1)).toBe('queued')
})

test('a gap and a full disk refuse a write, but not its repetition', () => {
  const bench = new OutputBench()
  const run = bench.start()
  expect([bench.write(run, 0, ['a']), bench.write(run, 2, ['c'])]).toEqual(['stored', 'OUT_OF_SEQUENCE'])
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  expect([bench.write(run, 0, ['a']), bench.write(run, 1, ['b'])]).toEqual(['stored', 'DISK_FULL'])
})

test('a long output survives a snapshot, and comes in pages', () => {
  const [bench, reader] = [new OutputBench(), newReader()]
  const run = bench.start()
  const chunks = Array.from({ length: 1200 }, (_, i) => `${i}`)
  for (const from of [0, 600]) bench.write(run, from, chunks.slice(from, from + 600))
  bench.takeSnapshot()
  bench.crash()
  bench.clean()
  bench.read(reader)
  expect(reader.chunks).toHaveLength(1000)
  bench.read(reader)
  expect(reader.chunks).toEqual(chunks)
})

test('a job that writes nothing causes no record of output', () => {
  const bench = new OutputBench()
  const { member, handed } = bench.start()
  bench.settle(member, [handed], 'retry')
  bench.start()
  expect(bench.controlRecords().map(({ kind }) => kind)).not.toContain('jobsOutput')
})

test.for([true, false])('output may overfill the table, and then waits only for a backlog: %s', (hasBacklog) => {
  const bench = new OutputBench({ budgetBytes: 800_000 })
  const run = bench.start()
  const fill = () => bench.engine.stats['memoryFill']!
  for (let n = 2; hasBacklog && fill() < 0.7; n += 20)
    bench.add(...Array.from({ length: 20 }, (_, i) => queueJob(n + i, { name: `${n + i}`.padEnd(200) })))
  let sequence = 0
  while (bench.write(run, sequence, Array(100).fill('a')) === 'stored') sequence += 100
  expect(fill()).toBeCloseTo(1.26, 1)
  const answer = bench.answerTo(bench.sendWrite(run, sequence, ['a']), run.member)
  expect(answer?.type === PacketType.ERROR && answer.message.startsWith(JOBS_FULL_TEXT)).toBe(hasBacklog)
  expect(answer).toMatchObject({ subcode: hasBacklog ? 'JOBS_FULL' : 'OUTPUT_LIMIT' })
})

test('each write of a list is stored or refused by itself, and is confirmed only after its commit', () => {
  const [bench, reader] = [new OutputBench(), newReader()]
  const run = bench.start()
  const ids = bench.sendWrites(run, [
    [0, ['a']],
    [5, ['gap']],
    [0, ['no job'], 2],
    [1, ['b']],
  ])
  expect(ids.filter((id) => bench.hasWritten(run.member, id))).toEqual([])
  expect(ids.map((id) => bench.outcomeOf(run, id))).toEqual(['stored', 'OUT_OF_SEQUENCE', 'NO_SUCH_JOB', 'stored'])
  bench.read(reader)
  expect(reader.chunks).toEqual(['a', 'b'])
})

test.for([true, false])('a write without the right is refused, and reaches the audit; in a list: %s', (listsWrites) => {
  const bench = Object.assign(new OutputBench(), { listsWrites })
  const { handed } = bench.start()
  const user = { secret: 's', roles: [], publish: [], subscribe: [], administer: [] }
  bench.changeUsers(
    { kind: 'addUser', user: { ...user, name: 'root', administer: ['#'] } },
    { kind: 'addUser', user: { ...user, name: 'ann' } },
  )
  bench.connectAs('ann', 2, 'ann')
  expect(bench.write({ member: 2, handed }, 0, ['a'])).toBe('NOT_AUTHORIZED')
  expect(bench.auditedRefusals).toMatchObject([
    { request: { type: PacketType.QUEUEREQ, action: 'write' }, code: 'NOT_AUTHORIZED' },
  ])
})
