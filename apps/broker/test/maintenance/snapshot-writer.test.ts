import type { Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { SnapshotWriter, type SnapshotWriterOptions } from '../../src/maintenance/snapshot-writer.js'
import { memoryDisk } from '../harness/memory-broker.js'

const MIB = 1024 * 1024

/** Appends small batches until a snapshot begins, and waits for it. Returns their number. */
async function batchesUntilSnapshot(writer: SnapshotWriter): Promise<number> {
  let batches = 0
  do {
    writer.handleAppended(100_000, 1000)
    batches += 1000
  } while (writer.bytesSince > 0)
  await writer.idle()
  return batches
}

test('small batches bring a snapshot long before their bytes would, but later if the state is large', async () => {
  const state = { appliedOffset: 1 as Offset, snapshotEntries: () => Array(24).fill(new Uint8Array(MIB)) }
  const scheduler = { nowMs: () => 0, schedule: (_ms: number, run: () => void) => run() }
  const brokerLog = { debug: () => undefined, error: ({ err }: { err: unknown }) => expect.fail(String(err)) }
  const parts = { fs: memoryDisk().mount(), directory: 'data', crc32, state: () => state, scheduler, brokerLog }
  await parts.fs.makeDirectory('data')
  const writer = new SnapshotWriter({ ...parts, intervalBytes: 256 * MIB } as unknown as SnapshotWriterOptions)
  expect([await batchesUntilSnapshot(writer), await batchesUntilSnapshot(writer)]).toEqual([263_000, 394_000])
})
