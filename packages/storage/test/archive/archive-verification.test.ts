import { baseOffsetOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { verifyArchive } from '../../src/archive/archive-verification.js'
import { erasuresOf, putErasures } from '../../src/archive/archived-erasures.js'
import { TestArchive } from '../support/archived-log.js'

const never = () => false

test('a check names damaged objects and missing offsets', async () => {
  const log = new TestArchive(50)
  expect(await verifyArchive(log, never)).toMatchObject({
    isDamaged: false,
    objects: 5,
    firstTimeMs: 1000,
    lastTimeMs: 1049,
  })
  log.remove(10, 20)
  log.damage(log.keyOf(30, 40))
  expect((await verifyArchive(log, never)).findings).toMatchObject([
    { file: log.keyOf(30, 40), offsets: [30, 40] },
    { file: 'log/0/batches/', offsets: [10, 20] },
  ])
})

test('a check notices that the list of the last erasure is missing', async () => {
  const log = new TestArchive(50)
  const erases = (batch: Uint8Array) => [12, 32].includes(baseOffsetOf(batch))
  await putErasures(log, erasuresOf(13, [3, 4]))
  expect(await verifyArchive(log, erases)).toMatchObject({ isDamaged: true, findings: [{ file: 'log/0/erasures/' }] })
  await putErasures(log, erasuresOf(33, [3, 5]))
  expect(await verifyArchive(log, erases)).toMatchObject({ isDamaged: false, findings: [] })
})
