import { baseOffsetOf, type Offset } from '@gomq/protocol'
import { describe, expect, test, vi } from 'vitest'
import { ConsumerGroups } from '../../src/groups/consumer-groups.js'
import { ACKED_CURSOR_OFFSETS, GROUPS_PASSING_PER_TURN } from '../../src/limits.js'
import { GroupBench } from '../support/group-bench.js'

/** A bench with a policy that removes finished jobs, and a group with one consumer. */
function queue(): GroupBench {
  const bench = new GroupBench()
  bench.putPolicy('jobs/#', { isAckedRemoved: true })
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], maxAttempts: 2, retry: { delaysMs: [60_000] } } })
  for (const value of ['a', 'b', 'c']) bench.publishFrom('jobs/a', [value])
  return bench
}

/** Runs a survey and returns the resulting floor of the policy for jobs. */
function floorOf(bench: GroupBench): number {
  bench.raise()
  return bench.engine.listing.policy('jobs/#')!.before
}

describe('a policy that removes what is acknowledged', () => {
  test('names the group without consumers because of which it keeps messages', () => {
    const bench = queue()
    const keptFor = () => bench.engine.listing.policies()[0]!.keptFor?.name
    expect(keptFor()).toBeUndefined()
    bench.sendLeave(1)
    floorOf(bench)
    expect(keptFor()).toBe('g')
    bench.join(2, 'g')
    expect(keptFor()).toBeUndefined()
    bench.settle(2, bench.takeHanded(2))
    bench.sendLeave(2)
    bench.publishFrom('other', ['x'])
    floorOf(bench)
    expect(keptFor(), 'nothing is left to do').toBeUndefined()
  })

  test('removes the messages that a group has finished, and no others', () => {
    const bench = queue()
    const [a, b, c] = bench.takeHanded(1)
    expect(floorOf(bench)).toBeLessThanOrEqual(a!.offset)
    bench.settle(1, [a!, c!])
    expect(floorOf(bench)).toBe(b!.offset)
    bench.settle(1, [b!])
    expect(floorOf(bench)).toBeGreaterThan(c!.offset)
  })

  test('keeps the messages that a consumer has given back, until the next one has finished them', () => {
    const bench = queue()
    const [a, b, c] = bench.takeHanded(1)
    bench.settle(1, [a!])
    expect(floorOf(bench)).toBe(b!.offset)
    bench.sendLeave(1)
    bench.pass(1_000)
    expect(floorOf(bench)).toBe(b!.offset)
    bench.join(2, 'g')
    const again = bench.takeHanded(2)
    bench.pass(1_000)
    expect(floorOf(bench)).toBe(b!.offset)
    bench.settle(2, again)
    expect(floorOf(bench)).toBeGreaterThan(c!.offset)
  })

  test('keeps a message that waits for a retry or is dead, but not those after it', () => {
    const bench = queue()
    const [a, b, c] = bench.takeHanded(1)
    bench.sendSettle(1, [b!, c!])
    bench.settle(1, [a!], 'retry')
    expect(floorOf(bench)).toBeGreaterThan(c!.offset)
    bench.pass(61_000)
    const again = bench.takeHanded(1)
    expect(again).toMatchObject([{ text: 'a', attempt: 2 }])
    bench.settle(1, again, 'dead')
    bench.command(({ groups }, nowMs) => groups.redrive('g', [a!.offset], nowMs))
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'a', attempt: 1 }])
  })

  test('removes the messages around a waiting one, and that one when it is given up for good', () => {
    const bench = queue()
    for (let i = 0; i < 100; i++) bench.publishFrom('jobs/a', [`later ${i}`])
    const [a, ...others] = bench.takeHanded(1)
    bench.sendSettle(1, others)
    bench.settle(1, [a!], 'retry')
    const left = () => {
      bench.raise()
      bench.clean()
      return bench.stored('jobs/a').map(({ text }) => text)
    }
    expect(left()).toEqual(['a'])
    bench.pass(61_000)
    bench.settle(1, bench.takeHanded(1), 'dead')
    expect(left()).toEqual(['a'])
    expect(bench.engine.commands.groups.discard('g', [a!.offset], bench.nowMs)).toBe(1)
    bench.commitAll()
    expect(left()).toEqual([])
  })

  describe('ignores a group that had nothing to do for a long time,', () => {
    /** The first group has finished 30,000 messages. A second group consumes a topic that is rarely used. */
    const afterWork = (leave: (bench: GroupBench) => void) => {
      const bench = queue()
      bench.join(2, 'rare', { settings: { filters: ['jobs/rare'] } })
      leave(bench)
      for (let round = 0; round < 30; round++) {
        bench.credit(1, 1000)
        bench.publishFrom('jobs/a', Array<string>(1000).fill('x'))
        bench.settle(1, bench.takeHanded(1))
      }
      return bench
    }
    const restart = (bench: GroupBench) => {
      bench.crash()
      bench.join(1, 'g')
    }
    /**
     * The floor after three surveys: the first one looks up the groups' progress, the second one records it, and the
     * third one uses it.
     */
    const laterFloor = (bench: GroupBench) => Math.max(floorOf(bench), floorOf(bench), floorOf(bench))
    const rest = 10_010

    test.each<[string, (bench: GroupBench) => void]>([
      ['with a consumer', () => undefined],
      ['without one', (bench) => bench.sendLeave(2)],
      ['that nobody has joined since the broker started', restart],
    ])('%s', (_, leave) => {
      const bench = afterWork(leave)
      expect(laterFloor(bench)).toBeGreaterThan(bench.highWatermark - rest)
      bench.publishFrom('jobs/rare', ['rare'])
      const [rare] = bench.stored('jobs/rare')
      expect(laterFloor(bench)).toBeLessThanOrEqual(rare!.offset)
      bench.join(3, 'rare', { settings: {} })
      expect([...bench.takeHanded(2), ...bench.takeHanded(3)]).toMatchObject([{ text: 'rare' }])
    })

    test('also if its own messages have all expired', () => {
      const bench = afterWork((group) => {
        group.sendLeave(2)
        group.publishFrom('jobs/rare', ['rare'], { ttlMs: 1000 })
      })
      bench.nowMs += 2000
      expect(laterFloor(bench)).toBeGreaterThan(bench.highWatermark - rest)
    })
  })

  test('keeps only the topics of a group that is no longer used', () => {
    const bench = new GroupBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    bench.join(1, 'old', { settings: { filters: ['jobs/old'] } })
    bench.sendLeave(1)
    bench.join(2, 'new', { settings: { filters: ['jobs/new'] } })
    const work = () => {
      bench.publishFrom('jobs/old', ['kept'])
      for (let round = 0; round < 12; round++) {
        bench.credit(2, 1000)
        bench.publishFrom('jobs/new', Array<string>(1000).fill('x'))
        bench.settle(2, bench.takeHanded(2))
      }
      // The second survey sees that the group has made no progress since the first one.
      for (let i = 0; i < 3; i++) bench.raise()
    }
    work()
    expect(floorOf(bench)).toBe(bench.engine.listing.floorOf('jobs/new'))
    expect(bench.engine.listing.floorOf('jobs/new')).toBeGreaterThan(10_000)
    bench.crash()
    bench.clean()
    expect(bench.stored('jobs/old')).toHaveLength(1)
    expect(bench.stored('jobs/new').length).toBeLessThan(2000)
    bench.join(2, 'new')
    work()
    bench.clean()
    expect(bench.stored('jobs/new').length).toBeLessThan(2000)
    bench.join(3, 'old')
    const handed = bench.takeHanded(3)
    expect(handed).toMatchObject([{ text: 'kept' }, { text: 'kept' }])
    bench.settle(3, handed)
    for (let i = 0; i < 3; i++) bench.raise()
    expect(bench.engine.listing.floorOf('jobs/old')).toBeGreaterThan(20_000)
  })

  test('keeps the topics of such a group when the other groups are removed', () => {
    const bench = new GroupBench()
    bench.putPolicy('jobs/#', { isAckedRemoved: true })
    bench.join(1, 'old', { settings: { filters: ['jobs/old'] } })
    bench.sendLeave(1)
    bench.publishFrom('jobs/old', ['kept'])
    bench.join(2, 'new', { settings: { filters: ['jobs/new'] } })
    for (let round = 0; round < 12; round++) {
      bench.credit(2, 1000)
      bench.publishFrom('jobs/new', Array<string>(1000).fill('x'))
      bench.settle(2, bench.takeHanded(2))
    }
    for (let i = 0; i < 3; i++) bench.raise()
    expect(bench.engine.listing.floorOf('jobs/new')).toBeGreaterThan(10_000)
    bench.sendLeave(2)
    bench.command(({ groups }, nowMs) => groups.remove('new', nowMs))
    for (let i = 0; i < 3; i++) bench.raise()
    bench.clean()
    bench.join(3, 'old')
    expect(bench.takeHanded(3)).toMatchObject([{ text: 'kept' }])
  })

  test('waits for a group that is about to be moved back', () => {
    const bench = queue()
    const handed = bench.takeHanded(1)
    bench.settle(1, handed)
    bench.engine.commands.groups.seek('g', handed[1]!.offset as Offset, bench.nowMs)
    expect(floorOf(bench)).toBeLessThanOrEqual(handed[1]!.offset)
  })
})

test('a policy with keepAckedMs removes only jobs that are both finished and old, also after a restart', () => {
  const bench = queue()
  bench.putPolicy('jobs/#', { isAckedRemoved: true, keepAckedMs: 1000 })
  const [a, b, c] = bench.takeHanded(1)
  bench.settle(1, [a!, b!])
  bench.crash()
  bench.pass(3000)
  const floorWith = (agedBefore: number) => {
    const wanted = [{ filter: 'jobs/#', before: 0 as Offset, agedBefore: agedBefore as Offset }]
    bench.command(({ policies }, nowMs) => policies.handleSurvey(wanted, bench.engine.retentionRules().version, nowMs))
    return bench.engine.listing.floorOf('jobs/a')
  }
  expect([floorOf(bench), floorWith(b!.offset), floorWith(bench.logEnd)]).toEqual([0, b!.offset, c!.offset])
})

describe('a group without members', () => {
  /** The group has read the first of its two messages, which lives for a minute. */
  function waiting() {
    const bench = new GroupBench()
    bench.putPolicy('jobs/#', { maxAgeMs: 3_600_000 })
    bench.join(1, 'g')
    bench.leave(1)
    bench.publishFrom('jobs/a', ['first'], { ttlMs: 60_000 })
    bench.publishFrom('jobs/a', ['second'])
    const survey = () => {
      bench.engine.commands.policies.handleSurvey([], bench.engine.retentionRules().version, bench.nowMs)
      const filters = bench.reads.map(({ read }) => read.filters)
      bench.commitAll()
      return filters
    }
    expect(survey()).toEqual([['jobs/#']])
    const [first, second] = bench.stored('jobs/a').map(({ offset }) => offset as Offset)
    return { bench, survey, first: first!, second: second! }
  }

  test('does not read again while its first message waits', () => {
    const { bench, survey } = waiting()
    for (const topic of ['other', 'jobs/b']) bench.publishFrom(topic, ['x'])
    bench.pass(30_000)
    expect(survey()).toEqual([])
  })

  test.each<[string, (bench: GroupBench, offset: Offset) => void]>([
    ['has expired', (bench) => bench.pass(60_000)],
    ['is removed by a policy', (bench, offset) => bench.raise(['jobs/#', offset + 1])],
    [
      'is erased',
      (bench, offset) => bench.command(({ erasing }, nowMs) => erasing.erase([{ offset, topic: 'jobs/a' }], nowMs)),
    ],
    [
      'is compacted',
      (bench, offset) => {
        bench.putPolicy('jobs/#', { isCompacted: true })
        bench.clean((batch) => baseOffsetOf(batch) === offset)
      },
    ],
  ])('moves on when its first message %s', (_, remove) => {
    const { bench, survey, first, second } = waiting()
    remove(bench, first)
    survey()
    expect(bench.engine.listing.group('g')!.position).toBe(second)
  })
})

test('a survey reads for a few groups without members in each turn, and for all of them in the end', () => {
  const bench = new GroupBench()
  for (let id = 1; id <= 40; id++) {
    bench.join(id, `g${id}`, { settings: { filters: ['jobs/#'] } })
    bench.leave(id)
  }
  bench.publishFrom('jobs/a', ['x'])
  const { version } = bench.engine.retentionRules()
  bench.engine.commands.policies.handleSurvey([], version, bench.nowMs)
  expect(bench.reads).toHaveLength(GROUPS_PASSING_PER_TURN)
  bench.wake()
  expect(bench.reads).toHaveLength(2 * GROUPS_PASSING_PER_TURN)
  while (bench.wakes > 0) bench.wake()
  expect(bench.reads).toHaveLength(40)
})

test('a survey loads a few groups that are far behind in each turn, but none that is deleted meanwhile', () => {
  const bench = new GroupBench()
  for (let id = 1; id <= 40; id++) {
    bench.join(id, `g${id}`, { settings: { filters: ['jobs/#'], idleExpirySec: 0 } })
    bench.leave(id)
  }
  bench.publishFrom('other', Array(ACKED_CURSOR_OFFSETS + 100).fill('x'))
  bench.crash()
  using loads = vi.spyOn(ConsumerGroups.prototype, 'begin')
  bench.engine.commands.policies.handleSurvey([], bench.engine.retentionRules().version, bench.nowMs)
  expect(loads).toHaveBeenCalledTimes(GROUPS_PASSING_PER_TURN)
  bench.engine.commands.groups.remove('g40', bench.nowMs, () => undefined)
  bench.commit(bench.log.length)
  expect(bench.engine.listing.group('g40')).toBeUndefined()
  bench.commitAll()
  expect(loads.mock.calls.filter(([{ name }]) => name !== 'g40')).toHaveLength(39)
  bench.survey()
  expect(bench.engine.listing.group('g39')!.position).toBeGreaterThan(ACKED_CURSOR_OFFSETS)
})
