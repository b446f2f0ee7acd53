import { expect, test } from 'vitest'
import { messagesOf } from '../../../src/commands/topics/pub.js'

test.each([
  [['hello', 'world', 'everyone'], ['hello world everyone']],
  [['hello  world', ' x'], ['hello  world  x']],
  [[''], ['']],
  [['-'], ['-']],
  [[], []],
])('the words %j become the messages %j', (words, messages) => {
  expect(messagesOf(words, {})).toEqual(messages)
})

test('with --each every word is a message of its own', () => {
  expect(messagesOf(['a b', 'c', ''], { each: true })).toEqual(['a b', 'c', ''])
})
