import { expect, test } from 'vitest'
import { WriteScheduler } from '../../../src/node/sockets/write-scheduler.js'

test('very many writes are spread over several turns, and a new one does not wait for those that are late', () => {
  const turns: (() => void)[] = []
  const writes = new WriteScheduler((run) => turns.push(run))
  const written: number[] = []
  for (let i = 0; i < 1000; i++) writes.run(() => written.push(i))
  expect(written).toHaveLength(128)
  turns.shift()!()
  expect(written).toHaveLength(256)
  writes.run(() => written.push(-1))
  expect(written.at(-1)).toBe(-1)
  while (turns.length > 0) turns.shift()!()
  expect(written.filter((each) => each >= 0)).toEqual(Array.from({ length: 1000 }, (_, i) => i))
  expect(written).toHaveLength(1001)
})
