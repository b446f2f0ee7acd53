/** A level of the trie. Most levels need only one of the collections, so an empty one is undefined. */
interface Node<T> {
  children: Map<string, Node<T>> | undefined
  /** The child for `+`. */
  single: Node<T> | undefined
  /** Values of filters that end here. */
  values: Set<T> | undefined
  /** Values of filters that end with `#` here. */
  multi: Set<T> | undefined
}

function emptyNode<T>(): Node<T> {
  return { children: undefined, single: undefined, values: undefined, multi: undefined }
}

function isEmpty<T>({ children, single, values, multi }: Node<T>): boolean {
  return (children ?? single ?? values ?? multi) === undefined
}

/** Removes a key from a collection. @returns the collection; undefined if it is empty now */
function without<K, C extends Set<K> | Map<K, unknown>>(collection: C | undefined, key: K): C | undefined {
  if (collection?.size === 1 && collection.has(key)) return undefined
  collection?.delete(key)
  return collection
}

/**
 * Stores values by topic filter, and finds all values whose filter matches a topic name without checking every filter.
 */
export class TopicTrie<T> {
  readonly #root: Node<T> = emptyNode()

  get isEmpty(): boolean {
    return isEmpty(this.#root)
  }

  /** Adds `value` under a valid filter. Adding it again does nothing. */
  add(filter: string, value: T): void {
    let node = this.#root
    for (const level of filter.split('/')) {
      if (level === '#') {
        node.multi = (node.multi ?? new Set<T>()).add(value)
        return
      }
      if (level === '+') node = node.single ??= emptyNode()
      else {
        node.children ??= new Map()
        let child = node.children.get(level)
        if (child === undefined) node.children.set(level, (child = emptyNode()))
        node = child
      }
    }
    node.values = (node.values ?? new Set<T>()).add(value)
  }

  /** Removes `value` from a filter, and the levels that are no longer used. */
  remove(filter: string, value: T): void {
    const levels = filter.split('/')
    const path: Node<T>[] = [this.#root]
    for (const level of levels) {
      if (level === '#') break
      const node = path.at(-1)!
      const next = level === '+' ? node.single : node.children?.get(level)
      if (next === undefined) return
      path.push(next)
    }
    const last = path.at(-1)!
    if (levels.at(-1) === '#') last.multi = without(last.multi, value)
    else last.values = without(last.values, value)
    for (let depth = path.length - 1; depth > 0 && isEmpty(path[depth]!); depth--) {
      const parent = path[depth - 1]!
      if (levels[depth - 1] === '+') parent.single = undefined
      else parent.children = without(parent.children, levels[depth - 1]!)
    }
  }

  /**
   * Whether a single filter in the trie matches everything that `filter` matches. For a topic name: whether a filter
   * matches it. Several filters that together match everything do not count.
   *
   *     a/#   covers  a, a/b, a/+, a/+/c, a/#
   *     a/+   covers  a/b, a/+
   *     #     covers  everything except names that begin with $
   */
  covers(filter: string): boolean {
    const levels = filter.split('/')
    const isSystem = filter.startsWith('$')
    const coversFrom = (node: Node<T>, depth: number): boolean => {
      const hasWildcards = !(isSystem && depth === 0)
      if (hasWildcards && node.multi !== undefined) return true
      if (depth === levels.length) return node.values !== undefined
      const level = levels[depth]!
      if (level === '#') return false
      const child = level === '+' ? undefined : node.children?.get(level)
      if (child !== undefined && coversFrom(child, depth + 1)) return true
      return hasWildcards && node.single !== undefined && coversFrom(node.single, depth + 1)
    }
    return coversFrom(this.#root, 0)
  }

  /** All values whose filter matches `topic`, without duplicates [MQTT-4.7.1-2, MQTT-4.7.2-1]. */
  match(topic: string): Set<T> {
    const found = new Set<T>()
    const levels = topic.split('/')
    const isSystem = topic.startsWith('$')
    const nodes: Node<T>[] = [this.#root]
    const depths: number[] = [0]
    while (nodes.length > 0) {
      const node = nodes.pop()!
      const depth = depths.pop()!
      const wildcards = !(isSystem && depth === 0)
      if (wildcards) for (const value of node.multi ?? []) found.add(value)
      if (depth === levels.length) {
        for (const value of node.values ?? []) found.add(value)
        continue
      }
      const child = node.children?.get(levels[depth]!)
      if (child !== undefined) {
        nodes.push(child)
        depths.push(depth + 1)
      }
      if (wildcards && node.single !== undefined) {
        nodes.push(node.single)
        depths.push(depth + 1)
      }
    }
    return found
  }
}
