import { expect, test } from 'vitest'
import { withLineEndsOf, withLineFeeds } from '../../src/parts/line-ends.js'

const MIXED = 'a\r\nb\nc\rd\r\n'

test.for([
  ['a changed word', MIXED, 'a\nbig\nc\nd\n', 'a\r\nbig\nc\rd\r\n'],
  ['a split line', MIXED, 'a\nb\nc\nnew\nd\n', 'a\r\nb\nc\rnew\r\nd\r\n'],
  ['a removed line', MIXED, 'a\nc\nd\n', 'a\r\nc\rd\r\n'],
  ['a new last line', 'a\r\nb', 'a\nb\nc', 'a\r\nb\r\nc'],
  ['the first line end', 'a', 'a\nb', 'a\nb'],
  ['an empty text', MIXED, '', ''],
  ['no edit', MIXED, withLineFeeds(MIXED), MIXED],
] as const)('the other line ends stay after %s', ([, before, edited, after]) => {
  expect(withLineEndsOf(before, edited)).toBe(after)
})
