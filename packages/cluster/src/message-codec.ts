import {
  batchBytesOf,
  type Crc32,
  concatBytes,
  decodeMsgpack,
  type Epoch,
  encodeMsgpack,
  GomqError,
  HEADER_BYTES,
  isBatchIntact,
  type Offset,
  readU32,
  writeU32,
} from '@gomq/protocol'
import type { Compaction } from './core/compaction.js'
import { DISK_SPACES, type DiskCondition } from './core/disk-condition.js'
import type { Outage, ReplicaMessage } from './messages.js'
import type { EpochStart } from './replica-log.js'

/** Size of the length field in front of a frame. */
const LENGTH_BYTES = 4
/** Positions of the head's checksum and of the head, counted from the end of the length field. */
const CHECKSUM_AT = LENGTH_BYTES
const HEAD_AT = 2 * LENGTH_BYTES

/** Number of each message type on the wire. */
const TYPE = {
  hello: 1,
  welcome: 2,
  refuse: 3,
  cut: 4,
  reset: 5,
  snapshot: 6,
  chunk: 7,
  append: 8,
  cleaned: 9,
  cleanedBatches: 10,
  cleanedEnd: 11,
  synced: 12,
  handover: 13,
  fetch: 14,
  fetched: 15,
  compacted: 16,
  askPromise: 17,
  promise: 18,
  disk: 19,
  majorityDisks: 20,
} as const satisfies Record<ReplicaMessage['kind'], number>

/**
 * Encodes a message as chunks that must be written one after the other. Batches are not copied.
 *
 *     u32 length of what follows | u32 head bytes | u32 CRC-32 of the head | head: msgpack [type, field, ...] | body
 *
 * The body contains the batches of a message, or a part of a snapshot; otherwise it is empty. Batches and snapshots
 * have their own checksums. The length field needs none: if it is damaged, the next frame is read from a wrong
 * position, where the head's checksum fails. Numbers are little-endian.
 */
export function encodeMessage(message: ReplicaMessage, crc32: Crc32): Uint8Array[] {
  const head = encodeMsgpack([TYPE[message.kind], ...fieldsOf(message)])
  const body = bodyOf(message)
  let bytes = HEAD_AT + head.byteLength
  for (const part of body) bytes += part.byteLength
  const front = new Uint8Array(LENGTH_BYTES + HEAD_AT)
  writeU32(front, 0, bytes)
  writeU32(front, LENGTH_BYTES, head.byteLength)
  writeU32(front, LENGTH_BYTES + CHECKSUM_AT, crc32(head))
  return [concatBytes([front, head]), ...body]
}

/**
 * Decodes a frame without its length field. Batches are views of the frame. Their lengths and both checksums are
 * verified here, and a member does not verify them again.
 * @throws GomqError MALFORMED_FRAME  the frame is not a valid message, or its head was damaged in transit
 * @throws GomqError CORRUPT_BATCH    a batch was damaged in transit
 */
export function decodeMessage(frame: Uint8Array, crc32: Crc32): ReplicaMessage {
  const bodyAt = frame.byteLength < HEAD_AT ? Number.POSITIVE_INFINITY : HEAD_AT + readU32(frame, 0)
  if (bodyAt > frame.byteLength) throw malformed('it is cut short')
  const head = frame.subarray(HEAD_AT, bodyAt)
  if (crc32(head) !== readU32(frame, CHECKSUM_AT))
    throw malformed('its head fails its checksum; it was damaged on the way')
  const values = decodeMsgpack(head)
  if (!Array.isArray(values)) throw malformed('its head is not a list')
  const fields = new Fields(values)
  const body = frame.subarray(bodyAt)
  switch (fields.number('type')) {
    case TYPE.hello:
      return {
        kind: 'hello',
        clusterUuid: fields.text('cluster'),
        id: fields.text('id'),
        storeId: fields.text('store id'),
        epoch: fields.number('epoch') as Epoch,
      }
    case TYPE.welcome:
      return {
        kind: 'welcome',
        id: fields.text('id'),
        storeId: fields.text('store id'),
        logStartOffset: fields.offset('log start'),
        logEndOffset: fields.offset('log end'),
        highWatermark: fields.offset('high watermark'),
        appliedOffset: fields.offset('applied offset'),
        epochStarts: fields.epochStarts(),
        ...(!fields.isDone && fields.number('age') === 1 && { isBehind: true }),
      }
    case TYPE.refuse:
      return { kind: 'refuse', epoch: fields.number('epoch') as Epoch, reason: fields.text('reason') }
    case TYPE.cut:
      return {
        kind: 'cut',
        offset: fields.offset('offset'),
        highWatermark: fields.offset('high watermark'),
        ...(!fields.isDone && { tombstonesTo: fields.offset('end of removed tombstones') }),
      }
    case TYPE.reset:
      return { kind: 'reset', offset: fields.offset('offset') }
    case TYPE.snapshot:
      return { kind: 'snapshot', beginOffset: fields.offset('begin'), bytes: fields.number('bytes') }
    case TYPE.chunk:
      return { kind: 'chunk', bytes: body }
    case TYPE.append:
      return {
        kind: 'append',
        highWatermark: fields.offset('high watermark'),
        ...(!fields.isDone && { outage: fields.outage() }),
        batches: splitBatches(body, crc32),
      }
    case TYPE.cleaned:
      return { kind: 'cleaned', endOffset: fields.offset('end'), epochStarts: fields.epochStarts() }
    case TYPE.cleanedBatches:
      return { kind: 'cleanedBatches', batches: splitBatches(body, crc32) }
    case TYPE.cleanedEnd:
      return { kind: 'cleanedEnd' }
    case TYPE.synced:
      return {
        kind: 'synced',
        offset: fields.offset('offset'),
        ...(!fields.isDone && { scrubbedTo: fields.number('scrub') }),
        ...(!fields.isDone && fields.disk()),
        ...(!fields.isDone && { compaction: fields.compaction() }),
      }
    case TYPE.compacted:
      return { kind: 'compacted', ...fields.compaction() }
    case TYPE.fetch:
      return {
        kind: 'fetch',
        clusterUuid: fields.text('cluster'),
        storeId: fields.text('store id'),
        from: fields.offset('offset'),
        bytesMax: fields.number('bytes'),
      }
    case TYPE.fetched:
      return {
        kind: 'fetched',
        nextOffset: fields.offset('offset'),
        tombstonesTo: fields.offset('offset'),
        batches: splitBatches(body, crc32),
      }
    case TYPE.askPromise:
      return { kind: 'askPromise', askedMs: fields.number('time') }
    case TYPE.promise:
      return { kind: 'promise', askedMs: fields.number('time'), forMs: fields.number('duration') }
    case TYPE.disk:
      return {
        kind: 'disk',
        isBusy: fields.number('wait') === 1,
        isSlow: fields.number('speed') === 1,
        space: DISK_SPACES[fields.number('space')] ?? 'none',
        syncMs: fields.syncMs(),
        ...(!fields.isDone && fields.refill()),
        ...(!fields.isDone && { resultSpaceBytes: fields.number('space for results') }),
      }
    case TYPE.majorityDisks:
      return { kind: 'majorityDisks', haveSpace: fields.number('space') === 1, syncMs: fields.syncMs() }
    case TYPE.handover:
      return { kind: 'handover' }
    default:
      throw malformed('its type is unknown; a newer version may have sent it')
  }
}

function fieldsOf(message: ReplicaMessage): unknown[] {
  switch (message.kind) {
    case 'hello':
      return [message.clusterUuid, message.id, message.storeId, message.epoch]
    case 'welcome':
      return [
        message.id,
        message.storeId,
        message.logStartOffset,
        message.logEndOffset,
        message.highWatermark,
        message.appliedOffset,
        flat(message.epochStarts),
        message.isBehind ? 1 : 0,
      ]
    case 'refuse':
      return [message.epoch, message.reason]
    case 'cut':
      return [message.offset, message.highWatermark, ...(message.tombstonesTo ? [message.tombstonesTo] : [])]
    case 'snapshot':
      return [message.beginOffset, message.bytes]
    case 'append':
      return [message.highWatermark, ...outageFields(message.outage)]
    case 'cleaned':
      return [message.endOffset, flat(message.epochStarts)]
    case 'reset':
      return [message.offset]
    case 'compacted':
      return [message.compactedTo, message.tombstonesTo]
    case 'fetch':
      return [message.clusterUuid, message.storeId, message.from, message.bytesMax]
    case 'fetched':
      return [message.nextOffset, message.tombstonesTo]
    case 'askPromise':
      return [message.askedMs]
    case 'promise':
      return [message.askedMs, message.forMs]
    case 'disk':
      return [
        Number(message.isBusy),
        Number(message.isSlow),
        DISK_SPACES.indexOf(message.space),
        message.syncMs ?? null,
        ...refillFields(message),
      ]
    case 'majorityDisks':
      return [Number(message.haveSpace), message.syncMs ?? null]
    case 'synced':
      return syncedFields(message)
    case 'chunk':
    case 'cleanedBatches':
    case 'cleanedEnd':
    case 'handover':
      return []
  }
}

function bodyOf(message: ReplicaMessage): readonly Uint8Array[] {
  if ('batches' in message) return message.batches
  return message.kind === 'chunk' ? [message.bytes] : []
}

function syncedFields({ offset, scrubbedTo, disk, compaction }: ReplicaMessage & { kind: 'synced' }): unknown[] {
  const fields = [offset, scrubbedTo ?? 0, disk?.waitMs ?? 0, disk?.fault ?? '']
  if (compaction !== undefined) return [...fields, compaction.compactedTo, compaction.tombstonesTo]
  return disk === undefined ? fields.slice(0, scrubbedTo === undefined ? 1 : 2) : fields
}

function refillFields({ logBytesMax, needsRefill, resultSpaceBytes }: ReplicaMessage & { kind: 'disk' }): unknown[] {
  if (resultSpaceBytes !== undefined) return [logBytesMax ?? null, Number(needsRefill === true), resultSpaceBytes]
  if (needsRefill) return [logBytesMax ?? null, 1]
  return logBytesMax === undefined ? [] : [logBytesMax]
}

function outageFields(outage: Outage | undefined): unknown[] {
  return outage === undefined ? [] : [outage.publishes === 'refused' ? 1 : 0, outage.reason]
}

function flat(starts: readonly EpochStart[]): number[] {
  return starts.flatMap(({ epoch, startOffset }) => [epoch, startOffset])
}

function splitBatches(body: Uint8Array, crc32: Crc32): Uint8Array[] {
  const batches: Uint8Array[] = []
  for (let at = 0; at < body.byteLength;) {
    const rest = body.subarray(at)
    const bytes = rest.byteLength < HEADER_BYTES ? 0 : batchBytesOf(rest)
    if (bytes < HEADER_BYTES || bytes > rest.byteLength) throw malformed('a batch in it is cut short')
    const batch = rest.subarray(0, bytes)
    if (!isBatchIntact(batch, crc32))
      throw new GomqError('CORRUPT_BATCH', 'a batch from another broker fails its checksum; it was damaged on the way')
    batches.push(batch)
    at += bytes
  }
  return batches
}

/** Reads the fields of a head in order. Additional fields at the end are ignored. */
class Fields {
  readonly #values: readonly unknown[]
  #at = 0

  constructor(values: readonly unknown[]) {
    this.#values = values
  }

  number(name: string): number {
    const value = this.#values[this.#at++]
    if (!Number.isSafeInteger(value) || (value as number) < 0) throw malformed(`its ${name} is not a whole number`)
    return value as number
  }

  offset(name: string): Offset {
    return this.number(name) as Offset
  }

  text(name: string): string {
    const value = this.#values[this.#at++]
    if (typeof value !== 'string') throw malformed(`its ${name} is not text`)
    return value
  }

  epochStarts(): EpochStart[] {
    const list = new Fields(this.#list('epochs'))
    const starts: EpochStart[] = []
    while (!list.isDone) starts.push({ epoch: list.number('epoch') as Epoch, startOffset: list.offset('start') })
    return starts
  }

  outage(): Outage {
    return { publishes: this.number('outage') === 1 ? 'refused' : 'waiting', reason: this.text('reason') }
  }

  disk(): { disk?: DiskCondition } {
    const disk = { waitMs: this.number('wait'), fault: this.text('fault') || undefined }
    return disk.waitMs > 0 || disk.fault !== undefined ? { disk } : {}
  }

  syncMs(): number | undefined {
    return this.#optionalNumber('time of a sync')
  }

  refill(): { logBytesMax?: number; needsRefill?: boolean } {
    const logBytesMax = this.#optionalNumber('largest log')
    const needsRefill = !this.isDone && this.number('refill') === 1
    return { ...(logBytesMax !== undefined && { logBytesMax }), ...(needsRefill && { needsRefill }) }
  }

  #optionalNumber(name: string): number | undefined {
    if (this.#values[this.#at] !== null) return this.number(name)
    this.#at++
    return undefined
  }

  compaction(): Compaction {
    return { compactedTo: this.offset('compacted offset'), tombstonesTo: this.offset('end of removed tombstones') }
  }

  get isDone(): boolean {
    return this.#at >= this.#values.length
  }

  #list(name: string): readonly unknown[] {
    const value = this.#values[this.#at++]
    if (!Array.isArray(value)) throw malformed(`its ${name} are not a list`)
    return value
  }
}

function malformed(what: string): GomqError {
  return new GomqError('MALFORMED_FRAME', `a message from another broker cannot be read: ${what}`)
}
