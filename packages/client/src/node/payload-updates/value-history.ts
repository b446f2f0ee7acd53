import { type DecodedRecord, packValue, unpackValue } from '@gomq/protocol'
import { isObject, type Parsed, type Path } from './payload-parts.js'

/** Says that the object at `to` in a handler's value is the very one that it had at `from` in a version. */
export type Origin = readonly [to: Path, version: number, from: Path]

/** The objects inside a value, with their paths. */
export type Objects = readonly (readonly [object, Path])[]

/** A payload, and a value that the handler has had for it. */
interface Version {
  /** A handler's thread and the main thread count alike. */
  readonly number: number
  readonly record: DecodedRecord
  readonly value: unknown
  /** The value as it was then, because the handler may change it in place. */
  readonly snapshot: () => unknown
  readonly objects: Objects
}

/** The values from which a handler may make its next save: its first, the one that it last gave, and its newest. */
export class ValueHistory {
  readonly #versions: Version[] = []
  #count = 0

  add(record: DecodedRecord, value: unknown, objects: Objects = objectsIn(value)): void {
    const version = { number: this.#count++, record, value, snapshot: snapshotOf(value), objects }
    if (this.#versions.push(version) > 3) this.#versions.splice(1, 1)
  }

  originsOf(objects: Objects): Origin[] {
    const known = new Map<object, [number, Path]>()
    for (const version of this.#versions)
      for (const [object, path] of version.objects) known.set(object, [version.number, path])
    return objects.filter(([object]) => known.has(object)).map(([object, path]) => [path, ...known.get(object)!])
  }

  /**
   * The versions by number, the newest last.
   * @param isInThread  whether the handler has got structured clones of the values
   */
  versions(decode: (record: DecodedRecord) => unknown, isInThread: boolean): Map<number, Parsed> {
    return new Map(
      this.#versions.map(({ number, record, value, snapshot }) => [
        number,
        { input: decode(record), output: (isInThread ? snapshotOf(structuredClone(value)) : snapshot)() },
      ]),
    )
  }
}

/** Looks only into arrays and plain objects, because an instance may lead to a whole application. */
export function objectsIn(value: unknown): Objects {
  const found: [object, Path][] = []
  const parents: object[] = []
  const search = (parent: object, path: Path) => {
    const isList = Array.isArray(parent)
    if (parents.includes(parent) || !(isList || (parent.constructor?.name ?? 'Object') === 'Object')) return
    parents.push(parent)
    for (const name of isList ? parent.keys() : Object.keys(parent)) {
      const child: unknown = Object.getOwnPropertyDescriptor(parent, name)?.value
      if (typeof child !== 'object' || child === null) continue
      const inner = [...path, name]
      found.push([child, inner])
      search(child, inner)
    }
    parents.pop()
  }
  if (typeof value === 'object' && value !== null) search(value, [])
  return found
}

/** Copies a value now, and decodes the copy on demand. Fields of it that cannot be published are left out. */
export function snapshotOf(value: unknown, isField = false): () => unknown {
  try {
    const bytes = packValue(value)
    return () => unpackValue(bytes)
  } catch {
    if (isField || !isObject(value)) return () => undefined
    const fields = Object.entries(Object.getOwnPropertyDescriptors(value))
    return snapshotOf(Object.fromEntries(fields.map(([name, field]) => [name, snapshotOf(field.value, true)()])), true)
  }
}
