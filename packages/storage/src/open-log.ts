import { GomqError, LOG_RUNS_MAX, randomIdentity } from '@gomq/protocol'
import { RESTORING, readCheckpoint } from './checkpoint.js'
import { Log } from './log.js'
import { contextOf, type LogOptions } from './log-options.js'
import { type RecoveredLog, recoverLog } from './log-recovery.js'
import { isOutOfSpace } from './writing/full-disk.js'

/**
 * Opens the log in a data directory and recovers it after a crash. Everything that was reported as synced is there.
 * Some or all of the later batches may be there too, in order and now synced. The high watermark is at the log's start;
 * the caller knows what has committed.
 *
 * @throws GomqError DATA_DIR_LOCKED     another process, or this one, has the directory open
 * @throws GomqError CORRUPT_LOG         something that was once synced is damaged or missing; the message names file,
 *   byte and offset
 * @throws GomqError UNSUPPORTED_FORMAT  another version wrote the files
 * @throws GomqError DISK_FULL           there is no space for files that a start must write: the first files of a log,
 *   or a copy of its last segment after a failed sync
 * @throws Error                         from the operating system, with its `code`
 */
export async function openLog(options: LogOptions): Promise<Log> {
  const { fs, directory, crc32, random } = options
  let log: Log | undefined
  let lost: GomqError | undefined
  const lock = await fs.lock(directory, (error) => {
    lost = error
    log?.handleLockLost(error)
  })
  let recovered: RecoveredLog | undefined
  try {
    const checkpoint = await readCheckpoint(fs, directory, crc32)
    if (checkpoint?.syncedOffset === RESTORING)
      throw new GomqError(
        'CORRUPT_LOG',
        `the restore into ${directory} has not finished; run the same 'gomqctl log restore' again, which continues it`,
      )
    recovered = await recoverLog(fs, directory, checkpoint, crc32, lock.isAlone === true, () =>
      options.onRecovered?.('sealed'),
    )
    options.onRecovered?.('active')
    const storeId = checkpoint?.storeId ?? randomIdentity(random).toString(36)
    const run = { id: randomIdentity(random).toString(36), startOffset: recovered.segments.at(-1)!.endOffset }
    const runs = [...(checkpoint?.runs ?? []), run].slice(-LOG_RUNS_MAX)
    log = new Log(contextOf(options, storeId, runs), lock, recovered, checkpoint)
    await log.start(checkpoint === undefined || checkpoint.isEmptying === true)
    if (lost !== undefined) throw lost
    return log
  } catch (error) {
    await recovered?.activeFile.close().catch(() => undefined)
    await lock.release().catch(() => undefined)
    throw isOutOfSpace(error) ? startNeedsSpace(directory, error) : error
  }
}

function startNeedsSpace(directory: string, cause: unknown): GomqError {
  return new GomqError(
    'DISK_FULL',
    `the disk of ${directory} is full and the log cannot be opened; nothing is lost; make room and start again`,
    { cause },
  )
}
