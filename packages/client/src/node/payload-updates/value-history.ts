import type { DecodedRecord } from '@gomq/protocol'
import type { Parsed, Path } from './payload-parts.js'
import { isPublishedByField, snapshotOf, ValueCopy } from './value-copy.js'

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
  readonly unchanged: unknown
  /** Where the handler's object was in the value; undefined if it was not there. */
  pathOf(object: object): Path | undefined
}

/** The values from which a handler may make its next save: its first, the one that it last gave, and its newest. */
export class ValueHistory {
  readonly #versions: Version[] = []
  #count = 0

  /** Adds a value that the handler is about to get. */
  addReceived(record: DecodedRecord, value: unknown): void {
    const copy = new ValueCopy(value)
    let paths: ReadonlyMap<unknown, Path> | undefined
    const pathOf = (object: object) => (paths ??= new Map(objectsIn(copy.value, new Set()))).get(copy.of(object))
    this.#add({ number: this.#count, record, value, unchanged: copy.value, pathOf })
  }

  /** Adds a value that the handler has saved: a decoded copy of it, and the objects of the original. */
  addSaved(record: DecodedRecord, value: unknown, objects: Objects): void {
    const paths = new Map(objects)
    this.#add({ number: this.#count, record, value, unchanged: value, pathOf: (object) => paths.get(object) })
  }

  originsOf(objects: Objects): Origin[] {
    return objects.flatMap(([object, path]): Origin[] => {
      const version = this.#versions.findLast((each) => each.pathOf(object) !== undefined)
      return version === undefined ? [] : [[path, version.number, version.pathOf(object)!]]
    })
  }

  /**
   * The versions by number, the newest last.
   * @param isInThread  whether the handler has got structured clones of the values
   */
  versions(decode: (record: DecodedRecord) => unknown, isInThread: boolean): Map<number, Parsed> {
    return new Map(
      this.#versions.map(({ number, record, value, unchanged }) => [
        number,
        { input: decode(record), output: snapshotOf(isInThread ? structuredClone(value) : unchanged) },
      ]),
    )
  }

  #add(version: Version): void {
    this.#count++
    if (this.#versions.push(version) > 3) this.#versions.splice(1, 1)
  }
}

/**
 * Looks into the lists and objects that are published field by field. These must have no cycle.
 * @param searched  if given, a shared object is searched only once
 */
export function objectsIn(value: unknown, searched?: Set<object>): Objects {
  const found: [object, Path][] = []
  const search = (parent: object, path: Path) => {
    const isList = Array.isArray(parent)
    if (searched?.has(parent) || !(isList || isPublishedByField(parent))) return
    searched?.add(parent)
    for (const name of isList ? parent.keys() : Object.keys(parent)) {
      const child: unknown = Object.getOwnPropertyDescriptor(parent, name)?.value
      if (typeof child !== 'object' || child === null) continue
      const inner = [...path, name]
      found.push([child, inner])
      search(child, inner)
    }
  }
  if (typeof value === 'object' && value !== null) search(value, [])
  return found
}
