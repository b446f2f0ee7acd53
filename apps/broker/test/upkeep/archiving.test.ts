import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isControl, offset } from '@gomq/protocol'
import type { ArchiveStatus } from '@gomq/protocol/api/internal'
import { crc32 } from '@gomq/protocol/node'
import { chainOf, listLogs, listObjects, readBatches } from '@gomq/storage/archive/internal'
import { openStore } from '@gomq/storage/node/internal'
import { expect, test } from 'vitest'
import { startBroker, temporaryDirectory } from '../harness/broker-process.js'
import { filesWith } from '../harness/files-with.js'
import { call, get, type HttpTarget, publish, put } from '../harness/http-client.js'

const statusOf = async (broker: HttpTarget) => (await get(broker, '/v1/archive')).json as unknown as ArchiveStatus
const store = async (broker: HttpTarget, message: object) => (await publish(broker, message)).json['offset'] as number
const archived = (broker: HttpTarget, offset: number) =>
  expect.poll(async () => (await statusOf(broker)).archivedTo ?? 0, { timeout: 20_000 }).toBeGreaterThan(offset)

async function scrub(broker: HttpTarget): Promise<void> {
  await put(broker, '/v1/scrub', {})
  await expect.poll(async () => (await get(broker, '/v1/scrub')).json).toMatchObject({ isDone: true })
}

/** The texts `text-...` in the only log of an archive, and `gap` for each gap. */
async function textsIn(folder: string): Promise<string[]> {
  const store = await openStore(folder)
  const [logId, ...others] = await listLogs(store)
  expect(others).toEqual([])
  const log = { store, logId: logId!, crc32 }
  const texts: string[] = []
  for (const { object } of chainOf(await listObjects(log), offset(0))) {
    if (object === undefined || object.isThinned) texts.push('gap')
    else
      for (const batch of await readBatches(log, object.key))
        if (!isControl(batch))
          texts.push(
            ...(Buffer.from(batch)
              .toString('latin1')
              .match(/text-[a-z]+/g) ?? []),
          )
  }
  return texts
}

test('a broker without an archive says so', async () => {
  const broker = await startBroker([])
  expect(await statusOf(broker)).toMatchObject({ address: null, archivedTo: null, error: null })
  expect(broker.broker.stats).not.toHaveProperty('archiveFailures')
})

test('a shutdown copies the rest of the log, and the next start continues the archive', async () => {
  const [directory, folder] = [await temporaryDirectory(), await temporaryDirectory()]
  const first = await startBroker(['--archive', folder, '--archive-interval-ms', '1h'], directory)
  await archived(first, 0)
  await store(first, { topic: 'a', body: 'text-one' })
  await first.stop()
  expect(await textsIn(folder)).toEqual(['text-one'])
  const second = await startBroker(['--archive', folder, '--archive-interval-ms', '10'], directory)
  await archived(second, await store(second, { topic: 'a', body: 'text-two' }))
  expect(await textsIn(folder)).toEqual(['text-one', 'text-two'])
})

test('while the archive is away, the broker serves, says why, and cleans only what is copied', async () => {
  const blocked = join(await temporaryDirectory(), 'blocked')
  writeFileSync(blocked, '')
  const folder = join(blocked, 'archive')
  const small = ['--segment-bytes', '64KiB', '--snapshot-interval-bytes', '64KiB', '--clean-interval-ms', '10']
  const broker = await startBroker(['--archive', folder, '--archive-interval-ms', '10', ...small])
  expect((await put(broker, '/v1/policies', { filter: 'a', maxCount: 1 })).status).toBeLessThan(300)
  let last = 0
  for (let i = 0; i < 12; i++) last = await store(broker, { topic: 'a', body: `text-big${'.'.repeat(40_000)}` })
  await expect.poll(() => broker.broker.retentionRules().rules[0]!.before).toBeGreaterThan(last / 2)
  await expect.poll(async () => (await statusOf(broker)).error).toContain('blocked')
  expect(broker.broker.stats).toMatchObject({ isArchiveFailing: 1, cleanedBytes: 0 })
  rmSync(blocked)
  await archived(broker, last)
  expect(await textsIn(folder)).toEqual(Array(12).fill('text-big'))
  await expect.poll(() => broker.broker.stats['cleanedBytes']).toBeGreaterThan(0)
  await expect.poll(() => statusOf(broker)).toMatchObject({ error: null, gaps: 0 })
})

test('an erasure also finds the messages that only the archive still has', async () => {
  const folder = await temporaryDirectory()
  const broker = await startBroker(['--archive', folder, '--archive-interval-ms', '10'])
  const erase = async (query: object) => (await call(broker, 'POST', '/v1/messages/erase', query)).json
  await store(broker, { topic: 'a', key: 'ann', body: 'text-secret' })
  const second = await store(broker, { topic: 'a', body: 'text-secret' })
  const third = await store(broker, { topic: 'a', key: 'bob', body: 'text-kept' })
  await call(broker, 'DELETE', '/v1/topics?topic=a', '{}')
  await scrub(broker)
  expect(
    (await broker.broker.read({ from: broker.broker.logStartOffset, bytesMax: 1e6, wants: (topic) => topic === 'a' }))
      .batches,
  ).toEqual([])
  expect(await erase({ filter: 'b', offsets: [third] })).toMatchObject({ messages: 0, missing: [third] })
  expect(await erase({ filter: 'a', key: 'ann' })).toMatchObject({ messages: 1 })
  expect(await erase({ filter: 'a', key: 'ann' })).toMatchObject({ messages: 0 })
  expect(await erase({ filter: 'a', offsets: [second] })).toMatchObject({ messages: 1, missing: [] })
  await scrub(broker)
  await expect.poll(() => filesWith(folder, 'text-secret')).toEqual([])
  expect(filesWith(folder, 'text-kept')).not.toEqual([])
})

test('a scrub leaves no gap in the archive, and gets erased messages out of it', async () => {
  const folder = await temporaryDirectory()
  const broker = await startBroker(['--archive', folder, '--archive-interval-ms', '10'])
  await store(broker, { topic: 'a', key: 'bob', body: 'text-kept' })
  await archived(broker, await store(broker, { topic: 'a', key: 'ann', body: 'text-secret' }))
  await call(broker, 'POST', '/v1/messages/erase', { filter: 'a', key: 'ann' })
  await scrub(broker)
  await expect.poll(() => filesWith(folder, 'text-secret')).toEqual([])
  expect([...new Set(await textsIn(folder))]).toEqual(['text-kept'])
})
