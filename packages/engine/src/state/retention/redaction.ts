import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  baseOffsetOf,
  type Crc32,
  continuesUnit,
  epochOf,
  isControl,
  isDelayed,
  markUnitContinues,
  type Offset,
  sealHeader,
  stampLeader,
  topicOf,
} from '@gomq/protocol'
import { type ControlRecord, changedControlBatch, encodeControlBatch } from '../control-record.js'
import { NO_KEY_HASH } from '../jobs/message-keys.js'

/**
 * What takes the place of a stored batch in a history from which messages are erased. A control batch loses the ids,
 * names, errors and progress of these messages. An erased retained message becomes a record that clears its topic, so
 * that the message which it had replaced is not current at any later moment.
 *
 * @returns the batch itself if it needs no such change
 */
export function redactedBatch(batch: Uint8Array, isErased: (offset: number) => boolean, crc32: Crc32): Uint8Array {
  const [offset, timeMs] = [baseOffsetOf(batch), appendTimeMsOf(batch)]
  let redacted: Uint8Array | undefined
  if (isControl(batch)) redacted = changedControlBatch(batch, (record) => redactedRecord(record, isErased), crc32)
  else if (attributesOf(batch) & Attribute.RETAIN && !isDelayed(batch) && isErased(offset))
    redacted = encodeControlBatch(
      [{ kind: 'erasure', ranges: [], retained: [[topicOf(batch), offset]] }],
      timeMs,
      crc32,
    )
  if (redacted === undefined) return batch
  if (continuesUnit(batch)) markUnitContinues(redacted, crc32)
  stampLeader(redacted, offset, epochOf(batch), timeMs)
  sealHeader(redacted, 0 as Offset, crc32)
  return redacted
}

/** No message can have the empty id, so it stands for an erased one. */
function redactedRecord(record: ControlRecord, isErased: (offset: number) => boolean): ControlRecord {
  switch (record.kind) {
    case 'dedupe':
      return record.id !== '' && isErased(record.offset) ? { ...record, id: '' } : record
    case 'idRun': {
      const ids = record.ids.map((id, i) => (isErased(record.offset + i) ? '' : id))
      return ids.some((id, i) => id !== record.ids[i]) ? { ...record, ids } : record
    }
    case 'jobsAdded': {
      const names = record.names?.map((name, i) => (isErased(record.offset + i) ? null : name))
      return names?.some((name, i) => name !== record.names![i]) ? { ...record, names } : record
    }
    case 'messageKeys':
    case 'orderKeys': {
      const hashes = record.hashes.map((hash, i) => (isErased(record.offset + i) ? NO_KEY_HASH : hash))
      return hashes.some((hash, i) => hash !== record.hashes[i]) ? { ...record, hashes } : record
    }
    case 'jobRuns': {
      const progress = record.progress.filter(([rowId]) => !isErased(rowId))
      return progress.length < record.progress.length ? { ...record, progress } : record
    }
    case 'groupProgress': {
      const failed = record.failed?.filter(({ offset }) => !isErased(offset))
      return failed !== undefined && failed.length < record.failed!.length ? { ...record, failed } : record
    }
    case 'erasureTask':
      return record.keyHash === '' ? record : { ...record, keyHash: '' }
    default:
      return record
  }
}
