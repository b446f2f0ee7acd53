import { isControl } from '@gomq/protocol'
import { decodeControlBatch } from '../control-record.js'

/** Whether a batch records an erasure. */
export function erasesIn(batch: Uint8Array): boolean {
  return isControl(batch) && decodeControlBatch(batch).some(({ kind }) => kind === 'erasure')
}
