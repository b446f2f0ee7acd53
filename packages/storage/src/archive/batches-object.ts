import { appendTimeMsOf, baseOffsetOf, batchBytesOf, type Crc32, readU32, topicOf, writeU32 } from '@gomq/protocol'
import { type ArchivedLog, badObject, decodeRecord, encodeRecord } from './archive-record.js'
import type { ListedObject } from './object-store.js'

/** The length of the directory, at the end of an object. */
const FOOTER_BYTES = 4

/** The checksum with the longest encoding. */
const CRC_MAX = 0xffff_ffff

/** The first request for a directory fetches this much of the object's end. */
const DIRECTORY_GUESS_BYTES = 2048

/** The batches of one topic in an object. */
export interface TopicBlock {
  /** As in the batches: empty for control batches, and with `$delayed/` for delayed messages. */
  readonly topic: string
  readonly position: number
  readonly bytes: number
  readonly crc: number
  /** Append times of its first and last batch. */
  readonly firstTimeMs: number
  readonly lastTimeMs: number
}

type BlockRow = [topic: string, bytes: number, crc: number, firstTimeMs: number, lastTimeMs: number]

/**
 * Encodes batches, in the order of their offsets, as the object with this key.
 *
 *     | batches of topic a | batches of topic b | ... | directory: a sealed record | u32 bytes of the directory |
 */
export function encodeBatches(key: string, batches: readonly Uint8Array[], crc32: Crc32): Uint8Array {
  const byTopic = new Map<string, Uint8Array[]>()
  for (const batch of batches) {
    const topic = topicOf(batch)
    if (byTopic.get(topic)?.push(batch) === undefined) byTopic.set(topic, [batch])
  }
  // Topics that one filter selects are neighbours, so that one request fetches them.
  const blocks = [...byTopic].sort(([a], [b]) => (a < b ? -1 : 1))
  const rows = blocks.map(([topic, block]): BlockRow => {
    const bytes = block.reduce((sum, batch) => sum + batch.byteLength, 0)
    return [topic, bytes, CRC_MAX, appendTimeMsOf(block[0]!), appendTimeMsOf(block.at(-1)!)]
  })
  const tailBytesMax = encodeRecord(key, [rows], crc32).byteLength + FOOTER_BYTES
  const object = new Uint8Array(rows.reduce((sum, [, bytes]) => sum + bytes, tailBytesMax))
  let at = 0
  for (const [i, [, block]] of blocks.entries()) {
    const start = at
    for (const batch of block) {
      object.set(batch, at)
      at += batch.byteLength
    }
    // One call for the block costs much less than one for each small batch.
    rows[i]![2] = crc32(object.subarray(start, at))
  }
  const directory = encodeRecord(key, [rows], crc32)
  object.set(directory, at)
  writeU32(object, at + directory.byteLength, directory.byteLength)
  return object.subarray(0, at + directory.byteLength + FOOTER_BYTES)
}

/**
 * Fetches a whole object with one request, and verifies it. Returns its batches in the order of their offsets. Erased
 * messages may be among them; see `withoutErased`.
 * @throws GomqError CORRUPT_LOG  the object is missing or damaged; the message names it
 * @throws GomqError UNSUPPORTED_FORMAT
 */
export async function readBatches(log: ArchivedLog, key: string): Promise<Uint8Array[]> {
  const bytes = await log.store.get(key)
  if (bytes === undefined) throw badObject(log.store, key, 'missing')
  return inOrder(blocksOf(log, key, bytes).flatMap((block) => batchesOf(log, key, block, bytes, 0)))
}

type WantsBlock = (block: TopicBlock) => boolean

/**
 * Like {@link readBatches}, but fetches only the directory and the wanted blocks.
 * @param object  as it was listed
 */
export async function readBlocks(log: ArchivedLog, object: ListedObject, wants: WantsBlock): Promise<Uint8Array[]> {
  try {
    return await readRanges(log, object, wants)
  } catch {
    // An erasure may have replaced the object since it was listed. If it is damaged, this read says so.
    const bytes = await log.store.get(object.key)
    if (bytes === undefined) throw badObject(log.store, object.key, 'missing')
    const blocks = blocksOf(log, object.key, bytes).filter(wants)
    return inOrder(blocks.flatMap((block) => batchesOf(log, object.key, block, bytes, 0)))
  }
}

async function readRanges(log: ArchivedLog, { key, bytes }: ListedObject, wants: WantsBlock): Promise<Uint8Array[]> {
  const get = async (from: number, to: number) => {
    const got = await log.store.get(key, [Math.max(0, from), to])
    if (got === undefined) throw badObject(log.store, key, 'missing')
    return got
  }
  let tail = await get(bytes - DIRECTORY_GUESS_BYTES, bytes)
  if (tailBytesOf(tail) > tail.byteLength) tail = await get(bytes - tailBytesOf(tail), bytes)
  const runs: TopicBlock[][] = []
  for (const block of blocksOf(log, key, tail).filter(wants)) {
    const last = runs.at(-1)?.at(-1)
    if (last !== undefined && block.position - endOf(last) <= DIRECTORY_GUESS_BYTES) runs.at(-1)!.push(block)
    else runs.push([block])
  }
  const found: Uint8Array[][] = []
  for (const run of runs) {
    const from = run[0]!.position
    const got = await get(from, endOf(run.at(-1)!))
    for (const block of run) found.push(batchesOf(log, key, block, got, from))
  }
  return inOrder(found.flat())
}

/** Bytes of directory and footer, according to the footer. */
function tailBytesOf(tail: Uint8Array): number {
  return FOOTER_BYTES + (tail.byteLength < FOOTER_BYTES ? 0 : readU32(tail, tail.byteLength - FOOTER_BYTES))
}

function blocksOf(log: ArchivedLog, key: string, tail: Uint8Array): TopicBlock[] {
  if (tailBytesOf(tail) > tail.byteLength) throw badObject(log.store, key, 'damaged')
  const [rows] = decodeRecord(log, key, tail.subarray(-tailBytesOf(tail), -FOOTER_BYTES)) as [BlockRow[]]
  let end = 0
  return rows.map(([topic, bytes, crc, firstTimeMs, lastTimeMs]) => {
    end += bytes
    return { topic, position: end - bytes, bytes, crc, firstTimeMs, lastTimeMs }
  })
}

/** @param from  position of `fetched` in the object */
function batchesOf(log: ArchivedLog, key: string, block: TopicBlock, fetched: Uint8Array, from: number): Uint8Array[] {
  let rest = fetched.subarray(block.position - from, endOf(block) - from)
  if (rest.byteLength !== block.bytes || log.crc32(rest) !== block.crc) throw badObject(log.store, key, 'damaged')
  const batches: Uint8Array[] = []
  for (; rest.byteLength > 0; rest = rest.subarray(batchBytesOf(rest)))
    batches.push(rest.subarray(0, batchBytesOf(rest)))
  return batches
}

function endOf({ position, bytes }: TopicBlock): number {
  return position + bytes
}

function inOrder(batches: Uint8Array[]): Uint8Array[] {
  return batches.sort((a, b) => baseOffsetOf(a) - baseOffsetOf(b))
}
