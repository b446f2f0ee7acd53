import { JOB_CHECKPOINT_BYTES_MAX, packValue } from '@gomq/protocol'

/** Encodes a checkpoint. @throws GomqError INVALID_ARGUMENT, MESSAGE_TOO_LARGE */
export function packCheckpoint(checkpoint: unknown): Uint8Array {
  const bytes = packValue(checkpoint, { name: 'checkpoint', bytesMax: JOB_CHECKPOINT_BYTES_MAX })
  // The bytes may be a view of a large buffer.
  return new Uint8Array(bytes)
}
