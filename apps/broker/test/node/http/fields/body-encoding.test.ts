import { brotliCompressSync, gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { call, get } from '../../../harness/http-client.js'

const MESSAGE = JSON.stringify({ topic: 'A', body: 'zipped' })

test('a body in gzip is unpacked before it is published', async () => {
  const broker = await startBroker()
  const headers = { 'content-encoding': 'GZIP' }
  expect(await call(broker, 'POST', '/pub', gzipSync(MESSAGE), headers)).toMatchObject({ status: 200 })
  expect((await get(broker, '/messages?topic=A')).json).toMatchObject({ message_list: [{ value: 'zipped' }] })
})

test.each([
  ['another encoding', 'br', brotliCompressSync(MESSAGE), 415, 'send it uncompressed, or in gzip'],
  ['what is no gzip', 'gzip', Buffer.from(MESSAGE), 400, 'is declared as gzip, but it is not gzip'],
  ['half a gzip', 'gzip', gzipSync(MESSAGE).subarray(0, 20), 400, 'or is incomplete'],
  ['a small body that is a great one', 'gzip', gzipSync(Buffer.alloc(50_000_000, 'a')), 413, 'when it is inflated'],
])('%s is refused', async (_, encoding, body, status, detail) => {
  const broker = await startBroker()
  const answer = await call(broker, 'POST', '/pub', body, { 'content-encoding': encoding })
  expect(answer).toMatchObject({ status, json: { detail: expect.stringContaining(detail) } })
})
