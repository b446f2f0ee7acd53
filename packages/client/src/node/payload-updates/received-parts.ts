import { isDeepStrictEqual } from 'node:util'
import { columnOf, fieldOf, hiddenFieldsOf, keyOf, type Parsed, Part, type Path } from './payload-parts.js'
import type { Origin } from './value-history.js'

/** Finds the parts of the values that a handler has had, for one save. */
export class ReceivedParts {
  /** The stored payload. */
  readonly current: Part
  readonly #versions: readonly Part[]
  readonly #origins = new Map<string, Part | undefined>()
  readonly #byOutput = new Map<string, Map<string, Part>>()
  readonly #renamed = new Map<string, Map<string, string>>()

  /** @param versions  by number, the newest last */
  constructor(versions: ReadonlyMap<number, Parsed>, origins: readonly Origin[]) {
    const roots = new Map([...versions].map(([number, parsed]) => [number, new Part(parsed, [])]))
    this.#versions = [...roots.values()]
    this.current = this.#versions.at(-1)!
    for (const [to, version, from] of origins) {
      const origin = from.reduce<Part | undefined>((part, name) => part?.children.get(name), roots.get(version))
      this.#origins.set(JSON.stringify(to), origin)
    }
  }

  /** The very object that the handler's value has at this path; undefined if the handler has made it. */
  originOf(path: Path): Part | undefined {
    return this.#origins.get(JSON.stringify(path))
  }

  /** A part with this output in the column of `path`. One that the schema has converted goes first. */
  withOutput(path: Path, output: unknown): Part | undefined {
    const byOutput = cached(this.#byOutput, path, () => {
      const parts = inColumn(this.#versions, path)
      return new Map([...parts, ...parts.filter((part) => part.isConverted)].map((part) => [keyOf(part.output), part]))
    })
    return byOutput.get(keyOf(output))
  }

  /** The stored objects in the column of `path`. A list whose items cannot be traced stands for all of them. */
  objectsAt(path: Path): Part[] {
    const lists = typeof path.at(-1) === 'number' ? inColumn([this.current], path.slice(0, -1)) : []
    const untraced = lists.filter(({ children }) => children.size === 0).map((list) => new Part(list, path))
    return [...inColumn([this.current], path), ...untraced]
  }

  /** For those objects, by hidden field: the field of the output that always has its value. */
  renamedAt(path: Path): ReadonlyMap<string, string> {
    return cached(this.#renamed, path, () => {
      const fitting = new Map<string, (string | number)[]>()
      for (const part of inColumn([this.current], path))
        for (const name of hiddenFieldsOf(part)) {
          const fits = (shown: string | number) =>
            isDeepStrictEqual(fieldOf(part.output, shown), fieldOf(part.input, name))
          fitting.set(name, (fitting.get(name) ?? [...part.children.keys()]).filter(fits))
        }
      return new Map([...fitting].filter(([, all]) => all.length === 1).map(([name, [shown]]) => [name, String(shown)]))
    })
  }
}

function inColumn(roots: readonly Part[], path: Path): readonly Part[] {
  const inside = ({ children }: Part, name: string | number) =>
    typeof name === 'number' ? [...children.values()] : (children.get(name) ?? [])
  return path.reduce<readonly Part[]>((parts, name) => parts.flatMap((part) => inside(part, name)), roots)
}

function cached<T>(byColumn: Map<string, T>, path: Path, make: () => T): T {
  const column = columnOf(path)
  if (!byColumn.has(column)) byColumn.set(column, make())
  return byColumn.get(column)!
}
