import type { Consequence } from '@gomq/api'
import { SeededRandom } from '@gomq/protocol/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import { withEffect } from '../../../../../src/node/operations/plans/effect.js'
import { type Item, scene } from '../../../../harness/queue-scene.js'

type World = Awaited<ReturnType<typeof scene>>
type Request = readonly [method: string, path: string, body?: object]

const STATES = ['delayed', 'blocked', 'queued', 'retrying', 'done', 'dead']

/** Two topics with a group, and flows in two queues. All names begin with `p`. @returns the possible changes */
async function randomState({ send, add, take, settle }: World, random: SeededRandom, p: string): Promise<Request[]> {
  const [group, topics, queues] = [`${p}-group`, [`${p}/a`, `${p}/b`], [`${p}-one`, `${p}-two`]]
  const retry = { delaysMs: ['1h'] }
  await send('PUT', '/v1/policies', { filter: topics[0] })
  await send('PUT', '/v1/groups', { name: group, filters: topics, retry })
  const offsets: unknown[] = []
  for (let left = 4 + random.below(6); left > 0; left--)
    offsets.push((await send('POST', '/v1/publish', { topic: random.pick(topics), body: left }))['offset'])
  for (let left = random.below(4); left > 0; left--)
    await settle(await take({ name: group }), random.pick(['done', 'retry', 'dead']))
  await send('PUT', '/v1/policies', { filter: `${p}/#`, maxCount: offsets.length })
  const ids: unknown[] = []
  for (const queue of queues) {
    await send('PUT', '/v1/groups', { name: `$queues/${queue}`, retry })
    for (let left = random.below(3); left > 0; left--) {
      ids.push(await add({ queue }))
      await settle(await take({ queue }), random.pick(['done', 'retry', 'dead']))
    }
  }
  const open: unknown[] = []
  for (let left = 6; left > 0; left--) {
    const after = open.filter(() => random.chance(0.4))
    const waits = after.length > 0 ? { after, onChildFailure: random.pick(['fail', 'wait', 'run']) } : {}
    const delay = after.length === 0 && random.chance(0.3) ? { delayMs: '1h' } : {}
    open.push(await add({ queue: random.pick(queues), ...waits, ...delay }))
  }
  const [queue, id, children] = [random.pick(queues), random.pick([...ids, ...open]), random.chance(0.5)]
  const jobs = { queue, states: [random.pick(STATES), random.pick(STATES)] }
  return [
    ['PUT', '/v1/policies', { filter: random.pick(topics), maxCount: 1 + random.below(3) }],
    ['PUT', '/v1/policies', { filter: `${p}/#`, maxCount: 1 + random.below(3) }],
    ['PUT', '/v1/policies', { filter: random.pick(topics), isAckedRemoved: true }],
    ['DELETE', `/v1/policies?filter=${topics[0]}`],
    ['DELETE', `/v1/topics?topic=${random.pick(topics)}`],
    ['PUT', '/v1/groups/seek', { name: group, to: 'new' }],
    ['PUT', '/v1/groups/purge', { name: random.pick([group, `$queues/${queue}`]) }],
    ['PUT', '/v1/groups/cancel', { name: group, offsets: offsets.filter(() => random.chance(0.5)) }],
    ['PUT', '/v1/groups', { name: group, filters: [random.pick(topics)] }],
    ['DELETE', `/v1/jobs?id=${id}&children=${children}`],
    ['PUT', '/v1/jobs/remove', { id, children }],
    ...['retry', 'run', 'cancel', 'remove'].map((verb): Request => ['PUT', `/v1/jobs/${verb}-all`, jobs]),
  ]
}

/** What a user sees of a {@link randomState}. */
async function observe({ items }: World, p: string) {
  const lists = await Promise.all(['one', 'two'].map((each) => items(`/v1/jobs/list?queue=${p}-${each}`)))
  const [group] = (await items(`/v1/groups?name=${p}-group`)) as [Record<'lag' | 'waiting', number>]
  return {
    stored: (await items(`/v1/messages/search?topic=${p}/%23`)).length,
    unfinished: group.lag + group.waiting,
    jobs: new Map(lists.flat().map((job: Item) => [job['id'], `${job['group']} ${job['state']}`])),
  }
}

type Seen = Awaited<ReturnType<typeof observe>>

/** A removed child stays as a cancelled one while its parent needs it, so both are one kind of change. */
function differenceOf(before: Seen, after: Seen) {
  const fateOf = (now = 'cancelled') =>
    now.endsWith('cancelled') ? 'ended' : now.endsWith('dead') ? 'failed' : 'queued'
  const jobs = [...before.jobs].flatMap(([id, was]) =>
    after.jobs.get(id) === was ? [] : `${was} ${fateOf(after.jobs.get(id))}`,
  )
  return { stored: before.stored - after.stored, unfinished: before.unfinished - after.unfinished, jobs: jobs.sort() }
}

function promiseOf(effect: readonly Consequence[]): ReturnType<typeof differenceOf> {
  const sumOf = (is: (each: Consequence) => boolean) => effect.filter(is).reduce((sum, { count }) => sum + count, 0)
  const jobs = effect
    .filter(({ noun, fate }) => noun === 'job' && fate !== 'kept' && fate !== 'stopped')
    .flatMap(({ owner, state, fate, count }) =>
      Array<string>(count).fill(
        `$queues/${owner} ${state} ${fate === 'removed' || fate === 'cancelled' ? 'ended' : fate}`,
      ),
    )
  return {
    stored: sumOf(({ state }) => state === 'stored'),
    unfinished: sumOf(({ noun, of, fate }) => noun === 'message' && of === 'group' && fate !== 'delivered'),
    jobs: jobs.sort(),
  }
}

test.for(seedsOf(1, 3))('a change does what its dry run has said: GOMQ_SEED=%i', async (seed) => {
  const [world, random] = [await scene(['--clean-interval-ms', '100']), new SeededRandom(seed)]
  let changed = 0
  for (let round = 0; round < 5; round++) {
    const p = `p${round}`
    const changes = await randomState(world, random, p)
    const [method, path, body] = changes[(5 * seed + round) % changes.length]!
    const what = `${method} ${path} ${JSON.stringify(body)}`
    const before = await observe(world, p)
    const preview = await world.send(method, `${path}${path.includes('?') ? '&' : '?'}dryRun=true`, body)
    expect(await observe(world, p), what).toEqual(before)
    const { effect = [], code } = await world.send(method, path, body)
    expect({ effect, code }, what).toEqual({ effect: preview['effect'] ?? [], code: preview['code'] })
    const difference = async () => differenceOf(before, await observe(world, p))
    await expect.poll(difference, { timeout: 20_000, message: what }).toEqual(promiseOf(effect as Consequence[]))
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
