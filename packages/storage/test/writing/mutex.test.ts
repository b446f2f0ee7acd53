import { expect, test } from 'vitest'
import { Mutex } from '../../src/writing/mutex.js'

test('tasks run one after another in their order, whether they fail or not', async () => {
  const mutex = new Mutex()
  const seen: string[] = []
  const work = (name: string, fails = false) =>
    mutex.take(async () => {
      seen.push(`${name} begins`)
      await Promise.resolve()
      seen.push(`${name} ends`)
      if (fails) throw new Error(name)
      return name
    })
  const outcomes = await Promise.allSettled([work('a'), work('b', true), work('c')])
  expect(seen).toEqual(['a begins', 'a ends', 'b begins', 'b ends', 'c begins', 'c ends'])
  expect(outcomes.map((outcome) => outcome.status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
})
