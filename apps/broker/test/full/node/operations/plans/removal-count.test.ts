import {
  BatchBuilder,
  Compression,
  compressionOf,
  DEFLATE_FEATURE,
  deflatedBatch,
  NO_PRODUCER,
  stampProducer,
} from '@gomq/protocol'
import { crc32, deflate } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { basic } from '../../../../harness/http-client.js'
import { type Item, scene } from '../../../../harness/queue-scene.js'
import { TcpClient } from '../../../../harness/tcp-client.js'

/** Jobs in every state. Open are one retrying, two running, three queued, one delayed and one blocked. */
async function withJobs(name: string, settings: object, owner: object) {
  const world = await scene()
  const { send, take, settle } = world
  const add = (more: object = {}) => world.add({ ...owner, ...more })
  await send('PUT', '/v1/groups', { name, retry: { delaysMs: ['1h'] }, ...settings })
  for (const outcome of ['done', 'dead', 'retry']) {
    await add({ key: outcome })
    await settle(await take({ name }), outcome)
  }
  const running = [await add({ key: 'a' }), await add({ key: 'b' }), await add({ key: 'c' })]
  for (const _ of running) await take({ name })
  const queued = [await add({ key: 'a' }), await add({ key: 'a' }), await add({ key: 'd' }), await add({ key: 'b' })]
  const delayed = [await add({ delayMs: '1h' }), await add({ delayMs: '1h' })]
  await add({ after: [queued[0]] })
  for (const id of [running[2], queued[1], delayed[1]]) await send('DELETE', `/v1/jobs?id=${id}`)
  const cancelled = async () => Number((await world.read(`/v1/jobs/counts?group=${name}`))['cancelled']) - 3
  return { ...world, cancelled }
}

const OF_GROUP = { queue: undefined, group: 'g', topic: 't' }

test('the dry run of purging a queue says how many jobs are open, and how many of them run', async () => {
  const { send, cancelled } = await withJobs('$queues/q', {}, {})
  expect(await send('PUT', '/v1/groups/purge?dryRun=true', { name: '$queues/q' })).toMatchObject({
    ...{ purged: 8, isExact: true },
    unfinished: [{ group: '$queues/q', queue: 'q', count: 8, running: 2 }],
  })
  await send('PUT', '/v1/groups/purge', { name: '$queues/q' })
  expect(await cancelled()).toBe(8)
})

describe.for([{}, { orderBy: 'key' }, { tenants: { by: 'key' } }])('in a group with the settings %j', (settings) => {
  const start = () => withJobs('g', { filters: ['t'], ...settings }, OF_GROUP)

  test('a purge takes the jobs and messages that its dry run has counted', async () => {
    const { send, cancelled } = await start()
    await send('POST', '/v1/publish', { topic: 't', body: 'no job' })
    const unfinished = [{ group: 'g', queue: null, count: 9, running: 2 }]
    expect(await send('PUT', '/v1/groups/purge?dryRun=true', { name: 'g' })).toMatchObject({ purged: 9, unfinished })
    expect(await send('PUT', '/v1/groups/purge', { name: 'g' })).toMatchObject({ purged: 9 })
    expect(await cancelled()).toBe(8)
  })

  test('deleting a topic takes the jobs that its dry run has counted, also of a group that does not exist', async () => {
    const { send, add, cancelled } = await start()
    await add({ ...OF_GROUP, group: 'missing', delayMs: '1h' })
    await add({ ...OF_GROUP, topic: 'other' })
    expect(await send('DELETE', '/v1/topics?topic=t&dryRun=true')).toMatchObject({
      unfinished: [
        { group: 'g', count: 8, running: 2 },
        { group: 'missing', count: 1, running: 0 },
      ],
      isExact: true,
    })
    await send('DELETE', '/v1/topics?topic=t')
    expect(await cancelled()).toBe(8)
  })

  test('a policy would take only messages that the group has not dispatched', async () => {
    const { send } = await start()
    await send('POST', '/v1/publish', { topic: 't', body: 'the newest' })
    expect(await send('PUT', '/v1/policies?dryRun=true', { filter: 't', maxCount: 1 })).toMatchObject({
      unfinished: [{ group: 'g', count: 3, running: 0 }],
      isExact: true,
    })
  })
})

test('a dry run does not count a message that was cancelled before the group came to it', async () => {
  const { send, items } = await scene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  for (const body of ['first', 'second', 'third']) await send('POST', '/v1/publish', { topic: 't', body })
  const [{ offset } = {}] = await items('/v1/messages/search?text=second')
  await send('PUT', '/v1/groups/cancel', { name: 'g', offsets: [offset] })
  expect(await send('PUT', '/v1/groups/purge?dryRun=true', { name: 'g' })).toMatchObject({ purged: 2, isExact: true })
})

test('the dry run of a policy leaves out the topics of other policies, and names no group that is denied', async () => {
  const { send } = await scene()
  await send('PUT', '/v1/groups', { name: 'own', filters: ['a/#'] })
  await send('PUT', '/v1/groups', { name: 'secret', filters: ['a/1', 'b'] })
  await send('PUT', '/v1/policies', { filter: 'a/kept' })
  for (const topic of ['a/kept', 'b', 'a/1', 'a/2', 'a/2']) await send('POST', '/v1/publish', { topic, body: 1 })
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  await send('POST', '/v1/users', { name: 'ann', password, administer: ['a/#'] }, basic('root', password))
  const preview = await send('PUT', '/v1/policies?dryRun=true', { filter: 'a/#', maxCount: 1 }, basic('ann', password))
  expect(preview['unfinished']).toEqual([
    { group: 'own', queue: null, count: 2, running: 0 },
    { group: null, queue: null, count: 1, running: 0 },
  ])
})

test('the dry run of a policy that compacts counts what a newer message of the key replaces, and old tombstones', async () => {
  const { send, add, take } = await scene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t/#'] })
  const publish = (key?: string, more = {}) => send('POST', '/v1/publish', { topic: 't', key, body: 1, ...more })
  for (const key of ['a', 'a', 'b']) await publish(key)
  await add({ ...OF_GROUP, key: 'a' })
  for (const key of ['a', undefined, undefined]) await publish(key)
  await send('PUT', '/v1/groups', { name: 'late', filters: ['t/#'], from: 'new' })
  await publish('a', { topic: 't/other' })
  for (const key of ['b', 'b']) await publish(key)
  await publish('gone', { body: '' })
  await take({ name: 'g' })
  const lost = async (policy: object) => {
    const { unfinished } = await send('PUT', '/v1/policies?dryRun=true', { filter: 't/#', ...policy })
    return (unfinished as Item[]).map(({ group, count }) => `${group} ${count}`)
  }
  expect(await lost({})).toEqual([])
  expect(await lost({ isCompacted: true }), 'not the job, nor what is dispatched').toEqual(['g 3', 'late 1'])
  expect(await lost({ isCompacted: true, tombstoneMs: 0 })).toEqual(['g 4', 'late 2'])
  expect(await lost({ isCompacted: true, maxCount: 4 }), 'no message counts twice').toEqual(['g 7', 'late 1'])
})

test('the dry run of a policy that compacts reads compressed batches, and the tombstones of expired ones', async () => {
  const { broker, send } = await scene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  const builder = new BatchBuilder('t', 1)
  for (const key of 'aaabc') builder.append({ timestampDeltaMs: 0, key, value: 'text '.repeat(200), headers: null })
  const batch = deflatedBatch(builder.finish({ ...NO_PRODUCER, baseTimestampMs: 0 }, crc32), deflate, crc32)
  stampProducer(batch, NO_PRODUCER, crc32)
  expect(compressionOf(batch)).not.toBe(Compression.NONE)
  await (await TcpClient.connect(broker.tcp.port, null, [DEFLATE_FEATURE])).publish(5, batch)
  const dryRun = () => send('PUT', '/v1/policies?dryRun=true', { filter: 't', isCompacted: true })
  expect(await dryRun()).toMatchObject({ unfinished: [{ group: 'g', count: 2 }] })

  await send('POST', '/v1/publish', { topic: 't', key: 'b', body: '', ttlMs: 1 })
  await send('POST', '/v1/publish', { topic: 't', key: 'c', body: 'value', ttlMs: 1 })
  await expect.poll(dryRun).toMatchObject({ unfinished: [{ group: 'g', count: 3 }] })
})

test('a policy leaves the retained message, and does not count what its predecessor compacts', async () => {
  const { send } = await scene()
  for (const retain of [true, false, false, false]) await send('POST', '/v1/publish', { topic: 't', body: 1, retain })
  const effectOf = async (policy: object) =>
    (await send('PUT', '/v1/policies?dryRun=true', { filter: 't', ...policy }))['effect']
  for (const policy of [{ maxCount: 1 }, { isCompactedByTopic: true }])
    expect(await effectOf(policy)).toMatchObject([{ count: 2 }])
  await send('PUT', '/v1/policies', { filter: 't', isCompactedByTopic: true })
  expect(await effectOf({ isCompactedByTopic: true, maxCount: 9 })).toEqual([])
})
