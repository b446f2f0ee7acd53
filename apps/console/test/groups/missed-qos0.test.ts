import { expect, test } from 'vitest'
import { missesQos0 } from '../../src/groups/missed-qos0.js'

test.each([
  [{ missedQos0At: 1 }, true],
  [{ missedQos0At: 0 }, false],
  [{ missedQos0At: 1, storeQos0: true }, false],
  [{}, false],
])('after 15 minutes, a group with %o misses QoS 0: %s', (group, misses) => {
  expect(missesQos0(group, 15 * 60_000)).toBe(misses)
})
