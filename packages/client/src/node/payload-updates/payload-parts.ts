import { isDeepStrictEqual } from 'node:util'
import { packValue } from '@gomq/protocol'

/** A job's payload, and the value that its handler has for it. Both are as they come off the wire. */
export interface Parsed {
  /** What the schema was given. */
  readonly input: unknown
  readonly output: unknown
}

/** The names and indexes that lead to a part, from the top. */
export type Path = readonly (string | number)[]

const NO_CHILDREN: ReadonlyMap<never, never> = new Map<never, never>()

/** A payload, or a field or item of it, beside what the schema has made of it. */
export class Part implements Parsed {
  readonly input: unknown
  readonly output: unknown
  readonly path: Path
  #children: ReadonlyMap<string | number, Part> | undefined

  constructor({ input, output }: Parsed, path: Path) {
    this.input = input
    this.output = output
    this.path = path
  }

  /** Whether the schema has returned it as it was. */
  get isPlain(): boolean {
    return isDeepStrictEqual(this.input, this.output)
  }

  get isConverted(): boolean {
    return this.input !== undefined && !this.isPlain
  }

  /** The fields or items of the output; none if they cannot be traced to the input. */
  get children(): ReadonlyMap<string | number, Part> {
    const { input, output, path } = this
    if (typeof output !== 'object') return NO_CHILDREN
    const child = (name: string | number) =>
      [name, new Part({ input: fieldOf(input, name), output: fieldOf(output, name) }, [...path, name])] as const
    this.#children ??= new Map(traceableNames(this).map(child))
    return this.#children
  }
}

/** A path without its indexes, so that the same field of all items of a list has one column. */
export function columnOf(path: Path): string {
  return path.map((name) => (typeof name === 'number' ? '[]' : `.${name}`)).join('')
}

/** The fields of an object, or of the objects in a list, that the schema strips or renames. */
export function hiddenFieldsOf({ input, output }: Parsed): string[] {
  const shown = new Set(fieldsIn(output))
  return fieldsIn(input).filter((name) => !shown.has(name))
}

/** Such as `Object`, `Array`, `Date` or `Number`. */
export function typeOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1)
}

/** False for arrays, dates and bytes. */
export function isObject(value: unknown): value is Record<string, unknown> {
  return typeOf(value) === 'Object'
}

/** An own field or an item; undefined if there is none. */
export function fieldOf(value: unknown, name: string | number): unknown {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name) ? value[name as never] : undefined
}

/** A key under which equal values meet in a map. */
export function keyOf(value: unknown): string {
  return Buffer.from(packValue(value ?? null, { allowsLoss: true })).toString('latin1')
}

function traceableNames({ input, output }: Parsed): (string | number)[] {
  if (Array.isArray(output)) return keepsItems(input, output) ? [...output.keys()] : []
  return isObject(output) && (input === undefined || isObject(input)) ? Object.keys(output) : []
}

function fieldsIn(value: unknown): string[] {
  return [...new Set([value].flat().filter(isObject).flatMap(Object.keys))]
}

/** Whether the input is a list too, and nothing shows that the schema has filtered or sorted the items. */
function keepsItems(input: unknown, output: unknown[]): boolean {
  if (!Array.isArray(input) || input.length !== output.length) return false
  const column = (items: unknown[], name: string) => items.map((item) => fieldOf(item, name))
  if (!isObject(output[0])) return !isReordered(input, output)
  return !Object.keys(output[0]).some((name) => isReordered(column(input, name), column(output, name)))
}

function isReordered(given: unknown[], got: unknown[]): boolean {
  if (isDeepStrictEqual(given, got) || !given.some((item) => isDeepStrictEqual(item, got[0]))) return false
  return isDeepStrictEqual(given.map(keyOf).sort(), got.map(keyOf).sort())
}
