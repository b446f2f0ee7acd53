import { spawnSync } from 'node:child_process'
import { S3 } from '@aws-sdk/client-s3'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { openStore } from '@gomq/storage/node'
import { missing } from '@gomq/test-support/node'
import { S3Server } from '@gomq/test-support/s3'
import { expect, onTestFinished, test, vi } from 'vitest'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

skipWithoutEtcd()

const ADDRESS = 's3://shop/gomq'
const MARKS = ['message', 'result', 'error', 'name', 'id'].map((place) => `MARKED-${place}`)

async function marksInBucket(): Promise<string[]> {
  const store = await openStore(ADDRESS)
  const objects: Buffer[] = []
  for await (const { key } of store.list('')) objects.push(Buffer.from((await store.get(key)) ?? []))
  store.close()
  return MARKS.filter((mark) => objects.some((bytes) => bytes.includes(mark)))
}

test('an erasure whose leader is killed leaves no mark on a disk or in the bucket, and no older retained message', async ({
  skip,
}) => {
  skip(missing('minio') !== undefined, missing('minio'))
  await using store = await S3Server.start('minio')
  const { env } = store
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
  await using cluster = await ClusterProcesses.start({
    args: ['--archive', ADDRESS, '--archive-interval-ms', '200'],
    env,
  })
  await using mq = await connect(cluster.urls)
  const key = 'MARKED-key'
  await mq.publish('shop/door', 'open', { retain: true })
  await mq.publish('shop/door', 'MARKED-message', { key, retain: true })
  const { offset: beforeErasure } = await mq.publish('shop/orders', 'kept')
  await mq.publish('shop/orders', 'MARKED-message', { key, dedupeId: 'MARKED-id' })
  const worker = mq.worker('shop/jobs', { group: 'g', maxAttempts: 1 }, ({ value }) => {
    if (value === 'fail') throw new Error('MARKED-error')
    return 'MARKED-result'
  })
  await worker.ready
  await (await mq.group('g').add('shop/jobs', 'work', { key, unique: 'MARKED-name' })).result()
  await expect((await mq.group('g').add('shop/jobs', 'fail', { key })).result()).rejects.toThrow('MARKED-error')
  await worker.close()
  await expect.poll(marksInBucket).toEqual(MARKS)

  // Without the store the erasure cannot end before its leader does.
  await store.kill()
  const leader = await cluster.leader()
  const erasing = admin(mq)
    .messages.erase({ filter: 'shop/#', key })
    .catch(() => undefined)
  await expect.poll(() => admin(mq).messages.erasures()).toMatchObject([{ stage: 'archive' }])
  await leader.kill()
  await Promise.all([store.restart(), leader.restart()])
  await erasing
  await cluster.settled()
  await expect.poll(() => admin(mq).messages.erasures()).toMatchObject([{ stage: 'done', messages: 4, copies: 2 }])
  expect((await gomqctlProcess(await cluster.leader(), ['topics', 'erasures'])).stdout).toContain('shop/#\tdone\t4\t2')
  expect(await marksInBucket()).toEqual([])
  for (const { dataDirectory } of cluster.brokers)
    expect(spawnSync('grep', ['-rlaF', 'MARKED', dataDirectory], { encoding: 'utf8' }).stdout).toBe('')

  for (const moment of [[], ['--to', String(beforeErasure + 1)]]) {
    const dataDirectory = `${temporaryDirectory()}/data`
    const restore = ['log', 'restore', ADDRESS, dataDirectory, ...moment]
    expect(await gomqctlProcess(leader, restore, { env })).toMatchObject({ code: 0 })
    await using restored = await BrokerProcess.start({ dataDirectory })
    expect(await readAll(restored.url, 'shop/orders')).toEqual(['kept'])
    await using reader = await connect(restored.url)
    const door = await reader.subscribe('shop/door')
    await reader.publish('shop/door', 'new')
    expect((await door[Symbol.asyncIterator]().next()).value).toMatchObject({ value: 'new' })
  }
})

test('an erasure is incomplete while a lock keeps an old version, and deletes it when repeated', async ({ skip }) => {
  skip(missing('minio') !== undefined, missing('minio'))
  await using store = await S3Server.start('minio')
  for (const [name, value] of Object.entries(store.env)) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
  const [s3, Bucket] = [new S3({ forcePathStyle: true }), 'versions']
  await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
  const marked = async () => {
    const found = []
    for (const { Key, VersionId } of (await s3.listObjectVersions({ Bucket })).Versions ?? []) {
      const version = { Bucket, Key, VersionId }
      if ((await (await s3.getObject(version)).Body!.transformToString()).includes('MARKED')) found.push(version)
    }
    return found
  }
  const args = ['--archive', `s3://${Bucket}`, '--archive-interval-ms', '200']
  await using broker = await BrokerProcess.start({ args, env: store.env })
  await using mq = await connect(broker.url)
  await mq.publish('a', 'MARKED', { key: 'ann' })
  await expect.poll(marked).not.toEqual([])
  const [version] = await marked()
  const erase = () => admin(mq).messages.erase({ filter: 'a', key: 'ann' })

  await s3.putObjectLegalHold({ ...version!, LegalHold: { Status: 'ON' } })
  await expect(erase()).rejects.toMatchObject({
    code: 'ERASURE_INCOMPLETE',
    message: expect.stringContaining('object lock'),
  })
  await s3.putObjectLegalHold({ ...version!, LegalHold: { Status: 'OFF' } })
  await erase()
  expect(await marked()).toEqual([])
})
