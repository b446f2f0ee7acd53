/** Whose messages a backlog has: those of a tenant, or those of a key whose earlier message is not done. */
export type BacklogKind = 'tenant' | 'key'

/**
 * The messages of one tenant or key, in one priority level, that a group has read past without dispatching them. They
 * are all its messages in [from, to).
 */
export interface StoredBacklog {
  readonly level: number
  readonly kind: BacklogKind
  readonly name: string
  readonly from: number
  /** The offset after the last message. Not above `from`: the backlog has ended. */
  readonly to: number
  /** For people. Too high if messages have expired or were removed, and the group has not noticed it. */
  readonly count: number
}

/** A backlog as stored in the log. */
export function backlogFields({ level, kind, name, from, to, count }: StoredBacklog): unknown[] {
  return [level, kind === 'key' ? 1 : 0, name, from, to, count]
}

/** The reverse of {@link backlogFields}. */
export function fromBacklogFields(fields: readonly never[]): StoredBacklog {
  return {
    level: fields[0]!,
    kind: fields[1] ? 'key' : 'tenant',
    name: fields[2]!,
    from: fields[3]!,
    to: fields[4]!,
    count: fields[5]!,
  }
}

/** The backlogs of a group, by level, kind and name. */
export class BacklogTable<B extends StoredBacklog = StoredBacklog> {
  readonly #maps: Record<BacklogKind, Map<string, B>[]> = { tenant: [], key: [] }
  readonly #sizes: Record<BacklogKind, number> = { tenant: 0, key: 0 }
  #nameLength = 0

  /** The characters of all names together. */
  get nameLength(): number {
    return this.#nameLength
  }

  get size(): number {
    return this.#sizes.tenant + this.#sizes.key
  }

  sizeOf(kind: BacklogKind): number {
    return this.#sizes[kind]
  }

  get(level: number, kind: BacklogKind, name: string): B | undefined {
    return this.#maps[kind][level]?.get(name)
  }

  set(backlog: B): void {
    const { level, kind, name } = backlog
    const map = (this.#maps[kind][level] ??= new Map())
    if (map.size === map.set(name, backlog).size) return
    this.#sizes[kind]++
    this.#nameLength += name.length
  }

  delete({ level, kind, name }: StoredBacklog): void {
    if (!this.#maps[kind][level]?.delete(name)) return
    this.#sizes[kind]--
    this.#nameLength -= name.length
  }

  /** Reads the table while it is iterated. */
  *values(): Generator<B> {
    for (const map of [...this.#maps.tenant, ...this.#maps.key]) if (map !== undefined) yield* map.values()
  }
}
