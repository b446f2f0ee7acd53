import { S3 } from '@aws-sdk/client-s3'
import { missing } from '@gomq/test-support/node'
import { S3Server } from '@gomq/test-support/s3'
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { purgeVersions } from '../../src/archive/writing/version-purge.js'
import { openStore } from '../../src/node/archive/open-store.js'

const PROGRAMS = ['minio', 'weed'] as const
type Program = (typeof PROGRAMS)[number]

const servers = new Map<Program, S3Server>()
let buckets = 0

beforeEach(({ skip }) => {
  for (const program of PROGRAMS) skip(missing(program) !== undefined, missing(program))
})
afterAll(() => Promise.all([...servers.values()].map((server) => server[Symbol.asyncDispose]())))

test.each(PROGRAMS)("%s: replaced and removed objects go, and current ones and other logs' stay", async (program) => {
  const { put, remove, purge, left } = await versionedBucket(true, program)
  await put('own/0/batches/1', 'replaced', 'current')
  await put('own/0/parts/1', 'removed')
  await remove('own/0/parts/1')
  await put('other/0/batches/1', 'their old', 'their new')
  expect(await purge()).toEqual([])
  expect(await left()).toEqual(['current', 'their new', 'their old'])
})

test.each(
  PROGRAMS.flatMap((program) => [
    { program, changes: ['Enabled'] as const },
    { program, changes: ['Enabled', 'Suspended'] as const },
  ]),
)('$program: versions go that were stored before versioning was $changes', async ({ program, changes }) => {
  const { s3, Bucket, put, remove, purge, left } = await versionedBucket(false, program)
  await put('own/0/batches/2', 'untouched')
  for (const Status of changes) {
    await put('own/0/batches/1', 'old')
    await put(`own/0/batches/${Status}`, 'removed')
    await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status } })
    await remove(`own/0/batches/${Status}`)
  }
  await put('own/0/batches/1', 'current')
  expect(await purge()).toEqual([])
  expect(await left()).toEqual(['current', 'untouched'])
  const { Body } = await s3.getObject({ Bucket, Key: 'gomq/own/0/batches/1' })
  expect(await Body!.transformToString()).toBe('current')
})

test.each(PROGRAMS)('%s: a removed object from before versioning is not listed', async (program) => {
  const { s3, Bucket, put, left } = await versionedBucket(false, program)
  const store = await openStore(`s3://${Bucket}/gomq`)
  onTestFinished(() => store.close())
  for (const key of ['1', '2', '20']) await put(key, 'unversioned')
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  for (const key of ['2', '3']) await put(key, 'versioned')
  for (const key of ['1', '2', '3']) await store.delete(key)
  const keys: string[] = []
  for await (const { key } of store.list('')) keys.push(key)
  expect(keys).toEqual(['20'])
  expect((await left()).filter((text) => text === 'versioned')).toHaveLength(2)
})

test.each(PROGRAMS)('%s: more than 1,000 versions go', async (program) => {
  const { put, purge, left } = await versionedBucket(true, program)
  await Promise.all(Array.from({ length: 34 }, (_, i) => put(`own/0/batches/${i}`, ...Array(29).fill('old'), 'new')))
  expect(await purge()).toEqual([])
  expect(await left()).toEqual(Array(34).fill('new'))
})

test('the versions of a log that was removed are named', async () => {
  const { put, remove, purge } = await versionedBucket()
  await put('other/0/batches/1', 'theirs')
  await remove('other/0/batches/1')
  expect(await purge()).toEqual([expect.stringContaining('the removed log other')])
})

test('locked versions are counted, and the others go', async () => {
  const { s3, Bucket, put, purge, left } = await versionedBucket()
  const place = { Bucket, Key: 'gomq/own/0/batches/1' }
  const ObjectLockRetainUntilDate = new Date(Date.now() + 86_400_000)
  await s3.putObject({ ...place, Body: 'held', ObjectLockLegalHoldStatus: 'ON' })
  await s3.putObject({ ...place, Body: 'retained', ObjectLockMode: 'GOVERNANCE', ObjectLockRetainUntilDate })
  await put('own/0/batches/1', 'free', 'current')
  expect(await purge()).toEqual([expect.stringContaining('an object lock protects 2')])
  expect(await left()).toEqual(['current', 'held', 'retained'])
})

test('a missing permission is named', async () => {
  const { s3, put, purge, left } = await versionedBucket()
  await put('own/0/batches/1', 'old', 'new')
  await logInWithout(s3, 's3:DeleteObjectVersion')
  expect(await purge()).toEqual([expect.stringMatching(/old versions .* s3:DeleteObjectVersion/)])
  expect(await left()).toEqual(['new', 'old'])
})

test.each([false, true])('a new broker that may not list versions finds out if there are any: %s', async (hasAny) => {
  const { s3, purge } = await versionedBucket(hasAny)
  await logInWithout(s3, 's3:ListBucket*')
  expect(await purge()).toEqual(hasAny ? [expect.stringContaining('s3:ListBucketVersions')] : [])
})

// Unlike Amazon S3, MinIO reports no delete marker while versioning is suspended.
test('MinIO lists versions to every broker that may list objects', async () => {
  const { s3, put, purge, left } = await versionedBucket()
  await put('own/0/batches/1', 'old', 'new')
  await logInWithout(s3, 's3:ListBucketVersions')
  expect([await purge(), await left()]).toEqual([[], ['new']])
})

/** A new bucket of a real server. Allowing locks turns its versioning on. */
async function versionedBucket(allowsLocks = true, program: Program = 'minio') {
  const server = servers.get(program) ?? (await S3Server.start(program))
  servers.set(program, server)
  for (const [name, value] of Object.entries(server.env)) vi.stubEnv(name, value)
  const [s3, Bucket] = [new S3({ forcePathStyle: true }), `bucket-${buckets++}`]
  onTestFinished(() => {
    s3.destroy()
    vi.unstubAllEnvs()
  })
  await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: allowsLocks })
  return {
    s3,
    Bucket,
    async put(key: string, ...texts: string[]) {
      for (const Body of texts) await s3.putObject({ Bucket, Key: `gomq/${key}`, Body })
    },
    remove: (key: string) => s3.deleteObject({ Bucket, Key: `gomq/${key}` }),
    async purge() {
      const store = await openStore(`s3://${Bucket}/gomq`)
      return purgeVersions(store, ['own'], () => {}).finally(() => store.close())
    },
    async left() {
      const texts: string[] = []
      for (const { Key, VersionId } of (await s3.listObjectVersions({ Bucket })).Versions ?? [])
        texts.push(await (await s3.getObject({ Bucket, Key, VersionId })).Body!.transformToString())
      return texts.sort()
    },
  }
}

/** Puts temporary credentials into the environment, which allow all but one action. */
async function logInWithout(s3: S3, action: string): Promise<void> {
  const rule = (Effect: string, Action: string) => ({ Effect, Action, Resource: 'arn:aws:s3:::*' })
  const Policy = JSON.stringify({ Version: '2012-10-17', Statement: [rule('Allow', 's3:*'), rule('Deny', action)] })
  const body = String(new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', Policy }))
  const { href, host, hostname, protocol } = new URL(servers.get('minio')!.env['AWS_ENDPOINT_URL_S3']!)
  const headers = { host, 'content-type': 'application/x-www-form-urlencoded' }
  const request = { method: 'POST', protocol, hostname, path: '/', headers, body }
  const signed = await (await s3.config.signer()).sign(request, { signingService: 'sts' })
  const answer = await (await fetch(href, signed)).text()
  const tags = { ACCESS_KEY_ID: 'AccessKeyId', SECRET_ACCESS_KEY: 'SecretAccessKey', SESSION_TOKEN: 'SessionToken' }
  for (const [name, tag] of Object.entries(tags)) vi.stubEnv(`AWS_${name}`, answer.match(`<${tag}>(.*?)<`)![1])
}
