import { GomqError, packValue, unpackValue } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'

class Row {
  id = 7
}

class Cursor extends Row {
  next(): number {
    return this.id + 1
  }
}

const unchanged = (value: unknown) => unpackValue(packValue(value, { name: 'checkpoint', refusesChange: true }))

const anyValue = fc.anything({
  maxDepth: 2,
  maxKeys: 3,
  withMap: true,
  withSet: true,
  withBoxedValues: true,
  values: [
    fc.string({ unit: 'binary' }),
    fc.double(),
    fc.maxSafeInteger(),
    fc.oneof(fc.bigInt(-9n, 9n), fc.bigInt(0n, 2n ** 65n)),
    fc.date(),
    fc.uint8Array(),
    fc.constantFrom(null, true, '\ud800', Symbol(), () => {}),
    fc.constantFrom(new Row(), new Cursor(), new URL('a:b'), new ArrayBuffer(1), /a/, { toJSON: () => 1 }),
  ],
})

test('a value that must not change is refused, or comes back equal', () => {
  const seen = { refused: 0, equal: 0 }
  fc.assert(
    fc.property(anyValue, (value) => {
      let copy: unknown
      try {
        copy = unchanged(value)
      } catch (error) {
        expect(error).toBeInstanceOf(GomqError)
        return void seen.refused++
      }
      seen.equal++
      expect(copy).toEqual(value)
    }),
    { numRuns: 2000 },
  )
  expect(Math.min(seen.refused, seen.equal)).toBeGreaterThan(300)
})

test.for([
  [
    { sent: new Set([1]) },
    'checkpoint.sent would not come back as it is (Set); store [...it], and read it with new Set',
  ],
  [[new (class extends Cursor {})()], 'checkpoint[0] would not come back as it is (Object); store plain data'],
  [{ id: 7n }, 'checkpoint.id would not come back as it is (small bigint); store String(it)'],
  [[1, () => {}], 'checkpoint[1] would not come back as it is (function); use null'],
  [[new Error(), new Set()], 'checkpoint[1] would not come back as it is (Set)'],
] as const)('a refusal has the path and the cure: %$', ([value, message]) => {
  expect(() => unchanged(value)).toThrow(message)
})

test('the outcomes of promises are converted as in a payload', async () => {
  const detailed = Object.assign(new Error(), { toJSON: () => ({ tried: new Set([1]), retry() {} }) })
  const errors = [new TypeError('bounced'), new DOMException('late', 'TimeoutError'), detailed]
  const settled = await Promise.allSettled(errors.map((error) => Promise.reject(error)))
  const reasons = [{ name: 'TypeError', message: 'bounced' }, { name: 'TimeoutError', message: 'late' }, { tried: [1] }]
  expect(unchanged(settled)).toStrictEqual(reasons.map((reason) => ({ status: 'rejected', reason })))
  expect(unchanged(await Promise.all([Promise.resolve()]))).toStrictEqual([null])
})

test('an instance without methods, and a field that is undefined, count as plain data', () => {
  expect(unchanged({ row: new Row(), next: undefined })).toStrictEqual({ row: { id: 7 } })
})
