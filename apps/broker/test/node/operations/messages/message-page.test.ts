import { DEFLATE_FEATURE, type Epoch, GomqError, type Offset, stampLeader } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { Broker } from '../../../../src/broker.js'
import { messagePage } from '../../../../src/node/operations/messages/message-page.js'
import { Requester } from '../../../../src/node/operations/requester.js'
import { startBroker } from '../../../harness/broker-process.js'
import { call, get, publish, put } from '../../../harness/http-client.js'
import { batchOf, compressedBatchOf, lyingBatchOf } from '../../../harness/packets.js'
import { TcpClient } from '../../../harness/tcp-client.js'

test('GET /messages shows the messages of compressed batches like others, page by page', async () => {
  const broker = await startBroker()
  const client = await TcpClient.connect(broker.tcp.port, null, [DEFLATE_FEATURE])
  await client.publish(5, compressedBatchOf('a', ['1', '2', '3', '4', '5']))
  await publish(broker, { topic: 'b', body: 'of another topic' })
  await publish(broker, { topic: 'a', body: '6' })
  await client.publish(6, compressedBatchOf('a', ['7', '8']))
  const seen: string[] = []
  let pages = 0
  for (let path: string | undefined = '/messages?topic=a&limit=2'; path !== undefined; pages++) {
    const { json } = await get(broker, path)
    for (const { value, encoding } of json['message_list'] as { value: string; encoding: string }[]) {
      seen.push(value.trimEnd())
      expect(encoding).toBe('text')
    }
    path = json['next'] === undefined ? undefined : `/messages?topic=a&limit=2&from=${json['next']}`
  }
  expect([seen, pages]).toEqual([['1', '2', '3', '4', '5', '6', '7', '8'], 4])
  client.close()
})

test('GET /messages shows an expired tombstone of a compacted topic, but not the rest of its batch', async () => {
  const broker = await startBroker()
  expect((await put(broker, '/v1/policies', { filter: 'a', isCompacted: true })).status).toBe(200)
  const messages = [
    { key: 'bob', body: 'late' },
    { key: 'ann', body: '' },
  ]
  await call(broker, 'POST', '/v1/publish/batch', JSON.stringify({ topic: 'a', ttlMs: 1, messages }))
  await expect
    .poll(async () => (await get(broker, '/messages?topic=a')).json['message_list'])
    .toMatchObject([{ key: 'ann', value: '' }])
})

test('GET /messages marks the messages of a batch that cannot be decompressed, and shows the others', async () => {
  const broker = await startBroker()
  const client = await TcpClient.connect(broker.tcp.port, null, [DEFLATE_FEATURE])
  await client.publish(5, lyingBatchOf('a', ['1', '2']))
  await publish(broker, { topic: 'a', body: 'sound' })
  const { json, status } = await get(broker, '/messages?topic=a')
  expect(status).toBe(200)
  expect(json['message_list']).toMatchObject([
    { value: null, encoding: 'bad' },
    { value: null, encoding: 'bad' },
    { value: 'sound', encoding: 'text' },
  ])
  client.close()
})

describe('GET /messages while the start of the log moves', () => {
  test('a page from below the start of the log begins at the start, and reports the missing range', async () => {
    const { page } = movingLog(6)
    expect(await page({ from: 2 })).toMatchObject({ values: [6, 7, 8, 9], missed: { from: 2, to: 6 } })
    expect(await page({ from: 6, limit: 1 })).toEqual({ values: [6], next: 7, missed: undefined })
    expect(await page({}), 'the oldest was asked for').toEqual({
      values: [6, 7, 8, 9],
      next: undefined,
      missed: undefined,
    })
    await expect(page({ from: 11 })).rejects.toMatchObject({ code: 'OFFSET_OUT_OF_RANGE' })
  })

  test('a page whose first message was removed meanwhile begins at the new start of the log', async () => {
    const log = movingLog(0)
    log.startsBeforeReads = [3, 5]
    expect(await log.page({})).toEqual({ values: [5, 6, 7, 8, 9], next: undefined, missed: undefined })
    const again = movingLog(0)
    again.startsBeforeReads = [3, 5]
    expect(await again.page({ from: 1 })).toMatchObject({ values: [5, 6, 7, 8, 9], missed: { from: 1, to: 5 } })
  })

  test('a page whose later messages were removed meanwhile ends early, and the next one reports the missing range', async () => {
    const log = movingLog(0)
    log.startsBeforeReads = [0, 0, 7]
    const first = await log.page({ from: 0 })
    expect(first).toEqual({ values: [0, 1], next: 2, missed: undefined })
    expect(await log.page({ from: first.next! })).toMatchObject({ values: [7, 8, 9], missed: { from: 2, to: 7 } })
  })
})

/**
 * A log with ten messages, each in its own batch. Each read returns one batch. The test can move the log start offset
 * before each read.
 */
function movingLog(start: number) {
  const batches = Array.from({ length: 10 }, (_, offset) => {
    const batch = batchOf('a', [`${offset}`])
    stampLeader(batch, offset as Offset, 1 as Epoch, 1)
    return batch
  })
  let logStartOffset = start
  const log = {
    /** The start of the log before the first read, the second one, and so on. */
    startsBeforeReads: [] as number[],
    async page(query: { from?: number; limit?: number }) {
      const input = { topic: 'a', limit: 100, ...query }
      const caller = { requester: new Requester(), remote: '', address: '', isOnThisMachine: true, hold: () => {} }
      const { message_list, next, missed } = await messagePage(broker as unknown as Broker)(input, caller)
      return { values: message_list.map(({ value }) => Number(value)), next, missed }
    },
  }
  const broker = {
    get logStartOffset() {
      return logStartOffset
    },
    highWatermark: 10,
    passSkipped: (offset: number) => offset,
    nowMs: () => 1,
    listing: { isDead: () => false, lastingIn: () => undefined },
    async read({ from }: { from: number }) {
      logStartOffset = log.startsBeforeReads.shift() ?? logStartOffset
      if (from < logStartOffset || from > 10) throw new GomqError('OFFSET_OUT_OF_RANGE', `offset ${from}`)
      return { batches: batches.slice(from, from + 1), nextOffset: Math.min(10, from + 1) }
    },
  }
  return log
}
