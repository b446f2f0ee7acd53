import { decodeStep, encodeStep, FEATURE_LEVEL_STEPS, GomqError, JOB_STEPS_MAX, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { FlowBench } from '../../support/flow-bench.js'
import { idOf } from '../../support/job-bench.js'
import { newReader, OutputBench, stepOf } from '../../support/output-bench.js'

test('a resent step is stored once, and outlasts later deliveries and a snapshot', () => {
  const bench = new OutputBench()
  const run = bench.start()
  expect([bench.storeSteps(run, 0, ['a']), bench.storeSteps(run, 0, ['a', 'b'])]).toEqual(['stored', 'stored'])
  bench.leave(run.member)
  bench.storeSteps(bench.start(), 0, ['c'])
  bench.takeSnapshot()
  bench.crash()
  expect(bench.readSteps()).toEqual(['a', 'b', 'c'])
})

test('a delivery keeps the output of a step that has not committed yet', () => {
  const [bench, reader] = [new OutputBench(), newReader()]
  const run = bench.start()
  bench.credit(run.member, 1)
  bench.write(run, 0, ['of the step'])
  bench.sendSteps(run, 1, [stepOf('a')])
  bench.sendWrite(run, 2, ['behind it'])
  bench.sendSettle(run.member, [run.handed], 'returned')
  while (bench.reads.length > 0) bench.answerRead()
  bench.commitAll()
  bench.read(reader)
  expect(reader.chunks).toEqual(['of the step'])
})

test('a worker that has lost the job stores no step', () => {
  const bench = new OutputBench()
  const run = bench.start()
  bench.settle(run.member, [run.handed], 'returned')
  expect([bench.storeSteps(run, 0, ['a']), bench.readSteps()]).toEqual(['MESSAGE_REASSIGNED', []])
})

test('a cluster with an older broker refuses the read that precedes the first step', () => {
  let level = FEATURE_LEVEL_STEPS - 1
  const bench = new OutputBench({ readableLevel: () => ({ level, reason: 'b is old' }) })
  const run = bench.start()
  expect([bench.readSteps(), bench.storeSteps(run, 0, ['a'])]).toEqual(['UNSUPPORTED_FEATURE', 'UNSUPPORTED_FEATURE'])
  level++
  expect([bench.readSteps(), bench.state.featureLevel < level]).toEqual([[], true])
  expect([bench.storeSteps(run, 0, ['a']), bench.state.featureLevel]).toEqual(['stored', level])
})

test('a malformed record, a full disk and endless steps are refused', () => {
  const bench = new OutputBench()
  const run = bench.start()
  expect(bench.outcomeOf(run, bench.sendSteps(run, 0, [Uint8Array.of(1)]))).toBe('INVALID_ARGUMENT')
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  expect(bench.storeSteps(run, 0, ['a'])).toBe('DISK_FULL')
  bench.engine.handleDiskSpace(undefined)
  let count = 0
  while (bench.storeSteps(run, count, Array(1_000).fill('a')) === 'stored' && count < 10 * JOB_STEPS_MAX) count += 1_000
  expect(count).toBe(3 * JOB_STEPS_MAX)
})

test.for([1, 2, 3, 4, 5, 6])('a job that fails with its child names it, after a crash at commit %i', (commits) => {
  const bench = new FlowBench()
  bench.enqueue({ id: 1 }, { id: 2, queue: 'r' })
  bench.begin()
  bench.end(2, 'dead')
  bench.sendSuspend([{ id: 1, after: [2], onChildFailure: 'fail' }])
  for (let i = 0; i < commits; i++) {
    while (bench.wakes > 0) bench.wake()
    bench.commit(bench.log.length)
    while (bench.reads.length > 0) bench.answerRead()
  }
  bench.running.clear()
  bench.restart()
  bench.begin(2_000)
  expect(bench.get(1).job.error).toContain(`its child ${idOf(2)} is dead`)
})

test('only a worker of the job reads the results that an imported call has of its children', () => {
  const bench = new OutputBench()
  const run = bench.start()
  const results = [{ value: Uint8Array.of(7), code: null, error: null }]
  bench.outcomeOf(
    run,
    bench.sendSteps(run, 0, [encodeStep({ name: 'a', kind: 'call', startedMs: 1, children: [''], results })]),
  )
  const user = { secret: 's', roles: [], publish: [], subscribe: [], administer: [] }
  bench.changeUsers(
    { kind: 'addUser', user: { ...user, name: 'root', subscribe: ['#'], administer: ['#'] }, keepsAnonymous: true },
    { kind: 'addUser', user: { ...user, name: 'operator', administer: ['#'] } },
    { kind: 'addUser', user: { ...user, name: 'stranger' } },
  )
  const seen = ['root', 'operator', 'stranger'].map((name, i) => {
    bench.connectAs(name, 2 + i, name)
    const answer = bench.answerTo(bench.sendAsk(1, 'steps', {}, 2 + i), 2 + i)!
    return answer.type === PacketType.JOBRESP
      ? decodeStep(answer.output!.chunks[0]!).results.length
      : Object(answer).code
  })
  expect(seen).toEqual([1, 0, 'NOT_AUTHORIZED'])
})
