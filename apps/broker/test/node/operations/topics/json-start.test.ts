import { packValue } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { jsonStartOf } from '../../../../src/node/operations/topics/json-start.js'

test('each start of an object gives a start of its JSON, and all its bytes give all of it', () => {
  const numbers = Array.from({ length: 20 }, (_, power) => (-7) ** (power - 3))
  const value = { at: new Date(1e12 + 1), numbers, rows: [{ ok: true, none: null }, [], {}], note: '"€'.repeat(70) }
  const [bytes, json] = [packValue(value), JSON.stringify(value)]
  for (let end = 1; end < bytes.byteLength; end++) {
    const start = jsonStartOf(bytes.subarray(0, end))!
    expect(start).toBe(json.slice(0, start.length))
  }
  expect(jsonStartOf(bytes)).toBe(json)
})

test('the JSON ends before a binary field', () => {
  expect(jsonStartOf(packValue({ id: 2n ** 60n, photo: new Uint8Array(9) }))).toBe(`{"id":${2n ** 60n},"photo":`)
})

test.for(['89504e470d0a', 'ffd8ffe0', '91010203', '91c4050000', 'a5616263', '81a1ff01', '81a1610102'])(
  '%s is binary',
  (hex) => {
    expect(jsonStartOf(Buffer.from(hex, 'hex'))).toBeUndefined()
  },
)
