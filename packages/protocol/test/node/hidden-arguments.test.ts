import { expect, test } from 'vitest'
import { shownArguments } from '../../src/node/hidden-arguments.js'

test('secrets in arguments are hidden, and everything else is shown', () => {
  const flags = ['--secret', '--password']
  const given = ['--secret', 's3cret', '--password=s3cret=', '--tcp', '127.0.0.1:9000', 'a', 'mail@mq.example']
  const shown = ['--secret', '...', '--password=...', '--tcp', '127.0.0.1:9000', 'a', 'mail@mq.example']
  expect(shownArguments(given, flags)).toEqual(shown)
  const files = ['--secret', '@file', '--password=@file', 'gomq://ann@mq.example:9000']
  expect(shownArguments(files, flags)).toEqual(files)
  expect(shownArguments(['--connect=gomq://ann:s3cret@a:1,gomqs://bob:s3cret@b:2'], flags)).toEqual([
    '--connect=gomq://ann:...@a:1,gomqs://bob:...@b:2',
  ])
})

test.each([
  ['http://a:1,http://ann:s/e?c#r@e,t@b:2', 'http://a:1,http://ann:...@b:2'],
  ['gomq://ann@example.org:secret@h', 'gomq://ann@example.org:...@h'],
  ['--connect=ann:se/cret@h:1', '--connect=ann:...@h:1'],
])('the password in %s is hidden', (given, shown) => {
  expect(shownArguments([given], [])).toEqual([shown])
})
