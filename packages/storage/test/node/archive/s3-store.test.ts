import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { s3Environment } from '@gomq/test-support/s3'
import { expect, onTestFinished, test, vi } from 'vitest'
import { purgeVersions } from '../../../src/archive/writing/version-purge.js'
import { S3Store } from '../../../src/node/archive/s3-store.js'

// Answers that the real servers of s3-store-servers.test.ts rarely give.

/** A store whose server answers with `listener`. */
async function storeOf(listener: RequestListener, silenceMs?: number): Promise<S3Store> {
  const server = createServer(listener)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const env = { ...s3Environment((server.address() as AddressInfo).port), AWS_MAX_ATTEMPTS: '1' }
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value.replace('127.0.0.1', 'localhost'))
  const store = new S3Store('s3://shop/gomq', 'shop', 'gomq/', silenceMs)
  onTestFinished(() => {
    store.close()
    server.close().closeAllConnections()
    vi.unstubAllEnvs()
  })
  return store
}

test.each([
  [403, 'InvalidAccessKeyId', /credentials for s3:\/\/shop\/gomq are wrong/],
  [403, 'AccessDenied', /no right to s3:GetObject/],
  [404, 'NoSuchBucket', /bucket of s3:\/\/shop\/gomq does not exist/],
  [301, 'PermanentRedirect', /set AWS_REGION to eu-west-1/],
  [400, 'AuthorizationHeaderMalformed', /set AWS_REGION to eu-west-1/],
  [503, 'SlowDown', /503 \(SlowDown\)/],
])('the answer %i %s is explained without credentials', async (status, code, text) => {
  const store = await storeOf((_, response) => {
    response.writeHead(status, { 'x-amz-bucket-region': 'eu-west-1' })
    response.end(`<Error><Code>${code}</Code><Message>hunter2</Message></Error>`)
  })
  const error = await store.get('a').catch((error) => error)
  expect(error.message).toMatch(text)
  expect(inspect(error, { depth: 9 })).not.toMatch(/hunter2|gomq-test|a-secret/)
})

test('renewed keys of a profile are used at once', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gomq-profile-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  let valid = ''
  const renew = (key: string) => {
    valid = key
    writeFileSync(`${folder}/credentials`, `[default]\naws_access_key_id=${key}\naws_secret_access_key=s\n`)
  }
  const store = await storeOf(({ headers }, response) => {
    if (headers.authorization!.includes(valid)) response.end('a')
    else response.writeHead(400).end('<Error><Code>ExpiredToken</Code></Error>')
  })
  vi.stubEnv('AWS_PROFILE', 'default')
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', `${folder}/credentials`)
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, undefined)
  for (const key of ['FIRSTKEY', 'SECONDKEY', 'THIRDKEY']) {
    renew(key)
    expect(await store.get('a')).toHaveLength(1)
  }
})

test('an upload has a signed checksum, and counts only if the store confirms it', async () => {
  const bytes = new Uint8Array(600_000).fill(7)
  const seen: unknown[] = []
  const store = await storeOf((request, response) => {
    seen.push(request.url?.split('?')[0], request.headers['content-md5'], request.headers.authorization)
    request.resume().on('end', () => response.end())
  })
  await expect(store.put('a', bytes)).rejects.toThrow(/not confirmed/)
  const md5 = createHash('md5').update(bytes).digest('base64')
  expect(seen).toEqual(['/shop/gomq/a', md5, expect.stringContaining('content-md5')])
})

test('a download that is cut off is repeated', async () => {
  let count = 0
  const store = await storeOf((_, response) => {
    response.writeHead(200, { 'content-length': 4 })
    if (++count === 1) response.write('ab', () => response.destroy())
    else response.end('abcd')
  })
  expect(Buffer.from((await store.get('a', [1, 3]))!).toString()).toBe('bc')
})

test('a listing that is not known to be complete fails', async () => {
  const store = await storeOf((_, response) => response.end('<html><body>Please log in</body></html>'))
  await expect(store.list('').next()).rejects.toThrow(/no usable answer/)
})

test('a call to a silent server fails, also when the store is closed', async () => {
  await expect((await storeOf(() => undefined, 50)).get('a')).rejects.toThrow(/ETIMEDOUT/)
  const store: S3Store = await storeOf(() => store.close())
  await expect(store.delete('a')).rejects.toThrow(/closed/)
})

test.each([
  [403, true, [expect.stringMatching(/old versions .* s3:ListBucketVersions/)]],
  [403, false, []],
  [501, true, []],
  [503, false, 'UNAVAILABLE'],
])('a purge by a new broker whose list of versions gets %i; versioning: %s', async (status, hasVersions, outcome) => {
  const store = await storeOf((request, answer) => {
    if (request.resume().method === 'PUT') answer.writeHead(200, { etag: '"0"' }).end()
    else if (request.method === 'DELETE')
      answer.writeHead(204, hasVersions ? { 'x-amz-delete-marker': 'true' } : {}).end()
    else answer.writeHead(status).end('<Error><Code>Refused</Code></Error>')
  })
  expect(await purgeVersions(store, ['log'], () => {}).catch(({ code }) => code)).toEqual(outcome)
})

test('a list of versions whose second page is refused is not complete', async () => {
  const page = '<IsTruncated>true</IsTruncated><NextKeyMarker>gomq/a</NextKeyMarker>'
  const store = await storeOf(({ url }, answer) => {
    if (url!.includes('key-marker')) answer.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>')
    else answer.end(`<ListVersionsResult>${page}</ListVersionsResult>`)
  })
  expect(await purgeVersions(store, ['log'], () => {})).toEqual([expect.stringContaining('s3:ListBucketVersions')])
})

const KEY = '<Key>gomq/log/0/batches/1</Key>'
const version = (id: string, isLatest: boolean) =>
  `<Version>${KEY}<VersionId>${id}</VersionId><IsLatest>${isLatest}</IsLatest></Version>`
const lastPage = (...entries: string[]) =>
  `<ListVersionsResult><IsTruncated>false</IsTruncated>${entries.join('')}</ListVersionsResult>`
const pageBefore = (id: string, entry: string) =>
  lastPage(
    entry,
    `<NextKeyMarker>gomq/log/0/batches/1</NextKeyMarker><NextVersionIdMarker>${id}</NextVersionIdMarker>`,
  ).replace('false', 'true')

test.each([
  ['says where no page begins', '<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>', 'next page'],
  ['repeats its page', pageBefore('a', version('a', true)), 'next page'],
  ['is empty', lastPage(), 'is empty'],
  ['has other names for ids', lastPage(`<Version>${KEY}<IsLatest>false</IsLatest></Version>`), 'without an id'],
  ['lacks the version that is read', lastPage(version('a', true), version('b', true)), 'which version'],
  ['keeps a deleted version', lastPage(version('a', true), version('b', false)), 'still lists 1 after'],
])('a purge is incomplete if the listing %s', async (_, listing, problem) => {
  const headers = { etag: '"0"', 'x-amz-delete-marker': 'true', 'x-amz-version-id': 'c' }
  const store = await storeOf((request, answer) =>
    answer.writeHead(200, headers).end(request.resume().url!.includes('versions') ? listing : ''),
  )
  expect(await purgeVersions(store, ['log'], () => {})).toEqual([expect.stringContaining(problem)])
})

test('a read decides between two latest versions, also if they are on two pages', async () => {
  const store = await storeOf(({ url }, answer) => {
    if (!url!.includes('versions')) answer.writeHead(200, { 'x-amz-version-id': 'a' }).end('new')
    else answer.end(url!.includes('key-marker') ? lastPage(version('null', true)) : pageBefore('a', version('a', true)))
  })
  const found: unknown[] = []
  for await (const { id, isOld } of store.versions()) found.push({ id, isOld })
  expect(found).toEqual([
    { id: 'a', isOld: false },
    { id: 'null', isOld: true },
  ])
})

test.each([
  ['the only one without a mark is current', `<Version>${KEY}<VersionId>null</VersionId></Version>`, false],
  [
    'a removed one is old, although it is marked as the latest',
    version('null', true) + version('a', true).replaceAll('Version>', 'DeleteMarker>'),
    true,
  ],
])('of the versions in a listing, %s', async (_, entries, isOld) => {
  const store = await storeOf(({ url }, answer) => {
    if (url!.includes('versions')) answer.end(lastPage(entries))
    else answer.writeHead(404).end('<Error><Code>NoSuchKey</Code></Error>')
  })
  const found: unknown[] = []
  for await (const each of store.versions()) found.push(each)
  expect(found).toMatchObject([{ id: 'null', isOld }])
})

test("Google Cloud Storage is asked for Amazon's listing, and gets the generation to delete", async () => {
  const generations = new Set(['1700000000000001', '1700000000000002'])
  const store = await storeOf(({ method, url, headers }, answer) => {
    const listing = lastPage(...[...generations].map((id) => version(id, id.endsWith('2'))))
    if (method === 'DELETE') generations.delete(new URL(url!, 'http://store').searchParams.get('generation')!)
    const isAmazon = headers['x-goog-interop-list-objects-format'] === 'enabled'
    answer.end(method === 'DELETE' ? '' : isAmazon ? listing : listing.replaceAll('VersionId', 'Generation'))
  })
  expect(await purgeVersions(store, ['log'], () => {})).toEqual([])
  expect([...generations]).toEqual(['1700000000000002'])
})
