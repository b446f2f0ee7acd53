import { md5 } from '../digest.js'
import { MESSAGE_ATTRIBUTES_MAX } from '../limits.js'
import { invalid, shortened } from '../sqs-error.js'
import { isAllowedText } from '../wire/characters.js'
import type { Input } from '../wire/input.js'
import { TYPE_ATTRIBUTES } from './job-type.js'

/** An attribute of a message. */
export interface MessageAttribute {
  readonly name: string
  /** `String`, `Number` or `Binary`, perhaps with a dot and a label. */
  readonly type: string
  /** Bytes are in base64. */
  readonly value: string
}

/** Reads a map of attributes. @throws SqsError */
export function parseAttributes(map: Input): MessageAttribute[] {
  const names = map.names()
  // A receive may add these to ten others, and a worker may send them all on.
  if (names.filter((name) => !TYPE_ATTRIBUTES.includes(name)).length > MESSAGE_ATTRIBUTES_MAX)
    throw invalid(
      `Number of message attributes [${names.length}] exceeds the allowed maximum [${MESSAGE_ATTRIBUTES_MAX}].`,
    )
  return names.map((name) => {
    const fields = map.part(name)
    const type = fields.text('DataType') ?? ''
    const attribute = { name, type, value: fields.text(valueFieldOf(type)) ?? '' }
    const rule = brokenRuleOf(attribute)
    if (rule !== undefined) throw invalid(`Message (user) attribute '${shortened(name)}' must ${rule}.`)
    return attribute
  })
}

/** What an invalid attribute must do; undefined: it is valid. */
export function brokenRuleOf({ name, type, value }: MessageAttribute): string | undefined {
  if (!/^[\p{L}\d_.-]{1,256}$/u.test(name) || /^(aws|amazon)?\.|\.\.|\.$/i.test(name))
    return "have a name of 1 to 256 letters, digits, '_', '-' and single inner dots, without the prefix AWS. or Amazon."
  const base = /^(String|Number|Binary)(\.|$)/.exec(type)?.[1]
  if (base === undefined || type.length > 256 || !isAllowedText(type))
    return 'have a type of up to 256 characters that begins with String, Number or Binary'
  if (value === '') return `contain a non-empty value of type '${base}'`
  if (base === 'Number' && !/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(value)) return 'contain a number'
  if (base === 'Binary' && (value.length % 4 !== 0 || !/^[A-Za-z\d+/]+={0,2}$/.test(value))) return 'contain base64'
  return isAllowedText(value) ? undefined : 'contain only characters that XML allows'
}

/** The attributes that a receive asks for: by `All`, by name, or by a prefix with `.*`. */
export function chosenAttributes(
  attributes: readonly MessageAttribute[],
  filters: readonly string[],
): MessageAttribute[] {
  return attributes.filter(({ name }) =>
    filters.some(
      (filter) =>
        [name, 'All', '*'].includes(filter) || (filter.endsWith('.*') && name.startsWith(filter.slice(0, -2))),
    ),
  )
}

/** The map in an answer; undefined without attributes. */
export function attributesJson(attributes: readonly MessageAttribute[]): object | undefined {
  if (attributes.length === 0) return undefined
  return Object.fromEntries(
    attributes.map(({ name, type, value }) => [name, { DataType: type, [valueFieldOf(type)]: value }]),
  )
}

/** What the attributes add to the size of their message. */
export function attributeBytes(attributes: readonly MessageAttribute[]): number {
  return attributes.reduce((sum, each) => sum + Buffer.byteLength(each.name + each.type) + bytesOf(each).length, 0)
}

/**
 * Undefined without attributes. The digest covers each attribute in the order of names, with lengths of 32 bits:
 *
 *     length name | length type | 1 for text, 2 for bytes | length value
 */
export function attributesMd5(attributes: readonly MessageAttribute[]): string | undefined {
  if (attributes.length === 0) return undefined
  const parts = attributes
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((each) => [
      ...withLength(Buffer.from(each.name)),
      ...withLength(Buffer.from(each.type)),
      Buffer.of(isBinary(each.type) ? 2 : 1),
      ...withLength(bytesOf(each)),
    ])
  return md5(Buffer.concat(parts))
}

function withLength(bytes: Buffer): Buffer[] {
  const length = Buffer.alloc(4)
  length.writeUInt32BE(bytes.length)
  return [length, bytes]
}

function bytesOf({ type, value }: MessageAttribute): Buffer {
  return Buffer.from(value, isBinary(type) ? 'base64' : 'utf8')
}

function valueFieldOf(type: string): string {
  return isBinary(type) ? 'BinaryValue' : 'StringValue'
}

function isBinary(type: string): boolean {
  return type.startsWith('Binary')
}
