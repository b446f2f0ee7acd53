import type { Offset } from '@gomq/protocol'

/** A node of the tree: only an offset if a topic ends here and nothing is below, otherwise a level. */
export type RetainedNode = Offset | RetainedLevel

/** Largest number of children that are stored in a list instead of a map. */
const LISTED_MAX = 6

/** A few children: name, node, name, node, ... */
type Listed = (string | RetainedNode)[]

/**
 * A level in the tree of topic names. With a million topics most nodes are leaves, which are stored as plain offsets.
 * Most levels have only one or a few children, which are stored without a map.
 */
export class RetainedLevel {
  /** Offset of the retained message of the topic that ends here; undefined: none. */
  offset: Offset | undefined = undefined
  /** Name of the only child; undefined if there is none, or more than one. */
  #name: string | undefined = undefined
  /** The only child, or all children. */
  #below: RetainedNode | Listed | Map<string, RetainedNode> | undefined = undefined

  /** Whether there is neither a retained message nor a child. */
  get isEmpty(): boolean {
    return this.offset === undefined && this.#below === undefined
  }

  get(name: string): RetainedNode | undefined {
    const below = this.#below
    if (this.#name !== undefined) return this.#name === name ? (below as RetainedNode) : undefined
    if (below instanceof Map) return below.get(name)
    if (below === undefined) return undefined
    const listed = below as Listed
    return listed[indexOf(listed, name) + 1] as RetainedNode | undefined
  }

  set(name: string, node: RetainedNode): void {
    const below = this.#below
    if (this.#name === name || below === undefined) {
      this.#name = name
      this.#below = node
    } else if (below instanceof Map) below.set(name, node)
    else {
      const listed: Listed = this.#name !== undefined ? [this.#name, below as RetainedNode] : (below as Listed)
      const at = indexOf(listed, name)
      this.#name = undefined
      if (at < listed.length) listed[at + 1] = node
      else if (listed.length < 2 * LISTED_MAX) this.#below = listed.concat(name, node)
      else this.#below = new Map(pairs(listed)).set(name, node)
    }
  }

  /** Removes a child, which must exist. */
  delete(name: string): void {
    const below = this.#below
    if (below instanceof Map) {
      below.delete(name)
      if (below.size === 0) this.#below = undefined
    } else if (this.#name !== undefined) {
      this.#name = undefined
      this.#below = undefined
    } else {
      const listed = below as Listed
      const at = indexOf(listed, name)
      this.#below = listed.length === 2 ? undefined : listed.slice(0, at).concat(listed.slice(at + 2))
    }
  }

  /** Moves `cursor` to the start of the children. */
  begin(cursor: LevelCursor): void {
    const below = this.#below
    if (this.#name !== undefined) cursor.begin(undefined, undefined, this.#name, below as RetainedNode)
    else if (below instanceof Map) cursor.begin(undefined, below, undefined, undefined)
    else cursor.begin(below as Listed | undefined, undefined, undefined, undefined)
  }
}

/**
 * Iterates over the children of a level, which may change meanwhile. Every child that exists during the whole iteration
 * is returned, but a child in a short list may be returned in its old state. The cursor is reused for other levels and
 * creates no objects for children: a million children would create half a gigabyte of garbage.
 */
export class LevelCursor {
  /** The child to which {@link next} has moved. */
  name: string = ''
  node: RetainedNode = 0 as Offset
  #listed: Listed | undefined
  #at = 0
  #map: ReadonlyMap<string, RetainedNode> | undefined
  #names: Iterator<string> | undefined
  #onlyName: string | undefined
  #onlyNode: RetainedNode | undefined

  /** Starts with a level whose children are in one of these arguments. */
  begin(
    listed: Listed | undefined,
    map: ReadonlyMap<string, RetainedNode> | undefined,
    onlyName: string | undefined,
    onlyNode: RetainedNode | undefined,
  ): void {
    this.#listed = listed
    this.#at = 0
    this.#map = map
    this.#names = map?.keys()
    this.#onlyName = onlyName
    this.#onlyNode = onlyNode
  }

  /** Moves to the next child. @returns whether there is one */
  next(): boolean {
    if (this.#names !== undefined) {
      const { done, value } = this.#names.next()
      if (done) return false
      this.name = value
      this.node = this.#map!.get(value)!
      return true
    }
    if (this.#onlyName !== undefined) {
      this.name = this.#onlyName
      this.node = this.#onlyNode!
      this.#onlyName = undefined
      return true
    }
    const listed = this.#listed
    if (listed === undefined || this.#at >= listed.length) return false
    this.name = listed[this.#at] as string
    this.node = listed[this.#at + 1] as RetainedNode
    this.#at += 2
    return true
  }
}

/** Index of the name; the length of the list if it is not there. */
function indexOf(listed: Listed, name: string): number {
  let at = 0
  while (at < listed.length && listed[at] !== name) at += 2
  return at
}

function pairs(listed: Listed): [name: string, node: RetainedNode][] {
  const all: [string, RetainedNode][] = []
  for (let i = 0; i < listed.length; i += 2) all.push([listed[i] as string, listed[i + 1] as RetainedNode])
  return all
}
