import { isDeepStrictEqual } from 'node:util'
import { columnOf, fieldOf, hiddenFieldsOf, isObject, keyOf, type Part, type Path, partsIn } from './payload-parts.js'

/**
 * The fields that can be stored in two ways. Only the schema can tell whether the usual way works.
 *
 *     kind        the field is                                      usually stored       or else
 *     added       unchanged, and a default or computed              as the handler's     left out
 *     converted   unchanged, and differs from its input             as its input         as the handler's
 *     hidden      only in the input, of a part that is the same     as its input         left out
 *     doubtful    only in the input, of a part that may be another  left out             as its input
 */
type ChoiceKind = 'added' | 'converted' | 'hidden' | 'doubtful'

/** Whether a part of the handler's value is one that it has received. `open`: its content decides. */
type Identity = 'same' | 'open' | 'doubtful'

/** Received objects that look alike to the handler. */
interface Lookalikes {
  readonly first: Part
  /** Those that are no longer in their place. */
  readonly moved: Part[]
  haveOneInput: boolean
  usedCount: number
}

/**
 * Applies a handler's changes to a stored payload, as a three-way merge does.
 *
 *     stored    { euros: '12.50', trace: 7 }
 *     received  { euros: 12.5, size: 100, step: 0 }
 *     wanted    { euros: 12.5, size: 100, step: 1 }
 *     payload   { euros: '12.50', trace: 7, size: 100, step: 1 }
 *
 * An edited object cannot be told from another record in its place. So hidden fields stay only at the top level, and in
 * objects that are unchanged, wherever the handler has put them.
 */
export class PayloadMerge {
  readonly payload: unknown
  /** The choices that this merge has met, by name. */
  readonly choices: Map<string, { readonly kind: ChoiceKind; readonly column: string }> = new Map()
  /** The columns of hidden fields that are left out, although their record may still be there. */
  readonly lost: Set<string> = new Set()

  readonly #unusual: ReadonlySet<string>
  readonly #received: ReadonlyMap<string, Part>
  readonly #lookalikes = new Map<string, Lookalikes>()
  readonly #keptParts = new Set<Part>()
  /** The paths, as JSON, of unchanged fields that are stored as they were. */
  readonly #keptPaths = new Set<string>()
  /** By the column of doubtful objects: the fields that they have in the payload. */
  readonly #doubtful = new Map<string, Set<string>>()

  /**
   * @param received  see {@link indexByContent}
   * @param unusual   the names of the choices that go the other way
   */
  constructor(stored: Part, received: ReadonlyMap<string, Part>, wanted: unknown, unusual: ReadonlySet<string>) {
    this.#unusual = unusual
    this.#received = received
    this.#findLookalikes(stored, wanted)
    this.payload = this.#merge(wanted, stored, [], 'open', true)
    for (const part of partsIn(stored)) this.#findLosses(part)
  }

  /** Whether the field is unchanged, and stored as it was. If its output differs now, the schema computes it. */
  keeps(path: Path): boolean {
    return this.#keptPaths.has(JSON.stringify(path)) || (path.length > 0 && this.keeps(path.slice(0, -1)))
  }

  /** @param mayHaveMoved  whether a field counts as unchanged if another item or an earlier save had its value */
  #merge(wanted: unknown, here: Part | undefined, path: Path, identity: Identity, mayHaveMoved: boolean): unknown {
    const isInPlace = here !== undefined && (identity === 'same' || isDeepStrictEqual(here.output, wanted))
    const part = isInPlace ? here : mayHaveMoved ? this.#received.get(contentKey(columnOf(path), wanted)) : undefined
    if (part !== undefined && (part.children === undefined || part.input === undefined))
      return this.#unchanged(part, path, identity)
    if (Array.isArray(wanted)) {
      const inner = isInPlace && identity === 'open' ? 'same' : identity
      return wanted.map((item, i) => {
        const merged = this.#merge(item, here?.children?.get(i), [...path, i], inner, true)
        return merged === undefined ? item : merged
      })
    }
    if (!isObject(wanted)) return wanted
    if (path.length === 0) return this.#object(wanted, here, path, identity)
    if (identity !== 'open') return this.#object(wanted, part ?? here, path, identity)
    const alike = this.#lookalikes.get(keyOf(isInPlace ? here.output : wanted))
    if (alike === undefined || alike.moved.length === 0)
      return this.#object(wanted, part ?? here, path, isInPlace ? 'same' : 'doubtful')
    const origin = isInPlace ? here : (alike.moved[alike.usedCount++] ?? alike.first)
    return this.#object(wanted, origin, path, alike.haveOneInput ? 'same' : 'doubtful')
  }

  #unchanged({ input, output }: Part, path: Path, identity: Identity): unknown {
    const isKept =
      input === undefined
        ? this.#isUnusual('added', path, identity)
        : isDeepStrictEqual(input, output) || !this.#isUnusual('converted', path, identity)
    if (isKept) this.#keptPaths.add(JSON.stringify(path))
    return isKept ? input : output
  }

  #object(wanted: Record<string, unknown>, origin: Part | undefined, path: Path, identity: Identity): unknown {
    const isDoubtful = identity === 'doubtful'
    const input = isObject(origin?.input) && isObject(origin.output) ? origin.input : {}
    const fields = new Map<string, unknown>(Object.keys(input).map((name) => [name, undefined]))
    let hasBorrowed = false
    for (const name of hiddenFieldsOf({ input, output: [origin?.output, wanted] })) {
      const isKept = this.#isUnusual(isDoubtful ? 'doubtful' : 'hidden', [...path, name], identity) === isDoubtful
      if (isKept) fields.set(name, input[name])
      else if (!isDoubtful) this.lost.add(columnOf([...path, name]))
      hasBorrowed ||= isKept && isDoubtful
    }
    // If the borrowed fields are another item's, the schema's output must show that as a difference.
    for (const [name, field] of Object.entries(wanted))
      fields.set(name, this.#merge(field, origin?.children?.get(name), [...path, name], identity, !hasBorrowed))
    const merged = Object.fromEntries([...fields].filter(([, field]) => field !== undefined))
    if (isDoubtful) this.#doubtful.set(origin?.column ?? columnOf(path), new Set(Object.keys(merged)))
    else if (origin !== undefined) this.#keptParts.add(origin)
    return merged
  }

  #isUnusual(kind: ChoiceKind, path: Path, identity: Identity): boolean {
    // An edited item may belong to another branch of a union than the other items.
    const name = `${kind} ${identity} ${columnOf(path)}`
    this.choices.set(name, { kind, column: columnOf(path) })
    return this.#unusual.has(name)
  }

  #findLookalikes(parent: Part, wanted: unknown): void {
    for (const [name, part] of parent.children ?? []) {
      const isInPlace = isDeepStrictEqual(part.output, fieldOf(wanted, name))
      if (Array.isArray(part.output) && !isInPlace) this.#findLookalikes(part, fieldOf(wanted, name))
      if (!isObject(part.output) || !isObject(part.input)) continue
      const key = keyOf(part.output)
      const alike = this.#lookalikes.get(key) ?? { first: part, moved: [], haveOneInput: true, usedCount: 0 }
      this.#lookalikes.set(key, alike)
      alike.haveOneInput &&= isDeepStrictEqual(part.input, alike.first.input)
      if (!isInPlace) alike.moved.push(part)
    }
  }

  #findLosses(part: Part): void {
    const column = Array.isArray(part.output) && part.children === undefined ? `${part.column}[]` : part.column
    const present = this.#doubtful.get(column)
    if (present === undefined || this.#keptParts.has(part)) return
    for (const name of hiddenFieldsOf(part)) if (!present.has(name)) this.lost.add(`${column}.${name}`)
  }
}

/** All parts of the values that a handler has had, by {@link contentKey}. Of equal ones the last counts. */
export function indexByContent(values: readonly Part[]): Map<string, Part> {
  const parts = values.flatMap((value) => [...partsIn(value)])
  return new Map(parts.map((part) => [contentKey(part.column, part.output), part]))
}

export function contentKey(column: string, output: unknown): string {
  return `${column} ${keyOf(output)}`
}
