import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { errorFrom, plainError } from '../../src/node/threads/thread-messages.js'
import { asError, detailsOf, messageOf, reasonOf } from '../../src/node/thrown-value.js'

const fails = () => {
  throw new Error('no')
}
const revoked = Proxy.revocable({}, {})
revoked.revoke()
const circular: Record<string, unknown> = { id: 7 }
circular['cause'] = circular

const VALUES: readonly (readonly [name: string, thrown: () => unknown, reason: string | RegExp])[] = [
  ['an error', () => new TypeError('bad'), 'TypeError: bad'],
  ['a text', () => 'bad', 'bad'],
  ['undefined', () => undefined, 'undefined'],
  ['a symbol', () => Symbol('bad'), 'Symbol(bad)'],
  ['an object with a message', () => ({ code: '23505', message: 'duplicate key' }), 'duplicate key'],
  ['an object without a prototype', () => Object.assign(Object.create(null), { status: 402 }), '{ status: 402 }'],
  ['a list of objects', () => [{ field: 'name' }], "[ { field: 'name' } ]"],
  ['an error whose message is an object', () => Object.assign(new Error(), { message: { id: 7 } }), /id: 7/],
  ['an object that is its own cause', () => circular, /id: 7/],
  ['an object whose getters throw', () => Object.defineProperty({ toString: fails }, 'message', { get: fails }), /./],
  ['a revoked proxy', () => revoked.proxy, /./],
]

test.each(VALUES)('%s gives a useful reason, also from a thread', (_, thrown, reason) => {
  for (const value of [thrown(), errorFrom(structuredClone(plainError(thrown())))]) {
    expect(reasonOf(value)).toEqual(typeof reason === 'string' ? reason : expect.stringMatching(reason))
    expect(asError(value).message).toBeDefined()
    expect(() => detailsOf(value)).not.toThrow()
  }
})

test('an object becomes an error with its message and its fields', () => {
  const thrown = { code: 'DECLINED', message: 'the card was declined' }
  const error = asError(thrown)
  expect(error).toBeInstanceOf(Error)
  expect([error.message, Object(error).code, error.cause]).toEqual([thrown.message, thrown.code, thrown])
})

test('the details are the code, the chain of causes and the first calls of the stack, also from a thread', () => {
  const refused = Object.assign(new Error('connect\nrefused'), { code: 'ECONNREFUSED' })
  const cause = new AggregateError([refused], 'no address')
  const error = Object.assign(new Error(`long\n${'x'.repeat(5000)}`, { cause }), { code: 42 })
  for (const value of [error, errorFrom(plainError(error))]) {
    const { code, causes, stack } = detailsOf(value)!
    expect([code, causes]).toEqual(['42', 'AggregateError: no address\nError: connect refused (ECONNREFUSED)'])
    expect(stack).toMatch(/^Error: long\n {4}at .*thrown-value\.test/)
  }
  expect(detailsOf('bad')).toBeUndefined()
})

test('an error without a message is described by its inner errors, its cause, its code or its name', () => {
  const refused = ['::1', '127.0.0.1'].map((host) => new Error(`refused ${host}`))
  const errors: [Error, string][] = [
    [new AggregateError(refused), 'refused ::1; refused 127.0.0.1'],
    [new Error('', { cause: new AggregateError([...refused, 'late']) }), 'refused ::1; refused 127.0.0.1; late'],
    [Object.assign(new AggregateError([]), { code: 'ETIMEDOUT' }), 'ETIMEDOUT'],
    [new RangeError(), 'RangeError'],
  ]
  for (const [error, message] of errors) {
    expect([messageOf(error), GomqError.from(error).message]).toEqual([message, message])
    const reason = message === error.name ? message : `${error.name}: ${message}`
    expect([reasonOf(error), reasonOf(errorFrom(plainError(error)))]).toEqual([reason, reason])
  }
  const own = new Error()
  expect(messageOf(Object.assign(own, { cause: own }))).toBe('Error')
})
