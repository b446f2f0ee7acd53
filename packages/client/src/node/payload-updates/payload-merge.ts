import { isDeepStrictEqual } from 'node:util'
import { columnOf, fieldOf, hiddenFieldsOf, isObject, type Part, type Path } from './payload-parts.js'
import type { ReceivedParts } from './received-parts.js'

/**
 * The fields that can be stored in two ways. Only the schema can tell whether the usual way works.
 *
 *     kind        the field is                                        usually stored     or else
 *     added       unchanged, and a default or computed                as the handler's   left out
 *     converted   unchanged, and differs from its input               as its input       as the handler's
 *     hidden      only in the input, of an object that is the same    as its input       left out
 *     doubtful    only in the input, of an object that may not be     left out           as the schema needs it
 */
type ChoiceKind = 'added' | 'converted' | 'hidden' | 'doubtful'

/**
 * Applies a handler's changes to a stored payload, as a three-way merge does.
 *
 *     stored    { euros: '12.50', trace: 7 }
 *     received  { euros: 12.5, size: 100, step: 0 }
 *     wanted    { euros: 12.5, size: 100, step: 1 }
 *     payload   { euros: '12.50', trace: 7, size: 100, step: 1 }
 *
 * Content cannot tell one record from another. So hidden fields stay only at the top level, in unchanged top-level
 * fields, and in the very objects that the handler has received, wherever it has put them and whatever it has
 * changed in them.
 */
export class PayloadMerge {
  readonly payload: unknown
  /** The choices that this merge has met, by name. */
  readonly choices: Map<string, { readonly kind: ChoiceKind; readonly path: Path }> = new Map()

  readonly #unusual: ReadonlySet<string>
  readonly #received: ReceivedParts
  /** The unchanged fields that are stored as they were. */
  readonly #keptPaths: Path[] = []
  #keptKeys: Set<string> | undefined
  readonly #keptObjects: Part[] = []
  /** By the column that doubtful objects come from: the fields that they have in the payload. */
  readonly #doubtful = new Map<string, { readonly path: Path; readonly stored: object }>()

  /** @param unusual  the names of the choices that go the other way */
  constructor(received: ReceivedParts, wanted: unknown, unusual: ReadonlySet<string>) {
    this.#unusual = unusual
    this.#received = received
    this.payload = this.#merge(wanted, received.current, [], false, true)
  }

  /** Whether the field is unchanged, and stored as it was. If its output differs now, the schema computes it. */
  keeps(path: Path): boolean {
    this.#keptKeys ??= new Set(this.#keptPaths.map((each) => JSON.stringify(each)))
    return this.#keptKeys.has(JSON.stringify(path)) || (path.length > 0 && this.keeps(path.slice(0, -1)))
  }

  /** The columns of hidden fields that are left out, although their record may still be there. */
  *losses(): Generator<string> {
    if (this.#doubtful.size === 0) return
    const kept = countHidden(this.#keptObjects)
    for (const { path, stored } of this.#doubtful.values())
      for (const [column, { name, count }] of countHidden(this.#received.objectsAt(path)))
        if (!Object.hasOwn(stored, name) && count > (kept.get(column)?.count ?? 0)) yield column
  }

  /**
   * @param here  what the handler has received in this place
   * @param isInSame  whether the parent is known to be one that the handler has received and not changed
   * @param mayHaveMoved  whether a field counts as unchanged if another item or an earlier save had its value
   */
  #merge(wanted: unknown, here: Part | undefined, path: Path, isInSame: boolean, mayHaveMoved: boolean): unknown {
    const known = typeof wanted === 'object' ? this.#received.originOf(path) : undefined
    const origin = known ?? here
    const isEqual = origin !== undefined && isDeepStrictEqual(origin.output, wanted)
    const isTopField = path.length === 1 && typeof path[0] === 'string'
    const isSame = isEqual && (known !== undefined || isInSame || isTopField || path.length === 0)
    const isSettled = isSame || (isEqual && (!mayHaveMoved || !origin.isPlain))
    const other = isSettled || !mayHaveMoved ? undefined : this.#received.withOutput(path, wanted)
    const part = other?.isConverted || !isEqual ? other : origin
    if (part?.children.size === 0 && !(isObject(part.input) && isObject(wanted)))
      return this.#unchanged(part, path, isSame)
    if (Array.isArray(wanted))
      return wanted.map((item, i) => {
        const merged = this.#merge(item, origin?.children.get(i), [...path, i], isSame, true)
        return merged === undefined ? item : merged
      })
    if (!isObject(wanted)) return wanted
    const merged = this.#object(wanted, origin, path, isSame, known !== undefined)
    return isEqual && origin.input === undefined && Object.keys(merged).length === 0 ? undefined : merged
  }

  #unchanged(part: Part, path: Path, isSame: boolean): unknown {
    const isKept =
      part.input === undefined
        ? this.#isUnusual('added', path, isSame)
        : part.isPlain || !this.#isUnusual('converted', path, isSame)
    if (isKept) this.#keptPaths.push(path)
    return isKept ? part.input : part.output
  }

  /** @param isReceived  whether it is the very object that the handler has received as `origin` */
  #object(
    wanted: Record<string, unknown>,
    origin: Part | undefined,
    path: Path,
    isSame: boolean,
    isReceived: boolean,
  ): object {
    const isChanged = !isSame && path.length > 0
    const isDoubtful = isChanged && !isReceived
    const input = isObject(origin?.input) && isObject(origin.output) ? origin.input : {}
    const fields = new Map<string, unknown>(Object.keys(input).map((name) => [name, undefined]))
    const renamed = isChanged ? this.#received.renamedAt(path) : undefined
    let hasBorrowed = false
    for (const name of [...fields.keys(), ...(renamed?.keys() ?? [])]) {
      if (Object.hasOwn(wanted, name) || origin?.children.has(name)) continue
      const isUnusual = (kind: ChoiceKind) => this.#isUnusual(kind, [...path, name], isSame)
      const shownAs = renamed?.get(name)
      if (shownAs !== undefined && isUnusual('doubtful')) fields.set(name, fieldOf(wanted, shownAs))
      else if (isDoubtful ? isUnusual('doubtful') : !isUnusual('hidden')) {
        fields.set(name, input[name])
        hasBorrowed ||= isDoubtful
      }
    }
    // If the borrowed fields are another item's, the schema's output must show that as a difference.
    for (const [name, field] of Object.entries(wanted))
      fields.set(name, this.#merge(field, origin?.children.get(name), [...path, name], isSame, !hasBorrowed))
    const stored = Object.fromEntries([...fields].filter(([, field]) => field !== undefined))
    const from = origin?.path ?? path
    if (isDoubtful) this.#doubtful.set(columnOf(from), { path: from, stored })
    else if (origin !== undefined) this.#keptObjects.push(origin)
    return stored
  }

  #isUnusual(kind: ChoiceKind, path: Path, isSame: boolean): boolean {
    // An edited item may belong to another branch of a union than the other items.
    const name = `${kind} ${isSame} ${familyOf(path)}`
    if (!this.choices.has(name)) this.choices.set(name, { kind, path })
    return this.#unusual.has(name)
  }
}

/** Fields of one family share their choices, as do those of all entries of a list or dictionary. */
export function familyOf(path: Path): string {
  return `${path.length}${columnOf([path[0] ?? 0, path.at(-1) ?? 0])}`
}

/** By column: how many of the objects have that hidden field. */
function countHidden(objects: readonly Part[]): Map<string, { name: string; count: number }> {
  const counts = new Map<string, { name: string; count: number }>()
  for (const object of objects)
    for (const name of hiddenFieldsOf(object)) {
      const column = columnOf([...object.path, name])
      counts.set(column, { name, count: (counts.get(column)?.count ?? 0) + 1 })
    }
  return counts
}
