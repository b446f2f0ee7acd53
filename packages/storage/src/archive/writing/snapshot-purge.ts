import { randomIdentity } from '@gomq/protocol'
import { changedSnapshot } from '../../snapshot.js'
import { type ArchiveBase, type BaseSnapshot, putBase, readSnapshot } from '../archive-base.js'
import { folderPrefix, numbersName } from '../archive-keys.js'
import { type ArchivedLog, badObject } from '../archive-record.js'
import type { ArchivedErasures } from '../archived-erasures.js'
import type { ArchiveSource } from './archive-source.js'

/** Entries of a snapshot that are read in one turn of the event loop. */
const ENTRIES_PER_TURN = 64

/**
 * The bytes of a snapshot without what it quotes of erased messages.
 * @returns `bytes` itself if it quotes nothing; undefined if it is damaged
 */
export function redactedSnapshot(
  { redactEntry, schedule, crc32 }: ArchiveSource,
  bytes: Uint8Array,
  { offsets }: ArchivedErasures,
): Promise<Uint8Array | undefined> {
  if (redactEntry === undefined) return Promise.resolve(bytes)
  let count = 0
  const change = async (entry: Uint8Array) => {
    if (++count % ENTRIES_PER_TURN === 0) await new Promise<void>((resolve) => schedule(0, resolve))
    return redactEntry(entry, (offset) => offsets.has(offset))
  }
  return changedSnapshot(bytes, change, crc32)
}

/**
 * Replaces the snapshot of a base if it quotes erased messages. The manifest has the checksums of the parts, so the new
 * ones get new keys, and the old ones go after the manifest has changed.
 * @throws GomqError CORRUPT_LOG  a part is missing or damaged
 */
export async function purgeSnapshot(
  source: ArchiveSource,
  log: ArchivedLog,
  base: ArchiveBase,
  erasures: ArchivedErasures,
): Promise<void> {
  const { store, crc32, logId } = log
  const { objectBytes } = source.limits
  if (base.snapshot === undefined) return
  let { parts } = base.snapshot
  const stored = await readSnapshot(log, base.snapshot)
  const redacted = await redactedSnapshot(source, stored, erasures)
  if (redacted === undefined) throw badObject(store, parts[0]!.key, 'damaged')
  const prefix = `${folderPrefix(logId, 'parts')}${numbersName(base.createdAtMs)}-`
  if (redacted !== stored) {
    const name = randomIdentity(source.random)
    const written: BaseSnapshot['parts'][0][] = []
    for (let at = 0; at < redacted.byteLength; at += objectBytes) {
      const [key, bytes] = [`${prefix}${numbersName(name, written.length)}`, redacted.subarray(at, at + objectBytes)]
      await store.put(key, bytes)
      written.push({ key, bytes: bytes.byteLength, crc: crc32(bytes) })
    }
    parts = written
    await putBase(log, { ...base, snapshot: { ...base.snapshot, parts } })
  }
  // Also those that an interrupted purge has left.
  const named = new Set([...parts, ...base.segments.flatMap(({ parts }) => parts)].map(({ key }) => key))
  for await (const { key } of store.list(prefix)) if (!named.has(key)) await store.delete(key)
}
