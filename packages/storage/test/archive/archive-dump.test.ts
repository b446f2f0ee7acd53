import { baseOffsetOf } from '@gomq/protocol'
import { inflate } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { type ArchiveDumpOptions, dumpArchive } from '../../src/archive/archive-dump.js'
import { erasuresOf, putErasures } from '../../src/archive/archived-erasures.js'
import { range, TestArchive } from '../support/archived-log.js'

async function dumped(log: TestArchive, options: Partial<ArchiveDumpOptions> = {}): Promise<(number | string)[]> {
  const found: (number | string)[] = []
  for await (const piece of dumpArchive({ log, inflate, from: {}, to: {}, wants: () => true, ...options }))
    found.push(...(piece.kind === 'batches' ? piece.batches.map(baseOffsetOf) : [piece.kind]))
  return found
}

test('a dump of one topic and time fetches little else, and leaves erased messages out', async () => {
  const log = new TestArchive(100)
  await putErasures(log, erasuresOf(99, [44, 45]))
  const options = { from: { timeMs: 1040 }, to: { timeMs: 1050 }, wants: (topic: string) => topic === 'a' }
  expect(await dumped(log, options)).toEqual([40, 42, 46, 48])
  expect(log.store.counts.getBytes).toBeLessThan(8000)
})

test('a dump names what is missing or damaged within its range, and reads the rest', async () => {
  const log = new TestArchive(60)
  log.remove(0, 10)
  log.remove(20, 30)
  log.damage(log.keyOf(40, 50))
  expect(await dumped(log)).toEqual([...range(10, 20), 'damage', ...range(30, 40), 'damage', ...range(50, 60)])
  expect(await dumped(log, { from: { timeMs: 1031 }, to: { offset: 40 } })).toEqual(range(30, 40))
})
