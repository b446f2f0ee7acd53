import { expect, test } from 'vitest'
import { startBroker } from '../../src/node/embedded-broker.js'
import { temporaryDirectory } from '../harness/broker-process.js'

test('a broker inside a program publishes over HTTP, and has the stored messages after it was started again', async () => {
  const directory = await temporaryDirectory()
  const first = await startBroker({ dataDir: directory, http: '127.0.0.1:0' })
  expect(first.url).toMatch(/^gomq:\/\/127\.0\.0\.1:\d+$/)
  const body = JSON.stringify({ topic: 'a', body: 'kept', qos: 1 })
  const published = await fetch(`${first.httpUrl}/v1/publish`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  })
  expect(published.ok).toBe(true)
  await Promise.all([first.stop(), first.stop()])

  await using second = await startBroker({ dataDir: directory, http: '127.0.0.1:0' })
  const messages = await (await fetch(`${second.httpUrl}/v1/messages?topic=a`)).text()
  expect(messages).toContain('kept')
})

test('a directory in use and an unknown option are refused with their code', async () => {
  const directory = await temporaryDirectory()
  await using broker = await startBroker({ dataDir: directory })
  expect(broker.httpUrl).toBeUndefined()
  await expect(startBroker({ dataDir: directory })).rejects.toMatchObject({ code: 'DATA_DIR_LOCKED' })
  await expect(startBroker({ dataDir: directory, options: { 'no-such-option': '1' } })).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
  })
})
