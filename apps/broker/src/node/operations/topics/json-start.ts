import { unpackValue } from '@gomq/protocol'

/** Sizes of the msgpack values with the tags 0xca to 0xd7: numbers, and short extensions such as dates. */
const SCALAR_BYTES = [5, 9, 2, 3, 5, 9, 2, 3, 5, 9, 3, 4, 6, 10]

/** Sizes of the length behind the tags 0xd9 to 0xdf: texts, arrays and maps. */
const LENGTH_BYTES = [1, 2, 4, 2, 4, 2, 4]

/**
 * The first bytes of a msgpack object or array as unfinished JSON, up to its first binary field. Decoders of msgpack
 * take only whole values. Undefined: the bytes are not the start of such a value.
 */
export function jsonStartOf(start: Uint8Array): string | undefined {
  let [at, json] = [0, '']
  const take = (bytes: number) => start.subarray(at, (at += bytes))
  const lengthOf = (tag: number, mask: number) =>
    tag < 0xc0 ? tag & mask : take(LENGTH_BYTES[tag - 0xd9]!).reduce((sum, byte) => sum * 256 + byte, 0)

  /** @returns whether the value is complete */
  function addValue(isName = false): boolean {
    const tag = start[at++]
    if (tag === undefined) return false
    if (tag >> 5 === 0b101 || (tag >= 0xd9 && tag <= 0xdb)) return addText(take(lengthOf(tag, 0x1f)))
    if (isName) throw new Error('the name of a field is not text')
    if (tag >> 4 === 0x8 || tag === 0xde || tag === 0xdf) return addItems('{}', lengthOf(tag, 0x0f))
    if (tag >> 4 === 0x9 || tag === 0xdc || tag === 0xdd) return addItems('[]', lengthOf(tag, 0x0f))
    if (tag >= 0xc4 && tag <= 0xc9) return false
    at--
    const scalar = take(SCALAR_BYTES[tag - 0xca] ?? 1)
    if (at > start.byteLength) return false
    const value = unpackValue(scalar)
    json += typeof value === 'bigint' ? value : JSON.stringify(value ?? null)
    return true
  }

  function addText(bytes: Uint8Array): boolean {
    const isCut = at > start.byteLength
    const quoted = JSON.stringify(new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: isCut }))
    json += isCut ? quoted.slice(0, -1) : quoted
    return !isCut
  }

  function addItems([open, close]: string, count: number): boolean {
    json += open
    for (let i = 0; i < count; i++) {
      if (i > 0) json += ','
      if (open === '{') {
        if (!addValue(true)) return false
        json += ':'
      }
      if (!addValue()) return false
    }
    if (at > start.byteLength) return false
    json += close
    return true
  }

  try {
    // A value that is complete before the bytes end is binary data with a lucky start.
    const isOpen = !addValue() || at === start.byteLength
    return isOpen && (at >= start.byteLength ? /^[[{]/ : /^\[*\{"/).test(json) ? json : undefined
  } catch {
    return undefined
  }
}
