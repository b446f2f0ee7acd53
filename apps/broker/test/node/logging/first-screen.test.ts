import { expect, test } from 'vitest'
import { firstScreen } from '../../../src/node/logging/first-screen.js'

test('the first screen has addresses that can be opened, and commands that reach the broker', () => {
  const at = { tcp: { host: '0.0.0.0', port: 9000 }, http: { host: '::', port: 80 }, mqtt: undefined, isSecure: false }
  expect(firstScreen('1.2.3+abc', 'data', at)).toMatch(/GoMQ 1.2.3 is.*http:..\[::1]:80\n.*npx gomqctl jobs add/s)
  expect(firstScreen('1', 'data', { ...at, http: undefined, isSecure: true })).toContain(
    '-c gomqs://127.0.0.1:9000 pub',
  )
})
