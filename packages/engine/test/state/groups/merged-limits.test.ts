import { PacketType, REDRIVE_LABEL, redrivePolicyOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { GroupChange } from '../../../src/groups/operating/group-commands.js'
import { mergedLimitsOf } from '../../../src/state/groups/merged-limits.js'
import { QUEUE, QueueBench } from '../../support/queue-bench.js'

const BY_SQS = { labels: { 'sqs:CreatedTimestamp': '1' }, maxAttempts: 1000 }
const BOTH = ['maxAttempts', 'maxReceiveCount']
const NO_POLICY = { labels: { [REDRIVE_LABEL]: null } }
const policy = (maxReceiveCount: number) => ({
  labels: { [REDRIVE_LABEL]: JSON.stringify({ deadLetterTargetArn: 'arn:aws:sqs:::dead', maxReceiveCount }) },
})

function queueWith(first: GroupChange) {
  const bench = new QueueBench()
  const group = () => bench.state.groups.get(QUEUE)!
  const set = (change: GroupChange) => bench.command(({ groups }, nowMs) => groups.put(QUEUE, change, undefined, nowMs))
  set({ ...first, isImplicit: true })
  return {
    bench,
    set,
    work: (maxAttempts: number) => bench.work(1, { settings: { maxAttempts } }, QUEUE),
    /** Leaves the queue as release 0.8.0 does, with one value for both limits, or as 0.7.0 does, with two. */
    merge(limit: number, maxAttempts = limit) {
      const { settings, history } = group()
      const { mergedLimits: _, ...older } = history!
      const labels = { ...settings.labels, ...policy(limit).labels }
      Object.assign(group(), { settings: { ...settings, labels, maxAttempts }, history: older })
      bench.takeSnapshot()
      bench.crash()
    },
    /** `maxAttempts`, `maxReceiveCount` and the merged limits, as the next leader finds them. */
    stored() {
      bench.crash()
      const { maxAttempts, labels } = group().settings
      return [maxAttempts, redrivePolicyOf(QUEUE, labels)?.maxReceiveCount, mergedLimitsOf(QUEUE, group())]
    },
  }
}

test('limits that were given as equal are not merged, and need no new feature level', () => {
  const { bench, set, work, stored } = queueWith(BY_SQS)
  const level = bench.state.featureLevel
  set(policy(3))
  work(3)
  expect(stored()).toEqual([3, 3, []])
  set(policy(20))
  expect(stored()).toEqual([3, 20, []])
  expect(bench.state.featureLevel).toBe(level)
})

test('a worker is told the lower limit when the policy changes', () => {
  const { bench, set, work } = queueWith(BY_SQS)
  work(5)
  for (const [count, maxAttempts] of [
    [3, 3],
    [7, 5],
  ] as const) {
    set(policy(count))
    expect(bench.take(1).findLast(({ type }) => type === PacketType.JOINED)).toMatchObject({
      settings: { maxAttempts },
    })
  }
})

test.each([
  ['a default that is too low', {}, {}, 11, 1000],
  ['a default that suffices', {}, {}, 10, 10],
  ["a producer's value", { maxAttempts: 2 }, {}, 11, 2],
  ["an operator's value", {}, { maxAttempts: 10 }, 11, 10],
])('a policy lifts only a default that would cut it short: %s', (_, first, later, count, maxAttempts) => {
  const { set, stored } = queueWith(first)
  set(later)
  set(policy(count))
  expect(stored()).toEqual([maxAttempts, count, []])
})

test('the different limits of a queue of release 0.7.0 are not merged', () => {
  const { work, merge, stored } = queueWith(BY_SQS)
  work(5)
  merge(3, 5)
  expect(stored()).toEqual([5, 3, []])
})

describe('a queue of release 0.8.0', () => {
  test.each([
    ['raised', policy(20), [1000, 20, []]],
    ['raised with maxAttempts', { ...policy(20), maxAttempts: 4 }, [4, 20, []]],
    ['removed', NO_POLICY, [1000, undefined, []]],
  ])('that only SQS has used keeps its limits until its policy is %s', (_, change, after) => {
    const { set, merge, stored } = queueWith(BY_SQS)
    merge(3)
    set({ inWorkMax: 1 })
    expect(stored()).toEqual([3, 3, ['maxAttempts']])
    set(change)
    expect(stored()).toEqual(after)
  })

  test('from Node.js keeps maxAttempts when its policy is removed', () => {
    const { set, merge, stored } = queueWith({})
    merge(3)
    expect(stored()).toEqual([3, 3, BOTH])
    set(NO_POLICY)
    expect(stored()).toEqual([3, undefined, []])
  })

  test('gets back the maxAttempts of its workers with the next policy', () => {
    const { set, work, merge, stored } = queueWith(BY_SQS)
    work(5)
    merge(3)
    set(policy(20))
    expect(stored()).toEqual([5, 20, []])
  })

  test('does not get back a maxAttempts of its workers that an operator has replaced', () => {
    const { set, work, merge, stored } = queueWith(BY_SQS)
    work(5)
    set({ maxAttempts: 30 })
    merge(30)
    set(policy(20))
    expect(stored()).toEqual([1000, 20, []])
  })

  test('gets no pin that the operator has not named', () => {
    const { bench, set, merge } = queueWith(BY_SQS)
    merge(3)
    set({ ...policy(20), inWorkMax: 1, pin: true })
    expect(bench.state.groups.get(QUEUE)!.history!.pins).toMatchObject([{ setting: 'inWorkMax' }])
  })

  test('keeps its policy when a later pin is removed', () => {
    const { set, work, merge, stored } = queueWith({})
    merge(3)
    work(7)
    set({ maxAttempts: 2, pin: true })
    set({ unpin: ['maxAttempts'] })
    expect(stored()).toEqual([7, 3, ['maxReceiveCount']])
  })

  test.each([5, 7])('still waits for its maxReceiveCount after a worker has given maxAttempts %i', (maxAttempts) => {
    const { work, merge, stored } = queueWith(BY_SQS)
    work(5)
    merge(5)
    work(maxAttempts)
    expect(stored()).toEqual([maxAttempts, 5, ['maxReceiveCount']])
  })

  test("keeps an operator's maxAttempts when CreateQueue restores the policy", () => {
    const { set, merge, stored } = queueWith(BY_SQS)
    set({ maxAttempts: 2 })
    merge(2)
    set({ ...policy(5), isImplicit: true })
    expect(stored()).toEqual([2, 5, []])
  })

  test.each([false, true])('has its policy again after a pin; CreateQueue has restored it: %s', (isRestored) => {
    const { set, merge, stored } = queueWith(BY_SQS)
    merge(5)
    set({ maxAttempts: 2, pin: true })
    expect(stored()).toEqual([2, 5, ['maxAttempts']])
    merge(2)
    if (isRestored) set({ ...policy(5), isImplicit: true })
    set({ unpin: ['maxAttempts'] })
    expect(stored()).toEqual([5, 5, isRestored ? ['maxAttempts'] : BOTH])
  })
})

test('removing a pin leaves a policy of the same count alone', () => {
  const { set, stored } = queueWith(BY_SQS)
  set(policy(2))
  set({ maxAttempts: 2, pin: true })
  set({ unpin: ['maxAttempts'] })
  expect(stored()).toEqual([1000, 2, []])
})
