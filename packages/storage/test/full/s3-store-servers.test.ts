import { missing } from '@gomq/test-support/node'
import { S3Server } from '@gomq/test-support/s3'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { openStore } from '../../src/node/archive/open-store.js'
import { objectStoreSuite } from '../support/object-store-suite.js'

describe.each(['minio', 'weed'] as const)('with %s', (program) => {
  let server: S3Server | undefined
  let count = 0
  beforeAll(async () => {
    if (missing(program) === undefined) server = await S3Server.start(program)
  })
  beforeEach(({ skip }) => skip(server === undefined, missing(program)))
  afterAll(() => server?.[Symbol.asyncDispose]())

  async function open(env: Record<string, string> = {}, bucket = 'shop') {
    for (const [name, value] of Object.entries({ ...server!.env, ...env })) vi.stubEnv(name, value)
    const store = await openStore(`s3://${bucket}/test ${count++}/`)
    onTestFinished(() => {
      store.close()
      vi.unstubAllEnvs()
    })
    return store
  }

  // SeaweedFS holds uploads back for 15 s after its start. On a busy machine the first one may run out of time.
  test('the server takes an upload', async () => {
    const store = await open()
    await expect.poll(() => store.put('a', Uint8Array.of(1))).toBeUndefined()
  })

  objectStoreSuite('S3Store', () => open())

  test('a listing has all of more than 1,000 keys', async () => {
    const store = await open()
    const keys = Array.from({ length: 1010 }, (_, i) => `a/${1000 + i}`)
    for (let at = 0; at < keys.length; at += 10)
      await Promise.all(keys.slice(at, at + 10).map((key) => store.put(key, new Uint8Array())))
    const listed: string[] = []
    for await (const { key } of store.list('a/', { after: 'a/1001' })) listed.push(key)
    expect(listed).toEqual(keys.slice(2))
  })

  test('a large object comes back unchanged', async () => {
    const store = await open()
    const bytes = Buffer.alloc(9_000_000, 'seven bytes')
    await store.put('a', bytes)
    expect(bytes.equals((await store.get('a'))!)).toBe(true)
  })

  test('an error says whether the credentials or the bucket are wrong', async () => {
    const put = (await open({ AWS_SECRET_ACCESS_KEY: 'wrong' })).put('a', Uint8Array.of(1))
    await expect(put).rejects.toThrow(/credentials .* are wrong/)
    const listing = (await open({}, 'unknown')).list('')[Symbol.asyncIterator]()
    await expect(listing.next()).rejects.toThrow(/bucket .* does not exist/)
  })
})
