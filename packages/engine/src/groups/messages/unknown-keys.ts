import { pairsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import type { Group } from '../../state/groups/groups.js'

/**
 * Messages that were unfinished when this leader began or `orderBy` changed, and whose keys are not known yet. They are
 * read in order before anything is dispatched.
 */
export class UnknownKeys {
  /** Offsets that are not read yet. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  /** Messages that were finished before {@link load} ended. The committed group may still list them. */
  #finished: ScatteredOffsets | undefined = new ScatteredOffsets()

  /** Called when the messages in [from, to) are done or dead. */
  finish(from: number, to: number): void {
    this.unread.remove(from, to)
    this.#finished?.add(from, to)
  }

  /** Adds the unfinished messages of the group, except those that are dying. Yields after each. */
  *load({ open, waiting }: Group, isDying: (offset: number) => boolean): Generator<void> {
    for (const [from, to] of pairsOf(open.toArray())) yield this.unread.add(from, to)
    for (const [offset] of waiting) yield isDying(offset) ? undefined : this.unread.add(offset, offset + 1)
    for (const [from, to] of pairsOf(this.#finished!.toArray())) this.unread.remove(from, to)
    this.#finished = undefined
  }
}
