/**
 * Converts the result of `unpackValue` to JSON types, with the same rules as Protocol Buffers. Dates become ISO 8601
 * text in UTC, and bytes become base64. Integers beyond 2^53 become text with all their digits, and so do `NaN`,
 * `Infinity` and `-Infinity`. An invalid date becomes null. Maps, which `decodeMsgpack` returns, become objects.
 *
 *     JSON.stringify(jsonOf({ id: 2n ** 60n, at: new Date(0) }))   // {"id":"1152921504606846976","at":"1970-01-01T00:00:00.000Z"}
 */
export function jsonOf(value: unknown): unknown {
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value)
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(jsonOf)
  if (value instanceof Uint8Array) return value.toBase64()
  if (value instanceof Date) return value.toJSON()
  const json: Record<string, unknown> = Object.create(null) as Record<string, unknown>
  for (const [name, each] of value instanceof Map ? value : Object.entries(value)) json[String(name)] = jsonOf(each)
  return json
}
