import { inspect } from 'node:util'
import { parseJsonFile, parseJsonText } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'

test.each([
  ['{ "users": [\n  { "name": "ann" },\n] }', 'line 3, column 1: a value is expected here; put no comma before a'],
  ['{ "a": 1, }', 'line 1, column 11: a name in " is expected here; put no comma before a closing bracket'],
  ['{\r\n  "a": 1\r\n  "b": 2\r\n}', 'line 3, column 3: a comma or a closing bracket is missing before this'],
  ['// our users\n{}', 'line 1, column 1: JSON has no comments'],
  ["{ 'a': 1 }", 'column 3: this is not a value; text needs straight double quotes (")'],
  ['{ “a”: 1 }', 'column 3: this is not a value; text needs straight double quotes (")'],
  ['{ a: 1 }', 'column 3: this is not a value; text needs straight double quotes (") around it'],
  ['{ 1: 1 }', 'column 3: a name in " is expected here'],
  ['{ "a" 1 }', 'column 7: a ":" is missing'],
  ['{ "a": 1. }', 'column 8: this is not a number'],
  ['{ "a": "secrets\\ann" }', 'column 8: a "\\" in this text has no meaning'],
  ['{ "a": "secret\n}', 'column 8: this text has no " at its end'],
  ['{ "a": "se\tcret" }', 'column 8: this text holds a control character'],
  ['{ "a": [1, 2 }', 'column 14: a comma or a closing bracket is missing'],
  ['{ "a": [1, 2]', 'column 14: it ends before the last "}"'],
  ['{} {}', 'column 4: nothing may follow the end'],
  [' ', 'it is empty'],
])('%j is refused with the place and what to do', (text, message) => {
  expect(() => parseJsonFile(text)).toThrow(message)
})

test('not even the cause of an error quotes the text', () => {
  expect(() => parseJsonFile('{ "password": secret }')).toThrow(
    expect.toSatisfy((error) => !inspect(error).includes('secret')),
  )
})

test('a text that is nested too deeply to be searched is refused', () => {
  expect(() => parseJsonText('['.repeat(1_000_000))).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
})

test('a configuration file with a field twice in an object is refused, while a message is read as JSON.parse does', () => {
  const twice = '{ "users": [{ "name": "ann" }],\n  "roles": [],\n  "us\\u0065rs": [] }'
  expect(() => parseJsonFile(twice)).toThrow('has a field twice, in line 3, column 3; merge the two')
  expect(parseJsonText(twice)).toEqual({ users: [], roles: [] })
  const once = '{ "a": { "a": 1, "b": "a" }, "b": [{ "a": "{\\"a\\":" }, { "a": 2 }] }'
  expect(parseJsonFile(once)).toEqual(JSON.parse(once))
})

test('every valid JSON text is read, and every other is refused with the position and without repeating its content', async () => {
  const piece = fc.constantFrom('{', '}', '[', ']', ',', ':', '"secret"', '1', '-', 'null', ' ', '\n', '\\', '"')
  const broken = fc.array(piece, { maxLength: 8 }).map((pieces) => pieces.join(''))
  const cut = fc.tuple(fc.json(), fc.nat()).map(([text, at]) => text.slice(0, at % (text.length + 1)))
  await fc.assert(
    fc.property(fc.oneof(broken, cut, fc.json()), (text) => {
      let value: unknown
      try {
        value = JSON.parse(text)
      } catch {
        expect(() => parseJsonFile(text)).toThrow(/^is not valid JSON in line \d+, column \d+: (?!.*secret)/)
        return
      }
      expect(parseJsonFile(text)).toEqual(value)
    }),
    { numRuns: 2000 },
  )
})
