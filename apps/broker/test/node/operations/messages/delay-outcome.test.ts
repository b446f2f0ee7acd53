import { topicOf } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { startBroker, temporaryDirectory } from '../../../harness/broker-process.js'
import { call, get, type HttpTarget, itemsOf, publish, put } from '../../../harness/http-client.js'

const DAY_MS = 86_400_000

const delay = async (broker: HttpTarget, more: object = {}) =>
  (await publish(broker, { topic: 'mails', body: 'reminder', delayMs: DAY_MS, ...more })).json['offset'] as number
const history = async (broker: HttpTarget, offset: number) =>
  (await get(broker, `/v1/messages/history?topic=mails&offset=${offset}`)).json
const cancel = (broker: HttpTarget, offset: number) =>
  call(broker, 'DELETE', `/v1/delayed?topic=mails&offset=${offset}`, '{}')

/** Publishes three equal messages in one batch, so that even their times are equal. */
async function twins(broker: HttpTarget, delayMs: number): Promise<[number, number, number]> {
  const messages = Array(3).fill({ body: 'reminder' })
  const { json } = await call(broker, 'POST', '/v1/publish/batch', { topic: 'mails', delayMs, messages })
  const first = json['offset'] as number
  return [first, first + 1, first + 2]
}

/** Waits until the message is delivered, and returns its new offset. */
async function copyOf(broker: HttpTarget, offset: number): Promise<number> {
  await expect.poll(() => history(broker, offset)).toMatchObject({ gone: 'delivered', delayOutcome: 'delivered' })
  return (await history(broker, offset))['deliveredOffset'] as number
}

async function deliver(broker: HttpTarget, offset: number): Promise<number> {
  await put(broker, `/v1/delayed/deliver?topic=mails&offset=${offset}`, {})
  return copyOf(broker, offset)
}

const found = async (broker: HttpTarget) =>
  (await itemsOf(broker, '/v1/messages/search?text=reminder')).map(({ offset }) => offset).reverse()

test('equal messages that are due together each lead to their own copy', async () => {
  const broker = await startBroker()
  const copies: number[] = []
  for (const offset of await twins(broker, 1)) copies.push(await copyOf(broker, offset))
  expect(copies).toEqual(await found(broker))
})

test('of equal messages, one is cancelled, one is delivered and one waits, also after a restart', async () => {
  const directory = await temporaryDirectory()
  const first = await startBroker([], directory)
  const [cancelled, delivered, waiting] = await twins(first, DAY_MS)
  const copy = await deliver(first, delivered)
  await cancel(first, cancelled)
  await first.stop()
  const broker = await startBroker([], directory)
  expect(await history(broker, cancelled)).toMatchObject({ delayOutcome: 'cancelled', deliveredOffset: null })
  expect(await history(broker, delivered)).toMatchObject({ delayOutcome: 'delivered', deliveredOffset: copy })
  expect(await history(broker, waiting)).toMatchObject({ gone: null, delayOutcome: null })
  expect(await found(broker)).toEqual([waiting, copy])
})

test('a replaced message does not lead to the message that took its place', async () => {
  const broker = await startBroker()
  const older = await delay(broker, { dedupeId: 'a', replace: true })
  await deliver(broker, await delay(broker, { dedupeId: 'a', replace: true }))
  expect(await history(broker, older)).toMatchObject({ delayOutcome: 'replaced', deliveredOffset: null })
})

test('the copy is found behind megabytes of its topic, and after the topic was deleted', async () => {
  const broker = await startBroker()
  const [offset, deleted] = [await delay(broker), await delay(broker)]
  for (let i = 0; i < 20; i++) await publish(broker, { topic: 'mails', body: 'x'.repeat(300_000) })
  const copy = await deliver(broker, offset)
  expect(await call(broker, 'DELETE', '/v1/topics?topic=mails')).toMatchObject({ status: 200 })
  expect(await copyOf(broker, offset)).toBe(copy)
  expect(await history(broker, copy)).toMatchObject({ gone: 'removed' })
  await expect.poll(() => history(broker, deleted)).toMatchObject({ delayOutcome: 'cancelled' })
})

test('the time to live begins with the delivery', async () => {
  const broker = await startBroker()
  const offset = await delay(broker, { ttlMs: 1 })
  const plain = (await publish(broker, { topic: 'mails', body: 'reminder', ttlMs: 1 })).json['offset'] as number
  await expect.poll(() => history(broker, plain)).toMatchObject({ gone: 'expired' })
  expect(await history(broker, offset)).toMatchObject({ gone: null, expiresAt: null })
  expect(await found(broker)).toEqual([offset])
  const copy = await deliver(broker, offset)
  await expect.poll(() => history(broker, copy)).toMatchObject({ gone: 'expired' })
  expect(await found(broker)).toEqual([])
})

test.each(['record', 'copy'])('the outcome is unknown if the cleaner has removed the %s', async (removed) => {
  const started = await startBroker()
  const offset = await delay(started)
  await deliver(started, offset)
  const read = started.broker.read.bind(started.broker)
  vi.spyOn(started.broker, 'read').mockImplementation(async (request) => {
    const { batches, ...rest } = await read(request)
    return { ...rest, batches: batches.filter((batch) => topicOf(batch) !== (removed === 'copy' ? 'mails' : '')) }
  })
  expect(await history(started, offset)).toMatchObject({ delayOutcome: 'unknown', deliveredOffset: null })
})

test('the event of a cancelled job does not hide why its message waits no longer', async () => {
  const broker = await startBroker()
  await put(broker, '/v1/groups', { name: '$queues/q', events: true })
  const { id } = (await call(broker, 'POST', '/v1/jobs', { queue: 'q', body: 1, delayMs: DAY_MS })).json
  const { topic, offset } = (await get(broker, `/v1/jobs?id=${id}`)).json
  await call(broker, 'DELETE', `/v1/delayed?topic=${topic}&offset=${offset}`, '{}')
  expect((await get(broker, `/v1/messages/history?topic=${topic}&offset=${offset}`)).json).toMatchObject({
    delayOutcome: 'cancelled',
  })
})
