import { connect, GomqError } from '@gomq/client'
import { jsonOf } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const key = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('__proto__', 'constructor', 'toJSON', '7'))
const scalars = [fc.string(), fc.double(), fc.maxSafeInteger(), fc.boolean(), fc.constant(null), fc.uint8Array()]
const dates = fc.date({ noInvalidDate: true })
const bigints = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n })

/** Values that programs publish on purpose, and any others that they may pass by mistake. */
const anything = fc.oneof(
  fc.anything({ key, maxDepth: 12, withMap: true, withSet: true, values: [...scalars, dates, bigints] }),
  fc.anything({
    key,
    withDate: true,
    withBoxedValues: true,
    withMap: true,
    withSet: true,
    withTypedArray: true,
    withSparseArray: true,
    withNullPrototype: true,
    withBigInt: true,
  }),
)

test('every value that is acknowledged comes back unchanged, natively and over HTTP; every other value is refused with its path', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const messages = await mq.subscribe('values')
  let stored = 0
  await fc.assert(
    fc.property(anything, async (value) => {
      let offset: number
      try {
        offset = (await mq.publish('values', value)).offset
      } catch (error) {
        expect(error).toBeInstanceOf(GomqError)
        expect((error as GomqError).code).toBe('INVALID_ARGUMENT')
        expect((error as GomqError).message).toMatch(/^value[ .[]/)
        return
      }
      stored++
      const message = (await messages.next()).value!
      expect(message.value).toEqual(expected(value))
      const page = await fetch(`${broker.httpUrl}/messages?topic=values&from=${offset}&limit=1`)
      const { message_list } = (await page.json()) as { message_list: { value: unknown; encoding: string }[] }
      const [shown] = message_list
      if (shown!.encoding === 'json') expect(shown!.value).toEqual(JSON.parse(JSON.stringify(jsonOf(expected(value)))))
      else
        expect(Buffer.from(shown!.value as string, shown!.encoding === 'text' ? 'utf8' : 'base64')).toEqual(
          Buffer.from(message.bytes),
        )
    }),
    { numRuns: 400 },
  )
  expect(stored).toBeGreaterThan(100)
})

test('numbers in a JSON request stay exact, or are refused with their path', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const messages = await mq.subscribe('ids')
  const publish = (body: string) =>
    fetch(`${broker.httpUrl}/pub`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: `{"topic":"ids","body":${body}}`,
    })
  await publish('{"id":1234567890123456789,"n":0.1}')
  expect((await messages.next()).value!.value).toEqual({ id: 1234567890123456789n, n: 0.1 })
  const refused = await publish('{"ids":[123456789012345678901234567890]}')
  expect([refused.status, await refused.text()]).toEqual([400, expect.stringContaining('body.ids[0]')])
})

test('JSON that comes over HTTP leaves with its order and its numbers, and is plain for Node.js', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const value = '{"42":1.0,"7":[2,{"b":0.0,"1":-3.0}]}'
  const send = async (method: string, path: string, body?: string) => {
    const headers = { 'content-type': 'application/json' }
    return (await fetch(`${broker.httpUrl}/v1/${path}`, { method, headers, ...(body && { body }) })).text()
  }
  const { id } = JSON.parse(await send('POST', 'jobs', `{"queue":"q","body":${value},"priority":1.0}`))
  const taken = await send('POST', 'groups/take', '{"queue":"q"}')
  const receipt = JSON.stringify(JSON.parse(taken).items[0].receipt)
  await send('POST', 'groups/extend', `{"receipts":[${receipt}],"progress":${value}}`)
  await send('POST', 'jobs/output', `{"id":"${id}","receipt":${receipt},"sequence":0,"chunks":[${value}]}`)
  await send('PUT', 'jobs/update', `{"id":"${id}","receipt":${receipt},"sequence":1,"checkpoint":${value}}`)
  const running = await send('GET', `jobs?id=${id}`)
  for (const name of ['value', 'progress', 'checkpoint']) expect(running).toContain(`"${name}":${value}`)
  await send('POST', 'groups/settle', `{"items":[{"receipt":${receipt},"outcome":"done","result":${value}}]}`)
  expect(taken).toContain(`"value":${value}`)
  expect(await send('GET', `jobs?id=${id}`)).toContain(`"result":${value}`)
  expect(await send('GET', `jobs/chunks?id=${id}`)).toContain(`"value":${value}`)
  expect(await mq.queue('q').job(id).result()).toStrictEqual(JSON.parse(value))
})

/** What the client guide's table says about a value that is not refused. */
function expected(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value
  if (value instanceof String || value instanceof Number || value instanceof Boolean) return value.valueOf()
  if (value instanceof Uint8Array || value instanceof Uint8ClampedArray) return Buffer.from(value)
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? null : value
  if (typeof value !== 'object' || value === null) return value
  // As in JSON, undefined in a list becomes null.
  if (Array.isArray(value) || value instanceof Set) return Array.from(value, (each) => expected(each) ?? null)
  const object: Record<string, unknown> = Object.create(null) as Record<string, unknown>
  for (const [name, each] of value instanceof Map ? value : Object.entries(value))
    if (each !== undefined) object[String(name)] = expected(each)
  return object
}
