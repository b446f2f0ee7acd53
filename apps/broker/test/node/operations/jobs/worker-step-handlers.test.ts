import { JOB_STEP_RESULTS_BYTES_MAX } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { type Item, scene } from '../../../harness/queue-scene.js'

async function stepScene(args: string[] = []) {
  const base = await scene(args)
  const post = (path: string, body: object) => base.send('POST', `/v1/jobs/${path}`, body)
  await base.add({ retry: { delaysMs: [0] } })
  return {
    ...base,
    post,
    first: await base.take(),
    resume: ({ id, receipt }: Item) => post('steps/resume', { id, receipt }),
    store: ({ id, receipt }: Item, sequence: number, step: object) => post('steps', { id, receipt, sequence, ...step }),
    suspend: ({ receipt }: Item, steps: object[], more = {}) => post('suspend', { receipt, steps, ...more }),
  }
}

const child = (more = {}) => ({ queue: 'children', body: 1, ...more })

test('steps share the sequence of output, a resent one has the same answer, and the next attempt gets them', async () => {
  const { first, post, resume, store, settle, take } = await stepScene()
  expect(await resume(first)).toEqual({ steps: [], stepsLeft: 10_000, resultBytes: 0 })
  await post('output', { id: first['id'], receipt: first['receipt'], sequence: 0, chunks: ['x'] })
  const answer = { result: 'abc', error: null, code: null, sequence: 2, resultBytes: 14 }
  for (const _ of [1, 2]) expect(await store(first, 1, { name: 'a', result: 'abc', resultBytes: 10 })).toEqual(answer)
  expect(await store(first, 3, { name: 'b' })).toMatchObject({ code: 'OUT_OF_SEQUENCE' })
  await settle(first, 'retry')
  const second = await take()
  expect(await store(first, 2, { name: 'late' })).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  const steps = [{ name: 'a', kind: 'step', results: [{ result: 'abc' }], failure: null }]
  expect(await resume(second)).toMatchObject({ steps, stepsLeft: 9_999, resultBytes: 4 })
})

test('a step counts even if its result is too large, is one too many, or was not sent', async () => {
  const { first, resume, store } = await stepScene(['--message-bytes-max', '64KiB'])
  const answers = [
    await store(first, 0, { name: 'large', result: 'x'.repeat(65_536) }),
    await store(first, 1, { name: 'last', result: 1, resultBytes: JOB_STEP_RESULTS_BYTES_MAX }),
    await store(first, 2, { name: 'odd', resultError: 'it is a socket' }),
  ]
  const results = [
    { result: null, code: 'MESSAGE_TOO_LARGE' },
    { result: null, code: 'MESSAGE_TOO_LARGE', error: expect.stringContaining("the job's steps") },
    { result: null, code: 'INVALID_ARGUMENT', error: 'it is a socket' },
  ]
  expect(answers).toMatchObject(results)
  expect(await resume(first)).toMatchObject({ steps: results.map((result) => ({ results: [result] })) })
})

test('a step with a stored error is not done, until a further try replaces it', async () => {
  const { first, read, resume, store } = await stepScene()
  const thrown = { name: 'Declined', message: 'no money', times: 2, fields: '{"status":402}' }
  for (const wrong of [{ thrown, result: 1 }, { thrown: { ...thrown, times: 0 } }, { thrown: { times: 1 } }])
    expect(await store(first, 0, { name: 'pay', ...wrong })).toMatchObject({ code: 'INVALID_ARGUMENT' })
  for (const _ of [1, 2]) expect(await store(first, 0, { name: 'pay', thrown })).toMatchObject({ sequence: 1 })
  expect(await resume(first)).toMatchObject({ steps: [{ results: [], thrown: { ...thrown, code: null } }] })
  expect(await read(`/v1/jobs/steps?id=${first['id']}`)).toMatchObject({ steps: [{ error: 'no money' }] })
  await store(first, 1, { name: 'pay', result: 7 })
  expect(await resume(first)).toMatchObject({ steps: [{ results: [{ result: 7 }], thrown: null }] })
})

test('the integers of a step keep their digits, and are numbers on request', async () => {
  const { broker, first, resume } = await stepScene()
  const body = `{"id":"${first['id']}","receipt":"${first['receipt']}","sequence":0,"name":"a","exactIntegers":true,"result":[9007199254740993]}`
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
  const response = await fetch(`http://127.0.0.1:${broker.http!.port}/v1/jobs/steps`, request)
  expect(await response.text()).toContain('"result":[9007199254740993]')
  expect(await resume(first)).toMatchObject({ steps: [{ results: [{ result: ['9007199254740993'] }] }] })
})

test('calls and a sleep make one suspension, which may be sent again, and each call gets its own results', async () => {
  const { first, add, read, resume, suspend, take, settle } = await stepScene()
  const [known, id] = [await add({ queue: 'children', body: 'known' }), 'a'.repeat(24)]
  const steps = [
    { name: 'both', children: [child({ body: 'new', settings: { maxAttempts: 3 } }), known] },
    { name: 'nap', delayMs: 1 },
    {
      name: 'ask',
      children: [child({ id, body: 'yes' })],
      notify: { queue: 'mails', body: id, settings: { maxAttempts: 2 } },
    },
  ]
  for (const _ of [1, 2]) expect(await suspend(first, steps)).toEqual({ isChanged: true })
  expect(await read('/v1/jobs/counts?queue=children')).toMatchObject({ queued: 3 })
  const items = []
  for (const queue of ['children', 'children', 'children', 'mails']) items.push(await take({ queue }))
  expect(items).toMatchObject([{ id: known }, { maxAttempts: 3 }, { id }, { value: id, maxAttempts: 2 }])
  for (const item of items) await settle(item, item['value'] === id ? 'dead' : 'done', { result: item['value'] })
  expect(await resume(await take())).toMatchObject({
    steps: [
      { name: 'both', results: [{ result: 'new' }, { result: 'known' }] },
      { name: 'nap', kind: 'sleep', results: [] },
      { name: 'ask', results: [{ result: 'yes' }], children: [id], failure: null },
    ],
  })
})

test('the failure of a call is stored without using the sequence, and outlasts a retry of the child', async () => {
  const { first, send, read, resume, store, suspend, take, settle } = await stepScene()
  await suspend(first, [{ name: 'pay', children: [child()] }])
  const failed = await take({ queue: 'children' })
  await settle(failed, 'dead', { reason: 'no money', code: 'POOR' })
  const second = await take()
  const answer = await resume(second)
  const failure = { code: 'JOB_DEAD', error: expect.stringMatching(/"pay".*no money/), childCode: 'POOR' }
  expect(answer).toMatchObject({ steps: [{ failure, children: [failed['id']] }] })
  await send('PUT', '/v1/jobs/retry', { id: failed['id'] })
  await settle(await take({ queue: 'children' }), 'done')
  expect(await resume(second)).toEqual(answer)
  await store(second, 0, { name: 'undo' })
  expect(await read(`/v1/jobs/steps?id=${first['id']}`)).toMatchObject({ steps: [{ code: 'POOR' }, { name: 'undo' }] })
})

test('the duplicate that has failed a call is not removed with the flow', async () => {
  const { first, add, send, read, suspend, take, settle } = await stepScene()
  const earlier = await add({ queue: 'children', unique: 'u' })
  await suspend(first, [{ name: 'pay', children: [child({ unique: 'u' })] }])
  await settle(await take({ queue: 'children' }), 'dead')
  await suspend(await take(), [{ name: 'pay', children: [earlier] }], { onChildFailure: 'fail' })
  await send('POST', '/v1/groups/take', { queue: 'q' })
  expect(await read(`/v1/jobs?id=${first['id']}&waitMs=20000`)).toMatchObject({ state: 'dead' })
  await send('PUT', '/v1/jobs/remove', { id: first['id'], children: true })
  expect(await read(`/v1/jobs?id=${first['id']}`)).toMatchObject({ code: 'NO_SUCH_JOB' })
  expect(await read(`/v1/jobs?id=${earlier}`)).toMatchObject({ state: 'dead' })
})

test('a job that has lost the child of a call is told so', async () => {
  const { first, post, resume, suspend, take, settle } = await stepScene()
  await suspend(first, [{ name: 'pay', children: [child()] }])
  await settle(await take({ queue: 'children' }), 'done')
  await post('suspend', { receipt: (await take())['receipt'], after: [] })
  expect(await resume(await take())).toMatchObject({ steps: [{ failure: { code: 'NO_SUCH_JOB' } }] })
})

test('a malformed step is refused, and the job runs on', async () => {
  const { first, store, suspend } = await stepScene()
  const refusals = [
    await store(first, 0, { name: '' }),
    await store(first, 0, { name: 'a', result: 1, resultError: 'b' }),
    await suspend(first, [{ name: 'a' }]),
    await suspend(first, [{ name: 'a', delayMs: 1, children: [child()] }]),
    await suspend(first, [{ name: 'a', delayMs: -1 }]),
    await suspend(first, [{ name: 'a', delayMs: 1 }], { after: [] }),
    await suspend(first, [{ name: 'a', children: [child({ id: 'a'.repeat(24), unique: 'u' })] }]),
    await suspend(first, [{ name: 'a', children: Array(1001).fill(child()) }]),
  ]
  expect(refusals.map(({ code }) => code)).toEqual(refusals.map(() => 'INVALID_ARGUMENT'))
  expect(await store(first, 0, { name: 'a' })).toMatchObject({ sequence: 1 })
})

test('below the feature level of steps, a worker is refused before its first step', async () => {
  const { first, resume } = await stepScene(['--feature-level-max', '12'])
  expect(await resume(first)).toMatchObject({ code: 'UNSUPPORTED_FEATURE' })
})
