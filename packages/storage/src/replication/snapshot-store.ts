import { GomqError, type Offset } from '@gomq/protocol'
import { unlessGone } from '../file-access.js'
import { replaceFile } from '../file-system.js'
import { folderOf, isSnapshotName, type SnapshotLocation, snapshotName } from '../snapshot.js'
import { orDiskFull } from '../writing/full-disk.js'
import { SnapshotCheck } from './snapshot-check.js'
import { scanSnapshot } from './snapshot-stream.js'

/** A snapshot that is open for reading. It stays readable even if its file is removed. */
export interface OpenSnapshot {
  readonly beginOffset: Offset
  readonly bytes: number
  /** Reads at most `length` bytes from `position` on; fewer only at the end. */
  read(position: number, length: number): Promise<Uint8Array>
  /** Closes the file. Calling it again does nothing. */
  close(): Promise<void>
}

/** Sends and receives the snapshots of a log. */
export interface SnapshotTransfer {
  /**
   * Opens the newest intact snapshot. This reads and verifies it. Returns undefined if there is none.
   * @throws GomqError UNSUPPORTED_FORMAT  another version wrote it
   */
  open(): Promise<OpenSnapshot | undefined>
  /**
   * Stores a received snapshot and, when it is on disk, removes all others. The snapshot is verified while it is
   * written, with memory for one chunk. If the call fails, the old snapshots are still there. No other snapshot may be
   * written meanwhile.
   *
   * @throws GomqError CORRUPT_LOG         it is damaged or incomplete, or begins at another offset
   * @throws GomqError UNSUPPORTED_FORMAT  another version wrote it
   * @throws GomqError DISK_FULL           there is no space
   * @throws Error                         from the operating system, or the error of `chunks`
   */
  install(beginOffset: Offset, chunks: AsyncIterable<Uint8Array>): Promise<void>
}

/** Returns the snapshot transfer for a data directory. The caller has locked the directory by opening the log. */
export function snapshotStore(location: SnapshotLocation): SnapshotTransfer {
  return {
    open: () => openNewest(location),
    install: (beginOffset, chunks) =>
      orDiskFull(
        location.directory,
        'the snapshot that was being received will be requested again',
        install(location, beginOffset, chunks),
      ),
  }
}

async function openNewest(location: SnapshotLocation): Promise<OpenSnapshot | undefined> {
  const { fs, directory } = location
  const folder = folderOf(directory)
  for (const name of (await fs.list(folder)).filter(isSnapshotName).sort().reverse()) {
    const opened = await openWhole(location, name)
    if (opened !== undefined) return opened
  }
  return undefined
}

/** Returns undefined if the snapshot is damaged or no longer exists. */
async function openWhole({ fs, directory, crc32 }: SnapshotLocation, name: string): Promise<OpenSnapshot | undefined> {
  const file = await unlessGone(() => fs.open(`${folderOf(directory)}/${name}`, 'read'))
  if (file === undefined) return undefined
  let isOpen = true
  const close = async () => {
    if (isOpen) {
      isOpen = false
      await file.close()
    }
  }
  const read = async (position: number, length: number) => {
    const into = new Uint8Array(Math.max(0, Math.min(length, bytes - position)))
    return into.subarray(0, await file.read(into, position))
  }
  let bytes = 0
  try {
    bytes = await file.sizeBytes()
    const { beginOffset } = (await scanSnapshot(file, crc32)) ?? {}
    if (beginOffset === Number.parseInt(name, 10)) return { beginOffset, bytes, read, close }
  } catch (error) {
    await close()
    throw error
  }
  await close()
  return undefined
}

async function install(
  { fs, directory, crc32 }: SnapshotLocation,
  beginOffset: Offset,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const folder = folderOf(directory)
  const mine = snapshotName(beginOffset)
  await fs.makeDirectory(folder)
  await replaceFile(fs, folder, mine, async (file) => {
    const check = new SnapshotCheck(crc32)
    let position = 0
    for await (const chunk of chunks) {
      if (!check.add(chunk)) break
      await file.writev([chunk], position)
      position += chunk.byteLength
    }
    if (check.whole?.beginOffset !== beginOffset)
      throw new GomqError(
        'CORRUPT_LOG',
        `the snapshot that was received for offset ${beginOffset} is damaged or incomplete; it will be requested again`,
      )
  })
  for (const name of await fs.list(folder)) if (name !== mine) await fs.remove(`${folder}/${name}`)
  await fs.syncDirectory(folder)
}
