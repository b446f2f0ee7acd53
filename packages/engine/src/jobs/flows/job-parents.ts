const NO_JOBS: readonly number[] = []

/**
 * Which jobs wait for which, in the leader's memory. A parent holds its children, so that their results stay. A blocked
 * parent watches only one open child at a time, so the work grows with the number of children and no faster.
 */
export class JobParents {
  /** The children of each parent that holds them. */
  readonly #children = new Map<number, readonly number[]>()
  /** How many times each child is held. */
  readonly #holds = new Map<number, number>()
  /** By child, the parents that watch it. */
  readonly #watchers = new Map<number, Set<number>>()
  /** By parent, the index of the child that it watches. */
  readonly #places = new Map<number, number>()

  /** Number of jobs that a parent holds. */
  get heldCount(): number {
    return this.#holds.size
  }

  /** @param ending  holds that do not count, see {@link planRelease} */
  isHeld(child: number, ending?: ReadonlyMap<number, number>): boolean {
    return (this.#holds.get(child) ?? 0) > (ending?.get(child) ?? 0)
  }

  /** Counts in `ending`, by child, the holds that {@link release} would end. */
  planRelease(parent: number, ending: Map<number, number>): void {
    for (const child of this.#children.get(parent) ?? []) ending.set(child, (ending.get(child) ?? 0) + 1)
  }

  /** Does nothing if the parent holds its children already. */
  hold(parent: number, children: readonly number[]): void {
    if (this.#children.has(parent)) return
    this.#children.set(parent, children)
    for (const child of children) this.#holds.set(child, (this.#holds.get(child) ?? 0) + 1)
  }

  /** Ends the parent's hold, if it has one. @returns the children that no parent holds now */
  release(parent: number): readonly number[] {
    if (this.#children.size === 0) return NO_JOBS
    const children = this.#children.get(parent) ?? []
    this.#children.delete(parent)
    this.#places.delete(parent)
    return children.filter((child) => {
      const holds = this.#holds.get(child)! - 1
      if (holds > 0) this.#holds.set(child, holds)
      return holds === 0 && this.#holds.delete(child)
    })
  }

  /** Lets the parent watch its next open child. @returns whether it has one */
  watch(parent: number, isOpen: (child: number) => boolean): boolean {
    const children = this.#children.get(parent) ?? []
    const from = this.#places.get(parent) ?? 0
    // It goes round once, because a dead child that it has passed may have been redriven.
    for (let step = 0; step < children.length; step++) {
      const place = (from + step) % children.length
      const child = children[place]!
      if (!isOpen(child)) continue
      this.#places.set(parent, place)
      this.#watchers.set(child, (this.#watchers.get(child) ?? new Set<number>()).add(parent))
      return true
    }
    return false
  }

  /** Called when a job has ended. @returns the parents that have watched it */
  takeWatchers(child: number): Iterable<number> {
    if (this.#watchers.size === 0) return NO_JOBS
    const parents = this.#watchers.get(child) ?? []
    this.#watchers.delete(child)
    return parents
  }
}
