import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { readsYes } from '../../src/program/confirmation.js'

test.each(['y\n', 'YES\r\n', ' yes \n'])('the answer %j confirms a removal', async (typed) => {
  expect(await readsYes(Readable.from(typed))).toBe(true)
})

test.each(['\n', '', 'n\n', 'yesterday\n', 'nay\n', '\ny\n'])(
  'the answer %j does not confirm a removal',
  async (typed) => {
    expect(await readsYes(Readable.from(typed))).toBe(false)
  },
)
