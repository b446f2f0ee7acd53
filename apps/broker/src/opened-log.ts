import { GomqError } from '@gomq/protocol'
import { isUnusedBackup, type Log, type LogOptions, openLog } from '@gomq/storage'
import type { BrokerOptions } from './broker-options.js'
import { memoryPlan } from './memory-plan.js'
import { monotonicMsOf } from './scheduler.js'

/** An opened log, and how long opening it took. */
export interface OpenedLog {
  readonly log: Log
  /** Milliseconds spent on opening the sealed segments, and the active one. */
  readonly times: { readonly segmentsMs: number; readonly activeMs: number }
}

/**
 * Opens the log of a broker. Without a cluster, everything on the disk counts as committed.
 * @throws GomqError DATA_DIR_LOCKED, CORRUPT_LOG, UNSUPPORTED_FORMAT
 * @throws GomqError CONFIG_INVALID  the directory is a backup
 */
export async function openBrokerLog(
  options: BrokerOptions,
  events: Pick<LogOptions, 'onWritten' | 'onSynced' | 'onFull' | 'onFailure'>,
): Promise<OpenedLog> {
  const {
    fs,
    directory,
    crc32,
    random,
    scheduler,
    segmentBytes,
    tailCacheBytes,
    openFilesMax,
    cluster,
    gather,
    log: brokerLog,
  } = options
  if (await isUnusedBackup(fs, directory, crc32))
    throw new GomqError(
      'CONFIG_INVALID',
      `${directory} is a backup, and could not be restored again if a broker wrote to it; make a data directory from it: gomqctl log restore ${directory} <new directory>`,
    )
  const { indexCacheBytes, activeIndexBytesMax } = memoryPlan(options.memoryBytes)
  const startedMs = monotonicMsOf(scheduler)
  let sealedMs = startedMs
  let openedMs = startedMs
  const log = await openLog({
    fs,
    directory,
    crc32,
    random,
    segmentBytes,
    tailCacheBytes,
    indexCacheBytes,
    activeIndexBytesMax,
    ...(openFilesMax !== undefined && { openFilesMax }),
    gather,
    onRecovered: (part) => {
      openedMs = monotonicMsOf(scheduler)
      if (part === 'sealed') sealedMs = openedMs
    },
    onFileRestored: (path) =>
      brokerLog.error(
        { path },
        'another program removed or replaced a file of the log while it was written; it is written again and nothing is lost; keep log rotation and clean-up jobs away from the data directory',
      ),
    pause: (ms) => new Promise((resolve) => scheduler.schedule(ms, resolve)),
    ...events,
  })
  if (log.tornTail !== undefined)
    brokerLog.warn(
      { ...log.tornTail },
      'the end of the log was torn by an incomplete write and is cut off; none of that data was acknowledged, unless another program has truncated the file',
    )
  if (cluster === undefined) log.setHighWatermark(log.syncedOffset)
  return { log, times: { segmentsMs: sealedMs - startedMs, activeMs: openedMs - sealedMs } }
}
