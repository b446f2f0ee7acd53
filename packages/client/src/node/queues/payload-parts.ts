import { isDeepStrictEqual } from 'node:util'
import { packValue } from '@gomq/protocol'

/** A job's payload, and the value that its handler has for it. Both are as they come off the wire. */
export interface Parsed {
  /** What the schema was given. */
  readonly input: unknown
  readonly output: unknown
}

export type Path = readonly (string | number)[]

/** A payload, or a field or item of it, beside what the schema has made of it. */
export interface Part extends Parsed {
  /** See {@link columnOf}. */
  readonly column: string
  /** The fields or items of the output. Undefined if it has none, or they cannot be traced to the input. */
  readonly children: ReadonlyMap<string | number, Part> | undefined
}

/** Pairs each field and item of the output with its input. */
export function partOf({ input, output }: Parsed, path: Path = []): Part {
  const child = (name: string | number) =>
    [name, partOf({ input: fieldOf(input, name), output: fieldOf(output, name) }, [...path, name])] as const
  const isTraceable = input === undefined || (isObject(input) && isObject(output)) || keepsItems(input, output)
  const names = isTraceable ? namesOf(output) : undefined
  return { input, output, column: columnOf(path), children: names && new Map(names.map(child)) }
}

/** The part and all parts inside it. */
export function* partsIn(part: Part): Generator<Part> {
  yield part
  for (const child of part.children?.values() ?? []) yield* partsIn(child)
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

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeOf(value) === 'Object'
}

/** An own field or an item; undefined if there is none. */
export function fieldOf(value: unknown, name: string | number): unknown {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name) ? value[name as never] : undefined
}

/** A key under which equal values meet in a map. */
export function keyOf(value: unknown): string {
  return Buffer.from(packValue(value ?? null)).toString('latin1')
}

function namesOf(value: unknown): (string | number)[] | undefined {
  if (Array.isArray(value)) return [...value.keys()]
  return isObject(value) ? Object.keys(value) : undefined
}

function fieldsIn(value: unknown): string[] {
  return [...new Set([value].flat().filter(isObject).flatMap(Object.keys))]
}

/** Whether both are lists, and nothing shows that the schema has filtered or sorted the items. */
function keepsItems(input: unknown, output: unknown): boolean {
  if (!Array.isArray(input) || !Array.isArray(output) || input.length !== output.length) return false
  const isReordered = (read: (item: unknown) => unknown) => {
    const sorted = (items: unknown[]) => items.map((item) => keyOf(read(item))).sort()
    return !isDeepStrictEqual(input.map(read), output.map(read)) && isDeepStrictEqual(sorted(input), sorted(output))
  }
  return !isReordered((item) => item) && !fieldsIn(output[0]).some((name) => isReordered((item) => fieldOf(item, name)))
}
