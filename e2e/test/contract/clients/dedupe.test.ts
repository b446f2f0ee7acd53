import { startTestBroker } from '@gomq/broker/testing'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { until } from '../../support/until.js'

test('the broker stores messages with equal ids once, whether they come from a program, over HTTP or over MQTT, also after a crash', async () => {
  const address = `127.0.0.1:${await freePort()}`
  await using broker = await startTestBroker({ http: true, options: { mqtt: address } })
  await using mq = await connect(broker.url)
  const options = { dedupeId: 'event-7', dedupeMs: 60_000 }
  const acks = await Promise.all([1, 2, 3].map(() => mq.publish('hooks', 'paid', options)))
  expect(acks.map(({ isDuplicate }) => isDuplicate)).toEqual([false, true, true])
  expect(new Set(acks.map(({ offset }) => offset)).size).toBe(1)
  await broker.crash()
  await broker.start()
  expect(await mq.publish('hooks', 'paid', options)).toMatchObject({ offset: acks[0]!.offset, isDuplicate: true })

  const post = await fetch(`${broker.httpUrl}/pub`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ topic: 'hooks', body: 'paid', ...options }),
  })
  expect(await post.json()).toMatchObject({ offset: acks[0]!.offset, isDuplicate: true })

  const device = await connectMqtt(`mqtt://${address}`, { protocolVersion: 5 })
  const properties = { userProperties: { 'dedupe-id': 'event-7' } }
  for (const qos of [1, 2] as const) await device.publishAsync('hooks', 'paid', { qos, properties })
  await device.publishAsync('hooks', 'other', { qos: 2, properties: { userProperties: { 'dedupe-id': 'event-8' } } })
  const wrong = device.publishAsync('hooks', 'x', { qos: 1, properties: { userProperties: { 'dedupe-id': '' } } })
  await expect(wrong).rejects.toThrow()

  const stored = async () => {
    const texts: string[] = []
    for await (const { text } of await mq.subscribe('hooks', { from: 'earliest', untilEnd: true })) texts.push(text)
    return texts
  }
  expect(await stored()).toEqual(['paid', 'other'])
  const last = { dedupeId: 'index', delayMs: 60_000, replace: true }
  for (const text of ['1', '2']) await mq.publish('hooks', text, last)
  await expect(mq.publish('hooks', 'x', { replace: true })).rejects.toThrow(/replace needs a dedupeId/)
  await expect(mq.publish('hooks', 'x', { dedupeId: 'i', replace: true })).rejects.toThrow(
    /replaces a waiting one needs a delay/,
  )
  broker.moveClock(60_000)
  await until('the last one is delivered', async () => (await stored()).length === 3)
  expect(await stored()).toEqual(['paid', 'other', '2'])
  expect(await mq.publish('hooks', 'paid again', options)).toMatchObject({ isDuplicate: false })
  expect(await stored()).toEqual(['paid', 'other', '2', 'paid again'])
})

test('at the limit of ids only new ids are refused, also among messages that are published together', async () => {
  await using broker = await startTestBroker({ options: { 'dedupe-ids-max': '10' } })
  await using mq = await connect(broker.url)
  const outcomes = (ids: string[], options = {}) =>
    Promise.all(
      ids.map((dedupeId) =>
        mq.publish('t', dedupeId, { dedupeId, ...options }).then(
          ({ isDuplicate }) => (isDuplicate ? 'duplicate' : 'stored'),
          (error: Error) => (/keep 11 ids .* 10 is the limit.*five minutes/.test(error.message) ? 'refused' : error),
        ),
      ),
    )
  const debounce = { replace: true, delayMs: 400 * 86_400_000 }
  expect(await outcomes(Array(30).fill('x'), debounce)).toEqual(Array(30).fill('stored'))
  const transaction = mq.transaction()
  for (let i = 0; i < 30; i++) transaction.publish('t', 'y', { dedupeId: 'y' })
  await transaction.commit()
  const [burst] = await Promise.all([outcomes([...'0123456789']), mq.publish('t', 'plain')])
  expect(burst).toEqual([...Array(8).fill('stored'), 'refused', 'refused'])
  expect(await outcomes([...'0n1'])).toEqual(['duplicate', 'refused', 'duplicate'])
  expect(await outcomes([...'xnx'], debounce)).toEqual(['stored', 'refused', 'stored'])
  const texts: string[] = []
  for await (const { text } of await mq.subscribe('t', { from: 'earliest', untilEnd: true })) texts.push(text)
  expect(texts).toEqual([...'y01234567', 'plain'])
})
