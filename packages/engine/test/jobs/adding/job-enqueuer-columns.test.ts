import { columnOf, type JobColumns, jobTopicOf, tenantLevelOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { numberOf, textOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const settings = { tenants: { by: { topicLevel: tenantLevelOf(QUEUE) } } }

test('a worker gets jobs that differ in one dispatch', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: {} }, QUEUE)
  const traits = [{ kind: 'a' }, { kind: 'a' }, {}, { kind: 'a' }]
  bench.addMixed(0, traits)
  const handed = bench.takeHanded(1)
  expect(handed.map(({ topic }) => topic)).toEqual(traits.map((each) => jobTopicOf(QUEUE, each)))
  expect(new Set(handed.map(({ dispatchId }) => dispatchId)).size).toBe(1)
  bench.settle(1, handed)
  expect(bench.state.jobs.openCount).toBe(0)
})

test.each<Partial<JobColumns>>([
  { topics: columnOf(['$queues/q/$0', '$queues/other/$0']) },
  { topics: columnOf(['$queues/q/$0', '$queues/q/$1']) },
  { topics: columnOf(['$queues/q/$0', '$queues/q/$0///0']) },
  { keepMs: columnOf([0, 1]) },
  { delays: columnOf([1, 9e11]) },
])('the column %j is refused', (columns) => {
  const bench = new QueueBench()
  expect(textOf(bench.addMixed(0, [{}, {}], columns))).toBe('INVALID_ARGUMENT')
})

test('rows share their kind, however many kinds there are', () => {
  const bench = new QueueBench()
  bench.addMixed(
    0,
    Array.from({ length: 1100 }, (_, i) => ({ tenant: `t${i}` })),
  )
  bench.add(queueJob(5000, {}, { tenant: 't0' }))
  expect(new Set(Array.from(bench.state.jobs.values(), ({ attributes }) => attributes)).size).toBe(1100)
})

test.each(['b', undefined])(
  'a new leader finds the backlog of tenant %s in a batch with a forgotten job of another',
  (tenant) => {
    const bench = new QueueBench({ groupReturnMs: 2_000 })
    bench.work(1, { settings }, QUEUE)
    const pause = (isPaused: boolean) =>
      bench.command(({ groups }, nowMs) => groups.tenants.set(QUEUE, tenant ?? '', { isPaused }, nowMs, () => {}))
    const backlogs = () => Array.from(bench.state.backlogs.of(QUEUE)!.table.values(), ({ count }) => count)
    pause(true)
    bench.addMixed(0, [{ tenant }, { tenant: 'a' }, { tenant }, { tenant }])
    const claims = bench.takeHanded(1)
    expect(claims.map(numberOf)).toEqual([1])
    bench.settle(1, claims)
    bench.change('remove', 1)
    expect(bench.status(1)).toBe('NO_SUCH_JOB')
    bench.crash()
    bench.work(1, { settings, claims, messages: 1 }, QUEUE)
    bench.pass(3000)
    expect(backlogs()).toEqual([3])
    pause(false)
    const handed = bench.takeHanded(1)
    bench.settle(1, handed)
    expect([handed.map(numberOf), backlogs()]).toEqual([[0], [2]])
  },
)

test.each([false, true])('a key holds over the backlogs of all tenants, with a new leader: %s', (crashes) => {
  const bench = new QueueBench({ backlogLimits: { groupCrowdedRanges: 1 } })
  bench.work(1, { settings }, QUEUE)
  for (const [i, tenant] of [...'aabab'].entries()) bench.add(queueJob(i, { keys: ['k/1'] }, { tenant }))
  bench.pass(1000)
  const names = Array.from(bench.state.backlogs.of(QUEUE)!.table.values(), ({ name }) => name)
  expect(names, 'as 0.5.0 names them').toEqual(['a/tk/1', 'b/tk/1'])
  let handed = bench.takeHanded(1)
  if (crashes) {
    bench.crash()
    bench.work(1, { settings, claims: handed }, QUEUE)
    bench.pass(3000)
  }
  for (let number = 0; number < 5; number++) {
    handed.push(...bench.takeHanded(1))
    expect(handed.map(numberOf)).toEqual([number])
    bench.settle(1, handed)
    handed = []
  }
})
