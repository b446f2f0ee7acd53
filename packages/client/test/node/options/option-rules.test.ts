import { expect, test, vi } from 'vitest'
import {
  checkOptions,
  closest,
  duration,
  flag,
  group,
  integer,
  optionRules,
  refuseUnknown,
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

test('values that released clients accepted are accepted, and a probable mistake is reported once', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const calls: [unknown, unknown][] = [
    [
      { form: 'x', from: 'y' },
      { form: 'x', from: 'y' },
    ],
    [{ customer_id: 1 }, { customer_id: 1 }],
    [
      { retain: 'true', from: 'x', other: 1 },
      { retain: true, from: 'x' },
    ],
    [{ waitMs: '5000' }, { waitMs: 5000 }],
    [
      { waitMs: 0, from: 'x' },
      { waitMs: undefined, from: 'x' },
    ],
    [{ sizes: false }, { sizes: {} }],
    [5, {}],
  ]
  for (let round = 0; round < 2; round++)
    for (const [given, counts] of calls) expect(checkOptions(given, rules)).toEqual(counts)
  expect(warn.mock.calls.map(([message]) => message)).toEqual([
    'there is no option form, and it is ignored; did you mean from?',
    'there is no option customer_id, and it is ignored; remove it from the call',
    'retain is "true"; expected true, false, 1 or 0; it counts as true',
    'there is no option other, and it is ignored; remove it from the call',
    'waitMs is "5000"; expected milliseconds above 0, or Infinity; it counts as 5000',
    'sizes is false and is ignored; expected an object of options',
    'the last argument is 5 and is ignored; expected an object of options',
  ])
  warn.mockRestore()
})

test.each<[unknown, string]>([
  [{ from: 5 }, 'from is 5; expected text of at most 5 bytes'],
  [{ from: '\ud800' }, 'from is'],
  [{ sizes: { messages: Number.NaN } }, 'sizes.messages is NaN; expected an integer from 1 to 9'],
  [{ at: '2026-01-01' }, 'at is "2026-01-01"; expected milliseconds since 1970 or a Date'],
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

test('an option of another queue is ignored with advice', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  checkOptions({ retryLimit: 3 }, rules)
  expect(warn.mock.calls.map(([message]) => message)).toEqual([
    'there is no option retryLimit, and it is ignored; give maxAttempts to the worker, or to one job of mq.queue',
  ])
  warn.mockRestore()
})

test.each([
  ['limiter', 'give rate:'],
  ['lifo', 'priorities'],
  ['removeChildren', 'children: true'],
  ['priority', 'mq.queue'],
  ['removeOnFail', 'keep: { dead'],
  ['opts', 'into the message itself'],
])("BullMQ's %s gets the advice '%s'", (name, advice) => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  checkOptions({ [name]: {} }, rules)
  expect(warn.mock.calls.map(([message]) => message)).toEqual([expect.stringContaining(advice)])
  warn.mockRestore()
})

test('an option of another call is left out, with one warning for each call that says where it belongs', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const paint = optionRules<{ colour?: string }>({ colour: text(5) }, 'paint')
  const wash = optionRules<{ soap?: string }>({ soap: text(5) }, 'wash')
  const dry = optionRules<object>({}, 'dry', ['soap'])
  for (let round = 0; round < 2; round++) {
    const both = { colour: 'red', soap: 'mild' }
    expect([paint, wash, dry].map((each) => checkOptions(both, each))).toEqual([
      { colour: 'red' },
      { soap: 'mild' },
      { soap: 'mild' },
    ])
    checkOptions({ messages: 1 }, rules)
  }
  expect(warn.mock.calls.map(([message]) => message)).toEqual([
    'paint ignores the option soap; it is an option of wash',
    'wash ignores the option colour; it is an option of paint',
    'dry ignores the option colour; it is an option of paint',
    'this call ignores the option messages; write sizes: { messages }',
  ])
  warn.mockRestore()
})

test('a new method refuses an unknown option', () => {
  expect(() => refuseUnknown({ wait: 5 }, rules)).toThrow('there is no option wait; did you mean waitMs?')
  expect(() => refuseUnknown({ tz: 'x' }, rules)).toThrow('there is no option tz; there are from, sizes, retain')
  refuseUnknown({ waitMs: 5 }, rules)
})
