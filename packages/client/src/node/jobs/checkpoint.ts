import { JOB_CHECKPOINT_BYTES_MAX, packValue } from '@gomq/protocol'

/**
 * Encodes a checkpoint. The first attempt goes on with its own object, so a part that is stored as something else, such
 * as a `Set`, would fail only after a deployment. It is refused.
 *
 * @throws GomqError INVALID_ARGUMENT, MESSAGE_TOO_LARGE
 */
export function packCheckpoint(checkpoint: unknown): Uint8Array {
  const bytes = packValue(checkpoint, { name: 'checkpoint', bytesMax: JOB_CHECKPOINT_BYTES_MAX, refusesChange: true })
  // The bytes may be a view of a large buffer.
  return new Uint8Array(bytes)
}
