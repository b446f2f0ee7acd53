import { meansOff, meansOn, optionText, withoutLineEnd } from '@gomq/protocol'
import { expect, test } from 'vitest'

test.each([
  'info',
  ' info ',
  'info\r',
  '"info"',
  "'info'",
  '“info”',
  '„info“',
  '\ufeffinfo\n',
  '" info "',
  '\u00a0info',
])('%j means info', (text) => {
  expect(optionText(text)).toBe('info')
})

test('quotation marks inside a text stay', () => {
  for (const text of ["O'Neil", '"a" and "b"', '"', 'a "b"']) expect(optionText(text)).toBe(text)
})

test('there are several words for on and off', () => {
  for (const text of ['off', 'OFF', 'false', 'none', 'no'])
    expect([meansOff(text), meansOn(text)]).toEqual([true, false])
  for (const text of ['on', 'True', 'yes']) expect([meansOff(text), meansOn(text)]).toEqual([false, true])
  expect([meansOff('offline'), meansOn('')]).toEqual([false, false])
})

test('a password keeps its spaces, without the line end of its file', () => {
  expect(withoutLineEnd(' pass word \r\n')).toBe(' pass word ')
})
