import { describe, expect, test } from 'vitest'
import type { NewJob, Outcome, Settings } from '../../../src/testing/calls.js'
import { EngineQueue } from '../../queue-model/engine-queue.js'
import { programOf } from '../../queue-model/steps.js'

const DONE: Outcome = { is: 'done', result: null }
const FAIL: Outcome = { is: 'retry', error: 'no', delayMs: 0 }

/** A job, and how often it suspends; by default never. With `outcome`, each attempt ends in that way. */
type Plan = Omit<NewJob, 'id'> & { readonly steps?: number; readonly outcome?: Outcome }

const LOOP: Plan = { steps: Number.POSITIVE_INFINITY }
const times = (length: number, plan: Plan = {}): Plan[] => Array.from({ length }, () => plan)

/** A queue with the jobs 1, 2, ... Each start has a new worker with one slot, and a child ends at once. */
function queueWith(settings: Partial<Settings>, ...first: Plan[]) {
  const queue = new EngineQueue(programOf({ maxAttempts: 999, ...settings }, []).settings, { groupMessagesPerTurn: 4 })
  const plans: Plan[] = []
  const underWay = new Set<number>()
  let [child, mostUnderWay] = [10_000, 0]
  const add = (...more: Plan[]) => {
    queue.add(more.map(({ steps: _, outcome: __, ...job }, i) => ({ ...job, id: plans.length + i + 1 })))
    plans.push(...more)
  }
  const start = (kinds?: string[], isChildDone = true) => {
    queue.bench.pass(10)
    queue.startWorker(kinds)
    queue.rest()
    const { id } = queue.begin()!
    const { steps = 0, outcome = DONE } = plans[id - 1]!
    plans[id - 1] = { outcome, steps: steps - 1 }
    mostUnderWay = Math.max(mostUnderWay, underWay.add(id).size)
    if (steps > 0) {
      const children = [{ id: ++child, delayMs: 3_600_000 }]
      queue.suspend(id, { children, after: [child], onChildFailure: undefined, checkpoint: undefined })
      if (isChildDone) queue.complete(child, null)
    } else {
      queue.settle(id, outcome)
      underWay.delete(id)
    }
    queue.rest()
    return id
  }
  const run = (length: number, kinds?: string[]) => Array.from({ length }, () => start(kinds))
  add(...first)
  return { queue, add, start, run, underWay, most: () => mostUnderWay }
}

describe.each<Partial<Settings>>([{}, { tenants: { inWorkMax: 1 } }])('with %j', (settings) => {
  test('a job keeps its place for 32 steps, and then takes one step for each new job', () => {
    const { run } = queueWith(settings, LOOP, ...times(5))
    expect(run(33)).toEqual(times(33).map(() => 1))
    expect(run(9)).toEqual([2, 1, 3, 1, 4, 1, 5, 1, 6])
  })

  test('looping jobs take turns, with each other and with new jobs', () => {
    const { run, add } = queueWith(settings, ...times(3, LOOP))
    run(120)
    expect(run(6).sort()).toEqual([1, 1, 2, 2, 3, 3])
    add(...times(20))
    run(4)
    const starts = run(12)
    expect(starts.filter((id) => id <= 3).sort()).toEqual([1, 1, 2, 2, 3, 3])
  })

  test('a job of 32 steps keeps its place beside a looping one', () => {
    const { run } = queueWith(settings, LOOP, { steps: 32 }, {})
    const starts = run(120)
    expect(starts.slice(0, starts.indexOf(3)).filter((id) => id === 2)).toHaveLength(33)
  })

  test('a job that fails for ever does not count as a new one', () => {
    expect(queueWith(settings, { outcome: FAIL }, LOOP, {}).run(100)).toContain(3)
  })

  test('a looping job goes on beside more jobs that fail for ever than leave the back at once', () => {
    const { run } = queueWith(settings, LOOP, ...times(6, { outcome: FAIL }))
    run(120)
    expect(run(12)).toContain(1)
  })

  test('the new jobs of a worker that lacks the kind of a looping job do not count', () => {
    const { add, start } = queueWith(settings, { ...LOOP, kind: 'watch' }, { kind: 'mail' })
    const starts = times(34).map(() => {
      add({ kind: 'other' })
      start(['other'])
      return start(['watch', 'mail'])
    })
    expect(starts.indexOf(2)).toBe(33)
  })

  test('a new job of its own worker gives a looping job its place again', () => {
    const { run } = queueWith(settings, { ...LOOP, kind: 'watch' }, ...times(5, { kind: 'mail' }))
    expect(run(37, ['watch', 'mail']).slice(33)).toEqual([2, 1, 3, 1])
  })
})

test('a job is not looping, however long it is, while new jobs start between its steps', () => {
  const { queue, start, run } = queueWith({}, LOOP, ...times(9))
  for (const id of [2, 3, 4]) {
    expect(new Set([...run(20), start(undefined, false)])).toEqual(new Set([1]))
    expect(start()).toBe(id)
    queue.complete(10_000 + 21 * (id - 1), null)
    queue.rest()
  }
})

test('a looping job keeps its place if a new job has started while it was suspended', () => {
  const { queue, start, run } = queueWith({}, LOOP, ...times(3))
  run(34)
  expect([start(undefined, false), start()]).toEqual([1, 3])
  queue.complete(10_034, null)
  expect(run(2)).toEqual([1, 4])
})

test('a looping job that has left the back does not use up the turn of another', () => {
  const { start, run, add } = queueWith({}, LOOP, LOOP)
  run(71)
  const blocked = start(undefined, false)
  run(1)
  add({}, {})
  expect(run(3)).toEqual([3, 3 - blocked, 4])
})

test.for([undefined, 'other'])('the end of a job changes nothing for the others; its kind: %s', (kind) => {
  const { queue, run, add } = queueWith({}, { ...LOOP, ...(kind && { kind }) }, LOOP, LOOP)
  const counts = [0, 0, 0, 0]
  while (counts[3]! < 20) counts[run(1)[0]!]!++
  queue.cancel(1)
  add(...times(4))
  expect(run(18)).toEqual([...times(13).map(() => 3), 2, 4, 3, 5, 2])
})

test('a job may end after a new job has started since its last step', () => {
  const { queue, start, run } = queueWith({}, LOOP, {}, {})
  run(3)
  expect([start(undefined, false), start()]).toEqual([1, 2])
  queue.cancel(1)
  expect(start()).toBe(3)
})

test('the new jobs of another priority or tenant do not count', () => {
  const { add, run } = queueWith({ tenants: { inWorkMax: 0 } }, LOOP, {})
  const starts = times(40).flatMap(() => {
    add({ priority: 9 }, { tenant: 'b' })
    return run(3)
  })
  expect(starts).toContain(2)
})

test('each of many looping jobs holds up a later job by its own 33 steps, and by about one of each other', () => {
  const { run } = queueWith({}, ...times(6, LOOP), {})
  const starts = run(240)
  expect(starts).toContain(7)
  expect(starts.slice(0, starts.indexOf(7)).filter((id) => id === 1).length).toBeLessThanOrEqual(33 + 2 * 5)
})

test('a job that starts while a looping one waits does not let another count its steps anew', () => {
  const { queue, start, run, add } = queueWith({}, LOOP, LOOP, {})
  run(50)
  expect([start(undefined, false), start()]).toEqual([2, 3])
  queue.complete(10_051, null)
  add({})
  expect(run(24)).toContain(4)
})

test('a looping job does not wait for ever behind jobs that suspend without children', () => {
  const { queue, run, add } = queueWith({}, LOOP)
  run(34)
  add({}, {})
  const starts = times(8).map(() => {
    queue.startWorker()
    queue.rest()
    const { id } = queue.begin()!
    queue.suspend(id, { children: [], after: [], onChildFailure: undefined, checkpoint: undefined })
    queue.rest()
    return id
  })
  expect(starts.indexOf(1)).toBe(1)
})

test('in a backlog of jobs with 38 steps, few are under way, and they end in order', () => {
  const { start, underWay, most } = queueWith({}, ...times(50, { steps: 38 }))
  const ended: number[] = []
  while (ended.length < 8) {
    const id = start()
    if (!underWay.has(id)) ended.push(id)
  }
  expect(ended).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
  expect(most()).toBeLessThanOrEqual(38 - 32 + 1)
})

test('a new leader finds a looping job that was at the back, and counts its steps anew', () => {
  const { queue, run } = queueWith({}, LOOP, {})
  run(33)
  queue.crash()
  expect(run(34).indexOf(2)).toBe(33)
})

test('a dead job that is retried is no longer looping', () => {
  const { queue, run } = queueWith({}, LOOP, ...times(3))
  run(34)
  queue.startWorker()
  queue.rest()
  queue.settle(queue.begin()!.id, { is: 'dead', error: 'no' })
  queue.rest()
  queue.change('retry', 1)
  expect(new Set(run(30))).toEqual(new Set([1]))
})
