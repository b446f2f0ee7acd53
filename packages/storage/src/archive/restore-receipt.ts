import type { Crc32, Offset } from '@gomq/protocol'
import { readCheckpoint } from '../checkpoint.js'
import { type FileSystem, readFile, replaceFile } from '../file-system.js'
import { encodeSealed, readSealed, valueOfVersion } from '../format/sealed-record.js'
import type { Moment } from './restore-plan.js'

const NAME = 'restored'
const MAGIC = 0x44514d47 // "GMQD"
const VERSION = 1

/** What a data directory was restored from, so that the same command can be run again. */
export interface RestoreReceipt {
  /** The identity that the restore gave to the directory. */
  readonly storeId: string
  readonly address: string
  readonly logId: string
  readonly to: Moment
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Append time of the last batch, ms since 1970. */
  readonly timeMs: number
  readonly nextOffset: Offset
}

interface Place {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
}

type Elements = [string, string, string, number | null, number | null, Offset, Offset, number, Offset]

/** Writes the receipt. It counts only when the checkpoint has the same `storeId`, so write it before the checkpoint. */
export function writeReceipt({ fs, directory, crc32 }: Place, receipt: RestoreReceipt): Promise<void> {
  const { storeId, address, logId, to, logStartOffset, logEndOffset, timeMs, nextOffset } = receipt
  const request = [address, logId, to.offset ?? null, to.timeMs ?? null]
  const bytes = encodeSealed(
    MAGIC,
    VERSION,
    [storeId, ...request, logStartOffset, logEndOffset, timeMs, nextOffset],
    crc32,
  )
  return replaceFile(fs, directory, NAME, (file) => file.writev([bytes], 0))
}

/** The receipt of the finished restore that has made this directory's log; undefined if there was none. */
export async function readReceipt({ fs, directory, crc32 }: Place): Promise<RestoreReceipt | undefined> {
  const bytes = await readFile(fs, `${directory}/${NAME}`)
  const record = bytes && readSealed(bytes, MAGIC, crc32)
  if (record?.version !== VERSION) return undefined
  const [storeId, address, logId, toOffset, toTimeMs, logStartOffset, logEndOffset, timeMs, nextOffset] =
    valueOfVersion(record, VERSION, '') as Elements
  const checkpoint = await readCheckpoint(fs, directory, crc32)
  if (checkpoint?.storeId !== storeId || (await fs.list(`${directory}/log`)).length === 0) return undefined
  const to = { offset: toOffset ?? undefined, timeMs: toTimeMs ?? undefined }
  return { storeId, address, logId, to, logStartOffset, logEndOffset, timeMs, nextOffset }
}
