import { expect, test } from 'vitest'
import { unappliedIn, withoutAuthor } from '../../../src/state/groups/setting-authors.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const ownSettings = { maxAttempts: 1, inWorkMax: 2, ackTimeoutMs: 3_000 }

function settingsAfterReturn(bench: QueueBench) {
  bench.work(1, { settings: {}, claims: [], ownSettings }, QUEUE)
  return bench.state.groups.get(QUEUE)!.settings
}

test.each([false, true])('a queue that is made again gets the settings of its worker; a job is first: %s', (hasJob) => {
  const bench = new QueueBench()
  if (hasJob) bench.add(queueJob(1))
  bench.snapshot()
  bench.crash()
  expect(settingsAfterReturn(bench)).toMatchObject(ownSettings)
})

test('a worker that returns changes nothing that another worker or an operator has set', () => {
  const bench = new QueueBench()
  bench.work(2, { settings: { maxAttempts: 10 } }, QUEUE)
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { inWorkMax: 0 }, undefined, nowMs))
  bench.crash()
  const settings = settingsAfterReturn(bench)
  expect(settings).toMatchObject({ maxAttempts: 10, inWorkMax: 0, ackTimeoutMs: 3_000 })
  expect(withoutAuthor({ settings, isPaused: false }, ownSettings), 'a queue of an older broker').toEqual({})
})

test('a setting of a wrong shape is not in force', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1))
  const named = { group: QUEUE, settings: { tenants: 5 as never } }
  expect(unappliedIn(bench.state.groups, [named, null, named])).toEqual([{ group: QUEUE, names: ['tenants'] }])
})
