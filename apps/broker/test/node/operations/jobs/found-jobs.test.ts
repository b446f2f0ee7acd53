import { DEAD_LETTER_HEADERS } from '@gomq/engine'
import { expect, test } from 'vitest'
import { scene } from '../../../harness/queue-scene.js'

const OF_GROUP = { queue: undefined, group: 'g', topic: 't' }

test('a search finds a job by its id and by its unique name, also one that was cancelled while it was delayed', async () => {
  const { send, items, add } = await scene()
  const id = await add({ unique: 'export-4711', kind: 'csv', body: 'rows', delayMs: '1h' })
  await send('POST', '/v1/publish', { topic: 'notes', body: 'see export-4711' })
  await send('DELETE', `/v1/jobs?id=${id}`)
  const job = { id, state: 'cancelled', group: '$queues/q', queue: 'q', kind: 'csv', name: 'export-4711' }
  expect(await items('/v1/messages/search?text=export-4711')).toMatchObject([
    { job, preview: 'rows' },
    { topic: 'notes' },
  ])
  expect(await items(`/v1/messages/search?text=${id}`)).toMatchObject([{ job }])
  expect(await items('/v1/messages/search?text=export-4711&topic=notes')).toMatchObject([{ topic: 'notes' }])
})

test('a job comes before the copy of its dead letter, and the lists of its group have its id', async () => {
  const { send, items, add, take, settle } = await scene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  const id = await add({ ...OF_GROUP, body: 'order 4711' })
  const taken = await take({ name: 'g' })
  expect(await items('/v1/groups/in-work?name=g')).toMatchObject([{ jobId: id }])
  await settle(taken, 'dead')
  const found = [{ topic: 't', job: { id, state: 'dead' } }, { copyOf: id }]
  expect(await items('/v1/messages/search?text=4711')).toMatchObject(found)
  expect(await items('/v1/messages/search?text=4711&limit=1')).toMatchObject(found)
  expect(await items('/v1/groups/dead?name=g')).toMatchObject([{ jobId: id }])
})

test('a message that only has the headers of a dead letter is not the copy of a job', async () => {
  const { send, read, items, add } = await scene()
  const { offset } = await read(`/v1/jobs?id=${await add(OF_GROUP)}`)
  const headers = { [DEAD_LETTER_HEADERS.offset]: String(offset) }
  await send('POST', '/v1/publish', { topic: 'notes', body: 'forwarded', headers })
  const found = await items('/v1/messages/search?text=forwarded')
  expect(found.map(({ topic, copyOf }) => [topic, copyOf])).toEqual([['notes', undefined]])
})

test('the copy of a job has its other headers, but not its id', async () => {
  const { send, read, add } = await scene()
  const { offset } = await read(`/v1/jobs?id=${await add({ ...OF_GROUP, headers: { a: 'b' } })}`)
  await send('POST', '/v1/publish/copy', { topic: 'copies', fromTopic: 't', fromOffset: offset })
  const [copy] = (await read('/v1/messages?topic=copies'))['message_list'] as { headers: object }[]
  expect(Object.keys(copy!.headers).sort()).toEqual(['a', 'content-type'])
})

test('a search is held to a queue and a state before its limit counts', async () => {
  const { send, items, add, take, settle, fail } = await scene()
  const body = 'order-7'
  const [dead, retrying] = [await fail('dead', 'no', { body }), await fail('retry', 'no', { body })]
  const done = await add({ body, delayMs: 1 })
  await settle(await take(), 'done')
  const inWork = await add({ body })
  await take()
  const [delayed, cancelled] = [await add({ body, delayMs: '1h' }), await add({ body, delayMs: '1h' })]
  await send('DELETE', `/v1/jobs?id=${cancelled}`)
  const [blocked, queued] = [await add({ body, after: [delayed] }), await add({ body, unique: body })]
  await add({ queue: 'other', body, unique: body })
  await send('POST', '/v1/publish', { topic: 'q', body })
  const search = `/v1/messages/search?text=${body}&queue=q`
  for (const [state, id] of Object.entries({ dead, retrying, done, inWork, delayed, cancelled, blocked, queued }))
    expect(await items(`${search}&state=${state}&limit=1`), state).toMatchObject([{ job: { id } }])
  for (const more of ['', '&topic=%23']) expect(await items(search + more)).toHaveLength(8)
})

test('a search finds what is copied from the page of a job', async () => {
  const { items, add } = await scene()
  const body = { order: 4711, note: 'a, b', lines: [{ sku: 'x y' }, 2] }
  const printed = JSON.stringify(body, null, 2)
  const id = await add({ body })
  const found = (text: string) => items(`/v1/messages/search?text=${encodeURIComponent(text)}`)
  for (const text of [printed, printed.replaceAll('\n', ' '), ...printed.split('\n')])
    expect(await found(text), text).toMatchObject([{ job: { id } }])
  expect(await found('"order": 4712')).toEqual([])
  const bytes = await add({ body: '/wD/AAECAwQF', encoding: 'base64' })
  expect(await found('D/AAECAwQ')).toMatchObject([{ job: { id: bytes } }])
})
