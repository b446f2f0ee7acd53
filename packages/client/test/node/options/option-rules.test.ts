import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import {
  checkOptions,
  closest,
  duration,
  flag,
  group,
  integer,
  optionRules,
  refuseEmptyFilters,
  text,
  time,
} from '../../../src/node/options/option-rules.js'

interface Options {
  readonly from?: string
  readonly sizes?: { readonly messages?: number }
  readonly retain?: boolean
  readonly at?: Date
  readonly password?: string
  readonly waitMs?: number
}

const rules = optionRules<Options>({
  from: text(5),
  sizes: group<NonNullable<Options['sizes']>>({ messages: integer(1, 9) }),
  retain: flag,
  at: time,
  password: { ...text(5), isSecret: true },
  waitMs: duration,
})
const refusal = (message: string) =>
  expect.objectContaining({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(message) })

test.each<[unknown]>([
  [{}],
  [{ from: 'x', sizes: { messages: 9 }, retain: false, at: new Date(0) }],
  [{ from: undefined, sizes: null, other: undefined }],
  [{ retain: 1 }],
])('%j is taken as it is', (options) => {
  expect(checkOptions(options, rules)).toBe(options)
})

test.each<[unknown, string]>([
  [{ from: 5 }, 'from is 5; expected text of at most 5 bytes'],
  [{ from: '\ud800' }, 'from is'],
  [{ sizes: { messages: Number.NaN } }, 'sizes.messages is NaN; expected an integer from 1 to 9'],
  [{ at: '2026-01-01' }, 'at is "2026-01-01"; expected milliseconds since 1970 or a Date'],
  [{ form: 'x' }, 'this call has no option "form"; did you mean from?'],
  [{ customer_id: 1 }, 'no option "customer_id"; it has from, sizes, retain'],
  [{ messages: 1 }, 'no option "messages"; write sizes: { messages }'],
  [{ sizes: { message: 1 } }, 'sizes has no option "message"; did you mean sizes.messages?'],
  [{ retain: 'false' }, 'retain is "false"; expected true, false, 1 or 0'],
  [{ waitMs: '5000' }, 'waitMs is "5000"; expected milliseconds above 0'],
  [{ waitMs: 0 }, 'waitMs is 0'],
  [{ sizes: false }, 'sizes is false; expected an object of options'],
  [5, 'the last argument is 5; expected an object of options'],
  [null, 'the last argument is null; expected an object of options'],
])('%j is refused', (options, message) => {
  expect(() => checkOptions(options, rules)).toThrow(refusal(message))
})

test('an error does not repeat a secret', () => {
  expect(() => checkOptions({ password: 123_456 }, rules)).toThrow(refusal('password is not valid'))
})

test('options may be an instance of a class, with getters', () => {
  class Message {
    offset = 1
    get from() {
      return 5
    }
  }
  expect(() => checkOptions(new Message(), rules)).toThrow(refusal('from is 5'))
})

test('a name is close to another if one or two letters differ', () => {
  expect([
    closest('Retain', ['from', 'retain']),
    closest('x', ['y']),
    closest('disconect', ['disconnected']),
    closest('foo', ['qos']),
    closest('delay', ['delayMs', 'qos']),
  ]).toEqual(['retain', undefined, undefined, undefined, 'delayMs'])
})

test.each([
  ['retryLimit', 'give maxAttempts'],
  ['limiter', 'give rate:'],
  ['lifo', 'priorities'],
  ['removeChildren', 'children: true'],
  ['priority', 'mq.queue'],
  ['removeOnFail', 'keep: { dead'],
  ['opts', 'into the message itself'],
])("BullMQ's %s gets the advice '%s'", (name, advice) => {
  expect(() => checkOptions({ [name]: {} }, rules)).toThrow(refusal(advice))
})

test('an option of another call is refused, and the error says where it belongs', () => {
  const paint = optionRules<{ colour?: string }>({ colour: text(5) }, 'paint')
  optionRules<{ soap?: string }>({ soap: text(5) }, 'wash')
  expect(() => checkOptions({ soap: 'mild' }, paint)).toThrow('paint has no option "soap"; it is an option of wash')
  checkOptions({ soap: 'mild' }, optionRules<object>({}, 'dry', ['soap']))
})

test('the names in a plain object of another realm are checked', () => {
  expect(() => checkOptions(runInNewContext('({ form: 1 })'), rules)).toThrow(refusal('no option "form"'))
})

test('a filter without a value is refused, also if it is a getter of a class', () => {
  class Filter {
    get tenant() {
      return undefined
    }
  }
  expect(() => refuseEmptyFilters('read', new Filter(), ['kind', 'tenant'])).toThrow(
    refusal('the filter tenant is undefined'),
  )
})
