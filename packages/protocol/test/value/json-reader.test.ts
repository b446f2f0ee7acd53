import { jsonOf, packedText, packValue, parseJson, unpackValue } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'

const refusal = (message: string) =>
  expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(message) })

test('JSON is read as JSON.parse does, except that integers above 2^53 become a bigint', async () => {
  const any = fc.jsonValue({ maxDepth: 5, stringUnit: 'binary' })
  const int64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n })
  await fc.assert(
    fc.property(any, int64, fc.constantFrom('', ' ', '\n\t'), (value, integer, space) => {
      const text = JSON.stringify({ value, integer: '?' }, null, space).replace(/"\?"(?=\s*\}$)/, `${integer}`)
      const read = parseJson(text) as { value: unknown; integer: unknown }
      expect(JSON.stringify(read.value, digits)).toBe(JSON.stringify(value, digits))
      expect(BigInt(read.integer as bigint)).toBe(integer)
      expect(typeof read.integer).toBe(Number.isSafeInteger(Number(integer)) ? 'number' : 'bigint')
    }),
    { numRuns: 500 },
  )
})

test('numbers stay exact, and digits inside text are not changed', () => {
  const text =
    '[1e3, -0, 0.1234567890123456789, 100000000000000000000, "1234567890123456789", 1.5e300, {"a\\"b\\\\":1e-400}]'
  expect(parseJson(text)).toEqual(JSON.parse(text))
})

test('an integer above 2^53 is a bigint even if a double represents it, unless it has an exponent', () => {
  expect(parseJson(`[${2n ** 53n}, ${2n ** 60n}, 1e18]`)).toEqual([2n ** 53n, 2n ** 60n, 1e18])
})

test('a number that would be rounded is refused with its path', () => {
  expect(() => parseJson('{"items":[1,{"id":12345678901234567890123}]}')).toThrow(
    refusal('items[1].id is an integer of'),
  )
  expect(() => parseJson('{"a":{"b":1e400}}')).toThrow(refusal('a.b is beyond the range of a double'))
  expect(() => parseJson(`[${'9'.repeat(1_000_000)}]`)).toThrow(refusal('[0] is'))
  expect(() => parseJson(`${'['.repeat(600)}1234567890123456789${']'.repeat(600)}`)).toThrow(refusal('nested deeper'))
  expect(() => parseJson('[1234567890123456789')).toThrow(SyntaxError)
})

test('values without a type in JSON become text without loss', () => {
  const value = {
    at: new Date(0),
    bytes: new Uint8Array(50_000).fill(7),
    ids: [2n ** 60n, 1],
    odd: [Number.NaN, -Infinity, null, true],
  }
  expect(JSON.parse(JSON.stringify(jsonOf(unpackValue(packValue(value)))))).toEqual({
    at: '1970-01-01T00:00:00.000Z',
    bytes: Buffer.from(value.bytes).toString('base64'),
    ids: ['1152921504606846976', 1],
    odd: ['NaN', '-Infinity', null, true],
  })
})

/** JSON as Python writes it, with names that look like numbers and with whole floats. */
const { json } = fc.letrec<{ json: string }>((tie) => {
  const name = fc.constantFrom('"42"', '"7"', '"0"', '"a"', '"1.0"', '"\\""', '"__proto__"', '"toJSON"', '""')
  const fields = fc.uniqueArray(fc.tuple(name, tie('json')), { selector: ([each]) => each })
  return {
    json: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('null', 'true', 'false', '"1.0"', '"\\\\"', '0.5', '-0.0', '10000000000.0', '1800000000001'),
      fc.integer().chain((whole) => fc.constantFrom(`${whole}`, `${whole}.0`)),
      fc.array(tie('json')).map((items) => `[${items.join()}]`),
      fields.map((all) => `{${all.map((field) => field.join(':')).join()}}`),
    ),
  }
})

test('JSON that is packed comes back with its order and its numbers', () => {
  fc.assert(
    fc.property(json, fc.constantFrom(':', ' : '), (text, colon) => {
      const value = parseJson(text.replaceAll(':', colon), JSON.parse, { packedParts: 'all' })
      expect(packedText(packValue(value))).toBe(text)
      expect(unpackValue(packValue(value))).toEqual(JSON.parse(text))
      expect(JSON.stringify(value)).toBe(JSON.stringify(JSON.parse(text)))
    }),
    { numRuns: 1000 },
  )
})

test('only the named fields keep their form, so the others are plain numbers and objects', () => {
  const text = '{"delayMs":5.0,"headers":{"2":"b","1":"a"},"jobs":[{"body":1e3}]}'
  const { jobs, ...others } = parseJson(text, JSON.parse, { packedParts: new Set(['body']) }) as { jobs: unknown }
  expect(others).toStrictEqual({ delayMs: 5, headers: { 1: 'a', 2: 'b' } })
  expect(packedText(packValue(jobs))).toBe('[{"body":1000.0}]')
})

test('the whole numbers of JavaScript stay integers, although the large ones are stored as doubles', () => {
  expect(packedText(packValue([1, -0, 2 ** 32, -(2 ** 31) - 1]), true)).toBe('[1,0,4294967296,-2147483649]')
})

/** Converts large integers to text, so that a bigint equals the double that JavaScript prints with the same digits. */
function digits(_: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value)
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? JSON.stringify(value) : value
}
