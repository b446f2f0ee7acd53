import { expect, test } from 'vitest'
import { SharedAttributes } from '../../../src/state/jobs/job-attributes.js'

test('a kind is shared until its last row is removed, and never between users', () => {
  const sharedAttributes = new SharedAttributes()
  const add = (user: string | null = null) =>
    sharedAttributes.add({ group: 'g', topic: 't', user, keepMs: 0, ttlMs: 0 })
  const first = add()
  sharedAttributes.remove(add())
  expect(add()).toBe(first)
  expect(add('null')).not.toBe(first)
  sharedAttributes.remove(first)
  sharedAttributes.remove(first)
  expect(add()).not.toBe(first)
})

test('a restored kind keeps its fields, and is shared', () => {
  const sharedAttributes = new SharedAttributes()
  const attributes = { group: 'g"', topic: 't/ü\n', user: 'ann', keepMs: Number.POSITIVE_INFINITY, ttlMs: 5 }
  const restored = sharedAttributes.restore(attributes)
  expect(restored).toEqual(attributes)
  sharedAttributes.remove(sharedAttributes.restore(attributes))
  expect(sharedAttributes.add(attributes)).toBe(restored)
})
