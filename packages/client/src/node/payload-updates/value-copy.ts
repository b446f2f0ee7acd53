import { packValue, VALUE_DEPTH_MAX } from '@gomq/protocol'
import { unpackWithBuffers } from '../typed/arriving-value.js'
import { isObject, typeOf } from './payload-parts.js'

/**
 * A value as it was before a handler could change it in place. Every job with a schema pays for this copy, so each
 * object is visited once, however often the value refers to it, and nothing is encoded before a save.
 */
export class ValueCopy {
  /** It is published as the original would have been. Top-level fields with a cycle are left out. */
  readonly value: unknown
  readonly #copies = new Map<object, unknown>()

  constructor(original: unknown) {
    this.value = asFarAsPossible(original, (part) => this.#copy(part, 0))
  }

  /** The copy of an object that was inside the original; undefined for any other. */
  of(original: object): unknown {
    return this.#copies.get(original)
  }

  #copy(value: unknown, depth: number): unknown {
    if (typeof value !== 'object' || value === null) return value
    let copy = this.#copies.get(value)
    if (copy !== undefined) return copy
    // A cycle ends here too, so an instance does not lead through a whole application.
    if (depth > VALUE_DEPTH_MAX) throw new RangeError('the value is nested too deeply')
    copy = this.#copyObject(value, depth + 1)
    this.#copies.set(value, copy)
    return copy
  }

  #copyObject(value: object, depth: number): unknown {
    if (Array.isArray(value)) return [...value].map((item) => this.#copy(item, depth))
    if (isPublishedByField(value)) {
      const copy: Record<string, unknown> = { ...value }
      for (const name in copy) if (typeof copy[name] === 'object') copy[name] = this.#copy(copy[name], depth)
      return copy
    }
    if (isObject(value) && typeof value['toJSON'] === 'function') return this.#copy(value['toJSON'](), depth)
    switch (typeOf(value)) {
      case 'Date':
        return new Date(value as Date)
      case 'Set':
        return this.#copyObject([...(value as Set<unknown>)], depth)
      case 'Map':
        return new Map(Array.from(value as Map<unknown, unknown>, ([key, item]) => [key, this.#copy(item, depth)]))
      default:
        // In a list, because some instances are refused only as a whole value.
        return (unpackWithBuffers(packValue([value], { allowsLoss: true })) as unknown[])[0]
    }
  }
}

/** Whether an object is published as its own fields, unlike a date, an error, or one with `toJSON`. */
export function isPublishedByField(value: object): boolean {
  if (typeof (value as { toJSON?: unknown }).toJSON === 'function') return false
  return value.constructor === Object || (isObject(value) && !(value instanceof Error))
}

/** A value as it comes off the wire. Top-level fields that cannot be published are left out. */
export function snapshotOf(value: unknown): unknown {
  return asFarAsPossible(value, (part) => unpackWithBuffers(packValue(part, { allowsLoss: true })))
}

/** Converts the whole value, or else those of its fields for which `convert` does not throw. */
function asFarAsPossible(value: unknown, convert: (part: unknown) => unknown, isField = false): unknown {
  try {
    return convert(value)
  } catch {
    if (isField || !isObject(value)) return undefined
    const fields = Object.entries(Object.getOwnPropertyDescriptors(value))
    const converted = fields.map(([name, field]) => [name, asFarAsPossible(field.value, convert, true)])
    return Object.fromEntries(converted.filter(([, field]) => field !== undefined))
  }
}
