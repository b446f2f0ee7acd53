import { offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { chainOf } from '../../src/archive/archive-listing.js'

/** Objects are written `from-to`, with `t` if they are thinned. */
test.each([
  ['0-10 5-20 30-40', 0, '0..10:0-10 10..20:5-20 20..30:gap 30..40:30-40'],
  ['0-10 10-20 0-20 20-25', 3, '3..20:0-20 20..25:20-25'],
  ['0-50t 0-10 20-30', 0, '0..10:0-10 10..20:0-50t 20..30:20-30 30..50:0-50t'],
  ['0-10', 10, ''],
])('the objects %s from %i on are read as %s', (keys, from, wanted) => {
  const objects = keys.split(' ').map((key) => {
    const [from, to] = key.split('-').map((number) => offset(Number.parseInt(number, 10)))
    return { key, bytes: 1, from: from!, to: to!, firstTimeMs: 0, lastTimeMs: 0, isThinned: key.endsWith('t') }
  })
  const links = chainOf(objects, offset(from))
  expect(links.map(({ from, to, object }) => `${from}..${to}:${object?.key ?? 'gap'}`).join(' ')).toBe(wanted)
})
