import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { parseAddress } from '../../../src/node/connecting/address.js'

test.each([
  ['gomq://h:1', 'h', 1, false],
  ['gomqs://h', 'h', 9000, true],
  ['h:7', 'h', 7, false],
  ['127.0.0.1', '127.0.0.1', 9000, false],
  ['gomq://[::1]:5', '::1', 5, false],
])('%s is an address', (text, host, port, isTls) => {
  expect(parseAddress(text)).toEqual({ host, port, isTls, text })
})

test.each([
  ['gomq://ann:secret@h:1', 'gomq://h:1', 'ann', 'secret'],
  ['ann:p%40ss%2F@h:1', 'h:1', 'ann', 'p@ss/'],
  ['gomqs://ann@h', 'gomqs://h', 'ann', ''],
])('%s names a user, who stands in no message', (given, text, username, password) => {
  expect(parseAddress(given)).toMatchObject({ text, credentials: { username, password } })
})

test('the error about an invalid address does not repeat its password', () => {
  for (const text of ['http://ann:secret@h', 'gomq://ann:secret@h:99999', 'gomq://ann:%secret@h'])
    expect(() => parseAddress(text)).toThrow(
      expect.not.objectContaining({ message: expect.stringContaining('secret') }),
    )
})

test.each(['', 'http://h', 'gomq://', 'gomq://h:99999', 'a b'])("'%s' is not an address", (text) => {
  expect(() => parseAddress(text)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
})

test.each(['se/cret', 'se?cret', 'se#cret', 'se@/cret', '12/cret'])('the password %s is not shown', (password) => {
  for (const scheme of ['gomq://', 'http://', '']) {
    let shown: string
    try {
      shown = parseAddress(`${scheme}ann:${password}@h`).text
    } catch (error) {
      shown = inspect(error)
    }
    expect(shown).not.toContain('cret')
  }
})
