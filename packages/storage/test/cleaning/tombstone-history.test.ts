import { epoch, offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { readCheckpoint, writeCheckpoint } from '../../src/checkpoint.js'
import { TombstoneHistory } from '../../src/cleaning/tombstone-history.js'
import { VALUE_REMOVALS_MAX } from '../../src/limits.js'
import { replicaLog } from '../../src/replication/replica-log.js'
import { start, upTo } from '../support/cleanable-log.js'

test('the history of many passes is short, and dates each removal a little late at most', () => {
  const history = new TombstoneHistory()
  for (const turn of upTo(5000)) {
    history.handleValuesRemoved(offset(turn))
    history.handleTurn(turn)
  }
  const { valueRemovals } = history.holds
  expect(valueRemovals).toHaveLength(VALUE_REMOVALS_MAX)
  const delays = upTo(5000).map(
    (turn) => (valueRemovals.findLast(([from]) => from <= turn)![1]! - turn) / (5000 - turn),
  )
  expect(Math.min(...delays)).toBe(0)
  expect(Math.max(...delays)).toBeLessThan(0.2)
})

test('a range that another broker or an earlier release has cleaned may lack any tombstone', async () => {
  const { disk, log } = await start()
  const epochStarts = [{ epoch: epoch(1), startOffset: offset(0) }]
  await (await replicaLog(log).receiveCleaned({ endOffset: offset(30), epochStarts })).finish()
  await log.close()
  const { tombstones, ...earlier } = (await readCheckpoint(disk.mount(), 'data', crc32))!
  expect(tombstones).toEqual([30, [[0, null]]])
  await writeCheckpoint(disk.mount(), 'data', earlier, crc32)
  const reopened = (await start(disk)).log
  expect(reopened.tombstones.stored).toEqual(tombstones)
  await replicaLog(reopened).reset(offset(0))
  expect(reopened.tombstones.stored).toEqual([0, []])
})

test('a removal of earlier tombstones raises the version, and does not lower the offset', () => {
  const history = new TombstoneHistory()
  history.handleTombstonesRemoved(offset(20))
  history.handleTombstonesRemoved(offset(10))
  expect(history.removed).toEqual({ to: 20, version: 2 })
  expect(new TombstoneHistory(history.stored).removed.to).toBe(20)
})
