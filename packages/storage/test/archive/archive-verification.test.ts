import { expect, test } from 'vitest'
import { verifyArchive } from '../../src/archive/archive-verification.js'
import { TestArchive } from '../support/archived-log.js'

test('a check names damaged objects and missing offsets', async () => {
  const log = new TestArchive(50)
  expect(await verifyArchive(log)).toMatchObject({ isDamaged: false, objects: 5, firstTimeMs: 1000, lastTimeMs: 1049 })
  log.remove(10, 20)
  log.damage(log.keyOf(30, 40))
  expect((await verifyArchive(log)).findings).toMatchObject([
    { file: log.keyOf(30, 40), offsets: [30, 40] },
    { file: 'log/0/batches/', offsets: [10, 20] },
  ])
})
