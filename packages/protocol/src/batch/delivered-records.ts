import { GomqError, invariant } from '../errors.js'
import { SHARED_BUFFER_BYTES_MAX } from '../limits.js'
import { type Epoch, NO_OFFSET, type Offset } from '../numbers.js'
import { type Column, valueAt } from '../packets/column.js'
import type { DispatchPacket } from '../packets/group.js'
import { concatBytes, readU32 } from '../wire/bytes.js'
import type { Crc32 } from '../wire/crc32.js'
import { mayKeepView } from '../wire/kept-bytes.js'
import { checkShape } from './batch-checks.js'
import { Compression, compressionOf, type Inflate, inflatedRecords, whyNotInflated } from './compression.js'
import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  BATCH_MAGIC,
  BATCH_VERSION,
  baseOffsetOf,
  baseTimestampMsOf,
  bodyCrc,
  bodyCrcOf,
  epochOf,
  HEADER_BYTES,
  KNOWN_ATTRIBUTES,
  magicOf,
  producerIdOf,
  recordCountOf,
  requiredFeaturesOf,
  tableStartOf,
  topicBytesOf,
  topicOf,
  versionOf,
} from './header.js'
import { isJoined, JoinedBatches } from './joined-batches.js'
import type { DecodedRecord } from './record.js'
import { decodeRecord } from './record-reader.js'

/** The attributes that delivered records may have: all known ones except SPARSE. Compression is checked separately. */
const READABLE_ATTRIBUTES = KNOWN_ATTRIBUTES & ~Attribute.SPARSE

/** Options of {@link DeliveredRecords.ofBatch}. */
export interface BatchReading {
  /** Half-open pairs of record indexes to read; null or missing: all records. */
  readonly ranges?: readonly number[] | null
  /** If missing, compressed batches are refused. */
  readonly inflate?: Inflate | undefined
}

/** Where the records of a {@link DeliveredRecords} are stored. */
interface Place {
  /** Begins with header and topic. */
  readonly header: Uint8Array
  readonly ranges: readonly number[] | null
  /** Number of selected records. */
  readonly count: number
  /** Contains the table of record ends, and the records unless they are compressed. */
  readonly bytes: Uint8Array
  readonly tableStart: number
  /** Number of records in the table: all records of the batch, or only the selected ones. */
  readonly tableCount: number
  readonly inflate: Inflate | null
  /** Takes the place of the table. */
  readonly joined?: JoinedBatches
  /** Only for a piece of a batch, whose table was checked before: where the first record of the batch would begin. */
  readonly recordsStart?: number
}

/**
 * The records of one DELIVER packet: a whole batch, selected records of a whole batch, a part of a batch, or joined
 * batches. Records are numbered from 0 to `count` - 1. Nothing is decompressed or decoded before {@link record} is
 * called. Of joined batches, the fields from `topic` to `producerId` describe only the first.
 */
export class DeliveredRecords {
  /** Number of records. */
  readonly count: number
  readonly topic: string
  readonly epoch: Epoch
  readonly attributes: number
  readonly appendTimeMs: number
  readonly baseTimestampMs: number
  readonly producerId: number
  readonly #joined: JoinedBatches | undefined
  readonly #bytes: Uint8Array
  /** Begins with header and topic. A piece has none, because that would keep the buffer of its delivery. */
  #header: Uint8Array | undefined
  readonly #tableStart: number
  readonly #baseOffset: Offset
  /** Half-open pairs of record indexes in the batch; null for all. */
  readonly #ranges: readonly number[] | null
  /** True if only the records in {@link #ranges} are selected, but the table lists all records of the batch. */
  #isTableWhole: boolean
  /**
   * The range that was read last: its position in `#ranges`, and the index of its first record. With them, no search is
   * needed when records are read in order.
   */
  #rangeAt = 0
  #rangeStart = 0
  /** Decompresses the records. Null once they are decompressed, or if they were never compressed. */
  #inflate: Inflate | null
  /** Contains the records from {@link #recordsStart} on; null while they are compressed. */
  #records: Uint8Array | null
  #recordsStart: number
  #failure: GomqError | null = null
  #topics: Column<string> | null | undefined
  /** The last result of {@link pieceAt}, and the half-open range of indexes for which it is the result. */
  #piece: DeliveredRecords | undefined
  #pieceFrom = 0
  #pieceTo = 0
  #delivery: object | undefined

  private constructor(place: Place) {
    const { header, ranges, count, bytes, tableStart, tableCount, inflate } = place
    this.topic = readTopic(header)
    this.epoch = epochOf(header)
    this.attributes = attributesOf(header)
    this.appendTimeMs = appendTimeMsOf(header)
    this.baseTimestampMs = baseTimestampMsOf(header)
    this.producerId = producerIdOf(header)
    this.count = count
    this.#baseOffset = baseOffsetOf(header)
    this.#ranges = ranges
    this.#isTableWhole = ranges !== null && bytes === header
    this.#bytes = bytes
    this.#header = header
    this.#tableStart = tableStart
    this.#recordsStart = place.recordsStart ?? tableStart + 4 * tableCount
    this.#inflate = inflate
    this.#records = inflate === null ? bytes : null
    this.#joined = place.joined
    if (place.joined !== undefined || place.recordsStart !== undefined) return
    const available = inflate === null ? bytes.byteLength - this.#recordsStart : null
    checkTable(bytes, tableStart, tableCount, available)
  }

  /**
   * Reads the records of a DELIVER or DISPATCH packet.
   * @param inflate  if undefined, compressed batches are refused
   * @throws GomqError MALFORMED_BATCH or UNSUPPORTED_FEATURE
   */
  static ofPacket(
    { header, ranges, payload, topics }: Pick<DispatchPacket, 'header' | 'ranges' | 'payload' | 'topics'>,
    crc32: Crc32,
    inflate?: Inflate,
  ): DeliveredRecords {
    if (header !== null && isJoined(header))
      return DeliveredRecords.#ofJoined(JoinedBatches.read(header, payload, crc32))
    const records =
      header === null
        ? DeliveredRecords.ofBatch(payload, crc32, { ranges, inflate })
        : DeliveredRecords.ofPart(header, ranges ?? [], payload)
    records.#topics = topics
    return records
  }

  /**
   * Reads a whole batch and verifies its body checksum. A compressed batch is decompressed only when its first record
   * is needed, so that waiting batches use little memory.
   * @throws GomqError MALFORMED_BATCH or UNSUPPORTED_FEATURE
   */
  static ofBatch(batch: Uint8Array, crc32: Crc32, reading: BatchReading = {}): DeliveredRecords {
    const { ranges = null, inflate = null } = reading
    checkShape(batch)
    checkReadable(batch, inflate === null ? Compression.NONE : Compression.DEFLATE)
    if (bodyCrc(batch, crc32) !== bodyCrcOf(batch)) malformed('the checksum of its body does not match')
    const isCompressed = compressionOf(batch) !== Compression.NONE
    const refusal = isCompressed ? whyNotInflated(batch) : undefined
    if (refusal !== undefined) malformed(refusal)
    const tableCount = recordCountOf(batch)
    return new DeliveredRecords({
      header: batch,
      ranges,
      count: ranges === null ? tableCount : recordsIn(ranges, tableCount),
      bytes: batch,
      tableStart: tableStartOf(batch),
      tableCount,
      inflate: isCompressed ? inflate : null,
    })
  }

  /**
   * Reads a part of a batch that `partOfBatch` made.
   * @throws GomqError MALFORMED_BATCH or UNSUPPORTED_FEATURE
   */
  static ofPart(header: Uint8Array, ranges: readonly number[], payload: Uint8Array): DeliveredRecords {
    if (header.byteLength < HEADER_BYTES || header.byteLength !== HEADER_BYTES + topicBytesOf(header))
      malformed('its header has the wrong length')
    if (magicOf(header) !== BATCH_MAGIC || versionOf(header) !== BATCH_VERSION)
      malformed(`its header is not of version ${BATCH_VERSION}`)
    checkReadable(header, Compression.NONE)
    const count = recordsIn(ranges, recordCountOf(header))
    if (payload.byteLength < 4 * count) malformed('its payload is shorter than its table')
    return new DeliveredRecords({
      header,
      ranges,
      count,
      bytes: payload,
      tableStart: 0,
      tableCount: count,
      inflate: null,
    })
  }

  static #ofJoined(joined: JoinedBatches): DeliveredRecords {
    const { count, payload: bytes } = joined
    return new DeliveredRecords({
      header: bytes,
      ranges: null,
      count,
      bytes,
      tableStart: 0,
      tableCount: 0,
      inflate: null,
      joined,
    })
  }

  /** Stands for the delivery without keeping its bytes. It is the same object for all pieces. */
  get delivery(): object {
    this.#delivery ??= {}
    return this.#delivery
  }

  /**
   * What a program may keep of the record at `index`. If the delivery is large, that is a _piece_: a copy of
   * the record and the next ones in a small buffer. They have the same indexes there, and no others may be read.
   */
  pieceAt(index: number): DeliveredRecords {
    if (index >= this.#pieceFrom && index < this.#pieceTo) return this.#piece!
    const header = this.#header
    if (header === undefined) return this
    const records = this.#recordsIfReadable()
    if (records === undefined) return this
    const heldBytes = this.#bytes.buffer.byteLength + (records === this.#bytes ? 0 : records.buffer.byteLength)
    if (mayKeepView(this.bytesAt(index), heldBytes)) return this
    const joined = this.#joined?.pieceAt(index, SHARED_BUFFER_BYTES_MAX)
    const piece = joined === undefined ? this.#copyFrom(index, header, records) : DeliveredRecords.#ofJoined(joined)
    piece.#header = undefined
    piece.#delivery = this.delivery
    this.#piece = piece
    this.#pieceFrom = index
    this.#pieceTo = piece.count
    return piece
  }

  /**
   * Offset of the record at `index`, which must be below `count`. {@link NO_OFFSET} for messages that are not in a log.
   */
  offsetAt(index: number): Offset {
    this.#checkIndex(index)
    if (this.#joined !== undefined) return this.#joined.offsetAt(index)
    if (this.#baseOffset === NO_OFFSET) return NO_OFFSET
    return (this.#baseOffset + this.#positionInBatch(index)) as Offset
  }

  /** The topic of the record at `index`. Only jobs of a queue can have another one than their batch. */
  topicAt(index: number): string {
    if (this.#joined !== undefined) return readTopic(this.#joined.headerAt(index))
    return this.#topics == null ? this.topic : valueAt(this.#topics, index)
  }

  /** The attributes of the batch that has the record at `index`. */
  attributesAt(index: number): number {
    return this.#joined === undefined ? this.attributes : attributesOf(this.#joined.headerAt(index))
  }

  /** The base timestamp of the batch that has the record at `index`, ms since 1970. */
  baseTimestampAt(index: number): number {
    return this.#joined === undefined ? this.baseTimestampMs : baseTimestampMsOf(this.#joined.headerAt(index))
  }

  /** Uncompressed size of the record at `index`, as counted against credit. */
  bytesAt(index: number): number {
    if (this.#joined !== undefined) return this.#joined.bytesAt(index)
    const at = this.#positionInTable(index)
    return this.#endAt(at) - this.#startAt(at)
  }

  /** Uncompressed size of all records, as counted against credit. */
  get bytes(): number {
    if (this.#joined !== undefined) return this.#joined.bytes
    if (!this.#isTableWhole) return this.count === 0 ? 0 : this.#endAt(this.count - 1)
    const ranges = this.#ranges!
    let bytes = 0
    for (let i = 0; i < ranges.length; i += 2) bytes += this.#endAt(ranges[i + 1]! - 1) - this.#startAt(ranges[i]!)
    return bytes
  }

  /**
   * Decodes the record at `index`.
   * @throws GomqError BAD_RECORD
   */
  record(index: number): DecodedRecord {
    if (this.#joined !== undefined) return this.#joined.record(index)
    const records = this.#records ?? this.#decompress()
    const at = this.#positionInTable(index)
    return decodeRecord(records, this.#recordsStart + this.#startAt(at), this.#recordsStart + this.#endAt(at))
  }

  /** Copies the record at `index` and the next ones that fit, behind their entries of the table. */
  #copyFrom(index: number, header: Uint8Array, records: Uint8Array): DeliveredRecords {
    this.#positionInBatch(index)
    const [rangeAt, rangeStart] = [this.#rangeAt, this.#rangeStart]
    let last = this.#positionInTable(index)
    const start = this.#startAt(last)
    // The entry before a record says where it starts.
    const firstEntry = Math.max(0, last - 1)
    let count = index + 1
    for (; count < this.count; count++) {
      const at = this.#positionInTable(count)
      if (4 * (at + 1 - firstEntry) + this.#endAt(at) - start > SHARED_BUFFER_BYTES_MAX) break
      last = at
    }
    const table = this.#bytes.subarray(this.#tableStart + 4 * firstEntry, this.#tableStart + 4 * (last + 1))
    const copied = records.subarray(this.#recordsStart + start, this.#recordsStart + this.#endAt(last))
    const piece = new DeliveredRecords({
      header,
      ranges: this.#ranges,
      count,
      bytes: concatBytes([table, copied]),
      tableStart: 0 - 4 * firstEntry,
      tableCount: 0,
      inflate: null,
      recordsStart: table.byteLength - start,
    })
    piece.#isTableWhole = this.#isTableWhole
    piece.#rangeAt = rangeAt
    piece.#rangeStart = rangeStart
    piece.#topics = this.#topics
    return piece
  }

  /** Undefined if they cannot be decompressed, which {@link record} reports. */
  #recordsIfReadable(): Uint8Array | undefined {
    try {
      return this.#records ?? this.#decompress()
    } catch {
      return undefined
    }
  }

  /** @throws GomqError BAD_RECORD  decompression failed; later calls throw the same error */
  #decompress(): Uint8Array {
    if (this.#failure !== null) throw this.#failure
    try {
      this.#records = inflatedRecords(this.#bytes, this.#inflate!)
    } catch (error) {
      this.#failure = GomqError.from(error)
      throw this.#failure
    }
    this.#recordsStart = 0
    this.#inflate = null
    return this.#records
  }

  #checkIndex(index: number): void {
    if (index >= 0 && index < this.count) return
    invariant(false, `record ${index} is outside the ${this.count} that were delivered`)
  }

  #positionInTable(index: number): number {
    if (!this.#isTableWhole) return index
    this.#checkIndex(index)
    return this.#positionInBatch(index)
  }

  #positionInBatch(index: number): number {
    const ranges = this.#ranges
    if (ranges === null) return index
    if (index < this.#rangeStart) {
      this.#rangeAt = 0
      this.#rangeStart = 0
    }
    for (;;) {
      const from = ranges[this.#rangeAt]!
      const length = ranges[this.#rangeAt + 1]! - from
      if (index < this.#rangeStart + length) return from + index - this.#rangeStart
      this.#rangeAt += 2
      this.#rangeStart += length
    }
  }

  #startAt(at: number): number {
    return at === 0 ? 0 : this.#endAt(at - 1)
  }

  #endAt(at: number): number {
    return readU32(this.#bytes, this.#tableStart + 4 * at)
  }
}

/**
 * Checks that the record ends ascend, and that the last one is at the end of the records.
 * @param available  size of the records; null: take it from the last entry of the table
 */
function checkTable(bytes: Uint8Array, tableStart: number, count: number, available: number | null): void {
  const end = available ?? readU32(bytes, tableStart + 4 * (count - 1))
  let last = 0
  for (let i = 0; i < count; i++) {
    const recordEnd = readU32(bytes, tableStart + 4 * i)
    if (recordEnd < last || recordEnd > end) malformed(`record ${i} ends at ${recordEnd}, outside its ${end} bytes`)
    last = recordEnd
  }
  if (last !== end) malformed(`its records end at ${last} and there are ${end} bytes of them`)
}

/**
 * Counts the records in the ranges.
 * @throws GomqError MALFORMED_BATCH  the ranges do not fit a batch of `total` records
 */
function recordsIn(ranges: readonly number[], total: number): number {
  if (ranges.length === 0 || ranges.length % 2 !== 0) malformed('its ranges are not pairs')
  let count = 0
  let last = 0
  for (let i = 0; i < ranges.length; i += 2) {
    const from = ranges[i]!
    const to = ranges[i + 1]!
    if (from < last || to <= from || to > total)
      malformed(`its range ${from} to ${to} is out of order or outside its ${total} records`)
    count += to - from
    last = to
  }
  return count
}

/** Refuses batches that this version would misread. */
function checkReadable(header: Uint8Array, compressionMax: number): void {
  const attributes = attributesOf(header)
  if (requiredFeaturesOf(header) !== 0 || attributes & ~READABLE_ATTRIBUTES || compressionOf(header) > compressionMax) {
    throw new GomqError(
      'UNSUPPORTED_FEATURE',
      `delivered records have attributes 0x${attributes.toString(16)}, which this version does not read; use a newer client`,
    )
  }
}

function readTopic(header: Uint8Array): string {
  try {
    return topicOf(header)
  } catch {
    return malformed('its topic is not valid UTF-8')
  }
}

function malformed(what: string): never {
  throw new GomqError('MALFORMED_BATCH', `delivered records are malformed: ${what}`)
}
