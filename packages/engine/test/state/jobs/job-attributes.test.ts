import { expect, test } from 'vitest'
import { JobKinds } from '../../../src/state/jobs/job-attributes.js'

test('a kind is shared until its last row is removed, and never between users', () => {
  const kinds = new JobKinds()
  const add = (user: string | null = null) => kinds.add({ group: 'g', topic: 't', user, keepMs: 0, ttlMs: 0 })
  const first = add()
  kinds.remove(add())
  expect(add()).toBe(first)
  expect(add('null')).not.toBe(first)
  kinds.remove(first)
  kinds.remove(first)
  expect(add()).not.toBe(first)
})

test('a restored kind keeps its fields, and is shared', () => {
  const kinds = new JobKinds()
  const kind = { group: 'g"', topic: 't/ü\n', user: 'ann', keepMs: Number.POSITIVE_INFINITY, ttlMs: 5 }
  const restored = kinds.restore(kind)
  expect(restored).toEqual(kind)
  kinds.remove(kinds.restore(kind))
  expect(kinds.add(kind)).toBe(restored)
})
