import { renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { ArchiveStatus, Erasure } from '@gomq/api'
import { isControl, offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { chainOf, listLogs, listObjects, readBatches, verifyArchive } from '@gomq/storage/archive'
import { openStore } from '@gomq/storage/node'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { startBroker, temporaryDirectory } from '../harness/broker-process.js'
import { filesWith } from '../harness/files-with.js'
import { GroupConsumer } from '../harness/group-consumer.js'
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

test('an erasure takes dead letters that only the archive has, and what an interrupted upload has left', async () => {
  const folder = await temporaryDirectory()
  const broker = await startBroker(['--archive', folder, '--archive-interval-ms', '10'])
  const consumer = await GroupConsumer.join(broker.tcp.port, 'g', { filters: ['a'], deadLetterTopic: 'letters' })
  await store(broker, { topic: 'a', key: 'ann', body: 'text-secret' })
  await consumer.settle(await consumer.take(1), 'dead', 'error')
  await expect.poll(() => textsIn(folder).catch(() => [])).toEqual(['text-secret', 'text-secret'])
  consumer.close()
  for (const path of ['groups?name=g', 'topics?topic=letters'])
    expect((await call(broker, 'DELETE', `/v1/${path}`, '{}')).status).toBeLessThan(300)
  await scrub(broker)
  writeFileSync(`${folder}/${(await statusOf(broker)).logId}/0/batches/.1.a.tmp`, 'text-secret')
  expect((await call(broker, 'POST', '/v1/messages/erase', { filter: 'a', key: 'ann' })).json).toMatchObject({
    messages: 1,
    copies: 1,
  })
  expect(filesWith(folder, 'text-secret')).toEqual([])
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

/** A broker whose archive has what `fill` stores in the topic `a`, and whose disk has lost it if `isCleaned`. */
async function archivedBroker<T>(isCleaned: boolean, fill: (broker: HttpTarget) => Promise<T>) {
  const folder = join(await temporaryDirectory(), 'archive')
  const broker = await startBroker(['--archive', folder, '--archive-interval-ms', '10'])
  const filled = await fill(broker)
  await archived(broker, await store(broker, { topic: 'b', body: 'text-kept' }))
  if (isCleaned) {
    await call(broker, 'DELETE', '/v1/topics?topic=a', '{}')
    await scrub(broker)
  }
  async function erase(query: object) {
    const { json } = await call(broker, 'POST', '/v1/messages/erase', { filter: 'a', ...query })
    await scrub(broker)
    await expect.poll(() => filesWith(folder, 'text-secret')).toEqual([])
    return json
  }
  return { folder, broker, filled, erase }
}

async function takeOne(broker: HttpTarget): Promise<{ receipt: string; offset: number }> {
  const { json } = await call(broker, 'POST', '/v1/groups/take', { name: 'g', waitMs: 20_000 })
  return (json['items'] as { receipt: string; offset: number }[])[0]!
}

test.each([
  ['kept', 'key'],
  ['kept', 'offset'],
  ['forgotten', 'key'],
  ['forgotten', 'offset'],
])('the result of a %s job is erased with it, by %s', async (state, by) => {
  const { erase, filled, folder } = await archivedBroker(state === 'forgotten', async (broker) => {
    await put(broker, '/v1/groups', { name: 'g', filters: ['a'] })
    let [id, offset] = ['', 0]
    for (const [key, result] of [
      ['bob', 'text-other'],
      ['ann', 'text-secret'],
    ]) {
      const job = { group: 'g', topic: 'a', key, body: 1, ...(state === 'forgotten' && { keepMs: 1000 }) }
      const added = await call(broker, 'POST', '/v1/jobs', job)
      id = added.json['id'] as string
      const taken = await takeOne(broker)
      await call(broker, 'POST', '/v1/groups/settle', { items: [{ receipt: taken.receipt, outcome: 'done', result }] })
      offset = taken.offset
    }
    const status = async () => (await get(broker, `/v1/jobs?id=${id}`)).status
    await expect.poll(status, { timeout: 20_000 }).toBe(state === 'kept' ? 200 : 404)
    return offset
  })
  expect(filesWith(folder, 'text-secret')).not.toEqual([])
  expect(await erase(by === 'key' ? { key: 'ann' } : { offsets: [filled] })).toMatchObject({ messages: 1, copies: 1 })
  expect(filesWith(folder, 'text-other')).not.toEqual([])
})

test.each(['first', 'second'] as const)(
  'the %s offset of a delayed message erases both in the archive',
  async (which) => {
    const { erase, filled } = await archivedBroker(true, async (broker) => {
      await put(broker, '/v1/groups', { name: 'g', filters: ['a'] })
      const first = await store(broker, { topic: 'a', body: 'text-secret', delayMs: 50 })
      const { receipt, offset: second } = await takeOne(broker)
      await call(broker, 'POST', '/v1/groups/settle', { items: [{ receipt, outcome: 'done' }] })
      expect(second).toBeGreaterThan(first)
      return { first, second }
    })
    expect(await erase({ offsets: [filled[which]] })).toMatchObject({ messages: 1, copies: 1 })
  },
)

test('an erasure that cannot reach the archive says so, also when it is sent again, and so does a shutdown', async () => {
  const warnings: string[] = []
  const parent = join(await temporaryDirectory(), 'parent')
  const log = pino({ level: 'warn' }, { write: (line) => void warnings.push(line) })
  const broker = await startBroker(['--archive', `${parent}/archive`, '--archive-interval-ms', '10'], undefined, log)
  await archived(broker, await store(broker, { topic: 'a', key: 'ann', body: 'text-secret' }))
  await call(broker, 'DELETE', '/v1/topics?topic=a', '{}')
  await scrub(broker)
  await expect.poll(() => statusOf(broker)).toMatchObject({ lagSec: 0 })
  blockFolder(parent)
  for (const _ of [1, 2]) {
    const { json } = await call(
      broker,
      'POST',
      '/v1/messages/erase',
      { filter: 'a', key: 'ann' },
      { 'idempotency-key': 'k' },
    )
    expect(json).toMatchObject({
      code: 'ERASURE_INCOMPLETE',
      detail: expect.stringContaining('the archive could not be searched'),
    })
  }
  await store(broker, { topic: 'a', body: 'text-late' })
  await broker.stop()
  expect(warnings.join('')).toContain('stops before the archive has all messages')
})

/** Puts a file in the place of a folder. A running upload may create the folder again in between. */
function blockFolder(path: string): void {
  for (let i = 0; ; i++) {
    renameSync(path, `${path}.${i}`)
    try {
      return writeFileSync(path, '')
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EISDIR') throw error
    }
  }
}

const erasuresOf = async (broker: HttpTarget) => (await get(broker, '/v1/erasures')).json['items'] as Erasure[]

test('an erasure that the archive has held up goes on after a restart, and leaves other messages', async () => {
  const [directory, parent] = [await temporaryDirectory(), join(await temporaryDirectory(), 'parent')]
  const args = ['--archive', `${parent}/archive`, '--archive-interval-ms', '10']
  const broker = await startBroker(args, directory)
  await store(broker, { topic: 'a', key: 'bob', body: 'text-kept' })
  await archived(broker, await store(broker, { topic: 'a', key: 'ann-secret', body: 'text-secret' }))
  await call(broker, 'DELETE', '/v1/topics?topic=a', '{}')
  await scrub(broker)
  await store(broker, { topic: 'a', key: 'ann-secret', body: 'text-secret' })
  await expect.poll(() => statusOf(broker)).toMatchObject({ lagSec: 0 })
  blockFolder(parent)
  await call(broker, 'POST', '/v1/messages/erase', { filter: 'a', key: 'ann-secret' })
  expect(await erasuresOf(broker)).toMatchObject([{ stage: 'archive', messages: 1, unreached: [expect.any(String)] }])
  await store(broker, { topic: 'a', key: 'ann-secret', body: 'text-later' })
  await broker.stop()
  rmSync(parent)
  renameSync(`${parent}.0`, parent)
  const next = await startBroker(args, directory)
  await expect.poll(() => erasuresOf(next)).toMatchObject([{ stage: 'done' }])
  expect(await erasuresOf(next)).toMatchObject([{ messages: 2, unreached: [] }])
  // Moving the folder may have cut an upload short.
  expect(filesWith(parent, 'text-secret').filter((name) => !name.endsWith('.tmp'))).toEqual([])
  for (const text of ['text-kept', 'text-later']) expect(filesWith(parent, text)).not.toEqual([])
})

test('an erasure goes on past a damaged object, and names it', async () => {
  const fill = (broker: HttpTarget) => store(broker, { topic: 'a', key: 'ann', body: 'text-secret' })
  const { broker, folder } = await archivedBroker(true, fill)
  await archived(broker, await store(broker, { topic: 'a', key: 'bob', body: 'text-damaged' }))
  const intact = filesWith(folder, 'text-secret')
  for (const name of filesWith(folder, 'text-damaged'))
    if (!intact.includes(name) && !name.endsWith('.tmp')) truncateSync(resolve(folder, name), 20)
  const { json } = await call(broker, 'POST', '/v1/messages/erase', { filter: 'a', key: 'ann' })
  expect(json).toMatchObject({ code: 'ERASURE_INCOMPLETE', detail: expect.stringContaining('is damaged') })
  expect(await erasuresOf(broker)).toMatchObject([{ stage: 'incomplete', messages: 1 }])
  expect(filesWith(folder, 'text-secret')).toEqual([])
})

test('an erasure takes names and errors out of the snapshot of a base, which stays intact', async () => {
  const [directory, folder] = [await temporaryDirectory(), await temporaryDirectory()]
  const first = await startBroker([], directory)
  await put(first, '/v1/groups', { name: 'g', filters: ['a'] })
  for (const [key, text] of [
    ['ann', 'secret'],
    ['bob', 'kept'],
  ]) {
    await call(first, 'POST', '/v1/jobs', { group: 'g', topic: 'a', key, body: 1, unique: `name-${text}` })
    const { receipt } = await takeOne(first)
    await call(first, 'POST', '/v1/groups/settle', { items: [{ receipt, outcome: 'dead', reason: `error-${text}` }] })
  }
  await store(first, { topic: 'gone', body: 'x' })
  await call(first, 'DELETE', '/v1/topics?topic=gone', '{}')
  await scrub(first)
  await first.stop()
  // The log is cleaned, so its archive begins with a base.
  const broker = await startBroker(['--archive', folder, '--archive-interval-ms', '10'], directory)
  await archived(broker, 0)
  expect(filesWith(folder, 'name-secret')).not.toEqual([])
  expect((await call(broker, 'POST', '/v1/messages/erase', { filter: 'a', key: 'ann' })).status).toBe(200)
  expect(filesWith(folder, 'secret')).toEqual([])
  for (const text of ['name-kept', 'error-kept']) expect(filesWith(folder, text)).not.toEqual([])
  const archive = await openStore(folder)
  const log = { store: archive, logId: (await listLogs(archive))[0]!, crc32 }
  expect(await verifyArchive(log, () => false)).toMatchObject({ isDamaged: false, bases: 1 })
})
