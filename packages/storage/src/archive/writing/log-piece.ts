import { appendTimeMsOf, continuesUnit, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { Log } from '../../log.js'
import type { BatchesName } from '../archive-keys.js'

/** Bytes of one read. Consumers that read from the disk get their turn between two reads. */
const READ_BYTES = 1024 * 1024

/** The committed batches for one object. */
export interface LogPiece extends BatchesName {
  readonly batches: readonly Uint8Array[]
}

/**
 * Reads about `bytesMax` from `from` on, up to `to` at most. A piece is all thinned or all whole, and a whole one ends
 * with a whole atomic unit.
 * @throws the errors of `Log.read`
 */
export async function readPiece(log: Log, from: Offset, to: Offset, bytesMax: number): Promise<LogPiece> {
  const batches: Uint8Array[] = []
  let [end, bytes, isThinned] = [from, 0, false]
  while (end < to) {
    const read = await log.read({ from: end, to, bytesMax: Math.min(bytesMax, READ_BYTES) })
    // If the rest of a unit was cleaned between two reads, the whole piece counts as thinned.
    const isInUnit = !isThinned && batches.length > 0 && continuesUnit(batches.at(-1)!)
    if (end > from && read.isThinned !== isThinned && !isInUnit) break
    isThinned = read.isThinned
    end = read.nextOffset
    for (const batch of read.batches) {
      batches.push(batch)
      bytes += batch.byteLength
      if (bytes >= bytesMax && (isThinned || !continuesUnit(batch))) return piece(nextOffsetOf(batch))
    }
  }
  return piece(end)

  function piece(to: Offset): LogPiece {
    const [firstTimeMs = 0, lastTimeMs = 0] = [batches[0], batches.at(-1)].map((one) => one && appendTimeMsOf(one))
    return { from, to, firstTimeMs, lastTimeMs, isThinned, batches }
  }
}
