import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeValue } from '../../src/node/typed/arriving-value.js'
import { decodeText, encodeValue } from '../../src/session/value-codec.js'

const BYTES_MAX = 1000

const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

test('text and bytes are sent unchanged', () => {
  const bytes = new Uint8Array([1])
  expect([encodeValue('x', null, BYTES_MAX), encodeValue(bytes, null, BYTES_MAX)]).toEqual([
    { value: 'x', headers: null },
    { value: bytes, headers: null },
  ])
  expect([decodeValue(new Uint8Array([0x78]), true, null), decodeValue(bytes, false, null)]).toEqual([
    'x',
    Buffer.of(1),
  ])
})

test('plain data is the same after encoding and decoding, and a header beside those of the program marks it', async () => {
  await fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
      if (typeof value === 'string') return
      const { value: packed, headers } = encodeValue(value, { a: 'b' }, BYTES_MAX)
      expect(headers).toEqual({ a: 'b', 'content-type': 'application/msgpack' })
      expect(plain(decodeValue(packed as Uint8Array, false, headers))).toEqual(plain(value))
    }),
    { numRuns: 200 },
  )
})

test('decoded objects are plain', () => {
  const { value, headers } = encodeValue({ ['__proto__x']: 1, constructor: 2 }, null, BYTES_MAX)
  const decoded = decodeValue(value as Uint8Array, false, headers) as object
  expect([Object.getPrototypeOf(decoded), Object.keys(decoded)]).toEqual([
    Object.prototype,
    ['__proto__x', 'constructor'],
  ])
})

test.each([[undefined], [() => 0], [Symbol('x')], ['\ud800']])('%s cannot be published', (value) => {
  expect(() => encodeValue(value, null, BYTES_MAX)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
})

test('a record whose bytes do not fit its header cannot be decoded', () => {
  const bad = expect.objectContaining({ code: 'BAD_RECORD' })
  expect(() => decodeText(new Uint8Array([0xff]))).toThrow(bad)
  expect(() => decodeValue(new Uint8Array([0xc1]), false, { 'content-type': 'application/msgpack' })).toThrow(bad)
})

test('the error about a value that cannot be decoded says what the program can still do', () => {
  const headers = { 'content-type': 'application/msgpack' }
  expect(() => decodeValue(new Uint8Array([0xc1]), false, headers)).toThrow(/read message.bytes .* message.ack\(\)/)
})

test('an encoded value has a maximal size, and every kind of byte array is sent as bytes', () => {
  expect(() => encodeValue(['x'.repeat(1100)], null, BYTES_MAX)).toThrow(
    expect.objectContaining({ code: 'MESSAGE_TOO_LARGE' }),
  )
  const { value, headers } = encodeValue(new Uint8Array([1, 2]).buffer, null, BYTES_MAX)
  expect([value, headers]).toEqual([new Uint8Array([1, 2]), null])
})
