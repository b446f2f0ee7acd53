import { type Crc32, decodeMsgpack, GomqError } from '@gomq/protocol'
import { encodeSealed, readSealed, valueOfVersion } from '../format/sealed-record.js'
import type { ObjectStore } from './object-store.js'

const MAGIC = 0x41514d47 // "GMQA"
const VERSION = 1

/** One log in an archive. */
export interface ArchivedLog {
  readonly store: ObjectStore
  readonly logId: string
  readonly crc32: Crc32
}

/** Encodes a sealed record of the archive. It names its own key, so that a misplaced object is noticed. */
export function encodeRecord(key: string, elements: readonly unknown[], crc32: Crc32): Uint8Array {
  return encodeSealed(MAGIC, VERSION, [key, ...elements], crc32)
}

/**
 * The elements of a record of {@link encodeRecord}.
 * @throws GomqError CORRUPT_LOG, UNSUPPORTED_FORMAT
 */
export function decodeRecord({ store, crc32 }: ArchivedLog, key: string, bytes: Uint8Array): unknown[] {
  const record = readSealed(bytes, MAGIC, crc32)
  if (record === undefined || record.bytes !== bytes.byteLength) throw badObject(store, key, 'damaged')
  if (record.version !== VERSION) valueOfVersion(record, VERSION, `the object ${key} in ${store.address}`)
  // The lists grow with the log, so the size limit for network frames does not apply.
  const [named, ...elements] = decodeMsgpack(record.body, Number.POSITIVE_INFINITY) as unknown[]
  if (named !== key) throw badObject(store, key, 'damaged')
  return elements
}

/**
 * Reads an object that is one record. Undefined if there is none.
 * @throws GomqError CORRUPT_LOG, UNSUPPORTED_FORMAT
 */
export async function getRecord(log: ArchivedLog, key: string): Promise<unknown[] | undefined> {
  const bytes = await log.store.get(key)
  return bytes && decodeRecord(log, key, bytes)
}

/** Stores an object that is one record. */
export function putRecord({ store, crc32 }: ArchivedLog, key: string, elements: readonly unknown[]): Promise<void> {
  return store.put(key, encodeRecord(key, elements, crc32))
}

/** The error that names an object which cannot be used. */
export function badObject(store: ObjectStore, key: string, how: 'damaged' | 'missing'): GomqError {
  return new GomqError('CORRUPT_LOG', `the object ${key} in ${store.address} is ${how}`)
}
