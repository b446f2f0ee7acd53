import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { GomqError } from '../../../src/errors.js'
import { VALUE_DEPTH_MAX, VALUE_ELEMENTS_MAX } from '../../../src/limits.js'
import { unpackValue } from '../../../src/value/value-reader.js'
import { bytesOf, packValue } from '../../../src/value/value-writer.js'
import { encodeMsgpack } from '../../../src/wire/msgpack.js'

const returned = (value: unknown) => unpackValue(packValue(value))
const refusal = (message: string | RegExp) =>
  expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringMatching(message) })

class Order {
  id = 7
  get total() {
    return this.id
  }
}

const TYPE_ERROR = { error: { name: 'TypeError', message: 'bad' } }

test('fields that JSON.stringify omits inside a value are omitted here, too', () => {
  const value = {
    ...{ id: 1, save: () => 0, tag: Symbol('x'), [Symbol('y')]: 2, none: undefined },
    list: [() => 0, Symbol('x'), undefined, Object.assign([], { a: 1 })],
    odd: [new Date(Number.NaN)],
    boxed: [Object(1), Object('x'), Object(false)],
    given: { toJSON: () => undefined, id: 2 },
    // biome-ignore lint/suspicious/noSparseArray: programs have them.
    holes: [1, , 2],
  }
  expect(returned(value)).toEqual({ ...JSON.parse(JSON.stringify(value)), given: null })
})

describe('a value is the same after encoding and decoding', () => {
  test('if it is made of text, numbers, bytes, dates, arrays and objects', async () => {
    const any = fc.anything({
      withDate: true,
      withNullPrototype: true,
      withObjectString: true,
      stringUnit: 'binary',
      key: fc.oneof(fc.string(), fc.string({ unit: 'binary' }), fc.constantFrom('__proto__', 'constructor', '7', '')),
      values: [
        fc.string({ unit: 'binary' }),
        fc.double(),
        fc.maxSafeInteger(),
        fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n }),
        fc.uint8Array(),
        fc.boolean(),
        fc.constant(null),
        fc.constant(undefined),
      ],
    })
    await fc.assert(
      fc.property(any, (value) => {
        let packed: Uint8Array
        try {
          packed = packValue(value)
        } catch (error) {
          // Only undefined or an invalid date as the whole value, and half a surrogate pair, may be refused here.
          expect(error).toEqual(refusal(/ is undefined| invalid Date| surrogate pair/))
          return
        }
        expect(unpackValue(packed)).toEqual(expected(value))
      }),
      { numRuns: 500 },
    )
  })

  test.each<[string, unknown, unknown]>([
    ['a negative zero', [-0], [-0]],
    ['numbers that JSON has not', [Number.NaN, Infinity, -Infinity], [Number.NaN, Infinity, -Infinity]],
    ['large numbers', [2 ** 53, 1e20, -(2 ** 63)], [2 ** 53, 1e20, -(2 ** 63)]],
    ['64-bit integers', [2n ** 64n - 1n, -(2n ** 63n), 2n ** 53n], [2n ** 64n - 1n, -(2n ** 63n), 2n ** 53n]],
    ['a small bigint, as a number', [7n, -7n], [7, -7]],
    ['dates of any year', [new Date(-1), new Date(8.64e15), new Date(-8.64e15), new Date(1e12 + 7)], undefined],
    ['dates beyond 2106 and 2514', [new Date('2106-02-07T06:28:16Z'), new Date('2514-05-30T01:53:04.001Z')], undefined],
    ['empty ones', ['', [], {}, new Uint8Array()], undefined],
    ['fields without undefined', { a: undefined, b: { c: undefined, d: 1 } }, { b: { d: 1 } }],
    ['more than 15 fields, some undefined', { ...[...'abcdefghijklmnopqrstuvwxyz'], 3: undefined }, undefined],
    ['what is shared twice', ((a) => [a, a])({ x: 1 }), [{ x: 1 }, { x: 1 }]],
    ['an instance of a class by its fields', new Order(), { id: 7 }],
    [
      'what toJSON gives',
      { url: new URL('http://a/b'), own: { toJSON: () => ({ x: 1 }) } },
      { url: 'http://a/b', own: { x: 1 } },
    ],
    ['a Map as an object', new Map<unknown, unknown>([['a', new Map([[1, 'b']])]]), { a: { 1: 'b' } }],
    ['a Set as an array', new Set([1, 'a']), [1, 'a']],
    ['an Error by its name and message', { error: new TypeError('bad', { cause: 1 }) }, TYPE_ERROR],
    [
      'a getter once',
      {
        get at() {
          return 1
        },
      },
      { at: 1 },
    ],
    ['a proxy as what is behind it', new Proxy({ a: [1] }, {}), { a: [1] }],
    ['long texts', ['é'.repeat(31), 'é'.repeat(200), '€'.repeat(5000), 'x'.repeat(70_000)], undefined],
  ])('%s', (_, value, as) => {
    expect(returned(value)).toEqual(as ?? value)
  })

  test('if it consists of bytes of any kind', () => {
    const buffer = new Uint8Array([1, 2, 3, 4]).buffer
    const shared = new SharedArrayBuffer(2)
    const views = [new DataView(buffer, 1, 2), new Uint8Array(buffer, 3), new Uint8ClampedArray([255, 0])]
    const value = [Buffer.from('ab'), buffer, shared, ...views]
    const bytes = [[97, 98], [1, 2, 3, 4], [0, 0], [2, 3], [4], [255, 0]].map((each) => new Uint8Array(each))
    expect(returned(value)).toEqual(bytes)
    expect(value.map(bytesOf).map((each) => new Uint8Array(each!))).toEqual(bytes)
    expect([bytesOf('x'), bytesOf({}), bytesOf(new Int8Array(1)), bytesOf(null)]).toEqual(Array(4).fill(undefined))
  })

  test('and no name in it reaches a prototype', () => {
    const value = JSON.parse('{"__proto__": {"x": 1}, "constructor": 2}') as object
    const back = returned(value) as Record<string, unknown>
    expect([Object.getPrototypeOf(back), Object.keys(back)]).toEqual([Object.prototype, ['__proto__', 'constructor']])
    expect(({} as Record<string, unknown>)['x']).toBeUndefined()
  })

  test('with 100 levels, or with a million numbers', () => {
    let nested: unknown = 'leaf'
    for (let level = 0; level < 100; level++) nested = level % 2 ? [nested] : { child: nested }
    expect(returned(nested)).toEqual(nested)
    const numbers = Array.from({ length: 1_000_000 }, (_, i) => i / 2)
    const back = returned(numbers) as number[]
    expect([back.length, back.every((each, i) => each === i / 2)]).toEqual([1_000_000, true])
  })

  test('whatever names the fields of earlier values had', async () => {
    const names = ['', 'a', 'ab', 'ä', 'x'.repeat(15), 'x'.repeat(16), 'x'.repeat(40)]
    const row = fc.dictionary(fc.constantFrom(...names), fc.constantFrom(1, 'y'.repeat(3000)))
    await fc.assert(
      fc.property(fc.array(row, { maxLength: 40, size: 'max' }), (rows) => {
        for (const value of [rows, rows, rows.slice(1)])
          expect(JSON.stringify(returned(value)) === JSON.stringify(value)).toBe(true)
      }),
    )
  })

  test('in separate memory, also if encoding it encodes another value', () => {
    const inner: Uint8Array[] = []
    const value = {
      before: 'x'.repeat(100),
      get nested() {
        inner.push(packValue({ other: 'y'.repeat(100) }))
        return 1
      },
      after: 'z'.repeat(100),
    }
    const first = packValue(value)
    for (let i = 0; i < 10_000; i++) packValue({ i, text: 'other' })
    expect(unpackValue(first)).toEqual({ before: 'x'.repeat(100), nested: 1, after: 'z'.repeat(100) })
    expect(unpackValue(inner[0]!)).toEqual({ other: 'y'.repeat(100) })
  })
})

describe('a value that would not be the same afterwards is refused with the path', () => {
  const cycle: Record<string, unknown> = {}
  cycle['self'] = [cycle]
  const revoked = Proxy.revocable({}, {})
  revoked.revoke()

  const refused: [unknown, string][] = [
    [() => 0, 'value is a function'],
    [Symbol('x'), 'value is a symbol'],
    [undefined, 'value is undefined'],
    [new Date(Number.NaN), 'value is an invalid Date'],
    [{ samples: new Float64Array(2) }, 'value.samples is a Float64Array'],
    [new Int8Array(2), 'value is a Int8Array'],
    [[2n ** 64n], 'value[0] is a bigint of more than 64 bits'],
    [{ a: 'x\ud800' }, 'value.a holds half a surrogate pair'],
    [{ a: `${'x'.repeat(5000)}\udc00` }, 'value.a holds half a surrogate pair'],
    [{ '\ud800': 1 }, 'value["\\ud800"] holds half a surrogate pair'],
    [{ items: [0, { 'first name': 'x\ud800' }] }, 'value.items[1]["first name"] holds half'],
    [Promise.resolve(), 'value is a Promise; await it'],
    [{ total: Promise.resolve() }, 'value.total is a Promise; await it'],
    [{ a: [new Headers()] }, 'Headers, whose data is not in public fields'],
    [/x/, 'value is a RegExp'],
    [(function* () {})(), 'value is a Generator without fields'],
    [new URLSearchParams('a=1'), 'value is a URLSearchParams'],
    [new Map([[{}, 1]]), 'value is a Map with a key that is a object'],
    [
      new Map<unknown, number>([
        [1, 1],
        ['1', 2],
      ]),
      "value is a Map with both 1 and '1'",
    ],
    [revoked.proxy, 'value cannot be read'],
    [
      {
        a: {
          get b(): never {
            throw new Error('no')
          },
        },
      },
      'value.a.b cannot be read: no',
    ],
    [cycle, 'or holds itself'],
  ]
  test.each(refused.map(([value, message]) => [message, value] as const))('%s', (message, value) => {
    expect(() => packValue(value)).toThrow(
      expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(message) }),
    )
    // The data of the failed call was discarded.
    expect(returned([1])).toEqual([1])
  })

  test('a value that is too large is refused while it is encoded', () => {
    const tooLarge = expect.objectContaining({ code: 'MESSAGE_TOO_LARGE' })
    // The value is doubled 60 times, so encoding all of it would never end.
    let shared: unknown = 'x'
    for (let i = 0; i < 60; i++) shared = [shared, shared]
    expect(() => packValue(shared, { bytesMax: 1_000_000 })).toThrow(tooLarge)
    expect(() => packValue(['x'.repeat(2_000_000)], { bytesMax: 1_000_000 })).toThrow(tooLarge)
  })
})

describe('a decoded value', () => {
  test('has the same limits as an encoded one', () => {
    const nested = (depth: number): unknown => {
      let value: unknown = 0
      for (let i = 0; i < depth; i++) value = [value]
      return value
    }
    returned(nested(VALUE_DEPTH_MAX))
    expect(() => packValue(nested(VALUE_DEPTH_MAX + 1))).toThrow(refusal('nested deeper than 512'))
    const deeper = new Uint8Array(VALUE_DEPTH_MAX + 2).fill(0x91)
    deeper[VALUE_DEPTH_MAX + 1] = 0
    expect(() => unpackValue(deeper)).toThrow(/nested deeper than 512/)

    const wide = new Uint8Array(5 + VALUE_ELEMENTS_MAX + 1)
    wide.set([0xdd, 0x00, 0x98, 0x96, 0x81])
    expect(() => unpackValue(wide)).toThrow(/more than 10000000 elements/)
    expect(() => packValue(Array(VALUE_ELEMENTS_MAX + 1).fill(0))).toThrow(refusal('more than 10000000 elements'))
  })

  test('may come from another encoder: dates, undefined and everything else that msgpackr has stored', () => {
    const dates = [new Date(0), new Date(1_700_000_000_123), new Date(-1), new Date(1e13)]
    expect(unpackValue(encodeMsgpack({ dates, none: [undefined], big: 2n ** 60n }))).toEqual({
      dates,
      none: [null],
      big: 2n ** 60n,
    })
    expect((unpackValue(encodeMsgpack(new Date(Number.NaN))) as Date).getTime()).toBeNaN()
    expect(unpackValue(encodeMsgpack(new Map([[1, 'a']])))).toEqual({ 1: 'a' })
    expect(unpackValue(new Uint8Array([0xca, 0x3f, 0xc0, 0, 0]))).toBe(1.5)
  })

  test('is a valid value or refused with a GomqError, whatever the bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        try {
          unpackValue(bytes)
        } catch (error) {
          expect(error).toBeInstanceOf(GomqError)
          expect((error as GomqError).code).toBe('BAD_RECORD')
        }
      }),
      { numRuns: 5000 },
    )
    for (const bytes of [
      [],
      [0xc1],
      [0x91],
      [0xc0, 0xc0],
      [0xd4, 0x72, 0x40],
      [0xdd, 255, 255, 255, 255],
      [0xa1, 0xff],
    ])
      expect(() => unpackValue(new Uint8Array(bytes))).toThrow(expect.objectContaining({ code: 'BAD_RECORD' }))
  })
})

/** The expected result: small bigints as numbers, and no undefined fields. */
function expected(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? null : value
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  if (Array.isArray(value)) return value.map((each) => (each === undefined ? null : expected(each)))
  const object: Record<string, unknown> = Object.create(null) as Record<string, unknown>
  for (const [name, each] of Object.entries(value)) if (each !== undefined) object[name] = expected(each)
  return object
}
