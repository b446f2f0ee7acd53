import {
  type DecodedRecord,
  decodeRecord,
  GomqError,
  type GroupSettings,
  lacksKey,
  readU32,
  recordsStartOf,
  tableStartOf,
  tenantOf,
} from '@gomq/protocol'

/** Largest number of arguments in one call, because each takes space on the stack. */
const ARGUMENTS_MAX = 4096

/** The key of a message; null: it has none. */
export type MessageKey = string | Uint8Array | null

/**
 * The key of a record. It is null also if the record cannot be decoded.
 * @param batch  not compressed
 */
export function keyAt(batch: Uint8Array, index: number): MessageKey {
  return lacksKey(batch, startOf(batch, index)) ? null : (recordAt(batch, index)?.key ?? null)
}

/** Whether a record in these half-open ranges may have a key. @param batch  not compressed */
export function hasKeys(batch: Uint8Array, ranges: readonly number[]): boolean {
  for (let i = 0; i < ranges.length; i += 2)
    for (let index = ranges[i]!; index < ranges[i + 1]!; index++)
      if (!lacksKey(batch, startOf(batch, index))) return true
  return false
}

/** A record of a batch that is not compressed; undefined if it cannot be decoded. */
export function recordAt(batch: Uint8Array, index: number): DecodedRecord | undefined {
  try {
    return decodeRecord(batch, startOf(batch, index), startOf(batch, index + 1))
  } catch (error) {
    if (error instanceof GomqError) return undefined
    throw error
  }
}

/**
 * Names the messages that keep their order with this one; undefined: there are none. A binary key never equals a text
 * key or a topic, and a key of one tenant never equals that of another.
 */
export function orderNameOf(
  { tenants, orderBy }: Partial<Pick<GroupSettings, 'tenants' | 'orderBy'>>,
  topic: string,
  key: MessageKey,
): string | undefined {
  if (key === null && orderBy !== 'keyOrTopic') return undefined
  const name = key === null ? `n${topic}` : typeof key === 'string' ? `t${key}` : `b${latin1(key)}`
  return tenants === undefined || tenants.by === 'key' ? name : `${tenantOf(tenants.by, topic, null)}/${name}`
}

/** The tenant of the messages with this {@link orderNameOf order name}. */
export function tenantOfOrderName({ by }: NonNullable<GroupSettings['tenants']>, name: string): string {
  if (by !== 'key') return name.slice(0, name.indexOf('/'))
  if (name.startsWith('n')) return tenantOf(by, '', null)
  const key = name.slice(1)
  return tenantOf(by, '', name.startsWith('t') ? key : Uint8Array.from(key, (char) => char.charCodeAt(0)))
}

function startOf(batch: Uint8Array, index: number): number {
  return recordsStartOf(batch) + (index === 0 ? 0 : readU32(batch, tableStartOf(batch) + 4 * (index - 1)))
}

function latin1(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.byteLength; at += ARGUMENTS_MAX)
    text += String.fromCharCode(...bytes.subarray(at, at + ARGUMENTS_MAX))
  return text
}
