import { expect, test } from 'vitest'
import { takesTooMuch } from '../src/shared-buffer.js'

const [KIB, MIB] = [1024, 1024 * 1024]

test.each([
  ['takes all that fits', 4 * MIB, 6 * MIB, false],
  ['refuses a large part beyond its limit', 4 * MIB, 7 * MIB, true],
  ['takes a message above its limit while the others hold little', 64 * MIB, 4 * MIB, false],
  ['spares a small part beyond its limit', 64 * KIB, 15 * MIB, false],
  ['refuses a small part beyond twice its limit', 64 * KIB, 20 * MIB, true],
  ['always spares a tiny part', 2 * KIB, 100 * MIB, false],
])('a shared buffer %s', (_, ownBytes, othersBytes, isRefused) => {
  expect(takesTooMuch(ownBytes, ownBytes + othersBytes, 10 * MIB)).toBe(isRefused)
})
