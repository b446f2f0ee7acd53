/** What {@link WaitingParents} needs from the group. */
export interface WaitingParentsPort {
  /** The key of an open child of the group's job at this offset; undefined: it has none, or the message is no job. */
  openChildOf(offset: number): number | undefined
  /** Calls `then` when the end of the job with this key has committed. */
  whenEnded(key: number, then: () => void): void
  /** Gets a message whose child has ended. It must be passed to {@link WaitingParents.admit} again. */
  handleFree(offset: number): void
}

/** Parents that were published after the ends of their children, and wait again because a dead child was redriven. */
export class WaitingParents {
  readonly #port: WaitingParentsPort
  /** By offset, the child for which each waits. */
  readonly #children = new Map<number, number>()

  constructor(port: WaitingParentsPort) {
    this.#port = port
  }

  has(offset: number): boolean {
    return this.#children.has(offset)
  }

  /** @returns whether the message may be handed out; if not, it waits here */
  admit(offset: number): boolean {
    const child = this.#port.openChildOf(offset)
    if (child === undefined) return true
    this.#children.set(offset, child)
    this.#port.whenEnded(child, () => {
      if (this.#children.get(offset) === child && this.delete(offset)) this.#port.handleFree(offset)
    })
    return false
  }

  /** Takes out a message. @returns whether it was here */
  delete(offset: number): boolean {
    return this.#children.delete(offset)
  }
}
