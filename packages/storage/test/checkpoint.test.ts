import type { Epoch, Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { beforeEach, expect, test } from 'vitest'
import { type Checkpoint, readCheckpoint, writeCheckpoint } from '../src/checkpoint.js'
import { encodeSealed } from '../src/format/sealed-record.js'
import type { SimDisk } from '../src/testing/sim-disk.js'
import { everyBitFlipped } from './support/damaged-log.js'
import { simDisk } from './support/open-sim-log.js'

const checkpoint = (n: number): Checkpoint => ({
  storeId: 'k3j9x',
  syncedOffset: (n * 2 ** 33) as Offset,
  epoch: n as Epoch,
  logStartOffset: n as Offset,
})

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

test('a checkpoint can be read after it was written, and a missing one is not an error', async () => {
  expect(await readCheckpoint(disk.mount(), 'data', crc32)).toBeUndefined()
  await writeCheckpoint(disk.mount(), 'data', checkpoint(3), crc32)
  disk.crash()
  expect(await readCheckpoint(disk.mount(), 'data', crc32)).toEqual(checkpoint(3))
})

test('a crash at any operation of a replacement leaves the old checkpoint or the new one', async () => {
  for (let seed = 1; seed < 200; seed++) {
    const own = simDisk(seed)
    await writeCheckpoint(own.mount(), 'data', checkpoint(1), crc32)
    await own.crashDuring(() => writeCheckpoint(own.mount(), 'data', checkpoint(2), crc32), 1 + (seed % 8))
    expect([1, 2]).toContain((await readCheckpoint(own.mount(), 'data', crc32))?.epoch)
  }
})

test('a checkpoint with a flipped bit or a missing end is refused, and the error says what to do', async () => {
  await writeCheckpoint(disk.mount(), 'data', checkpoint(3), crc32)
  const whole = disk.bytesOf('data/checkpoint')
  for (const bytes of everyBitFlipped(whole)) {
    disk.put('data/checkpoint', bytes)
    await expect(readCheckpoint(disk.mount(), 'data', crc32)).rejects.toMatchObject({ code: 'CORRUPT_LOG' })
  }
  for (let bytes = 0; bytes < whole.byteLength; bytes++) {
    disk.put('data/checkpoint', whole.subarray(0, bytes))
    await expect(readCheckpoint(disk.mount(), 'data', crc32)).rejects.toThrow('gomqctl log repair data')
  }
})

test('a checkpoint of another version is refused, and the error says so', async () => {
  disk.put('data/checkpoint', encodeSealed(0x43514d47, 2, ['new'], crc32))
  await expect(readCheckpoint(disk.mount(), 'data', crc32)).rejects.toMatchObject({
    code: 'UNSUPPORTED_FORMAT',
    message: 'the checkpoint has format version 2 and this program reads version 1; use the program that wrote it',
  })
})
