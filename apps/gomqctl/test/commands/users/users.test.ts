import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../../harness/run.js'

useCleanEnvironment()

test.each([
  ['--publish a', { publish: ['a'] }],
  ['--subscribe a/# --subscribe b/# --no-publish --no-role', { subscribe: ['a/#', 'b/#'], publish: [], roles: [] }],
  ['--no-role --role clerk --no-deny --deny c', { roles: ['clerk'], deny: ['c'] }],
  ['--admin --publish a', { publish: ['a'], subscribe: ['#'], administer: ['#'] }],
])('users set ann %s changes what it names, and the last option counts', async (line, grants) => {
  expect((await against(`users set ann ${line}`, [{}])).requests).toEqual([
    ['PUT /v1/users', { name: 'ann', ...grants }],
  ])
})

test('a password that the broker makes is printed once, also with --json', async () => {
  expect((await against('users add ann --generate', [{ password: 'made' }])).stdout).toBe('made\n')
  expect((await against('users passwd ann --generate --json', [{ password: 'made' }])).stdout).toBe(
    '{"password":"made"}\n',
  )
})
