import type { Consequence } from '@gomq/api'
import { SeededRandom } from '@gomq/protocol/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import { withEffect } from '../../../../../src/node/operations/plans/effect.js'
import { type Item, scene } from '../../../../harness/queue-scene.js'

type World = Awaited<ReturnType<typeof scene>>
type Request = readonly [method: string, path: string, body?: object]

const STATES = ['delayed', 'blocked', 'queued', 'retrying', 'done', 'dead']
const RETRY = { delaysMs: ['1h'] }
const ERASE = '/v1/messages/erase'
const WAIT = { timeout: 20_000, interval: 20 }

/** Three seeds make every kind of change once. */
const ROUNDS = 8

/**
 * Topics with two groups, and flows in two queues. All names begin with `p`. The policy of the topic `b` waits for the
 * idle group, and that of `c` for a first reader.
 * @returns the possible changes
 */
async function randomState(world: World, random: SeededRandom, p: string): Promise<Request[]> {
  const { send, take, settle } = world
  const [group, idle, topics, unread] = [`${p}-group`, `${p}-idle`, [`${p}/a`, `${p}/b`], `${p}/c`]
  const anyKey = () => `${p}-${random.below(2)}`
  await send('PUT', '/v1/policies', { filter: topics[0] })
  await send('PUT', '/v1/groups', { name: group, filters: topics, retry: RETRY })
  await send('PUT', '/v1/groups', { name: idle, filters: [topics[1]] })
  const publish = async (topic: unknown) =>
    (await send('POST', '/v1/publish', { topic, key: anyKey(), body: 1, retain: random.chance(0.1) }))['offset']
  const offsets: unknown[] = []
  for (let left = 8 + random.below(6); left > 0; left--) offsets.push(await publish(random.pick(topics)))
  await publish(unread)
  for (let left = 3 + random.below(4); left > 0; left--)
    await settle(await take({ name: group }), random.pick(['done', 'retry', 'dead']))
  await send('PUT', '/v1/policies', { filter: `${p}/#`, maxCount: offsets.length })
  for (const filter of [topics[1], unread]) await send('PUT', '/v1/policies', { filter, isAckedRemoved: true })
  const queues = [`${p}-one`, `${p}-two`]
  const ids = await randomFlows(world, random, queues, () => ({ key: anyKey(), tenant: anyKey() }))
  const [queue, id, children] = [random.pick(queues), random.pick(ids), random.chance(0.5)]
  const jobs = { queue, states: [random.pick(STATES), random.pick(STATES)] }
  return [
    ['PUT', '/v1/policies', { filter: random.pick(topics), maxCount: 1 + random.below(3) }],
    ['PUT', '/v1/policies', { filter: `${p}/#`, maxCount: 1 + random.below(3) }],
    ['PUT', '/v1/policies', { filter: topics[0], isAckedRemoved: true }],
    ['PUT', '/v1/policies', { filter: random.pick(topics), isCompacted: true }],
    ['DELETE', `/v1/policies?filter=${topics[0]}`],
    ['DELETE', `/v1/topics?topic=${random.pick(topics)}`],
    ['PUT', '/v1/groups/seek', { name: random.pick([group, idle]), to: 'new' }],
    ['PUT', '/v1/groups/seek', { name: group, to: 'earliest' }],
    ['PUT', '/v1/groups/purge', { name: random.pick([group, `$queues/${queue}`]) }],
    ['PUT', '/v1/groups/purge', { name: idle }],
    ['DELETE', `/v1/groups?name=${idle}`],
    ['PUT', '/v1/groups', { name: `${p}-new`, filters: [unread] }],
    ['PUT', '/v1/groups/cancel', { name: group, offsets: offsets.filter(() => random.chance(0.5)) }],
    ['PUT', '/v1/groups', { name: group, filters: [random.pick(topics)] }],
    ['POST', ERASE, { filter: '#', key: anyKey() }],
    ['POST', ERASE, { filter: `$queues/${queue}`, key: anyKey() }],
    ['POST', ERASE, { filter: '#', tenant: anyKey() }],
    ['POST', ERASE, { filter: `${p}/#`, offsets: offsets.slice(random.below(4), 6) }],
    ['DELETE', `/v1/jobs?id=${id}&children=${children}`],
    ['PUT', '/v1/jobs/remove', { id, children }],
    ...['retry', 'run', 'cancel', 'remove'].map((verb): Request => ['PUT', `/v1/jobs/${verb}-all`, jobs]),
  ]
}

/** Finished jobs, and open ones that wait for each other. @returns their ids */
async function randomFlows(world: World, random: SeededRandom, queues: string[], traits: () => object) {
  const { send, add, take, settle } = world
  const [ids, done, open]: [unknown[], unknown[], unknown[]] = [[], [], []]
  for (const queue of queues) {
    await send('PUT', '/v1/groups', { name: `$queues/${queue}`, retry: RETRY })
    // A retry keeps the later jobs of its key waiting, so it comes last.
    for (const outcome of ['done', 'dead', 'retry'].filter(() => random.chance(0.7))) {
      ids.push(await add({ queue, ...traits() }))
      await settle(await take({ queue }), outcome)
      if (outcome === 'done') done.push(ids.at(-1))
    }
  }
  for (let left = 6; left > 0; left--) {
    const after = open.filter(() => random.chance(0.4))
    if (after.length > 0) after.push(...done.filter(() => random.chance(0.4)))
    const waits = after.length > 0 ? { after, onChildFailure: random.pick(['fail', 'wait', 'run']) } : {}
    const delay = after.length === 0 && random.chance(0.3) ? { delayMs: '1h' } : {}
    open.push(await add({ queue: random.pick(queues), ...traits(), ...waits, ...delay }))
  }
  return [...ids, ...open]
}

/** Waits for a cleaning that begins after this call, so that the policies have removed all that they will. */
async function cleaned({ send, items }: World): Promise<void> {
  for (const body of [1, 2]) {
    await send('POST', '/v1/publish', { topic: 'clock', body })
    await expect.poll(() => items('/v1/messages/search?topic=clock'), WAIT).toHaveLength(1)
  }
}

/** What a user can list of a {@link randomState}. */
async function observe({ items }: World, p: string) {
  const lists = await Promise.all(['one', 'two'].map((each) => items(`/v1/jobs/list?queue=${p}-${each}`)))
  const [group] = (await items(`/v1/groups?name=${p}-group`)) as [Record<'lag' | 'waiting', number>]
  // A retry that is due keeps its state, and has no time any more.
  const stateOf = ({ state, at }: Item) => (state === 'retrying' && at === null ? 'due' : state)
  return {
    stored: (await items(`/v1/messages/search?topic=${p}/%23`)).length,
    group: { unfinished: group.lag + group.waiting, dead: (await items(`/v1/groups/dead?name=${p}-group`)).length },
    jobs: new Map(lists.flat().map((job: Item) => [job['id'], `${job['group']} ${stateOf(job)}`])),
  }
}

type Seen = Awaited<ReturnType<typeof observe>>

/** A removed child stays as a cancelled one while its parent needs it, so both are one kind of change. */
function outcomeOf(before: Seen, after: Seen) {
  const fateOf = (now = 'cancelled') =>
    now.endsWith('cancelled') ? 'ended' : now.endsWith('dead') ? 'failed' : 'queued'
  const jobs = [...before.jobs].flatMap(([id, was]) =>
    after.jobs.get(id) === was ? [] : `${was} ${fateOf(after.jobs.get(id))}`,
  )
  return { ...after, jobs: jobs.sort() }
}

function promiseOf(before: Seen, effect: readonly Consequence[], p: string): ReturnType<typeof outcomeOf> {
  const sumOf = (is: (each: Consequence) => boolean) => effect.filter(is).reduce((sum, { count }) => sum + count, 0)
  const ofGroup = (wanted: Consequence['noun'], ...fates: Consequence['fate'][]) =>
    sumOf(({ owner, noun, fate }) => owner === `${p}-group` && noun === wanted && fates.includes(fate))
  const jobs = effect
    .filter(({ noun, fate }) => noun === 'job' && fate !== 'kept' && fate !== 'stopped')
    .flatMap(({ owner, state, fate, count }) =>
      Array<string>(count).fill(`$queues/${owner} ${state} ${fate === 'failed' || fate === 'queued' ? fate : 'ended'}`),
    )
  const left = before.group.unfinished - ofGroup('message', 'lost', 'skipped', 'cancelled')
  return {
    stored: before.stored - sumOf(({ noun, of }) => noun === 'message' && of === 'topic'),
    group: {
      unfinished: ofGroup('message', 'delivered') || left,
      dead: before.group.dead - ofGroup('dead letter', 'removed'),
    },
    jobs: jobs.sort(),
  }
}

test.for(seedsOf(1, 3))('a user can list what a dry run has said: GOMQ_SEED=%i', async (seed) => {
  const [world, random] = [await scene(['--clean-interval-ms', '50']), new SeededRandom(seed)]
  await world.send('PUT', '/v1/policies', { filter: 'clock', maxCount: 1 })
  await world.send('POST', '/v1/publish', { topic: 'clock', body: 0 })
  let changed = 0
  for (let round = 0; round < ROUNDS; round++) {
    const p = `p${round}`
    const changes = await randomState(world, random, p)
    const [method, path, body] = changes[(ROUNDS * seed + round) % changes.length]!
    const what = `${method} ${path} ${JSON.stringify(body)}`
    await cleaned(world)
    const before = await observe(world, p)
    const preview = await world.send(method, `${path}${path.includes('?') ? '&' : '?'}dryRun=true`, body)
    expect(await observe(world, p), what).toEqual(before)
    const { effect = [], code } = await world.send(method, path, body)
    expect({ effect, code }, what).toEqual({ effect: preview['effect'] ?? [], code: preview['code'] })
    const { group, ...others } = promiseOf(before, effect as Consequence[], p)
    await cleaned(world)
    const outcome = async () => outcomeOf(before, await observe(world, p))
    // An erased message counts once, and not again for each of its readers.
    await expect
      .poll(outcome, { ...WAIT, message: what })
      .toMatchObject({ ...others, ...(path !== ERASE && { group }) })
    changed += (effect as Consequence[]).length
  }
  expect(changed).toBeGreaterThan(0)
})

test('an effect names the ten largest owners of each kind, and sums up the others with the hidden ones', () => {
  const lost = (owner: string | null, count: number): Consequence => ({
    fate: 'lost',
    noun: 'message',
    of: 'group',
    owner,
    count,
    running: 1,
  })
  const all = [lost(null, 100), lost('none', 0), ...Array.from({ length: 12 }, (_, i) => lost(`g${i}`, i + 1))]
  const { effect } = withEffect({}, all, true)
  expect([effect.length, effect[0], effect[10]]).toEqual([11, lost('g11', 12), { ...lost(null, 103), running: 3 }])
  expect([withEffect({ a: 1 }, []), withEffect({}, [], true)]).toEqual([{ a: 1 }, { dryRun: true, effect: [] }])
})
