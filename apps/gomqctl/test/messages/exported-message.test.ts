import { expect, test } from 'vitest'
import { importedMessage } from '../../src/messages/exported-message.js'

test.each([
  [{ expiresAt: 9_000 }, 8_000],
  [{ expiresAt: 9_000, deliverAt: 500 }, 8_000],
  [{ expiresAt: 9_000, deliverAt: 4_000 }, 5_000],
  [{ expiresAt: 9_000, deliverAt: 9_000 }, undefined],
])('a message with %j has this time to live from when it is due: %s', (times, ttlMs) => {
  const line = JSON.stringify({ topic: 't', offset: 1, timestamp: 1, qos: 1, value: 'a', ...times })
  const message = importedMessage(line, 1_000)
  expect(message && { ttlMs: message.ttlMs }).toEqual(ttlMs && { ttlMs })
})
