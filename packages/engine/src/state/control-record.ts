import {
  Attribute,
  appendTimeMsOf,
  BatchBuilder,
  type Crc32,
  decodeMsgpack,
  decodeRecord,
  encodeMsgpack,
  FEATURE_LEVEL_WRITTEN_MIN,
  GomqError,
  NO_PRODUCER,
  readU32,
  recordCountOf,
  recordsStartOf,
  tableStartOf,
} from '@gomq/protocol'
import type { RecordBody, RecordFormat, RecordFormats } from './feature.js'
import { type FeatureRecord, Features, featuresOf } from './features.js'
import { OWN_ELEMENTS_MAX } from './state-rows.js'

/** Control records of the log itself. */
type LogRecord =
  /** `limitsVersion` is the `LIMITS_VERSION` of the leader; missing: it has none. */
  | {
      readonly kind: 'epochStart'
      readonly epoch: number
      readonly brokerId: string
      readonly limitsVersion?: number
      /** Whether the leader stores the members of groups. */
      readonly keepsRosters?: boolean
    }
  /**
   * From here on the log may contain records of this feature level. A version that cannot read the level stops here.
   * `release` is the first release that can read it, for the error message.
   */
  | { readonly kind: 'featureLevel'; readonly level: number; readonly release: string }

/** The content of a record in a control batch. On disk: msgpack [type, version, ...body]. */
export type ControlRecord = LogRecord | FeatureRecord

const LOG_RECORDS: RecordFormats<LogRecord> = {
  epochStart: {
    type: 1,
    toBody: ({ epoch, brokerId, limitsVersion = 0, keepsRosters }) => [
      epoch,
      brokerId,
      ...(keepsRosters ? [limitsVersion, true] : limitsVersion ? [limitsVersion] : []),
    ],
    fromBody: ([epoch, brokerId, limitsVersion, keepsRosters]) => ({
      kind: 'epochStart',
      epoch,
      brokerId,
      ...(limitsVersion ? { limitsVersion } : {}),
      ...(keepsRosters ? { keepsRosters } : {}),
    }),
  },
  featureLevel: {
    type: 13,
    toBody: ({ level, release }) => [level, release],
    fromBody: ([level, release]) => ({ kind: 'featureLevel', level, release }),
  },
}

const FORMATS: ReadonlyMap<string, RecordFormat<never>> = new Map(
  [{ records: LOG_RECORDS }, ...featuresOf(new Features())].flatMap(({ records = {} }) => Object.entries(records)),
)
const FORMATS_BY_TYPE: ReadonlyMap<number, RecordFormat<unknown>> = new Map(
  [...FORMATS.values()].map((format) => [format.type, format]),
)
/** The version of all records, which follows their type. */
export const CONTROL_VERSION = 1
/** Unknown record types from this number on are skipped. */
const SKIPPABLE_FROM = 128
/** All control batches share it, because its buffer costs more than a small batch. */
const builder = new BatchBuilder('', Attribute.CONTROL)

/** The feature level that the log must have before this record is appended. */
export function levelOf(record: ControlRecord): number {
  if (record.kind === 'featureLevel') return record.level
  return FORMATS.get(record.kind)!.level ?? FEATURE_LEVEL_WRITTEN_MIN
}

/** Encodes a control batch. The leader must still set its base offset, epoch and append time. */
export function encodeControlBatch(records: readonly ControlRecord[], nowMs: number, crc32: Crc32): Uint8Array {
  return batchOf(
    records.map((record) => encodeMsgpack(toArray(record))),
    nowMs,
    crc32,
  )
}

/**
 * Decodes the records of a control batch. Leaves out unknown records that may be skipped.
 * @throws GomqError UNSUPPORTED_FORMAT  there is an unknown record that must not be skipped
 */
export function decodeControlBatch(batch: Uint8Array): ControlRecord[] {
  const records: ControlRecord[] = []
  const table = tableStartOf(batch)
  const start = recordsStartOf(batch)
  let from = 0
  for (let i = 0; i < recordCountOf(batch); i++) {
    const to = readU32(batch, table + 4 * i)
    const record = fromArray(decodeMsgpack(decodeRecord(batch, start + from, start + to).value, OWN_ELEMENTS_MAX))
    if (record !== undefined) records.push(record)
    from = to
  }
  return records
}

/**
 * Encodes a stored control batch again with some records changed. All records keep their offsets.
 * @param change  returns the record itself to keep it
 * @returns undefined if nothing is changed; else a batch without a place in the log
 */
export function changedControlBatch(
  batch: Uint8Array,
  change: (record: ControlRecord) => ControlRecord,
  crc32: Crc32,
): Uint8Array | undefined {
  const [table, start] = [tableStartOf(batch), recordsStartOf(batch)]
  const values: Uint8Array[] = []
  let isChanged = false
  for (let i = 0, from = 0; i < recordCountOf(batch); from = readU32(batch, table + 4 * i++)) {
    const { value } = decodeRecord(batch, start + from, start + readU32(batch, table + 4 * i))
    const record = fromArray(decodeMsgpack(value, OWN_ELEMENTS_MAX))
    const changed = record && change(record)
    isChanged ||= changed !== record
    values.push(changed === record ? value : encodeMsgpack(toArray(changed!)))
  }
  return isChanged ? batchOf(values, appendTimeMsOf(batch), crc32) : undefined
}

function batchOf(values: readonly Uint8Array[], nowMs: number, crc32: Crc32): Uint8Array {
  for (const value of values) builder.append({ timestampDeltaMs: 0, key: null, value, headers: null })
  return builder.finish({ baseTimestampMs: nowMs, ...NO_PRODUCER }, crc32)
}

function toArray(record: ControlRecord): unknown[] {
  const { type, toBody } = FORMATS.get(record.kind)!
  return [type, CONTROL_VERSION, ...toBody(record as never)]
}

function fromArray(value: unknown): ControlRecord | undefined {
  if (!Array.isArray(value))
    throw new GomqError(
      'UNSUPPORTED_FORMAT',
      'a control record is not an array; the log was written by another program',
    )
  const [type, version] = value as [number, number]
  const format = FORMATS_BY_TYPE.get(type)
  if (format !== undefined && version === CONTROL_VERSION)
    return format.fromBody(value.slice(2) as readonly unknown[] as RecordBody) as ControlRecord
  if (type >= SKIPPABLE_FROM) return undefined
  throw new GomqError(
    'UNSUPPORTED_FORMAT',
    `the log holds a control record of type ${type}, version ${version}, which this version does not know; use the newer version that wrote it`,
  )
}
