import type { Offset } from '@gomq/protocol'
import type { Feature, SnapshotPart } from '../feature.js'
import type { ErasureRecord } from '../retention/erasures.js'
import type { Row } from '../state-rows.js'
import { LevelCursor, RetainedLevel, type RetainedNode } from './retained-tree.js'
import { RetainedWalk } from './retained-walk.js'

/**
 * The offset of each topic's retained message: the last record with `retain`, unless that was empty. Committed state.
 * Applying a part of the log again does not change it.
 *
 * The topics are stored in a tree of their levels, so that a filter with wildcards visits only the topics that can
 * match.
 */
export class RetainedMessages implements Feature {
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 24,
      formerKinds: [4, 14],
      entries: () => this.#rows(),
      restore: (rows) => this.set(rows.text(), rows.number() as Offset),
    },
  ]
  readonly #root = new RetainedLevel()
  #count = 0
  #extraBytes = 0

  get count(): number {
    return this.#count
  }

  get extraBytes(): number {
    return this.#extraBytes
  }

  offsetOf(topic: string): Offset | undefined {
    let node: RetainedNode | undefined = this.#root
    for (const name of topic.split('/')) {
      if (!(node instanceof RetainedLevel)) return undefined
      node = node.get(name)
    }
    return node instanceof RetainedLevel ? node.offset : node
  }

  set(topic: string, offset: Offset): void {
    const names = topic.split('/')
    const last = names.pop()!
    let level = this.#root
    for (const name of names) {
      const node = level.get(name)
      if (node instanceof RetainedLevel) level = node
      else {
        const below = new RetainedLevel()
        below.offset = node
        level.set(name, below)
        level = below
      }
    }
    const node = level.get(last)
    if (node instanceof RetainedLevel) {
      if (node.offset === undefined) this.#tally(topic, 1)
      node.offset = offset
    } else {
      if (node === undefined) this.#tally(topic, 1)
      level.set(last, offset)
    }
  }

  apply(record: ErasureRecord): void {
    if (record.kind !== 'erasure') return
    // A restored log lacks the erased message, so the one that it had replaced may still be here.
    for (const [topic, offset] of record.retained) if ((this.offsetOf(topic) ?? offset) <= offset) this.clear(topic)
  }

  /** Removes the retained message of the topic [MQTT-3.3.1-10]. Does nothing if there is none. */
  clear(topic: string): void {
    const path: [parent: RetainedLevel, name: string][] = []
    let node: RetainedNode | undefined = this.#root
    for (const name of topic.split('/')) {
      if (!(node instanceof RetainedLevel)) return
      path.push([node, name])
      node = node.get(name)
    }
    if (node === undefined) return
    if (node instanceof RetainedLevel) {
      if (node.offset === undefined) return
      node.offset = undefined
    }
    this.#tally(topic, -1)
    if (node instanceof RetainedLevel && !node.isEmpty) return
    for (let depth = path.length - 1; depth >= 0; depth--) {
      const [parent, name] = path[depth]!
      parent.delete(name)
      if (!parent.isEmpty) return
    }
  }

  /**
   * Visits the topics that can match a valid filter [MQTT-4.7.2-1]. Yields the offset of each matching retained
   * message, and undefined for every other node, so that the caller can pause. The state may change meanwhile: every
   * message that is retained during the whole iteration is visited, but a changed one may be returned in its old state.
   */
  *visit(filter: string): Generator<Offset | undefined> {
    const names = filter.split('/')
    const visits: Visit[] = []
    const isWildAtFirst = names[0] === '+' || names[0] === '#'
    yield enter(this.#root, names, 0, visits)
    while (visits.length > 0) {
      const { children, depth } = visits.at(-1)!
      if (!children.next()) {
        visits.pop()
        continue
      }
      const { name, node } = children
      // A wildcard at the first level does not match topics that begin with `$`.
      if (isWildAtFirst && visits.length === 1 && name.startsWith('$')) yield undefined
      else yield enter(node, names, depth, visits)
    }
  }

  /** The offset of every retained message; see {@link walk}. */
  *offsets(): Generator<Offset> {
    for (const walk = this.walk(); walk.next();) yield walk.offset
  }

  /** Every topic with its offset; see {@link walk}. @param wantsMore  see {@link RetainedWalk.leaveUnless} */
  *entries(wantsMore?: (prefix: string) => boolean): Generator<readonly [topic: string, offset: Offset]> {
    for (const walk = this.walk(); walk.next();) {
      yield [walk.topic, walk.offset]
      if (wantsMore !== undefined) walk.leaveUnless(wantsMore)
    }
  }

  /**
   * Iterates over all retained messages, which may change meanwhile. Creates fewer objects than the other iterators.
   */
  walk(): RetainedWalk {
    return new RetainedWalk(this.#root)
  }

  #tally(topic: string, by: 1 | -1): void {
    this.#count += by
    this.#extraBytes += by * extraBytesOfRetained(topic)
  }

  /** All retained messages as rows for a snapshot. Reuses one array for all rows, because there may be a million. */
  *#rows(): Generator<Row> {
    const row: [topic: string, offset: number] = ['', 0]
    for (const walk = this.walk(); walk.next();) {
      row[0] = walk.topic
      row[1] = walk.offset
      yield row
    }
  }
}

/** The memory for the name of a topic with a retained message, if it shares only its first level with others. */
export function extraBytesOfRetained(topic: string): number {
  let levels = 0
  for (let at = topic.indexOf('/'); at >= 0; at = topic.indexOf('/', at + 1)) levels++
  return 2 * topic.length + 72 * Math.max(0, levels - 1)
}

/** A level whose children are being visited. */
interface Visit {
  readonly children: LevelCursor
  /** Index of the filter level that the children are matched against. Below a `#` it stays the index of the `#`. */
  readonly depth: number
}

/**
 * Visits a node at `depth` of the filter. Follows the filter's levels down to the next wildcard, and pushes the
 * children that the wildcard matches onto `visits`.
 * @returns the offset of the topic that ends here, if the filter matches it
 */
function enter(node: RetainedNode, names: readonly string[], depth: number, visits: Visit[]): Offset | undefined {
  let here: RetainedNode | undefined = node
  let at = depth
  for (; at < names.length && names[at] !== '+' && names[at] !== '#'; at++) {
    here = here instanceof RetainedLevel ? here.get(names[at]!) : undefined
    if (here === undefined) return undefined
  }
  const isOpen = names[at] === '#'
  if (here instanceof RetainedLevel && at < names.length) {
    const children = new LevelCursor()
    here.begin(children)
    visits.push({ children, depth: isOpen ? at : at + 1 })
  }
  // `a/#` also matches `a` [MQTT-4.7.1-2].
  if (at < names.length && !isOpen) return undefined
  return here instanceof RetainedLevel ? here.offset : here
}
