import { offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { replicaLog } from '../../src/replication/replica-log.js'
import { withIndexSpace } from '../../src/writing/index-space.js'
import { fill } from '../support/faulty-files.js'
import { contentsOf, storeSingly } from '../support/log-contents.js'
import { COLD, openSimLog, simDisk } from '../support/open-sim-log.js'

async function fullLog() {
  const disk = simDisk()
  const { log } = await openSimLog(disk, COLD)
  await storeSingly(log, 24, () => ({ valueBytes: 100 }))
  await log.parts.writer.idle()
  fill(disk)
  return { disk, log }
}

test.each(['reset', 'truncate'] as const)('%s works on a disk without a free byte', async (change) => {
  const { log } = await fullLog()
  await replicaLog(log)[change](offset(2))
  expect(log.logEndOffset).toBe(2)
})

test('a write that never fits is refused, and costs no record', async () => {
  const { disk, log } = await fullLog()
  const before = await contentsOf(log)
  disk.faults.bytesMax = 0
  const written = withIndexSpace(log.parts, () => log.parts.writer.checkpoint())
  await expect(written).rejects.toMatchObject({ code: 'DISK_FULL' })
  expect(await contentsOf(log)).toEqual(before)
})
