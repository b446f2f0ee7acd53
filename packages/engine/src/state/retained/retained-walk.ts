import type { Offset } from '@gomq/protocol'
import { LevelCursor, RetainedLevel } from './retained-tree.js'

/**
 * Iterates over every retained message, in no particular order. Between two messages it takes at most as many steps as
 * a topic has levels. The state may change meanwhile: every message that is retained from the start to the end is
 * returned once, and new ones may be missing.
 *
 *     while (walk.next()) use(walk.topic, walk.offset)
 */
export class RetainedWalk {
  /** Offset of the message to which {@link next} has moved. */
  offset: Offset = 0 as Offset
  /** A cursor for each level of the current path. Unused ones are kept for later. */
  readonly #cursors: LevelCursor[] = []
  /** For each level, the names above it, each followed by `/`; undefined until a topic is asked for. */
  readonly #prefixes: (string | undefined)[] = []
  #depth = 0
  /** Depth of the last level in the topic of the current message. */
  #depthHere = 0

  constructor(root: RetainedLevel) {
    this.#enter(root)
  }

  /** Topic of the message to which {@link next} has moved. */
  get topic(): string {
    return this.#prefix(this.#depthHere) + this.#cursors[this.#depthHere]!.name
  }

  /** Moves to the next message. @returns whether there is one */
  next(): boolean {
    while (this.#depth > 0) {
      const at = this.#depth - 1
      const cursor = this.#cursors[at]!
      if (!cursor.next()) {
        this.#depth--
        continue
      }
      const { node } = cursor
      if (node instanceof RetainedLevel) this.#enter(node)
      const offset = node instanceof RetainedLevel ? node.offset : node
      if (offset === undefined) continue
      this.offset = offset
      this.#depthHere = at
      return true
    }
    return false
  }

  /** Skips the rest of each level above the current message that is not wanted. @param wants  gets `a/` or `a/b/` */
  leaveUnless(wants: (prefix: string) => boolean): void {
    for (let depth = 1; depth <= this.#depthHere && depth < this.#depth; depth++)
      if (!wants(this.#prefix(depth))) this.#depth = depth
  }

  #enter(level: RetainedLevel): void {
    if (this.#depth === this.#cursors.length) this.#cursors.push(new LevelCursor())
    level.begin(this.#cursors[this.#depth]!)
    this.#prefixes[this.#depth] = undefined
    this.#depth++
  }

  #prefix(depth: number): string {
    if (depth === 0) return ''
    return (this.#prefixes[depth] ??= `${this.#prefix(depth - 1)}${this.#cursors[depth - 1]!.name}/`)
  }
}
