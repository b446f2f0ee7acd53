/**
 * Returns a deep copy that the client publishes as it would publish `value` now. `structuredClone` does not do that: it
 * ignores `toJSON`, and refuses functions. What the client refuses stays as it is, for the client's own error.
 */
export function snapshot(value: unknown, key = '', copies: Map<object, unknown> = new Map()): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (copies.has(value)) return copies.get(value)
  // By the tag, because under Jest the classes of Node.js are not those of the application.
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1)
  if (kind === 'Date') return new Date(value as Date)
  if (kind === 'ArrayBuffer' || kind === 'SharedArrayBuffer') return new Uint8Array(value as ArrayBuffer).slice()
  if (ArrayBuffer.isView(value))
    return BYTE_VIEWS.has(kind) ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength).slice() : value
  const { toJSON } = value as { readonly toJSON?: unknown }
  if (typeof toJSON === 'function' && kind !== 'Array') {
    const json = snapshot(toJSON.call(value, key), key, copies)
    return { toJSON: () => json }
  }
  if (kind === 'Array' || kind === 'Set') {
    const list: unknown[] = []
    copies.set(value, list)
    for (const each of value as Iterable<unknown>) list.push(snapshot(each, `${list.length}`, copies))
    return list
  }
  if (kind === 'Map') {
    const map = new Map<unknown, unknown>()
    copies.set(value, map)
    for (const [name, each] of value as Map<unknown, unknown>) map.set(name, snapshot(each, String(name), copies))
    return map
  }
  const fields = Object.entries(value)
  const prototype: unknown = Object.getPrototypeOf(value)
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null
  if (kind === 'String' || value instanceof Error || (fields.length === 0 && !isPlain)) return value
  const object: Record<string, unknown> = Object.create(null)
  copies.set(value, object)
  for (const [name, each] of fields) object[name] = snapshot(each, name, copies)
  return object
}

const BYTE_VIEWS: ReadonlySet<string> = new Set(['Uint8Array', 'Uint8ClampedArray', 'DataView'])
