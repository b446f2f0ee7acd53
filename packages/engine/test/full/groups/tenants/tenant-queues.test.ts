import { type GroupSettingsPart, type Offset, PacketType, type TenantSettings } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GroupBench, type Handed, texts } from '../../../support/group-bench.js'

type Init = ConstructorParameters<typeof GroupBench>[0]

const TENANTS_MAX = 10_000

/** A tenth of the real limits, so that a test fills them quickly. */
const SMALL: Init = {
  backlogLimits: { groupOpenRangesMax: 10_000, groupCrowdedRanges: 7500, groupTenantsMax: TENANTS_MAX },
}

/** A group `g` with tenants by key, and one member on connection 1 that has `places` free. */
function withTenants(limits: Omit<TenantSettings, 'by'>, places: number, more: GroupSettingsPart = {}, init?: Init) {
  const bench = new GroupBench(init)
  const settings = { filters: ['jobs/#'], tenants: { by: 'key', ...limits }, ...more } as const
  bench.join(1, 'g', { settings, messages: places, member: 1 })
  return bench
}

/** Publishes messages whose text is their key, and so their tenant. */
function publish(bench: GroupBench, keys: readonly string[], topic = 'jobs/a'): void {
  for (let at = 0; at < keys.length; at += 1000)
    bench.publishFrom(topic, keys.slice(at, at + 1000), { keys: keys.slice(at, at + 1000) })
}

const many = (key: string, count: number) => Array<string>(count).fill(key)
/** `count` times all keys, so that no two messages of one key are neighbours. */
const mixed = (keys: readonly string[], count: number) => Array.from({ length: count }, () => keys).flat()

/** Frees places, and returns what the member gets for them. */
function take(bench: GroupBench, places = 0, connectionId = 1): Handed[] {
  if (places > 0) bench.credit(connectionId, places, 100_000_000)
  bench.commitAll()
  return bench.takeHanded(connectionId)
}

/** Finishes all messages that the member gets. @returns their number by tenant */
function drain(bench: GroupBench, connectionId = 1): Record<string, number> {
  const counts: Record<string, number> = {}
  for (
    let handed = take(bench, 1000, connectionId);
    handed.length > 0;
    handed = take(bench, handed.length, connectionId)
  ) {
    for (const { text } of handed) counts[text] = (counts[text] ?? 0) + 1
    bench.sendSettle(connectionId, handed)
  }
  return counts
}

const snapshotBytes = (bench: GroupBench) =>
  [...bench.engine.snapshotEntries()].reduce((sum, { length }) => sum + length, 0)

/** The times at which the member gets messages within `ms`, from now. It finishes each at once. */
function timesWithin(bench: GroupBench, ms: number, connectionId = 1): number[] {
  const times: number[] = []
  for (let atMs = 0; atMs <= ms; atMs += 50, bench.pass(50)) {
    const handed = take(bench, 0, connectionId)
    for (const _ of handed) times.push(atMs)
    if (handed.length > 0) bench.settle(connectionId, handed)
  }
  return times
}

describe('fair shares', () => {
  test.each([1, 10])('1. the next of %i workers that becomes free takes the job of the small tenant', (places) => {
    const bench = withTenants({}, places)
    publish(bench, many('large', 1000))
    const [first] = take(bench)
    publish(bench, ['small'])
    bench.settle(1, [first!])
    expect(texts(take(bench, 1))).toEqual(['small'])
  })

  test('2. a tenant at its limit at the front holds up nobody', () => {
    const bench = withTenants({ inWorkMax: 2 }, 10)
    publish(bench, [...many('large', 5000), 'a', 'b'])
    expect(texts(take(bench))).toEqual(['large', 'large', 'a', 'b'])
  })

  test.each([100, 100_000])('3, 6. beside %i waiting jobs, a new job is dispatched without a read', (count) => {
    const bench = withTenants({ inWorkMax: 1 }, 10)
    publish(bench, mixed(['large', 'huge'], count / 2))
    take(bench)
    bench.sendPublish(900, 'jobs/a', ['small'], { keys: ['small'] })
    bench.commit(bench.log.length)
    expect(texts(bench.takeHanded(1))).toEqual(['small'])
    expect(bench.reads).toEqual([])
  })

  test('4, 5. a stuck tenant between the messages of others fills no window, and costs no more as it grows', () => {
    const bench = withTenants({}, 0, {}, SMALL)
    bench.setTenant('stuck', { isPaused: true })
    const sizes = [1000, 11_000].map((count) => {
      publish(bench, mixed(['stuck', 'other'], count))
      expect(drain(bench)).toEqual({ other: count })
      return snapshotBytes(bench)
    })
    expect(sizes[1]! - sizes[0]!).toBeLessThan(100)
    expect(bench.engine.listing.group('g')).toMatchObject({ isWindowFull: false, reached: { queued: 12_000 } })
    bench.crash()
    bench.join(1, 'g', { settings: {}, member: 1, messages: 0 })
    bench.setTenant('stuck', { isPaused: false })
    expect(drain(bench)).toEqual({ stuck: 12_000 })
  })

  test('4. a stuck key of a group without tenants fills no window, and keeps its order', () => {
    const bench = new GroupBench(SMALL)
    bench.join(1, 'g', { settings: { filters: ['jobs/#'], orderBy: 'key' }, messages: 1 })
    publish(bench, ['stuck'])
    const [first] = take(bench)
    publish(
      bench,
      Array.from({ length: 22_000 }, (_, i) => (i % 2 === 0 ? 'stuck' : `k${i}`)),
    )
    expect(Object.keys(drain(bench))).toHaveLength(11_000)
    expect(bench.engine.listing.group('g')).toMatchObject({ isWindowFull: false })
    bench.settle(1, [first!])
    const [second] = take(bench)
    expect(second).toMatchObject({ text: 'stuck', attempt: 1 })
    expect(second!.offset).toBe(bench.stored('jobs/a')[1]!.offset)
  })

  test('6. a long backlog is read in turns, with a record after each', () => {
    const bench = new GroupBench({ groupMessagesPerTurn: 1000 })
    publish(
      bench,
      Array.from({ length: 10_000 }, (_, i) => `t${i}`),
    )
    bench.join(1, 'g', { settings: { filters: ['jobs/#'], tenants: { by: 'key' } }, messages: 0 })
    const sizes = bench.controlRecords().flatMap((record) => (record.kind === 'backlogs' ? record.changed.length : []))
    expect(sizes).toEqual(Array(10).fill(1000))
  })

  test('7. more tenants than a group holds at a time pass with one job each, and leave no state', () => {
    const bench = withTenants({}, 0, {}, SMALL)
    const before = snapshotBytes(bench)
    publish(
      bench,
      Array.from({ length: TENANTS_MAX + 500 }, (_, i) => `t${i}`),
    )
    expect(bench.engine.listing.group('g')!.reached!.queued).toBe(TENANTS_MAX)
    expect(Object.keys(drain(bench))).toHaveLength(TENANTS_MAX + 500)
    expect(bench.tenants()).toEqual([])
    expect(snapshotBytes(bench) - before).toBeLessThan(100)
  })

  test('8. without limits no worker is idle, and tenants get equal shares', () => {
    const bench = withTenants({}, 0)
    publish(bench, [...many('a', 100), ...many('b', 100), 'c'])
    expect(texts(take(bench, 21)).sort()).toEqual([...many('a', 10), ...many('b', 10), 'c'])
    expect(take(bench, 1000)).toHaveLength(180)
  })

  test('priorities come first, and limits count over all of them', () => {
    const bench = withTenants({ inWorkMax: 3 }, 0, { filters: ['jobs/#', 'jobs/fast'], priorities: [0, 9] })
    publish(bench, ['a', 'a', 'b'])
    publish(bench, ['a', 'a'], 'jobs/fast')
    expect(take(bench, 10).map(({ topic, text }) => `${topic} ${text}`)).toEqual([
      'jobs/fast a',
      'jobs/fast a',
      'jobs/a b',
      'jobs/a a',
    ])
  })

  test('tenants by a topic level keep the order of their own keys, and a message without the level has one too', () => {
    const bench = withTenants({}, 10, { tenants: { by: { topicLevel: 2 } }, orderBy: 'key' })
    for (const topic of ['jobs/acme', 'jobs/globex', 'jobs']) publish(bench, ['1', '1', '2'], topic)
    expect(take(bench)).toHaveLength(6)
    expect(bench.tenants()).toMatchObject(
      ['', 'acme', 'globex'].map((name) => ({ name, inWork: 2, queued: 1, waitsFor: 'key' })),
    )
  })

  test('28. a tenant belongs to no consumer', () => {
    const bench = withTenants({}, 1, { retry: { delaysMs: [60_000] } })
    publish(bench, many('a', 3))
    bench.settle(1, take(bench), 'retry')
    bench.join(2, 'g', { settings: {} })
    expect(take(bench, 0, 2)).toHaveLength(2)
  })
})

describe('the limit of messages in work', () => {
  test.each(['recorded', 'not recorded'])(
    '9. holds over all members, and for a new leader if dispatches were %s',
    (how) => {
      const bench = withTenants({ inWorkMax: 2 }, 0, {}, { groupReturnMs: 2000 })
      publish(bench, many('a', 10))
      bench.credit(1, 1)
      bench.join(2, 'g', { settings: {}, member: 2 })
      const held = [take(bench), take(bench, 0, 2)]
      expect(held.map(texts)).toEqual([['a'], ['a']])
      if (how === 'recorded') bench.pass(500)
      bench.crash()
      for (const [i, claims] of held.entries()) bench.join(i + 1, 'g', { settings: {}, member: i + 1, claims })
      bench.pass(3000)
      expect([...take(bench), ...take(bench, 0, 2)]).toEqual([])
      bench.settle(1, held[0]!)
      expect([...take(bench), ...take(bench, 0, 2)]).toHaveLength(1)
    },
  )

  test('a member keeps its message if it returns while the later claim of another member is read', () => {
    const bench = withTenants({}, 0)
    bench.join(2, 'g', { settings: {}, member: 2, messages: 0 })
    for (const tenant of ['a', 'b']) publish(bench, [tenant])
    const held = [take(bench, 1, 1), take(bench, 1, 2)]
    expect(held.map(texts)).toEqual([['a'], ['b']])
    bench.crash()
    bench.join(3, 'g', { settings: {}, messages: 0 })
    for (const id of [2, 1]) bench.connect(id, `c${id}`, { features: bench.features })
    for (const id of [2, 1]) bench.sendJoin(id, 'g', { settings: {}, member: id, claims: held[id - 1]!, messages: 0 })
    bench.pass(3000)
    expect(take(bench, 5, 3)).toEqual([])
  })

  test('9. a new leader counts the leases of a member that has not come back', () => {
    const bench = withTenants({ inWorkMax: 1 }, 5)
    publish(bench, many('a', 2))
    take(bench)
    bench.pass(500)
    bench.crash()
    bench.join(2, 'g', { settings: {} })
    bench.pass(30_000)
    expect(take(bench, 0, 2)).toEqual([])
    bench.pass(20_000)
    expect(take(bench, 0, 2)).toHaveLength(1)
  })

  test('10. a long job keeps its place for as long as its worker holds it', () => {
    const bench = withTenants({ inWorkMax: 1 }, 5, { ackTimeoutMs: 1000 })
    bench.silentMs = 0
    publish(bench, many('a', 2))
    expect(take(bench)).toHaveLength(1)
    bench.pass(60_000)
    expect(take(bench)).toEqual([])
  })

  test('11. after lost members, cancelled and expired messages, an idle tenant has nothing in work', () => {
    const bench = withTenants({ inWorkMax: 3 }, 3)
    bench.publishFrom('jobs/a', many('a', 5), { keys: many('a', 5), ttlMs: 5000 })
    publish(bench, many('a', 5))
    take(bench)
    const offsets = bench.stored('jobs/a').map(({ offset }) => offset)
    bench.command(({ groups }) => groups.cancelUnstarted('g', offsets.slice(-2), () => {}))
    bench.lose(1)
    bench.pass(10_000)
    bench.join(2, 'g', { settings: {} })
    expect(drain(bench, 2)).toEqual({ a: 3 })
    expect(bench.tenants()).toEqual([])
  })

  test('12. a dead message frees its place', () => {
    const bench = withTenants({ inWorkMax: 1 }, 5, { maxAttempts: 1 })
    publish(bench, many('a', 2))
    bench.settle(1, take(bench), 'retry')
    expect(take(bench)).toHaveLength(1)
    expect(bench.stored('dead/g')).toHaveLength(1)
  })

  test.each(['retryNow', 'redrive'] as const)('16. %s keeps to the limit, and holds up nobody else', (verb) => {
    const bench = withTenants({}, 10_000, { retry: { delaysMs: [86_400_000] } })
    publish(bench, many('a', 10_000))
    const failed = take(bench)
    for (let at = 0; at < failed.length; at += 1000)
      bench.settle(1, failed.slice(at, at + 1000), verb === 'redrive' ? 'dead' : 'retry')
    bench.setTenant('a', { inWorkMax: 2 })
    const offsets = failed.map(({ offset }) => offset)
    bench.command(({ groups }, nowMs) => groups[verb]('g', offsets, nowMs))
    publish(bench, ['b'])
    expect(texts(take(bench, 100)).sort()).toEqual(['a', 'a', 'b'])
    expect(bench.tenants()[0]).toMatchObject({ name: 'a', queued: 9998 })
  })

  test('17. the limit of a tenant replaces that of its group, upwards and downwards', () => {
    const bench = withTenants({ inWorkMax: 2 }, 100)
    for (const [name, inWorkMax] of [
      ['large', 4],
      ['small', 1],
      ['free', 0],
      ['usual', 5],
      ['usual', null],
    ] as const)
      bench.setTenant(name, { inWorkMax })
    publish(bench, mixed(['large', 'small', 'free', 'usual'], 6))
    expect(Object.fromEntries(bench.tenants().map(({ name, inWork }) => [name, inWork]))).toEqual({
      large: 4,
      small: 1,
      free: 6,
      usual: 2,
    })
  })

  test('18. a limit changes while the group runs, stops no job, and outlasts a deployment and a restart', () => {
    const bench = withTenants({ inWorkMax: 1 }, 100)
    publish(bench, many('a', 10))
    bench.setTenant('a', { inWorkMax: 3 })
    const held = take(bench)
    expect(held).toHaveLength(3)
    bench.setTenant('a', { inWorkMax: 2 })
    bench.settle(1, held.slice(0, 1))
    expect(take(bench)).toEqual([])
    bench.settle(1, held.slice(1))
    bench.leave(1)
    bench.crash()
    bench.join(2, 'g', { settings: { filters: ['jobs/#'], tenants: { by: 'key', inWorkMax: 5 } } })
    bench.pass(100)
    expect(take(bench, 0, 2)).toHaveLength(2)
  })
})

describe('rates and pauses', () => {
  const rate = { count: 1, perMs: 10_000 }

  test('13 to 15. jobs that wait for the rate stay in the broker, hold no place, and come after a restart', () => {
    const bench = withTenants({ rate, inWorkMax: 1 }, 100)
    publish(bench, many('a', 3))
    expect(timesWithin(bench, 1000)).toEqual([0])
    expect(bench.tenants()).toMatchObject([{ inWork: 0, queued: 2, waitsFor: 'rate' }])
    bench.crash()
    bench.join(2, 'g', { settings: {}, member: 1 })
    // The new leader does not know when the last one was dispatched.
    bench.pass(10_000)
    expect(take(bench, 0, 2)).toEqual([])
    bench.pass(100)
    expect(take(bench, 0, 2)).toMatchObject([{ attempt: 1 }])
  })

  test('19. each tenant has a rate of its own', () => {
    const bench = withTenants({ rate }, 100)
    publish(bench, mixed([...'abcdefghij'], 2))
    expect(timesWithin(bench, 15_000)).toEqual([...Array(10).fill(0), ...Array(10).fill(10_000)])
  })

  test.each([
    { count: 10, perMs: 1000 },
    { count: 100, perMs: 60_000 },
  ])('21, 22. no stretch of the period has more than $count in $perMs ms, for a tenant and for a group', (rate) => {
    for (const bench of [withTenants({ rate }, 1000), withTenants({}, 1000, { rate, tenants: false })]) {
      publish(bench, many('a', 500))
      const times = timesWithin(bench, 3 * rate.perMs)
      expect(times.length).toBeGreaterThanOrEqual(3 * rate.count)
      expect(times.slice(rate.count).filter((atMs, i) => atMs - times[i]! < rate.perMs)).toEqual([])
    }
  })

  test('23. a tenant without messages is remembered until its gap is over, also over a seek', () => {
    const bench = withTenants({ rate }, 100)
    publish(bench, ['a'])
    timesWithin(bench, 950)
    bench.command(({ groups }, nowMs) => groups.seek('g', bench.highWatermark as Offset, nowMs))
    publish(bench, ['a'])
    expect(timesWithin(bench, 10_000)).toEqual([9000])
  })

  test('24. jobs behind a rate cost no record and no timer each', () => {
    const bench = withTenants({ rate: { count: 1, perMs: 3_600_000 } }, 100)
    publish(bench, many('a', 200_000))
    bench.settle(1, take(bench))
    bench.pass(1000)
    expect(bench.controlRecords().length).toBeLessThan(100)
    expect(snapshotBytes(bench)).toBeLessThan(1000)
    const batches = bench.log.length
    bench.pass(60_000)
    expect(bench.log.length - batches).toBeLessThan(3)
  })

  test('20. a pause is for one tenant, outlasts a restart, and the later end counts', () => {
    const bench = withTenants({}, 2)
    publish(bench, many('a', 3))
    const [first, second] = take(bench)
    bench.settle(1, [first!], 'returned', { delayMs: 60_000, pauses: 'tenant' })
    bench.settle(1, [second!], 'returned', { delayMs: 1000, pauses: 'tenant' })
    bench.crash()
    bench.join(2, 'g', { settings: {} })
    bench.silentMs = 0
    publish(bench, ['b'])
    bench.pass(59_900)
    expect(texts(take(bench, 0, 2))).toEqual(['b'])
    bench.pass(100)
    expect(take(bench, 0, 2)).toMatchObject(Array(3).fill({ text: 'a', attempt: 1 }))
  })

  test('a pause that a member sends again to a new leader holds before anything is dispatched', () => {
    const bench = withTenants({}, 1, {}, { groupReturnMs: 2000 })
    publish(bench, many('a', 3))
    const abandoned = take(bench)
    bench.crash()
    bench.connect(2, 'c1')
    bench.sendJoin(2, 'g', { settings: {}, member: 1, claims: [], abandoned })
    while (!bench.sent.get(2)?.some(({ type }) => type === PacketType.JOINED)) bench.answerRead()
    bench.settle(2, abandoned, 'returned', { delayMs: 60_000, pauses: 'tenant' })
    bench.pass(59_000)
    expect(take(bench, 0, 2)).toEqual([])
  })

  test.each(['time', 'operator'])('a member pauses its whole group, over a restart, until the %s ends it', (end) => {
    const bench = withTenants({}, 1, { tenants: false })
    publish(bench, ['a', 'b'])
    bench.settle(1, take(bench), 'returned', { delayMs: 60_000, pauses: 'group' })
    bench.crash()
    bench.join(2, 'g', { settings: {} })
    bench.pass(59_000)
    expect(take(bench, 0, 2)).toEqual([])
    if (end === 'time') bench.pass(1000)
    else bench.command(({ groups }, nowMs) => groups.put('g', { isPaused: false }, undefined, nowMs))
    expect(texts(take(bench, 0, 2))).toContain('b')
  })
})

describe('what operators see', () => {
  test('26. the list has the busiest tenants first, and says why each waits', () => {
    const bench = withTenants({ inWorkMax: 1 }, 3)
    bench.setTenant('paused', { isPaused: true })
    bench.setTenant('slow', { rate: { count: 1, perMs: 1000 }, inWorkMax: 0 })
    const oldestAt = bench.nowMs
    publish(bench, [...many('full', 5), ...many('paused', 4), ...many('slow', 3), 'one'])
    publish(bench, many('late', 2))
    expect(bench.tenants()).toMatchObject([
      { name: 'full', inWork: 1, queued: 4, waitsFor: 'limit', oldestAt },
      { name: 'paused', inWork: 0, queued: 4, waitsFor: 'pause' },
      { name: 'slow', inWork: 1, queued: 2, waitsFor: 'rate', hasOwnLimits: true },
      { name: 'late', inWork: 0, queued: 2, waitsFor: 'consumer' },
      { name: 'one', inWork: 1, queued: 0, waitsFor: null, oldestAt: null },
    ])
  })

  test('a message that is done is not cancelled, though an older one of another tenant waits', () => {
    const bench = withTenants({}, 0)
    bench.setTenant('stuck', { isPaused: true })
    publish(bench, ['stuck', 'other', 'stuck'])
    drain(bench)
    let cancelled = 0
    const offsets = bench.stored('jobs/a').map(({ offset }) => offset)
    bench.command(({ groups }) => groups.cancelUnstarted('g', offsets.slice(1), (count) => void (cancelled = count)))
    expect(cancelled).toBe(1)
    bench.setTenant('stuck', { isPaused: false })
    expect(drain(bench)).toEqual({ stuck: 1 })
  })
})

describe('29. retention', () => {
  const stuckBench = (policy: object) => {
    const bench = withTenants({}, 0)
    bench.putPolicy('jobs/#', policy)
    bench.setTenant('stuck', { isPaused: true })
    publish(bench, mixed(['stuck', 'other'], 1000))
    drain(bench)
    return bench
  }

  test('a policy for acknowledged messages keeps the backlog of a tenant', () => {
    const bench = stuckBench({ isAckedRemoved: true })
    bench.raise(['jobs/#', 0])
    bench.clean()
    bench.setTenant('stuck', { isPaused: false })
    expect(drain(bench)).toEqual({ stuck: 1000 })
    bench.raise(['jobs/#', 0])
    bench.clean()
    expect(bench.stored('jobs/a')).toEqual([])
  })

  test('a limit on age removes it, and the group has missed only what waited', () => {
    const bench = stuckBench({ maxAgeMs: 1000 })
    const floor = bench.highWatermark
    publish(bench, many('stuck', 3))
    bench.raise(['jobs/#', floor])
    bench.pass(60_000)
    bench.clean()
    expect(bench.engine.listing.group('g')).toMatchObject({ missed: { count: 1000 } })
    expect(bench.tenants()).toMatchObject([{ name: 'stuck', queued: 3 }])
    bench.setTenant('stuck', { isPaused: false })
    expect(drain(bench)).toEqual({ stuck: 3 })
  })
})

test('a topic that leaves a group with backlogs and returns repeats nothing and skips nothing', () => {
  const bench = withTenants({}, 0, { filters: ['jobs/a', 'jobs/b'] })
  const setTopics = (...filters: string[]) =>
    bench.command(({ groups }, nowMs) => groups.put('g', { filters }, undefined, nowMs))
  bench.setTenant('stuck', { isPaused: true })
  for (const topic of ['jobs/a', 'jobs/b']) publish(bench, mixed(['stuck', 'other'], 10), topic)
  expect(drain(bench)).toEqual({ other: 20 })
  setTopics('jobs/a')
  bench.setTenant('stuck', { isPaused: false })
  expect(drain(bench)).toEqual({ stuck: 10 })
  setTopics('jobs/a', 'jobs/b')
  expect(drain(bench)).toEqual({ stuck: 10 })
  expect(bench.state.backlogs.formerOf('g')).toEqual([])
})

test('a stuck key does not fill the window when the messages between its own are finished', () => {
  const bench = new GroupBench({ backlogLimits: { groupOpenRangesMax: 40, groupCrowdedRanges: 30 } })
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], orderBy: 'key' } })
  const keys = Array.from({ length: 20 }, (_, i) => (i % 2 ? 'sound' : 'stuck'))
  for (let batch = 0; batch < 6; batch++) bench.publishFrom('jobs/a', keys, { keys })
  let done = 0
  for (let next = take(bench).slice(1); next.length > 0; next = take(bench), done++) bench.settle(1, next)
  expect(done).toBe(60)
  bench.publishFrom('jobs/a', ['new'], { keys: ['other'] })
  expect(texts(take(bench))).toEqual(['new'])
})

test('a key goes on after a cancelled message of its backlog, without another event', () => {
  const bench = new GroupBench({ backlogLimits: { groupCrowdedRanges: 1 } })
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], orderBy: 'key' } })
  for (const text of ['a1', 'a2', 'a3']) bench.publishFrom('jobs/a', [text], { keys: ['a'] })
  const first = take(bench)
  bench.command(({ groups }) => groups.cancelUnstarted('g', [bench.stored('jobs/a')[1]!.offset], () => {}))
  expect(bench.state.backlogs.of('g')?.table.size).toBe(1)
  bench.settle(1, first)
  expect(texts(take(bench))).toEqual(['a3'])
})

test('shares are fair also while a member for another topic is idle', () => {
  const bench = withTenants({}, 1, { filters: ['pdf'] })
  bench.join(2, 'g', { settings: { filters: ['mail'] } })
  publish(bench, many('large', 300), 'pdf')
  publish(bench, ['large'], 'mail')
  publish(bench, ['small'], 'pdf')
  expect(take(bench, 0, 2)).toMatchObject([{ topic: 'mail' }])
  expect(bench.tenants()).toMatchObject([
    { name: 'large', queued: 299 },
    { name: 'small', queued: 1 },
  ])
  bench.settle(1, take(bench))
  expect(texts(take(bench, 1))).toEqual(['small'])
  expect(drain(bench)).toEqual({ large: 299 })
})

test('a retry of a deleted topic no longer waits, and holds up no key', () => {
  const bench = withTenants({}, 10, { tenants: false, orderBy: 'key', retry: { delaysMs: [3_600_000] } })
  publish(bench, ['a'], 'jobs/old')
  publish(bench, ['b', 'a', 'b'], 'jobs/kept')
  const [first, second] = take(bench)
  bench.settle(1, [first!, second!], 'retry')
  const status = bench.engine.listing.statusIn('g', 'jobs/kept', (second!.offset + 1) as Offset, 'a')
  expect(status).toMatchObject({ waitsFor: first!.offset })
  bench.command(({ policies }, nowMs) => policies.deleteTopic('jobs/old', nowMs))
  expect(take(bench)).toMatchObject([{ topic: 'jobs/kept', text: 'a' }])
  expect(bench.engine.listing.group('g')).toMatchObject({ waiting: 1 })
})

test.each(['erased', 'removed'])('a paused tenant whose messages are %s has none queued at once', (how) => {
  const bench = withTenants({}, 10)
  bench.putPolicy('jobs/#', { maxAgeMs: 1000 })
  bench.setTenant('a', { isPaused: true })
  publish(bench, many('a', 100))
  const messages = bench.stored('jobs/a').map(({ offset }) => ({ topic: 'jobs/a', offset: offset as Offset }))
  if (how === 'removed') bench.raise(['jobs/#', bench.highWatermark])
  else bench.command(({ erasing }, nowMs) => erasing.erase(messages, nowMs))
  expect(bench.engine.listing.group('g')).toMatchObject({ reached: undefined })
})
