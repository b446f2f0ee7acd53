import { effectText } from '@gomq/api'
import { expect, test } from 'vitest'
import { scene } from '../../../harness/queue-scene.js'

async function withErasures() {
  const world = await scene()
  const erase = async (query: object, dryRun = false) =>
    effectText(await world.send('POST', `/v1/messages/erase?dryRun=${dryRun}`, { filter: '#', ...query }))
  return { ...world, erase }
}

test('a dead job or message counts once, and its dead letter is a copy', async () => {
  const { erase, fail, send, take, settle } = await withErasures()
  for (const _ of [1, 2]) await fail('dead', 'down', { key: 'ann' })
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  await send('POST', '/v1/publish', { topic: 't', key: 'ann', body: 1 })
  await settle(await take({ name: 'g' }), 'dead')
  expect(await erase({ key: 'ann' }, true)).toEqual([
    '1 message of # would be erased',
    '2 dead jobs of the queue q would be erased',
    '2 records would be erased: results, errors or output',
    '3 copies would be erased',
  ])
  expect(await erase({ filter: 'dead/g', key: 'ann' }, true)).toEqual(['1 message of dead/g would be erased'])
})

test('an erasure names the parents that fail or start, also for a child that is done', async () => {
  const { erase, add, take, settle } = await withErasures()
  const done = await add({ key: 'ann' })
  await settle(await take(), 'done')
  const [open, other] = [await add({ key: 'ann' }), await add()]
  await add({ queue: 'fails', after: [open] })
  await add({ queue: 'starts', after: [open], onChildFailure: 'wait' })
  await add({ queue: 'later', after: [done, other] })
  await add({ queue: 'ready', after: [done], delayMs: '1h' })
  await add({ queue: 'erased', after: [open], key: 'ann' })
  expect((await erase({ key: 'ann' })).filter((line) => !/cop(y|ies)|record/.test(line)).toSorted()).toEqual([
    '1 blocked job of the queue erased is erased',
    '1 blocked job of the queue fails fails: a child will not finish',
    '1 blocked job of the queue later goes on waiting: it fails when its other children have finished',
    '1 blocked job of the queue starts is queued: no child is left to wait for',
    '1 delayed job of the queue ready fails: a child is erased, so it cannot run when it is dequeued',
    '1 done job of the queue q is erased',
    '1 queued job of the queue q is erased',
  ])
})

test('an erasure by tenant takes its jobs in the queues of the filter, and no others', async () => {
  const { erase, add, items } = await withErasures()
  const kept = [await add({ tenant: 'other', key: 'acme' }), await add({ queue: 'r', tenant: 'acme' })]
  await add({ tenant: 'acme', delayMs: '1h' })
  expect(await erase({ filter: 'q', tenant: 'acme' })).toEqual(['1 delayed job of the queue q is erased'])
  expect(await erase({ tenant: 'nobody' })).toEqual([])
  const left = async () => (await Promise.all(['q', 'r'].map((queue) => items(`/v1/jobs/list?queue=${queue}`)))).flat()
  await expect.poll(left).toMatchObject(kept.map((id) => ({ id })))
})

test('what no list has any more is counted apart', async () => {
  const { erase, send } = await withErasures()
  await send('POST', '/v1/publish', { topic: 't', key: 'ann', body: 1 })
  await send('DELETE', '/v1/topics?topic=t')
  expect(await erase({ filter: 't', key: 'ann' })).toEqual([
    '1 message of t is erased: removed before, but still stored',
  ])
})
