import type { Offset } from '@gomq/protocol'
import { REPLAY_BYTES } from '../limits.js'
import type { ReadRequest, ReadResult } from './log-reader.js'
import { ReadBuffer } from './read-buffer.js'

/** See `Log.replay`. */
export async function replayLog(
  log: { read(request: ReadRequest): Promise<ReadResult> },
  from: Offset,
  to: Offset,
  visit: (batch: Uint8Array) => void,
): Promise<void> {
  // Two buffers: the next read fills one while the batches in the other are visited.
  let buffer = new ReadBuffer(REPLAY_BYTES)
  let other = new ReadBuffer(REPLAY_BYTES)
  const read = (at: Offset) => {
    buffer.reset()
    const result = log.read({ from: at, to, bytesMax: REPLAY_BYTES, buffer })
    // If a visit throws, this read is never awaited.
    result.catch(() => undefined)
    const used = buffer
    buffer = other
    other = used
    return result
  }
  let next: Promise<ReadResult> | undefined = read(from)
  while (next !== undefined) {
    const { batches, nextOffset }: ReadResult = await next
    // Started before the visits, so that the disk works while the batches are applied.
    next = nextOffset < to ? read(nextOffset) : undefined
    for (const batch of batches) visit(batch)
  }
}
