import type { Crc32, Epoch, Offset } from '@gomq/protocol'
import { type EpochStart, epochStartsOf, flatEpochStarts } from './epoch-start.js'
import { encodeSealed, type SealedRecord, valueOfVersion } from './sealed-record.js'

/** First bytes of a cleaned segment, "GMQK". */
export const CLEANED_MAGIC = 0x4b514d47
const VERSION = 1

/**
 * The head of a cleaned segment, before its first batch. Offsets in such a segment have gaps, so only the counts here
 * show whether the file is complete.
 */
export interface CleanedHead {
  /** First offset that the segment covers. Its batch may have been removed. */
  readonly baseOffset: Offset
  /** Offset after the last one that the segment covers; the base offset of the next segment. */
  readonly endOffset: Offset
  /** At least 1. The segment replaces all segments of a lower generation in its range. */
  readonly generation: number
  /** Batches in the file. */
  readonly batches: number
  /** Size of the whole file, including this head. */
  readonly bytes: number
  /** Append time of the first batch, ms since 1970; 0 without batches. */
  readonly firstTimeMs: number
  /** Append time of the last batch, ms since 1970; 0 without batches. */
  readonly lastTimeMs: number
  /** The epochs of the covered range, including those whose batches were all removed. */
  readonly epochStarts: readonly EpochStart[]
  /**
   * Position of the first batch. Space for the head is reserved before its values are known, so zeros may fill the rest
   * of that space.
   */
  readonly headBytes: number
}

/** Bytes to reserve for a head with this number of epochs, whatever the values of its fields are. */
export function cleanedHeadBytes(epochs: number, crc32: Crc32): number {
  const number = Number.MAX_SAFE_INTEGER
  const start = { epoch: number as Epoch, startOffset: number as Offset }
  return encode(
    {
      baseOffset: number as Offset,
      endOffset: number as Offset,
      generation: number,
      batches: number,
      bytes: number,
      firstTimeMs: number,
      lastTimeMs: number,
      epochStarts: Array.from({ length: epochs }, () => start),
      headBytes: number,
    },
    crc32,
  ).byteLength
}

/** Encodes the head for the start of the file, padded with zeros to `head.headBytes`. */
export function encodeCleanedHead(head: CleanedHead, crc32: Crc32): Uint8Array {
  const bytes = new Uint8Array(head.headBytes)
  bytes.set(encode(head, crc32))
  return bytes
}

/**
 * Decodes the head from an intact record.
 * @throws GomqError UNSUPPORTED_FORMAT  another version wrote it
 */
export function decodeCleanedHead(record: SealedRecord): CleanedHead {
  const [baseOffset, endOffset, generation, batches, bytes, firstTimeMs, lastTimeMs, epochs, headBytes] =
    valueOfVersion(record, VERSION, 'a cleaned segment') as [
      Offset,
      Offset,
      number,
      number,
      number,
      number,
      number,
      number[],
      number,
    ]
  const epochStarts = epochStartsOf(epochs)
  return { baseOffset, endOffset, generation, batches, bytes, firstTimeMs, lastTimeMs, epochStarts, headBytes }
}

function encode(head: CleanedHead, crc32: Crc32): Uint8Array {
  const { baseOffset, endOffset, generation, batches, bytes, firstTimeMs, lastTimeMs, headBytes } = head
  const epochs = flatEpochStarts(head.epochStarts)
  return encodeSealed(
    CLEANED_MAGIC,
    VERSION,
    [baseOffset, endOffset, generation, batches, bytes, firstTimeMs, lastTimeMs, epochs, headBytes],
    crc32,
  )
}
