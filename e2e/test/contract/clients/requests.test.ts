import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { startTestBroker } from '@gomq/broker/testing'
import { connect, type GroupMessage } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../support/temporary-directory.js'

async function start() {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url, { requestTimeoutMs: 60_000 })
  onTestFinished(() => mq.close())
  return mq
}

const GROUP = { group: 'g', from: 'earliest' } as const
const FAST = { failFast: true }

function refuse(): never {
  throw new Error('no such account')
}

test.each(['function', 'file', 'nack'])('failFast gives the error of a %s, and no retry', async (kind) => {
  const mq = await start()
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(file, `export default ${refuse}`)
  const nack = (request: GroupMessage) => request.nack({ delayMs: 5, reason: 'no such account' })
  const worker = mq.worker('charge', GROUP, { nack, file: pathToFileURL(file) }[kind] ?? refuse)
  const lastAttempt = new Promise((resolve) => worker.on('dead', ({ message }) => resolve(message.attempt)))
  await worker.ready
  await expect(mq.request('charge', 7, FAST)).rejects.toMatchObject({
    code: 'RESPONDER_FAILED',
    message: expect.stringContaining('no such account'),
  })
  expect(await lastAttempt).toBe(1)
  expect((await (await mq.subscribe('dead/g', { from: 'earliest' })).next()).value!.value).toBe(7)
})

test('with several groups, the error of a bystander does not end a failFast request', async () => {
  const mq = await start()
  const audit = mq.worker('charge', { ...GROUP, retry: { delaysMs: [0] } }, refuse)
  const audited = new Promise((resolve) => audit.on('dead', ({ message }) => resolve(message.attempt)))
  const service = mq.worker('charge', { group: 'billing' }, (request) => audited.then(() => request.reply('charged')))
  await Promise.all([audit.ready, service.ready])
  expect((await mq.request('charge', 7, FAST)).value).toBe('charged')
  expect(await audited).toBe(1)
})

test('beside a healthy group and a subscriber, a service that fails is not retried, and rejects the request', async () => {
  const mq = await start()
  const service = mq.worker('charge', { group: 'billing', retry: { delaysMs: [0] } }, refuse)
  const lastAttempt = new Promise((resolve) => service.on('dead', ({ message }) => resolve(message.attempt)))
  await Promise.all([service.ready, mq.worker('#', GROUP, () => {}).ready, mq.subscribe('#')])
  await expect(mq.request('charge', 7, FAST)).rejects.toMatchObject({
    code: 'RESPONDER_FAILED',
    message: expect.stringContaining('no such account'),
  })
  expect(await lastAttempt).toBe(1)
})

test('a worker that closes during a failFast request does not hand it over', async () => {
  const mq = await start()
  const worker = mq.worker('charge', GROUP, async ({ signal }) => {
    worker.close({ timeoutMs: 1 }).catch(() => {})
    await once(signal, 'abort')
    throw signal.reason
  })
  worker.on('dead', () => {})
  await worker.ready
  await expect(mq.request('charge', 7, FAST)).rejects.toMatchObject({ code: 'RESPONDER_FAILED' })
})

test('failFast sends nothing while no client listens, even if the topic has a group', async () => {
  const mq = await start()
  await (await mq.subscribe('charge', GROUP)).close()
  await expect(mq.request('charge', 1, FAST)).rejects.toMatchObject({ code: 'NO_RESPONDERS', retriable: true })
  await expect(mq.request('a/#', 1, FAST)).rejects.toMatchObject({ code: 'INVALID_TOPIC' })
  const requests = await mq.subscribe('charge', { from: 'earliest' })
  void requests.next().then(({ value: request }) => request!.reply(request!.value))
  expect((await mq.request('charge', 2, FAST)).value).toBe(2)
})

test('by default a failed request runs again, and only an inbox hears of the error', async () => {
  const mq = await start()
  mq.worker('charge', GROUP, (request) =>
    request.attempt === 1 ? request.nack({ delayMs: 0, reason: 'busy' }) : request.reply('charged'),
  )
  expect((await mq.request('charge', 1)).value).toBe('charged')
  const replies = await mq.subscribe('reply/old')
  await mq.publish('charge', 2, { headers: { 'reply-to': 'reply/old', 'correlation-id': '1' } })
  expect((await replies.next()).value!.value).toBe('charged')
})
