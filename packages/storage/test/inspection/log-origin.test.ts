import type { Epoch, Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { writeCheckpoint } from '../../src/checkpoint.js'
import { writeManifest } from '../../src/inspection/backup-manifest.js'
import { readLogOrigin } from '../../src/inspection/log-origin.js'
import { simDisk } from '../support/open-sim-log.js'

test.for([
  ['a single broker', { clusterUuid: '' }, ['store']],
  ['a cluster', { clusterUuid: 'cluster' }, ['store', 'cluster']],
  ['0.6.0', {}, ['store']],
] as const)('the ids of a backup of %s', async ([, cluster, ids]) => {
  const fs = simDisk().mount()
  const offset = 0 as Offset
  const log = { storeId: 'store', logStartOffset: offset }
  await fs.makeDirectory('backup')
  await writeCheckpoint(fs, 'backup', { ...log, syncedOffset: offset, epoch: 1 as Epoch }, crc32)
  await writeManifest(fs, 'backup', { ...log, ...cluster, logEndOffset: offset, createdAtMs: 0, files: [] }, crc32)
  expect(await readLogOrigin(fs, 'backup', crc32)).toEqual(ids)
})
