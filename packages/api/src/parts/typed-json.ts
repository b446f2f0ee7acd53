/** The name of a tag, or a field that looks like one and so gets one more `$`. */
const TAG = /^\$+(date|bytes|bigint|number)$/

/**
 * A value as JSON that a person can edit. What JSON lacks gets a tag:
 *
 *     { "$date": "2027-03-01T09:00:00.000Z" }   { "$bytes": "AQI=" }   { "$bigint": "9007199254740993" }
 */
export function typedJsonOf(value: unknown): string {
  return JSON.stringify(tagged(value), null, 2)
}

/** The reverse of {@link typedJsonOf}. @throws Error  its message says what is wrong with the text */
export function parseTypedJson(text: string): unknown {
  return JSON.parse(text, (_name, value: unknown) => {
    if (typeof value === 'number' && !isExact(value))
      throw new Error('a long number would be rounded; write it like {"$bigint": "9007199254740993"}')
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
    const fields = Object.entries(value)
    if (!isTag(fields)) return value
    const [name, content] = fields[0]!
    return name.startsWith('$$') ? { [name.slice(1)]: content } : untagged(name, content)
  })
}

/** Like `JSON.parse`, but rounds no integer. @throws Error  its message says what is wrong with the text */
export function parseExactJson(text: string): unknown {
  return JSON.parse(text, (_name, value: unknown) => {
    if (typeof value === 'number' && !isExact(value))
      throw new Error('a long number would be rounded; put it in quotes')
    return value
  })
}

/** @throws Error  the text is not base64 */
export function bytesIn(base64: string): Uint8Array<ArrayBuffer> {
  try {
    return Uint8Array.fromBase64(base64)
  } catch {
    throw new Error('bytes must be written in base64')
  }
}

function tagged(value: unknown): unknown {
  if (typeof value === 'bigint') return { $bigint: String(value) }
  if (typeof value === 'number' && !isExact(value)) return { $number: String(value) }
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof Date) return { $date: value.toJSON() }
  if (value instanceof Uint8Array) return { $bytes: value.toBase64() }
  if (Array.isArray(value)) return value.map(tagged)
  const fields = Object.entries(value)
  return Object.fromEntries(fields.map(([name, each]) => [isTag(fields) ? `$${name}` : name, tagged(each)]))
}

function untagged(tag: string, text: unknown): unknown {
  if (typeof text === 'string') {
    if (tag === '$bytes') return bytesIn(text)
    if (tag === '$bigint' && /^-?\d+$/.test(text)) return BigInt(text)
    if (tag === '$number' && String(Number(text)) === text) return Number(text)
    if (tag === '$date' && isTime(text)) return new Date(text)
  }
  const example = tag === '$date' ? '; write it like "2027-03-01T09:00:00Z"' : ''
  throw new Error(`${JSON.stringify(tagged(text))} is no ${tag}${example}`)
}

/** `Date` alone would guess a missing zone, and read February 30 as a day in March. */
function isTime(text: string): boolean {
  const [, day] = /^(.+)T.+(?:Z|[+-]\d\d:\d\d)$/.exec(text) ?? []
  return !Number.isNaN(Date.parse(text)) && new Date(`${day}T00:00Z`).toJSON()?.startsWith(day!)
}

function isTag(fields: readonly (readonly [string, unknown])[]): boolean {
  return fields.length === 1 && TAG.test(fields[0]![0])
}

function isExact(value: number): boolean {
  return Math.abs(value) <= Number.MAX_SAFE_INTEGER
}
