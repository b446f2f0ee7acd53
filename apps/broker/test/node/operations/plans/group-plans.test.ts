import { effectText } from '@gomq/api'
import { expect, test } from 'vitest'
import { scene } from '../../../harness/queue-scene.js'

const QUEUE = '$queues/q'

/** A queue with three dead jobs, of which a parent in another queue needs one, and two done jobs. */
async function withFinishedJobs() {
  const world = await scene()
  const { add, take, settle, fail, send } = world
  const dead = [await fail('dead', 'down'), await fail('dead', 'down'), await fail('dead', 'down')]
  for (const _ of [1, 2]) {
    await add()
    await settle(await take(), 'done')
  }
  await add({ queue: 'books', after: [dead[0]], onChildFailure: 'wait' })
  const words = async (...request: Parameters<typeof send>) => effectText(await send(...request))
  return { ...world, words, dead }
}

test.for([
  [{ dead: { count: 1 } }, '1 dead job', { dead: 2, done: 2 }],
  [{ dead: { ms: 1 } }, '2 dead jobs', { dead: 1, done: 2 }],
  [{ done: { count: 1 } }, '1 finished job', { dead: 3, done: 1 }],
  [{ done: { ms: 1 } }, '2 finished jobs', { dead: 3, done: 0 }],
] as const)('keep: %j removes %s', async ([keep, jobs, left]) => {
  const { words, read } = await withFinishedJobs()
  const dryRun = () => words('PUT', '/v1/groups?dryRun=true', { name: QUEUE, keep })
  await expect.poll(dryRun).toEqual([`${jobs} of the queue q would be removed`])
  expect(await words('PUT', '/v1/groups', { name: QUEUE, keep })).toEqual([
    expect.stringMatching(`^${jobs} of the queue q (is|are) removed`),
  ])
  await expect.poll(() => read('/v1/jobs/counts?queue=q'), { timeout: 20_000 }).toMatchObject(left)
})

test('a queue goes with its jobs in every state and its schedules, and a parent elsewhere fails', async () => {
  const { words, add, send } = await withFinishedJobs()
  await add({ queue: 'books', after: [await add()] })
  await send('PUT', '/v1/schedules', { name: 'nightly', queue: 'q', everyMs: '1h', body: 1 })
  expect(await words('DELETE', `/v1/groups?name=${QUEUE}&dryRun=true`)).toEqual([
    '1 queued job of the queue q would be removed',
    '1 blocked job of the queue books would fail: a child will not finish',
    '2 done jobs of the queue q would be removed',
    '3 dead jobs of the queue q would be removed',
    expect.stringMatching(/^1 schedule \(.*nightly\) would be removed/),
  ])
})

test('a removal says why it leaves a job alone, and that the removal of a named child lets its parent go on', async () => {
  const { words, dead } = await withFinishedJobs()
  expect((await words('PUT', '/v1/jobs/remove-all', { queue: 'q', states: ['dead'] })).toSorted()).toEqual([
    '1 dead job of the queue q stays: its parent would go on without it; retry this job, or remove it alone, by its id or on its page',
    '2 dead jobs of the queue q are removed',
  ])
  expect(await words('PUT', '/v1/jobs/remove?dryRun=true', { id: dead[0] })).toEqual([
    '1 dead job of the queue q would be removed',
    '1 blocked job of the queue books would be queued: no child is left to wait for',
  ])
})

test('a group goes with its unfinished messages and its dead letters', async () => {
  const { send, take, settle } = await scene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  for (const body of [1, 2, 3]) await send('POST', '/v1/publish', { topic: 't', body })
  await settle(await take({ name: 'g' }), 'dead')
  expect(effectText(await send('DELETE', '/v1/topics?topic=t&dryRun=true'))).toContain(
    '1 dead letter of the group g would be lost',
  )
  expect(effectText(await send('DELETE', '/v1/groups?name=g'))).toEqual([
    '2 unfinished messages of the group g are skipped',
    '1 dead letter of the group g is removed',
  ])
})

test('only a seek forward skips a retry', async () => {
  const { send, take, settle } = await scene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'], retry: { delaysMs: ['1h'] } })
  let offset: unknown
  for (const outcome of ['retry', 'done']) {
    offset = (await send('POST', '/v1/publish', { topic: 't', body: 1 }))['offset']
    await settle(await take({ name: 'g' }), outcome)
  }
  const seek = async (to: unknown) => effectText(await send('PUT', '/v1/groups/seek', { name: 'g', to }))
  expect(await seek({ offset })).toEqual(['1 message of the group g is queued for delivery'])
  expect(await seek('new')).toEqual(['2 unfinished messages of the group g are skipped'])
})

/** The group `g` has two unread jobs in `t`, one of them delayed, and a parent waits for the other. */
async function withUnreadJobs() {
  const { send, add } = await scene()
  const job = { queue: undefined, group: 'g', topic: 't' }
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  await add({ after: [await add(job)] })
  await add({ ...job, delayMs: '1h' })
  await send('POST', '/v1/publish', { topic: 'u', body: 1 })
  const preview = async (path: string, body: object) => effectText(await send('PUT', `${path}?dryRun=true`, body))
  return { send, preview }
}

test.for<[object, string[]]>([
  [
    { filters: ['u'] },
    ['2 unfinished messages of the group g would be skipped: their topics leave it, and may return within a week'],
  ],
  [{ filters: ['t', 'u'], from: 'earliest' }, ['1 message of the group g would be queued for delivery']],
  [{ filters: ['t', 'u'] }, ['nothing would be removed, skipped, started or opened up']],
  [{ owner: 'ann' }, ['users may lose access: the owner changes from none to ann']],
  [
    { idleExpirySec: 60 },
    [
      '2 unfinished messages of the group g would be skipped: the group is deleted after 60 s without a consumer',
      '1 blocked job of the queue q would fail: a child will not finish',
    ],
  ],
])('the settings %j of a group have their effect', async ([settings, words]) => {
  const { preview } = await withUnreadJobs()
  expect(await preview('/v1/groups', { name: 'g', ...settings })).toEqual(words)
})

test('a policy that takes a job fails its parent', async () => {
  const { send, preview } = await withUnreadJobs()
  await send('POST', '/v1/publish', { topic: 't', body: 1 })
  expect(await preview('/v1/policies', { filter: 't', maxCount: 1 })).toContain(
    '1 blocked job of the queue q would fail: a child will not finish',
  )
})

test('a reader that skips stored messages lets a policy remove them', async () => {
  const { send, preview } = await withUnreadJobs()
  for (const filter of ['t', 'u', 'empty']) await send('PUT', '/v1/policies', { filter, isAckedRemoved: true })
  const removal = (topic: string) =>
    `1 stored message of ${topic} would be removed: a policy removes those that no reader needs`
  expect(await preview('/v1/groups/purge', { name: 'g' })).toContain(removal('t'))
  expect(await preview('/v1/groups', { name: 'new', filters: ['u'] })).toEqual([removal('u')])
  expect(await preview('/v1/groups', { name: 'new', filters: ['empty'] })).toEqual([expect.stringMatching(/^nothing/)])
})

test('a group that goes lets a policy remove what the other readers have finished', async () => {
  const { send, take, settle } = await scene()
  for (const name of ['g', 'idle']) await send('PUT', '/v1/groups', { name, filters: ['t'] })
  await send('PUT', '/v1/policies', { filter: 't', isAckedRemoved: true })
  for (const body of [1, 2, 3]) await send('POST', '/v1/publish', { topic: 't', body })
  for (const outcome of ['done', 'done']) await settle(await take({ name: 'g' }), outcome)
  const preview = async (name: string) => effectText(await send('DELETE', `/v1/groups?name=${name}&dryRun=true`))
  expect(await preview('idle')).toEqual([
    '3 unfinished messages of the group idle would be skipped',
    '2 stored messages of t would be removed: a policy removes those that no reader needs',
  ])
  expect(await preview('g')).toEqual(['1 unfinished message of the group g would be skipped'])
})

test('a seek back counts the dead letters that leave the list, and says why nothing comes again', async () => {
  const { send, take, settle } = await scene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  const offsets: unknown[] = []
  for (const outcome of ['dead', 'dead', 'done']) {
    offsets.push((await send('POST', '/v1/publish', { topic: 't', body: 1 }))['offset'])
    await settle(await take({ name: 'g' }), outcome)
  }
  const seek = async (offset: unknown) =>
    effectText(await send('PUT', '/v1/groups/seek?dryRun=true', { name: 'g', to: { offset } }))
  expect(await seek(offsets[1])).toEqual([
    '1 dead letter of the group g would be removed: their messages start over',
    '2 messages of the group g would be queued for delivery',
  ])
  await send('DELETE', '/v1/topics?topic=t')
  expect(await seek(offsets[2])).toEqual([expect.stringMatching(/^nothing would be queued for delivery: .* removed/)])
})

test('a parent that waits for failed children goes on waiting for a cancelled one', async () => {
  const { send, add } = await scene()
  const id = await add()
  await add({ after: [id], onChildFailure: 'wait' })
  expect(effectText(await send('DELETE', `/v1/jobs?id=${id}`))).toContain(
    '1 blocked job of the queue q goes on waiting: a child will not finish',
  )
})
