import { expect, test } from 'vitest'
import { makeObjects, slotsFor } from '../../src/workers/values.js'

test('the random text of large messages does not repeat', () => {
  const objectAt = makeObjects(400)
  const notes = Array.from({ length: slotsFor(400) }, (_, i) => (objectAt(i) as { note: string }).note)
  expect(new Set(notes).size).toBe(notes.length)
})
