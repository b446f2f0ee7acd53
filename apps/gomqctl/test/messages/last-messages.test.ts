import type { SubscribeFrom } from '@gomq/client'
import { expect, test } from 'vitest'
import { lastMessages } from '../../src/messages/last-messages.js'

test.each([
  [2, 6, 1],
  [5, 3, 1],
  [6, 2, 5],
  [9, 1, 5],
])('the last %i of 7 messages begin at %i, after %i reads', async (count, first, expectedReads) => {
  let reads = 0
  async function* read(from: SubscribeFrom) {
    reads++
    yield* [1, 2, 3, 4, 5, 6, 7].slice(from === 'earliest' ? 0 : 2)
  }
  const last = await lastMessages(async (from) => read(from), count)
  expect([(await last.next()).value, reads]).toEqual([first, expectedReads])
})
