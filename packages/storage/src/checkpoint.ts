import { type Crc32, type Epoch, GomqError, type LogRun, type Offset } from '@gomq/protocol'
import type { StoredTombstones } from './cleaning/tombstone-history.js'
import { type FileSystem, readFile, replaceFile } from './file-system.js'
import { encodeSealed, optionalElements, readSealed, valueOfVersion } from './format/sealed-record.js'

const NAME = 'checkpoint'
const MAGIC = 0x43514d47 // "GMQC"
const VERSION = 1

/** The `syncedOffset` of an unfinished restore from an archive. No log reaches it, so no release starts on it. */
export const RESTORING = (2 ** 52) as Offset

/** The checkpoint as stored. Unset elements at the end are left out; an unset element before a set one is null. */
type Elements = [
  string,
  Offset,
  Epoch,
  Offset,
  (Offset | null)?,
  (Offset | null)?,
  (boolean | null)?,
  (string | number)[]?,
  StoredTombstones?,
]

/**
 * What a data directory records about its own log. The values were true when the checkpoint was written. A log that
 * ends below `syncedOffset`, or begins above `logStartOffset`, has lost records.
 */
export interface Checkpoint {
  /** Identity of this copy of the log. Chosen when the directory is created; never copied to another directory. */
  readonly storeId: string
  /** Everything below this offset was synced. */
  readonly syncedOffset: Offset
  /** Greatest epoch in the log; 0 if it is empty. */
  readonly epoch: Epoch
  /** First offset of the log. */
  readonly logStartOffset: Offset
  /**
   * Control records below this offset may have been cleaned away, so the state needs a snapshot that begins here or
   * later. Left out while no segment was cleaned. 0 if the only gaps come from a repair or a restore, which remove no
   * intact records: then the whole log can be replayed.
   */
  readonly snapshotNeededFrom?: Offset
  /**
   * End offset of a cleaned segment that this broker is receiving from the leader; left out at all other times. A log
   * that ends with a cleaned segment has normally lost the next segment. Only the received segment may be the last one,
   * because a crash may come before the next segment is created.
   */
  readonly receivingTo?: Offset
  /**
   * The log is being emptied: all segments and snapshots that are still there are to be removed, and the log begins at
   * `logStartOffset`.
   */
  readonly isEmptying?: boolean
  /**
   * The newest runs of the log, oldest first. The last one belongs to the process that wrote this checkpoint. Left out
   * by versions that did not record runs.
   */
  readonly runs?: readonly LogRun[]
  /** What compaction has removed; unknown if left out. Stored only with `runs`, which must not be nil in the file. */
  readonly tombstones?: StoredTombstones
}

/**
 * Reads the checkpoint of a data directory. Returns undefined if there is none: the first start has not ended yet, or
 * an operator removed the checkpoint to accept a loss.
 *
 * @throws GomqError CORRUPT_LOG         the file is damaged; a crash cannot cause this, because it is replaced whole
 * @throws GomqError UNSUPPORTED_FORMAT  another version wrote it
 */
export async function readCheckpoint(fs: FileSystem, directory: string, crc32: Crc32): Promise<Checkpoint | undefined> {
  const path = `${directory}/${NAME}`
  const bytes = await readFile(fs, path)
  if (bytes === undefined) return undefined
  const record = readSealed(bytes, MAGIC, crc32)
  if (record === undefined || record.bytes !== bytes.byteLength) {
    throw new GomqError(
      'CORRUPT_LOG',
      `the checkpoint ${path} is damaged, so it is unknown whether the log is complete; restore a backup with 'gomqctl log restore', or trust the log as it is, under a new identity, with 'gomqctl log repair ${directory}'`,
    )
  }
  const elements = valueOfVersion(record, VERSION, 'the checkpoint') as Elements
  const [storeId, syncedOffset, epoch, logStartOffset, snapshotNeededFrom, receivingTo, isEmptying, runs, tombstones] =
    elements
  return {
    storeId,
    syncedOffset,
    epoch,
    logStartOffset,
    ...(snapshotNeededFrom !== undefined && snapshotNeededFrom !== null && { snapshotNeededFrom }),
    ...(receivingTo !== undefined && receivingTo !== null && { receivingTo }),
    ...(isEmptying === true && { isEmptying }),
    ...(runs !== undefined && { runs: runsOf(runs) }),
    ...(tombstones !== undefined && { tombstones }),
  }
}

/** Replaces the checkpoint. When the promise resolves, the new one survives a crash. */
export function writeCheckpoint(
  fs: FileSystem,
  directory: string,
  checkpoint: Checkpoint,
  crc32: Crc32,
): Promise<void> {
  const { storeId, syncedOffset, epoch, logStartOffset } = checkpoint
  const runs = checkpoint.runs?.flatMap(({ id, startOffset }) => [id, startOffset])
  const isEmptying = checkpoint.isEmptying === true || undefined
  const tombstones = runs && checkpoint.tombstones
  const more = optionalElements([checkpoint.snapshotNeededFrom, checkpoint.receivingTo, isEmptying, runs, tombstones])
  const value = [storeId, syncedOffset, epoch, logStartOffset, ...more]
  const bytes = encodeSealed(MAGIC, VERSION, value, crc32)
  return replaceFile(fs, directory, NAME, (file) => file.writev([bytes], 0))
}

function runsOf(flat: readonly (string | number)[]): LogRun[] {
  const runs: LogRun[] = []
  for (let i = 0; i < flat.length; i += 2)
    runs.push({ id: String(flat[i]), startOffset: Number(flat[i + 1]) as Offset })
  return runs
}
